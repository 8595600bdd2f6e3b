import type { ClientContext } from "../../etcd/context.ts";
import type { NextStep } from "../../lifecycle/supervisor.ts";
import type { Lock } from "../../recipes/locks/options.ts";
import { JointSignal, pause } from "../../support/async/abort.ts";
import { acquireRunLock } from "./attempt.ts";
import { momentIn } from "./format.ts";
import type { ResolvedSchedule } from "./schedule-options.ts";

/**
 * The average delay before a process queues for a run that another one recorded. Most runs have
 * finished by then, so the other processes rarely need the lock.
 */
const STANDBY_DELAY_MS = 1_000;
/** Overlapping runs of one schedule in one process. Count. */
const LANES_MAX = 10;
/** The only lane of a schedule without `overlap`. With it, a run's moment names its own lane. */
const SERIAL = "";

/** One step of the work of this process under one lock. */
class Lane {
  /** Ends the standby delay. */
  readonly startNow = new AbortController();
  /** Ends the wait for the lock, because no run is left. */
  readonly finished = new AbortController();
  /** Whether this process got the lock. It then works through a backlog without the delay. */
  hadLock = false;
}

interface LaneParts {
  readonly schedule: Pick<ResolvedSchedule<unknown>, "name" | "keys" | "overlap">;
  /** Aborts when no further run may start in this process. */
  readonly stopped: AbortSignal;
  /** Calls `step` at once, and again until it is done. */
  spawn(step: () => Promise<NextStep>, onEnd: () => void): void;
  /** Works on a run while its lock is held. @returns whether the run is finished */
  advance(lock: Lock, moment: string): Promise<boolean>;
  /** Called under the lock after a run has finished. */
  afterRun(): Promise<unknown>;
}

/**
 * Decides when this process works on the unfinished runs of a schedule. The runs that share a lock
 * form a lane. All processes queue for that lock: the first one runs the job, and the next takes
 * over after a crash.
 */
export class Lanes {
  readonly #context: ClientContext;
  readonly #parts: LaneParts;
  /** The moments of the unfinished runs, each with the process that recorded it. */
  readonly #open = new Map<string, "here" | "elsewhere">();
  readonly #lanes = new Map<string, Lane>();

  constructor(context: ClientContext, parts: LaneParts) {
    this.#context = context;
    this.#parts = parts;
  }

  /** The number of unfinished runs. */
  get openCount(): number {
    return this.#open.size;
  }

  /** Starts a run that this process has recorded, without the standby delay. */
  onRecorded(moment: string): void {
    this.#open.set(moment, "here");
    // The watch may have reported the run before the response arrived.
    this.#lanes.get(this.#laneOf(moment))?.startNow.abort();
    this.#startLanes();
  }

  /** Follows the watch of the unfinished runs. */
  onWatched(opened: readonly string[], finished: readonly string[]): void {
    for (const moment of opened) this.#open.getOrInsert(moment, "elsewhere");
    for (const moment of finished) this.#forget(moment);
    this.#startLanes();
  }

  #forget(moment: string): void {
    this.#open.delete(moment);
    for (const [id, lane] of this.#lanes) if (!this.#hasRuns(id)) lane.finished.abort();
  }

  #laneOf(moment: string): string {
    return this.#parts.schedule.overlap ? moment : SERIAL;
  }

  #runsOf(id: string): readonly string[] {
    return [...this.#open.keys()].filter((moment) => this.#laneOf(moment) === id);
  }

  #hasRuns(id: string): boolean {
    return this.#runsOf(id).length > 0;
  }

  /** The runs beyond the limit start when a lane ends. */
  #startLanes(): void {
    for (const moment of this.#open.keys()) {
      if (this.#parts.stopped.aborted || this.#lanes.size >= LANES_MAX) return;
      const id = this.#laneOf(moment);
      if (this.#lanes.has(id)) continue;
      const onEnd = () => {
        this.#lanes.delete(id);
        this.#startLanes();
      };
      this.#parts.spawn(() => this.#step(id), onEnd);
    }
  }

  /** Acquires the lock of a lane, and works on one of its runs. */
  async #step(id: string): Promise<NextStep> {
    const lane = new Lane();
    const mustStandBy = this.#mustStandBy(id);
    this.#lanes.set(id, lane);
    if (mustStandBy) await this.#standBy(lane);
    if (!this.#hasRuns(id)) return "done";
    await using lock = await this.#acquire(id, lane);
    if (lock === null) return "done";
    lane.hadLock = true;
    const moment = id === SERIAL ? await this.#readOldestOpen() : id;
    if (moment !== null && (await this.#parts.advance(lock, moment))) {
      this.#forget(moment);
      await this.#parts.afterRun();
    }
    return this.#hasRuns(id) ? 0 : "done";
  }

  /** The process that recorded a run, or that had the lock in its previous step, goes first. */
  #mustStandBy(id: string): boolean {
    if (this.#lanes.get(id)?.hadLock) return false;
    return this.#runsOf(id).every((moment) => this.#open.get(moment) === "elsewhere");
  }

  /** The delay is random, so that the other processes do not all queue at once. */
  async #standBy(lane: Lane): Promise<void> {
    const { clock, prng } = this.#context.runtime;
    using stop = new JointSignal(lane.startNow.signal, this.#parts.stopped);
    const delayMs = STANDBY_DELAY_MS * (0.5 + prng.nextUint32() / 2 ** 32);
    await pause(clock, delayMs, stop.signal).catch(() => {});
  }

  /** @returns null if the runs of the lane have finished meanwhile */
  #acquire(id: string, lane: Lane): Promise<Lock | null> {
    const { keys, name: label } = this.#parts.schedule;
    const request = { lock: id === SERIAL ? keys.lock : `${keys.lock}@${id}`, label };
    return acquireRunLock(this.#context, request, lane.finished.signal, this.#parts.stopped);
  }

  /** Serial runs start in order, so the store is read: the watch may be behind. */
  async #readOldestOpen(): Promise<string | null> {
    const known = [...this.#open.keys()];
    const { items } = await this.#context.kv.getAll(
      { prefix: this.#parts.schedule.keys.open },
      { signal: this.#parts.stopped, limit: 1, sort: { by: "key", order: "ascend" } },
    );
    if (items[0] !== undefined) return momentIn(items[0].keyText);
    // Runs that were recorded during the read are still open.
    for (const moment of known) this.#forget(moment);
    return null;
  }
}
