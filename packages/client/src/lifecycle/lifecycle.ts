/**
 * The model of a shutdown. It has two periods, each of at most `grace`. A client passes through
 * these stages, each of which may be empty:
 *
 * | period | stage | at its start | it ends when |
 * |---|---|---|---|
 * | | `draining` | registrations drain | they and `afterDrain` are done |
 * | first | `grace` | endless holders are asked to stop; waits of new work reject | no anonymous holder is left |
 * | first | `refusing` | all waits outside any section reject | no holder or earlier call is left |
 * | second | `stopping` | all holders are asked to stop; only late sections can wait | no callback or late section runs |
 * | | `expired` | all waits reject | no young holder is left, or after 5 s |
 * | | `finished` | loops end without an error | |
 *
 * A {@link Section} is running work, and a {@link Wait} is its request for a lock, a barrier or a
 * retry.
 *
 * - A holder is *endless* if it has no end of its own: a term, a shard, a lock from `acquire`, or a
 *   hold that waits in `until`.
 * - An endless holder is *anonymous* if no async context marks its code. A wait that starts
 *   meanwhile may be its own.
 * - A section is *late* if it began after the start of the first period, and so has not had all of
 *   it. Any other section that reaches the second period is longer than `grace`.
 * - A holder is *young* if it began in the second period, and is not yet as old as `grace`.
 * - A section is *refused* if the shutdown has rejected one of its waits, or stopped one of its
 *   inner holders. A job that is refused has skipped work, and does not count as done.
 * - A hold that a section acquires in the second period is not asked to stop: it is needed to
 *   finish.
 *
 * A *part* of a client, such as the jobs of a framework, can pass through the stages before the rest.
 */
import type { Clock } from "@conclave/base";
import { ownersOnStack } from "../host/named-wrappers.ts";
import { Callbacks } from "../support/async/callbacks.ts";
import { type Holder, OpenSections, Section, type Work } from "./section.ts";
import { warnOfOverrun } from "./shutdown-warnings.ts";
import { type Stage, Stages } from "./stages.ts";

/** How long a `close` without a grace period waits for running callbacks. ms */
const CLOSE_WAIT_MS = 5_000;
/** How often a wait for running work checks whether it is still needed. ms */
const CHECK_MS = 50;
/** How long it then continues, so that the holders can release. ms */
const RELEASE_MS_MAX = 1_000;
/** The most that a client and its parts spend in `expired` together. ms */
const OVERTIME_MS_MAX = 5_000;

/** A wait for a lock, a barrier or a retry. */
export interface Wait {
  /** The sections that it belongs to. Empty for new work. */
  readonly sections: readonly Section[];
  readonly stages: Stages;
  /** The stage at whose start it has to reject. */
  readonly endsAt: Stage;
  /** Call it when the wait is over, whatever its result. */
  end(): void;
}

export class Lifecycle {
  readonly stages: Stages = new Stages();
  /** The stages of its parts, which are never behind its own. */
  readonly #parts: Stages[] = [];
  readonly #holders = new OpenSections();
  readonly #calls = new OpenSections();
  /** The anonymous holders that are running. */
  readonly #anonymous = new Set<Section>();
  /** The anonymous locks that have been granted during the shutdown, to earlier requests. */
  #lateAnonymous: readonly Section[] = [];
  /** The waits of sections, each with the function that records its refusal if that is due. */
  readonly #waits = new Callbacks();
  readonly #waitOfNewWork: Wait;
  /** For a wait outside any section that starts while an anonymous holder is running. */
  readonly #waitOfUnknownWork: Wait;
  /** The sections of shards, and of the holds of other clients, that waits have named. */
  readonly #otherSections = new WeakMap<Work, Section>();
  readonly #drains = new Set<() => Promise<void>>();
  /** What `draining` still has to wait for. */
  readonly #afterDrains: (() => Promise<void>)[] = [];
  #graceMs = 0;
  #graceOver: Promise<void> | undefined;
  /** Null before a shutdown. */
  #clock: Clock | null = null;
  /** The time spent in `expired` so far. */
  #overtimeMs = 0;

