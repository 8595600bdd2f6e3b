import { onAbort, pause } from "../abort.ts";
import { must } from "../arguments.ts";
import { ConclaveError, type LossReason } from "../errors.ts";
import type { Runtime } from "../runtime.ts";
import { closedError, type Transport } from "../transport/transport.ts";
import { Bindings } from "./bindings.ts";
import type { StartKeepAlive } from "./keep-alive.ts";
import { KeepAliveWorker } from "./keep-alive-worker.ts";
import { revokeLease } from "./leases.ts";
import { Renewer } from "./renewer.ts";
import { Session, type SessionParts } from "./session.ts";
import type { SessionTerms } from "./session-options.ts";
import type { WorkerConnection } from "./shared-cells.ts";

/** How the leases of one client are renewed: by this thread, or by a worker that is started when first needed. */
class KeepAlives {
  readonly #transport: Transport;
  readonly #runtime: Runtime;
  readonly #connection: WorkerConnection | null;
  #worker: Promise<KeepAliveWorker> | null = null;
  #isClosed = false;

  /** `connection` is what a worker connects with, null if a worker cannot. */
  constructor(transport: Transport, runtime: Runtime, connection: WorkerConnection | null) {
    this.#transport = transport;
    this.#runtime = runtime;
    this.#connection = connection;
  }

  /** @throws ConclaveError INTERNAL if a worker is wanted and cannot be started */
  async prepare(terms: SessionTerms): Promise<StartKeepAlive> {
    const { renewWhile } = terms;
    const startHere: StartKeepAlive = (lease, listener) =>
      new Renewer(this.#transport, this.#runtime, lease, listener, renewWhile);
    if (terms.keepalive === "main") return startHere;
    const worker = await this.#startedWorker();
    return (lease, listener) =>
      worker.keep(lease, listener, terms, startHere, this.#transport.restores.mark);
  }

  close(): void {
    this.#isClosed = true;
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
    const worker = await KeepAliveWorker.start(this.#runtime.clock, this.#connection);
    if (this.#isClosed) worker.close();
    return worker;
  }
}

/** The sessions of one client: one that is shared by default, and those forked from it. */
export class Sessions {
  readonly #parts: SessionParts;
  readonly #keepAlives: KeepAlives;
  readonly #terms: SessionTerms;
  readonly #all = new Set<Session>();
  /** Of leases that a restore may have revived. At most one for each session. */
  readonly #revocations = new Set<Promise<void>>();
  readonly #closed = new AbortController();
  #shared: Session;

  /** `connection` is what a keep-alive worker connects with, null if there can be none. */
  constructor(
    transport: Transport,
    runtime: Runtime,
    terms: SessionTerms,
    connection: WorkerConnection | null,
  ) {
    this.#terms = terms;
    this.#keepAlives = new KeepAlives(transport, runtime, connection);
    this.#parts = {
      transport,
      runtime,
      bindings: new Bindings(runtime, connection),
      prepareKeepAlive: (forTerms) => this.#keepAlives.prepare(forTerms),
      makeFork: (forked) => this.#make(forked),
      revokeLater: (leaseId, delayMs) => this.#revokeLater(leaseId, delayMs),
    };
    transport.restores.onRestore = () => {
      for (const session of [...this.#all]) session.onRestored();
    };
    this.#shared = this.#make(terms);
  }

  /** The shared session as it is, maybe lost. */
  get shared(): Session {
    return this.#shared;
  }

  /** The shared session to rest something new on: after a loss, a new one. */
  usable(): Session {
    if (this.#shared.state === "lost") this.#shared = this.#make(this.#terms);
    return this.#shared;
  }

  /** The session for a new hold; `closeOwn` is to be called when the hold is over. */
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
    const session = this.#make(this.#terms);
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

  #revokeLater(leaseId: bigint, delayMs: number): void {
    const { transport, runtime } = this.#parts;
    const revoke = async (): Promise<void> => {
      await revokeLease(transport, leaseId);
      this.#revocations.delete(revocation);
    };
    const revocation = pause(runtime.clock, delayMs, this.#closed.signal).then(revoke, revoke);
    this.#revocations.add(revocation);
  }

  #make(terms: SessionTerms): Session {
    this.assertOpen();
    const session = new Session(this.#parts, terms);
    this.#all.add(session);
    onAbort(session.signal, () => this.#all.delete(session));
    return session;
  }
}
