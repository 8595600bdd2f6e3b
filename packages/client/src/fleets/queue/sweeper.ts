import { FilterType } from "@conclave/wire";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op, type RangeResult } from "../../etcd/kv/op.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import type { Session } from "../../etcd/session/session.ts";
import { Patience } from "../../etcd/transport/patience.ts";
import { Locks } from "../../recipes/locks/locks.ts";
import { JointSignal, pause } from "../../support/async/abort.ts";
import { SessionLostError } from "../../support/errors/errors.ts";
import { wasRewritten } from "./claimer.ts";
import { type AttemptResult, Completions } from "./completions.ts";
import { expireIds } from "./finished-ids.ts";
import { claimedKeys, decodeJob, type Header, laneOf, padded, parentOf, uidOf } from "./format.ts";
import { mergeCounters } from "./merge-counters.ts";
import type { QueueParts } from "./parts.ts";

/** The interval between sweeps. A shorter delay of a job may last this long. */
const SWEEP_INTERVAL_MS = 250;
/** Jobs that one sweep moves from the delayed set, and from the inbox. Count. */
const MOVED_MAX = 100;
/** Because clocks differ, a new job may be due before the last one that was moved. Each sweep looks this far back. */
const CLOCK_SKEW_MS = 10_000;
/** The interval between sweeps that cover all due jobs. */
const FULL_SWEEP_INTERVAL_MS = 10_000;
const CLEANUP_INTERVAL_MS = 60_000;
/** A counter that was not written for this long is merged into the total. Until then it resolves its writer's lost responses. */
const COUNTER_IDLE_MS = 600_000;
/** A queue with at most this many counters is left alone, so that an idle queue causes no writes. */
const COUNTERS_TOLERATED = 8;

/**
 * Decides what happens to a job whose worker has disappeared during the attempt.
 * @param cause `crash` unless the worker was shutting down, or an outage may have ended its session
 */
type ResultOfOrphan = (header: Header, cause: "crash" | "shutdown" | "outage") => AttemptResult;

/**
 * The work that one worker does for the whole queue: it moves due and transactional jobs into their lanes, reassigns the jobs of
 * dead workers, and deletes keys that are no longer needed. A lock picks the sweeper, but two at once would do no harm.
 */
export class Sweeper {
  readonly #queue: QueueParts;
  readonly #resultOfOrphan: ResultOfOrphan;
  readonly #patience: Readonly<Record<"sweep" | "reassign" | "cleanUp", Patience>>;
  /** Jobs that were due by this time have been moved, unless they were added later. */
  #movedUntilMs = 0;
  /** How far the next sweep reads beyond that. A server scans the whole range whatever the limit, so a backlog is read in slices. */
  #spanMs = Number.POSITIVE_INFINITY;
  #fullSweepAtMs = Number.NEGATIVE_INFINITY;
  #cleanupAtMs = Number.NEGATIVE_INFINITY;
  /** The revision at the end of the last outage that cost this client its session. 0 if there was none; infinite while it lasts. */
  #outageEndRevision = 0;

  constructor(queue: QueueParts, resultOfOrphan: ResultOfOrphan) {
    this.#queue = queue;
    this.#resultOfOrphan = resultOfOrphan;
    const patience = () => new Patience(queue.context.transport);
    this.#patience = { sweep: patience(), reassign: patience(), cleanUp: patience() };
  }

  /** Waits for the lock, and sweeps. @throws ConclaveError, at the latest when `stop` aborts or the lock is lost */
  async run(stop: AbortSignal): Promise<never> {
    const { sessions, transport } = this.#queue.context;
    const session = sessions.unprotected();
    try {
      if (this.#outageEndRevision === Number.POSITIVE_INFINITY) {
        await session.openInternal(stop);
        this.#outageEndRevision = transport.server.lastRevision;
      }
      return await this.#sweepUnderLock(session, stop);
    } catch (error) {
      const loss: unknown = session.internalSignal.reason;
      const reason = loss instanceof SessionLostError ? loss.reason : null;
      if (reason === "expired") this.#outageEndRevision = Number.POSITIVE_INFINITY;
      // If all workers block in one job after another, none has the lock for a whole sweep.
      if (reason === "stalled" && !stop.aborted)
        await this.#sweep(new Completions(this.#queue, stop), stop);
      throw error;
    }
  }

