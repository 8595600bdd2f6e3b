// @module-tag deploy
// @module-tag docs
// @module-tag needs/cores

import { describe, expect, test } from "vitest";
import { conclaveServer, curl, etcdctl, missingOf } from "../support/tools.ts";
import { matchesPage, proceduresOf, runSteps, stepsOf } from "./shell-steps.ts";
import { startWitness, witnessLost } from "./witness-steps.ts";

/** Generous, for a shared machine. */
const TIMEOUT_MS = 600_000;
const tools = [conclaveServer, etcdctl, curl];
const missing = missingOf(tools);

const START_PLAIN_CLUSTER = `for m in 1 2 3; do cat > m$m.yml <<END
name: m$m
data-dir: m$m
listen-client-urls: http://127.0.0.1:\${m}2379
listen-peer-urls: http://127.0.0.1:\${m}2380
initial-cluster: m1=http://127.0.0.1:12380,m2=http://127.0.0.1:22380,m3=http://127.0.0.1:32380
END
done
start() {
  for m; do conclave serve --config-file m$m.yml >> m$m.log 2>&1 & eval M$m=$!; done
  for m; do until curl -sfo /dev/null http://127.0.0.1:\${m}2379/readyz; do sleep 1; done; done
}
start 1 2 3
export ETCDCTL_ENDPOINTS=127.0.0.1:12379,127.0.0.1:22379,127.0.0.1:32379`;
const MOVE_DIRECTORIES = `kill $M1 $M2 $M3; wait $M1 $M2 $M3
for m in 1 2 3; do mv m$m m$m.copy; cp -a m$m.copy m$m; done
start 1 2 3`;
const RECOVER_FROM_COPY = `kill -KILL $M1 $M2 $M3; wait $M1 $M2 $M3 2> /dev/null
rm -r m1 m2 m3; mv m1.copy m1
conclave recover --data-dir m1
start 1`;
const WITNESS_SETTINGS = `echo '{ "endpoints": ["127.0.0.1:12379", "127.0.0.1:22379", "127.0.0.1:32379"] }' > app.json`;
const step = (typed: string, shown: string | null = null) => [{ page: "the test", typed, shown }];

describe.skipIf(missing !== "")(`the commands in the operations pages${missing}`, () => {
  test(
    "copies of the data directories move a cluster without a loss, and a later recovery from one raises the fences",
    async () => {
      const steps = [
        ...step(START_PLAIN_CLUSTER),
        ...step(WITNESS_SETTINGS),
        await startWitness("app.json"),
        ...step(MOVE_DIRECTORIES),
        witnessLost("nothing"),
        ...step(RECOVER_FROM_COPY),
        // The previous check saw writes that are later than the copy.
        witnessLost("earlier writes and the lock…"),
      ];
      const outcomes = await runSteps(steps, TIMEOUT_MS);
      expect(outcomes.filter((outcome) => !matchesPage(outcome))).toEqual([]);
    },
    TIMEOUT_MS + 20_000,
  );

  test(
    "secure.md requires client certificates in the rehearsal's cluster, and changes its CAs",
    async () => {
      const outcomes = await runSteps(
        [...stepsOf("rehearse.md").slice(0, 2), ...proceduresOf("secure.md")],
        TIMEOUT_MS,
      );
      expect(outcomes.filter((outcome) => !matchesPage(outcome))).toEqual([]);
    },
    TIMEOUT_MS + 20_000,
  );
});
