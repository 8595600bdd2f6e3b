/**
 * The protocol of every lock and election: create an entry, wait, confirm the grant, release.
 * Everything outside this folder is a layer around it.
 *
 * Why two conflicting claims are never held at once:
 * 1. An entry has one key in the queue of each of its names, and one transaction creates them all.
 *    Create revisions therefore put the entries in the same order in every queue, and no entry can
 *    get ahead of one that exists.
 * 2. Only {@link grantIfUnblocked} grants. It needs a {@link View} that shows, at one revision, the
 *    entry's own keys and every earlier entry, none of which conflicts with it. By 1, that stays
 *    true until one of its keys is deleted.
 * 3. Of two conflicting entries, the later one is thus granted only after the earlier one is gone,
 *    and its fence is greater. Within one client, an entry that was handed over counts as gone.
 * 4. A hold ends before its keys are deleted: the holder releases them itself, or its session ends
 *    by the local clock before the lease can expire (`etcd/session/validity.ts`). A holder that
 *    is paused, or whose key someone else deletes, notices that only afterwards. So the server
 *    checks the keys with each guarded write (`entryGuards`), and other resources need the fence.
 * 5. Every request is safe to repeat, and to arrive late. The keys contain a nonce, a creation
 *    requires that they are absent, and a deletion that they have their create revision. A late
 *    creation can only add an entry that nobody holds. `cleanup.ts` deletes that if it is on the
 *    creator's lease, and its nonce is never used again. So no deletion reaches a later entry with
 *    the same keys.
 * 6. A waiter whose time is up sends one transaction that either keeps its entry or deletes it
 *    ({@link Entry.leave}). If it keeps the entry, it has found the entry's own keys and reads
 *    every earlier entry, so its response is a view as in 2. Nothing else grants the entry after
 *    that request, which may have deleted it. Without a response, the entry is discarded.
 * 7. A timed lock is an entry that is granted as in 2, after a wait or by a creation that requires
 *    empty queues. Its keys then move to a lease of their own, and to another at each extension.
 *    A move keeps their create revision, and so their place, and requires that they are still on
 *    the waiter's session or unchanged since they were read. So it revives no deleted key, and
 *    takes none back from a thief. For 4, its time counts from before the lease was requested.
 * 8. A thief creates an ordinary entry, and is granted as in 2. Before that, it overwrites earlier
 *    entries with a mark on its own lease, and deletes them. The mark requires their create
 *    revision, and each deletion requires that or the mark, also in the cleanup of a cancelled
 *    theft. It thus ends only entries that were ahead of its own. For these, it is the "someone
 *    else" of 4: a victim may work on, or even begin, until it notices, but has the lower fence.
 *
 * `entry-requests.ts` and `leave.ts` make views from reads, and `views-without-read.ts` makes all
 * others, each with its proof. A "failure mode" is the test with that number in
 * test/contract/client/failure-modes.
 */
import { assert, bytesOf } from "@conclave/base";
import type { Claim } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import type { Comparison } from "../../etcd/kv/compare.ts";
import type { Bytes } from "../../etcd/kv/keys.ts";
import type { Session } from "../../etcd/session/session.ts";
import { Patience } from "../../etcd/transport/patience.ts";
import { onFirst, untilEvent } from "../../etcd/watch/until-event.ts";
import type { CallBounds } from "../../support/arguments/limits.ts";
import { LockLostError } from "../../support/errors/errors.ts";
import { isUncertain, retry } from "../../support/runtime/retry.ts";
import { discardEntry } from "./cleanup.ts";
import { abandon, type Creation, errorToThrow, recoverCreation, sendCreation } from "./creation.ts";
import {
  type DelayKey,
  type EntryId,
  type EntryOptions,
  entryKey,
  type ReleaseResult,
  type StoredEntry,
} from "./entry.ts";
import { returnNonce, takeNonce } from "./entry-nonces.ts";
import { type Created, EntryRequests } from "./entry-requests.ts";
import { type LeaveOptions, type LeaveResult, leaveUnlessFirst } from "./leave.ts";
import { assertAgreement, decidingCount, obstacles, type View } from "./order.ts";

/**
 * The proof that an entry was granted at `revision`. A hold cannot be made without one. `unit` is a
 * brand, so that no other object passes for a grant.
 */
export type Grant<Of = Entry> = Readonly<{ entry: Of; revision: number; unit: "Grant" }>;

/** What can be granted: an {@link Entry}, or the key of a timed lock, which has no session. */
export type Grantable = Pick<Entry, "names" | "claim" | "keys" | "createRevision">;

