/** The record of running work. `lifecycle.ts` has the rules that set and read it. */
import { type Deferred, deferred } from "@conclave/base";
import { Callbacks } from "../async/callbacks.ts";
import type { Stages } from "./stages.ts";

/** Work that ends by itself, such as a hold that can be lost. */
export interface Work {
  readonly isOver: boolean;
}

const ignore = (): void => {};

/** A hold, a worker, one call of a callback or a job, or a call of the program. */
export class Section implements Disposable {
  /** The stages that apply to it. */
  readonly stages: Stages;
  /** Null if only {@link end} ends it. */
  readonly work: Work | null;
  /** Whether it began after the start of the grace period. */
  readonly isLate: boolean;
  /** Whether the end of the grace period, or of its extension, has rejected one of its waits. */
  isRefused = false;
  /** Names a holder in a warning, as in `the lock "order/42"`. Null for other sections. */
  describe: (() => string) | null = null;
  #hasEnded = false;
  #onEnded = ignore;

  constructor(stages: Stages, work: Work | null, isLate: boolean) {
    this.stages = stages;
    this.work = work;
    this.isLate = isLate;
  }

  /** A hold stops running when it is lost or its release begins, and ends when that is done. */
  get isRunning(): boolean {
    return !this.#hasEnded && this.work?.isOver !== true;
  }

  /** Requires: it has not ended. */
  onEnded(callback: () => void): void {
    const earlier = this.#onEnded;
    if (earlier === ignore) this.#onEnded = callback;
    else {
      this.#onEnded = () => {
        earlier();
        callback();
      };
    }
  }

  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#onEnded();
  }

  [Symbol.dispose](): void {
    this.end();
  }
}

/** Sections that have not ended, in the order of their start. */
export class OpenSections {
  readonly #sections = new Callbacks<Section>();
  #allEnded: Deferred<void> | null = null;
  readonly #onEmpty = (): void => {
    this.#allEnded?.resolve();
    this.#allEnded = null;
  };

  get isEmpty(): boolean {
    return this.#sections.isEmpty;
  }

  get all(): readonly Section[] {
    return this.#sections.tags as readonly Section[];
  }

  /** @param askToStop is called by {@link askAllToStop} */
  add(section: Section, askToStop: () => void = ignore): void {
    section.onEnded(this.#sections.add(askToStop, this.#onEmpty, section));
  }

  askAllToStop(): void {
    this.#sections.callAll();
  }

  untilEmpty(): Promise<void> {
    if (this.isEmpty) return Promise.resolve();
    this.#allEnded ??= deferred();
    return this.#allEnded.promise;
  }
}
