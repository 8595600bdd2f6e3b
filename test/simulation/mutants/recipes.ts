import type { Mutant } from "./mutant.ts";

const QUEUE = "packages/server/src/api/queue.ts";
const CLEANUP = "packages/server/src/api/queue-cleanup.ts";
const LEAVE = "packages/client/src/ownership/mutex/leave.ts";
const PARTY = "packages/client/src/recipes/barriers/party.ts";

/** A cleanup removes what another call relies on, or a failed call leaves something that counts. */
export const RECIPE_MUTANTS: readonly Mutant[] = [
  {
    id: "cleanup-deletes-granted-retry",
    bug: "Conclave 0.5.0, K7",
    title: "A Lock call that timed out deletes the key that its retry was granted",
    simulator: "cluster",
    edits: [
      {
        file: CLEANUP,
        find: "CompareTarget.MOD, key, modRevision",
        replace: "CompareTarget.CREATE, key, createRevision: entry.createRevision",
      },
    ],
  },
  {
    id: "failed-call-stays-queued",
    bug: "Conclave 0.5.0, K8",
    title: "A Lock call that its member ended keeps its key",
    simulator: "cluster",
    edits: [{ file: QUEUE, find: "else cleanup.removeUnlessRetried(client, entry);", replace: "" }],
    heldBy: "packages/server/src/api/queue-services.test.ts",
  },
  {
    id: "grant-ignores-later-join",
    bug: "K7",
    title: "A call is granted although a delayed call of its lease can still delete the key",
    simulator: "cluster",
    edits: [{ file: QUEUE, find: "if (!hasLaterCall) return", replace: "return" }],
    heldBy: "packages/server/src/api/queue-services.test.ts",
  },
  {
    id: "last-attempt-without-comparison",
    bug: "the argument in mutex.ts",
    title: "A waiter is granted at its timeout, whatever is ahead of it",
    simulator: "cluster",
    edits: [
      { file: LEAVE, find: ", ...frontsAreGone(entry, queues))", replace: ")" },
      {
        file: LEAVE,
        find: "maxCreateRevision: entry.createRevision - 1",
        replace: "maxCreateRevision: 1",
      },
    ],
  },
  {
    id: "barrier-counts-keys",
    bug: "Conclave 0.5.0, B1",
    title: "A party that restarts or retries counts twice",
    simulator: "cluster",
    edits: [{ file: PARTY, find: "absent(), isNotWaiting)", replace: "absent())" }],
  },
];
