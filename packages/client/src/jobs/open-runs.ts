import { JointSignal, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { op } from "../kv/op.ts";
import type { Lock } from "../locks/options.ts";
import type { Mirror } from "../mirror/mirror.ts";
import { wallNowMs } from "../runtime.ts";
import { type AttemptTerms, attemptRun } from "./attempt.ts";
import type { ScheduledRun } from "./job-run.ts";
import { momentIn, type ScheduleKeys } from "./keys.ts";
import { isLeftOut, NOBODY_THERE } from "./moments.ts";
import { pauseAfter } from "./once.ts";
import { persist } from "./persist.ts";
import type { ResultStore } from "./result.ts";
import { isFinal, RunKey } from "./run-record.ts";
import type { ScheduleTerms } from "./schedule-options.ts";
import { takeTurn } from "./turn.ts";

/**
 * Who did not record a moment waits so long before it stands in the queue for it, ms, give or take half: most runs are over by
 * then, and only longer ones are worth a successor at hand.
 */
const BEHIND_MS = 1_000;
/** Runs of one schedule that one process has under way, where they may overlap. Count. */
const PARALLEL_MAX = 10;
/** Crashes of a run after which it is not begun again: most likely it is what ends its processes. Count. */
const CRASHES_MAX = 5;

/** What this process works at or waits for. */
interface Lane {
  /** Ends the waiting behind who recorded the moment. */
  readonly hurry: AbortController;
  /** Ends the waiting for the lock: nothing is left to do. */
  readonly over: AbortController;
}

const newLane = (): Lane => ({ hurry: new AbortController(), over: new AbortController() });

/** What runs when a moment has come. */
export type Job<Result> = (run: ScheduledRun) => Result | Promise<Result>;

/** What the runs of a schedule are made of. */
export interface JobParts<Result> {
  readonly name: string;
  readonly keys: ScheduleKeys;
  readonly terms: ScheduleTerms;
  readonly results: ResultStore<Result>;
  readonly job: Job<Result>;
  /** Aborts when nothing new is to be begun here. */
  readonly stopping: AbortSignal;
  /** After a run is over for good. */
  readonly onOver: () => Promise<void>;
}

/**
 * Sees to it that what is recorded is run. All processes stand in the queue of a lock, for all moments or, where runs may
 * overlap, for each: the first works, and if it crashes the next one goes on.
 */
export class OpenRuns<Result> {
  readonly #context: ClientContext;
  readonly #parts: JobParts<Result>;
  /** Moments whose runs are not over, as far as this process knows. */
  readonly #open = new Set<string>();
  /** Those of them that were recorded here. */
  readonly #own = new Set<string>();
  /** By moment, or `""` for whichever is next. */
  readonly #lanes = new Map<string, Lane>();
  readonly #working = new Set<Promise<void>>();

  constructor(context: ClientContext, parts: JobParts<Result>) {
    this.#context = context;
    this.#parts = parts;
  }

  /** How many are not over. */
  get count(): number {
    return this.#open.size;
  }

  /** A moment was recorded here, and is begun at once. */
  begin(moment: string): void {
    this.#own.add(moment);
    this.#open.add(moment);
    this.#lanes.get(this.#laneOf(moment))?.hurry.abort(); // Its key may have been seen before the answer came.
    this.#tendAll();
  }

  /** Learns of those that others record and end, until the mirror is over. */
  async follow(mirror: Mirror<string>): Promise<void> {
    for await (const { puts, deletes } of mirror.changes()) {
      for (const key of puts.keys()) this.#open.add(momentIn(key));
      for (const key of deletes) this.#end(momentIn(key));
      this.#tendAll();
    }
  }

  /** Resolves when nothing is under way here. */
  async untilIdle(): Promise<void> {
    while (this.#working.size > 0) await Promise.all(this.#working);
  }

  #end(moment: string): void {
    this.#open.delete(moment);
    this.#own.delete(moment);
    for (const [lane, { over }] of this.#lanes) if (!this.#hasWork(lane)) over.abort();
  }

  #laneOf(moment: string): string {
    return this.#parts.terms.overlaps ? moment : "";
  }

  #hasWork(lane: string): boolean {
    return lane === "" ? this.#open.size > 0 : this.#open.has(lane);
  }

  #isOwn(lane: string): boolean {
    return lane === "" ? this.#own.size > 0 : this.#own.has(lane);
  }

  #tendAll(): void {
    const { stopping } = this.#parts;
    for (const moment of this.#open) {
      const lane = this.#laneOf(moment);
      if (stopping.aborted || this.#lanes.size >= PARALLEL_MAX) return;
      if (this.#lanes.has(lane)) continue;
      this.#lanes.set(lane, newLane());
      const working = this.#tend(lane).finally(() => {
        this.#lanes.delete(lane);
        this.#working.delete(working);
        this.#tendAll(); // What had no room, or came just now.
      });
      this.#working.add(working);
    }
  }

  async #tend(lane: string): Promise<void> {
    const { keys, name, stopping } = this.#parts;
    const { clock, prng } = this.#context.runtime;
    const lockName = lane === "" ? keys.lock : `${keys.lock}@${lane}`;
    await persist(this.#context, name, stopping, async () => {
      const { hurry, over } = newLane();
      this.#lanes.set(lane, { hurry, over });
      if (!this.#isOwn(lane)) {
        using soon = new JointSignal(hurry.signal, stopping);
        const behindMs = BEHIND_MS * (0.5 + prng.nextUint32() / 2 ** 32);
        await pause(clock, behindMs, soon.signal).catch(() => {});
      }
      if (!this.#hasWork(lane)) return null;
      const lock = await takeTurn(this.#context, lockName, name, over.signal, stopping);
      if (lock === null) return null;
      try {
        await this.#runNext(lock, lane);
      } finally {
        await lock.release();
      }
      return this.#hasWork(lane) ? 0 : null;
    });
  }

  /** Runs the oldest moment that is open, or the one of the lane. */
  async #runNext(lock: Lock, lane: string): Promise<void> {
    const { keys, terms, stopping } = this.#parts;
    const { kv } = this.#context;
    let moment = lane;
    if (moment === "") {
      const oldest = { signal: stopping, limit: 1, sort: { by: "key", order: "ascend" } } as const;
      const { items } = await kv.getAll({ prefix: keys.open }, oldest);
      if (items[0] === undefined) {
        for (const known of [...this.#open]) this.#end(known);
        return;
      }
      moment = momentIn(items[0].keyText);
    }
    const run = new RunKey(this.#context, `${keys.runs}${moment}`);
    await run.read(stopping);
    const { record } = run;
    const open = op.delete(`${keys.open}${moment}`);
    if (record === null || isFinal(record)) {
      await kv.delete(`${keys.open}${moment}`, { signal: stopping }); // Somebody has changed it by hand, or it was over before.
      this.#end(moment);
      return;
    }
    const isCrashed = record.state === "running";
    const isBegun = isCrashed || record.attempt > 0 || record.isManual;
    const nowMs = wallNowMs(this.#context.runtime);
    if (!isBegun && isLeftOut(terms, new Date(moment), nowMs)) {
      const skipped = { ...record, state: "skipped", error: NOBODY_THERE } as const;
      await run.replace({ record: skipped, ops: [open], patience: stopping });
    } else if (isCrashed && (!terms.isRerun || record.crashes + 1 >= CRASHES_MAX)) {
      const crashes = record.crashes + 1;
      const error = `its process crashed or lost its lock, ${crashes === 1 ? "once" : `${crashes} times`}`;
      const failed = { ...record, state: "failed", crashes, error } as const;
      await run.replace({ record: failed, ops: [open], patience: stopping });
      terms.onError(new Error(error), { name: this.#parts.name, moment: new Date(moment) });
    } else if (!(await this.#attempt(lock, run, moment))) return;
    this.#end(moment);
    await this.#parts.onOver();
  }

  /** @returns whether the run is over for good */
  async #attempt(lock: Lock, run: RunKey, moment: string): Promise<boolean> {
    const { name, keys, terms, results, job, stopping } = this.#parts;
    const attempt: AttemptTerms<Result> = {
      kind: "schedule",
      name,
      moment: new Date(moment),
      timeoutMs: terms.timeoutMs,
      stop: terms.signal ?? this.#context.closed,
      patience: stopping,
      failuresMax: terms.retries,
      stored: (value) => results.write(value),
      lastOps: [op.delete(`${keys.open}${moment}`)],
    };
    const ended = await attemptRun(this.#context, lock, run, attempt, job);
    if (ended.kind === "done") return true;
    if (ended.kind !== "failed") return false;
    terms.onError(ended.error, { name, moment: attempt.moment });
    if (ended.isFinal) return true;
    const failures = run.record?.failures ?? 1;
    await pauseAfter(failures, terms, this.#context, stopping).catch(() => {});
    return false;
  }
}
