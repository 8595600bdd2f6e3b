/**
 * The model of a shutdown. A client passes through these stages, each of which may be empty:
 *
 * | stage | at its start | it ends when | or after |
 * |---|---|---|---|
 * | `draining` | registrations drain; everything else still works | they and `afterDrain` are done | |
 * | `grace` | holders are asked to stop; waits outside any section reject | no holder or earlier call is left | `grace` |
 * | `extension` | waits reject, unless one of their sections is late | no extended section runs | half of `grace` |
 * | `last-sections` | all waits reject | no extended section runs | the other half |
 * | `finished` | loops end without an error | whatever is still held is released | |
 *
 * A {@link Section} is running work, and a {@link Wait} is its request for a lock, a barrier or a retry.
 *
 * - A section is *late* if it began after the start of the grace period. It has not had the whole
 *   period, and may need a further lock to finish. A lock from `acquire` has no callback, so it makes
 *   the waits of the task that has acquired it late, but not those of the job's other tasks.
 * - A section is *refused* if the start of `extension` or a later stage has rejected one of its waits.
 *   A job that is refused has skipped work, and does not count as done.
 * - A section is *extended* if it is late or refused, or if one of its waits ended during the grace
 *   period: it is inside an inner section, or about to stop at its next request. Any other section
 *   has had the whole period already.
 * - A hold that a section acquires from `grace` on is not asked to stop: it is needed to finish.
 * - A {@link SecondExtension} can prolong the client's `last-sections` by at most twice `grace`.
 *
 * A *part* of a client, such as the jobs of a framework, can pass through the stages before the rest.
 * A `close()` without a grace period goes straight to `last-sections`, and asks nobody to stop.
 */
import { type Clock, deferred } from "@conclave/base";
import { Callbacks } from "../support/async/callbacks.ts";
import { isUnderLateLock, SecondExtension } from "./second-extension.ts";
import { type Holder, OpenSections, Section, type Work } from "./section.ts";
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

export class Lifecycle {
  readonly stages: Stages = new Stages();
  /** The stages of its parts, which are never behind its own. */
  readonly #parts: Stages[] = [];
  readonly #holders = new OpenSections();
  readonly #calls = new OpenSections();
  /** Grows only during a shutdown. */
  readonly #extended = new Set<Section>();
  /** The waits of sections, each with the function that records its refusal if that is due. */
  readonly #waits = new Callbacks();
  readonly #waitOfNewWork: Wait;
  /** The sections of shards, and of the holds of other clients, that waits have named. */
  readonly #otherSections = new WeakMap<Work, Section>();
  /** The parts whose work has outlasted their extension. */
  readonly #overrunParts = new Set<Stages>();
  readonly #drains = new Set<() => Promise<void>>();
  /** What `draining` still has to wait for. */
  readonly #afterDrains: (() => Promise<void>)[] = [];
  #graceMs = 0;
  #isSecondExtensionDue = false;
  #secondExtension: SecondExtension | null = null;
  #graceOver: Promise<void> | undefined;