/**
 * Another way to wait while `view` shows an obstacle. Returns null if it does not apply. Otherwise
 * it resolves with a view that it has proved without a read, or with null when the queues should be
 * read again.
 */
export type Shortcut = (view: View, signal: AbortSignal) => Promise<View | null> | null;

/**
 * Ends a wait whose time is up through {@link Entry.leave}. Returns null if the wait has ended for
 * another reason. Never rejects.
 */
export type LastAttempt = (view: View | null) => Promise<Grant | null> | null;

/** How an entry waits. */
export interface WaitOptions {
  readonly shortcut?: Shortcut | undefined;
  /** The view to start from; null to start with a read. Default: that of the creation. */
  readonly first?: View | null;
  readonly lastAttempt?: LastAttempt | undefined;
}

/** The limit of a read that returns every entry. */
const WHOLE_QUEUE = 0;
/** Takes the place of a finished request, whose response may contain a whole queue. */
const ANSWERED = Promise.resolve();
const NO_DELAY_KEYS: readonly DelayKey[] = [];

/**
 * Grants the entry if the view shows that no earlier entry conflicts with it.
 * Requires: its keys existed at the view's revision.
 */
export function grantIfUnblocked<Of extends Grantable>(entry: Of, view: View): Grant<Of> | null {
  assert(entry.createRevision > 0, "only an entry that exists is granted");
  assert(view.queues.length === entry.names.length, "a view shows every queue of its entry");
  for (const { ahead, isWhole } of view.queues) {
    if (!isWhole || obstacles(entry.claim, ahead).length > 0) return null;
  }
  return { entry, revision: view.revision, unit: "Grant" };
}

/**
 * A request's keys in the queues of its names. After a method has thrown, they are gone or will be
 * deleted.
 */
export class Entry implements StoredEntry, Creation {
  readonly context: ClientContext;
  readonly code: EntryOptions["code"];
  readonly names: readonly string[];
  readonly claim: Claim;
  readonly value: Bytes;
  readonly delayKeys: readonly DelayKey[];
  readonly waitsOutOutages: boolean;
  readonly session: Session;
  readonly leaseId: bigint;
  /** One in each queue, in the order of `names`. */
  readonly keys: readonly string[];
  /** See {@link Creation} for these two. */
  wasUncertain = false;
  inFlight: Promise<unknown> | null = null;
  /** Whether {@link leave} has found its keys gone for good. */
  hasLeft = false;
  readonly #requests: EntryRequests;
  /** Part of each key; null if it must not be reused. */
  #nonce: string | null = null;
  #createRevision = 0;
  #view: View | null = null;
  /** Whether its claim is known to agree with the earlier ones. */
  #hasAgreed = false;
  #isDiscarded = false;

  /** @param existing a key that has been reattached to this lease, and need not be created */
  constructor(context: ClientContext, options: EntryOptions, leaseId: bigint, existing?: EntryId) {
    const { names, session, mark, suffix = "" } = options;
    this.context = context;
    this.code = options.code;
    this.names = names;
    this.claim = options.claim;
    this.value = options.value;
    this.delayKeys = options.delayKeys ?? NO_DELAY_KEYS;
    this.waitsOutOutages = options.waitsOutOutages ?? true;
    this.session = session;
    this.leaseId = leaseId;
    this.#requests = context.singleton(EntryRequests);
    if (existing === undefined) {
      const nonce = takeNonce(session, context.runtime.prng);
      this.keys = names.map((name) => entryKey(name, leaseId, nonce, mark) + suffix);
      this.#nonce = nonce;
    } else {
      assert(names.length === 1, "only an entry for one name is reattached to another lease");
      this.keys = [existing.key];
      this.#createRevision = existing.createRevision;
    }
  }

  /** Orders the queues, and is the fence once the entry is granted. 0 until it is created. */
  get createRevision(): number {
    return this.#createRevision;
  }

  /** What the creation read; null if that proves nothing, and after the grant. */
  get view(): View | null {
    return this.#view;
  }

