import { Worker } from "node:worker_threads";
import type { Clock, Timer } from "@conclave/base";
import { ConclaveError } from "../errors.ts";
import type { ClusterMark } from "../transport/restore-detector.ts";
import type { TokenKeeper } from "../transport/tokens.ts";
import type {
  KeepAlive,
  KeepAliveListener,
  LeaseToKeep,
  Renewal,
  StartKeepAlive,
} from "./keep-alive.ts";
import type { SessionTerms } from "./session-options.ts";
import {
  Heartbeat,
  SharedLease,
  sharedNowMs,
  type WorkerConnection,
  type WorkerReport,
  type WorkerRequest,
  type WorkerStart,
} from "./shared-cells.ts";
import script from "./worker-main.ts?script";

/** What one lease needs of the worker that keeps it. */
export interface WorkerLink {
  readonly stallLimitMs: number;
  readonly renewWhile: () => boolean;
  /** Takes over when the thread ends. */
  readonly startHere: StartKeepAlive;
  /** The session's clock minus the shared one, ms. */
  readonly aheadMs: number;
  /** Since the main thread's last sign of life. */
  silentForMs(): number;
  post(request: WorkerRequest): void;
  onStopped(): void;
}

/** One lease that a worker keeps alive, seen from the main thread. */
export class WorkerKeepAlive implements KeepAlive {
  readonly #lease: LeaseToKeep;
  readonly #listener: KeepAliveListener;
  readonly #link: WorkerLink;
  readonly #shared = new SharedLease();
  #renewalsSeen = 0;
  /** As of the last renewal that was seen. */
  #proven: Pick<Renewal, "sentAtMs" | "ttlMs">;
  #substitute: KeepAlive | null = null;
  #isStopped = false;

  constructor(lease: LeaseToKeep, listener: KeepAliveListener, link: WorkerLink) {
    this.#lease = lease;
    this.#listener = listener;
    this.#link = link;
    this.#proven = lease;
  }