  constructor() {
    this.#waitOfNewWork = { sections: [], stages: this.stages, endsAt: "grace", end() {} };
  }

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
    return this.#holders.all.map((section) => section.holder!.describe());
  }

  /** Whether this client holds anything. */
  get hasHolds(): boolean {
    return !this.#holders.isEmpty;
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
    if (!stages.hasReached("grace")) return section;
    this.#isSecondExtensionDue ||= this.stages.hasReached("extension") && isUnderLateLock(section);
    this.#secondExtension?.onHolder(section);
    if (requesters.length > 0) section.holder = { ...holder, askToStop: undefined };
    else holder.askToStop?.(stages.reason);
    return section;
  }

  /** Opens the section of a callback or a job. A shutdown waits for the holder that runs it. */
  openCallback(work: Work | null, holder: Section): Section {
    holder.hasCallback = true;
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

  /** The section of a hold, which may be a shard, or come from another client or SDK. */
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
   * @param signal the caller's. A wait that it has ended does not extend its sections
   * @param hasLateLock whether the caller's task holds a lock that `acquire` has granted during the
   *   grace period
   * @param locks the late locks from `acquire` of that task
   */
  startWait(
    sections: readonly Section[],
    signal: AbortSignal | undefined,
    hasLateLock = false,
    locks: readonly Section[] = [],
  ): Wait {
    if (sections.length === 0) return this.#waitOfNewWork;
    const all = locks.length === 0 ? sections : [...sections, ...locks];
    const stages = this.#secondExtension?.admits(all)
      ? this.#secondExtension.stages
      : this.#stagesOf(sections);
    const isLate = hasLateLock || sections.some((section) => section.isLate);
    const endsAt = isLate ? "last-sections" : "extension";
    const refuseIfDue = (): void => {
      if (!stages.hasGraceStarted || !stages.hasReached(endsAt)) return;
      for (const section of all) section.isRefused = true;
      this.#extend(sections);
    };
    refuseIfDue();
    const remove = this.#waits.add(refuseIfDue, () => {});
    const end = (): void => {
      remove();
      const isInGracePeriod = stages.hasGraceStarted && !stages.hasReached("extension");
      if (isInGracePeriod && !signal?.aborted) this.#extend(sections);
    };
    return { sections: all, stages, endsAt, end };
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
    for (const stages of [this.stages, ...this.#parts]) stages.startGracePeriod(graceMs);
  }

  /** Runs all stages. `grace` starts synchronously if there is nothing to drain. */
  async shutDown(clock: Clock, graceMs: number): Promise<void> {
    const { stages } = this;
    this.#advance(stages, "draining");
    this.#graceMs = Math.max(this.#graceMs, graceMs);
    // Even without a registration, this lets the other listeners of a signal extend the shutdown.
    if (this.#drains.size > 0 || this.#afterDrains.length > 0) await this.drain();
    while (this.#afterDrains.length > 0) {
      await Promise.all(this.#afterDrains.splice(0).map((afterDrain) => afterDrain()));
    }
    this.startGracePeriod(this.#graceMs);
    if (stages.hasGraceStarted) {
      const stagesOver = this.#runGraceAndExtension(clock);
      this.#graceOver = Promise.race([stagesOver, this.#holders.untilEmpty()]);
      await stagesOver;
    }
    this.#advance(stages, "finished");
  }

  /** For a `close()` without a grace period. The holders lose their holds with the session. */
  endWaits(): void {
    this.#advance(this.stages, "last-sections");
    this.#endWaitsOfSecondExtension();
  }

  /** Creates a part. A section joins it by taking these stages, and so does whatever it then opens. */
  openPart(): Stages {
    const part = new Stages();
    this.#parts.push(part);
    return part;
  }

  /**
   * Shuts a part down while the rest of the client keeps working. Its work has the grace period to
   * end by itself. Only then is it asked to stop, so all of it is extended.
   *
   * Sections that outlive that work, as after a rejected `Promise.all`, are left to the client's
   * extension. Waiting here would delay the client's stages, which decide their tasks' requests.
   * @param ended resolves when that work has ended. Requires: it never rejects
   */
  async shutDownPart(
    clock: Clock,
    part: Stages,
    graceMs: number,
    ended: Promise<unknown>,
  ): Promise<void> {
    part.startGracePeriod(graceMs);
    if (await waitAtMost(clock, graceMs, ended)) return;
    this.#startGrace(part);
    this.#extend(this.#holdersOf(part).filter(({ holder }) => !holder!.isEndless));
    let hasEnded = false;
    const ending = ended.then(() => {
      hasEnded = true;
    });
    await this.#runExtension(clock, part, () => ending);
    if (!hasEnded) this.#overrunParts.add(part);
    this.#advance(part, "finished");
  }

  async #runGraceAndExtension(clock: Clock): Promise<void> {
    const untilReleased = () => this.#holders.untilEmpty();
    this.#startGrace(this.stages);
    await waitAtMost(clock, this.#graceMs, this.#calls.untilEmpty().then(untilReleased));
    await this.#runExtension(clock, this.stages, untilReleased);
  }

  #startGrace(stages: Stages): void {
    this.#advance(stages, "grace");
    for (const { holder } of this.#holdersOf(stages)) holder!.askToStop?.(stages.reason);
  }

  async #runExtension(
    clock: Clock,
    stages: Stages,
    untilEnded: () => Promise<unknown>,
  ): Promise<void> {
    const isNeeded = () =>
      [...this.#extended].some((each) => each.isRunning && this.#isIn(stages, each));
    const waitUpTo = (limitMs: number, deadlineMs: number) =>
      waitAtMost(clock, Math.max(0, Math.min(limitMs, deadlineMs - clock.nowMs())), untilEnded());
    const waitWhileNeeded = async (deadlineMs: number) => {
      while (isNeeded() && clock.nowMs() < deadlineMs) {
        if (await waitUpTo(EXTENSION_CHECK_MS, deadlineMs)) return;
      }
    };

    this.#advance(stages, "extension");
    if (!isNeeded()) return;
    const { extensionMs } = stages;
    let endMs = clock.nowMs() + extensionMs;
    await waitWhileNeeded(endMs - extensionMs / 2);

    // A section may acquire locks in a loop, and the last of those needs time to finish too.
    this.#advance(stages, "last-sections");
    await waitWhileNeeded(endMs);

    if (stages === this.stages && this.#isSecondExtensionDue && isNeeded()) {
      this.#secondExtension = new SecondExtension(stages, this.#holders.all);
      endMs += 2 * extensionMs;
      await waitWhileNeeded(endMs - extensionMs / 2);
      this.#endWaitsOfSecondExtension();
      await waitWhileNeeded(endMs);
    }
    await waitUpTo(RECORDING_MS_MAX, endMs);
  }

  #advance(stages: Stages, stage: Stage): void {
    const all = stages === this.stages ? [stages, ...this.#parts] : [stages];
    for (const each of all) each.advance(stage, () => this.#waits.callAll());
  }

  #endWaitsOfSecondExtension(): void {
    if (this.#secondExtension !== null)
      this.#advance(this.#secondExtension.stages, "last-sections");
  }

  /** Whether the shutdown of `stages` includes a section. A client's omits an overrun part. */
  #isIn(stages: Stages, section: Section): boolean {
    if (section.stages === stages) return true;
    return stages === this.stages && !this.#overrunParts.has(section.stages);
  }

  #holdersOf(stages: Stages): readonly Section[] {
    return this.#holders.all.filter((section) => this.#isIn(stages, section));
  }

  #stagesOf(sections: readonly Section[]): Stages {
    for (const { stages } of sections) if (stages !== this.stages) return stages;
    return this.stages;
  }

  #open(stages: Stages, work: Work | null, mayBeLate: boolean): Section {
    const section = new Section(stages, work, mayBeLate && stages.hasGraceStarted);
    if (section.isLate) this.#extend([section]);
    return section;
  }

  #extend(sections: readonly Section[]): void {
    for (const section of sections) this.#extended.add(section);
  }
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
  const expired = deferred<typeof EXPIRED>();
  const timer = clock.setTimer(limitMs, () => expired.resolve(EXPIRED), true);
  try {
    return (await Promise.race([work, expired.promise])) !== EXPIRED;
  } finally {
    timer.cancel();
  }
}
