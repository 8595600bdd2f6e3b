/**
 * A release passes the calls that wait in a burst. A transaction among them that the hold guards
 * would then find its condition false, although it was started first. The release waits for those.
 */
import { byteStringOf } from "@conclave/base";
import type { TxnRequestInit } from "@conclave/wire";

/** The unfinished transactions that were started in a burst, by the keys that they compare. */
export class GuardedTxns {
  /** Resolves when the transactions that compare the key have ended. Never rejects. */
  readonly #ends = new Map<string, Promise<void>>();

  add(request: TxnRequestInit, call: Promise<unknown>): void {
    for (const key of new Set(comparedKeysOf(request))) {
      const ended: Promise<void> = Promise.allSettled([this.#ends.get(key), call]).then(() => {
        if (this.#ends.get(key) === ended) this.#ends.delete(key);
      });
      this.#ends.set(key, ended);
    }
  }

  /**
   * Waits for the transactions that compare `key` now, and not for later ones. Never rejects.
   * @returns null if there are none
   */
  untilEnded(key: Uint8Array): Promise<void> | null {
    return this.#ends.size === 0 ? null : (this.#ends.get(byteStringOf(key)) ?? null);
  }

  /**
   * Waits for the transactions that compare a key which `release` deletes. Never rejects.
   * @returns null if there are none
   */
  untilEndedFor(release: TxnRequestInit): Promise<unknown> | null {
    if (this.#ends.size === 0) return null;
    const ends = [...deletedKeysOf(release)].flatMap((key) => this.untilEnded(key) ?? []);
    return ends.length === 0 ? null : Promise.all(ends);
  }
}

function* comparedKeysOf({
  compare = [],
  success = [],
  failure = [],
}: TxnRequestInit): Generator<string> {
  for (const { key } of compare) if (key) yield byteStringOf(key);
  for (const { requestTxn } of [...success, ...failure]) {
    if (requestTxn) yield* comparedKeysOf(requestTxn);
  }
}

function* deletedKeysOf({ success = [], failure = [] }: TxnRequestInit): Generator<Uint8Array> {
  for (const { requestDeleteRange, requestTxn } of [...success, ...failure]) {
    if (requestDeleteRange?.key) yield requestDeleteRange.key;
    if (requestTxn) yield* deletedKeysOf(requestTxn);
  }
}
