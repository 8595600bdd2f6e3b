import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { must } from "../../support/arguments/arguments.ts";
import { onAbort, pause } from "../../support/async/abort.ts";
import type { LossReason } from "../../support/errors/errors.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import { closedError, type Transport } from "../transport/transport.ts";
import { Bindings } from "./bindings.ts";
import type { StartKeepAlive } from "./keep-alive.ts";
import { revokeLease } from "./leases.ts";
import { Losses } from "./losses.ts";
import { Recovery } from "./recovery.ts";
import { Renewer } from "./renewer.ts";
import { Session, type SessionParts } from "./session.ts";
import type { ResolvedSessionOptions } from "./session-options.ts";
import type { WorkerConnection } from "./shared-cells.ts";
import { noThreadError, StandbyClient, StandbyKeepAlive, whyUnusable } from "./standby.ts";

/** The most that a client's first lock, job or phase waits for its registrations to move. ms */
const MOVE_WAIT_MS = 1_000;

/** The sessions of one client: one that is shared by default, and those forked from it. */
export class Sessions {
  readonly losses: Losses;
  readonly #parts: SessionParts;
  /** Null with a custom transport. */
  readonly #standby: StandbyClient | null;
  readonly #options: ResolvedSessionOptions;
  readonly #all = new Set<Session>();
  /**
   * Pending revocations: one for each session that a restore may have revived, for each cancelled
   * timed lock, for each closing session that first reads its keys, and for the own leases of each
   * request that has timed out.
   */
  readonly #revocations = new Set<Promise<void>>();
  readonly #closed = new AbortController();
  readonly #outlastsBlocks: boolean;
  #shared: Session;
  #unprotected: Session | null = null;
  /** Null until a lock, a job or a phase has been requested on the shared session. */
  #ofRegistrations: Session | null = null;
  /** For each registration, the function that moves it off the shared session. */
  readonly #moves = new Set<() => Promise<void>>();
  #moving: Promise<void> | null = null;

