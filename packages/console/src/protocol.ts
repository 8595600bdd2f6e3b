/**
 * The protocol between the console's page and the member that serves it. A view is sent in full whenever it changes, so a page that
 * reconnects needs only the next update.
 */

/** Matches the prefix of a key or lock name that the SDK keeps for its own use, in any namespace. */
export const INTERNAL_PREFIX: RegExp = /conclave\.(?:jobs|limits|queue|shards|transact|transfer)\//;

/** The views that a page can follow, by their names in `/ui/api/live?view=…`. */
export interface Views {
  /** Nothing of its own: for pages that are made of something else, and want to know where and as whom they are. */
  readonly frame: null;
  readonly overview: Overview;
  readonly queues: QueueList;
  /** Null: the member still reads its locks. */
  readonly queue: QueueDetail | null;
  readonly leases: LeaseList;
  readonly services: Rows<ServiceRow>;
  readonly instances: Rows<Instance>;
  /** Null: the member is still loading registrations. */
  readonly instance: InstanceDetail | null;
  readonly "shard-groups": Rows<ShardGroupRow>;
  readonly "shard-workers": ShardGroupRows<ShardWorkerRow>;
  readonly shards: ShardGroupRows<ShardRow>;
  readonly schedules: Rows<ScheduleRow>;
  readonly schedule: ScheduleDetail;
  readonly onces: Rows<OnceRow>;
  readonly once: OnceDetail;
  readonly "job-queues": Rows<JobQueueRow>;
  readonly "job-queue": JobQueueDetail;
  readonly members: MembersView;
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
  /** Who leads, as far as this member knows; null: nobody, and what it shows may be old. */
  readonly leader: string | null;
  readonly viewer: Viewer;
  /** Of the overview: those of the last hour that this stream has not brought yet, the oldest first. */
  readonly samples: readonly Sample[];
  readonly view: View;
}

export interface Viewer {
  /** Null: nobody has to sign in, or the page has not. */
  readonly user: string | null;
  /** Whether the user can be signed out: not one who is known by a certificate. */
  readonly hasSession: boolean;
  /** Null: may change what its rights permit. Otherwise why the page only reads. */
  readonly readOnly: string | null;
}

export interface Overview {
  readonly clusterId: string;
  readonly version: string;
  readonly term: number;
  readonly members: readonly MemberStatus[];
  readonly alarms: readonly AlarmStatus[];
  readonly keys: number;
  readonly leases: number;
  readonly storeBytes: number;
  /** Null: there is no quota. */
  readonly quotaBytes: number | null;
  /** Null: the member has just started. */
  readonly newest: Sample | null;
  /** Null: the member still reads them. */
  readonly locks: LockTotals | null;
  readonly failures: Failures;
}

/** Counts of the failures that the user may read. Jobs, queues and shards in a namespace are not included. */
export interface Failures {
  /** Schedules whose last run failed. */
  readonly schedules: number;
  /** Functions run once that failed. */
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
  /** Entries of the log that it does not have yet; null: only the leader knows. */
  readonly entriesBehind: number | null;
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
}

export interface AlarmStatus {
  readonly memberId: string;
  readonly member: string;
  readonly alarm: "NOSPACE" | "CORRUPT";
}

/** One stretch of time. */
export interface Sample {
  /** Its end, by the member's wall clock. Milliseconds since 1970. */
  readonly atMs: number;
  /** In a second. */
  readonly requests: number;
  /** Revisions made in a second. */
  readonly writes: number;
  /** 99 of 100 writes to the log, with their sync, took no longer. Null: there was none. */
  readonly logWriteMs: number | null;
}

export interface LockTotals {
  readonly held: number;
  readonly waiting: number;
  /** Who waits longest, that one first. */
  readonly longest: readonly LongWait[];
}

export interface LongWait {
  readonly kind: QueueKind;
  readonly name: string;
  /** Milliseconds since 1970, by the clock of who waits; null: it did not say. */
  readonly sinceMs: number | null;
  readonly waiter: Owner;
  readonly holder: Owner | null;
  readonly waiting: number;
}

