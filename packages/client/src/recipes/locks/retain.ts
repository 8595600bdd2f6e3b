/**
 * Keeps a lock at the server between uses, so that the next one needs no round trip. To the
 * protocol, all uses are one long hold. Two rules keep them apart: only one has the lock at a time,
 * and it is kept only after a use whose guarded writes have all ended.
 */
import { assert, type Timer } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import type { Session } from "../../etcd/session/session.ts";
import { Hold, type HoldSettings } from "../../ownership/holds/hold.ts";
import { WATCH_AFTER_MS, watchOwnKeys } from "../../ownership/holds/own-key-watch.ts";
import type { ReleaseResult } from "../../ownership/mutex/entry.ts";
import type { Grant } from "../../ownership/mutex/mutex.ts";
import { queuePrefix } from "../../ownership/mutex/order.ts";
import { QueueWatches } from "../../ownership/waiting/queue-watch.ts";
import { onAbort, pause } from "../../support/async/abort.ts";
import type { ConclaveError, LossReason } from "../../support/errors/errors.ts";
import type { ResolvedLockOptions } from "./options.ts";

/**
 * The most locks that a client retains, and names whose contention it remembers. Beyond it, the
 * oldest is dropped.
 */
export const RETAINED_MAX = 1_000;
/**
 * After this long, a lock that is used again is released, ms: its user may lack the permission to
 * see the waiters for a parent name.
 */
const AGE_MAX_MS = 60_000;
/** The most requests that do not retain a contended name before it is tried again. */
const SKIPS_MAX = 64;
/**
 * Uses without I/O yield to the event loop after this time or count, or neither a waiter nor a
 * renewal would get through.
 */
const BURST_MS = 2;
const BURST_USES = 1_000;

/** How long nothing is retained after the user has reached its limit of watches, ms. */
const SUSPENDED_MS = 600_000;
/** How long it may then take until the watches of the retained locks are closed, ms. */
const FREEING_MS = 2_000;

const RELEASED: Promise<ReleaseResult> = Promise.resolve("released");

