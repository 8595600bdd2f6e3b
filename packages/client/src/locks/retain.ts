/**
 * Keeps a lock at the server between uses, so that the next one needs no round trip. To the protocol, all uses are one long hold. Two
 * rules keep them apart: only one has the lock at a time, and it is kept only after a use whose guarded writes have all ended.
 */
import type { Timer } from "@conclave/base";
import { onAbort, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { onNewcomer } from "../ownership/contention.ts";
import type { ReleaseResult } from "../ownership/entry.ts";
import { Hold, type HoldSettings } from "../ownership/hold.ts";
import type { Grant } from "../ownership/mutex.ts";
import { OwnKeyWatch, WATCH_AFTER_MS } from "../ownership/own-key-watch.ts";
import type { Session } from "../session/session.ts";

/** The most locks that a client retains, and names whose contention it remembers. Beyond it, the oldest is dropped. */
export const RETAINED_MAX = 1_000;
/** After this long, a lock that is used again is released, ms. The watch cannot see a waiter for `order` behind `order/42`. */
const AGE_MAX_MS = 60_000;
/** The most requests that do not retain a contended name before it is tried again. */
const SKIPS_MAX = 64;
/** Uses without I/O yield to the event loop after this time or count, or neither a waiter nor a renewal would get through. */
const BURST_MS = 2;
const BURST_USES = 1_000;

const RELEASED: Promise<ReleaseResult> = Promise.resolve("released");

/** The retained locks of one client. */
export class RetainedLocks {
  readonly #context: ClientContext;
  readonly #locks = new Map<string, RetainedLock>();
  /** How often in a row retaining a name was of no use, and how many requests will not retain it. */
  readonly #misses = new Map<string, { readonly count: number; skips: number }>();
  #burst: { readonly sinceMs: number; uses: number; readonly over: Promise<void> } | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Whether a new request should retain the name. Call it once for each. */
  shouldRetain(name: string): boolean {
    const misses = this.#misses.get(name);
    if (misses === undefined || misses.skips === 0) return true;
    misses.skips -= 1;
    return false;
  }

  /** Records that another client had the name, or wanted it before it was used again. */
  onMiss(name: string): void {
    const count = (this.#misses.get(name)?.count ?? 0) + 1;
    this.#misses.set(name, { count, skips: count < 2 ? 0 : Math.min(2 ** count, SKIPS_MAX) });
    if (this.#misses.size > RETAINED_MAX) this.#misses.delete(this.#misses.keys().next().value!);
  }

  /** What to wait for before {@link take}, or null. */
  untilYielded(name: string): Promise<void> | null {
    if (!this.#locks.has(name)) return null;
    const { clock } = this.#context.runtime;
    const nowMs = clock.nowMs();
    this.#burst ??= {
      sinceMs: nowMs,
      uses: 0,
      over: pause(clock, 1).then(() => {
        this.#burst = null;
      }),
    };
    this.#burst.uses += 1;
    const { sinceMs, uses, over } = this.#burst;
    return nowMs - sinceMs < BURST_MS && uses <= BURST_USES ? null : over;
  }

  /** The retained lock, if it is idle and on this session, and the session is valid by the clock. Use it immediately. */
  take(name: string, session: Session): RetainedLock | null {
    const lock = this.#locks.get(name);
    if (lock?.grant.entry.session !== session) return null;
    if (session.remaining() <= 0 || !lock.isAvailable) return null;
    this.#misses.delete(name);
    return lock;
  }

  /** Requires: it was granted at its creation, so the watch has no earlier waiter to catch up with. Use it immediately. */
  keep(name: string, grant: Grant): RetainedLock {
    const lock: RetainedLock = new RetainedLock(this.#context, grant, {
      onMiss: () => this.onMiss(name),
      onGone: () => this.#locks.get(name) === lock && this.#locks.delete(name),
    });
    this.#locks.set(name, lock);
    if (this.#locks.size > RETAINED_MAX) {
      const [oldest] = this.#locks;
      this.#locks.delete(oldest![0]);
      oldest![1].giveUp();
    }
    return lock;
  }

  /** Stops retaining these names, for a request that goes to the server. @returns the releases that have been sent */
  giveUp(names: readonly string[]): readonly Promise<unknown>[] {
    return names.flatMap((name) => this.#locks.get(name)?.giveUp() ?? []);
  }
}

interface Listener {
  onMiss(): void;
  onGone(): void;
}

export class RetainedLock {
  readonly grant: Grant;
  readonly #context: ClientContext;
  readonly #listener: Listener;
  readonly #sinceMs: number;
  /** Functions that stop its watches. */
  readonly #stops: (() => void)[] = [];
  #state:
    | { readonly kind: "idle"; readonly untilMs: number }
    | { readonly kind: "in-use"; readonly hold: Hold }
    | { readonly kind: "over"; readonly released: Promise<ReleaseResult> | null }
    | null = null;
  #isWanted = false;
  #useCount = 0;
  /** Not set again for every use, which would cost more than the use. */
  #expiry: { readonly atMs: number; readonly timer: Timer } | null = null;

  constructor(context: ClientContext, grant: Grant, listener: Listener) {
    const { entry } = grant;
    const { clock } = context.runtime;
    this.grant = grant;
    this.#context = context;
    this.#listener = listener;
    this.#sinceMs = clock.nowMs();
    const giveUp = () => void this.giveUp();
    const onWaiter = () => {
      if (this.#useCount === 1 && !this.#isWanted) listener.onMiss();
      giveUp();
    };
    const timer = clock.setTimer(WATCH_AFTER_MS, () => {
      const ownKey = new OwnKeyWatch(context, grant, entry.keys[0]!, (reason) => {
        if (this.#state?.kind === "in-use") this.#state.hold.onKeyLost(reason);
        else giveUp();
      });
      this.#stops.push(() => ownKey.close());
    });
    this.#stops.push(
      () => timer.cancel(),
      // Without the watch, a waiter would go unnoticed.
      onNewcomer(context, entry, entry.names[0]!, onWaiter, giveUp),
      onAbort(context.lifecycle.orEndOf(entry.session), giveUp),
    );
  }

  get isAvailable(): boolean {
    return this.#state?.kind === "idle";
  }

  /** Starts a use. After it, the lock is kept for `retainMs`. */
  use(retainMs: number, { maxHoldMs = null, onOver }: HoldSettings): Hold {
    this.#useCount += 1;
    const hold: Hold = new Hold(this.#context, this.grant, {
      maxHoldMs,
      isWatched: true,
      release: (isQuiet) => this.#endUse(isQuiet, retainMs),
      onOver: (isClean) => {
        // It was lost, and deletes what is left of its entry.
        if (this.#state?.kind === "in-use" && this.#state.hold === hold) this.#end(null);
        return onOver(isClean);
      },
    });
    this.#state = { kind: "in-use", hold };
    return hold;
  }

  /** Releases it now, or at the end of the current use. @returns the release, if it has been sent */
  giveUp(): Promise<ReleaseResult> | null {
    this.#isWanted = true;
    if (this.#state?.kind === "idle") this.#end(this.grant.entry.release());
    return this.#state?.kind === "over" ? this.#state.released : null;
  }

  #endUse(isQuiet: boolean, retainMs: number): Promise<ReleaseResult> {
    const nowMs = this.#context.runtime.clock.nowMs();
    const isOld = this.#useCount > 1 && nowMs - this.#sinceMs > AGE_MAX_MS;
    if (isQuiet && !isOld && !this.#isWanted) {
      this.#state = { kind: "idle", untilMs: nowMs + retainMs };
      this.#expireAt(nowMs + retainMs, nowMs);
      return RELEASED;
    }
    const released = this.grant.entry.release();
    this.#end(released);
    return released;
  }

  #expireAt(atMs: number, nowMs: number): void {
    if (this.#expiry !== null && this.#expiry.atMs <= atMs) return;
    const { clock } = this.#context.runtime;
    this.#expiry?.timer.cancel();
    const timer = clock.setTimer(atMs - nowMs, () => {
      this.#expiry = null;
      if (this.#state?.kind !== "idle") return;
      if (this.#state.untilMs <= atMs) this.giveUp();
      else this.#expireAt(this.#state.untilMs, clock.nowMs());
    });
    this.#expiry = { atMs, timer };
  }

  #end(released: Promise<ReleaseResult> | null): void {
    this.#state = { kind: "over", released };
    this.#expiry?.timer.cancel();
    for (const stop of this.#stops) stop();
    void (released ?? RELEASED).then(() => this.#listener.onGone());
  }
}