/** The process behind an entry, as far as the entry says. */
export interface Owner {
  readonly host: string | null;
  readonly pid: number | null;
  readonly label: string | null;
  /** The value of the entry, unless it describes the process. */
  readonly text: string | null;
}

/** A lock's queue, or an election's: whoever came first holds, or leads. */
export type QueueKind = "lock" | "election";

/** Filtered by the parameters `kind`, `q` (part of a name or an owner), `waiting` and `internal`, starting at row `from`. */
export interface QueueList extends Rows<QueueRow> {
  /** The number of this kind, without the filters `q` and `waiting`. */
  readonly all: number;
  /** The number of internal ones that are hidden. */
  readonly hidden: number;
}

/** A part of a long list, as much as is visible. */
export interface Rows<Row> {
  readonly total: number;
  /** The place of the first row. */
  readonly from: number;
  readonly rows: readonly Row[];
  /** "reading": the member has just begun to read them. "cut": there are more than it keeps in mind. */
  readonly state: "complete" | "reading" | "cut";
}

export interface QueueRow {
  readonly name: string;
  /** The oldest of those who hold it; null: a lock-delay keeps everybody out. */
  readonly holder: Owner | null;
  /** More than one, if it is shared or has permits. */
  readonly holders: number;
  readonly waiting: number;
  readonly sinceMs: number | null;
  readonly fence: number;
}

/** The queue of the parameter `name`. */
export interface QueueDetail {
  readonly kind: QueueKind;
  readonly held: readonly QueueEntry[];
  /** The first hundred. */
  readonly waiting: readonly QueueEntry[];
  readonly waitingTotal: number;
}

export interface QueueEntry {
  readonly key: KeyName;
  readonly owner: Owner;
  /** "delay": nobody's. It keeps everybody out for a while after a holder was lost. */
  readonly mode: "exclusive" | "shared" | "permits" | "delay";
  /** `3 of 10`, with mode "permits". */
  readonly permits: string | null;
  /** The priority of a candidate; otherwise 0. */
  readonly priority: number;
  readonly sinceMs: number | null;
  /** The revision that created it: the fence of its hold. */
  readonly createRevision: number;
  readonly lease: LeaseTime;
}

export interface LeaseTime {
  readonly id: string;
  /** Null: the leader has not said yet. Seconds. */
  readonly left: number | null;
  readonly granted: number;
}

/** Those that the parameter `q` leaves: a part of an id, of a key or of an owner. */
export interface LeaseList extends Rows<LeaseRow> {
  /** Leases with keys that the person may not read are left out. */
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
  /** The first of them. */
  readonly examples: readonly string[];
  /** Who made one of its locks, if it has any. */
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

/** A shard group in the namespace of the parameter `in`. */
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
  readonly createRevision: number;
  readonly address: string;
  readonly status: "up" | "draining" | "unhealthy";
  readonly weight: number;
  readonly zone: string | null;
  readonly lease: LeaseTime;
}

/**
 * The views of jobs and queues show what programs keep in the namespace of the parameter `in`. Their lists take `q`, a part of a name; all
 * other views take `name`. What is in trouble stands first.
 */
export interface ScheduleRow {
  readonly name: string;
  readonly cron: string;
  readonly timezone: string;
  /** After the moment that was recorded last. It has passed while no process schedules the job. Null: there is none. */
  readonly nextMs: number | null;
  /** The last run that has ended. */
  readonly last: JobRun | null;
  /** A later one, that has not. */
  readonly current: JobRun | null;
  /** Of the schedule's key. */
  readonly createRevision: number;
}

/** A run of a schedule, or of a function that is run once. Times are those of its machine, but for `momentMs`. */
export interface JobRun {
  /** For which it was due, or asked for. 0: it is run once. */
  readonly momentMs: number;
  /** `abandoned`: its process is gone, and no other has taken over. */
  readonly state: "due" | "running" | "abandoned" | "done" | "failed" | "skipped";
  readonly isManual: boolean;
  readonly attempt: number;
  readonly host: string | null;
  readonly pid: number | null;
  readonly startedMs: number | null;
  readonly endedMs: number | null;
  /** What it returned, or its beginning. */
  readonly result: string | null;
  /** Why it failed or was skipped, or the beginning of that. */
  readonly error: string | null;
  readonly isCut: boolean;
}

