import type { Mutant } from "./mutant.ts";

const heldBy = "test/simulation/client/at-most-once.test.ts";

/** The SDK repeats a request without proof that it had no effect. */
export const CLIENT_MUTANTS: readonly Mutant[] = [
  {
    id: "guarded-write-by-current-values",
    bug: "Conclave 0.3.0",
    title: "A guarded write is sent again whenever its keys no longer show it",
    simulator: "cluster",
    edits: [
      {
        file: "packages/client/src/ownership/guarded-writes/find-applied.ts",
        find: "of puts.length > 0 ? puts.slice(0, 1) : writes)",
        replace: "of writes.slice(0, 0))",
      },
    ],
    heldBy,
  },
  {
    id: "theft-cleanup-without-condition",
    bug: "Conclave 1.1.0",
    title: "A cancelled thief deletes the key of its victim, although a later hold has it",
    simulator: "cluster",
    edits: [
      {
        file: "packages/client/src/recipes/locks/steal.ts",
        find: "identity: { createRevision }",
        replace: "identity: undefined",
      },
    ],
    heldBy: "test/simulation/client/cancellation.test.ts",
  },
  {
    id: "transaction-marker-ignored",
    bug: "a retry after an unknown outcome",
    title: "A transaction runs again although its marker shows the commit",
    simulator: "cluster",
    edits: [
      {
        file: "packages/client/src/recipes/transact/attempt/commit.ts",
        find: 'if (settled.kind === "committed") return settled;',
        replace: "",
      },
    ],
    heldBy,
  },
  {
    id: "queue-counter-ignored",
    bug: "a retry after an unknown outcome",
    title: "Jobs are added again although the writer's counter shows them",
    simulator: "cluster",
    edits: [
      {
        file: "packages/client/src/fleets/queue/ledger.ts",
        find: "return found === nonce;",
        replace: "return found === nonce && this.#owner !== undefined;",
      },
    ],
    heldBy,
  },
  {
    id: "parallel-sections-cut",
    bug: "Conclave 0.8.0",
    title: "A shutdown of Nest stops waiting for the tasks of a run when the first one stops",
    simulator: "cluster",
    heldBy: "test/simulation/client/deploy-generated.test.ts",
    edits: [
      {
        file: "packages/client/src/lifecycle/lifecycle.ts",
        find: "each.stages === part && needsSecondPeriod(each, [])",
        replace: "false",
      },
    ],
  },
  {
    id: "late-step-cut",
    bug: "Conclave 0.8.0",
    title: "A shutdown lets a step begin under a late lock, and refuses it its further locks",
    simulator: "cluster",
    heldBy: "test/simulation/client/deploy-generated.test.ts",
    edits: [
      {
        file: "packages/client/src/lifecycle/lifecycle.ts",
        find: "hasLateLock || outer.some(",
        replace: "outer.some(",
      },
    ],
  },
];
