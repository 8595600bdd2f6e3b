import type { Timer } from "@conclave/base";
import { keepListening } from "@conclave/rpc";
import { OwnershipSignal } from "../../lifecycle/ownership-signal.ts";
import { checkOptions } from "../../support/arguments/arguments.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { onAbort, orAborted } from "../../support/async/abort.ts";
import {
  ConclaveError,
  causeText,
  explanationOf,
  type LossReason,
  SessionLostError,
  type StallCause,
} from "../../support/errors/errors.ts";
import { printed } from "../../support/observe/printed.ts";
import { drawLeaseId, type Runtime } from "../../support/runtime/runtime.ts";
import type { Transport } from "../transport/transport.ts";
import { type Binding, type Bindings, type FailoverStatus, failoverStatus } from "./bindings.ts";
import type { KeepAlive, StartKeepAlive } from "./keep-alive.ts";
import { grantLease, revokeLease } from "./leases.ts";
import type { Losses } from "./losses.ts";
import { Protections, UNPROTECTED } from "./protections.ts";
import type { Recovery } from "./recovery.ts";
import { RenewalTimes, type SessionTiming } from "./renewal-times.ts";
import {
  type ResolvedSessionOptions,
  resolveSessionOptions,
  type SessionOptions,
  STALL_LIMIT_DEFAULT_MS,
} from "./session-options.ts";
import { stallCauseOf, stallWithoutThread } from "./stall-cause.ts";
import { BEAT_EVERY_MS } from "./standby.ts";
import { Validity } from "./validity.ts";

/**
 * The state of a session.
 * - `idle`: the session has not been used yet, and has no lease.
 * - `held`: the lease is known to be valid.
 * - `doubt`: the lease is still valid, but a renewal is late. Finish the current work, and do not start more.
 * - `lost`: the lease may have expired. This state is final.
 */
export type SessionState = "idle" | "held" | "doubt" | "lost";

type Phase =
  | { readonly kind: "idle" }
  | { readonly kind: "opening"; readonly granted: Promise<bigint> }
  | {
      readonly kind: "live";
      readonly leaseId: bigint;
      readonly validity: Validity;
      readonly keepAlive: KeepAlive;
      /** A renewal is late. */
      doubted: boolean;
      /** The error of the last renewal, or null if it was acknowledged. */
      failure: ConclaveError | null;
      /** Due at the deadline, or at an earlier one that renewals have moved. */
      timer: Timer;
      readonly stopGuarding: () => void;
    }
  | { readonly kind: "lost"; readonly error: SessionLostError };

/** The dependencies of a session. */
export interface SessionParts {
  readonly transport: Transport;
  readonly runtime: Runtime;
  readonly bindings: Pick<Bindings, "bind">;
  readonly recovery: Recovery;
  readonly losses: Losses;
  /** Resolves, once the renewal mechanism is ready, to a function that starts renewing a lease. */
  prepareKeepAlive(options: ResolvedSessionOptions): Promise<StartKeepAlive>;
  /** Why no thread can renew a lease during a block; null if one can. */
  whyNoThread(): string | null;
  makeFork(options: ResolvedSessionOptions): Session;
  /** Revokes a lease after `delayMs`, or when the client is closed. */
  revokeLater(leaseId: bigint, delayMs: number): void;
  /** Makes the client's `close` wait for a revocation. Requires: it never rejects. */
  finishBeforeClose(revocation: Promise<void>): void;
}

/** The most that {@link Session.beforeRevoke} delays a revocation. ms */
const BEFORE_REVOKE_MS = 500;

/**
 * A lease that is renewed automatically. Locks and leaderships depend on a session.
 *
 * A session is considered held until `send time of the last acknowledged renewal + granted TTL - margin`, measured on the monotonic clock.
 * Regardless of network conditions, `signal` therefore aborts before the lease can expire, unless
 * the process is paused. A lost session never recovers.
 *
 * @example
 * ```ts
 * await client.session.open(); // the first lock or election does this implicitly
 * console.log(client.session.state, client.session.remaining());
 *
 * // Use a separate session for work that should survive the loss of the shared one.
 * await using other = client.session.fork({ ttl: "30s" });
 * await client.locks.request("long", { session: other }, async (lock) => lock.assert());
 * ```
 */
