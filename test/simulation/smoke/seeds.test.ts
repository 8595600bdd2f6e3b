// @module-tag consensus
// @module-tag needs/node
// @module-tag slow
// @module-tag repeat/full

import { testSeedRange } from "../seeds.ts";

// Short runs: three members without users, and one and five members with users.
testSeedRange(1, 10, [6, 7, 10]);