  async #sweepUnderLock(session: Session, stop: AbortSignal): Promise<never> {
    const { context, keys } = this.#queue;
    const options = { session, signal: stop };
    await using lock = await new Locks(context).acquireInternal(keys.of("keeper"), options);
    using held = new JointSignal(stop, lock.lost);
    const { signal } = held;
    const completions = new Completions(this.#queue, signal);
    // The watch only shortens the wait of a transactional job, so its failure is ignored.
    let inboxChanged = new AbortController();
    const inbox = context.namespace.rangeOf(keys.of("in/"));
    const watch = context.hub.open(
      { ...inbox, startRevision: null, filters: [FilterType.NODELETE] },
      { onEvents: () => inboxChanged.abort(true), onFailed: () => {} },
    );
    try {
      for (;;) {
        if (inboxChanged.signal.aborted) inboxChanged = new AbortController();
        const hasMore = await this.#sweep(completions, signal);
        if (hasMore) continue;
        using wakeUp = new JointSignal(signal, inboxChanged.signal);
        await pause(context.runtime.clock, SWEEP_INTERVAL_MS, wakeUp.signal).catch(() => {});
        signal.throwIfAborted();
      }
    } finally {
      watch.close();
    }
  }

  /** Returns whether more work may be ready at once. */
  async #sweep(completions: Completions, signal: AbortSignal): Promise<boolean> {
    const { context, keys } = this.#queue;
    const nowMs = await context.singleton(AgreedClock).check(keys.of("paused"), signal);
    const isFull = context.runtime.clock.nowMs() - this.#fullSweepAtMs >= FULL_SWEEP_INTERVAL_MS;
    if (isFull) this.#fullSweepAtMs = context.runtime.clock.nowMs();
    const toMs = isFull ? nowMs : Math.min(nowMs, this.#movedUntilMs + this.#spanMs);
    const fromMs = isFull ? 0 : Math.max(0, Math.min(toMs, this.#movedUntilMs) - CLOCK_SKEW_MS);
    const { results } = await this.#patience.sweep.run(signal, (limits) =>
      context.readAll(
        limits,
        op.getAll(keys.of("worker/"), { keysOnly: true }),
        op.getAll(keys.of("run/"), { keysOnly: true }),
        op.getAll(keys.upTo("later", toMs, fromMs), { limit: MOVED_MAX }),
        op.getAll(keys.of("in/"), { limit: MOVED_MAX }),
      ),
    );
    const [workers, claims, due, inbox] = results;
    const alive = new Set(workers.items.map(({ keyText }) => uidOf(keyText)));
    const orphans = claims.items.filter(({ keyText }) => !alive.has(parentOf(keyText)));
    for (const { keyText } of orphans) await this.#reassign(keyText, completions, signal);
    await Promise.all(due.items.map((pair) => this.#move(pair, "delayed", nowMs)));
    await Promise.all(inbox.items.map((pair) => this.#move(pair, null, nowMs)));
    this.#advance(due, toMs);
    await this.#maybeCleanUp(signal);
    return orphans.length > 0 || toMs < nowMs || due.more || inbox.more;
  }

  #advance({ items, more }: RangeResult, toMs: number): void {
    const dueMsAt = (index: number): number => Number(parentOf(items.at(index)!.keyText));
    this.#movedUntilMs = more ? dueMsAt(-1) : toMs;
    this.#spanMs = more ? Math.max(1, dueMsAt(-1) - dueMsAt(0)) : this.#spanMs * 2;
  }

  /** @param counted null for a job of the inbox, which has not taken its id yet and may have a delay */
  async #move(pair: KeyValue, counted: "delayed" | null, nowMs: number): Promise<void> {
    const job = decodeJob(pair);
    // The revision orders transactional jobs by their commits, and separates two commits of one operation.
    const uid = counted === null ? `${padded(pair.createRevision, 16)}-${job.uid}` : job.uid;
    const isPlaced = await this.#queue.adds.place({
      job: { ...job, uid },
      lane: (job.header.due ?? 0) > nowMs ? null : laneOf(job.header),
      newId: counted === null ? job.header.id : undefined,
      from: { key: pair.keyText, counted },
    });
    if (!isPlaced && counted === null) await this.#queue.context.kv.delete(pair.key); // A duplicate.
  }

  /** Ends the attempts in a claim of a dead worker. */
  async #reassign(claimKey: string, completions: Completions, signal: AbortSignal): Promise<void> {
    const { context, keys } = this.#queue;
    const claim = await context.kv.get(claimKey, { signal });
    if (claim === null) return;
    const reads = claimedKeys(claim, keys).map((key) => op.get(key));
    const { results } = await this.#patience.reassign.run(signal, (limits) =>
      context.readAll(limits, ...reads),
    );
    const completing = results.map(async (pair) => {
      // A key that is newer than the claim holds a retry of the job.
      if (pair === null || pair.createRevision > claim.createRevision) return;
      const { keyText: key, createRevision } = pair;
      const job = decodeJob(pair);
      const result = this.#resultOfOrphan(job.header, this.#causeOf(claim));
      const unknown = { claim: null, mayBeDone: true, mayHaveProgress: true };
      await completions.complete({ job, key, createRevision, result, ...unknown });
    });
    await Promise.all(completing);
    await context.kv.delete(claimKey, { signal });
  }

  #causeOf(claim: KeyValue): Parameters<ResultOfOrphan>[1] {
    if (wasRewritten(claim)) return "shutdown";
    return claim.createRevision <= this.#outageEndRevision ? "outage" : "crash";
  }

  /**
   * Frees expired ids and merges idle counters. A counter has no timestamp, so checkpoints link times to revisions. They are
   * stored, because a sweeper may live for less than COUNTER_IDLE_MS.
   */
  async #maybeCleanUp(signal: AbortSignal): Promise<void> {
    const { context, keys } = this.#queue;
    if (context.runtime.clock.nowMs() - this.#cleanupAtMs < CLEANUP_INTERVAL_MS) return;
    this.#cleanupAtMs = context.runtime.clock.nowMs();
    const nowMs = context.singleton(AgreedClock).nowMs();
    const oldCheckpoints = keys.upTo("checkpoint", Math.max(0, nowMs - COUNTER_IDLE_MS));
    const { results } = await this.#patience.cleanUp.run(signal, (limits) =>
      context.readAll(
        limits,
        op.getAll(keys.upTo("expiry", nowMs)),
        op.getAll(oldCheckpoints),
        op.getAll(keys.of("count/")),
      ),
    );
    const [expiries, checkpoints, counters] = results;
    await expireIds(context, keys, expiries.items, signal);
    const idleBefore = checkpoints.items.at(-1)?.modRevision ?? 0;
    const merged = await mergeCounters(context, keys, counters.items, idleBefore, signal);
    if (idleBefore > 0) await context.kv.deleteAll(oldCheckpoints, { signal });
    if (counters.count - merged <= COUNTERS_TOLERATED) return;
    // Rounded up, so that short-lived sweepers share a checkpoint.
    const checkpointMs = Math.ceil(nowMs / CLEANUP_INTERVAL_MS) * CLEANUP_INTERVAL_MS;
    await context.kv.put(keys.at("checkpoint", checkpointMs), "", { signal });
  }
}
