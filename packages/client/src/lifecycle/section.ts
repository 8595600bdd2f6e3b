/** The record of running work. `lifecycle.ts` has the rules that set and read it. */
import { wrapperFor } from "../host/named-wrappers.ts";
import { Callbacks } from "../support/async/callbacks.ts";
import type { Stages } from "./stages.ts";

/** Work that ends by itself, such as a hold that can be lost. */
export interface Work {
  readonly isOver: boolean;
}

/** What a shutdown waits for: a hold or a worker. */
export interface Holder {
  /** Names it in a warning if it does not finish in time, as in `the lock "order/42"`. */
  describe(): string;
  /** Receives the CLOSED error of a shutdown, maybe more than once. Default: it is not told. */
  readonly askToStop?: ((reason: unknown) => void) | undefined;
  /** Default: it runs until its section is ended. */
  readonly work?: Work;
  /** Whether its work has no end of its own, as for a term or a shard. */
  readonly isEndless: boolean;
  /** For a worker: its running jobs or shards. */
  callbacks?(): readonly object[];
}

const ignore = (): void => {};
const NONE: readonly Section[] = [];

/** A hold, a worker, one call of a callback or a job, or a call of the program. */
export class Section implements Disposable {
  /** The stages of its client, or those of the part of the client that it belongs to. */
  stages: Stages;
  /** Null if only {@link end} ends it. */
  readonly work: Work | null;
  /** Whether it began after the start of the first period. */
  readonly isLate: boolean;
  /** Whether a shutdown has rejected one of its waits, or stopped one of its inner holders. */
  isRefused = false;
  /** For a holder: whether it is asked to stop at the start of the first period. */
  isEndless = false;
  /** For a holder: whether a shutdown has asked it to stop. */
  wasAsked = false;
  /** For a holder: whether the SDK holds it for its own coordination, so that no warning names it. */
  isInternal = false;
  /** For a holder of the second period: when it will have had a whole period. Monotonic ms. */
  youngUntilMs: number = Number.NEGATIVE_INFINITY;
  /** Null for a callback or a call. */
  holder: Holder | null = null;
  /** For a hold: whether a callback has run under it, which then is a section of its own. */
  hasCallback = false;
  /** For a hold: the sections that have requested it. Cleared at its end, to free them. */
  requesters: readonly Section[] = NONE;
  #isLed = false;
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

  /** For a holder: whether a callback runs under it, other than those in `ignored`. */
  isBusy(ignored: readonly object[] = []): boolean {
    if (!this.isRunning) return false;
    const callbacks = this.holder?.callbacks?.();
    if (callbacks !== undefined) return callbacks.some((each) => !ignored.includes(each));
    const isIgnored = ignored.some((each) => each === this || each === this.work);
    return (this.hasCallback || this.#isLed) && !isIgnored;
  }

  /** For a term: runs its callback, which is no section of its own. */
  lead<Result>(callback: () => Promise<Result>): Promise<Result> {
    this.#isLed = true;
    return wrapperFor(this)(callback, undefined);
  }

  askToStop(): void {
    this.wasAsked = true;
    this.holder?.askToStop?.(this.stages.reason);
  }

  untilEnded(): Promise<void> {
    return this.#hasEnded ? Promise.resolve() : new Promise((resolve) => this.onEnded(resolve));
  }

  /** Requires: it has not ended. */
  onEnded(callback: () => void): void {
    const earlier = this.#onEnded;
    if (earlier === ignore) {
      this.#onEnded = callback;
      return;
    }
    this.#onEnded = () => {
      earlier();
      callback();
    };
  }

  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.requesters = NONE;
    this.#onEnded();
  }

  [Symbol.dispose](): void {
    this.end();
  }
}

/** Sections that have not ended, in the order of their start. */
export class OpenSections {
  readonly #sections = new Callbacks<Section>();
  #allEnded: PromiseWithResolvers<void> | null = null;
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

  add(section: Section): void {
    section.onEnded(this.#sections.add(ignore, this.#onEmpty, section));
  }

  untilEmpty(): Promise<void> {
    if (this.isEmpty) return Promise.resolve();
    this.#allEnded ??= Promise.withResolvers();
    return this.#allEnded.promise;
  }
}
