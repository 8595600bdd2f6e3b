import { onAbort, pause } from "../abort.ts";
import type { ConclaveError } from "../errors.ts";
import type { DeleteResult } from "../kv/op.ts";
import { Backoff, type Runtime } from "../runtime.ts";
import type { Session } from "../session/session.ts";
import { untilSettled } from "./until-settled.ts";

/** Pauses between attempts to delete a key that could not be deleted, ms. */
const RETRY_MIN_MS = 100;
const RETRY_MAX_MS = 5_000;
/**
 * How long a key is watched that a request may still create, ms. A server's own time limit does not bound that: a request
 * waits in the socket of a stopped member for as long as the member stands still.
 */
export const WATCHED_FOR_MS = 3_600_000;
/** Keys that are watched so. Count. Over: the oldest is watched no more. */
export const WATCHED_KEYS_MAX = 10_000;

type Deleted = Pick<DeleteResult, "revision" | "deleted">;

/** Where the keys are. */
export interface ReleasedKeys {
  /** Deletes a key if it is there, and ours. It is safe to repeat. */
  delete(key: string, signal: AbortSignal): Promise<Deleted>;
  /** Calls back once when the key is written at `startRevision` or later. */
  onWritten(
    key: string,
    startRevision: number,
    onWritten: () => void,
    onFailed: (error: ConclaveError) => void,
  ): { close(): void };
}

export interface ReleaseOptions {
  /** Whether a request that creates the key may still be under way. The key is deleted again whenever one arrives. */
  readonly again: boolean;
  /** Whether there was only one such request: if the key is found, it has arrived. Default false. */
  readonly isOneRequest?: boolean;
  /** The session was lost before all that was over. Default: leave the key to the server, which drops it with its lease. */
  readonly onLost?: () => void;
}

/**
 * Queue entries that nobody owns any more: deleted in the background until that succeeds, or until the session is lost
 * and takes them along. A session that is renewed for others would keep such an entry, and everyone behind it,
 * for ever (failure mode 8).
 */
export class PendingReleases {
  readonly #runtime: Runtime;
  readonly #keys: ReleasedKeys;
  /** Each ends the watching of one key; the oldest first. */
  readonly #watched = new Set<AbortController>();

  constructor(runtime: Runtime, keys: ReleasedKeys) {
    this.#runtime = runtime;
    this.#keys = keys;
  }

  add(session: Pick<Session, "signal">, key: string, options: ReleaseOptions): void {
    this.#clear(session.signal, key, options).catch(() => options.onLost?.());
  }

  async #clear(lost: AbortSignal, key: string, options: ReleaseOptions): Promise<void> {
    const isGoneForGood = ({ deleted }: Deleted): boolean =>
      !options.again || (options.isOneRequest === true && deleted > 0);
    let last = await this.#deleteSurely(lost, key);
    if (isGoneForGood(last)) return;
    using watching = this.#beginWatching(lost);
    while (!isGoneForGood(last) && (await this.#mayBeBack(key, last.revision, watching.signal))) {
      last = await this.#deleteSurely(lost, key);
    }
    lost.throwIfAborted();
  }

  #beginWatching(lost: AbortSignal): { readonly signal: AbortSignal } & Disposable {
    const controller = new AbortController();
    const end = (ended: AbortController): void => {
      this.#watched.delete(ended);
      ended.abort();
    };
    const [oldest] = this.#watched.add(controller);
    if (this.#watched.size > WATCHED_KEYS_MAX) end(oldest!);
    const timer = this.#runtime.clock.setTimer(WATCHED_FOR_MS, () => end(controller));
    const stopListening = onAbort(lost, () => end(controller));
    return {
      signal: controller.signal,
      [Symbol.dispose]: () => {
        timer.cancel();
        stopListening();
        end(controller);
      },
    };
  }

  /** Waits until the key is written after `revision`, or until a watch cannot tell. @returns false if `over` aborts first */
  async #mayBeBack(key: string, revision: number, over: AbortSignal): Promise<boolean> {
    try {
      await untilSettled(over, (resolve, onFailed) => [
        this.#keys.onWritten(key, revision + 1, resolve, onFailed),
      ]);
      return true;
    } catch {
      await pause(this.#runtime.clock, RETRY_MAX_MS, over).catch(() => {});
      return !over.aborted;
    }
  }

  async #deleteSurely(lost: AbortSignal, key: string): Promise<Deleted> {
    const backoff = new Backoff(this.#runtime.prng, RETRY_MIN_MS, RETRY_MAX_MS);
    for (;;) {
      try {
        return await this.#keys.delete(key, lost);
      } catch {
        await pause(this.#runtime.clock, backoff.nextDelayMs(), lost);
      }
    }
  }
}
