import { CommandKind, errorOfRefusal, type StateMachine } from "@conclave/state-machine";
import { CompactionRequest } from "@conclave/wire";
import type { HistoryRetention } from "../../config/options.ts";
import type { Logger } from "../../observe/logger.ts";
import type { ProposalWaiter } from "../requests/proposer.ts";
import type { MemberSpace } from "../resources/disk-space.ts";
import type { IndexSpace } from "../resources/index-space.ts";
import type { SpaceCause } from "../resources/space-alarm.ts";
import { DiskPressure, quotaPressure, type SpacePressure } from "../resources/space-pressure.ts";
import { RevisionAges } from "./revision-ages.ts";

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;

/**
 * Younger revisions are kept, however full the store is: a watch that reconnects within this time misses nothing. Only a shorter retention
 * time overrides it. Milliseconds.
 */
const WATCH_AGE_MS = 10 * SECOND_MS;

/** Without a retention setting, history is compacted once the store uses this fraction of the quota. */
const USED_PART_MIN = 1 / 2;
/** The minimum age of compacted revisions, by the fraction that history uses of the space left by current values. Fullest stage first. */
const STAGES: readonly { readonly historyPart: number; readonly ageMs: number }[] = [
  { historyPart: 7 / 8, ageMs: WATCH_AGE_MS },
  { historyPart: 3 / 4, ageMs: MINUTE_MS },
  { historyPart: 0, ageMs: HOUR_MS },
];
/** Lower bound of that space as a fraction of the quota, so that each compaction has something to remove. */
const HISTORY_ROOM_PART_MIN = 1 / 64;

/** etcd's interval in mode revision, and its longest in mode periodic (server/etcdserver/api/v3compactor). Milliseconds. */
const REVISION_MODE_INTERVAL_MS = 5 * MINUTE_MS;
const PERIODIC_INTERVAL_MS_MAX = HOUR_MS;
/** A failed compaction is retried after this fraction of its interval, as in etcd, but after at least one second. */
const RETRY_PART = 1 / 10;

/** Maximum number of samples within a retention period. */
const SAMPLES_MAX = 1_000;

/** While space is low, the retention is enforced at this interval. Milliseconds. */
const LOW_SPACE_INTERVAL_MS = MINUTE_MS;
/** Younger history is spared while this fraction of the history is beyond the retention. */
const EXPIRED_PART_MIN = 1 / 8;
/** The time until a reading of the disk includes the space that was reclaimed. Milliseconds. */
const DISK_READING_MS = 2 * SECOND_MS;

const INDEX_SHORTAGE = "the index is almost full; add memory to keep more";
const QUOTA_SHORTAGE =
  "the space quota is almost used up; raise --quota-backend-bytes to keep more";
const DISK_SHORTAGE = "the disk is almost full; enlarge it to keep more";

/** A compaction that is due. */
interface Plan {
  readonly revision: number;
  /** Describes the compacted revisions, for the log. */
  readonly reason: string;
  /** Minimum time between compactions. Milliseconds. */
  readonly intervalMs: number;
  /** It removes history that the retention would keep. */
  readonly isEarly?: true;
}

export interface AutoCompactionOptions {
  readonly machine: StateMachine;
  readonly retention: HistoryRetention;
  /** The space quota. Bytes; Infinity if unlimited. */
  readonly roomBytes: () => number;
  /** The last reading of this member's disk; null if unknown. */
  readonly diskSpace: () => MemberSpace | null;
  /** Whether the disk space of an earlier compaction is still being freed. */
  readonly isReclaiming: () => boolean;
  /** Whether this member's NOSPACE alarm lasts until there is more of that space. */
  readonly isAlarmWaitingFor: (cause: SpaceCause) => boolean;
  readonly index: IndexSpace;
  readonly isLeading: () => boolean;
  readonly propose: (kind: CommandKind, body: Uint8Array, waiter: ProposalWaiter) => void;
  readonly logger: Logger;
}

/**
 * Compacts history automatically on the leader, and on any member whose space is short. All members track the age of revisions, so a
 * new leader can continue. After a restart all revisions count as new.
 */
