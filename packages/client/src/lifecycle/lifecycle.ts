/**
 * The model of a shutdown. A client passes through these stages, each of which may be empty:
 *
 * | stage | at its start | it lasts until |
 * |---|---|---|
 * | `draining` | registrations drain; everything else still works | they and `afterDrain` are done |
 * | `grace` | holders are asked to stop; waits outside any section reject | no holder is left, or for `grace` |
 * | `extension` | the waits of sections reject, unless they are late | no extended section runs, or for half of `grace` |
 * | `last-sections` | the waits of late sections reject | no extended section runs, or for the other half |
 * | `finished` | loops end without an error | the context has released whatever is still held |
 *
 * A {@link Section} is running work, and a {@link Wait} is its request for a lock, a barrier or a retry.
 *
 * - A section is *late* if it began after the start of the grace period. It has not had the whole
 *   period, and may need a further lock to finish.
 * - A section is *refused* if the start of `extension` or a later stage has rejected one of its waits.
 *   A job that is refused has skipped work, and does not count as done.
 * - A section is *extended* if it is late or refused, or if one of its waits ended during the grace
 *   period: it is inside an inner section, or about to stop at its next request. Any other section
 *   has had the whole period already.
 *
 * The calls that the program made before `grace` have that stage's time too. A `close()` without a
 * grace period goes straight to `last-sections`, asks nobody to stop, and never reaches `finished`.
 */
import { type Clock, deferred } from "@conclave/base";
import { Callbacks } from "../async/callbacks.ts";
import { OpenSections, Section, type Work } from "./section.ts";
import { type Stage, Stages } from "./stages.ts";

/** How often the extension checks whether it is still needed. ms */
const EXTENSION_CHECK_MS = 50;
/** How long it then continues, so that the holders can record their jobs and release. ms */
const RECORDING_MS_MAX = 1_000;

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

/** A section that a shutdown waits for: a hold or a worker. */
export interface Holder {
  /** Names it in a warning if it does not finish in time. */
  describe(): string;
  /** Called with the CLOSED error at the start of `grace`, or at once if that has passed. Default: it is not told. */
  readonly askToStop?: ((reason: unknown) => void) | undefined;
  /** Default: it runs until its section is ended. */
  readonly work?: Work;
  /** Whether its work has no end of its own, as for a term or a worker. Then it is never late. */
  readonly isEndless: boolean;
}

export class Lifecycle {
  readonly stages: Stages = new Stages();
  readonly #holders = new OpenSections();
  readonly #calls = new OpenSections();
  /** Grows only during a shutdown. */
  readonly #extended = new Set<Section>();
  /** The waits of sections, each with the function that records its refusal if that is due. */
  readonly #waits = new Callbacks();
  readonly #waitOfNewWork: Wait = { sections: [], stages: this.stages, endsAt: "grace", end() {} };
  /** The sections of shards, and of the holds of other clients, that waits have named. */
  readonly #otherSections = new WeakMap<Work, Section>();
  readonly #drains = new Set<() => Promise<void>>();
  /** What `draining` still has to wait for. */
  readonly #afterDrains: (() => Promise<void>)[] = [];
  #graceMs = 0;
  /** The length of `extension` and `last-sections` together. 0 until the grace period starts. */
  #extensionMs = 0;
  #graceOver: Promise<void> | undefined;

  /** The signal of `finished`. Other versions of the SDK read it. */
  get finished(): AbortSignal {
    return this.stages.signalOf("finished");
  }

  /** The length of `grace`, once a shutdown has started. Other versions of the SDK read it. */
  get graceMs(): number {
    return this.#graceMs;
  }

  /** Describes each holder that has not finished. Other versions of the SDK read it. */
  get holders(): readonly string[] {
    return this.#holders.all.map((section) => section.describe!());
  }

  /** Whether this client holds anything. */
  get hasHolds(): boolean {
    return !this.#holders.isEmpty;
  }

  /** Resolves when the holders have finished or their time is over. Undefined before `grace`. */
  get graceOver(): Promise<void> | undefined {
    return this.#graceOver;
  }

  /** Opens the section of a holder. End it when everything is released. */
  openHolder({ describe, askToStop, work, isEndless }: Holder): Section {
    const section = this.#open(work ?? null, !isEndless && this.#hasGraceStarted);
    section.describe = describe;
    const onGrace = askToStop && (() => askToStop(this.stages.reason));
    this.#holders.add(section, onGrace);
    if (this.stages.hasReached("grace")) onGrace?.();
    return section;
  }

  /** Opens the section of a callback or a job. A shutdown waits for the holder that runs it. */
  openCallback(work: Work | null): Section {
    return this.#open(work, this.#hasGraceStarted);
  }

  /** Opens the section of a callback that acquires nothing, because its task has the lock already. */
  openReentry(work: Work): Section {
    return this.#open(work, false);
  }

  /** Opens the section of a call. A program that keeps making calls does not delay its shutdown. */
  openCall(): Section {
    const section = this.#open(null, false);
    if (!this.stages.hasReached("grace")) this.#calls.add(section);
    return section;
  }

