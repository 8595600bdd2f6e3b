// @module-tag limits
// @module-tag needs/cores
// @module-tag repeat/overload

import { test } from "vitest";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import { POPULATIONS } from "./populations.ts";
import { RECIPE_POPULATIONS } from "./recipe-populations.ts";
import { isFull } from "./sizes.ts";
import { sweep } from "./sweep.ts";

const missing = missingOf([conclaveServer]);

// At their usual numbers, the sample in memory-sample.test.ts is enough.
test.skipIf(missing !== "" || !isFull).for([...POPULATIONS, ...RECIPE_POPULATIONS])(
  `a member with $count $name stays within its memory, and keeps answering${missing}`,
  { timeout: 900_000 },
  (population) => sweep(population, 1),
);
