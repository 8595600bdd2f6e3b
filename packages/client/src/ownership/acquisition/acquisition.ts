/**
 * The acquisition logic that locks and elections share: limits, the session, restarts and the
 * explanation of a timeout.
 */

import type { ClientContext } from "../../etcd/context.ts";
import type { Session } from "../../etcd/session/session.ts";
import { type Wait, waitAtMost } from "../../lifecycle/lifecycle.ts";
import type { Section } from "../../lifecycle/section.ts";
import { startTaskWait } from "../../lifecycle/work-context.ts";
import type { CallBounds } from "../../support/arguments/limits.ts";
import { inDoubt, JointSignal } from "../../support/async/abort.ts";
import {
  ConclaveError,
  hasCode,
  type LossReason,
  SessionLostError,
} from "../../support/errors/errors.ts";
import { beginWait } from "../../support/observe/diagnostics.ts";
import { isOutage, retry, retryAfter } from "../../support/runtime/retry.ts";
import { PendingReleases } from "../mutex/cleanup.ts";
import type { EntryOptions } from "../mutex/entry.ts";
import { Entry, type LastAttempt } from "../mutex/mutex.ts";
import { AcquisitionLimit } from "./acquisition-limit.ts";
import type { AdmittedRequest } from "./admitted-request.ts";
import { DIAGNOSIS_TIMEOUT_MS, isTimeout, withHolder } from "./explain-timeout.ts";
import type { Overtime } from "./overtime.ts";

/** The reasons with which an outage ends a session. */
const OUTAGE_REASONS: ReadonlySet<LossReason> = new Set(["expired", "revoked", "stalled"]);

/** Whether a session was lost in a way that allows another attempt with a new one. */
export const isSessionExpiry = (error: unknown): boolean =>
  error instanceof SessionLostError && OUTAGE_REASONS.has(error.reason);

/** The time that the cluster gets to answer a request with `timeout: 0`. ms */
const ANSWER_TIMEOUT_MS = 1_000;

export interface AcquisitionLimits extends CallBounds {
  /** Whether it must not wait for a holder. Default false. */
  readonly isImmediate?: boolean;
}

/** A timeout of 0 rules out a wait for the holder, but not the request to the server. */
export function acquisitionLimitsOf(limits: CallBounds): AcquisitionLimits {
  if (limits.timeoutMs !== 0) return limits;
  return { signal: limits.signal, timeoutMs: ANSWER_TIMEOUT_MS, isImmediate: true };
}

/** What an acquisition is for. */
export interface AcquisitionOptions {
  readonly names: readonly string[];
  /** A session that the caller supplied cannot be replaced. */
  readonly session?: "shared" | "own" | Session | undefined;
  /**
   * The locks that the caller has declared as held, if it can. Without any, a timeout may be due to
   * an undetected deadlock.
   */
  readonly within?: readonly { readonly isOver: boolean }[];
}

/**
 * One acquisition of a lock or a leadership. It ends with its own timeout or signal, with the
 * client, or with the session of the current attempt. Without limits of its own it allocates no
 * signal.
 */
export class Acquisition implements Disposable {
  readonly context: ClientContext;
  readonly hasTimeout: boolean;
  readonly isImmediate: boolean;
  /** The signal for the next steps. It aborts with the error that the acquisition rejects with. */
  signal: AbortSignal;
  /** The entry of its last attempt that had one. */
  entry: Entry | null = null;
  /** Whether it may have removed the entries of others, which a failure does not undo. */
  hasStolen = false;
  /** The requests that a grant at the timeout takes, one after the other. */
  protected readonly lastRoundTrips: number = 1;
  #obstacle: "none" | "awaited" | "found" = "none";
  readonly #options: AcquisitionOptions;
  readonly #wait: Wait;
  readonly #own: AcquisitionLimit | null = null;
  readonly #admitted: AdmittedRequest | undefined;
  #attempt: JointSignal | null = null;
  /** Replaces the signal of the attempt between {@link allowOvertime} and {@link endOvertime}. */
  #overtime: Overtime | null = null;
  /** The revocation that {@link untilRevoked} did not wait for. */
  #revoking: Promise<void> | null = null;

