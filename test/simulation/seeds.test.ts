import { testSeedRange } from "./seeds.ts";

/** Short runs that together reach every fault and state, twice if the range allows. If the test prints that it needed others, add them. */
const COVERING = [
  36, 40, 47, 48, 54, 55, 65, 67, 70, 71, 80, 81, 87, 90, 91, 98, 102, 106, 112, 115, 117, 122, 123,
  124, 128, 133, 140, 142, 145, 161, 166, 188, 205, 207, 214,
];
/** Runs in which the clients complete many operations. */
const BUSY = [26, 28, 37, 43, 46, 49, 52, 53, 57, 58];

testSeedRange(26, 200, [...COVERING, ...BUSY]);