export class AutoCompaction {
  readonly #o: AutoCompactionOptions;
  readonly #ages: RevisionAges;
  /** Finer than `#ages` if the retention is long. */
  readonly #recentAges = new RevisionAges(SECOND_MS, WATCH_AGE_MS);
  readonly #diskPressure = new DiskPressure();
  #earlyMs: number | null = null;
  /** When space was last seen being reclaimed. */
  #reclaimingMs = Number.NEGATIVE_INFINITY;
  #isUnderWay = false;
  #lastMs: number;
  /** When the last failed compaction was proposed. */
  #failedMs = Number.NEGATIVE_INFINITY;

  constructor(options: AutoCompactionOptions, nowMs: number) {
    this.#o = options;
    this.#ages = agesFor(options.retention);
    // In revision mode the first compaction follows the first interval, as in etcd. In other modes it depends on the ages.
    this.#lastMs = options.retention.kind === "revisions" ? nowMs : Number.NEGATIVE_INFINITY;
  }

  /** When this member last removed history that the retention would have kept; null if it never did. */
  get lastEarlyMs(): number | null {
    return this.#earlyMs;
  }

  /** Called at every heartbeat interval. */
  onTick(nowMs: number): void {
    const { machine, isLeading } = this.#o;
    this.#ages.note(nowMs, machine.revision);
    this.#recentAges.note(nowMs, machine.revision);
    if (this.#isUnderWay) return;
    // The previous compaction is still being swept.
    if (machine.needsCompaction) return;
    if (!machine.isLoaded) return;
    const { quota, disk, index } = this.#pressures(nowMs);
    const plans = [
      isLeading() ? this.#plan(nowMs) : null,
      [quota, disk, index].some((it) => it !== "none") ? this.#planAheadOfInterval(nowMs) : null,
      quota === "critical" ? this.#planForSpace(QUOTA_SHORTAGE, nowMs) : null,
      disk === "critical" ? this.#planForSpace(DISK_SHORTAGE, nowMs) : null,
      index === "critical" ? this.#planForSpace(INDEX_SHORTAGE, nowMs) : null,
    ];
    for (const plan of plans) {
      if (plan === null || plan.revision <= machine.compactRevision) continue;
      if (nowMs < this.#lastMs + plan.intervalMs) continue;
      if (nowMs < this.#failedMs + retryMsOf(plan.intervalMs)) continue;
      this.#compact(plan, nowMs);
      return;
    }
  }

  #pressures(nowMs: number): Record<SpaceCause, SpacePressure> {
    const { machine, roomBytes, diskSpace, isReclaiming, isAlarmWaitingFor } = this.#o;
    const { sizeBytes, historyBytes, usage } = machine;
    const use = { sizeBytes, historyBytes, hasUserLimits: usage.isTracking };
    if (isReclaiming()) this.#reclaimingMs = nowMs;
    const space = nowMs - this.#reclaimingMs < DISK_READING_MS ? null : diskSpace();
    const quota = quotaPressure(use, roomBytes(), isAlarmWaitingFor("quota"));
    const index = this.#o.index.pressure;
    if (space === null) return { quota, index, disk: "none" };
    return { quota, index, disk: this.#diskPressure.next(use, space, isAlarmWaitingFor("disk")) };
  }

  /** Removes what is beyond the retention, which otherwise stays for up to another hour. */
  #planAheadOfInterval(nowMs: number): Plan | null {
    if (this.#o.retention.kind === "room") return null;
    const plan = this.#plan(nowMs);
    return plan && { ...plan, intervalMs: LOW_SPACE_INTERVAL_MS };
  }

  /** Makes room at once, within the retention if that removes enough. */
  #planForSpace(reason: string, nowMs: number): Plan | null {
    const { compactRevision, revision } = this.#o.machine;
    const revisionMin = compactRevision + EXPIRED_PART_MIN * (revision - compactRevision);
    const plan = this.#planAheadOfInterval(nowMs);
    if (plan === null || plan.revision < revisionMin) return this.#planEarly(reason, nowMs);
    return { ...plan, intervalMs: SECOND_MS };
  }

  /** Compacts the older half of the history, regardless of the retention. */
  #planEarly(reason: string, nowMs: number): Plan | null {
    const { machine, retention } = this.#o;
    if (retention.kind === "everything") return null;
    const middle = Math.ceil((machine.compactRevision + machine.revision) / 2);
    const revision = Math.min(middle, this.#recentAges.newestOf(WATCH_AGE_MS, nowMs) ?? -1);
    return { revision, reason, intervalMs: SECOND_MS, isEarly: true };
  }

  #plan(nowMs: number): Plan | null {
    const { retention } = this.#o;
    switch (retention.kind) {
      case "time": {
        const intervalMs = Math.min(retention.ms, PERIODIC_INTERVAL_MS_MAX);
        return this.#planByAge(retention.ms, intervalMs, nowMs);
      }
      case "revisions":
        return this.#planByCount(retention.count, nowMs);
      case "room":
        return this.#planByQuota(nowMs);
      case "everything":
        return null;
    }
  }

  #planByAge(ageMs: number, intervalMs: number, nowMs: number): Plan | null {
    const revision = this.#ages.newestOf(ageMs, nowMs);
    const reason = `older than ${ageMs / SECOND_MS} s`;
    return revision === null ? null : { revision, reason, intervalMs };
  }

