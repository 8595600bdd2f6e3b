import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import { op } from "../../etcd/kv/op.ts";
import type { Session } from "../../etcd/session/session.ts";
import { OwnershipSignal } from "../../lifecycle/ownership-signal.ts";
import type { ErrorReporter } from "../../lifecycle/supervisor.ts";
import { PendingReleases } from "../../ownership/mutex/cleanup.ts";
import { ConclaveError, hasCode } from "../../support/errors/errors.ts";
import { BACKGROUND_DELAY, isKind, retry } from "../../support/runtime/retry.ts";
import { drawNonce, originOf, wallNowMs } from "../../support/runtime/runtime.ts";
import { Ledger, type LedgerOwner } from "./ledger.ts";
import type { QueueParts } from "./parts.ts";

/**
 * A worker's key, on the lease of its session. Every write of the worker requires the key, and the sweeper reassigns the jobs of
 * a worker without one. Once deleted, the key never returns: its name is used once, and the ledger rejects a late request.
 */
export class WorkerRegistration implements LedgerOwner, AsyncDisposable {
  readonly name: string;
  readonly key: string;
  readonly leaseId: bigint;
  /** Commits the registration, and then the claims. */
  readonly ledger: Ledger;
  /** True while the key exists. */
  readonly guard: Comparison;
  readonly #context: ClientContext;
  readonly #session: Session;
  readonly #reporter: ErrorReporter;
  readonly #lost: OwnershipSignal;
  #mayExist = false;

  constructor(queue: QueueParts, session: Session, leaseId: bigint, reporter: ErrorReporter) {
    this.#context = queue.context;
    this.#session = session;
    this.#reporter = reporter;
    this.#lost = OwnershipSignal.following(session.internalSignal);
    this.leaseId = leaseId;
    this.name = `${leaseId.toString(16)}-${drawNonce(queue.context.runtime.prng)}`;
    this.key = queue.keys.of(`worker/${this.name}`);
    this.guard = compare({ key: this.key }).exists();
    this.ledger = new Ledger(queue.context, queue.keys, this);
  }

  /** Aborts before another worker can get the jobs of this registration. */
  get lost(): AbortSignal {
    return this.#lost.internalSignal;
  }

  /** Keeps its session through a block of the event loop, while one job runs. */
  protect(timeoutMs: number | null): Disposable {
    return { [Symbol.dispose]: this.#session.protect(timeoutMs) };
  }

  /** @throws ConclaveError */
  async register(): Promise<void> {
    const moving = this.#context.sessions.beforeProtecting(this.#session);
    if (moving !== null) await moving;
    const since = new Date(wallNowMs(this.#context.runtime)).toISOString();
    const value = JSON.stringify({ ...originOf(this.#context.runtime), since });
    const writes = [op.put(this.key, value, { leaseId: this.leaseId })];
    try {
      await this.ledger.commit({ conditions: [], writes }, this.lost);
      this.#mayExist = true;
    } catch (error) {
      if (hasCode(error, "LEASE_NOT_FOUND")) {
        this.#session.onLeaseNotFound();
      }
      throw this.lost.aborted ? this.lost.reason : error;
    }
  }

  report(error: unknown): void {
    if (!isKind(error, "outage", "lost", "stopped")) this.#reporter.report(error);
  }

  /** Gives up the registration and its jobs, because its key is gone or its claims are unknown. */
  abandon(): void {
    this.#mayExist = true;
    const message = "the worker's registration was lost";
    this.#lost.abort(() => new ConclaveError("SESSION_LOST", "unknown", message));
  }

  /** Retries `attempt` after any error. @throws once the registration is lost */
  persist<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const signal = this.lost;
    const retryIf = (error: unknown): boolean => {
      this.report(error);
      return true;
    };
    return retry(this.#context.runtime, { signal, retryIf, delay: BACKGROUND_DELAY }, attempt);
  }

  /** Deletes the key. If that fails it is retried in the background, because the session may outlive the worker. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#lost[Symbol.dispose]();
    const signal = this.#session.internalSignal;
    if (!this.#mayExist || signal.aborted) return;
    await this.#context.kv.delete(this.key, { signal }).catch((error: unknown) => {
      this.report(error);
      this.#context.singleton(PendingReleases).add(this.#session, this.key, { again: false });
    });
  }
}
