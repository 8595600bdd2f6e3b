/** The main thread's end of the standby thread, which all clients of the process share. */
/// <reference path="./script.d.ts" />
import { Worker } from "node:worker_threads";
import { messageOf } from "../../support/errors/errors.ts";
import { ONCE, warn } from "../../support/errors/warn.ts";
import { defaultCasUnless } from "./default-cas.ts";
import renewalsScript from "./renewals-main.ts?script";
import { Heartbeat, sharedNowMs } from "./shared-cells.ts";
import script from "./standby-main.ts?script";
import { StandbyCounts, type StandbyRequest, type StandbyStart } from "./standby-protocol.ts";

/** Requests that the thread has not read. Count. Beyond it, the thread is given up. */
export const UNREAD_MAX = 50_000;
const RESOURCE_LIMITS = {
  // By default, V8 reserves up to 512 MiB, and aborts the process if that exceeds `ulimit -v`.
  codeRangeSizeMb: 16,
  maxYoungGenerationSizeMb: 2,
} as const;

/** A copy of the SDK that runs the thread for itself and for later copies with its scripts. */
interface Provider {
  readonly script: string;
  readonly renewalsScript: string;
  join(replacesFailed: boolean): StandbyThread;
}

/** Change it with the public members of {@link StandbyThread}, which other copies use. */
const PROVIDERS = Symbol.for("conclave.standby");

let current: StandbyThread | null = null;

export class StandbyThread {
  /** The shared time. Another copy's may differ, because it counts suspends from its load. */
  readonly nowMs: () => number = sharedNowMs;
  /** The last time at which the main thread has worked on a lease. */
  readonly heartbeat: Heartbeat = new Heartbeat();
  readonly #counts = new StandbyCounts();
  #failure: string | null = null;
  /** Null after a {@link failure}. */
  #worker: Worker | null = null;
  /** The default CAs that it was last told to trust. */
  #sentCas: readonly string[] | null = null;
  #lastClientId = 0;
  #loading: Promise<unknown> | null = null;

  /**
   * The thread, which is started if necessary. It runs until every caller has left. Copies of the
   * SDK share it, because a development server may load one with each reload.
   * @param replacesFailed whether to start another one if it has failed
   */
  static join(replacesFailed: boolean): StandbyThread {
    const shared = process as { [PROVIDERS]?: Provider[] };
    shared[PROVIDERS] ??= [];
    const isSame = (it: Provider) => it.script === script && it.renewalsScript === renewalsScript;
    const provider = shared[PROVIDERS].find(isSame);
    if (provider !== undefined) return provider.join(replacesFailed);
    shared[PROVIDERS].push({ script, renewalsScript, join: StandbyThread.#joinOwn });
    return StandbyThread.#joinOwn(replacesFailed);
  }

  static #joinOwn(replacesFailed: boolean): StandbyThread {
    if (replacesFailed && current?.failure) current = null;
    if (current === null || !current.#counts.maybeAddClient()) {
      current = new StandbyThread();
    }
    return current;
  }

  /** It reads its requests when it has started, even if the main thread is blocked by then. */
  constructor() {
    this.#counts.maybeAddClient();
    const [heartbeat, counts] = [this.heartbeat.buffer, this.#counts.buffer];
    const workerData: StandbyStart = { heartbeat, counts, renewalsScript };
    // The program has not asked for the thread, and does not expect its preloads to run again.
    // Deno would ask for the permission to read the environment.
    const hasFlags = !process.versions.deno && process.env.NODE_OPTIONS;
    const env = hasFlags ? { env: { ...process.env, NODE_OPTIONS: "" } } : {};
    const options = { eval: true, name: "conclave-standby", workerData, execArgv: [], ...env };
    try {
      const worker = new Worker(script, { ...options, resourceLimits: RESOURCE_LIMITS });
      worker.unref();
      worker.on("error", (error: Error) => this.#fail(error.message));
      worker.once("exit", () => this.#counts.hasEnded || this.#fail("it has exited"));
      this.#worker = worker;
    } catch (error) {
      this.#fail(messageOf(error)); // There are no threads here.
    }
  }

  /** Why it could not be started, or has stopped. Null while it works. */
  get failure(): string | null {
    return this.#failure;
  }

  /** Resolves when the thread has loaded its network code, or has a {@link failure}. */
  async load(): Promise<void> {
    const worker = this.#worker;
    if (worker === null) return;
    this.#loading ??= new Promise((resolve) => {
      for (const event of ["message", "error", "exit"]) worker.once(event, resolve);
      this.post({ kind: "load" });
    });
    await this.#loading;
  }

  newClientId(): number {
    return ++this.#lastClientId;
  }

  leave(): void {
    this.#counts.removeClient();
  }

  post(request: StandbyRequest): void {
    if (this.#worker === null) return;
    try {
      this.#worker.postMessage(request);
    } catch {
      return; // TLS options with a function or a context cannot be copied.
    }
    if (this.#counts.onSent() >= UNREAD_MAX) this.#fail("it does not read its requests");
  }

  /** A program can replace its default CAs at any time, and no event reports that. */
  sendCas(): void {
    const certificates = this.#worker === null ? null : defaultCasUnless(this.#sentCas);
    if (certificates === null) return;
    this.#sentCas = certificates;
    this.post({ kind: "trust", certificates });
  }

  #fail(message: string): void {
    if (this.#failure !== null) return;
    this.#failure = message;
    this.#worker = null;
    if (!this.#counts.hasStarted) return;
    const effect = "A holder that blocks the event loop now loses its session";
    warn("CONCLAVE_KEEPALIVE_WORKER", `the standby thread failed: ${message}. ${effect}`, ONCE);
  }
}
