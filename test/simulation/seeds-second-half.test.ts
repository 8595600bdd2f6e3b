import { testSeedRange } from "./seeds.ts";

testSeedRange(1_001, 250);