export class Session implements AsyncDisposable {
  readonly #parts: SessionParts;
  readonly #options: ResolvedSessionOptions;
  readonly #lost = new OwnershipSignal(() => this.#loseIfOverdue());
  /** The program's own signal, which shows whether it has seen the loss. */
  readonly #shown = new OwnershipSignal(() => this.#showLoss());
  /** Names what has ended with it, for the warning. */
  readonly #lostWith: string[] = [];
  /** Whether its lease may carry keys that the warning cannot name. */
  #mayHaveOtherKeys = false;
  readonly #renewalTimes: RenewalTimes;
  #phase: Phase = { kind: "idle" };
  #binding: Binding | null = null;
  #isRunningOut = false;
  readonly #companions = new Set<bigint>();
  readonly #protections = new Protections((untilMs) => {
    if (this.#phase.kind === "live" && !this.#isRunningOut)
      this.#phase.keepAlive.protect?.(untilMs);
  });
  #isLossSeen = false;
  #beforeRevoke: ((timeoutMs: number) => Promise<void>) | null = null;
  /** That check and the revocation. A later request must not overtake them after any `close`. */
  #revoking: Promise<void> | null = null;

  /** @internal */
  constructor(parts: SessionParts, options: ResolvedSessionOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#renewalTimes = new RenewalTimes(options.marginMs);
    keepListening(this.#lost.internalSignal);
  }

  /** The requested TTL in milliseconds. @internal */
  get ttlMs(): number {
    return this.#options.ttlMs;
  }

  /** The ID of its lease; null unless it is open and not lost. @internal */
  get leaseId(): bigint | null {
    this.#loseIfOverdue();
    return this.#phase.kind === "live" ? this.#phase.leaseId : null;
  }

  /** The current state, computed from the clock on each access. */
  get state(): SessionState {
    this.#loseIfOverdue();
    const phase = this.#phase;
    if (phase.kind === "live") return phase.doubted ? "doubt" : "held";
    return phase.kind === "lost" ? "lost" : "idle";
  }

  /** Whether the session ends as soon as this process exits, and why. See {@link SessionOptions.fastFailover}. */
  get failover(): FailoverStatus {
    if (!this.#options.fastFailover) return failoverStatus("disabled");
    return failoverStatus((this.state !== "lost" && this.#binding?.reason) || "no-lease");
  }

  /** Whether registrations are released when the process exits. @internal */
  get releasesRegistrations(): boolean {
    return this.#options.fastFailover !== false;
  }

  /** Deletes a key attached to this session's lease when the process exits, unless `signal` has aborted. Never rejects. @internal */
  async bindKey(key: Uint8Array, lease: bigint, signal: AbortSignal): Promise<void> {
    if (this.#options.fastFailover !== undefined) return;
    await this.#parts.bindings.bind({ lease, key }, this.internalSignal, signal).settled();
  }

  /** Aborts with a {@link SessionLostError} when the session is lost. */
  get signal(): AbortSignal {
    return this.#shown.signal;
  }

  /**
   * For the SDK's own use, because reading {@link signal} slows down every `await` of the process.
   * @internal
   */
  get internalSignal(): AbortSignal {
    return this.#lost.internalSignal;
  }

  /** Returns the number of milliseconds for which the lease is still known to be valid, or 0. Reads the clock on each call. */
  remaining(): number {
    this.#loseIfOverdue();
    if (this.#phase.kind !== "live") return 0;
    return this.#phase.validity.deadlineMs - this.#parts.runtime.clock.nowMs();
  }

  /** Ends the session if its deadline has passed, although its timer has not run yet. @internal */
  checkDeadline(): void {
    this.#loseIfOverdue();
  }

  /**
   * The latency of recent renewals, compared with the session's margin.
   * @example
   * ```ts
   * await client.session.open();
   * const { renewals, p99, margin } = client.session.timing;
   * console.log(`${renewals} renewals, 99 % within ${p99 ?? "?"} ms, margin ${margin} ms`);
   * ```
   */
  get timing(): SessionTiming {
    this.#loseIfOverdue();
    return this.#renewalTimes.timing;
  }

  /**
   * Yields the current timing, and again after each renewal, until the session is lost. Use it to warn about a tight margin: a session whose
   * TTL is too short for its environment is lost repeatedly even though nothing has failed. Never rejects.
   *
   * @example
   * ```ts
   * await client.session.open();
   * for await (const { isMarginTight, p99, margin } of client.session.timings()) {
   *   if (isMarginTight) console.warn(`renewals take ${p99} ms, and the margin is only ${margin} ms`);
   *   break;
   * }
   * ```
   */
  timings(): AsyncIterableIterator<SessionTiming> {
    return this.#renewalTimes.read(this.internalSignal);
  }

  /**
   * Checks that the session has not been lost.
   * @throws SessionLostError if it has
   * @example
   * ```ts
   * await client.session.open();
   * for (const part of ["a", "b"]) {
   *   client.session.assert(); // check between long-running steps
   *   await client.kv.put(`parts/${part}`, "done");
   * }
   * ```
   */
  assert(): void {
    if (this.state === "lost") this.#isLossSeen = true;
    if (this.#phase.kind === "lost") throw this.#phase.error;
  }

  /** Whether {@link signal} or {@link assert} has shown the program its loss. @internal */
  get isLossSeen(): boolean {
    return this.#isLossSeen || this.#shown.wasAbortSeen;
  }

  /** For a listener of {@link internalSignal}: names `what` in the warning. @internal */
  reportLost(what: string): void {
    this.#lostWith.push(what);
  }

  /** Names `what` in the warning if the session is lost before the disposal. @internal */
  holding(what: string): Disposable {
    return { [Symbol.dispose]: onAbort(this.internalSignal, () => this.reportLost(what)) };
  }

  /** {@link assert} for the SDK's own use, whose error the program may never get. @internal */
  assertNotLost(): void {
    this.#loseIfOverdue();
    if (this.#phase.kind === "lost") throw this.#phase.error;
  }

  /**
   * Grants the session's lease if necessary, and returns its ID.
   * @throws SessionLostError if the session is lost; ConclaveError if the lease could not be
   * granted, in which case the session stays idle; the reason of `options.signal` if it aborts
   */
  open(options: { readonly signal?: AbortSignal | undefined } = {}): Promise<bigint> {
    const refusal = rejectSurplus(arguments, 1);
    if (refusal !== null) return refusal;
    checkOptions(options, { signal: "signal" });
    this.#mayHaveOtherKeys = true;
    return this.openInternal(options.signal);
  }

  /** {@link open} for keys whose loss is harmless, or named with {@link reportLost}. @internal */
  openInternal(signal: AbortSignal | undefined): Promise<bigint> {
    this.#loseIfOverdue();
    if (this.#phase.kind === "idle") this.#phase = { kind: "opening", granted: this.#grant() };
    const phase = this.#phase;
    if (phase.kind === "live") return Promise.resolve(phase.leaseId);
    if (phase.kind === "lost") return Promise.reject(phase.error);
    return signal === undefined ? phase.granted : orAborted(phase.granted, signal);
  }

  /**
   * Creates an independent session with its own lease, so that losing one does not affect the other. The options default to those of this
   * session.
   */
  fork(options: SessionOptions = {}): Session {
    checkSurplus(arguments, 1);
    return this.#parts.makeFork(resolveSessionOptions(options, this.#options));
  }

  /**
   * Has a thread renew it while the event loop is blocked, for a lock, a job or a phase.
   * @param limitMs how long the program lets that work take
   * @returns a function that ends this. Requires: it is called once
   * @internal
   */
  protect(limitMs: number | null = null): () => void {
    if (limitMs === null) return this.#protections.add(Number.POSITIVE_INFINITY);
    return this.#protections.add(this.#parts.runtime.clock.nowMs() + limitMs);
  }

  /** A fork for one lock, which is protected against a block of at least `blockMs`. @internal */
  forkSurviving(blockMs: number): Session {
    const options = this.#options;
    // A stall is counted from the heartbeat before the block.
    const neededMs = Math.max(blockMs + 2 * BEAT_EVERY_MS, options.blockLimitMs);
    const isUnaided = options.keepalive === "main" && options.blockLimitMs === 0;
    const fork = this.#parts.makeFork({ ...options, blockLimitMs: isUnaided ? 0 : neededMs });
    fork.protect();
    return fork;
  }

  /**
   * If a thread renews this session, it starts or stops renewing another lease with it.
   * @internal
   */
  setCompanion(leaseId: bigint, isRenewed: boolean): void {
    if (isRenewed) this.#companions.add(leaseId);
    else this.#companions.delete(leaseId);
    if (this.#phase.kind === "live") this.#phase.keepAlive.setCompanion?.(leaseId, isRenewed);
  }

  /**
   * Closes the session: aborts `signal`, then revokes the lease, which atomically deletes all keys attached to it. If the server is
   * unreachable, the lease is left to expire.
   * @throws LockLostError if a lock or term on it was lost earlier, and the program has not seen
   * that. The session is closed all the same
   * @example
   * ```ts
   * const session = client.session.fork({ ttl: "5s" });
   * const leaseId = await session.open();
   * await client.kv.put("seat/12", "ada", { leaseId });
   * await session.close(); // deletes all keys attached to its lease
   * console.log(await client.kv.get("seat/12")); // null
   * ```
   */
  async close(reason: LossReason = "session"): Promise<void> {
    checkSurplus(arguments, typeof reason === "string" ? 1 : 0);
    await this.end(reason);
    this.#parts.losses.throwUnseen(this);
  }

  /** {@link close} for the SDK's own use. Never rejects. @internal */
  async end(reason: LossReason = "session"): Promise<void> {
    const phase = this.#phase;
    this.#loseIfOverdue(); // After a block, its holders have to learn the true reason.
    this.#lose(reason);
    // With fast failover, the server is already deleting the keys.
    const isIntact = phase.kind === "live" && !this.#options.fastFailover;
    if (isIntact && this.#beforeRevoke !== null) {
      this.#revoking = this.#revokeAfter(this.#beforeRevoke, phase.leaseId);
      this.#parts.finishBeforeClose(this.#revoking); // The client may be closing too.
    }
    // A listener can call this before the first close has begun its revocation.
    if (phase.kind === "lost") await Promise.resolve();
    if (this.#revoking !== null) return await this.#revoking;
    try {
      if (phase.kind === "live") await revokeLease(this.#parts.transport, phase.leaseId);
      if (phase.kind === "opening") await phase.granted; // Revokes the new lease, because the session is now lost.
    } catch {
      // The lease expires.
    }
  }

  /**
   * The client has closed under a running callback. Renews the lease for `stallLimit`, because the
   * callback may hang, and then lets it expire. Resolves when it is lost.
   * @internal
   */
  async runOut(): Promise<void> {
    const phase = this.#phase;
    if (phase.kind !== "live") return await this.end("shutdown");
    const { givenStallLimitMs, blockLimitMs } = this.#options;
    const limitMs = Math.max(givenStallLimitMs ?? STALL_LIMIT_DEFAULT_MS, blockLimitMs);
    const timer = this.#parts.runtime.clock.setTimer(limitMs, () => {
      this.#isRunningOut = true;
      phase.keepAlive.stop();
    });
    await new Promise<void>((resolve) => void onAbort(this.internalSignal, () => resolve()));
    timer.cancel();
  }

  /** Sets what {@link close} awaits before it revokes. Requires: it never rejects. @internal */
  beforeRevoke(check: (timeoutMs: number) => Promise<void>): void {
    this.#beforeRevoke = check;
  }

  /** Both steps together take no longer than a revocation alone may. Never rejects. */
  async #revokeAfter(check: (timeoutMs: number) => Promise<void>, leaseId: bigint): Promise<void> {
    const { transport, runtime } = this.#parts;
    const checkMs = Math.min(BEFORE_REVOKE_MS, transport.timeoutMs / 2);
    const startedMs = runtime.clock.nowMs();
    await check(checkMs);
    const timeoutMs = transport.timeoutMs - Math.min(checkMs, runtime.clock.nowMs() - startedMs);
    await revokeLease(transport, leaseId, { timeoutMs, activeClock: transport.activeClock });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** The lease's TTL is counted from the time of the first grant request. */
  async #grant(isRepeated = false): Promise<bigint> {
    const { transport, runtime } = this.#parts;
    const { clock, prng } = runtime;
    const leaseId = drawLeaseId(prng);
    const { blockedMs } = transport.activeClock;
    let sentAtMs = 0;
    let granted: [ttlMs: number, start: StartKeepAlive];
    transport.activeClock.retain(); // The standby thread can take longer to start than the grant.
    try {
      granted = await this.#parts.recovery.pass(this.#lost.internalSignal, () => {
        sentAtMs = clock.nowMs();
        return Promise.all([
          grantLease(transport, leaseId, this.#options.ttlMs),
          this.#parts.prepareKeepAlive(this.#options),
        ]);
      });
    } catch (error) {
      if (this.#phase.kind === "opening") this.#phase = { kind: "idle" };
      throw error;
    } finally {
      transport.activeClock.release();
      transport.activeClock.rest();
    }
    if (this.#phase.kind === "lost") {
      await revokeLease(transport, leaseId);
      throw this.#phase.error;
    }
    const validMs = granted[0] - this.#options.marginMs;
    const wasBlocked = transport.activeClock.blockedMs - blockedMs > validMs / 2;
    if (wasBlocked && !isRepeated) {
      // A block has used up much of the lease, and nothing depends on it yet.
      void revokeLease(transport, leaseId);
      return await this.#grant(true);
    }
    this.#goLive(leaseId, sentAtMs, ...granted);
    if (wasBlocked && clock.nowMs() >= sentAtMs + validMs) this.#lose("stalled");
    if (this.#options.fastFailover) {
      this.#binding = this.#parts.bindings.bind({ lease: leaseId }, this.internalSignal);
      await this.#binding.settled();
    }
    this.assertNotLost();
    return leaseId;
  }

  #goLive(leaseId: bigint, sentAtMs: number, ttlMs: number, start: StartKeepAlive): void {
    const { marginMs } = this.#options;
    const validity = new Validity(sentAtMs, ttlMs, marginMs);
    const timer = this.#timerFor(validity.deadlineMs);
    const keepAlive = start(
      { leaseId, sentAtMs, ttlMs, marginMs },
      {
        onUpdate: () => this.#loseIfOverdue(),
        onLate: () => this.#onLate(),
        onFailed: (error) => this.#onFailed(error),
        onGone: () => this.onLeaseNotFound(),
      },
    );
    for (const companion of this.#companions) keepAlive.setCompanion?.(companion, true);
    const { untilMs } = this.#protections;
    if (untilMs !== UNPROTECTED) keepAlive.protect?.(untilMs);
    const guard = this.#parts.runtime.beforeContinuations;
    const stopGuarding = guard?.(() => this.#checkForLoss()) ?? (() => {});
    this.#phase = {
      kind: "live",
      leaseId,
      validity,
      keepAlive,
      doubted: false,
      failure: null,
      timer,
      stopGuarding,
    };
  }

  #onLate(): void {
    if (this.#phase.kind === "live") this.#phase.doubted = true;
  }

  #onFailed(error: ConclaveError): void {
    if (this.#phase.kind === "live") this.#phase.failure = error;
  }

  /** Checks immediately whether the lease still exists, because one of its keys disappeared. @internal */
  renewNow(): void {
    if (this.#phase.kind === "live") this.#phase.keepAlive.renewNow();
  }

  /** Called when the server reports that this lease no longer exists. @internal */
  onLeaseNotFound(): void {
    const phase = this.#phase;
    if (phase.kind !== "live") return;
    const nowMs = this.#parts.runtime.clock.nowMs();
    const mayHaveExpired = nowMs >= phase.validity.earliestExpiryMs;
    this.#lose(mayHaveExpired ? reasonOfExpiry(phase.keepAlive, nowMs) : "revoked");
  }

  /** Lets the lease expire, because a released key on it cannot be deleted. Other holders get the margin to stop. @internal */
  stopRenewing(cause: unknown): void {
    const message = `a released key could not be deleted: ${(cause as Error).message}`;
    this.#lose("expired", new ConclaveError("ABORTED", "not-applied", message, { cause }));
  }

  /**
   * The cluster was restored. If the lease is in the backup, it may carry keys that were released since, and renewing it would
   * keep them forever. Holders get the margin to stop before it is revoked, as they do before it expires.
   * @internal
   */
  onRestored(): void {
    const phase = this.#phase;
    if (phase.kind !== "live") return;
    this.#parts.revokeLater(phase.leaseId, this.#options.marginMs);
    const message = "the cluster was restored, recovered or replaced";
    this.#lose("revoked", new ConclaveError("REVISION_REGRESSED", "not-applied", message));
  }

  #timerFor(dueMs: number): Timer {
    const { clock } = this.#parts.runtime;
    return clock.setTimer(dueMs - clock.nowMs(), () => this.#onDeadlineTimer());
  }

  #onDeadlineTimer(): void {
    this.#loseIfOverdue();
    const phase = this.#phase;
    if (phase.kind !== "live") return;
    phase.timer = this.#timerFor(phase.validity.deadlineMs);
  }

  /**
   * Runs on every access to the session, so that a late timer cannot make an expired session look valid. A response still counts if it is read
   * after the deadline that it extends, but only if no loss has been reported yet.
   */
  #loseIfOverdue(): void {
    const reason = this.#overdueReason();
    if (reason !== null) this.#lose(this.#isRunningOut ? "shutdown" : reason);
  }

  /** Why it has to be given up now, or null. */
  #overdueReason(): LossReason | null {
    const phase = this.#phase;
    if (phase.kind !== "live") return null;
    const update = phase.keepAlive.takeUpdate();
    if (update !== null) {
      phase.validity.onRenewed(update.sentAtMs, update.ttlMs);
      this.#renewalTimes.add(update.tookMs);
      phase.doubted = false;
      phase.failure = null;
    }
    const nowMs = this.#parts.runtime.clock.nowMs();
    if (phase.validity.isProvenAt(nowMs)) return null;
    return reasonOfExpiry(phase.keepAlive, nowMs);
  }

  /** Returns the time of the next check. */
  #checkForLoss(): number {
    this.#loseIfOverdue();
    return this.#phase.kind === "live" ? this.#phase.validity.deadlineMs : Number.POSITIVE_INFINITY;
  }

  #lose(reason: LossReason, knownCause: ConclaveError | null = null): void {
    const phase = this.#phase;
    if (phase.kind === "lost") return;
    if (phase.kind === "live") {
      phase.timer.cancel();
      phase.keepAlive.stop();
      phase.stopGuarding();
      const { recovery, runtime } = this.#parts;
      if (!phase.validity.isProvenAt(runtime.clock.nowMs())) recovery.onExpired();
      const isOutage = reason === "expired" && knownCause === null && this.#options.renewWhile();
      if (isOutage) recovery.outageAtMs = runtime.clock.nowMs();
    }
    const wasProtected = this.#protections.untilMs !== UNPROTECTED;
    const cause = knownCause ?? this.#causeOf(reason);
    const error = new SessionLostError(reason, cause === null ? {} : { cause });
    this.#phase = { kind: "lost", error };
    this.#lost.abort(() => error);
    this.#showLoss();
    this.#renewalTimes.wake();
    const held = this.#lostWith.splice(0);
    if (isClose(reason) || this.#options.isInternal) return;
    // A serverless function is frozen between calls, and loses nothing by that.
    const wasEmpty = held.length === 0 && !wasProtected && !this.#mayHaveOtherKeys;
    if (reason === "stalled" && wasEmpty) return;
    const { losses, transport } = this.#parts;
    const explanation = causeText(cause) === "" ? explanationOf(reason, transport.wording) : "";
    losses.warnOfSession(error, explanation, held);
  }

  #causeOf(reason: LossReason): ConclaveError | StallCause | null {
    const phase = this.#phase;
    if (phase.kind !== "live") return null;
    if (reason === "expired") return phase.failure;
    if (reason !== "stalled") return null;
    const { wording } = this.#parts.transport;
    const why = this.#parts.whyNoThread();
    if (why !== null) return stallWithoutThread(why, wording);
    if (phase.keepAlive.obstacle === undefined) return null;
    const { stallLimitMs, blockLimitMs } = this.#options;
    const isProtected = this.#protections.untilMs !== UNPROTECTED;
    const limitMs = Math.max(stallLimitMs, isProtected ? blockLimitMs : 0);
    return stallCauseOf(phase.keepAlive.obstacle(), limitMs, wording);
  }

  #showLoss(): void {
    this.#loseIfOverdue();
    const phase = this.#phase;
    if (phase.kind === "lost") this.#shown.abort(() => phase.error);
  }
}

/** Whether the program has ended a session, by closing it or its client. */
export const isClose = (reason: LossReason): boolean =>
  reason === "session" || reason === "shutdown";

function reasonOfExpiry(keepAlive: KeepAlive, nowMs: number): LossReason {
  return nowMs > keepAlive.stalledAfterMs() ? "stalled" : "expired";
}

printed(Session.prototype, (session) => ({
  state: session.state,
  remaining: Math.round(session.remaining()),
}));
