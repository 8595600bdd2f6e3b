import type { KeyValue } from "@conclave/client/internal";
import type { LockTotals, LongWait, MemberStatus, Overview } from "@conclave/console";
import { AlarmType } from "@conclave/wire";
import type { Member } from "../../member/member.ts";
import type { Queue } from "../feed/queue-feed.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { JOB_QUEUES } from "./job-queues.ts";
import { failuresIn } from "./listed.ts";
import { ONCES } from "./onces.ts";
import { ownerOfCandidate, ownerOfEntry, sinceMsOf } from "./owner.ts";
import { isReadable, readableQueues } from "./readable-queues.ts";
import { SCHEDULES } from "./schedules.ts";
import { unhealthyInstances } from "./services.ts";
import { SHARD_GROUPS } from "./shards.ts";

/** Rows in the table of the longest waits. Count. */
const LONGEST_MAX = 6;

export function readOverview(context: ViewContext): Overview {
  const { member, feed, version, quotaBytes, samples } = context;
  const { machine } = member.state;
  const members = machine.members();
  const alarms = machine.alarms().map(({ memberID, alarm }) => ({
    memberId: memberID.toString(16),
    member: members.get(memberID)?.name || memberID.toString(16),
    alarm: alarm === AlarmType.NOSPACE ? ("NOSPACE" as const) : ("CORRUPT" as const),
  }));
  return {
    clusterId: member.clusterId.toString(16),
    version,
    term: member.consensus.raft.term,
    members: statusOfMembers(member),
    alarms,
    keys: machine.keyCount,
    leases: machine.leaseCount,
    storeBytes: machine.sizeBytes,
    quotaBytes: Number.isFinite(quotaBytes) ? quotaBytes : null,
    newest: samples.newest,
    failures: {
      schedules: failuresIn(context, SCHEDULES),
      onces: failuresIn(context, ONCES),
      queues: failuresIn(context, JOB_QUEUES),
      shardGroups: failuresIn(context, SHARD_GROUPS),
      instances: unhealthyInstances(context),
    },
    locks: feed.isComplete ? totalsOf(context) : null,
  };
}

export function statusOfMembers({ id: own, consensus, state, peers }: Member): MemberStatus[] {
  const { raft } = consensus;
  const connected = new Set(peers.links.connected);
  const matches = new Map(raft.progress.map(({ id, match }) => [id, match]));
  return [...state.machine.members()]
    .map(([id, { name, clientUrls, peerUrls, isLearner }]) => {
      const match = id === own ? raft.commitIndex : matches.get(id);
      return {
        id: id.toString(16),
        name: name || id.toString(16),
        role: roleOf(id === raft.leader, isLearner),
        isHere: id === own,
        isConnected: id === own || connected.has(id),
        entriesBehind: match === undefined ? null : Math.max(0, raft.commitIndex - match),
        clientUrls,
        peerUrls,
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}

function roleOf(isLeader: boolean, isLearner: boolean): MemberStatus["role"] {
  if (isLeader) return "leader";
  return isLearner ? "learner" : "follower";
}

interface Contended {
  readonly queue: Queue;
  readonly holder: KeyValue | undefined;
  readonly waiter: KeyValue;
  readonly waiting: number;
  readonly sinceMs: number | null;
}

/** Owners are not cached, because a candidate's process may become known later. */
function totalsOf(context: ViewContext): LockTotals {
  const totals = context.feed.cached(`totals ${context.rights}`, () => countLocks(context));
  return { ...totals, longest: totals.longest.map((each) => longWaitOf(context, each)) };
}

function longWaitOf(context: ViewContext, contended: Contended): LongWait {
  const { queue, holder, waiter, waiting, sinceMs } = contended;
  const ownerOf = (kv: KeyValue) =>
    queue.isElection ? ownerOfCandidate(context, kv) : ownerOfEntry(kv);
  return {
    kind: queue.isElection ? "election" : "lock",
    name: queue.name,
    sinceMs,
    waiter: ownerOf(waiter),
    holder: holder === undefined ? null : ownerOf(holder),
    waiting,
  };
}

function countLocks(context: ViewContext) {
  // Most queues have one entry, which holds the lock.
  let held = readableQueues(context).filter(({ isInternal }) => !isInternal).length;
  let waiting = 0;
  const waits: Contended[] = [];
  for (const queue of context.feed.shared) {
    if (queue.isInternal || !isReadable(context, queue)) continue;
    const { standing } = queue;
    const waiters = standing.filter(({ isWaiting }) => isWaiting);
    if (waiters.length === standing.length) held -= 1;
    const waiter = waiters[0]?.kv;
    if (waiter === undefined) continue;
    waiting += waiters.length;
    const holder = standing.find(({ isWaiting }) => !isWaiting)?.kv;
    waits.push({ queue, holder, waiter, waiting: waiters.length, sinceMs: sinceMsOf(waiter) });
  }
  // Waiters without a request time come last.
  const longest = waits.sort((a, b) => (a.sinceMs ?? Infinity) - (b.sinceMs ?? Infinity));
  return { held, waiting, longest: longest.slice(0, LONGEST_MAX) };
}
