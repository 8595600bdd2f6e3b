/**
 * Reuses the nonces of deleted entries on the same session. A server keeps a deleted key in its index until compaction, and
 * etcd scans all of them to find the head of a queue, so a new key for each acquisition would make each one slower than the
 * last.
 */
import type { Prng } from "@conclave/base";
import type { Session } from "../../etcd/session/session.ts";
import { drawNonce } from "../../support/runtime/runtime.ts";

/** Free nonces kept for one session. Count. Further ones are dropped. */
export const FREE_NONCES_MAX = 1_024;

const freeNonces = new WeakMap<Session, string[]>();

/** Returns a nonce that no other entry on this session has. */
export function takeNonce(session: Session, prng: Prng): string {
  return freeNonces.get(session)?.pop() ?? drawNonce(prng);
}

/** Requires: no key with this nonce exists, and no request to create or delete one has an unknown outcome. */
export function returnNonce(session: Session, nonce: string): void {
  const free = freeNonces.get(session);
  if (free === undefined) freeNonces.set(session, [nonce]);
  else if (free.length < FREE_NONCES_MAX) free.push(nonce);
}
