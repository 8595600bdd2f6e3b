import { Lifecycle, waitAtMost } from "../lifecycle/lifecycle.ts";
import { must } from "../support/arguments/arguments.ts";
import { OperationLimit, pause } from "../support/async/abort.ts";
import { RELEASE } from "../support/release.ts";
import { isCertificateFailure, isOutage, retryAfter } from "../support/runtime/retry.ts";
import { forUpkeep, type Runtime } from "../support/runtime/runtime.ts";
import { Namespace } from "./kv/keys.ts";
import { Kv } from "./kv/kv.ts";
import type { Op } from "./kv/op.ts";
import { type Results, Txn } from "./kv/txn.ts";
import type { ClientSettings } from "./options.ts";
import { Leases } from "./session/leases.ts";
import type { Session } from "./session/session.ts";
import { Sessions } from "./session/sessions.ts";
import { Connection } from "./transport/connection.ts";
import {
  type CallLimits,
  type ClosableCaller,
  closedError,
  Transport,
} from "./transport/transport.ts";
import { WatchHub } from "./watch/watch-hub.ts";

/** Everything that the recipes of one client share. All per-client state is reachable from here. */
export class ClientContext {
  /** Adapters of every release read it, so it keeps its name. */
  readonly release: string = RELEASE;
  readonly runtime: Runtime;
  /**
   * For the loops that keep a hold. They continue while a callback outlasts the client, without
   * keeping the process alive.
   */
  readonly upkeep: { readonly runtime: Runtime; readonly closed: AbortSignal };
  readonly transport: Transport;
  readonly connection: Connection;
  readonly namespace: Namespace;
  /** Like {@link leases} and {@link txn}, it is for the SDK's own calls, which no shutdown waits for. */
  readonly kv: Kv;
  readonly leases: Leases;
  readonly hub: WatchHub;
  readonly sessions: Sessions;
  readonly lifecycle: Lifecycle = new Lifecycle();
  /** Whether the client was created without waiting for the cluster. */
  isLazy = false;
  /**
   * Called when the server refuses a watch because of a limit. It closes the watches that only make
   * this client faster, and returns whether it is worth repeating the request.
   */
  freeWatches: () => boolean = () => false;
  readonly #caller: ClosableCaller;
  readonly #leaderHub: WatchHub;
  readonly #closed = new AbortController();
  readonly #disconnected = new AbortController();
  #disconnecting: Promise<void> | null = null;
  readonly #state = new Map<unknown, unknown>();

  constructor(caller: ClosableCaller, settings: ClientSettings, runtime: Runtime) {
    this.#caller = caller;
    this.runtime = runtime;
    this.transport = new Transport(caller, runtime, settings.transport);
    this.connection = new Connection(this.transport, runtime, settings.session.ttlMs);
    this.namespace = new Namespace(settings.namespace);
    const lasting = forUpkeep(runtime);
    this.upkeep = { runtime: lasting, closed: this.disconnected };
    this.hub = new WatchHub(this.transport, lasting, () => this.freeWatches());
    this.#leaderHub = new WatchHub(this.transport, lasting, () => this.freeWatches());
    this.sessions = new Sessions(this.transport, lasting, settings.session, settings.worker);
    this.kv = new Kv(this.transport, this.namespace);
    this.leases = new Leases(this.transport, this.namespace, runtime);
  }

  /** Aborts with CLOSED when the client is closed, after any grace period. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /**
   * Aborts when the sessions end. That is after {@link closed} if a callback outlasts the client.
   */
  get disconnected(): AbortSignal {
    return this.#disconnected.signal;
  }

  /** For the few watches whose events hand a lock over. They go to the leader, because followers learn of a commit later. */
  get handoverHub(): WatchHub {
    const leader = this.transport.leaderForWatches;
    return leader === undefined ? this.hub : this.#leaderHub.prefer(leader);
  }

  /** This client's only instance of `type`, created on first use. Recipes keep their per-client state in such classes. */
  singleton<State>(type: new (context: ClientContext) => State): State {
    const known = this.#state.get(type);
    if (known !== undefined) return known as State;
    const state = new type(this);
    this.#state.set(type, state);
    return state;
  }

  txn(): Txn {
    return new Txn(this.transport, this.namespace);
  }

