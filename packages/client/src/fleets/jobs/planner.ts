import type { ClientContext } from "../../etcd/context.ts";
import { compare } from "../../etcd/kv/compare.ts";
import { op } from "../../etcd/kv/op.ts";
import { PatientReads } from "../../etcd/kv/patient-reads.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import { warn } from "../../support/errors/warn.ts";
import { type Definition, DUE, definitionOf, momentIn, runRecordOf } from "./format.ts";
import type { ResolvedSchedule } from "./schedule-options.ts";
import { createRun, StoredRun } from "./stored-run.ts";

/** Unfinished runs of one schedule. Count. Later moments wait. */
const OPEN_MAX = 100;
/** The time between two checks whether one of them has finished, ms. */
const ROOM_CHECK_MS = 1_000;
/** A run that is this late counts as missed, ms. Timers, restarts and clock skew cause smaller delays. */
const LATE_MS = 60_000;
/** The longest time between two checks of the wall clock, which may have been set, ms. */
const CLOCK_CHECK_MS = 10_000;
/** The stored definition is checked at intervals that double from the registration on, because deploys surround a start, ms. */
const DEFINITION_CHECK_MS = { min: 1_000, max: 60_000 };
/** A floor this far in the future indicates a wrong clock, ms. */
const AHEAD_MS = 60_000;
/** Records deleted in one transaction. Count. */
const PRUNED_MAX = 20;

/** What the caller of {@link Planner.advance} does before it calls again. */
export type PlannerStep =
  /** This process has recorded the run of that moment, and should start it. */
  | { readonly kind: "start"; readonly moment: string }
  | { readonly kind: "wait"; readonly delayMs: number };

const NO_WAIT: PlannerStep = { kind: "wait", delayMs: 0 };

/** The records of runs include their results, so a page of them can be large. */
class HistoryReads extends PatientReads {}

/**
 * Creates and prunes the run records of a schedule.
 *
 * Every process tries to create a record when its own clock reaches a moment, and the first transaction wins. Unless the members
 * outvote it, a fast clock starts runs early, and a slow one finds them recorded. The floor stands in for pruned records. It never
 * goes down, so it is not raised beyond the member's time. If that is unknown or also wrong, a warning reports a floor in the future.
 */
export class Planner<Result> {
  readonly #context: ClientContext;
  readonly #schedule: ResolvedSchedule<Result>;
  /** This process has dealt with all moments up to here. Null until the schedule is registered. */
  #cursor: Date | null = null;
  #since = "";
  /** Both by the monotonic clock. */
  #registeredMs = 0;
  #checkMs = 0;

  constructor(context: ClientContext, schedule: ResolvedSchedule<Result>) {
    this.#context = context;
    this.#schedule = schedule;
  }

  /** Stores the definition, and finds the moment up to which runs are recorded. */
  async register(signal: AbortSignal): Promise<Date> {
    const { kv } = this.#context;
    const { keys } = this.#schedule;
    for (;;) {
      const now = await this.#checkedNow(signal);
      const [definition, floor, last] = await Promise.all([
        kv.get(keys.definition, { signal }),
        kv.get(keys.floor, { signal }),
        this.#lastScheduled(now, signal),
      ]);
      const since = this.#sinceIn(definition?.text ?? "") ?? now.toISOString();
      const { memberTimeMs } = this.#context.transport.server;
      const firstFloor = Number(now) > memberTimeMs + AHEAD_MS ? new Date(memberTimeMs) : now;
      const { succeeded } = await this.#context
        .txn()
        .if(
          compare({ key: keys.definition }).modRevision.eq(definition?.modRevision ?? 0),
          compare({ key: keys.floor }).modRevision.eq(floor?.modRevision ?? 0),
        )
        .then(
          this.#putDefinition(since, now),
          op.put(keys.floor, floor?.text ?? firstFloor.toISOString()),
        )
        .commit({ signal });
      if (!succeeded) continue;
      this.#since = since;
      this.#registeredMs = this.#context.runtime.clock.nowMs();
      this.#checkMs = this.#registeredMs + DEFINITION_CHECK_MS.min;
      this.#cursor = new Date([since, floor?.text ?? "", last].sort().at(-1)!);
      return this.#cursor;
    }
  }

