import type { Prng } from "@conclave/base";
import { drawNonce } from "../runtime.ts";
import type { Session } from "../session/session.ts";

/** Free nonces kept for one session. Count. Further ones are dropped. */
export const FREE_NONCES_MAX = 1_024;

/**
 * Reuses the nonces of deleted entries on the same session. A server keeps a deleted key in its index until compaction, and
 * etcd scans all of them to find the head of a queue, so a new key for each acquisition would make each one slower than the
 * last.
 *
 * A nonce is reused only if no request to create or delete its key has an unknown outcome.
 */
export class EntryNonces {
  readonly #prng: Prng;
  readonly #free = new WeakMap<Session, string[]>();

  constructor({ runtime }: { readonly runtime: { readonly prng: Prng } }) {
    this.#prng = runtime.prng;
  }

  /** Returns a nonce that no other entry on this session has. */
  take(session: Session): string {
    return this.#free.get(session)?.pop() ?? drawNonce(this.#prng);
  }

  /** Requires: no key with this nonce exists or can still be created. */
  giveBack(session: Session, nonce: string): void {
    const free = this.#free.get(session);
    if (free === undefined) this.#free.set(session, [nonce]);
    else if (free.length < FREE_NONCES_MAX) free.push(nonce);
  }
}
