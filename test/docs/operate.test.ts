import { describe, expect, test } from "vitest";
import { conclaveServer, curl, etcdctl, missingOf } from "../support/tools.ts";
import { matchesPage, runSteps, stepsOf } from "./shell-steps.ts";

/** Generous, for a shared machine. */
const TIMEOUT_MS = 300_000;
const tools = [conclaveServer, etcdctl, curl];
const missing = missingOf(tools);

describe.skipIf(missing !== "")(`the commands in the operations pages${missing}`, () => {
  // Each page continues with the cluster that the previous page left, so one cluster serves the whole group.
  test.each([
    { pages: ["upgrade.md", "members.md", "lost-majority.md"] },
    { pages: ["backup.md", "full-disk.md"] },
  ])(
    "$pages match the behavior of the cluster from install.md",
    async ({ pages }) => {
      for (const page of pages) expect(stepsOf(page)).not.toEqual([]);
      const steps = ["install.md", ...pages].flatMap(stepsOf);
      const outcomes = await runSteps(steps, TIMEOUT_MS);
      const wrong = outcomes.filter((outcome) => !matchesPage(outcome));
      expect(wrong).toEqual([]);
    },
    TIMEOUT_MS + 20_000,
  );

  test(
    "secure.md sets up three members with TLS and an authenticated client",
    async () => {
      const outcomes = await runSteps(stepsOf("secure.md"), TIMEOUT_MS);
      expect(outcomes.filter((outcome) => !matchesPage(outcome))).toEqual([]);
    },
    TIMEOUT_MS + 20_000,
  );
});
