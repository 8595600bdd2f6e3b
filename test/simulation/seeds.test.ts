// @module-tag consensus
// @module-tag needs/cpu
// @module-tag repeat/full

import { testSeedRange } from "./seeds.ts";

const FIRST_SEED = 26;
const ALWAYS = Array.from({ length: 40 }, (_, at) => FIRST_SEED + at);
/** Runs that reach the rarest states. If the test prints that it needed others, list those. */
const RARE = [67, 69, 77, 83, 88];

testSeedRange(FIRST_SEED, 200, [...ALWAYS, ...RARE]);
