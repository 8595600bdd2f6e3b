/**
 * The protocol between the console's page and the member that serves it. A view is sent in full whenever it changes, so a page that
 * reconnects needs only the next update.
 */

/** Matches the prefix of a key or lock name that the SDK keeps for its own use, in any namespace. */
export const INTERNAL_PREFIX: RegExp =
  /conclave\.(?:health|jobs|limits|queue|shards|transact|transfer)\//;

/** The time that the member allows for an action. Milliseconds. */
export const ACTION_MS = 15_000;

/** At most `length` UTF-16 units of a text, without half a character at the end. */
export function startOf(text: string, length: number): string {
  return text.slice(0, length).replace(/\p{Surrogate}$/u, "");
}

/** The views that a page can follow, by their names in `/ui/api/live?view=…`. */
export interface Views {
  /** Empty, for pages that need only the connection state and the user. */
  readonly frame: null;
  readonly overview: Overview;
  readonly queues: QueueList;
  /** Null: the member is still loading locks. */
  readonly queue: QueueDetail | null;
  /** Those whose names start with the parameter `prefix`. */
  readonly barriers: Rows<BarrierRow>;
  readonly barrier: BarrierDetail;
  readonly leases: LeaseList;
  readonly services: Rows<ServiceRow>;
  readonly instances: Rows<Instance>;
  /** Null: the member is still loading registrations. */
  readonly instance: InstanceDetail | null;
  readonly "shard-groups": NamespacedRows<ShardGroupRow>;
  readonly "shard-workers": ShardGroupRows<ShardWorkerRow>;
  readonly shards: ShardGroupRows<ShardRow>;
  readonly schedules: NamespacedRows<ScheduleRow>;
  readonly schedule: ScheduleDetail;
  readonly onces: NamespacedRows<OnceRow>;
  readonly once: OnceDetail;
  readonly "job-queues": NamespacedRows<JobQueueRow>;
  readonly "job-queue": JobQueueDetail;
  readonly members: MembersView;
  /** Whether the user may read all keys that start with the parameter `prefix`. */
  readonly access: Pick<KeyList, "readable">;
  readonly keys: KeyList;
  readonly key: KeyDetail;
}

export type ViewName = keyof Views;

/** What `/ui/api/live` sends: `event: view`. */
export interface Update<View> {
  /** By the member's wall clock. Milliseconds since 1970. */
  readonly nowMs: number;
  readonly revision: number;
  readonly member: string;
  /** The leader known to this member. Null: there is none, and the view may be stale. */
  readonly leader: string | null;
  readonly viewer: Viewer;
  /** For the overview: the samples of the last hour that this stream has not sent yet, oldest first. */
  readonly samples: readonly Sample[];
  readonly view: View;
}

export interface Viewer {
  /** Null: authentication is disabled. */
  readonly user: string | null;
  /** Whether the user can sign out. False for a user identified by a certificate. */
  readonly hasSession: boolean;
  /**
   * Ranges `[start, end)` that contain all keys that the user may write, with one character for each byte. Null: the user may do
   * everything, also with members and alarms.
   */
  readonly writable: readonly (readonly [start: string, end: string])[] | null;
}

export interface Overview {
  readonly clusterId: string;
  readonly version: string;
  readonly term: number;
  readonly members: readonly MemberStatus[];
  readonly alarms: readonly AlarmStatus[];
  /** Null: the user may read too many separate ranges to count their keys. */
  readonly keys: number | null;
  /** Like the keys, only those that the user may see. Null: they are still being counted. */
  readonly leases: number | null;
  readonly storeBytes: number;
  /** Null: there is no quota. */
  readonly quotaBytes: number | null;
  /** Null: the member has just started. */
  readonly newest: Sample | null;
  /** Null: the member is still loading locks. */
  readonly locks: LockTotals | null;
  readonly failures: Failures;
  /** Lacking: without a leader. */
  readonly elections: Summary<ElectionSummary>;
  /** Lacking: with unowned shards. */
  readonly shardGroups: Summary<ShardGroupRow & { readonly namespace: string }>;
  /** Lacking: without an instance that is up. */
  readonly services: Summary<ServiceRow>;
}

/** The beginning of a list, in all namespaces that the user may read. */
export interface Summary<Row> {
  readonly total: number;
  /** The number of those that lack a leader, an owner or a healthy instance. They come first. */
  readonly lacking: number;
  readonly rows: readonly Row[];
}

