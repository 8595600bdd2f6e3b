import { testSeedRange } from "./seeds.ts";

testSeedRange(26, 200);