  /** `connection` holds the standby thread's connection options. It is null with a custom transport. */
  constructor(
    transport: Transport,
    runtime: Runtime,
    options: ResolvedSessionOptions,
    connection: WorkerConnection | null,
  ) {
    this.#options = options;
    this.#outlastsBlocks = connection !== null && options.blockLimitMs > 0;
    this.losses = new Losses(runtime);
    this.#standby = connection && new StandbyClient(transport, runtime, connection);
    this.#parts = {
      transport,
      runtime,
      bindings: new Bindings(runtime, connection, transport),
      recovery: new Recovery(transport, runtime),
      losses: this.losses,
      prepareKeepAlive: (options) => this.#prepareKeepAlive(options),
      // A simulated pause stands for a block of a process that could have a thread.
      whyNoThread: () =>
        runtime.isSimulated ? null : (this.#standby?.whyUnavailable() ?? whyUnusable(connection)),
      makeFork: (forked) => this.#make(forked),
      revokeLater: (leaseId, delayMs) => this.revokeLater(leaseId, delayMs),
      finishBeforeClose: (revocation) => this.finishBeforeClose(revocation),
    };
    transport.restores.onRestore = () => {
      for (const session of [...this.#all]) session.onRestored();
    };
    this.#shared = this.#make(options);
  }

  /** The current shared session, which may be lost. */
  get shared(): Session {
    return this.#shared;
  }

  /** The time since an outage has last cost this client a session; infinite if none has. */
  get sinceOutageMs(): number {
    return this.#parts.runtime.clock.nowMs() - this.#parts.recovery.outageAtMs;
  }

  /** Returns the shared session, replacing it first if it is lost. */
  usable(): Session {
    if (this.#shared.state === "lost") this.#shared = this.#make(this.#options);
    return this.#shared;
  }

  /**
   * The session for a role that the SDK performs for other processes. Unlike the shared one, it
   * does not outlast a block in a lock or a job, so that another process takes the role over.
   */
  unprotected(): Session {
    if (!this.#outlastsBlocks) return this.usable();
    if (this.#unprotected === null || this.#unprotected.state === "lost") {
      const own = {
        keepalive: "main",
        stallLimitMs: 0,
        blockLimitMs: 0,
        isInternal: true,
      } as const;
      this.#unprotected = this.#make({ ...this.#options, ...own });
    }
    return this.#unprotected;
  }

  /**
   * The session for registrations. A process that hangs under a lock must not stay listed, so it is
   * the shared one only until {@link beforeProtecting}.
   */
  forRegistrations(): Session {
    if (this.#ofRegistrations?.state === "lost") this.#ofRegistrations = this.#make(this.#options);
    return this.#ofRegistrations ?? this.usable();
  }

  /**
   * Calls `move` when {@link forRegistrations} ceases to be the shared session.
   * Requires: it never rejects.
   * @returns a function that removes it
   */
  onRegistrationsMove(move: () => Promise<void>): () => void {
    this.#moves.add(move);
    return () => this.#moves.delete(move);
  }

  /**
   * Call it before requesting something that keeps `session` through a block. The work may hang at
   * once, so the registrations have to leave that session first.
   * @returns null if there is nothing to wait for. Never rejects
   */
  beforeProtecting(session: Session): Promise<void> | null {
    if (session !== this.#shared) return null;
    if (this.#ofRegistrations !== null) return this.#moving;
    const { blockLimitMs, stallLimitMs } = this.#options;
    if (this.#standby === null || blockLimitMs <= stallLimitMs) return null;
    this.#ofRegistrations = this.#make(this.#options);
    if (this.#moves.size === 0) return null;
    const moved = Promise.all([...this.#moves].map((move) => move()));
    this.#moving = waitAtMost(this.#parts.runtime.clock, MOVE_WAIT_MS, moved).then(() => {
      this.#moving = null;
    });
    return this.#moving;
  }

  /** Selects the session for a new lock or leadership. Call `closeOwn` after the release. */
  choose(choice: "shared" | "own" | Session | undefined): {
    readonly session: Session;
    readonly closeOwn: () => Promise<void>;
  } {
    const isChoice =
      choice == null || choice === "shared" || choice === "own" || choice instanceof Session;
    must(isChoice, "session", '"shared", "own" or a session', choice);
    const keep = async () => {};
    if (choice instanceof Session) return { session: choice, closeOwn: keep };
    if (choice !== "own") return { session: this.usable(), closeOwn: keep };
    const session = this.#make(this.#options);
    return { session, closeOwn: () => session.end() };
  }

  async closeAll(reason: LossReason): Promise<void> {
    this.#closed.abort();
    const closing = [...this.#all].map((session) => session.end(reason));
    await Promise.all([...closing, ...this.#revocations]);
    this.#standby?.close();
  }

  /** Renews the sessions only for their `stallLimit`, and opens no others. Resolves when all have ended. */
  async runOut(): Promise<void> {
    this.#closed.abort();
    await Promise.all([...this.#all].map((session) => session.runOut()));
  }

  /** @throws ConclaveError CLOSED after {@link closeAll} */
  assertOpen(): void {
    if (this.#closed.signal.aborted) throw closedError();
  }

  /** Revokes a lease after `delayMs`, or when the client closes. {@link closeAll} waits for it. */
  revokeLater(leaseId: bigint, delayMs: number): void {
    const { transport, runtime } = this.#parts;
    const revoke = () => revokeLease(transport, leaseId);
    this.finishBeforeClose(pause(runtime.clock, delayMs, this.#closed.signal).then(revoke, revoke));
  }

  /** Makes {@link closeAll} wait for a revocation. Requires: it never rejects. */
  finishBeforeClose(revocation: Promise<void>): void {
    this.#revocations.add(revocation);
    void revocation.then(() => this.#revocations.delete(revocation));
  }

  /** @throws ConclaveError INTERNAL if `keepalive` requires a thread, and none can serve */
  async #prepareKeepAlive(options: ResolvedSessionOptions): Promise<StartKeepAlive> {
    const { transport, runtime } = this.#parts;
    const standby = this.#standby;
    if (options.keepalive === "worker") {
      if (standby === null) throw noThreadError(whyUnusable(null)!);
      this.assertOpen();
      await standby.require();
    } else if (standby === null || options.blockLimitMs === 0) {
      return (lease, listener) =>
        new Renewer(transport, runtime, lease, listener, options.renewWhile);
    }
    return (lease, listener) => new StandbyKeepAlive(standby, lease, listener, options);
  }

  #make(options: ResolvedSessionOptions): Session {
    this.assertOpen();
    const session = new Session(this.#parts, options);
    this.#all.add(session);
    onAbort(session.internalSignal, () => this.#all.delete(session));
    return session;
  }
}