  /** Runs a call of several requests as one section. */
  async trackCall<Result>(call: Promise<Result>): Promise<Result> {
    using _section = this.openCall();
    return await call; // Deadlock detection follows the async stack trace.
  }

  /** The section of a hold that a wait names, which may come from another client or SDK. */
  sectionOf(hold: Work & { readonly section?: Section }): Section {
    if (hold.section !== undefined && this.owns(hold.section)) return hold.section;
    const section = this.#otherSections.get(hold) ?? this.#open(hold, false);
    this.#otherSections.set(hold, section);
    return section;
  }

  owns(section: Section): boolean {
    return section.stages === this.stages;
  }

  /** @param signal the caller's. A wait that it has ended does not extend its sections */
  startWait(sections: readonly Section[], signal: AbortSignal | undefined): Wait {
    if (sections.length === 0) return this.#waitOfNewWork;
    const { stages } = this;
    const endsAt = sections.some(({ isLate }) => isLate) ? "last-sections" : "extension";
    const refuseIfDue = (): void => {
      if (!this.#hasGraceStarted || !stages.hasReached(endsAt)) return;
      for (const section of sections) section.isRefused = true;
      this.#extend(sections);
    };
    refuseIfDue();
    const remove = this.#waits.add(refuseIfDue, () => {});
    const end = (): void => {
      remove();
      const isInGracePeriod = this.#hasGraceStarted && !stages.hasReached("extension");
      if (isInGracePeriod && !signal?.aborted) this.#extend(sections);
    };
    return { sections, stages, endsAt, end };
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
   * Starts the grace period, after which sections are late. A framework that spends a part of the
   * period before the stage `grace` calls this then, with the whole length.
   */
  startGracePeriod(graceMs: number): void {
    this.#extensionMs = Math.max(this.#extensionMs, graceMs);
  }

  /** Runs all stages. `grace` starts synchronously if there is nothing to drain. */
  async shutDown(clock: Clock, graceMs: number): Promise<void> {
    this.#advance("draining");
    this.#graceMs = Math.max(this.#graceMs, graceMs);
    // Even without a registration, this lets the other listeners of a signal extend the shutdown.
    if (this.#drains.size > 0 || this.#afterDrains.length > 0) await this.drain();
    while (this.#afterDrains.length > 0) {
      await Promise.all(this.#afterDrains.splice(0).map((afterDrain) => afterDrain()));
    }
    this.startGracePeriod(this.#graceMs);
    if (this.#hasGraceStarted) {
      const callsOver = waitAtMost(clock, this.#graceMs, this.#calls.untilEmpty());
      this.#graceOver = this.#waitForHolders(clock);
      await Promise.all([this.#graceOver, callsOver]);
    }
    this.#advance("finished");
  }

  /** For a `close()` without a grace period. The holders lose their holds with the session. */
  endWaits(): void {
    this.#advance("last-sections");
  }

  async #waitForHolders(clock: Clock): Promise<void> {
    const untilReleased = (limitMs: number) =>
      waitAtMost(clock, Math.max(0, limitMs), this.#holders.untilEmpty());
    const whileExtended = async (deadlineMs: number) => {
      while (this.hasHolds && this.#isExtensionNeeded && clock.nowMs() < deadlineMs) {
        await untilReleased(Math.min(EXTENSION_CHECK_MS, deadlineMs - clock.nowMs()));
      }
    };

    this.#advance("grace");
    this.#holders.askAllToStop();
    await untilReleased(this.#graceMs);

    this.#advance("extension");
    if (!this.#isExtensionNeeded) return;
    const endMs = clock.nowMs() + this.#extensionMs;
    await whileExtended(endMs - this.#extensionMs / 2);

    // A section may acquire locks in a loop, and the last of those needs time to finish too.
    this.#advance("last-sections");
    await whileExtended(endMs);
    await untilReleased(Math.min(RECORDING_MS_MAX, endMs - clock.nowMs()));
  }

  #advance(stage: Stage): void {
    this.stages.advance(stage, () => this.#waits.callAll());
  }

  #open(work: Work | null, isLate: boolean): Section {
    const section = new Section(this.stages, work, isLate);
    if (isLate) this.#extend([section]);
    return section;
  }

  #extend(sections: readonly Section[]): void {
    for (const section of sections) this.#extended.add(section);
  }

  get #hasGraceStarted(): boolean {
    return this.#extensionMs > 0;
  }

  get #isExtensionNeeded(): boolean {
    return [...this.#extended].some(({ isRunning }) => isRunning);
  }
}

/** Waits for `work`, but for at most `limitMs`. Requires: `work` never rejects. */
export async function waitAtMost(
  clock: Clock,
  limitMs: number,
  work: Promise<unknown>,
): Promise<void> {
  const expired = deferred<void>();
  const timer = clock.setTimer(limitMs, () => expired.resolve(), true);
  await Promise.race([work, expired.promise]);
  timer.cancel();
}