export interface ElectionSummary {
  readonly name: string;
  readonly leader: { readonly owner: Owner; readonly lease: LeaseTime } | null;
  /** Since when it has had this leader, or none. Null if that is not recorded. */
  readonly since: Moment | null;
  /** Without a leader, how the last term ended. */
  readonly ending: TermEnding | null;
  readonly result?: TermResult;
  readonly candidates: number;
}

/** When the member applied a change. */
export interface Moment {
  /** Milliseconds since 1970. */
  readonly ms: number;
  /** False if the change may be much older, because the member was starting or catching up. */
  readonly isExact: boolean;
}

/**
 * Why a leader has resigned, if it has said so. It is a field of its own, because a page that was
 * loaded before an upgrade fails on an ending that it does not know.
 * - `failed`: its callback threw
 * - `stopped`: because of a shutdown, its signal or a higher priority
 * - `returned`: its callback returned
 */
export type TermResult = "failed" | "stopped" | "returned";

/**
 * - `resigned`: the leader gave up or transferred the leadership
 * - `expired`: its lease was not renewed in time
 * - `lost`: the leader gave up its session before the lease expired, because it could not renew it in time
 * - `interrupted`: `expired` or `lost`, during or soon after an {@link Outage}
 * - `exited`: its lease was revoked because its process exited
 * - `revoked`: its lease was revoked, by its own client or by an operator
 * - `removed`: by the console, `conclave unlock` or a request with `steal`
 * - `deleted`: its key was deleted by a request that does not show who sent it
 * - `resumed`: another session continued the term
 */
export type TermEnding =
  | "resigned"
  | "expired"
  | "lost"
  | "interrupted"
  | "exited"
  | "revoked"
  | "removed"
  | "deleted"
  | "resumed";

/** The terms of an election that this member remembers. */
export interface TermList {
  /** No term that ended after this time is missing. Milliseconds since 1970. */
  readonly knownSinceMs: number;
  /** The newest first. */
  readonly rows: readonly TermRow[];
  /** The periods since the oldest term began in which the member had no leader, newest first. */
  readonly outages: readonly Outage[];
  /** Standbys that left as their turn came, after an outage or a stop. They may not have led. */
  readonly unconfirmed: readonly TermRow[];
}

/** Milliseconds since 1970. */
export interface Outage {
  readonly startMs: number;
  /** Null while it lasts. */
  readonly endMs: number | null;
}

export interface TermRow {
  readonly owner: Owner;
  readonly fence: number;
  readonly start: Moment;
  /** Null for the current term. */
  readonly end: (Moment & { readonly ending: TermEnding; readonly result?: TermResult }) | null;
}

/** Counts of the failures that the user may read, in all namespaces. */
export interface Failures {
  /** Elections whose terms keep failing, and the first of their names. */
  readonly elections: { readonly total: number; readonly names: readonly string[] };
  /** Schedules whose last run failed. */
  readonly schedules: number;
  /** Run-once jobs that failed. */
  readonly onces: number;
  /** Queues with dead letters. */
  readonly queues: number;
  /** Shard groups with failing shards. */
  readonly shardGroups: number;
  /** Service instances whose health check fails. */
  readonly instances: number;
}

export interface MemberStatus {
  readonly id: string;
  readonly name: string;
  readonly role: "leader" | "follower" | "learner";
  /** Whether it is the member that serves this page. */
  readonly isHere: boolean;
  /** Whether this member is connected to it. */
  readonly isConnected: boolean;
  /** Log entries that it has not received yet. Null unless this member is the leader. */
  readonly entriesBehind: number | null;
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
}

export interface AlarmStatus {
  readonly memberId: string;
  readonly member: string;
  readonly alarm: "NOSPACE" | "CORRUPT";
}

/** One sampling interval. */
export interface Sample {
  /** Its end, by the member's wall clock. Milliseconds since 1970. */
  readonly atMs: number;
  /** Per second. */
  readonly requests: number;
  /** New revisions per second. */
  readonly writes: number;
  /** The 99th percentile of log writes, including the sync. Null: there was no write. */
  readonly logWriteMs: number | null;
}

export interface LockTotals {
  readonly held: number;
  readonly waiting: number;
  /** Longest first. */
  readonly longest: readonly LongWait[];
}