  /**
   * Appends the entry to its queues if the conditions hold. If they do not, call this again or
   * {@link discard} it.
   * @throws ConclaveError, SessionLostError, or the signal's reason
   */
  async create(signal: AbortSignal, conditions: readonly Comparison[] = []): Promise<Created> {
    assert(this.createRevision === 0, "an entry is created once");
    assert(!this.#isDiscarded, "a discarded entry is not created");
    const commit = ({ timeoutMs }: CallBounds) =>
      this.#requests.create(this, conditions, this.session.internalSignal, timeoutMs);
    let created: Created;
    try {
      created = this.#requests.resultOf(this, await sendCreation(this, commit, signal));
    } catch (error) {
      const patience = new Patience(this.context.transport);
      const repeat = () => patience.run(undefined, ({ timeoutMs }) => commit({ timeoutMs }));
      const send = async () =>
        this.#requests.resultOf(this, await sendCreation(this, repeat, signal));
      created = await recoverCreation(this, error, send, signal).catch((last: unknown) => {
        this.#isDiscarded = true;
        throw abandon(this.context, this, this.#allKeys, signal, last);
      });
    }
    this.inFlight = ANSWERED;
    this.#createRevision = created.createRevision;
    this.#view = created.view;
    return created;
  }

  /**
   * Decides on a view, as {@link grantIfUnblocked} does. Requires: the first view of a
   * non-exclusive claim has the oldest such claim of each queue.
   * @throws ConclaveError FAILED_PRECONDITION if the claim cannot share a queue with earlier ones;
   *   SessionLostError
   */
  grant(view: View | null): Grant | null {
    if (view === null) return null;
    // Later views may lack the oldest entries, and no earlier entry can be added.
    if (!this.#hasAgreed) assertAgreement(this.names, this.claim, view.queues);
    this.#hasAgreed = true;
    const grant = grantIfUnblocked<Entry>(this, view);
    // The view may be old: the lease can have expired while this process was paused.
    if (grant !== null) this.session.assertNotLost();
    // Each holder of a semaphore would otherwise keep the entries of all earlier ones.
    if (grant !== null) this.#view = null;
    return grant;
  }

  /**
   * Waits until the entry is granted.
   * @throws LockLostError if one of its keys is gone; the errors of {@link grant}; the signal's
   *   reason
   */
  async untilGranted(
    signal: AbortSignal,
    { shortcut, first = this.view, lastAttempt }: WaitOptions = {},
  ): Promise<Grant> {
    /** For each queue, the newest entry that may still be an obstacle. */
    const newest = this.names.map(() => this.createRevision - 1);
    const read = (limit: number) => this.#read(newest, limit, signal);
    let view = first;
    try {
      view ??= await read(firstReadLimit(this.claim));
      for (;;) {
        const grant = this.grant(view);
        if (grant !== null) return grant;
        signal.throwIfAborted();
        const waiting = this.#waitForObstacle(view, newest, signal, shortcut);
        // Without an obstacle, the view was refused because it shows only a part of a queue.
        // That of the creation may show only the length, so a limited read comes first.
        const needsAll: boolean = waiting === null && view !== first;
        view = (await waiting) ?? (await read(needsAll ? WHOLE_QUEUE : decidingCount(this.claim)));
      }
    } catch (error) {
      return await this.#endWait(error, signal, lastAttempt?.(view) ?? null);
    }
  }

  /** @throws why the wait has ended, unless its last attempt is granted */
  async #endWait(
    error: unknown,
    signal: AbortSignal,
    lastAttempt: Promise<Grant | null> | null,
  ): Promise<Grant> {
    const grant = lastAttempt && (await lastAttempt);
    if (grant !== null) return grant;
    this.discard();
    if (error instanceof LockLostError) await this.#checkLease(signal);
    throw errorToThrow(signal, error);
  }

  /**
   * Waits until the first queue that blocks the entry may have stopped doing so.
   * @returns null if the view shows no obstacle. Otherwise it resolves with the view that a
   *   {@link Shortcut} has proved, or without a view when the queues have to be read again.
   */
  #waitForObstacle(
    view: View,
    newest: number[],
    signal: AbortSignal,
    shortcut: Shortcut | undefined,
  ): Promise<View | null | undefined> | null {
    const at = view.queues.findIndex(({ ahead }) => obstacles(this.claim, ahead).length > 0);
    if (at === -1) return null;
    const inTheWay = obstacles(this.claim, view.queues[at]!.ahead);
    // The entries behind the last obstacle of a shared claim are shared too, and need not be read.
    if (this.claim.kind === "shared") newest[at] = inTheWay[0]!.createRevision;
    // The entry's own keys are watched too, or it would wait on after it has left the queue.
    const keys = [...inTheWay.map(({ key }) => bytesOf(key)), ...this.keys];
    const shorter = shortcut?.(view, signal);
    return shorter ?? (this.#untilDeleted(keys, view, signal) as Promise<undefined>);
  }

  /** A waiter whose own key is gone must not become the holder (failure mode 4). */
  async #read(newest: readonly number[], limit: number, signal: AbortSignal): Promise<View> {
    const patience = new Patience(this.context.transport);
    const read = () => patience.run(signal, (it) => this.#requests.read(this, newest, limit, it));
    const { own, view } = await retry(this.context.runtime, { signal }, read);
    if (own.every((pair) => pair?.createRevision === this.createRevision)) return view;
    throw new LockLostError(this.code, "not-applied", this.names.join(", "), "deleted");
  }

  /**
   * Resolves when one of the keys is deleted after the view, or when that event may have been
   * compacted away.
   */
  #untilDeleted(keys: readonly Bytes[], { revision }: View, signal: AbortSignal): Promise<void> {
    return untilEvent(signal, (resolve, onFailed) =>
      keys.map((key) => onFirst(this.context, "delete", key, revision + 1, resolve, onFailed)),
    );
  }

  /**
   * Deletes the keys unless the entry can be granted. The caller must then {@link grant} the
   * resulting view, or {@link discard} the entry. Requires: the entry is not waiting any more.
   * @throws ConclaveError
   */
  async leave(last: View | null, options: LeaveOptions): Promise<LeaveResult> {
    assert(this.createRevision > 0, "only an entry that exists leaves");
    const signal = this.session.internalSignal;
    const result = await leaveUnlessFirst(this.context, this, last, options, signal);
    // The cleanup has begun to delete the keys meanwhile, so they can be neither held nor reused.
    if (this.#isDiscarded) return { ...result, view: null };
    // Any other keys, and those that a late request may create, are left to the cleanup.
    const isGone =
      result.entry === "deleted" || (result.entry === "missing" && this.#allKeys.length === 1);
    this.hasLeft = isGone && !this.wasUncertain;
    this.#isDiscarded = this.hasLeft;
    if (this.hasLeft && result.entry === "deleted") this.#freeNonce();
    return result;
  }

  /**
   * Ends the session if the entry went with its lease, so that the caller can queue again on a new
   * one. Never rejects.
   */
  async #checkLease(signal: AbortSignal): Promise<void> {
    const read = () => this.context.leases.timeToLive(this.leaseId, { signal });
    const lease = await retry(this.context.runtime, { signal }, read).catch(() => undefined);
    if (lease === null) this.session.onLeaseNotFound();
  }

  /**
   * Deletes the keys at one revision, or in the background if the server does not respond. Never
   * rejects.
   */
  release(mark?: Comparison): Promise<ReleaseResult> {
    assert(this.createRevision > 0, "only an entry that exists is released");
    return this.#requests.delete(this, this.session.internalSignal, mark).then(
      ({ succeeded }) => {
        if (succeeded && !this.wasUncertain) this.#freeNonce();
        return this.#endRelease(succeeded ? "released" : "already-lost");
      },
      (error: unknown) => this.#repeatRelease(error, mark),
    );
  }

  /** Repeats a deletion whose outcome is unknown, once. */
  #repeatRelease(error: unknown, mark?: Comparison): ReleaseResult | Promise<ReleaseResult> {
    const signal = this.session.internalSignal;
    if (!isUncertain(error) || signal.aborted) return this.#endRelease("unknown");
    // If the second request finds no key, the first most likely deleted it.
    return this.#requests.delete(this, signal, mark).then(
      () => this.#endRelease("released"),
      () => this.#endRelease("unknown"),
    );
  }

  /** Keys that may still exist, or that a late request may create again, go to the cleanup. */
  #endRelease(result: ReleaseResult): ReleaseResult {
    if (result === "unknown" || this.wasUncertain) this.discard();
    return result;
  }

  /** Deletes its keys, or only the given ones, in the background. Only the first call counts. */
  discard(keys: readonly string[] = this.#allKeys): void {
    if (this.#isDiscarded) return;
    this.#isDiscarded = true;
    const mayExist = this.createRevision > 0 || this.wasUncertain;
    if (mayExist) for (const key of keys) discardEntry(this.context, this, key);
    else this.#freeNonce();
  }

  /** Ensures that no later entry has the same keys. Call it before they are stored elsewhere. */
  preventKeyReuse(): void {
    this.#nonce = null;
  }

  get #allKeys(): readonly string[] {
    return [...this.keys, ...this.delayKeys.map(({ key }) => key)];
  }

  #freeNonce(): void {
    if (this.#nonce !== null) returnNonce(this.session, this.#nonce);
    this.#nonce = null;
  }
}

/** A claim that is not exclusive has to agree with the oldest entries, so it reads them all. */
function firstReadLimit(claim: Claim): number {
  return claim.kind === "exclusive" ? decidingCount(claim) : WHOLE_QUEUE;
}
