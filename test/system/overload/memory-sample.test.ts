// @module-tag limits
// @module-tag needs/cores
// @module-tag ci

// A sample of bursts.test.ts and populations.test.ts.
import { test } from "vitest";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import { changeOneRole } from "./bursts.ts";
import { LimitedRun } from "./limited-run.ts";
import { POPULATIONS } from "./populations.ts";
import { sweep } from "./sweep.ts";

const missing = missingOf([conclaveServer]);
const LONG = { timeout: 180_000 };

test.skipIf(missing !== "")(
  `a member of 512 MiB serves 5,000 changes of one role${missing}`,
  LONG,
  async () => {
    await using run = await LimitedRun.start(512);
    await changeOneRole(run, 5_000);
  },
);

test.skipIf(missing !== "")(
  `a member with 10,000 leases stays within its memory, and keeps answering${missing}`,
  LONG,
  () => sweep(POPULATIONS[0]!, 100),
);