  /** A linearizable read of several keys and ranges at one revision. @throws ConclaveError */
  async readAll<const Ops extends readonly Op<unknown>[]>(
    limits: CallLimits,
    ...ops: Ops
  ): Promise<{ readonly revision: number; readonly results: Results<Ops> }> {
    const txn = this.txn().then(...ops);
    const { revision, results } = await txn.commitAs("read", limits);
    return { revision, results: results as Results<Ops> };
  }

  /** Starts the limits of an operation of several steps. `what` names it in the message of a timeout. */
  limit(what: string, limits: CallLimits): OperationLimit {
    return new OperationLimit(this.runtime.clock, what, limits, 0, () => this.connection.outage);
  }

  /** Like {@link limit}, for an operation that a graceful `close` waits for. */
  beginCall(what: string, limits: CallLimits): OperationLimit {
    const limit = this.limit(what, limits);
    const section = this.lifecycle.openCall();
    limit.stopWith(() => section?.end());
    return limit;
  }

  /**
   * Starts work that keeps running. On a lazy client, a start that fails before the cluster has
   * ever served a call is repeated.
   */
  async onceReachable<Work>(limits: CallLimits, start: () => Promise<Work>): Promise<Work> {
    const deadlineMs = this.runtime.clock.nowMs() + (limits.timeoutMs ?? Number.POSITIVE_INFINITY);
    let isEarly = false;
    const attempt = (): Promise<Work> => {
      isEarly = this.isLazy && !this.connection.hasBeenServed;
      return start();
    };
    const retryIf = (error: unknown) => isEarly && isOutage(error) && !isCertificateFailure(error);
    return attempt().catch(async (error: unknown) => {
      if (!retryIf(error)) throw error;
      using limit = this.limit("waiting for the cluster", { signal: limits.signal });
      limit.alsoEndWith(this.closed);
      limit.signal.throwIfAborted();
      const plan = { signal: limit.signal, retryIf, deadlineMs };
      return await retryAfter(error, this.runtime, plan, attempt);
    });
  }

  /**
   * Ends the sessions, the watches and the connections. Never rejects.
   * @param isForced whether to end the sessions under running callbacks. Otherwise those sessions
   *   and the connections remain until the callbacks have ended, or for their `stallLimit`
   */
  async close(isForced = true): Promise<void> {
    // A program need not await its writes, and cannot tell which of them have been sent.
    const burst = this.transport.admission.finishBurst(this.#closingTimeoutMs);
    if (burst !== null) await burst;
    const busy = isForced ? [] : this.lifecycle.busyHolders;
    this.#closed.abort(closedError());
    if (busy.length === 0) return await this.#disconnect();
    const expired = this.sessions.runOut();
    for (const hub of [this.hub, this.#leaderHub]) hub.keepOnlyGuards(closedError());
    this.runtime.upkeep?.unref();
    const ended = Promise.all(busy.map((section) => section.untilEnded()));
    void Promise.race([ended, expired]).then(() => this.#disconnect());
    // The caller may exit at once, and Node prints the shutdown's warning only in the next tick.
    await pause(this.runtime.clock, 0);
  }

  get #closingTimeoutMs(): number {
    return this.lifecycle.timeToCloseMs(this.transport.timeoutMs);
  }

  #disconnect(): Promise<void> {
    this.#disconnecting ??= this.#endSessionsAndConnections();
    return this.#disconnecting;
  }

  async #endSessionsAndConnections(): Promise<void> {
    this.#disconnected.abort(closedError());
    const ended = this.sessions.closeAll("shutdown");
    const limitMs = this.#closingTimeoutMs;
    const isShortened = limitMs < this.transport.timeoutMs;
    await (isShortened ? waitAtMost(this.runtime.clock, limitMs, ended) : ended);
    for (const hub of [this.hub, this.#leaderHub]) hub.close(closedError());
    this.transport.close();
    this.connection.onChange("closed");
    this.#caller.close();
  }
}

/** @throws TypeError for `"own"`, which an untyped caller may pass: nothing would close such a session */
export function sessionFor(sessions: Sessions, choice: "shared" | Session | undefined): Session {
  must((choice as unknown) !== "own", "session", '"shared" or a Session', choice);
  return sessions.choose(choice).session;
}
