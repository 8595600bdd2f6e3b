import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op } from "../kv/op.ts";
import { wallNowMs } from "../runtime.ts";
import { type Definition, definitionOf } from "./definition.ts";
import { momentIn, momentText, type ScheduleKeys } from "./keys.ts";
import { newRun, recordByHand } from "./new-run.ts";
import { DUE, RunKey } from "./run-record.ts";
import type { ScheduleTerms } from "./schedule-options.ts";
import type { Timetable } from "./timetable.ts";

/** Runs of one schedule that are not over: moments beyond them wait. Count. */
export const OPEN_MAX = 100;
/** A moment that came so long ago was missed, ms. Timers, restarts and clocks are late by less. */
const LATE_MS = 60_000;
export const NOBODY_THERE = "nobody was there in time";

/** Whether a moment that nobody has begun is left out. */
export function isLeftOut({ missed }: ScheduleTerms, moment: Date, nowMs: number): boolean {
  return missed === "none" && nowMs - moment.getTime() > LATE_MS;
}

/** The longest that nobody looks at the time of day, ms: it may have been set. */
const LOOK_MS = 10_000;
/** A floor so far ahead tells of a clock that was wrong, ms. */
const AHEAD_MS = 60_000;
/** Records deleted in one transaction. Count. */
const CLEANED_MAX = 20;

/**
 * Gives each moment of a timetable its record, once.
 *
 * Every process does so when its own clock says that a moment has come; the first transaction wins. So clocks are never compared
 * with each other: one that is fast has its moments run early, one that is slow finds them recorded. Records that were cleaned up
 * are covered by the floor. Assumed is only that no clock is wrong for longer than the history reaches back: then the floor may
 * have come to lie in the future, where a warning names it.
 */
export class Moments {
  readonly #context: ClientContext;
  readonly #keys: ScheduleKeys;
  readonly #timetable: Timetable;
  readonly #terms: ScheduleTerms;
  readonly #name: string;
  /** Moments up to here were looked at in this process. */
  #cursor = new Date(Number.NaN);
  #since = "";
  #hasWarned = false;

  constructor(
    context: ClientContext,
    name: string,
    keys: ScheduleKeys,
    timetable: Timetable,
    terms: ScheduleTerms,
  ) {
    this.#context = context;
    this.#name = name;
    this.#keys = keys;
    this.#timetable = timetable;
    this.#terms = terms;
  }

