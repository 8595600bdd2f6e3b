import { must } from "../../support/arguments/arguments.ts";
import { onAbort, pause } from "../../support/async/abort.ts";
import { ConclaveError, type LossReason } from "../../support/errors/errors.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import { closedError, type Transport } from "../transport/transport.ts";
import { backedUp, NO_KEEP_ALIVE } from "./backed-up.ts";
import { BackupCheck } from "./backup-check.ts";
import { Bindings } from "./bindings.ts";
import type { StartKeepAlive } from "./keep-alive.ts";
import { KeepAliveWorker } from "./keep-alive-worker.ts";
import { revokeLease } from "./leases.ts";
import { Recovery } from "./recovery.ts";
import { Renewer } from "./renewer.ts";
import { Session, type SessionParts } from "./session.ts";
import type { ResolvedSessionOptions } from "./session-options.ts";
import type { WorkerConnection } from "./shared-cells.ts";

/** Renews the leases of one client, either on this thread or in a worker that is started on first use. */
class KeepAlives {
  readonly #transport: Transport;
  readonly #runtime: Runtime;
  readonly #connection: WorkerConnection | null;
  #worker: Promise<KeepAliveWorker> | null = null;
  /** A second worker, for sessions that the main thread renews too. */
  #backup: KeepAliveWorker | null = null;
  readonly #backupCheck = new BackupCheck();
  /** Its start is not repeated if it fails. */
  #hasBackupFailed = false;
  #isClosed = false;

  /** `connection` holds the worker's connection options. It is null with a custom transport. */
  constructor(transport: Transport, runtime: Runtime, connection: WorkerConnection | null) {
    this.#transport = transport;
    this.#runtime = runtime;
    this.#connection = connection;
  }

  /** @throws ConclaveError INTERNAL if the worker is required and cannot be started */
  async prepare(options: ResolvedSessionOptions): Promise<StartKeepAlive> {
    const { renewWhile } = options;
    const startHere: StartKeepAlive = (lease, listener) =>
      new Renewer(this.#transport, this.#runtime, lease, listener, renewWhile);
    const startIn =
      (worker: KeepAliveWorker, substitute: StartKeepAlive): StartKeepAlive =>
      (lease, listener) =>
        worker.keep(lease, listener, options, substitute, this.#transport.restores.mark);
    const backup = options.hasBackup ? this.#backupWorker() : null;
    const startBackup = backup && startIn(backup, () => NO_KEEP_ALIVE);
    if (startBackup !== null) return backedUp(startHere, startBackup, this.#backupCheck);
    if (options.keepalive === "main") return startHere;
    return startIn(await this.#startedWorker(), startHere);
  }

  /**
   * Its start is not awaited, because on a busy machine that would use up the new lease.
   * @returns null if no worker can be started
   */
  #backupWorker(): KeepAliveWorker | null {
    if (this.#connection === null || this.#isClosed || this.#hasBackupFailed) return null;
    if (this.#backup?.isDown === false) return this.#backup;
    const onFailed = (): null => {
      this.#hasBackupFailed = true;
      return null;
    };
    try {
      this.#backup = new KeepAliveWorker(this.#runtime.clock, this.#connection, true);
    } catch {
      return onFailed();
    }
    this.#backup.started.catch(onFailed);
    return this.#backup;
  }

  close(): void {
    this.#isClosed = true;
    this.#backup?.close();
    void this.#worker?.then((worker) => worker.close()).catch(() => {});
  }

  async #startedWorker(): Promise<KeepAliveWorker> {
    this.#worker ??= this.#startWorker();
    try {
      const worker = await this.#worker;
      if (!worker.isDown) return worker;
    } catch (cause) {
      this.#worker = null;
      const message = "the keep-alive worker could not be started";
      throw new ConclaveError("INTERNAL", "not-applied", message, { cause });
    }
    this.#worker = null;
    return this.#startedWorker();
  }

  async #startWorker(): Promise<KeepAliveWorker> {
    if (this.#connection === null) {
      throw new TypeError('session.keepalive: "worker" requires the default transport');
    }
    const worker = new KeepAliveWorker(this.#runtime.clock, this.#connection);
    await worker.started;
    if (this.#isClosed) worker.close();
    return worker;
  }
}

/** The sessions of one client: one that is shared by default, and those forked from it. */
export class Sessions {
  readonly #parts: SessionParts;
  readonly #keepAlives: KeepAlives;
  readonly #options: ResolvedSessionOptions;
  readonly #all = new Set<Session>();
  /**
   * Pending revocations: one for each session that a restore may have revived, for each cancelled
   * timed lock, for each closing session that first reads its keys, and for the own leases of each
   * request that has timed out.
   */
  readonly #revocations = new Set<Promise<void>>();
  readonly #closed = new AbortController();
  #shared: Session;

  /** `connection` holds the keep-alive worker's connection options. It is null with a custom transport. */
  constructor(
    transport: Transport,
    runtime: Runtime,
    options: ResolvedSessionOptions,
    connection: WorkerConnection | null,
  ) {
    this.#options = options;
    this.#keepAlives = new KeepAlives(transport, runtime, connection);
    this.#parts = {
      transport,
      runtime,
      bindings: new Bindings(runtime, connection, transport),
      recovery: new Recovery(transport, runtime),
      prepareKeepAlive: (options) => this.#keepAlives.prepare(options),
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

  /** Returns the shared session, replacing it first if it is lost. */
  usable(): Session {
    if (this.#shared.state === "lost") this.#shared = this.#make(this.#options);
    return this.#shared;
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
    return { session, closeOwn: () => session.close() };
  }

  async closeAll(reason: LossReason): Promise<void> {
    this.#closed.abort();
    const closing = [...this.#all].map((session) => session.close(reason));
    await Promise.all([...closing, ...this.#revocations]);
    this.#keepAlives.close();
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

  #make(options: ResolvedSessionOptions): Session {
    this.assertOpen();
    const session = new Session(this.#parts, options);
    this.#all.add(session);
    onAbort(session.internalSignal, () => this.#all.delete(session));
    return session;
  }
}