export interface ScheduleDetail {
  /** Null: there is none of that name, or the person may not read it. */
  readonly schedule: ScheduleRow | null;
  readonly missed: string;
  readonly isOverlapping: boolean;
  /** The last twenty, the newest first. */
  readonly runs: readonly JobRun[];
  /** As many as are recorded. */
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
  /** Null: it is remembered until it is forgotten. */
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
  /** Whether there are more behind them. */
  readonly isMoreDead: boolean;
  /** The first fifty. */
  readonly running: readonly RunningJobRow[];
  /** Who goes next: the first twenty. */
  readonly waiting: readonly WaitingJob[];
  /** Whose time comes next: the first twenty. */
  readonly delayed: readonly WaitingJob[];
}

/** A job that nobody has. */
export interface WaitingJob {
  /** As given, else a unique text. */
  readonly id: string;
  readonly key: KeyName;
  readonly priority: number;
  readonly addedMs: number;
  readonly dueMs: number | null;
  /** How often it was tried. */
  readonly attempts: number;
  /** Of its value. */
  readonly preview: string;
}

export interface DeadJob extends WaitingJob {
  /** Names it in its queue. */
  readonly letter: string;
  readonly error: string;
  readonly diedMs: number;
  readonly value: Value;
}

export interface RunningJobRow {
  readonly id: string;
  readonly attempt: number;
  /** Null: it died a moment ago. */
  readonly worker: Owner | null;
  /** What its handler told last, as JSON. */
  readonly progress: string | null;
}

export interface MembersView {
  readonly members: readonly MemberStatus[];
  /** Null: only root is told. */
  readonly users: readonly UserRights[] | null;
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
  /** What the person may read, if that is not all that was asked for. */
  readonly readable: readonly string[] | null;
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
  /** False: there is no such key, or the person may not read it. */
  readonly exists: boolean;
  readonly createRevision: number;
  readonly lease: LeaseTime | null;
  /** The newest first: since the key was created, at most twenty, as far as history was kept. */
  readonly versions: readonly KeyVersion[];
}

export interface KeyVersion {
  readonly version: number;
  readonly modRevision: number;
  readonly sizeBytes: number;
  readonly value: Value;
}

/** Text where it is some; what is too large to show is cut. */
export interface Value {
  readonly encoding: "text" | "base64";
  readonly data: string;
  readonly isCut: boolean;
}

/** A key as people read it, and as it is: keys are any bytes. */
export interface KeyName {
  readonly text: string;
  readonly base64: string;
}

interface JobAction {
  /** The namespace of the programs. */
  readonly in: string;
  readonly name: string;
}

/** `POST /ui/api/act`. */
export type Action =
  /** Deletes a key unless it was deleted, or made anew, since the person saw it. */
  | { readonly kind: "delete-key"; readonly key: string; readonly createRevision: number }
  /** Replaces a value unless another one was written since the person saw it. */
  | {
      readonly kind: "put-key";
      readonly key: string;
      readonly modRevision: number;
      readonly value: Pick<Value, "encoding" | "data">;
    }
  /** Ends a lease unless it got more keys since. */
  | { readonly kind: "revoke-lease"; readonly id: string; readonly keys: number }
  /** Has callers of a service avoid an instance, or come back. */
  | {
      readonly kind: "set-status";
      readonly key: string;
      readonly createRevision: number;
      readonly status: "up" | "draining";
    }
  /** Runs a scheduled job now, if it is the schedule that the person saw. */
  | (JobAction & { readonly kind: "run-job"; readonly createRevision: number })
  /** Forgets a run of a function that runs once, unless it is under way, or is another one by now. */
  | (JobAction & { readonly kind: "forget-once"; readonly modRevision: number })
  /** Has the workers of a queue take no more jobs, or go on: whichever it is not, as the person saw it. */
  | (JobAction & { readonly kind: "pause-queue"; readonly pausedAt: number })
  /** Gives dead letters all their attempts again, or deletes them. */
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

/** What a refused action or sign-in answers with. */
export interface Refusal {
  readonly error: string;
}
