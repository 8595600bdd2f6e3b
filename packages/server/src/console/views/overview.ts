import type { LockTotals, MemberStatus, Overview } from "@conclave/console";
import { AlarmType, timedEntryLease } from "@conclave/wire";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Queue } from "../feed/queue-feed.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { JOB_QUEUES } from "./job-queues.ts";
import { countShownLeases } from "./leases.ts";
import { failuresIn } from "./listed.ts";
import { ONCES } from "./onces.ts";
import { ownerOfEntry, sinceMsOf } from "./owner.ts";
import { isReadable, readableQueues } from "./readable-queues.ts";
import { SCHEDULES } from "./schedules.ts";
import { summarizeServices, unhealthyInstances } from "./services.ts";
import { SHARD_GROUPS, summarizeShardGroups } from "./shards.ts";
import { failingElections, summarizeElections } from "./terms.ts";
import { countReadableKeys } from "./user-ranges.ts";

/** Rows in the table of the longest waits. Count. */
const LONGEST_MAX = 6;

export function readOverview(context: ViewContext): Overview {
  const { member, feed, version, quotaBytes, samples } = context;
  const { state } = member;
  const members = state.members();
  const alarms = state.alarms().map(({ memberID, alarm }) => ({
    memberId: memberID.toString(16),
    member: members.get(memberID)?.name || memberID.toString(16),
    alarm: alarm === AlarmType.NOSPACE ? ("NOSPACE" as const) : ("CORRUPT" as const),
  }));
  return {
    clusterId: member.clusterId.toString(16),
    version,
    term: member.raft.term,
    members: statusOfMembers(member),
    alarms,
    keys: countReadableKeys(context),
    leases: countShownLeases(context),
    storeBytes: state.sizeBytes,
    quotaBytes: Number.isFinite(quotaBytes) ? quotaBytes : null,
    newest: samples.newest,
    failures: {
      elections: failingElections(context),
      schedules: failuresIn(context, SCHEDULES),
      onces: failuresIn(context, ONCES),
      queues: failuresIn(context, JOB_QUEUES),
      shardGroups: failuresIn(context, SHARD_GROUPS),
      instances: unhealthyInstances(context),
    },
    elections: summarizeElections(context),
    shardGroups: summarizeShardGroups(context),
    services: summarizeServices(context),
    locks: feed.isComplete
      ? feed.cached(`totals ${context.rights}`, () => countLocks(context))
      : null,
  };
}

export function statusOfMembers({
  id: own,
  raft,
  state,
  connectedPeers,
}: MemberView): MemberStatus[] {
  const connected = new Set(connectedPeers);
  const matches = new Map(raft.progress.map(({ id, match }) => [id, match]));
  return [...state.members()]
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

/** Elections are left out: a standby candidate waits for as long as the leader is healthy. */
const isUserLock = (queue: Queue): boolean => !queue.isInternal && !queue.isElection;

function countLocks(context: ViewContext): LockTotals {
  // Most queues have one entry, which holds the lock.
  let held = readableQueues(context).filter(isUserLock).length;
  let waiting = 0;
  const waits = [];
  for (const queue of context.feed.shared) {
    if (!isUserLock(queue) || !isReadable(context, queue)) continue;
    const { name, entries } = queue;
    const waiters = entries.filter(({ isWaiting }) => isWaiting);
    if (waiters.length === entries.length) held -= 1;
    const waiter = waiters[0]?.kv;
    if (waiter === undefined) continue;
    waiting += waiters.length;
    const holder = entries.find(({ isWaiting }) => !isWaiting)?.kv;
    waits.push({ name, holder, waiter, waiting: waiters.length, sinceMs: sinceMsOf(waiter) });
  }
  // Waiters without a request time come last.
  waits.sort((a, b) => (a.sinceMs ?? Infinity) - (b.sinceMs ?? Infinity));
  const longest = waits.slice(0, LONGEST_MAX).map((wait) => ({
    ...wait,
    holder: wait.holder === undefined ? null : ownerOfEntry(wait.holder),
    isTimed: wait.holder !== undefined && timedEntryLease(wait.holder.keyText) !== null,
    waiter: ownerOfEntry(wait.waiter),
  }));
  return { held, waiting, longest };
}
