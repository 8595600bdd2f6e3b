import type { Mutant } from "./mutant.ts";

const SENT = "packages/server/src/member/consensus/sent-batches.ts";

/** Commands on their way to the log and back, each to take effect once. */
export const PROPOSAL_MUTANTS: readonly Mutant[] = [
  {
    id: "retried-in-its-term",
    bug: "R16",
    title: "A batch that may still commit in its term is proposed again",
    simulator: "cluster",
    edits: [
      {
        file: SENT,
        find: "if (isAwaited && term >= appliedTerm) return;",
        replace: "if (isAwaited && term > appliedTerm) return;",
      },
    ],
  },
  {
    id: "late-refusal-believed",
    bug: "R16",
    title: "A late refusal of a batch is taken for one of its second sending",
    simulator: "cluster",
    heldBy: "packages/server/src/member/consensus/raft-driver.test.ts",
    edits: [
      {
        file: SENT,
        find: "const at = this.#sent.indexOf(sent);",
        replace: "const at = this.#sent.findIndex(({ batch }) => batch === sent.batch);",
      },
    ],
  },
  {
    id: "retried-after-snapshot",
    bug: "R16",
    title: "What was sent before a snapshot is proposed again though the snapshot may hold it",
    simulator: "cluster",
    edits: [
      {
        file: SENT,
        find: "this.#proposer.refuse(batch, EtcdErrors.timeoutDueToLeaderFail);",
        replace: "this.#proposer.giveBack(batch);",
      },
    ],
  },
];