export interface LongWait {
  readonly name: string;
  /** Milliseconds since 1970, by the waiter's clock; null if unknown. */
  readonly sinceMs: number | null;
  readonly waiter: Owner;
  readonly holder: Owner | null;
  /** Whether the holder has a timed lock, which outlives its process. */
  readonly isTimed: boolean;
  readonly waiting: number;
}

/** The process that created an entry, where it is known. */
export interface Owner {
  readonly host: string | null;
  readonly pid: number | null;
  readonly label: string | null;
  /** The value of the entry, unless it describes the process. */
  readonly text: string | null;
}

/** The oldest entry of a queue is the holder of the lock, or the leader of the election. */
export type QueueKind = "lock" | "election";

/** Filtered by the parameters `kind`, `q` (part of a name or an owner), `waiting` and `internal`, starting at row `from`. */
export interface QueueList extends Rows<QueueRow> {
  /** The number of this kind, without the filters `q` and `waiting`. */
  readonly all: number;
  /** The number of internal ones that are hidden. */
  readonly hidden: number;
  /** The elections that have most recently lost their last candidate. They are not among the rows. */
  readonly leaderless: readonly ElectionSummary[];
}

/** The visible part of a long list. */
export interface Rows<Row> {
  readonly total: number;
  /** The index of the first row. */
  readonly from: number;
  readonly rows: readonly Row[];
  /** "reading": the member is still loading the list. "cut": the list exceeds the member's limit. */
  readonly state: "complete" | "reading" | "cut";
}

/** The rows of all namespaces that start with the parameter `in`. */
export type NamespacedRows<Row> = Rows<Row & { readonly namespace: string }>;

export interface QueueRow {
  readonly name: string;
  /** The oldest holder; null during a lock delay. */
  readonly holder: Owner | null;
  /** Whether the holder has a timed lock, which outlives its process. */
  readonly isTimed: boolean;
  /** More than one, if it is shared or has permits. */
  readonly holders: number;
  readonly waiting: number;
  readonly sinceMs: number | null;
  readonly fence: number;
}

/** The queue of the parameter `name`. */
export interface QueueDetail {
  readonly kind: QueueKind;
  /** Whether the user may read it. If not, it is reported as empty. */
  readonly isReadable: boolean;
  readonly held: readonly QueueEntry[];
  /** The first hundred. */
  readonly waiting: readonly QueueEntry[];
  readonly waitingTotal: number;
  /** Null: the member does not record terms, because there are too many candidates. */
  readonly terms: TermList | null;
}

export interface QueueEntry {
  readonly key: KeyName;
  readonly owner: Owner;
  /** "delay": a lock delay, which blocks the lock for a while after its holder was lost. */
  readonly mode: "exclusive" | "shared" | "permits" | "delay";
  /** `3 of 10`, with mode "permits". */
  readonly permits: string | null;
  /** The priority of a candidate; otherwise 0. */
  readonly priority: number;
  readonly sinceMs: number | null;
  /** Also the fence. */
  readonly createRevision: number;
  readonly lease: LeaseTime;
}

export type BarrierRow = { readonly name: string } & (
  | {
      /** "key": nothing shows whether the key is a held barrier or other data. */
      readonly kind: "held" | "key";
      readonly holder: Owner | null;
      readonly lease: LeaseTime | null;
    }
  | { readonly kind: "latch"; readonly expected: number; readonly arrived: number }
  | {
      readonly kind: "cyclic";
      readonly generation: number;
      /** Null until a party has arrived. */
      readonly expected: number | null;
      readonly arrived: number;
      /** Parties of earlier generations that have not left. */
      readonly inside: number;
    }
);

/** The parties of the parameter `name`, filtered by `q`. */
export interface BarrierDetail extends Rows<PartyRow> {
  /** Empty if there is none that the user may read. A cyclic barrier can share its name. */
  readonly barriers: readonly BarrierRow[];
}

export interface PartyRow {
  /** Unique within the list. */
  readonly id: string;
  readonly who: string;
  readonly state: "counted" | "waiting" | "inside";
  readonly lease: LeaseTime | null;
}

export interface LeaseTime {
  readonly id: string;
  /** Seconds. Null until the leader has responded, and while there is none. */
  readonly left: number | null;
  readonly granted: number;
  /** Set for the lease of a timed lock, which nobody renews. */
  readonly isTimed?: true;
}

