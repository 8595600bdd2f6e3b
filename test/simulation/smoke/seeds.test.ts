import { testSeedRange } from "../seeds.ts";

testSeedRange(1, 10);
