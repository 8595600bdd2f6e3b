/**
 * Background deletion of keys that nothing owns any more. A session that is renewed for other holds
 * would keep such a key, and block every waiter behind it, for ever (failure mode 8).
 */
import { KV } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import type { Bytes } from "../../etcd/kv/keys.ts";
import { type DeleteResult, op } from "../../etcd/kv/op.ts";
import type { Session } from "../../etcd/session/session.ts";
import type { Effect } from "../../etcd/transport/status-errors.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { untilFirst } from "../../etcd/watch/until-event.ts";
import { pause } from "../../support/async/abort.ts";
import { hasCode } from "../../support/errors/errors.ts";
import {
  BACKGROUND_DELAY,
  FOREGROUND_DELAY,
  isKind,
  isUncertain,
  retry,
} from "../../support/runtime/retry.ts";
import type { DelayKey } from "./entry.ts";

/**
 * How long a key is watched that a delayed request may still create, ms. The server's own timeout
 * does not bound this: a request waits in the socket of a stopped member for as long as that member
 * is stopped.
 */
export const WATCHED_FOR_MS = 3_600_000;
/** Keys watched at a time. Count. Beyond it, the oldest watch ends. */
export const WATCHED_KEYS_MAX = 10_000;
/**
 * How long the deletion of a lost session's entry is retried, ms. After that it is left to expire
 * with its lease.
 */
const LOST_FOR_MS = 60_000;

/**
 * The part of its TTL for which a session is still renewed while a deletion is refused. The
 * credentials may be renewed meanwhile.
 */
const REFUSED_PART = 1 / 3;
/**
 * The same for other failures, ms. A few leader changes can fail deletions for longer than a TTL
 * while renewals succeed.
 */
const FAILING_FOR_MS = 60_000;

type KeySession = Pick<Session, "internalSignal" | "ttlMs" | "stopRenewing">;
type Deleted = Pick<DeleteResult, "revision" | "deleted">;
const NOTHING: Deleted = { revision: 0, deleted: 0 };

/**
 * Tells the key that is meant from a later one with the same name, and from the same one after it
 * has passed to another holder.
 */
export type KeyIdentity = Pick<KeyValue, "leaseId"> | Pick<KeyValue, "createRevision">;

/** Deletes a key if it has this identity. Safe to repeat. */
export async function deleteIfSame(
  context: ClientContext,
  key: Bytes,
  identity: KeyIdentity,
  limits: CallLimits,
  effect: Effect = "idempotent",
): Promise<Deleted> {
  const { leaseId, createRevision } = compare({ key });
  const isSame =
    "createRevision" in identity
      ? createRevision.eq(identity.createRevision)
      : leaseId.eq(identity.leaseId);
  const txn = context.txn().if(isSame).then(op.delete(key));
  const { succeeded, revision } = await txn.commitAs(effect, limits);
  return { revision, deleted: Number(succeeded) };
}

export interface ReleaseOptions {
  /** Without it, the key is deleted unconditionally, so its name must never be used again. */
  readonly identity?: KeyIdentity | undefined;
  /**
   * Whether a request that creates the key may still be in flight. The key is deleted again
   * whenever one arrives.
   */
  readonly again: boolean;
  /**
   * That request, if there was only one and it is not cancelled. Its outcome, or finding the key,
   * proves that it has arrived.
   */
  readonly inFlight?: Promise<unknown> | null;
  /** Called if the session is lost first. Default: the key expires with its lease. */
  readonly onLost?: () => void;
}

/**
 * If a deletion keeps failing while renewals succeed, only the expiry of the lease can free the
 * key.
 */
export function onReleaseFailed(session: KeySession, error: unknown, failingForMs: number): void {
  const limitMs = isKind(error, "outage", "fault") ? FAILING_FOR_MS : session.ttlMs * REFUSED_PART;
  if (failingForMs >= limitMs) session.stopRenewing(error);
}

/** On a slow link, only the response is late, and a new session would repeat the downloads. */
export function isBehindDownloads({ transport }: ClientContext, error: unknown): boolean {
  return hasCode(error, "TIMEOUT") && transport.members?.isDownloading() === true;
}

interface PendingRelease {
  readonly identity: KeyIdentity | undefined;
  readonly done: Promise<void>;
}

/**
 * Deletes keys in the background, until that succeeds or their session is lost. If it keeps
 * failing, the session is given up.
 */
export class PendingReleases {
  readonly #context: ClientContext;
  /** Each ends the watch on one key. Oldest first. */
  readonly #watched = new Set<AbortController>();
  readonly #pending = new Map<string, PendingRelease>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  add(session: KeySession, key: string, options: ReleaseOptions): void {
    const cleared = this.#clear(session, key, options).catch(() => options.onLost?.());
    const forget = (): void => {
      if (this.#pending.get(key) === pending) this.#pending.delete(key);
    };
    const pending = { identity: options.identity, done: cleared.finally(forget) };
    this.#pending.set(key, pending);
  }

  /** Resolves when the keys are gone for good, or their session is lost. */
  async untilCleared(keys: readonly string[]): Promise<void> {
    for (const key of keys) await this.#pending.get(key)?.done;
  }

  /** Whether the pair is being deleted. */
  has(pair: KeyValue): boolean {
    const identity = this.#pending.get(pair.keyText)?.identity;
    if (identity === undefined) return this.#pending.has(pair.keyText);
    if ("createRevision" in identity) return pair.createRevision === identity.createRevision;
    return pair.leaseId === identity.leaseId;
  }

