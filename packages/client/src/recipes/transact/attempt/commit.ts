import { MARKER_PREFIX, NO_AUTHENTICATION, OWN_PREFIX } from "@conclave/wire";
import type { ClientContext } from "../../../etcd/context.ts";
import { type Comparison, compare } from "../../../etcd/kv/compare.ts";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import { type Op, op, type RangeResult } from "../../../etcd/kv/op.ts";
import { assertHadSpace, isFull } from "../../../etcd/session/full-store.ts";
import type { Session } from "../../../etcd/session/session.ts";
import { PendingReleases } from "../../../ownership/mutex/cleanup.ts";
import { ConclaveError, hasCode } from "../../../support/errors/errors.ts";
import { BACKGROUND_DELAY, retry } from "../../../support/runtime/retry.ts";
import { drawNonce } from "../../../support/runtime/runtime.ts";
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
  /** Whether it has cancelled a commit. That commit may require it to be absent, so it is never deleted before its lease ends. */
  isPinned: boolean;
}

/** The markers of one client: one for each commit in flight, and some for reuse. */
class CommitMarkers {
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
    const leaseId = await session.openInternal(signal);
    const nonce = drawNonce(this.#context.runtime.prng);
    const key = `${MARKER_PREFIX}${leaseId.toString(16)}-${nonce}`;
    return { session, leaseId, key, modRevision: 0, isPinned: false };
  }

  /** Returns a marker after a commit whose outcome is known. Any other marker stays until its lease ends. */
  giveBack(marker: CommitMarker): void {
    if (this.#idle.length < IDLE_MARKERS_MAX) this.#idle.push(marker);
    else if (!marker.isPinned)
      this.#context.singleton(PendingReleases).add(marker.session, marker.key, { again: false });
  }
}

/** Whether a commit was applied, and at which revision. `unknown`: the marker expired, or was deleted or overwritten. */
type Settled =
  | { readonly kind: "committed"; readonly revision: number }
  | { readonly kind: "not-committed" }
  | { readonly kind: "unknown" };

const voided = (nonce: string): string => `void ${nonce}`;

export interface CommitRequest {
  readonly conditions: readonly Comparison[];
  readonly writes: readonly Op<unknown>[];
  readonly reads: ReadSet;
  /** The maximum number of operations, and of conditions. */
  readonly opsMax: number;
  readonly listener?: CommitListener | undefined;
}

/** Follows the periods in which the writes may take effect. */
export interface CommitListener {
  /** Called before the commit is sent. If it declines, the attempt ends as a conflict. */
  maybeStart(): boolean;
  onNotApplied(): void;
}

/** A further condition of a commit, and a read that runs if any condition fails. */
export interface CommitCheck {
  readonly condition: Comparison;
  readonly read: Op<RangeResult>;
}

export type CommitResult =
  | { readonly kind: "committed"; readonly revision: number }
  /** A condition failed. `now` is the current state of the keys that were read, if the commit had room to read them. */
  | {
      readonly kind: "conflict";
      readonly now: Snapshot | null;
      /** The result of {@link CommitCheck.read}, if it has run. */
      readonly checked?: RangeResult | undefined;
    };

/**
 * Applies the writes exactly once if the conditions hold. After a lost response, the marker determines the outcome.
 * @throws ConclaveError TOO_LARGE before anything is sent; with outcome `"unknown"` only if the signal aborted, or the session was lost,
 * before the outcome was known
 */
export async function commit(
  context: ClientContext,
  request: CommitRequest,
  signal: AbortSignal,
  check?: CommitCheck,
): Promise<CommitResult> {
  assertFits(request, check);
  const markers = context.singleton(CommitMarkers);
  const marker = await markers.take(signal);
  if (request.listener?.maybeStart() === false) {
    markers.giveBack(marker);
    return { kind: "conflict", now: null };
  }
  const marked = new MarkedCommit(context, marker, signal);
  let result: CommitResult;
  try {
    result = await marked.send(request, check);
  } catch (error) {
    if (!(error instanceof ConclaveError)) throw error;
    result = await (error.outcome === "unknown" ? marked.settle(error) : marked.onRefused(error));
  }
  if (result.kind === "conflict") request.listener?.onNotApplied();
  return result;
}

/** Adds to PERMISSION_DENIED that a commit also needs the SDK's own keys. */
export function withOwnKeys(error: unknown): unknown {
  if (!hasCode(error, "PERMISSION_DENIED") || error.message.includes(NO_AUTHENTICATION))
    return error;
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
  return { kind: "conflict", now: reads.refreshed(revision, results) };
}

/** One commit that writes a nonce to its marker. */
class MarkedCommit {
  readonly #context: ClientContext;
  readonly #marker: CommitMarker;
  readonly #signal: AbortSignal;
  readonly #nonce: string;

  constructor(context: ClientContext, marker: CommitMarker, signal: AbortSignal) {
    this.#context = context;
    this.#marker = marker;
    this.#signal = signal;
    this.#nonce = drawNonce(context.runtime.prng);
  }