  /** Records the next run that is due, if `openCount` unfinished runs leave room for it. */
  async advance(openCount: number, signal: AbortSignal): Promise<PlannerStep> {
    let cursor = this.#cursor ?? (await this.register(signal));
    const now = this.#now();
    if (now < cursor) {
      // A clock that was set back passes moments again. Their records prevent a second run.
      cursor = now;
      this.#cursor = now;
    }
    const due = this.#dueMoment(cursor, now);
    if (due === null) {
      const checkInMs = this.#checkMs - this.#context.runtime.clock.nowMs();
      if (checkInMs > 0) return { kind: "wait", delayMs: this.#idleMs(now, checkInMs) };
      await this.#restoreDefinition(now, signal);
      return NO_WAIT;
    }
    if (openCount >= OPEN_MAX) return { kind: "wait", delayMs: ROOM_CHECK_MS };
    // The check against the members' clocks may set this clock back.
    if (due > (await this.#checkedNow(signal))) return NO_WAIT;
    const shouldStart = !this.#isTooLate(due) && (await this.#record(due, signal));
    this.#cursor = due;
    return shouldStart ? { kind: "start", moment: due.toISOString() } : NO_WAIT;
  }

  /** Deletes the oldest records beyond the history, and raises the floor to them. */
  async prune(signal: AbortSignal): Promise<void> {
    if (this.#cursor === null) return;
    const { keys, times, history } = this.#schedule;
    // Manual runs can be later than moments that are still to be recorded, and the floor must stay below those.
    const unrecorded = times.after(this.#cursor);
    // Records that a fast clock has dated in the future are kept, and do not displace the history.
    const horizon = new Date(this.#context.transport.server.memberTimeMs + AHEAD_MS);
    const end = Number.isNaN(horizon.getTime()) ? "\x7f" : horizon.toISOString();
    const { items, count } = await this.#context.kv.getAll(
      { from: keys.runs, to: keys.runs + end },
      { signal, keysOnly: true, limit: PRUNED_MAX, sort: { by: "key", order: "ascend" } },
    );
    const moments = items
      .slice(0, Math.max(0, count - history))
      .map(({ keyText }) => momentIn(keyText))
      .filter((moment) => unrecorded === null || new Date(moment) < unrecorded);
    const highest = moments.at(-1);
    if (highest === undefined) return;
    const { succeeded } = await this.#context
      .txn()
      .if(
        compare({ key: keys.floor }).value.lt(highest),
        compare({ from: keys.open, to: `${keys.open}${highest}\0` }).absent(),
      )
      .then(op.put(keys.floor, highest), ...moments.map((each) => op.delete(keys.runs + each)))
      .commit({ signal });
    // A long run leaves a skipped record for every moment that it outlasted.
    if (succeeded && moments.length === PRUNED_MAX) await this.prune(signal);
  }

  /** Skips a run that was recorded but not started in time, if `missed` is `"none"`. @returns whether it did */
  async maybeSkipLate(moment: string, signal: AbortSignal): Promise<boolean> {
    const isLate = this.#isTooLate(new Date(moment));
    return isLate && (await this.#maybeSkip(moment, "no process was available in time", signal));
  }

  /** Of the moments after `cursor` and up to `now`, the first if all missed runs are made up, and otherwise the last. */
  #dueMoment(cursor: Date, now: Date): Date | null {
    const { times, missed } = this.#schedule;
    const moment = missed === "all" ? times.after(cursor) : times.latest(now);
    if (moment === null) return null;
    return cursor < moment && moment <= now ? moment : null;
  }

  /** The time until the next moment, or until an earlier check of the definition or the wall clock. */
  #idleMs(now: Date, checkInMs: number): number {
    const next = this.#schedule.times.after(now);
    const dueInMs = next === null ? Number.POSITIVE_INFINITY : next.getTime() - now.getTime();
    return Math.max(0, Math.min(dueInMs, checkInMs, CLOCK_CHECK_MS));
  }

  /** Since when a stored definition applies, if it has this process's pattern. */
  #sinceIn(text: string): string | null {
    const { cron, timezone, since } = definitionOf(text);
    const { times } = this.#schedule;
    return (cron === times.pattern && timezone === times.timezone && since) || null;
  }

  /** Each run stores its own pattern, which decides what a restart makes up. Only a newer one replaces it, unless it is out of use. */
  async #restoreDefinition(now: Date, signal: AbortSignal): Promise<void> {
    const { min, max } = DEFINITION_CHECK_MS;
    const nowMs = this.#context.runtime.clock.nowMs();
    this.#checkMs = nowMs + Math.min(max, Math.max(min, nowMs - this.#registeredMs));
    const key = this.#schedule.keys.definition;
    const stored = await this.#context.kv.get(key, { signal });
    if (stored === null || this.#sinceIn(stored.text) !== null) return;
    const { since, next } = definitionOf(stored.text);
    const isInUse = Number(now) - Date.parse(next ?? "") <= LATE_MS;
    if (isInUse && since >= this.#since) return;
    const txn = this.#context.txn().if(compare({ key }).modRevision.eq(stored.modRevision));
    await txn.then(this.#putDefinition(this.#since, now)).commit({ signal });
  }

  /** The last recorded moment up to `now`, or `""`. A manual run does not show that the moments before it were recorded. */
  async #lastScheduled(now: Date, signal: AbortSignal): Promise<string> {
    const { runs: from } = this.#schedule.keys;
    const sort = { by: "key", order: "descend" } as const;
    const reads = this.#context.singleton(HistoryReads);
    for (let to = `${from}${now.toISOString()}\0`, limit = 1; ; limit = PRUNED_MAX) {
      const { items, more } = await reads.getAll({ from, to }, { limit, sort }, signal);
      const last = items.find(({ text }) => !runRecordOf(text).isManual);
      if (last !== undefined || !more) return momentIn(last?.keyText ?? "");
      to = items.at(-1)!.keyText;
    }
  }

  /** Creates the record, and applies `missed` if other runs are unfinished. @returns whether to start the run here */
  async #record(due: Date, signal: AbortSignal): Promise<boolean> {
    const { keys, overlap, missed } = this.#schedule;
    const moment = due.toISOString();
    const run = { moment, record: DUE, ops: [this.#putDefinition(this.#since, due)] };
    const done = await createRun(this.#context, keys, run).commit({ signal });
    if (!done.succeeded) {
      const [floor] = done.results;
      if (floor === null)
        await this.register(signal); // The schedule was removed while in use.
      else this.#warnIfAhead(floor.text);
      return false;
    }
    if (overlap || missed === "all") return true;
    let isBusy = false;
    for (const { keyText } of done.results[0].items) {
      const other = momentIn(keyText);
      if (missed === "latest") await this.#maybeSkip(other, "a later run was due", signal);
      else isBusy ||= !(await this.maybeSkipLate(other, signal));
    }
    return !isBusy || !(await this.#maybeSkip(moment, "another run was in progress", signal));
  }

  /** Marks a run as skipped, unless it has started or is manual. */
  async #maybeSkip(moment: string, error: string, signal: AbortSignal): Promise<boolean> {
    const { keys } = this.#schedule;
    const run = new StoredRun(this.#context, keys.runs + moment);
    const record = await run.read(signal);
    if (record?.state !== "due" || record.attempt > 0 || record.isManual) return false;
    const ops = [op.delete(keys.open + moment)];
    return await run.replace({ ...record, state: "skipped", error }, { ops, signal });
  }

  #isTooLate(moment: Date): boolean {
    return this.#schedule.missed === "none" && Number(this.#now()) - Number(moment) > LATE_MS;
  }

  #putDefinition(since: string, after: Date) {
    const { keys, times, missed, overlap } = this.#schedule;
    const { pattern: cron, timezone } = times;
    const next = times.after(after)?.toISOString() ?? null;
    const definition: Definition = { cron, timezone, missed, overlap, since, next };
    return op.put(keys.definition, JSON.stringify(definition));
  }

  #warnIfAhead(floor: string): void {
    const { name, keys } = this.#schedule;
    const now = this.#now();
    if (Date.parse(floor) - now.getTime() < AHEAD_MS) return;
    const event = `the schedule ${JSON.stringify(name)} is paused until ${floor}`;
    const cause = `it has already run up to that time, but the local time is ${now.toISOString()}`;
    const remedy = `If this clock is correct, delete the key ${keys.floor}`;
    warn("CONCLAVE_JOB", `${event}: ${cause}. ${remedy}`, { owner: this });
  }

  async #checkedNow(signal: AbortSignal): Promise<Date> {
    const clock = this.#context.singleton(AgreedClock);
    return new Date(await clock.check(this.#schedule.keys.floor, signal));
  }

  #now(): Date {
    return new Date(this.#context.singleton(AgreedClock).nowMs());
  }
}