  /** The keys below `prefix` that are being deleted, or will be if they appear. */
  keysBelow(prefix: string): string[] {
    return [...this.#pending.keys()].filter((key) => key.startsWith(prefix));
  }

  async #clear(session: KeySession, key: string, options: ReleaseOptions): Promise<void> {
    const { again, inFlight, identity } = options;
    const watching = new AbortController();
    let outcome = "unknown" as "unknown" | "applied" | "refused";
    const onAnswered = (error?: unknown): void => {
      if (isUncertain(error)) return;
      outcome = error === undefined ? "applied" : "refused";
      watching.abort();
    };
    inFlight?.then(() => onAnswered(), onAnswered);
    const isGoneForGood = ({ deleted }: Deleted): boolean =>
      !again || outcome === "refused" || (inFlight != null && deleted > 0);
    // A user who may not create the key may not delete it either.
    const attempt = async () =>
      outcome === "refused" ? NOTHING : await this.#delete(key, identity, session.internalSignal);
    let last = await this.#persist(session, attempt);
    if (isGoneForGood(last)) return;
    const [oldest] = this.#watched.add(watching);
    if (this.#watched.size > WATCHED_KEYS_MAX && this.#watched.delete(oldest!)) oldest!.abort();
    try {
      const limits = { signal: session.internalSignal, timeoutMs: WATCHED_FOR_MS };
      using over = this.#context.limit("watching", limits);
      over.alsoEndWith(watching.signal);
      while (!isGoneForGood(last) && (await this.#mayBeBack(key, last.revision, over.signal))) {
        last = await this.#persist(session, attempt);
      }
    } finally {
      this.#watched.delete(watching);
    }
    if (outcome === "applied" && !isGoneForGood(last)) await this.#persist(session, attempt);
    session.internalSignal.throwIfAborted();
  }

  async #delete(
    key: string,
    identity: KeyIdentity | undefined,
    signal: AbortSignal,
  ): Promise<Deleted> {
    const limits = { signal, isReroutable: true, hasPriority: true };
    if (identity !== undefined) return deleteIfSame(this.#context, key, identity, limits, "once");
    const { namespace, transport } = this.#context;
    const request = { key: namespace.keyOf(key) };
    const { header, deleted } = await transport.call(KV.DeleteRange, request, "once", limits);
    return { revision: header?.revision ?? 0, deleted };
  }

  /** Retries a deletion until it succeeds or the session is lost. */
  #persist(session: KeySession, remove: () => Promise<Deleted>): Promise<Deleted> {
    const { runtime } = this.#context;
    let failingSinceMs: number | undefined;
    const retryIf = (error: unknown): boolean => {
      if (isBehindDownloads(this.#context, error)) failingSinceMs = undefined;
      failingSinceMs ??= runtime.clock.nowMs();
      onReleaseFailed(session, error, runtime.clock.nowMs() - failingSinceMs);
      return true;
    };
    // The caller of `release` waits for the first attempts, and a proxy can send several in a row
    // to a hung member.
    const delay = { ...BACKGROUND_DELAY, minMs: FOREGROUND_DELAY.minMs };
    return retry(runtime, { signal: session.internalSignal, retryIf, delay }, remove);
  }

  /**
   * Waits until the key is written after `revision`; polls if it cannot be watched.
   * @returns false if `over` aborts first
   */
  async #mayBeBack(key: string, revision: number, over: AbortSignal): Promise<boolean> {
    const poll = () => pause(this.#context.runtime.clock, BACKGROUND_DELAY.maxMs, over);
    const written = untilFirst(this.#context, "put", { key }, revision + 1, over);
    await written.catch(poll).catch(() => {});
    return !over.aborted;
  }
}

/** The session and the lease of a key that a request has created, or may have. */
export interface KeyOwner {
  readonly session: Session;
  readonly leaseId: bigint;
  readonly delayKeys?: readonly DelayKey[];
  /**
   * Whether a request has an unknown outcome. It may still be in flight, and create the keys again
   * after they are deleted.
   */
  readonly wasUncertain: boolean;
}

/**
 * Deletes an abandoned queue entry in the background, even after its session is lost. The lease can
 * outlive the session by a long time: a server that restarts gives every lease its full TTL again,
 * and a new request would wait behind the old entry.
 */
export function discardEntry(
  context: ClientContext,
  { session, leaseId, delayKeys, wasUncertain }: KeyOwner,
  key: string,
  options: ReleaseOptions = { again: wasUncertain },
): void {
  const { runtime, closed: signal } = context;
  // The lease spares a term that another process has resumed, which keeps its key.
  const identity = { leaseId: delayKeys?.find((it) => it.key === key)?.leaseId ?? leaseId };
  // After a loss, a delay key has to stay, so only a key on the session's lease is deleted.
  const remove = () =>
    deleteIfSame(context, key, { leaseId }, { signal, hasPriority: true }, "once");
  const onLost = (): void => {
    const deadlineMs = runtime.clock.nowMs() + LOST_FOR_MS;
    const plan = { signal, retryIf: () => true, deadlineMs };
    retry(runtime, plan, remove).catch(() => {});
  };
  context.singleton(PendingReleases).add(session, key, { identity, ...options, onLost });
}