  /**
   * @param verb names the operation in the message of a timeout
   * @param admitted returns its credit in {@link onWaitingForOthers}, or else on disposal
   */
  constructor(
    context: ClientContext,
    verb: string,
    options: AcquisitionOptions,
    limits: AcquisitionLimits,
    admitted?: AdmittedRequest,
  ) {
    this.context = context;
    this.#admitted = admitted;
    this.#options = options;
    this.#wait = startTaskWait(context.lifecycle, limits.signal, options.within);
    this.hasTimeout = limits.timeoutMs !== undefined;
    this.isImmediate = limits.isImmediate === true;
    if (limits.signal !== undefined || this.hasTimeout) {
      const what = `${verb} ${options.names.map((name) => JSON.stringify(name)).join(", ")}`;
      this.#own = new AcquisitionLimit(
        context,
        what,
        limits,
        this.#shutdownSignal,
        admitted?.waitedMs,
      );
    }
    this.signal = this.#own?.signal ?? this.#shutdownSignal;
  }

  /** The sections that have requested it. With any, it continues during a grace period. */
  get requesters(): readonly Section[] {
    return this.#wait.sections;
  }

  /** The time until its timeout; infinite without one. */
  get remainingMs(): number {
    return (this.#own?.deadlineMs ?? Infinity) - this.context.runtime.clock.nowMs();
  }

  get #shutdownSignal(): AbortSignal {
    return this.#wait.stages.signalOf(this.#wait.endsAt);
  }

  /** Opens a session. @returns its lease */
  open(session: Session, waitsOutOutages = true): Promise<bigint> {
    const { signal } = this;
    const retryIf = (error: unknown) => waitsOutOutages && isOutage(error);
    return retry(this.context.runtime, { signal, retryIf }, () => session.openInternal(signal));
  }

  /** Appends a new entry to its queues. @throws as {@link Entry.create} does */
  async enter(options: EntryOptions): Promise<Entry> {
    const leaseId = await this.open(options.session, options.waitsOutOutages);
    this.entry = new Entry(this.context, options, leaseId);
    await this.entry.create(this.signal);
    return this.entry;
  }

  /** Turns the result of a `try` into that of a request with `timeout: 0`. */
  async orTimeout<Held>(trying: Promise<Held | null>): Promise<Held> {
    const held = await trying;
    if (held !== null) return held;
    this.#obstacle = "found";
    const names = JSON.stringify(this.#options.names.join(", "));
    throw new ConclaveError("TIMEOUT", "not-applied", `${names} is not free, and the timeout is 0`);
  }

  /** Must precede every wait for another holder or waiter: see {@link AdmittedRequest}. */
  onWaitingForOthers(): void {
    this.#obstacle = "awaited";
    this.#admitted?.leave();
  }

  /**
   * Aborts {@link signal} if it has waited for others beyond its timeout. Timers fire one at a
   * time, so each timeout of a burst would otherwise let another overdue request write a key.
   */
  checkDeadline(): void {
    if (this.#obstacle !== "awaited" || this.#own === null) return;
    if (this.context.runtime.clock.nowMs() >= this.#own.deadlineMs) this.#own.expire?.();
  }

  /**
   * If it has waited for other tasks and still has time, {@link signal} outlasts the timeout until
   * {@link endOvertime}: see `overtime.ts`. Requires: it is bound to the session.
   */
  allowOvertime(session: Session): void {
    this.checkDeadline();
    if (this.#obstacle !== "awaited" || !this.hasTimeout || this.signal.aborted) return;
    this.#overtime = this.#own!.overtime(this.signal, session, this.#options.names);
    this.signal = this.#overtime.signal;
  }

  /** Lets the new entry wait briefly, even if its time is up. */
  shortenOvertime(): void {
    this.#overtime?.shorten();
  }

  endOvertime(): void {
    if (this.#overtime === null) return;
    this.#overtime[Symbol.dispose]();
    this.#overtime = null;
    this.signal = this.#attempt!.signal;
  }

  /**
   * What the entry does at the timeout, for {@link Entry.untilGranted}.
   * @param onLeaving called when its request has been sent
   */
  lastAttemptOf(entry: Entry, onLeaving?: () => void): LastAttempt | undefined {
    const limit = this.#own;
    if (limit === null) return undefined;
    return (last) => {
      const attempt = limit.maybeAttempt(entry, last, this.lastRoundTrips);
      if (attempt !== null) onLeaving?.();
      return attempt;
    };
  }

  /** The limit for the requests that complete a grant: see {@link AcquisitionLimit.extended}. */
  protected limitAfterGrant(session: Session, neededMs: number): JointSignal {
    const limit = this.#own?.extended(neededMs) ?? new JointSignal(this.#shutdownSignal);
    limit.alsoEndWith(session.internalSignal);
    return limit;
  }

  /**
   * Waits for the revocation of an attempt's own leases, unless the acquisition is overdue or
   * was cancelled. Its error then waits only briefly, and only if the entry may still exist.
   */
  untilRevoked(revoking: Promise<void>): Promise<void> | undefined {
    if (!this.#own?.signal.aborted && !this.#own?.isOverdue) return revoking;
    this.context.sessions.finishBeforeClose(revoking);
    this.#revoking = revoking;
    return undefined;
  }

  /** Ties the current attempt to its session. */
  bindTo(session: { readonly internalSignal: AbortSignal }): void {
    this.#attempt = this.#own && new JointSignal(this.#own.signal, session.internalSignal);
    const { stages, endsAt } = this.#wait;
    this.signal = this.#attempt?.signal ?? stages.signalFor(session, endsAt);
  }

  /**
   * Runs attempts until one acquires the name, publishes the wait on the diagnostics channels, and
   * disposes of the acquisition.
   * @throws the error of the last attempt; a timeout names the holder
   */
  async wait<Held>(kind: "lock" | "election", attempt: () => Promise<Held>): Promise<Held> {
    const { context, signal } = this;
    const endWait = beginWait(kind, this.#options.names);
    try {
      let held: Held;
      try {
        held = await attempt();
      } catch (error) {
        const retryIf = (each: unknown) => this.#maybeRestart(each);
        held = await retryAfter(error, context.runtime, { signal, retryIf }, attempt);
      }
      endWait?.(null);
      return held;
    } catch (error) {
      endWait?.(error);
      const isTimeOver = signal.aborted || this.isImmediate;
      if (!isTimeOver || !(isTimeout(error) || hasCode(error, "CANCELLED"))) {
        throw this.withOutcome(error);
      }
      const cleared = this.#untilCleared();
      const explaining = this.explained(error);
      await cleared;
      throw this.withOutcome(await explaining);
    } finally {
      this[Symbol.dispose]();
    }
  }

  /**
   * The caller is promised that nothing is left in the queue. In an outage, the deletion continues
   * in the background.
   */
  #untilCleared(): Promise<unknown> {
    const { context, entry } = this;
    const deleted = context.singleton(PendingReleases).untilCleared(entry?.keys ?? []);
    const cleared = entry?.hasLeft ? deleted : Promise.all([deleted, this.#revoking]);
    const limitMs = this.#own?.errorDelayMs ?? DIAGNOSIS_TIMEOUT_MS;
    return waitAtMost(context.runtime.clock, limitMs, cleared);
  }

  /** Returns the error, with the outcome of the whole acquisition instead of its last step. */
  withOutcome(error: unknown): unknown {
    return this.hasStolen ? inDoubt(error, "the previous holder may have lost the lock") : error;
  }

  /** Returns the error, with the holder if it is a timeout. */
  async explained(error: unknown): Promise<unknown> {
    if (!isTimeout(error)) return error;
    const { context, entry } = this;
    const { names, within } = this.#options;
    const wait = {
      queuedAt: entry?.createRevision || Infinity,
      keys: entry?.keys ?? [],
      mayBeDeadlock: within?.length === 0,
      obstacle: this.#obstacle,
      sinceMs: this.#own?.sinceMs ?? Infinity,
      reads: this.#own?.reads ?? undefined,
    };
    return await withHolder(context, error, names, wait);
  }

  /**
   * Prepares another attempt if an outage ended this one. A caller without a timeout is promised a
   * SessionLostError when it loses its place in the queue, so its attempt is repeated only if it
   * had none.
   */
  #maybeRestart(error: unknown): boolean {
    const isExpired = isSessionExpiry(error);
    // The attempts of an immediate request are those of a `try`, which report an outage.
    const isUnreachable = this.isImmediate && isOutage(error) && !isTimeout(error);
    if (!isUnreachable && (!isExpired || typeof this.#options.session === "object")) return false;
    if (!this.hasTimeout && this.entry?.createRevision) return false;
    this.unbind();
    return true;
  }

  /** Undoes {@link bindTo}, so that the end of that session does not end the next attempt. */
  protected unbind(): void {
    this.#attempt?.[Symbol.dispose]();
    this.signal = this.#own?.signal ?? this.#shutdownSignal;
  }

  [Symbol.dispose](): void {
    this.#wait.end();
    this.#admitted?.leave();
    this.#overtime?.[Symbol.dispose]();
    this.#attempt?.[Symbol.dispose]();
    this.#own?.[Symbol.dispose]();
  }
}