/** Filtered by the parameter `q`: part of an ID, a key or an owner. */
export interface LeaseList extends Rows<LeaseRow> {
  /** Leaves out leases with unreadable keys, and those without keys that may be another user's. */
  readonly all: number;
  /** The latest leases with keys that their owners did not release, the newest first. */
  readonly ended: readonly EndedLease[];
}

export interface EndedLease {
  readonly id: string;
  readonly cause: "exited" | "expired";
  /** When this member saw it end. Milliseconds since 1970. */
  readonly atMs: number;
  readonly keys: number;
  readonly firstKey: string;
}

export interface LeaseRow {
  readonly lease: LeaseTime;
  readonly keys: number;
  /** The first few keys. */
  readonly examples: readonly string[];
  /** The owner of one of its locks, or else the process that holds the lease, if it is known. */
  readonly owner: Owner | null;
}

/** A service, with the number of its instances in each state. Filtered by the parameter `q`. */
export interface ServiceRow extends Readonly<Record<Instance["status"], number>> {
  readonly name: string;
  /** The first few, sorted. */
  readonly zones: readonly string[];
}

/** The instance of the parameter `key` (base64). */
export interface InstanceDetail {
  /** Null: it is not registered, or the user may not read it. */
  readonly instance: Instance | null;
  /** As JSON; null if there is none. */
  readonly meta: string | null;
}

export interface ShardGroupRow {
  readonly name: string;
  readonly total: number;
  readonly owned: number;
  /** Shards that have used up their retries on a worker. */
  readonly failing: number;
  /** Workers that are running. */
  readonly workers: number;
}

/** Workers or shards of the group of the parameter `name`, filtered by `q`. Shards are also filtered by `worker`. */
export interface ShardGroupRows<Row> extends Rows<Row> {
  /** Null: it does not exist, the user may not read it, or it is still loading. */
  readonly group: ShardGroupRow | null;
}

export interface ShardWorkerRow {
  readonly name: string;
  readonly state: "active" | "drained" | "leaving" | "away";
  /** Null unless it is running. */
  readonly process: Owner | null;
  readonly shards: number;
  readonly weight: number | null;
  readonly capacity: number | null;
  /** Why it has fewer shards than its share; see {@link shortfallText}. */
  readonly shortfall: string | null;
}

const SHORTFALL_REASONS = {
  settling: "it is settling",
  deploy: "it is new, and workers are being replaced",
  crash: "it is new, and workers have crashed recently",
  trial: "no callback has run on it for long enough",
  failing: "most of its callbacks fail",
  stalled: "its process was paused or blocked",
} as const;

/** Describes the `shortfall` of a worker in `Shards.status()`. */
export function shortfallText(shortfall: {
  readonly reason: keyof typeof SHORTFALL_REASONS;
  readonly share: number;
  readonly until: Date | null;
}): string {
  const { reason, share, until } = shortfall;
  const end = until === null ? "a callback works" : `${until.toISOString().slice(11, 19)} UTC`;
  return `below its share of ${share} until ${end}: ${SHORTFALL_REASONS[reason]}`;
}

/** Failing shards are listed first, then unowned ones. */
export interface ShardRow {
  readonly id: string;
  readonly worker: string | null;
  readonly process: Owner | null;
  readonly fence: number | null;
  readonly failure: { readonly worker: string; readonly error: string } | null;
}

/** One registration. The view `instances` lists those of the service `name`, filtered by `q`. */
export interface Instance {
  readonly service: string;
  readonly key: KeyName;
  /** Null if the key does not exist, because the instance was removed while it is unhealthy. */
  readonly createRevision: number | null;
  readonly address: string;
  readonly status: "up" | "draining" | "unhealthy";
  readonly weight: number;
  readonly zone: string | null;
  readonly lease: LeaseTime;
  /** Why it is unhealthy, if that is known. */
  readonly problem: { readonly reason: string; readonly sinceMs: number | null } | null;
}

/**
 * The lists of jobs and queues take `q`, a part of a name, and show failures first. Their other
 * views take `name`, and its namespace as `in`.
 */
export interface ScheduleRow {
  readonly name: string;
  readonly cron: string;
  readonly timezone: string;
  /** The scheduled run after the last recorded one, or null. It is in the past if no process runs the schedule. */
  readonly nextMs: number | null;
  /** The last run that has ended. */
  readonly last: JobRun | null;
  /** A later run that has not ended. */
  readonly current: JobRun | null;
  /** Of the schedule's key. */
  readonly createRevision: number;
}

