/**
 * More time for two kinds of section, for which the extension comes too early to finish a step:
 *
 * - those of a part, which are asked to stop only when the extension starts;
 * - those that a late lock from `acquire` has allowed to begin during the extension.
 *
 * If such a section makes a request after its waits were due to reject, the request is *admitted*,
 * unless it has released a lock since then: a loop stops there. A section that an admitted request
 * has opened can make any number of requests until the ordinary end of the extension.
 */
import type { Section } from "./section.ts";
import { type Stage, Stages } from "./stages.ts";

type InnerHolds = Map<Section, Section[]>;

/** The overtime of one extension. */
export class Overtime {
  /** The stages that admitted waits follow. */
  readonly stages: Stages;
  readonly #isOfPart: boolean;
  readonly #underLateLock = new Set<Section>();
  /** The sections that have had a request admitted, and those that such a request has opened. */
  readonly #requesters = new Set<Section>();
  readonly #admitted = new Set<Section>();
  /** The holds that each section has had since the start of a stage. */
  readonly #innerSince = new Map<Stage, InnerHolds>();

  constructor(ordinary: Stages, isOfPart: boolean) {
    this.stages = new Stages(ordinary.reason);
    this.stages.startGracePeriod(ordinary.extensionMs);
    this.#isOfPart = isOfPart;
  }

  /** Whether the shutdown continues for the sections that still run when the extension ends. */
  isDueFor(running: readonly Section[]): boolean {
    if (this.#requesters.size > 0 || this.#underLateLock.size > 0) return running.length > 0;
    return this.#isOfPart && running.some(({ isLate }) => isLate);
  }

  onStage(stage: Stage, holds: readonly Section[]): void {
    const inner: InnerHolds = new Map();
    for (const hold of holds) addInner(inner, hold);
    this.#innerSince.set(stage, inner);
  }

  onHolder(hold: Section): void {
    for (const inner of this.#innerSince.values()) addInner(inner, hold);
    const late = hold.requesters.filter(({ isLate }) => isLate);
    const isOfLateLock = (each: Section) =>
      (each.holder !== null && !each.hasCallback) || this.#underLateLock.has(each);
    if (late.length > 0 && late.every(isOfLateLock)) this.#underLateLock.add(hold);
    if (hold.requesters.some((each) => this.#requesters.has(each))) this.#admitted.add(hold);
  }

  onCallback(callback: Section, hold: Section): void {
    for (const kind of [this.#underLateLock, this.#admitted])
      if (kind.has(hold)) kind.add(callback);
  }

  /**
   * @param innermost the section that makes the request
   * @param endsAt the stage at whose start the wait is due to reject
   * @returns whether the wait follows {@link stages}
   */
  maybeAdmit(innermost: Section, endsAt: Stage): boolean {
    const inner = this.#innerSince.get(endsAt);
    const isEligible = this.#isOfPart || this.#underLateLock.has(innermost);
    const mayLoop = this.#admitted.has(innermost) && !this.stages.hasReached("extension");
    if (!mayLoop) {
      if (inner === undefined || !isEligible || innermost.isRefused) return false;
      if (inner.get(innermost)?.some(({ isRunning }) => !isRunning)) return false;
    }
    this.#requesters.add(innermost);
    return true;
  }
}

function addInner(inner: InnerHolds, hold: Section): void {
  for (const outer of hold.requesters) {
    if (!inner.has(outer)) inner.set(outer, []);
    inner.get(outer)!.push(hold);
  }
}
