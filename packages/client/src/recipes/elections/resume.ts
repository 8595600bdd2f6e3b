import { EXCLUSIVE } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op } from "../../etcd/kv/op.ts";
import { assertHadSpace, isFull } from "../../etcd/session/full-store.ts";
import { Acquisition } from "../../ownership/acquisition/acquisition.ts";
import { entryIdOf } from "../../ownership/acquisition/token.ts";
import { PendingReleases } from "../../ownership/mutex/cleanup.ts";
import type { EntryId } from "../../ownership/mutex/entry.ts";
import { Entry } from "../../ownership/mutex/mutex.ts";
import { viewOfResumedTerm } from "../../ownership/mutex/views-without-read.ts";
import type { Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES, limitsOf } from "../../support/arguments/limits.ts";
import { inDoubt } from "../../support/async/abort.ts";
import { ConclaveError, hasCode } from "../../support/errors/errors.ts";
import { isUncertain } from "../../support/runtime/retry.ts";
import type { ResumeOptions } from "./leader.ts";
import { Term } from "./term.ts";

/**
 * Reattaches the key of a term to a session of this client. It keeps its create revision, and so
 * its fence and its place. A previous holder that is still alive sees the key on another lease, and
 * stops.
 */
export async function resumeTerm(
  context: ClientContext,
  name: string,
  token: string,
  options: ResumeOptions,
): Promise<Term | null> {
  const id = entryIdOf(name, token, "term");
  const limits = limitsOf(options, { ...CALL_RULES, session: 0 } satisfies Rules<ResumeOptions>);
  using limit = new Acquisition(context, "resuming", { names: [name] }, limits);
  const { session, closeOwn } = context.sessions.choose(options.session);
  limit.bindTo(session);
  const takeover: Takeover = { wasUncertain: false };
  try {
    const { signal } = limit;
    const leaseId = await session.open({ signal });
    const taken = await takeOver(context, id, leaseId, takeover, signal);
    if (taken === null) {
      await closeOwn();
      return null;
    }
    const { revision, value } = taken;
    const kind = { code: "LEADERSHIP_LOST", claim: EXCLUSIVE } as const;
    const entry = new Entry(context, { ...kind, names: [name], value, session }, leaseId, id);
    return new Term(entry.grant(viewOfResumedTerm(revision))!, value, closeOwn);
  } catch (error) {
    // A key that may have been reattached to the session, or still may be, would have no leader for
    // as long as the session lives. Once it is gone, a request in flight reattaches nothing.
    if (takeover.wasUncertain) {
      const identity = { createRevision: id.createRevision };
      context.singleton(PendingReleases).add(session, id.key, { again: false, identity });
    }
    const isLeaseGone = hasCode(error, "LEASE_NOT_FOUND");
    if (isLeaseGone) session.onLeaseNotFound();
    const reason = isLeaseGone ? session.internalSignal.reason : error;
    await limit.untilRevoked(closeOwn());
    const thrown = limit.signal.aborted ? limit.signal.reason : reason;
    throw takeover.wasUncertain ? inDoubt(thrown) : thrown;
  }
}

/** A takeover in progress. */
interface Takeover {
  /** Whether a request has an unknown outcome: it may have reattached the key, or still may. */
  wasUncertain: boolean;
}

async function takeOver(
  context: ClientContext,
  { key, createRevision }: EntryId,
  leaseId: bigint,
  takeover: Takeover,
  signal: AbortSignal,
): Promise<{ readonly revision: number; readonly value: Uint8Array } | null> {
  let refusal: unknown = null;
  let wasSilent = false;
  for (;;) {
    const own: KeyValue | null = await context.kv.get(key, { signal });
    if (own?.createRevision !== createRevision) return null;
    const { modRevision, value } = own;
    if (own.leaseId === leaseId) {
      if (takeover.wasUncertain) return { revision: modRevision, value };
      const message = "the term is still held by the session on which it would be resumed";
      throw new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
    }
    if (isFull(refusal)) takeover.wasUncertain = wasSilent; // The key is still on its old lease.
    assertHadSpace(refusal);
    try {
      const { succeeded, revision } = await context
        .txn()
        .if(compare({ key }).modRevision.eq(modRevision))
        .then(op.put(key, value, { leaseId }))
        .commit({ signal });
      if (succeeded) return { revision, value };
    } catch (error) {
      if (!isUncertain(error)) throw error;
      takeover.wasUncertain = true;
      refusal = error;
      wasSilent ||= !isFull(error);
      if (signal.aborted) throw error;
    }
  }
}