  start(): void {
    const { stallLimitMs, aheadMs, post } = this.#link;
    this.#shared.withhold(!this.#link.renewWhile());
    const lease = { ...this.#lease, sentAtMs: this.#lease.sentAtMs - aheadMs };
    post({ kind: "keep", lease, cells: this.#shared.buffer, stallLimitMs });
  }

  takeNews(): Renewal | "stalled" | null {
    if (this.#substitute !== null) return this.#substitute.takeNews();
    if (this.#isStalled()) return "stalled";
    const { renewals } = this.#shared;
    if (renewals === this.#renewalsSeen) return null;
    this.#renewalsSeen = renewals;
    const renewal = this.#shared.lastRenewal();
    const sentAtMs = renewal.sentAtMs + this.#link.aheadMs;
    this.#proven = { sentAtMs, ttlMs: renewal.ttlMs };
    return { ...renewal, sentAtMs };
  }

  renewNow(): void {
    this.#substitute?.renewNow();
    this.#link.post({ kind: "renew", leaseId: this.#lease.leaseId });
  }

  stop(): void {
    this.#isStopped = true;
    this.#substitute?.stop();
    this.#link.post({ kind: "drop", leaseId: this.#lease.leaseId });
    this.#link.onStopped();
  }

  /** The main thread is about to give a sign of life. */
  onBeat(): void {
    this.#shared.withhold(!this.#link.renewWhile());
    if (this.#isStalled()) this.#listener.onNews();
  }

  /** A report that a renewal is late may have waited until the renewal was there after all. */
  onLate(afterRenewals: number): void {
    if (this.#shared.renewals === afterRenewals) this.#listener.onLate();
  }

  onFailed(error: ConclaveError): void {
    this.#listener.onFailed(error);
  }

  onGone(): void {
    this.#listener.onGone();
  }

  onRestored(): void {
    this.#listener.onRestored?.();
  }

  onWorkerDown(): void {
    this.#listener.onNews();
    if (this.#isStopped) return;
    const { sentAtMs, ttlMs } = this.#proven;
    this.#substitute = this.#link.startHere({ ...this.#lease, sentAtMs, ttlMs }, this.#listener);
  }

  /** Both judge by the same limit, but the worker by its own time: what it found holds. */
  #isStalled(): boolean {
    return this.#shared.isStalled || this.#link.silentForMs() > this.#link.stallLimitMs;
  }
}

/// <reference path="./script.d.ts" />

/** How often the main thread gives a sign of life. */
const BEAT_EVERY_MS = 100;

/**
 * The main thread's end of the worker that renews the leases of one client.
 *
 * The worker renews only while the main thread gives signs of life, so that a process that hangs does not hold its locks
 * for ever (failure mode 18), and a main thread that computes does not lose them at once (failure mode 19).
 */
export class KeepAliveWorker {
  readonly #worker: Worker;
  readonly #clock: Clock;
  readonly #heartbeat: Heartbeat;
  readonly #kept = new Map<bigint, WorkerKeepAlive>();
  #lastBeatMs = 0;
  #nextBeat: Timer | null = null;
  #isDown = false;
  readonly #tokens: TokenKeeper | undefined;

  private constructor(
    worker: Worker,
    clock: Clock,
    heartbeat: Heartbeat,
    tokens: TokenKeeper | undefined,
  ) {
    this.#worker = worker;
    this.#clock = clock;
    this.#heartbeat = heartbeat;
    this.#tokens = tokens;
    worker.on("message", (report: WorkerReport) => this.#onReport(report));
    worker.on("exit", () => this.#onExit());
  }

  /** @throws what keeps the thread from starting */
  static start(
    clock: Clock,
    { endpoints, tls, tokens }: WorkerConnection,
  ): Promise<KeepAliveWorker> {
    const heartbeat = new Heartbeat();
    const token = tokens?.token ?? "";
    const workerData: WorkerStart = { endpoints, tls, token, heartbeat: heartbeat.buffer };
    // The process's own flags may preload what has no business in this thread, or cannot be loaded there.
    const options = { eval: true, name: "conclave-keep-alive", workerData, execArgv: [] };
    return new Promise((resolve, reject) => {
      const worker = new Worker(script, options);
      worker.unref();
      const stopFollowing = tokens?.follow(() =>
        worker.postMessage({ kind: "token", token: tokens.token } satisfies WorkerRequest),
      );
      worker.once("exit", () => stopFollowing?.());
      // Without a listener the error of the thread would end the process. After the start, "exit" tells enough.
      worker.on("error", reject);
      worker.once("exit", () => reject(new Error("the worker thread exited")));
      worker.once("message", () => resolve(new KeepAliveWorker(worker, clock, heartbeat, tokens)));
    });
  }

  /** Whether the worker thread exited, so that another has to be started for what comes. */
  get isDown(): boolean {
    return this.#isDown;
  }

  /** `startHere` takes over if the thread ends. `cluster` has granted the lease. */
  keep(
    lease: LeaseToKeep,
    listener: KeepAliveListener,
    { stallLimitMs, renewWhile }: SessionTerms,
    startHere: StartKeepAlive,
    cluster: ClusterMark,
  ): KeepAlive {
    this.#post({ kind: "cluster", cluster });
    const aheadMs = this.#clock.nowMs() - sharedNowMs();
    const kept = new WorkerKeepAlive(lease, listener, {
      stallLimitMs,
      renewWhile,
      startHere,
      aheadMs,
      silentForMs: () => this.#clock.nowMs() - this.#lastBeatMs,
      post: (request) => this.#post(request),
      onStopped: () => this.#forget(lease.leaseId),
    });
    this.#beat();
    this.#kept.set(lease.leaseId, kept);
    kept.start();
    if (this.#isDown) kept.onWorkerDown();
    return kept;
  }

  close(): void {
    this.#isDown = true;
    this.#nextBeat?.cancel();
    // Bun 1.3 crashes the process when a worker is terminated with an open socket, so there the worker ends by itself.
    if (process.versions.bun === undefined) void this.#worker.terminate();
    else this.#worker.postMessage({ kind: "close" } satisfies WorkerRequest);
  }

  #post(request: WorkerRequest): void {
    if (!this.#isDown) this.#worker.postMessage(request);
  }

  /** Looks first: after a silence that was too long, a sign of life comes too late. */
  #beat(): void {
    this.#nextBeat?.cancel();
    for (const kept of this.#kept.values()) kept.onBeat();
    this.#lastBeatMs = this.#clock.nowMs();
    this.#heartbeat.beat(sharedNowMs());
    this.#nextBeat = this.#clock.setTimer(BEAT_EVERY_MS, () => this.#beat());
  }

  #forget(leaseId: bigint): void {
    this.#kept.delete(leaseId);
    if (this.#kept.size === 0) this.#nextBeat?.cancel();
  }

  #onReport(report: WorkerReport): void {
    if (report.kind === "late") this.#kept.get(report.leaseId)?.onLate(report.afterRenewals);
    // What it fails with is told to the next call.
    if (report.kind === "refused") this.#tokens?.replace(report.token).catch(() => {});
    if (report.kind === "failed") {
      const error = new ConclaveError(report.code, "not-applied", report.message);
      this.#kept.get(report.leaseId)?.onFailed(error);
    }
    if (report.kind === "gone") this.#kept.get(report.leaseId)?.onGone();
    if (report.kind === "restored") this.#kept.get(report.leaseId)?.onRestored();
  }

  #onExit(): void {
    if (this.#isDown) return;
    this.#isDown = true;
    process.emitWarning("the keep-alive worker exited; the main thread now renews the leases", {
      code: "CONCLAVE_KEEPALIVE_WORKER",
    });
    for (const kept of this.#kept.values()) kept.onWorkerDown();
  }
}
