import { describe, expect, test } from "vitest";
import { conclaveServer, curl, etcdctl, missingOf } from "../support/tools.ts";
import { matchesPage, proceduresOf, runSteps, type Step, stepsOf } from "./shell-steps.ts";

/** Generous, for a shared machine. */
const TIMEOUT_MS = 600_000;
const tools = [conclaveServer, etcdctl, curl];
const missing = missingOf(tools);

/** lost-majority.md adds the members "one at a time", and shows only the first. */
const ADD_THIRD_MEMBER = `conclave member add m3 --peer-urls=http://127.0.0.1:32380
sed '/^initial-cluster:/!{s/m2$/m3/; s/:2/:3/}; s|^initial-cluster:.*|&,m3=http://127.0.0.1:32380|' m2.yml > m3.yml
start 3`;
/** members.md says that only the listen URL must change, but its commands also change the advertised one. */
const ADVERTISE_OLD_URL = `sed -i '/^initial-cluster:/s/:42380/:32380/' m3.yml
echo 'initial-advertise-peer-urls: http://127.0.0.1:32380' >> m3.yml
kill $M3; wait $M3
start 3`;
const COMPLETIONS: Readonly<Record<string, readonly Step[]>> = {
  "members.md": [{ page: "the test", typed: ADVERTISE_OLD_URL, shown: null }],
  "lost-majority.md": [{ page: "the test", typed: ADD_THIRD_MEMBER, shown: null }],
};

describe.skipIf(missing !== "")(`the commands in the operations pages${missing}`, () => {
  // Each page continues with the cluster that the previous page left, so one cluster serves the whole group.
  test.each([
    { pages: ["upgrade.md", "members.md", "lost-majority.md"] },
    { pages: ["backup.md", "full-disk.md"] },
  ])(
    "$pages match the behavior of the cluster from install.md",
    async ({ pages }) => {
      for (const page of pages) expect(stepsOf(page)).not.toEqual([]);
      const procedures = pages.flatMap((page) => proceduresOf(page, ...(COMPLETIONS[page] ?? [])));
      const steps = [...stepsOf("install.md"), ...procedures];
      const outcomes = await runSteps(steps, TIMEOUT_MS);
      const wrong = outcomes.filter((outcome) => !matchesPage(outcome));
      expect(wrong).toEqual([]);
    },
    TIMEOUT_MS + 20_000,
  );

  test(
    "secure.md sets up three members with TLS and an authenticated client",
    async () => {
      const outcomes = await runSteps(proceduresOf("secure.md"), TIMEOUT_MS);
      expect(outcomes.filter((outcome) => !matchesPage(outcome))).toEqual([]);
    },
    TIMEOUT_MS + 20_000,
  );
});