  /** Writes the schedule down, if it is new or its moments are, and finds how far they are recorded. */
  async introduce(signal: AbortSignal): Promise<void> {
    const { kv } = this.#context;
    const { definition, floor, runs } = this.#keys;
    for (;;) {
      const now = this.#now();
      const [known, lowest, newest] = await Promise.all([
        kv.get(definition, { signal }),
        kv.get(floor, { signal }),
        kv.getAll(
          { from: runs, to: `${runs}${momentText(now)}\0` },
          { signal, keysOnly: true, limit: 1, sort: { by: "key", order: "descend" } },
        ),
      ]);
      const since = sinceOf(known?.text, this.#timetable) ?? momentText(now);
      const { succeeded } = await this.#context
        .txn()
        .if(
          compare({ key: definition }).modRevision.eq(known?.modRevision ?? 0),
          compare({ key: floor }).modRevision.eq(lowest?.modRevision ?? 0),
        )
        .then(
          op.put(definition, this.#definition(since, now)),
          op.put(floor, lowest?.text ?? momentText(now)),
        )
        .commit({ signal });
      if (!succeeded) continue;
      this.#since = since;
      const [last] = newest.items;
      const texts = [since, lowest?.text ?? "", last === undefined ? "" : momentIn(last.keyText)];
      this.#cursor = new Date(texts.sort().at(-1)!);
      return;
    }
  }

  /**
   * Records the next moment that has come, if there is one and `openCount` leaves room.
   * @returns it, if it was recorded here and is to run; or how long to wait, ms
   */
  async advance(openCount: number, signal: AbortSignal): Promise<string | number> {
    const now = this.#now();
    // A clock that was set back meets moments again. Those that ran have their records.
    if (now < this.#cursor) this.#cursor = now;
    const { missed } = this.#terms;
    const due =
      missed === "all" ? this.#timetable.after(this.#cursor) : this.#timetable.latest(now);
    if (due === null || due > now || due <= this.#cursor) return this.#untilNextMs(now);
    if (openCount >= OPEN_MAX) return 1_000;
    const isToRun =
      !isLeftOut(this.#terms, due, now.getTime()) && (await this.#record(due, now, signal));
    this.#cursor = due;
    return isToRun ? momentText(due) : 0;
  }

  /** Records a run that somebody asks for now. @returns its moment, which no other run has */
  async recordNow(signal: AbortSignal): Promise<string> {
    const nowMs = this.#now().getTime();
    const moment = await recordByHand(this.#context, this.#keys, { nowMs, signal });
    return moment!; // Whatever the schedule says.
  }

  /** Deletes the oldest records beyond the history, and raises the floor above them. Reads no more than it may delete. */
  async clean(signal: AbortSignal): Promise<void> {
    const { runs, open, floor } = this.#keys;
    const { items, count } = await this.#context.kv.getAll(
      { prefix: runs },
      { signal, keysOnly: true, limit: CLEANED_MAX, sort: { by: "key", order: "ascend" } },
    );
    const moments = items.slice(0, Math.max(0, count - this.#terms.history)).map(momentOf);
    const highest = moments.at(-1);
    if (highest === undefined) return;
    await this.#context
      .txn()
      .if(
        compare({ key: floor }).value.lt(highest),
        compare({ from: open, to: `${open}${highest}\0` }).absent(),
      )
      .then(op.put(floor, highest), ...moments.map((moment) => op.delete(`${runs}${moment}`)))
      .commit({ signal });
  }

  next(): Date | null {
    return this.#timetable.after(this.#now());
  }

  /** @returns whether it was recorded here, and is to run */
  async #record(due: Date, now: Date, signal: AbortSignal): Promise<boolean> {
    const { overlaps, missed } = this.#terms;
    const moment = momentText(due);
    const definition = this.#definition(this.#since, due);
    const run = { moment, record: DUE, definition };
    const done = await newRun(this.#context, this.#keys, run).commit({ signal });
    if (!done.succeeded) {
      const [floor] = done.results;
      if (floor === null)
        await this.introduce(signal); // Somebody has deleted the schedule, while it has its processes.
      else this.#maybeWarn(floor.text, now);
      return false;
    }
    const others = done.results[0].items.map(momentOf);
    if (overlaps || others.length === 0 || missed === "all") return true;
    if (missed === "latest") {
      for (const other of others) await this.#skip(other, "a later moment had come", signal);
      return true;
    }
    let isBusy = false;
    for (const other of others) {
      // Recorded by a process that ended before it was begun.
      const isOld = isLeftOut(this.#terms, new Date(other), now.getTime());
      isBusy ||= !(isOld && (await this.#skip(other, NOBODY_THERE, signal)));
    }
    return !isBusy || !(await this.#skip(moment, "another run was under way", signal));
  }

  /** @returns whether it had not begun, and never will */
  async #skip(moment: string, error: string, signal: AbortSignal): Promise<boolean> {
    const run = new RunKey(this.#context, `${this.#keys.runs}${moment}`);
    await run.read(signal);
    const { record } = run;
    if (record?.state !== "due" || record.attempt > 0 || record.isManual) return false;
    const ops = [op.delete(`${this.#keys.open}${moment}`)];
    return run.replace({ record: { ...record, state: "skipped", error }, ops, patience: signal });
  }

  #untilNextMs(now: Date): number {
    const next = this.#timetable.after(now);
    return next === null ? LOOK_MS : Math.min(LOOK_MS, next.getTime() - now.getTime());
  }

  #definition(since: string, after: Date): string {
    const { pattern: cron, timezone } = this.#timetable;
    const { missed, overlaps: overlap } = this.#terms;
    const next = this.#timetable.after(after);
    const definition: Definition = {
      cron,
      timezone,
      missed,
      overlap,
      since,
      next: next && momentText(next),
    };
    return JSON.stringify(definition);
  }

  #maybeWarn(floor: string, now: Date): void {
    if (this.#hasWarned || Date.parse(floor) - now.getTime() < AHEAD_MS) return;
    this.#hasWarned = true;
    const what = `the schedule ${JSON.stringify(this.#name)} has run up to ${floor}, but here it is ${momentText(now)}`;
    const remedy = `one of the clocks is or was wrong; if it is not this one, delete the key ${this.#keys.floor}`;
    process.emitWarning(`${what}: nothing runs until then. ${remedy}`, { code: "CONCLAVE_JOB" });
  }

  #now(): Date {
    return new Date(wallNowMs(this.#context.runtime));
  }
}

const momentOf = ({ keyText }: KeyValue): string => momentIn(keyText);

/** Since when the moments of a stored definition count, if they are those of the timetable. */
function sinceOf(text: string | undefined, { pattern, timezone }: Timetable): string | null {
  const found = definitionOf(text ?? "");
  const isSame = found.cron === pattern && found.timezone === timezone;
  return isSame && found.since !== "" ? found.since : null;
}
