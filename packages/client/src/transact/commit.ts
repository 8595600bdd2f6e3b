import { MARKER_PREFIX, OWN_PREFIX } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { ConclaveError, hasCode } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op } from "../kv/op.ts";
import { PendingReleases } from "../ownership/cleanup.ts";
import { retry } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import type { Session } from "../session/session.ts";
import type { ReadSet, Snapshot } from "./reads.ts";

/** Markers kept for reuse. Count; any further marker is deleted after use. */
const IDLE_MARKERS_MAX = 16;

/**
 * A key private to this client, on its session's lease, that a commit writes together with its other keys. After a lost response, the
 * marker shows whether the commit was applied. The commit is also conditional on the marker being unchanged, so rewriting it ensures that
 * a commit still in flight is never applied (failure mode 7).
 */
interface CommitMarker {
  readonly session: Session;
  readonly leaseId: bigint;
  readonly key: string;
  /** Revision of its last write; 0 while it does not exist. */
  modRevision: number;
}

/** The markers of one client: one for each commit in flight, and some for reuse. */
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
   * Returns a marker after a commit whose outcome is known. After an unknown outcome, the marker is never reused, and stays until its
   * lease ends: deleting it could make the condition of a commit that is still in flight true again.
   */
  giveBack(marker: CommitMarker): void {
    if (this.#idle.length < IDLE_MARKERS_MAX) this.#idle.push(marker);
    else this.#context.shared(PendingReleases).add(marker.session, marker.key, { again: false });
  }
}

/** True if the marker is unchanged since this client last wrote it. */
function markerCondition({ key, modRevision }: CommitMarker): Comparison {
  return compare({ key }).modRevision.eq(modRevision);
}

function markerPut({ key, leaseId }: CommitMarker, nonce: string): Op<unknown> {
  return op.put(key, nonce, { leaseId });
}

/** Whether a commit was applied, and at which revision. `unknown`: the marker expired, or was deleted or overwritten. */
type Settled =
  | { readonly kind: "committed"; readonly revision: number }
  | { readonly kind: "not-committed" }
  | { readonly kind: "unknown" };

/**
 * Determines whether the commit with `nonce` was applied and, if not, ensures that it never will be. Safe to repeat or to arrive late,
 * because it writes only if the marker is unchanged.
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

/** Like {@link settleMarker} but read-only, for a commit that can no longer be in flight. */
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

interface CommitRequest {
  readonly conditions: readonly Comparison[];
  readonly writes: readonly Op<unknown>[];
  readonly reads: ReadSet;
  /** The maximum number of operations, and of conditions. */
  readonly opsMax: number;
}

export type CommitResult =
  | { readonly kind: "committed"; readonly revision: number }
  /** A condition failed. `now` is the current state of the keys that were read, if the commit had room to read them. */
  | { readonly kind: "conflict"; readonly now: Snapshot | null };

/**
 * Applies the writes exactly once if the conditions hold. After a lost response, the marker determines the outcome.
 * @throws ConclaveError TOO_LARGE before anything is sent; with outcome `"unknown"` only if the signal aborted, or the session was lost,
 * before the outcome was known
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

/** Adds to PERMISSION_DENIED that a commit also needs the SDK's own keys. */
export function withOwnKeys(error: unknown): unknown {
  if (!hasCode(error, "PERMISSION_DENIED")) return error;
  const message = `${error.message}: a transaction also needs permission to read and write ${JSON.stringify(OWN_PREFIX)}, within the client's namespace`;
  return new ConclaveError(error.code, error.outcome, message, { cause: error });
}

/** Checks the conditions of a read-only transaction. */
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
    // Without at least one read, etcd does not contact a quorum.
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
    .commitAs("once", { signal, isMovable: true });
  const { succeeded, revision } = done;
  if (succeeded) {
    marker.modRevision = revision;
    markers.giveBack(marker);
    return { kind: "committed", revision };
  }
  const [own, ...fresh] = done.results as [KeyValue | null, ...(readonly KeyValue[])[]];
  // If another client has written or deleted the marker, the next attempt takes a new one.
  if ((own?.modRevision ?? 0) === marker.modRevision) markers.giveBack(marker);
  return { kind: "conflict", now: snapshotOf(reads, refresh, revision, fresh) };
}

/** Handles a commit that was not applied. If the session's lease is gone, the next attempt uses a new session. */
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

/** Whether the session's lease exists. If so, the missing lease is one that the caller passed. */
async function hasLease(
  context: ClientContext,
  marker: CommitMarker,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    await settleMarker(context, marker, "", signal);
    return true;
  } catch (error) {
    if (hasCode(error, "LEASE_NOT_FOUND")) return false;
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

/** The reads that refresh the read set if a condition fails; none if they would not fit into the request. */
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
  // If there are writes, the marker adds one condition and one operation.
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
