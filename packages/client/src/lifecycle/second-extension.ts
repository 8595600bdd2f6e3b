/**
 * A graceful shutdown gives running work one grace period, and then an extension of the same length
 * to work that has not had all of it (`lifecycle.ts` has the stages). This is a second extension,
 * of up to twice that length, for one case.
 *
 * A task can get a lock from `locks.acquire` during the grace period, and under it request an inner
 * lock, which is granted during the extension. The step under that inner lock may then still be
 * running when the extension ends, and would be cut off. Only such a shutdown lasts longer.
 *
 * In its first half, each running section (a callback, a job or a hold) may acquire one more lock,
 * unless it held an inner lock at the start or has had a request refused. That lets a step record
 * its result, and stops a loop of further steps.
 */
import type { Section } from "./section.ts";
import { Stages } from "./stages.ts";

export class SecondExtension {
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
