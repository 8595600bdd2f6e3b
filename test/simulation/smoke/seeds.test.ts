import { testSeedRange } from "../seeds.ts";

testSeedRange(1, 10, [1, 2, 3]);
