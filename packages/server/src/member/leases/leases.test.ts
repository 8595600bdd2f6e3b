// @module-tag leases
// @module-tag needs/node

import { Status, seededPrng, VirtualClock } from "@conclave/base";
import { CommandBatch, CommandKind, MemoryStateStore, StateMachine } from "@conclave/state-machine";
import { LeaseGrantRequest, LeaseRevokeRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { encodeNumbers } from "../../peer/peer-bodies.ts";
import { PeerPath } from "../../peer/peer-protocol.ts";
import type { ReadWaiter } from "../requests/read-gate.ts";
import { Leases } from "./leases.ts";

const TERM = 3;
const TICK_MS = 100;
/** A leader that responds only when the test releases it. */
const HUNG = 9n;
const ANSWERED = { code: Status.OK, message: "", mayHaveReachedServer: true };
const NOT_LEADING = { ...ANSWERED, code: Status.FAILED_PRECONDITION };

/** Leases on a real state machine. The test controls leadership, its confirmation and the other members. */
function keeper() {
  const clock = new VirtualClock();
  const machine = new StateMachine({ store: new MemoryStateStore(), leaseTtlSecondsMin: 1 });
  machine.finishLoad();
  const cluster = {
    isLeading: false,
    leader: 0n,
    provesLeadership: true,
    commitIndex: 0,
    isConfirmedBy: (from: bigint) => from === 2n,
  };
  const asked: bigint[] = [];
  const unanswered: (() => void)[] = [];
  const expired: { term: number; leases: readonly bigint[] }[] = [];
  const reads: ReadWaiter[] = [];
  const unappliedRevocations = new Set<bigint>();
  const leases = new Leases(
    {
      clock,
      prng: seededPrng(1),
      electionTimeoutMs: 1_000,
      defer: (run) => clock.setTimer(0, run),
    },
    { machine },
    {
      raft: cluster,
      get isHealthyLeader() {
        return cluster.isLeading;
      },
      mayRevoke: (id) => unappliedRevocations.has(id),
      propose: () => expect.unreachable("a single member writes no checkpoints"),
      wake() {},
      proposeExpiry: ({ term, leases }) => expired.push({ term, leases: leases() }),
      readLinearizable: (waiter) => {
        if (cluster.provesLeadership) waiter.onReadable();
        else reads.push(waiter);
      },
    },
    {
      timeoutMs: 7_000,
      links: {
        call: (leader, path, _id, answer) => {
          expect(path).toBe(PeerPath.leaseRenew);
          asked.push(leader);
          if (leader === 2n) answer(ANSWERED, encodeNumbers(60));
          else if (leader === HUNG) unanswered.push(() => answer(ANSWERED, encodeNumbers(1)));
          else answer(NOT_LEADING, null);
        },
      },
    },
  );
  leases.onLoaded();
  let index = 0;
  const apply = (kind: CommandKind, body: Uint8Array): void => {
    const batch = new CommandBatch(1_000);
    batch.append(kind, 1, 1, body);
    index += 1;
    leases.beforeApply();
    machine.apply({ index, term: TERM, data: batch.take() }, { onResult() {} });
  };
  const grant = (ID: bigint, TTL: number): void => {
    apply(CommandKind.LEASE_GRANT, LeaseGrantRequest.encode({ ID, TTL }));
  };
  const revoke = (ID: bigint): void => {
    apply(CommandKind.LEASE_REVOKE, LeaseRevokeRequest.encode({ ID }));
  };
  const lead = (): void => {
    cluster.isLeading = true;
    cluster.leader = 1n;
    leases.onLeading(TERM);
  };
  const renew = (id: bigint) => {
    const outcome = { text: "waiting" };
    leases.renew(id, (ttl, error) => {
      outcome.text = error?.message ?? `TTL ${ttl}`;
    });
    return outcome;
  };
  const tick = (byMs: number): void => {
    for (let leftMs = byMs; leftMs > 0; leftMs -= TICK_MS) {
      clock.advance(Math.min(leftMs, TICK_MS));
      leases.onTick();
    }
  };
  const remaining = (id: bigint): number | undefined => {
    let seconds: number | undefined;
    leases.remaining(id, (time) => {
      seconds = time?.remaining;
    });
    return seconds;
  };
  return {
    clock,
    cluster,
    leases,
    asked,
    unanswered,
    expired,
    reads,
    unappliedRevocations,
    grant,
    revoke,
    lead,
    renew,
    tick,
    remaining,
  };
}

test("if many leases end together, the next expiry follows when the last one is applied", () => {
  const { clock, lead, grant, revoke, tick, expired } = keeper();
  lead();
  for (let id = 1n; id <= 2_500n; id += 1n) grant(id, 10);
  tick(10_000);
  for (let batch = 0; batch < 3; batch += 1) {
    clock.advance(1);
    expect(expired).toHaveLength(batch + 1);
    for (const id of expired[batch]!.leases) revoke(id);
  }
  expect(expired.map(({ leases }) => leases.length)).toEqual([1_000, 1_000, 500]);
});

test("a lease expires on time behind many that were renewed", () => {
  const { clock, lead, grant, renew, tick, expired } = keeper();
  lead();
  for (let id = 1n; id <= 20_000n; id += 1n) grant(id, 10);
  tick(1);
  grant(30_000n, 10);
  tick(5_000);
  for (let id = 1n; id <= 20_000n; id += 1n) renew(id);
  tick(5_000);
  clock.advance(10);
  expect(expired).toEqual([{ term: TERM, leases: [30_000n] }]);
});

test("the leader proposes to revoke an expired lease in its term, and not earlier", () => {
  const { lead, grant, tick, expired } = keeper();
  lead();
  grant(5n, 10);
  tick(9_999);
  expect(expired).toEqual([]);
  tick(1);
  expect(expired).toEqual([{ term: TERM, leases: [5n] }]);
});

test("a renewal waits for unapplied entries only if they may grant or end its lease", () => {
  const { cluster, lead, grant, tick, renew, reads, unappliedRevocations } = keeper();
  const [live, revoked, expired, unknown] = [5n, 6n, 7n, 8n];
  lead();
  grant(live, 60);
  grant(revoked, 60);
  grant(expired, 10);
  tick(10_000);
  unappliedRevocations.add(revoked);
  cluster.provesLeadership = false;
  for (const id of [live, revoked, expired, unknown]) renew(id);
  expect(reads.map((read) => read.isUnaffectedUpTo?.(9))).toEqual([true, false, false, false]);
});

test("an expiry spares a lease that took over the id while leadership was being confirmed", () => {
  const { cluster, lead, grant, revoke, tick, reads, expired } = keeper();
  lead();
  grant(5n, 10);
  grant(6n, 10);
  cluster.provesLeadership = false;
  tick(10_000);
  revoke(5n);
  grant(5n, 10);
  for (const read of reads) read.onReadable();
  expect(expired).toEqual([{ term: TERM, leases: [6n] }]);
});

test.each([
  { from: 2n, commitIndex: 1, isImmediate: true, when: "it completes a quorum" },
  { from: 3n, commitIndex: 1, isImmediate: false, when: "it does not complete a quorum" },
  { from: 2n, commitIndex: 2, isImmediate: false, when: "a committed entry is not applied" },
])("a follower's renewal skips the heartbeats: $isImmediate if $when", (row) => {
  const { cluster, leases, lead, grant, reads } = keeper();
  lead();
  grant(5n, 10);
  Object.assign(cluster, { provesLeadership: false, commitIndex: row.commitIndex });
  const answers: (number | null)[] = [];
  leases.renewAsLeader(5n, (ttl) => answers.push(ttl), row.from);
  expect(answers).toEqual(row.isImmediate ? [10] : []);
  for (const read of reads) read.onReadable();
  expect(answers).toEqual([10]);
});

test("a renewal resets a lease to its full TTL", () => {
  const { lead, grant, tick, renew, expired, remaining } = keeper();
  lead();
  grant(5n, 10);
  tick(6_000);
  expect(renew(5n).text).toBe("TTL 10");
  expect(remaining(5n)).toBe(10);
  tick(9_000);
  expect(expired).toEqual([]);
});

// As in etcd, a keep-alive for an unknown lease returns TTL 0 instead of an error.
test("renewing a missing lease returns 0 immediately", () => {
  const { lead, renew, remaining } = keeper();
  lead();
  expect(renew(9n).text).toBe("TTL 0");
  expect(remaining(9n)).toBe(-1);
});

test("renewing a lease that is being revoked returns 0 after the revocation", () => {
  const { lead, grant, tick, renew, revoke } = keeper();
  lead();
  grant(5n, 10);
  tick(10_000);
  const late = renew(5n);
  expect(late.text).toBe("waiting");
  revoke(5n);
  expect(late.text).toBe("TTL 0");
});

// As in etcd, the lease survives under a new leader that has not seen its revocation.
test("renewing a lease that is being revoked goes to the next leader if this one steps down", () => {
  const { cluster, leases, lead, grant, tick, renew, clock } = keeper();
  lead();
  grant(5n, 10);
  tick(10_000);
  const late = renew(5n);
  const answers: (number | null)[] = [];
  leases.renewAsLeader(5n, (ttl) => answers.push(ttl));
  cluster.isLeading = false;
  cluster.leader = 2n;
  leases.onRole("follower");
  clock.advance(200);
  expect(late.text).toBe("TTL 60");
  expect(answers).toEqual([null]);
});

test("an expiry is retried if leadership could not be confirmed", () => {
  const { cluster, lead, grant, tick, expired, reads } = keeper();
  lead();
  grant(5n, 10);
  cluster.provesLeadership = false;
  tick(10_000);
  reads[0]?.onRefused({ code: 14, message: "request timed out" });
  cluster.provesLeadership = true;
  tick(900);
  expect(expired).toEqual([]);
  tick(200);
  expect(expired).toEqual([{ term: TERM, leases: [5n] }]);
});

// The previous leader's renewal times are lost.
test("a new leader gives every lease its full TTL plus an election timeout", () => {
  const { lead, grant, tick, expired, remaining } = keeper();
  grant(5n, 10);
  tick(60_000);
  lead();
  expect(remaining(5n)).toBe(11);
  tick(10_999);
  expect(expired).toEqual([]);
  tick(1);
  expect(expired).toHaveLength(1);
});

// etcd #15247: a paused leader must confirm its leadership before it renews a lease.
test("a leader that cannot confirm its leadership does not renew", () => {
  const { cluster, lead, grant, renew, reads, leases, clock } = keeper();
  lead();
  grant(5n, 10);
  cluster.provesLeadership = false;
  const outcome = renew(5n);
  expect(outcome.text).toBe("waiting");
  cluster.isLeading = false;
  cluster.leader = 2n;
  leases.onRole("follower");
  for (const read of reads) read.onReadable();
  clock.advance(200);
  expect(outcome.text).toBe("TTL 60"); // from the new leader
});

test("a follower proposes no expiration, and retries at the leader until the timeout", () => {
  const { cluster, grant, tick, renew, asked, expired, clock } = keeper();
  grant(5n, 10);
  tick(60_000);
  expect(expired).toEqual([]);
  cluster.leader = 3n;
  const outcome = renew(5n);
  clock.advance(1_000);
  expect(asked.length).toBeGreaterThan(5);
  expect(outcome.text).toBe("waiting");
  clock.advance(7_000);
  expect(outcome.text).toBe("etcdserver: request timed out");
});

test("a request made without a leader is answered once there is one", () => {
  const { cluster, renew, clock } = keeper();
  const outcome = renew(5n);
  clock.advance(3_000);
  cluster.leader = 2n;
  clock.advance(200);
  expect(outcome.text).toBe("TTL 60");
});

test("a renewal that waits for a hung leader goes to its successor at once, and is answered once", () => {
  const { cluster, leases, asked, unanswered, renew } = keeper();
  cluster.leader = HUNG;
  const renewal = renew(7n);
  for (const leader of [0n, HUNG]) {
    cluster.leader = leader;
    leases.onRole("follower");
  }
  expect([renewal.text, asked]).toEqual(["waiting", [HUNG]]);

  cluster.leader = 2n;
  leases.onRole("follower");
  expect([renewal.text, asked]).toEqual(["TTL 60", [HUNG, 2n]]);
  for (const answer of unanswered) answer();
  expect(renewal.text).toBe("TTL 60");
});

test("a renewal that waits for a hung leader is granted by this member once it leads", () => {
  const { cluster, leases, grant, lead, renew, tick } = keeper();
  grant(7n, 30);
  cluster.leader = HUNG;
  const renewal = renew(7n);
  cluster.leader = 1n;
  leases.onRole("leader");
  lead();
  tick(100);
  expect(renewal.text).toBe("TTL 30");
});

test("a lease that reuses an ID does not inherit the process of the previous one", () => {
  const { leases, grant, revoke } = keeper();
  grant(1n, 60);
  leases.processes.record(1n, "7@old");
  revoke(1n);
  leases.processes.record(1n, "7@old"); // A late response from another member.
  grant(1n, 60);
  leases.processes.record(1n, "8@new");
  expect(leases.processes.headerOf(1n)).toBe("8@new");
  leases.onLoaded(); // The snapshot may contain yet another lease with this ID.
  expect(leases.processes.headerOf(1n)).toBe("");
});

test("a pause of the leader counts against a lease as one election timeout", () => {
  const { clock, lead, grant, tick, renew, expired } = keeper();
  lead();
  grant(1n, 10);
  grant(2n, 10);
  tick(4_000);
  clock.advance(60_000);
  expect(renew(1n).text).toBe("TTL 10");
  tick(4_999);
  expect(expired).toEqual([]);
  tick(1);
  expect(expired.flatMap(({ leases }) => leases)).toEqual([2n]);
});
