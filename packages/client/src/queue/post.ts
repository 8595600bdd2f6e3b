import { hostname } from "node:os";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import { drawNonce } from "../runtime.ts";
import type { Session } from "../session/session.ts";
import type { QueueKeys } from "./format.ts";

/**
 * A worker's place: a key on its session's lease. Whatever the worker writes demands that it is there, and whoever finds it
 * gone gives its jobs to others. Once gone it never comes back, for its name is used once.
 */
export interface Post {
  readonly name: string;
  readonly session: Session;
  readonly key: string;
  readonly createRevision: number;
  /** True while it is there. */
  readonly guard: Comparison;
}

export async function takePost(
  context: ClientContext,
  keys: QueueKeys,
  since: string,
  signal: AbortSignal,
): Promise<Post> {
  const { sessions, runtime } = context;
  const session = sessions.usable();
  const leaseId = await session.open({ signal });
  const name = `${leaseId.toString(16)}-${drawNonce(runtime.prng)}`;
  const key = keys.of(`worker/${name}`);
  const value = JSON.stringify({ host: hostname(), pid: process.pid, since });
  const guard = compare({ key });
  try {
    const { succeeded, revision, results } = await context
      .txn()
      .if(guard.absent())
      .then(op.put(key, value, { leaseId }))
      .else(op.get(key))
      .commitAs("idempotent", { signal });
    const createRevision = succeeded ? revision : (results[0]?.createRevision ?? revision);
    return { name, session, key, createRevision, guard: guard.createRevision.eq(createRevision) };
  } catch (error) {
    if (error instanceof ConclaveError && error.code === "LEASE_NOT_FOUND") {
      session.onLeaseNotFound();
    }
    throw error;
  }
}
