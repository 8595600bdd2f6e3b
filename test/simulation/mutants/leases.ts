import type { Mutant } from "./mutant.ts";

const EXPIRY = "packages/state-machine/src/lease-expiry.ts";
const LESSOR = "packages/state-machine/src/lessor.ts";
const QUEUE = "packages/server/src/api/queue.ts";
const ELECTIONS = "packages/server/src/api/election-service.ts";
const KEEPER = "packages/server/src/member/leases/leases.ts";

/** Leases, and the locks that hang on them. */
export const LEASE_MUTANTS: readonly Mutant[] = [
  {
    id: "deposed-leader-revokes",
    bug: "etcd #12528, L6",
    title: "The end of a lease that an earlier leader asked for is carried out in a later term",
    simulator: "cluster",
    // Only the logs of earlier releases have such an expiry: a leader appends one in its own term.
    heldBy: "packages/state-machine/src/lessor.test.ts",
    edits: [
      {
        file: "packages/state-machine/src/command-executor.ts",
        find: "for (const id of expire.term === term ? expire.leases : []) {",
        replace: "for (const id of checkpoint === null ? expire.leases : []) {",
      },
    ],
  },
  {
    id: "deposed-leader-renews",
    bug: "etcd #12528, L4",
    title: "A leader renews leases without proof that it still leads",
    simulator: "cluster",
    isRare: true,
    edits: [
      {
        file: KEEPER,
        find: "else this.#provingLeadership(answer, renew, (index) => this.#survivesUpTo(id, index));",
        replace: "else if (this.#expiry.isLeader) renew();\n    else answer(null);",
      },
    ],
  },
  {
    id: "revoked-lease-renewed",
    bug: "L4",
    title: "A leader renews a lease whose revocation is committed but not yet applied",
    simulator: "cluster",
    edits: [
      {
        file: KEEPER,
        find: "return !this.#consensus.mayRevoke(id, index);",
        replace: "return true;",
      },
    ],
  },
  {
    id: "queued-revocation-overlooked",
    bug: "L4",
    title: "A renewal overlooks the revocations in the queue of entries to apply",
    simulator: "cluster",
    heldBy: "packages/server/src/member/consensus/pending-revocations.test.ts",
    edits: [
      {
        file: "packages/server/src/member/consensus/pending-revocations.ts",
        find: "return this.#indexes.has(lease);",
        replace: "return false;",
      },
    ],
  },
  {
    id: "ending-lease-renewed",
    bug: "etcd #20590",
    title: "A lease is renewed while its end is under way",
    simulator: "cluster",
    edits: [
      {
        file: EXPIRY,
        find: "if (lease === undefined || lease.isExpiring || lease.dueMs <= nowMs) return 0;",
        replace: "if (lease === undefined) return 0;",
      },
    ],
  },
  {
    id: "promotion-shortens-leases",
    bug: "etcd #14758",
    title: "A new leader counts leases from when it heard of them, not from when it leads",
    simulator: "cluster",
    edits: [
      {
        file: EXPIRY,
        find: "dueMs: NOT_QUEUED,",
        replace: "dueMs: this.#nowMs + ttlMs,",
      },
      {
        file: EXPIRY,
        find: "this.#schedule(lease, nowMs + lease.ttlMs - lease.inheritedMs + extendMs);",
        replace: "this.#schedule(lease, Math.max(nowMs, lease.dueMs));",
      },
    ],
  },
  {
    id: "renewal-forgotten",
    bug: "etcd #14758, L1",
    title: "A lease whose deadline was renewed ends at its first deadline",
    simulator: "cluster",
    edits: [
      {
        file: EXPIRY,
        find: "} else if (first.wakeMs > first.queuedMs) {",
        replace: "} else if (first.queuedMs < 0) {",
      },
    ],
  },
  {
    id: "lease-not-stored",
    bug: "L3, R18",
    title: "A lease that ended is there again after a restart",
    simulator: "cluster",
    edits: [{ file: LESSOR, find: "this.#store.delete(leaseKey(id));", replace: "" }],
  },
  {
    id: "revoke-keeps-keys",
    bug: "L3",
    title: "The end of a lease leaves the last of its keys",
    simulator: "cluster",
    edits: [
      {
        file: "packages/state-machine/src/command-executor.ts",
        find: "lessor.deleteKeys(id, (keys) => mvcc.deleteAll(keys));\n    this.#endWrite(cause);",
        replace:
          "for (const key of lessor.keysOf(id).slice(1)) mvcc.delete(key);\n    for (const key of lessor.keysOf(id)) lessor.attach(key, 0n);\n    this.#endWrite(cause);",
      },
    ],
  },
  {
    id: "lock-granted-to-second",
    bug: "K1",
    title: "Whoever joins a queue is through if only one is before it",
    simulator: "cluster",
    edits: [
      {
        file: QUEUE,
        find: "if (predecessor === undefined) return;",
        replace: "if (predecessor === undefined || older.count === 2) return;",
      },
    ],
  },
  {
    id: "lock-granted-by-any-departure",
    bug: "K3",
    title: "A waiter is through as soon as the one before it left, whoever else waits",
    simulator: "cluster",
    edits: [
      {
        file: QUEUE,
        find: "    signal.throwIfAborted();\n  }\n}",
        replace: "    signal.throwIfAborted();\n    return;\n  }\n}",
      },
    ],
  },
  {
    id: "lock-granted-to-the-dead",
    bug: "K1, etcd 11456",
    title: "A lock is granted though the waiter's own key is gone",
    simulator: "cluster",
    edits: [
      {
        file: QUEUE,
        find: "if (own.kvs[0]?.createRevision !== entry.createRevision) throw new EtcdFailure(error);",
        replace: "",
      },
    ],
  },
  {
    id: "proclaimed-for-another-term",
    bug: "K5",
    title:
      "A leader of before proclaims and resigns in the name of the term that its lease has now",
    simulator: "cluster",
    edits: [
      {
        file: ELECTIONS,
        find: "result: CompareResult.EQUAL,\n    target: CompareTarget.CREATE,\n    key: leader.key,\n    createRevision: leader.rev,",
        replace:
          "result: CompareResult.GREATER,\n    target: CompareTarget.CREATE,\n    key: leader.key,\n    createRevision: 0,",
      },
    ],
  },
  {
    id: "observer-misses-proclamations",
    bug: "K5",
    title: "An observer is told who leads, and then only of the next leader",
    simulator: "cluster",
    edits: [
      {
        file: ELECTIONS,
        find: "send({ kv: change.kv, header: { ...header, revision: change.modRevision } });",
        replace: "continue;",
      },
    ],
  },
  {
    id: "fence-stands-still",
    bug: "K2",
    title: "Every hold of a client of the SDK has the fence of its first one",
    simulator: "cluster",
    edits: [
      {
        file: "packages/client/src/ownership/holds/hold.ts",
        find: "this.#createRevision = entry.createRevision;",
        replace:
          "const first = entry.session as unknown as { fence?: number };\n    first.fence ??= entry.createRevision;\n    this.#createRevision = first.fence;",
      },
    ],
  },
  {
    id: "session-ignores-margin",
    bug: "K6",
    title: "A session counts as alive for its whole TTL, although a leader's clock may be faster",
    simulator: "cluster",
    edits: [
      {
        file: "packages/client/src/etcd/session/validity.ts",
        find: "this.#provenAtMs + this.#ttlMs - this.#marginMs",
        replace: "this.#provenAtMs + this.#ttlMs",
      },
    ],
    heldBy: "test/simulation/checks/drift.test.ts",
  },
];
