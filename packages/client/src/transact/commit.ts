import { MARKER_PREFIX, OWN_PREFIX } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op } from "../kv/op.ts";
import { PendingReleases } from "../ownership/cleanup.ts";
import { retry } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import type { Session } from "../session/session.ts";
import type { ReadSet, Snapshot } from "./reads.ts";

/** Markers kept for the next commits. Count; beyond it a marker is deleted after use. */
const IDLE_MARKERS_MAX = 16;

/**
 * A key of this client alone, on its session's lease, which a commit writes along with its own keys. If the answer is lost,
 * the marker tells whether the commit took effect; and because the commit also demands that the marker is as it was,
 * writing it makes sure that a commit which is still under way never will (failure mode 7).
 */
interface CommitMarker {
  readonly session: Session;
  readonly leaseId: bigint;
  readonly key: string;
  /** Revision of its last write; 0 while it does not exist. */
  modRevision: number;
}

/** The markers of one client: one for each commit that is under way, and some to use again. */
export class CommitMarkers {
  readonly #context: ClientContext;
  #idle: CommitMarker[] = [];

  constructor(context: ClientContext) {
    this.#context = context;
  }

  async take(signal: AbortSignal): Promise<CommitMarker> {
    const session = this.#context.sessions.usable();
    this.#idle = this.#idle.filter((marker) => marker.session === session);
    const idle = this.#idle.pop();
    if (idle !== undefined) return idle;
    const leaseId = await session.open({ signal });
    const nonce = drawNonce(this.#context.runtime.prng);
    const key = `${MARKER_PREFIX}${leaseId.toString(16)}-${nonce}`;
    return { session, leaseId, key, modRevision: 0 };
  }

  /**
   * After a commit whose end is known. One whose end is not is never used again: it goes with its lease, not before, for if
   * it were absent again a commit that is still under way might find it as it expects it.
   */
  giveBack(marker: CommitMarker): void {
    if (this.#idle.length < IDLE_MARKERS_MAX) this.#idle.push(marker);
    else this.#context.shared(PendingReleases).add(marker.session, marker.key, { again: false });
  }
}

/** Nobody has written the marker since this client did. */
function markerCondition({ key, modRevision }: CommitMarker): Comparison {
  return compare({ key }).modRevision.eq(modRevision);
}

function markerPut({ key, leaseId }: CommitMarker, nonce: string): Op<unknown> {
  return op.put(key, nonce, { leaseId });
}

/** Whether a commit took effect, and where. `unknown`: the marker is gone, with its lease or by someone's hand. */
type Settled =
  | { readonly kind: "committed"; readonly revision: number }
  | { readonly kind: "not-committed" }
  | { readonly kind: "unknown" };

/**
 * Finds out whether the commit with `nonce` took effect, and if not, sees to it that it never does. Safe to repeat, even
 * late: it writes only while the marker is as it was before the commit.
 */
async function settleMarker(
  context: ClientContext,
  marker: CommitMarker,
  nonce: string,
  signal: AbortSignal,
): Promise<Settled> {
  const { succeeded, revision, results } = await context
    .txn()
    .if(markerCondition(marker))
    .then(markerPut(marker, voided(nonce)))
    .else(op.get(marker.key))
    .commitAs("idempotent", { signal });
  if (succeeded) {
    marker.modRevision = revision;
    return { kind: "not-committed" };
  }
  return settledBy(marker, nonce, results[0]);
}

/** The same where nothing can be under way any more, by a look. */
async function readMarker(
  context: ClientContext,
  marker: CommitMarker,
  nonce: string,
  signal: AbortSignal,
): Promise<Settled> {
  const pair = await context.kv.get(marker.key, { signal });
  const isAsBefore = (pair?.modRevision ?? 0) === marker.modRevision;
  return isAsBefore ? { kind: "not-committed" } : settledBy(marker, nonce, pair);
}

function settledBy(marker: CommitMarker, nonce: string, pair: KeyValue | null): Settled {
  const text = pair?.text;
  if (pair === null || (text !== nonce && text !== voided(nonce))) return { kind: "unknown" };
  marker.modRevision = pair.modRevision;
  if (text !== nonce) return { kind: "not-committed" };
  return { kind: "committed", revision: pair.modRevision };
}

const voided = (nonce: string): string => `void ${nonce}`;

/** What is to be committed. */
interface CommitRequest {
  readonly conditions: readonly Comparison[];
  readonly writes: readonly Op<unknown>[];
  readonly reads: ReadSet;
  /** Most operations and conditions. Count. */
  readonly opsMax: number;
}

export type CommitResult =
  | { readonly kind: "committed"; readonly revision: number }
  /** A condition failed. `now`: what was read, as it is now, if it could be asked for along with the commit. */
  | { readonly kind: "conflict"; readonly now: Snapshot | null };

/**
 * Applies the writes if the conditions hold, exactly once: a lost answer is settled by the marker that was written along.
 * @throws ConclaveError TOO_LARGE before anything is sent; with outcome `"unknown"` only if the signal ended it, or the
 *   session was lost, before the end could be learned
 */
export async function commit(
  context: ClientContext,
  markers: CommitMarkers,
  request: CommitRequest,
  signal: AbortSignal,
): Promise<CommitResult> {
  assertFits(request);
  const marker = await markers.take(signal);
  const nonce = drawNonce(context.runtime.prng);
  try {
    return await send(context, markers, marker, nonce, request, signal);
  } catch (error) {
    if (!(error instanceof ConclaveError)) throw error;
    if (error.outcome === "not-applied") {
      return await refused(context, markers, marker, error, signal);
    }
    return await settle(context, markers, marker, nonce, error, signal);
  }
}

/** Of a refused commit: which keys it needs besides those that the caller knows of. */
export function withOwnKeys(error: unknown): unknown {
  if (!(error instanceof ConclaveError) || error.code !== "PERMISSION_DENIED") return error;
  const message = `${error.message}: a transaction also needs permission to read and write ${JSON.stringify(OWN_PREFIX)}, within the client's namespace`;
  return new ConclaveError(error.code, error.outcome, message, { cause: error });
}

/** Checks what a transaction that writes nothing has to check. */
export async function confirm(
  context: ClientContext,
  { conditions, reads, opsMax }: CommitRequest,
  signal: AbortSignal,
): Promise<CommitResult> {
  assertFits({ conditions, reads, opsMax, writes: [] });
  const refresh = refreshOps(reads, opsMax);
  const { succeeded, revision, results } = await context
    .txn()
    .if(...conditions)
    // Some read, for without one etcd does not ask a quorum.
    .then(op.getAll({ key: OWN_PREFIX }, { countOnly: true }))
    .else(...refresh)
    .commitAs("read", { signal });
  if (succeeded) return { kind: "committed", revision };
  return { kind: "conflict", now: snapshotOf(reads, refresh, revision, results) };
}

async function send(
  context: ClientContext,
  markers: CommitMarkers,
  marker: CommitMarker,
  nonce: string,
  { conditions, writes, reads, opsMax }: CommitRequest,
  signal: AbortSignal,
): Promise<CommitResult> {
  const refresh = refreshOps(reads, opsMax - 1);
  const done = await context
    .txn()
    .if(...conditions, markerCondition(marker))
    .then(...writes, markerPut(marker, nonce))
    .else(op.get(marker.key), ...refresh)
    .commit({ signal });
  const { succeeded, revision } = done;
  if (succeeded) {
    marker.modRevision = revision;
    markers.giveBack(marker);
    return { kind: "committed", revision };
  }
  const [own, ...fresh] = done.results as [KeyValue | null, ...(readonly KeyValue[])[]];
  // Otherwise somebody else has written or deleted it: the next attempt takes another.
  if ((own?.modRevision ?? 0) === marker.modRevision) markers.giveBack(marker);
  return { kind: "conflict", now: snapshotOf(reads, refresh, revision, fresh) };
}

/** The server did nothing. If that is because the session's lease is gone, the next attempt gets another session. */
async function refused(
  context: ClientContext,
  markers: CommitMarkers,
  marker: CommitMarker,
  error: ConclaveError,
  signal: AbortSignal,
): Promise<CommitResult> {
  if (error.code !== "LEASE_NOT_FOUND" || (await hasLease(context, marker, signal))) {
    markers.giveBack(marker);
    throw error;
  }
  marker.session.onLeaseNotFound();
  return { kind: "conflict", now: null };
}

/** Whether it is one of the caller's own leases that is gone. */
async function hasLease(
  context: ClientContext,
  marker: CommitMarker,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    await settleMarker(context, marker, "", signal);
    return true;
  } catch (error) {
    if (error instanceof ConclaveError && error.code === "LEASE_NOT_FOUND") return false;
    throw error;
  }
}

async function settle(
  context: ClientContext,
  markers: CommitMarkers,
  marker: CommitMarker,
  nonce: string,
  uncertain: ConclaveError,
  signal: AbortSignal,
): Promise<CommitResult> {
  // A full store has answered: no commit is in flight, and the marker cannot be written.
  const isFull = uncertain.code === "NO_SPACE";
  const check = isFull ? readMarker : settleMarker;
  const settled = await retry<Settled>(
    context.runtime,
    { signal, retryIf: () => true },
    async () =>
      marker.session.state === "lost" ? { kind: "unknown" } : check(context, marker, nonce, signal),
  ).catch((): Settled => ({ kind: "unknown" }));
  if (settled.kind === "unknown") throw uncertain;
  markers.giveBack(marker);
  if (settled.kind === "committed") return settled;
  if (!isFull) return { kind: "conflict", now: null };
  throw new ConclaveError("NO_SPACE", "not-applied", uncertain.message, { cause: uncertain });
}

/** Reading everything again, for the case that a condition fails; nothing if that is too much to ask along. */
function refreshOps(reads: ReadSet, opsMax: number): readonly Op<readonly KeyValue[]>[] {
  const ops = reads.refresh();
  return ops.length <= opsMax ? ops : [];
}

function snapshotOf(
  reads: ReadSet,
  refresh: readonly Op<readonly KeyValue[]>[],
  revision: number,
  results: readonly (readonly KeyValue[])[],
): Snapshot | null {
  return refresh.length === 0 ? null : reads.refreshed(revision, results);
}

function assertFits({ conditions, writes, opsMax }: CommitRequest): void {
  // One more of each is the marker's, if there are writes.
  const own = writes.length > 0 ? 1 : 0;
  for (const [what, count] of [
    ["conditions", conditions.length + own],
    ["operations", writes.length + own],
  ] as const) {
    if (count <= opsMax) continue;
    const message = `the transaction needs ${count} ${what}, but the server accepts at most ${opsMax}`;
    throw new ConclaveError("TOO_LARGE", "not-applied", message);
  }
}