  async send(request: CommitRequest, check: CommitCheck | undefined): Promise<CommitResult> {
    const { writes, reads, opsMax } = request;
    const marker = this.#marker;
    const conditions = check ? [...request.conditions, check.condition] : request.conditions;
    const checks = check ? [check.read] : [];
    const refresh = refreshOps(reads, opsMax - 1 - checks.length);
    const { succeeded, revision, results } = await this.#marking(this.#nonce, conditions, writes)
      .else(op.get(marker.key), ...refresh, ...checks)
      .commitAs("once", { signal: this.#signal, isReroutable: true });
    if (succeeded) {
      marker.modRevision = revision;
      this.#giveBack();
      return { kind: "committed", revision };
    }
    const [own, ...fresh] = results;
    const checked = check && fresh.pop();
    // If another client has written or deleted the marker, the next attempt takes a new one.
    if ((own?.modRevision ?? 0) === marker.modRevision) this.#giveBack();
    return { kind: "conflict", now: reads.refreshed(revision, fresh), checked };
  }

  /** Handles a commit that was not applied. If the session's lease is gone, the next attempt uses a new session. */
  async onRefused(error: ConclaveError): Promise<CommitResult> {
    if (error.code !== "LEASE_NOT_FOUND" || (await this.#hasLease())) {
      this.#giveBack();
      throw error;
    }
    this.#marker.session.onLeaseNotFound();
    return { kind: "conflict", now: null };
  }

  /** Handles a commit with an unknown outcome. */
  async settle(uncertain: ConclaveError): Promise<CommitResult> {
    const check = async (): Promise<Settled> => {
      if (this.#marker.session.state === "lost") return { kind: "unknown" };
      // A full store has answered: no commit is in flight, and the marker cannot be written.
      return isFull(uncertain) ? this.#read() : this.#void(this.#nonce);
    };
    const plan = { signal: this.#signal, retryIf: () => true };
    const settled = await retry(this.#context.runtime, plan, check).catch(() => null);
    if (settled === null) this.#recoverMarker().catch(() => {});
    if (settled === null || settled.kind === "unknown") throw uncertain;
    this.#marker.isPinned ||= settled.kind === "not-committed";
    this.#giveBack();
    if (settled.kind === "committed") return settled;
    assertHadSpace(uncertain);
    return { kind: "conflict", now: null };
  }

  /** Settles a commit whose caller has given up. Otherwise each such call would leave a key for the rest of the session. */
  async #recoverMarker(): Promise<void> {
    const signal = this.#marker.session.internalSignal;
    const plan = { signal, delay: BACKGROUND_DELAY };
    const { kind } = await retry(this.#context.runtime, plan, () =>
      this.#void(this.#nonce, signal),
    );
    if (kind !== "unknown") this.#giveBack();
  }

  /** A transaction that writes `text` to the marker, if that is unchanged since this client last wrote it. */
  #marking(text: string, conditions: readonly Comparison[], writes: readonly Op<unknown>[]) {
    const { key, leaseId, modRevision } = this.#marker;
    return this.#context
      .txn()
      .if(...conditions, compare({ key }).modRevision.eq(modRevision))
      .then(...writes, op.put(key, text, { leaseId }));
  }

  /**
   * Determines whether the commit with `nonce` was applied and, if not, ensures that it never will be. Safe to repeat or to arrive late,
   * because it writes only if the marker is unchanged.
   */
  async #void(nonce: string, signal: AbortSignal = this.#signal): Promise<Settled> {
    const { succeeded, revision, results } = await this.#marking(voided(nonce), [], [])
      .else(op.get(this.#marker.key))
      .commitAs("idempotent", { signal });
    if (!succeeded) return this.#settledBy(nonce, results[0]);
    this.#marker.modRevision = revision;
    return { kind: "not-committed" };
  }

  /** Like {@link #void} but read-only, for a commit that can no longer be in flight. */
  async #read(): Promise<Settled> {
    const pair = await this.#context.kv.get(this.#marker.key, { signal: this.#signal });
    const isAsBefore = (pair?.modRevision ?? 0) === this.#marker.modRevision;
    return isAsBefore ? { kind: "not-committed" } : this.#settledBy(this.#nonce, pair);
  }

  #settledBy(nonce: string, pair: KeyValue | null): Settled {
    const text = pair?.text;
    if (pair === null || (text !== nonce && text !== voided(nonce))) return { kind: "unknown" };
    this.#marker.modRevision = pair.modRevision;
    if (text !== nonce) return { kind: "not-committed" };
    return { kind: "committed", revision: pair.modRevision };
  }

  /** Whether the session's lease exists. If so, the missing lease is one that the caller passed. */
  async #hasLease(): Promise<boolean> {
    try {
      await this.#void("");
      return true;
    } catch (error) {
      if (hasCode(error, "LEASE_NOT_FOUND")) return false;
      throw error;
    }
  }

  #giveBack(): void {
    this.#context.singleton(CommitMarkers).giveBack(this.#marker);
  }
}

/** The reads that refresh the read set if a condition fails; none if they would not fit into the request. */
function refreshOps(reads: ReadSet, opsMax: number): readonly Op<RangeResult>[] {
  const ops = reads.refresh();
  return ops.length <= opsMax ? ops : [];
}

/** Each key that was read from a prefix needs a condition. */
const PREFIX_ADVICE =
  ". To limit the number of keys below a prefix, have all writers take a lock, and call kv.count under it";

/** @throws ConclaveError TOO_LARGE */
export function assertFits(
  { conditions, writes, opsMax }: CommitRequest,
  check?: CommitCheck,
): void {
  // If there are writes, the marker adds one condition and one operation.
  const own = writes.length > 0 ? 1 : 0;
  const counts = {
    conditions: conditions.length + own + (check ? 1 : 0),
    operations: writes.length + own,
  };
  for (const [what, count] of Object.entries(counts)) {
    if (count <= opsMax) continue;
    const message =
      `the transaction needs ${count} ${what}, but opsMax is ${opsMax}; ` +
      "use fewer keys, or raise that option up to the servers' --max-txn-ops" +
      (what === "conditions" ? PREFIX_ADVICE : "");
    throw new ConclaveError("TOO_LARGE", "not-applied", message);
  }
}