/** A run of a schedule, or of a function that is run once. All times except `momentMs` are by its machine's clock. */
export interface JobRun {
  /** When it was scheduled or requested; 0 for a run-once job. */
  readonly momentMs: number;
  /** `abandoned`: its process is gone, and no other has taken over. */
  readonly state: "due" | "running" | "abandoned" | "done" | "failed" | "skipped";
  readonly isManual: boolean;
  readonly attempt: number;
  readonly host: string | null;
  readonly pid: number | null;
  readonly startedMs: number | null;
  readonly endedMs: number | null;
  /** The return value, possibly truncated. */
  readonly result: string | null;
  /** Why it failed or was skipped, possibly truncated. */
  readonly error: string | null;
  readonly isCut: boolean;
}

export interface ScheduleDetail {
  /** Null: it does not exist, or the user may not read it. */
  readonly schedule: ScheduleRow | null;
  readonly missed: string;
  readonly isOverlapping: boolean;
  /** The last twenty, the newest first. */
  readonly runs: readonly JobRun[];
  /** The number of recorded runs. */
  readonly runsTotal: number;
}

export interface OnceRow {
  readonly name: string;
  readonly run: JobRun;
  readonly modRevision: number;
}

export interface OnceDetail {
  /** Null: as for {@link ScheduleDetail}. */
  readonly once: OnceRow | null;
  readonly key: KeyName;
  /** Null: the result is kept until it is forgotten. */
  readonly lease: LeaseTime | null;
}

export interface JobCounts {
  readonly waiting: number;
  readonly delayed: number;
  readonly running: number;
  readonly dead: number;
}

export interface JobQueueRow {
  readonly name: string;
  readonly counts: JobCounts;
  readonly workers: number;
  /** The revision that paused it; 0: it is not paused. */
  readonly pausedAt: number;
}

export interface JobQueueDetail {
  /** Null: as for {@link ScheduleDetail}. */
  readonly queue: JobQueueRow | null;
  readonly pausedMs: number | null;
  /** Fifty from the parameter `after` on, the oldest first. */
  readonly dead: readonly DeadJob[];
  /** Whether there is another page. */
  readonly isMoreDead: boolean;
  /** The first fifty. */
  readonly running: readonly RunningJobRow[];
  /** The next twenty to run. */
  readonly waiting: readonly WaitingJob[];
  /** The next twenty that are due. */
  readonly delayed: readonly WaitingJob[];
}

/** A job that no worker has claimed. */
export interface WaitingJob {
  /** The given ID, or a generated one. */
  readonly id: string;
  readonly key: KeyName;
  readonly priority: number;
  readonly addedMs: number;
  readonly dueMs: number | null;
  /** The number of attempts so far. */
  readonly attempts: number;
  /** The start of its value. */
  readonly preview: string;
}

export interface DeadJob extends WaitingJob {
  /** Identifies it within its queue. */
  readonly letter: string;
  readonly error: string;
  readonly diedMs: number;
  readonly value: Value;
}

export interface RunningJobRow {
  readonly id: string;
  readonly attempt: number;
  /** Null: the worker has just been lost. */
  readonly worker: Owner | null;
  /** The last progress that its handler reported, as JSON. */
  readonly progress: string | null;
}

export const USERS_PER_PAGE = 100;

export interface MembersView {
  readonly members: readonly MemberStatus[];
  /** The page with the row `from`. Null unless the user has the root role. */
  readonly users: Omit<Rows<UserRights>, "state"> | null;
  readonly isSignInNeeded: boolean;
}

export interface UserRights {
  readonly name: string;
  readonly roles: readonly RoleRights[];
  /** Empty: the user has no limits. */
  readonly usage: readonly ResourceUsage[];
}

export interface ResourceUsage {
  readonly resource: "storedBytes" | "leases" | "watches" | "requestsPerSecond";
  /** Watches and requests are those of this member. */
  readonly used: number;
  /** Null: unlimited. */
  readonly limit: number | null;
}

export interface RoleRights {
  readonly name: string;
  /** Such as `read and write shop/…`. */
  readonly rights: readonly string[];
}

/**
 * Up to a hundred keys and folders with the parameter `prefix`, starting at the key `from` (base64). Keys are grouped into folders at the
 * next slash, unless `flat` is `true`. Internal keys are hidden, unless `internal` is `true` or the prefix is internal.
 */