  #planByCount(count: number, nowMs: number): Plan | null {
    const oldEnough = this.#ages.newestOf(WATCH_AGE_MS, nowMs);
    if (oldEnough === null) return null;
    const revision = Math.min(this.#o.machine.revision - count, oldEnough);
    const reason = `more than ${count} revisions behind`;
    return { revision, reason, intervalMs: REVISION_MODE_INTERVAL_MS };
  }

  #planByQuota(nowMs: number): Plan | null {
    const { sizeBytes, historyBytes } = this.#o.machine;
    const roomBytes = this.#o.roomBytes();
    if (historyBytes === 0 || sizeBytes < USED_PART_MIN * roomBytes) return null;
    const presentBytes = sizeBytes - historyBytes;
    const historyRoomBytes = Math.max(roomBytes - presentBytes, HISTORY_ROOM_PART_MIN * roomBytes);
    const stage = STAGES.find(({ historyPart }) => historyBytes >= historyPart * historyRoomBytes);
    if (stage === undefined) return null;
    const plan = this.#planByAge(stage.ageMs, stage.ageMs / 10, nowMs);
    const usedPercent = Math.floor((100 * sizeBytes) / roomBytes);
    return (
      plan && {
        ...plan,
        reason: `${plan.reason}, because ${usedPercent} % of the space quota is used`,
      }
    );
  }

  #compact({ revision, reason, intervalMs, isEarly }: Plan, nowMs: number): void {
    const { machine, propose, logger } = this.#o;
    const revisions = revision - Math.max(machine.compactRevision, 0);
    this.#isUnderWay = true;
    const onFailed = (error: string): void => {
      this.#isUnderWay = false;
      this.#failedMs = nowMs;
      const retryMs = retryMsOf(intervalMs);
      logger.warn("automatic compaction failed; trying again later", { revision, error, retryMs });
    };
    propose(CommandKind.COMPACT, CompactionRequest.encode({ revision }), {
      onResult: (result) => {
        const isRefused = result.kind === "refused";
        // "compacted" means that another request has already compacted further.
        if (isRefused && result.refusal !== "compacted") {
          onFailed(errorOfRefusal(result.refusal).message);
          return;
        }
        this.#isUnderWay = false;
        this.#lastMs = nowMs;
        if (isRefused) return;
        if (isEarly) {
          this.#earlyMs = nowMs;
          logger.warn(`compacted history early, because ${reason}`, { revision, revisions });
        } else logger.info("automatic compaction done", { revision, revisions, reason });
      },
      onRefused: ({ message }) => onFailed(message),
    });
  }
}

function retryMsOf(intervalMs: number): number {
  return Math.max(RETRY_PART * intervalMs, SECOND_MS);
}

function agesFor(retention: HistoryRetention): RevisionAges {
  if (retention.kind !== "time") {
    return new RevisionAges(WATCH_AGE_MS / 2, retention.kind === "room" ? HOUR_MS : WATCH_AGE_MS);
  }
  const { ms } = retention;
  return new RevisionAges(ms / SAMPLES_MAX, ms);
}