  constructor() {
    this.#waitOfNewWork = { sections: [], stages: this.stages, endsAt: "grace", end() {} };
    this.#waitOfUnknownWork = { ...this.#waitOfNewWork, endsAt: "refusing" };
  }

  /** The signal of `finished`. */
  get finished(): AbortSignal {
    return this.stages.signalOf("finished");
  }

  /** Describes each holder of the program that has not finished. */
  get holders(): readonly string[] {
    const holders = this.#holders.all.filter(({ isInternal }) => !isInternal);
    return holders.map((section) => section.holder!.describe());
  }

  /**
   * How long the revocations after a shutdown may take. They and `expired` share the client's
   * timeout and one more second, on which the limits of supervisors rely.
   */
  timeToCloseMs(timeoutMs: number): number {
    const leftMs = Math.max(RELEASE_MS_MAX, timeoutMs + RELEASE_MS_MAX - this.#overtimeMs);
    return Math.min(timeoutMs, leftMs);
  }

  /** Whether this client holds anything. */
  get hasHolds(): boolean {
    return !this.#holders.isEmpty;
  }

  /** The holders under which a callback is running. */
  get busyHolders(): readonly Section[] {
    return this.#holders.all.filter((section) => section.isBusy());
  }

  /** Resolves when the holders have finished or their time is over. Undefined before `grace`. */
  get graceOver(): Promise<void> | undefined {
    return this.#graceOver;
  }

  /**
   * Opens the section of a holder. End it when everything is released.
   * @param requesters the sections of the wait that has acquired it
   */
  openHolder(holder: Holder, requesters: readonly Section[] = []): Section {
    const stages = this.#stagesOf(requesters);
    const section = this.#open(stages, holder.work ?? null, !holder.isEndless);
    section.holder = holder;
    section.requesters = requesters;
    this.#holders.add(section);
    section.isEndless = holder.isEndless;
    if (this.#clock !== null && stages.hasReached("stopping")) {
      section.youngUntilMs = this.#clock.nowMs() + stages.periodMs;
    }
    if (holder.isEndless) this.#addAnonymous(section);
    const asksAt = holder.isEndless ? "grace" : "stopping";
    if (requesters.length === 0 && stages.hasReached(asksAt)) section.askToStop();
    return section;
  }

  /** Records that the program has got a lock without a callback. */
  onAcquired(section: Section, isAnonymous: boolean): void {
    section.isEndless = true;
    if (!isAnonymous || !section.isRunning) return;
    this.#addAnonymous(section);
    if (!this.stages.hasGraceStarted) return;
    this.#lateAnonymous = [...this.#lateAnonymous.filter(({ isRunning }) => isRunning), section];
  }

  /** Call it as soon as a hold is over, before a waiter of this client can succeed it. */
  onHoldOver(section: Section): void {
    if (this.#anonymous.delete(section)) this.#maybeRefuseNewWork();
  }

  /** Opens the section of a callback or a job. A shutdown waits for the holder that runs it. */
  openCallback(work: Work | null, holder: Section): Section {
    holder.hasCallback = true;
    if (holder.isEndless) this.onHoldOver(holder); // Web Locks acquires it first.
    holder.isEndless = false;
    return this.#open(holder.stages, work, true);
  }

  /** Opens the section of a callback that acquires nothing, because its task has `hold` already. */
  openReentry(work: Work, hold: Section): Section {
    return this.#open(hold.stages, work, false);
  }

  /** Opens the section of a call. Null from `grace` on: a program cannot delay its shutdown by calls. */
  openCall(): Section | null {
    if (this.stages.hasReached("grace")) return null;
    const section = this.#open(this.stages, null, false);
    this.#calls.add(section);
    return section;
  }

  /** Makes a graceful `close` wait for a call of the program. The SDK's own calls are not sections. */
  async trackCall<Result>(call: Promise<Result>): Promise<Result> {
    using _section = this.openCall();
    return await call; // Deadlock detection follows the async stack trace.
  }

  /** The section of a hold, which may be a shard, or come from another client. */
  sectionOf(hold: Work & { readonly section?: Section }): Section {
    if (hold.section !== undefined && this.owns(hold.section)) return hold.section;
    const section = this.#otherSections.get(hold) ?? this.#open(this.stages, hold, false);
    this.#otherSections.set(hold, section);
    return section;
  }

  owns({ stages }: Section): boolean {
    return stages === this.stages || this.#parts.includes(stages);
  }

  /**
   * @param signal the caller's. A wait that it has ended is not refused
   * @param hasLateLock whether the caller's task holds a lock that `acquire` has granted during the
   *   first period
   * @param locks the late locks from `acquire` of that task
   */
  startWait(
    own: readonly Section[],
    signal: AbortSignal | undefined,
    hasLateLock = false,
    locks: readonly Section[] = [],
  ): Wait {
    const isUnknown = own.length === 0 && locks.length === 0;
    const ofNoSection = this.#anonymous.size > 0 ? this.#waitOfUnknownWork : this.#waitOfNewWork;
    if (isUnknown && this.#lateAnonymous.length === 0) return ofNoSection;
    const outer = isUnknown ? this.#lateAnonymous.filter(({ isRunning }) => isRunning) : own;
    const sections = locks.length === 0 ? outer : [...outer, ...locks];
    if (sections.length === 0) return ofNoSection;
    const stages = this.#stagesOf(sections);
    const endsAt = hasLateLock || outer.some(({ isLate }) => isLate) ? "expired" : "stopping";
    const refuseIfDue = (): void => {
      if (!stages.hasReached(endsAt) || signal?.aborted) return;
      for (const section of sections) section.isRefused = true;
    };
    refuseIfDue();
    return { sections, stages, endsAt, end: this.#waits.add(refuseIfDue, () => {}) };
  }

  /** Adds to `draining`. Requires: `drain` resolves in a bounded time and never rejects. Returns a function that removes it. */
  onDrain(drain: () => Promise<void>): () => void {
    this.#drains.add(drain);
    return () => this.#drains.delete(drain);
  }

  /** Drains the registrations. */
  async drain(): Promise<void> {
    await Promise.all([...this.#drains].map((drain) => drain()));
  }

  /**
   * Makes `draining` wait for `afterDrain`, which must not reject, and allows `grace` at least
   * `graceMs`. It has no effect after `draining`.
   */
  extendShutdown(graceMs: number, afterDrain: () => Promise<void>): void {
    if (this.stages.hasReached("grace")) return;
    this.#graceMs = Math.max(this.#graceMs, graceMs);
    this.#afterDrains.push(afterDrain);
  }

  /**
   * Starts the first period, after which sections are late. A framework that spends a part of the
   * period before the stage `grace` calls this then, with the whole length.
   */
  startGracePeriod(graceMs: number): void {
    for (const stages of [this.stages, ...this.#parts]) stages.startGracePeriod(graceMs);
  }

  /** Runs all stages. `grace` starts synchronously if there is nothing to drain. */
  async shutDown(clock: Clock, graceMs: number): Promise<void> {
    const { stages } = this;
    this.#clock = clock;
    this.#advance(stages, "draining");
    this.#graceMs = Math.max(this.#graceMs, graceMs);
    // Even without a registration, this lets the other listeners of a signal extend the shutdown.
    if (this.#drains.size > 0 || this.#afterDrains.length > 0) await this.drain();
    while (this.#afterDrains.length > 0) {
      await Promise.all(this.#afterDrains.splice(0).map((afterDrain) => afterDrain()));
    }
    this.startGracePeriod(this.#graceMs);
    if (stages.hasGraceStarted) {
      const periodsOver = this.#runPeriods(clock);
      this.#graceOver = Promise.race([periodsOver, this.#holders.untilEmpty()]);
      await periodsOver;
      warnOfOverrun(this.holders, stages.periodMs);
    }
    this.#advance(stages, "finished");
  }

  /**
   * For a `close` without a grace period: rejects every wait, and asks the holders to stop.
   * @returns null if no callback is running. The holds then end with their sessions
   */
  stopAtOnce(clock: Clock): Promise<void> | null {
    this.#advance(this.stages, "expired");
    if (this.busyHolders.length === 0) return null;
    for (const section of this.#holders.all) section.askToStop();
    return this.#waitForHolders(clock, CLOSE_WAIT_MS, (each, closers) => each.isBusy(closers));
  }

  /** Creates a part. A section joins it by taking these stages, and so does whatever it then opens. */
  openPart(): Stages {
    const part = new Stages();
    this.#parts.push(part);
    return part;
  }

  /**
   * Takes a part through both periods, while the rest of the client keeps working.
   * @param ended resolves when its work has ended. Sections can outlive that, as after a rejected
   *   `Promise.all`. Requires: it never rejects
   */
  async shutDownPart(
    clock: Clock,
    part: Stages,
    graceMs: number,
    ended: Promise<unknown>,
  ): Promise<void> {
    const holders = () => this.#holders.all.filter(({ stages }) => stages === part);
    const allEnded = ended.then(async () => {
      while (holders().length > 0) await Promise.all(holders().map((each) => each.untilEnded()));
    });
    this.#clock = clock;
    part.startGracePeriod(graceMs);
    this.#advance(part, "refusing");
    for (const section of holders()) if (section.isEndless) section.askToStop();
    if (!(await waitAtMost(clock, graceMs, allEnded))) {
      const endMs = clock.nowMs() + part.periodMs;
      this.#advance(part, "stopping");
      for (const section of holders()) section.askToStop();
      await waitAtMost(clock, part.periodMs, ended);
      const isNeeded = (each: Section) => each.stages === part && needsSecondPeriod(each, []);
      await this.#waitForHolders(clock, endMs - clock.nowMs(), isNeeded);
      await this.#expire(clock, part, () => allEnded);
    }
    this.#advance(part, "finished");
  }

  async #runPeriods(clock: Clock): Promise<void> {
    const { stages } = this;
    const untilReleased = () => this.#holders.untilEmpty();
    this.#startFirstPeriod();
    await waitAtMost(clock, this.#graceMs, this.#calls.untilEmpty().then(untilReleased));

    const asked = this.#holders.all;
    this.#advance(stages, "stopping");
    for (const section of asked) section.askToStop();
    await this.#waitForHolders(
      clock,
      stages.periodMs,
      (each, closers) => !this.#hasHadBothPeriods(each) && needsSecondPeriod(each, closers),
    );

    await this.#expire(clock, stages, untilReleased);
  }

  /** Grants no further lock, and lets the young holders finish. */
  async #expire(clock: Clock, stages: Stages, untilReleased: () => Promise<void>): Promise<void> {
    const startedMs = clock.nowMs();
    const endMs = startedMs + OVERTIME_MS_MAX - this.#overtimeMs;
    const isYoung = (each: Section, closers: readonly object[]): boolean =>
      (stages === this.stages || each.stages === stages) &&
      clock.nowMs() < each.youngUntilMs &&
      needsSecondPeriod(each, closers);
    // A job whose wait or next step is refused can still hand itself back.
    const hasWaits = stages === this.stages && !this.#waits.isEmpty;
    const mayEndSoon = hasWaits || this.#holders.all.some((each) => isYoung(each, []));
    this.#advance(stages, "expired");
    if (!mayEndSoon) return;
    await this.#waitForHolders(clock, endMs - startedMs, isYoung);
    await waitAtMost(clock, Math.min(RELEASE_MS_MAX, endMs - clock.nowMs()), untilReleased());
    this.#overtimeMs += clock.nowMs() - startedMs;
  }

  /** Whether a holder, or every shard of a worker, belongs to a part that has finished. */
  #hasHadBothPeriods({ stages, holder }: Section): boolean {
    if (stages.hasReached("finished")) return true;
    const callbacks = holder?.callbacks?.() ?? [];
    const isFinished = (work: object) =>
      this.#otherSections.get(work as Work)?.stages.hasReached("finished");
    return callbacks.length > 0 && callbacks.every(isFinished);
  }

  #startFirstPeriod(): void {
    const endless = this.#holders.all.filter(({ isEndless }) => isEndless);
    this.#advance(this.stages, "grace");
    this.#maybeRefuseNewWork();
    for (const section of endless) section.askToStop();
  }

  #addAnonymous(section: Section): void {
    this.#anonymous.add(section);
    section.onEnded(() => this.onHoldOver(section));
  }

  #maybeRefuseNewWork(): void {
    const { stages } = this;
    if (this.#anonymous.size === 0 && stages.hasReached("grace")) this.#advance(stages, "refusing");
  }

  /**
   * Waits while any holder `isNeeded`, and then briefly for their releases.
   * @param isNeeded also receives the callbacks that await this call, and so cannot end before it
   */
  async #waitForHolders(
    clock: Clock,
    limitMs: number,
    isNeeded: (section: Section, closers: readonly object[]) => boolean,
  ): Promise<void> {
    const endMs = clock.nowMs() + limitMs;
    const leftMs = () => Math.max(0, endMs - clock.nowMs());
    let closers: readonly object[] | null = null;
    const isPending = (section: Section) => isNeeded(section, closers ?? []);
    while (leftMs() > 0) {
      const pending = this.#holders.all.filter(isPending);
      if (pending.length === 0) return;
      const ended = Promise.all(pending.map((section) => section.untilEnded()));
      while (leftMs() > 0 && pending.some(isPending)) {
        const hasEnded = await waitAtMost(clock, Math.min(CHECK_MS, leftMs()), ended);
        if (!hasEnded) closers ??= ownersOnStack();
      }
      const releasing = pending.filter((section) => !section.isBusy());
      const released = Promise.all(releasing.map((section) => section.untilEnded()));
      await waitAtMost(clock, Math.min(RELEASE_MS_MAX, leftMs()), released);
    }
  }

  #advance(stages: Stages, stage: Stage): void {
    const all = stages === this.stages ? [stages, ...this.#parts] : [stages];
    for (const each of all) each.advance(stage, () => this.#waits.callAll());
  }

  #stagesOf(sections: readonly Section[]): Stages {
    for (const { stages } of sections) if (stages !== this.stages) return stages;
    return this.stages;
  }

  #open(stages: Stages, work: Work | null, mayBeLate: boolean): Section {
    return new Section(stages, work, mayBeLate && stages.hasGraceStarted);
  }
}

/** Any other holder was asked to stop a whole period ago, and has no callback to wait for. */
function needsSecondPeriod(section: Section, closers: readonly object[]): boolean {
  return section.isBusy() ? section.isBusy(closers) : section.isLate && section.isRunning;
}

const EXPIRED = Symbol("expired");

/**
 * Waits for `work`, but for at most `limitMs`.
 * @returns whether it has ended
 * @throws the error of `work`, if it fails in that time
 */
export async function waitAtMost(
  clock: Clock,
  limitMs: number,
  work: Promise<unknown>,
): Promise<boolean> {
  const expired = Promise.withResolvers<typeof EXPIRED>();
  const timer = clock.setTimer(limitMs, () => expired.resolve(EXPIRED), true);
  try {
    return (await Promise.race([work, expired.promise])) !== EXPIRED;
  } finally {
    timer.cancel();
  }
}