export interface KeyList {
  /** The ranges that the user may read, if they do not cover the prefix. */
  readonly readable: readonly ReadableRange[] | null;
  readonly total: number;
  /** The number of internal keys that this page skipped. */
  readonly hidden: number;
  /** The part of the prefix up to its last slash. */
  readonly parent: string;
  readonly folders: readonly KeyFolder[];
  readonly rows: readonly KeyRow[];
  /** The start of the next page. */
  readonly next: string | null;
}

export interface ReadableRange {
  readonly text: string;
  /** Null unless the range is a prefix. */
  readonly prefix: string | null;
}

export interface KeyFolder {
  /** Ends with a slash. */
  readonly prefix: string;
  /** The number of keys below it, including internal ones. */
  readonly keys: number;
}

export interface KeyRow {
  readonly key: KeyName;
  /** The beginning of the value. */
  readonly preview: string;
  readonly sizeBytes: number;
  readonly version: number;
  readonly modRevision: number;
  readonly lease: string | null;
}

/** The key of the parameter `key` (base64). */
export interface KeyDetail {
  /** False: there is no such key, or the user may not read it. */
  readonly exists: boolean;
  readonly createRevision: number;
  readonly lease: LeaseTime | null;
  /** Up to twenty versions that have not been compacted, newest first. */
  readonly versions: readonly KeyVersion[];
}

export interface KeyVersion {
  readonly version: number;
  readonly modRevision: number;
  readonly sizeBytes: number;
  readonly value: Value;
}

/** Text if it is valid UTF-8. Large values are truncated. */
export interface Value {
  readonly encoding: "text" | "base64";
  readonly data: string;
  readonly isCut: boolean;
}

/** A key for display, and its exact bytes. */
export interface KeyName {
  readonly text: string;
  readonly base64: string;
}

/** A key (base64), from its creation until its deletion. */
export interface KeyLife {
  readonly key: string;
  readonly createRevision: number;
}

interface JobAction {
  /** The namespace. */
  readonly in: string;
  readonly name: string;
}

/** `POST /ui/api/act`. */
export type Action =
  /** Deletes a key unless it was deleted or recreated after it was displayed. */
  | {
      readonly kind: "delete-key";
      readonly key: string;
      readonly createRevision: number;
      /** If given, the key must still be on this lease. A resumed term keeps only its key. */
      readonly lease?: string;
      /** If given, the key must not have been modified since. */
      readonly modRevision?: number;
      /** Keys that must still exist, so that a waiter has not become a holder. */
      readonly behind?: readonly KeyLife[];
    }
  /** Replaces a value unless it was modified after it was displayed. */
  | {
      readonly kind: "put-key";
      readonly key: string;
      readonly modRevision: number;
      readonly value: Pick<Value, "encoding" | "data">;
    }
  /** Revokes a lease unless it has more than `others` keys besides those that were `named`. */
  | {
      readonly kind: "revoke-lease";
      readonly id: string;
      readonly named: readonly string[];
      readonly others: number;
    }
  /** Drains or undrains an instance. */
  | {
      readonly kind: "set-status";
      readonly key: string;
      readonly createRevision: number;
      readonly status: "up" | "draining";
    }
  /** Runs a scheduled job now, unless the schedule was recreated. */
  | (JobAction & { readonly kind: "run-job"; readonly createRevision: number })
  /** Deletes the result of a run-once job, unless it is running or has changed. */
  | (JobAction & { readonly kind: "forget-once"; readonly modRevision: number })
  /** Pauses a queue that was displayed as running, or resumes one that was displayed as paused. */
  | (JobAction & { readonly kind: "pause-queue"; readonly pausedAt: number })
  /** Retries or deletes dead letters. */
  | (JobAction & {
      readonly kind: "retry-dead" | "delete-dead";
      readonly letters: readonly string[];
    })
  /** Moves the shards of a worker to the other workers, or lets it own shards again. */
  | (JobAction & {
      readonly kind: "drain-worker";
      readonly worker: string;
      readonly isDrained: boolean;
    })
  | { readonly kind: "move-leader"; readonly to: string }
  | { readonly kind: "disarm"; readonly memberId: string; readonly alarm: AlarmStatus["alarm"] };

/** The response to a refused action or sign-in. */
export interface Refusal {
  readonly error: string;
}