/** The retained locks of one client. */
export class RetainedLocks {
  readonly #context: ClientContext;
  readonly #watches: QueueWatches;
  readonly #locks = new Map<string, RetainedLock>();
  /**
   * How often in a row retaining a name was of no use, and how many requests will not retain it.
   */
  readonly #misses = new Map<string, { readonly count: number; skips: number }>();
  #burst: { readonly sinceMs: number; uses: number; readonly over: Promise<unknown> } | null = null;
  /** When a watch was last refused because of the user's limit; null if none was. */
  #suspendedAtMs: number | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#watches = context.singleton(QueueWatches);
    context.freeWatches = () => this.#freeWatches();
  }

  /** Each retained lock has watches. They must not be the reason why a waiter gets none. */
  #freeWatches(): boolean {
    if (this.#locks.size > 0 && !this.#isSuspended) {
      this.#suspendedAtMs = this.#context.runtime.clock.nowMs();
      for (const lock of this.#locks.values()) lock.giveUp();
    }
    return this.#isSuspended && this.#suspendedForMs < FREEING_MS;
  }

  get #suspendedForMs(): number {
    return this.#context.runtime.clock.nowMs() - this.#suspendedAtMs!;
  }

  get #isSuspended(): boolean {
    return this.#suspendedAtMs !== null && this.#suspendedForMs < SUSPENDED_MS;
  }

  /** Whether a new request should retain the name. Call it once for each. */
  shouldRetain(name: string): boolean {
    if (this.#isSuspended) return false;
    this.#watches.onRetainRequest();
    const misses = this.#misses.get(name);
    return misses === undefined || misses.skips-- <= 0;
  }

  /** Records that another client had the name, or wanted it before it was used again. */
  onMiss(name: string): void {
    const count = (this.#misses.get(name)?.count ?? 0) + 1;
    // A single miss may be chance. After more, the name is retained exponentially less often.
    const skips = count < 2 ? 0 : Math.min(2 ** count, SKIPS_MAX);
    this.#misses.set(name, { count, skips });
    if (this.#misses.size > RETAINED_MAX) this.#misses.delete(this.#misses.keys().next().value!);
  }

  /** What to wait for before {@link take}, or null. */
  untilYielded(name: string): Promise<unknown> | null {
    if (!this.#locks.has(name)) return null;
    const { clock } = this.#context.runtime;
    const nowMs = clock.nowMs();
    const end = () => {
      this.#burst = null;
    };
    // The timer fires only when the event loop has run, which ends the burst.
    this.#burst ??= { sinceMs: nowMs, uses: 0, over: pause(clock, 1).then(end) };
    this.#burst.uses += 1;
    const { sinceMs, uses, over } = this.#burst;
    return nowMs - sinceMs < BURST_MS && uses <= BURST_USES ? null : over;
  }

  /**
   * The retained lock, if it is idle and on this session, and the session is valid by the clock.
   * Use it immediately.
   */
  take(name: string, session: Session): RetainedLock | null {
    const lock = this.#locks.get(name);
    if (lock?.grant.entry.session !== session) return null;
    if (session.remaining() <= 0 || !lock.isIdle) return null;
    this.#misses.delete(name);
    return lock;
  }

  /**
   * Requires: it was granted at its creation, so the watch has no earlier waiter to catch up with.
   * Use it immediately.
   */
  keep(grant: Grant): RetainedLock {
    const name = grant.entry.names[0]!;
    const forget = () => this.#locks.get(name) === lock && this.#locks.delete(name);
    const lock: RetainedLock = new RetainedLock(grant, forget);
    // The request began before the limit was reached.
    if (this.#isSuspended) lock.giveUp();
    if (this.#locks.set(name, lock).size > RETAINED_MAX) {
      const [oldest] = this.#locks;
      this.#locks.delete(oldest![0]);
      oldest![1].giveUp();
    }
    return lock;
  }

  /**
   * Stops retaining what would block a request for these names at the server.
   * @returns the releases that have been sent
   */
  giveUp(names: readonly string[]): readonly Promise<unknown>[] {
    if (this.#locks.size === 0) return [];
    const prefixes = names.map(queuePrefix);
    const isInTheWay = ({ grant }: RetainedLock): boolean =>
      prefixes.some((prefix) => grant.entry.keys[0]!.startsWith(prefix));
    return [...this.#locks.values()].filter(isInTheWay).flatMap((lock) => lock.giveUp() ?? []);
  }
}

/**
 * - `new`: it has been granted, and its first use is about to start
 * - `in-use`: a task holds it
 * - `idle`: it is kept until `untilMs`
 * - `over`: `released` is its release, or null if it was lost during a use
 */
type RetainedState =
  | { readonly kind: "new" }
  | { readonly kind: "in-use"; readonly hold: Hold }
  | { readonly kind: "idle"; readonly untilMs: number }
  | { readonly kind: "over"; readonly released: Promise<ReleaseResult> | null };

/** One entry that stays at the server between uses. */
export class RetainedLock {
  readonly grant: Grant;
  readonly #context: ClientContext;
  readonly #forget: () => void;
  readonly #sinceMs: number;
  readonly #watches: { close(): void }[] = [];
  #state: RetainedState = { kind: "new" };
  /** Whether it has to be released as soon as it is not in use. */
  #isWanted = false;
  #useCount = 0;
  /** Not set again for every use, which would cost more than the use. */
  #expiry: { readonly atMs: number; readonly timer: Timer } | null = null;

  constructor(grant: Grant, forget: () => void) {
    const { context, session } = grant.entry;
    this.grant = grant;
    this.#context = context;
    this.#forget = forget;
    this.#sinceMs = context.runtime.clock.nowMs();
    this.#watchOwnKeyLater();
    this.#watches.push({
      close: onAbort(context.lifecycle.stages.signalFor(session, "grace"), this.giveUp),
    });
    this.#watchForWaiters();
  }

  get isIdle(): boolean {
    return this.#state.kind === "idle";
  }

  #watchOwnKeyLater(): void {
    const onLost = (reason: LossReason): void => {
      if (this.#state.kind === "in-use") this.#state.hold.onKeyLost(reason);
      else this.giveUp();
    };
    const timer = this.#context.runtime.clock.setTimer(WATCH_AFTER_MS, () => {
      this.#watches.push({ close: watchOwnKeys(this.grant, onLost) });
    });
    this.#watches.push({ close: () => timer.cancel() });
  }

  #watchForWaiters(): void {
    const { names, createRevision: after } = this.grant.entry;
    const name = names[0]!;
    const watches = this.#context.singleton(QueueWatches);
    // Without its watch, a waiter would go unnoticed.
    const onChanges = () => this.#onWaiter();
    const own = { after, onChanges, onFailed: this.giveUp, onInterrupted: this.giveUp };
    this.#watches.push(watches.open("queued", name, own));
    // A waiter for `order` also waits for `order/42`. If the user may not watch that name, the
    // lock is retained nevertheless: see AGE_MAX_MS.
    const onFailed = ({ code }: ConclaveError): void => {
      if (code !== "PERMISSION_DENIED") this.giveUp();
    };
    for (let at = name.indexOf("/", 1); at !== -1; at = name.indexOf("/", at + 1)) {
      this.#watches.push(watches.open("requested", name.slice(0, at), { ...own, onFailed }));
    }
  }

  #onWaiter(): void {
    const wasOfNoUse = this.#useCount <= 1 && !this.#isWanted;
    if (wasOfNoUse) this.#context.singleton(RetainedLocks).onMiss(this.grant.entry.names[0]!);
    this.giveUp();
  }

  /** Starts a use. After it, the lock is kept for `retainMs`. */
  use(
    options: ResolvedLockOptions,
    requesters: HoldSettings["requesters"],
    onOver: HoldSettings["onOver"],
  ): Hold {
    assert(this.#state.kind === "new" || this.isIdle, "a retained lock has one use at a time");
    const { retainMs, maxHoldMs, releasesInBackground } = options;
    this.#useCount += 1;
    const hold: Hold = new Hold(this.grant, {
      maxHoldMs,
      releasesInBackground,
      requesters,
      isWatched: true,
      release: (isQuiet) => this.#endUse(isQuiet, retainMs),
      onOver: (isClean) => {
        // The use ended without a release, so the hold was lost, and deletes what is left.
        if (this.#state.kind === "in-use" && this.#state.hold === hold) this.#end(null);
        return onOver(isClean);
      },
    });
    this.#setState({ kind: "in-use", hold });
    return hold;
  }

  /**
   * Releases it now, or at the end of the current use.
   * @returns the release, if it has been sent
   */
  readonly giveUp = (): Promise<ReleaseResult> | null => {
    this.#isWanted = true;
    if (this.isIdle) this.#end(this.grant.entry.release());
    return this.#state.kind === "over" ? this.#state.released : null;
  };

  #endUse(isQuiet: boolean, retainMs: number): Promise<ReleaseResult> {
    const nowMs = this.#context.runtime.clock.nowMs();
    if (!this.#mayKeep(isQuiet, nowMs)) return this.#end(this.grant.entry.release());
    this.#setState({ kind: "idle", untilMs: nowMs + retainMs });
    this.#expireAt(nowMs + retainMs, nowMs);
    return RELEASED;
  }

  #mayKeep(isQuiet: boolean, nowMs: number): boolean {
    // All uses have the same guards, so a late write of this use could be applied during the next.
    if (!isQuiet) return false;
    const isOld = this.#useCount > 1 && nowMs - this.#sinceMs > AGE_MAX_MS;
    return !isOld && !this.#isWanted;
  }

  #expireAt(atMs: number, nowMs: number): void {
    if (this.#expiry !== null && this.#expiry.atMs <= atMs) return;
    const { clock } = this.#context.runtime;
    this.#expiry?.timer.cancel();
    const timer = clock.setTimer(atMs - nowMs, () => this.#onExpiry(atMs), true);
    this.#expiry = { atMs, timer };
  }

  #onExpiry(atMs: number): void {
    this.#expiry = null;
    if (this.#state.kind !== "idle") return;
    // It may have been used again since the timer was set.
    if (this.#state.untilMs <= atMs) this.giveUp();
    else this.#expireAt(this.#state.untilMs, this.#context.runtime.clock.nowMs());
  }

  #end<Released extends Promise<ReleaseResult> | null>(released: Released): Released {
    this.#expiry?.timer.cancel();
    this.#setState({ kind: "over", released });
    for (const watch of this.#watches) watch.close();
    void (released ?? RELEASED).then(this.#forget);
    return released;
  }

  #setState(state: RetainedState): void {
    this.#state = state;
    this.#context.runtime.checkAfterStep?.(this);
  }

  assertInvariants(): void {
    if (this.#state.kind !== "idle") return;
    assert(!this.#isWanted, "a lock that somebody waits for is not kept");
    const expiresAtMs = this.#expiry?.atMs ?? Number.POSITIVE_INFINITY;
    assert(expiresAtMs <= this.#state.untilMs, "an idle lock is released in time");
  }
}
