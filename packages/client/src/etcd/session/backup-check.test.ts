// @module-tag leases
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { ConclaveError } from "../../support/errors/errors.ts";
import { BackupCheck } from "./backup-check.ts";

const REFUSED = new ConclaveError("UNAVAILABLE", "not-applied", "connection refused");

/** A number is a renewal by the main thread at that time. */
type Step = number | "renewed" | "refused" | "late" | "outage";

test.each<[why: string, steps: readonly Step[], warnings: number]>([
  ["never connects", ["refused", 0, "refused", 250, "refused", 9_000, "refused"], 1],
  ["gets no response", ["late", 0, "late", 8_000, "late"], 1],
  ["is cut off later", ["renewed", "refused", 0, "refused", 8_000, "refused"], 1],
  ["is slow to connect", ["late", 0, "late", 3_000, "late", "renewed"], 0],
  ["fails together with the main thread", ["refused", 0, "outage", 60_000, "refused"], 0],
  ["reconnects later than the main thread", ["renewed", "refused", 0, 6_000, "refused"], 0],
  ["recovers in between", ["refused", 0, "renewed", 60_000, "refused"], 0],
])("a worker that %s", (_, steps, warnings) => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const check = new BackupCheck();
  for (const step of steps) {
    if (typeof step === "number") check.onMainRenewed(step);
    else if (step === "outage") check.onMainFailed();
    else if (step === "renewed") check.onWorkerRenewed();
    else check.onWorkerFailed(step === "refused" ? REFUSED : null);
  }
  expect(warn).toHaveBeenCalledTimes(warnings);
});
