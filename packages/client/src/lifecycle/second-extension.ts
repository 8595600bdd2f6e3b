/**
 * More time after the extension, if a late lock from `acquire` has let a step begin during it.
 * Nothing changes before the extension ends, so only a shutdown that would cut a section is longer.
 *
 * Each section that holds no inner lock then can acquire one more. That lets a step record its
 * result, and stops a loop.
 */
import type { Section } from "./section.ts";
import { Stages } from "./stages.ts";

export class Overtime {
  /** The stages that admitted waits follow. */
  readonly stages: Stages;
  /** The sections that have had an inner lock since the start. */
  readonly #served = new Set<Section>();

  constructor(ordinary: Stages, holds: readonly Section[]) {
    this.stages = new Stages(ordinary.reason);
    this.stages.startGracePeriod(ordinary.extensionMs);
    for (const hold of holds) this.onHolder(hold);
  }

  onHolder({ requesters }: Section): void {
    for (const section of requesters) this.#served.add(section);
  }

  admits(requesters: readonly Section[]): boolean {
    return requesters.some((section) => !section.isRefused && !this.#served.has(section));
  }
}

/** Whether only locks from `acquire` have made the request for `hold` late. */
export function isUnderLateLock(hold: Section): boolean {
  const late = hold.requesters.filter(({ isLate }) => isLate);
  return late.length > 0 && late.every(({ holder, hasCallback }) => holder && !hasCallback);
}
