import { nextChance } from "@conclave/base";
import type { ConnectOptions } from "@conclave/client";
import { type BegunHold, Client, clientSettings } from "@conclave/client/simulation";
import { Channel, clockTurn, type Dial } from "@conclave/rpc";
import { forkPrng, type SimulatedMember } from "@conclave/testing/cluster";
import { withAuth } from "../../../packages/client/src/etcd/transport/auth-caller.ts";
import type { Runtime } from "../../../packages/client/src/support/runtime/runtime.ts";
import { SimulatedProcess } from "../../../packages/testing/src/recorded-client.ts";
import { SESSION } from "../checks/drift.ts";
import type { SdkHold } from "../history.ts";
import type { AppProcess, WorkClient } from "./client.ts";

/** Shorter than the TTL of a session, so that a process meets the keys of its predecessor. */
const RESTART_MS_MAX = 500;

/** The shortest is near a round trip, so that requests for progress overlap. */
const PROGRESS_INTERVALS_MS = [10, 10, 100, 1_000] as const;

/** The only lock that is requested with `retain`. */
export const RETAINED = "retained";
/** The names of open entities. Like the sections of a retained lock, their copies share a fence. */
export const ENTITY_PREFIX = "entity/";

/**
 * Runs `main` in a new process, and again whenever that process has ended, until the client stops.
 * The promises of a crashed process never settle, so `main` must record a call before making it.
 */
export async function runApplication(
  client: WorkClient,
  name: string,
  main: (app: Application) => Promise<unknown>,
): Promise<void> {
  while (!client.isStopping) {
    const app = new Application(client, name);
    client.applications.add(app);
    await Promise.race([main(app).then(() => app.close()), app.crashed]);
    client.applications.delete(app);
    await client.think(RESTART_MS_MAX);
  }
}

/** One process that uses the SDK. All its holds are recorded. */
export class Application implements AppProcess {
  readonly name: string;
  /** Also the name of its machine. Unlike the application's name, it changes with a restart. */
  readonly processName: string;
  readonly sdk: Client;
  /** Its endpoints: the members that existed when it started. */
  readonly knownMembers: readonly SimulatedMember[];
  readonly #client: WorkClient;
  readonly #process: SimulatedProcess;
  readonly #stopping = new AbortController();
  readonly #crashed = Promise.withResolvers<void>();
  readonly #closed = Promise.withResolvers<void>();
  readonly #holds = new Set<SdkHold>();
  #state: "running" | "closing" | "crashed" = "running";
  #suspendedAtMs = 0;

  constructor(client: WorkClient, name: string) {
    const { clock, network } = client.cluster;
    this.#client = client;
    this.name = name;
    this.processName = `${client.drawUnique()}.${name}`;
    this.#process = new SimulatedProcess(this.processName, clock, network);
    this.knownMembers = [...client.cluster.members];
    this.sdk = this.#createSdk();
    this.note("starts");
  }

  /** Aborts when the application should start no more work. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  get isStopping(): boolean {
    return this.stopping.aborted;
  }

  get isClosing(): boolean {
    return this.#state === "closing";
  }

  get isSuspended(): boolean {
    return this.#process.isStopped;
  }

  get crashed(): Promise<void> {
    return this.#crashed.promise;
  }

  /** Resolves when the process has crashed, or has closed its client. */
  get ended(): Promise<void> {
    return Promise.race([this.crashed, this.#closed.promise]);
  }

  note(text: string): void {
    this.#client.cluster.note(`${this.processName} ${text}`);
  }

  /** Waits for a random time, and for as long as the process is suspended. */
  think(maxMs = 14): Promise<void> {
    return new Promise((resolve) => this.#process.setTimer(this.#client.below(maxMs), resolve));
  }

  stop(): void {
    this.#process.setTimer(0, () => this.#stopping.abort());
  }

  /** Requires: the process is not suspended. */
  async close(graceMs?: number): Promise<void> {
    if (this.#state === "running") {
      this.#state = "closing";
      this.note(graceMs === undefined ? "closes" : `closes with a grace period of ${graceMs} ms`);
    }
    this.stop();
    await this.sdk.close(graceMs === undefined ? {} : { grace: graceMs });
    this.#closed.resolve();
  }

  suspend(): void {
    if (this.isSuspended) return;
    this.#suspendedAtMs = this.#client.nowMs;
    this.#process.stop();
  }

  resume(): void {
    if (!this.isSuspended || this.#state === "crashed") return;
    this.note("resumes");
    this.#process.goOn();
  }

  crash(): void {
    this.note("crashes");
    this.#state = "crashed";
    this.suspend();
    for (const hold of this.#holds) this.#endHold(hold);
    this.#client.cluster.network.kill(this.processName);
    this.#crashed.resolve();
  }

  recordHold(begun: BegunHold): void {
    const {
      names,
      fence: { revision: fence },
      ended = begun.lost,
    } = begun;
    const { history, nowMs: fromMs } = this.#client;
    for (const name of names) {
      const toMs = Number.POSITIVE_INFINITY;
      const mayRetain = name === RETAINED || name.startsWith(ENTITY_PREFIX);
      const hold: SdkHold = { client: this.processName, name, fence, mayRetain, fromMs, toMs };
      history.sdkHolds.push(hold);
      this.#holds.add(hold);
      this.note(`holds ${name} with fence ${fence}`);
      ended.addEventListener("abort", () => this.#endHold(hold));
    }
  }

  /** If the loss is reported before any code resumes, the hold was last used before the pause. */
  #endHold(hold: SdkHold): void {
    if (!this.#holds.delete(hold)) return;
    hold.toMs = this.isSuspended ? this.#suspendedAtMs : this.#client.nowMs;
  }

  #createSdk(): Client {
    const { cluster, namespace, user } = this.#client;
    const clock = this.#process;
    const prng = forkPrng(this.#client.prng);
    const endpoints = this.knownMembers.map(({ name }) => `${name}:2379`);
    const atTurnEnd = clockTurn(clock);
    const channel = new Channel({
      endpoints,
      clock,
      atTurnEnd,
      prng: forkPrng(prng),
      dial: this.#dialer(false),
      limits: { keepaliveTimeMs: 7_000, keepaliveTimeoutMs: 3_000 },
      connectTimeoutMs: 500,
      backoff: { initialMs: 50, maxMs: 300 },
    });
    const runtime: Runtime = {
      clock,
      wallMs: () => clock.wallMs,
      isSimulated: true,
      progressIntervalMs: PROGRESS_INTERVALS_MS[this.#client.below(PROGRESS_INTERVALS_MS.length)]!,
      prng,
      atTurnEnd,
      bindingNetwork: { endpoints, atTurnEnd, dial: this.#dialer(true) },
      beforeContinuations: clock.beforeContinuations,
      checkAfterStep: cluster.checkAfterStep,
      onHold: (hold) => this.recordHold(hold),
      onOutage: () => {}, // Outages are routine here, and their warnings would hide the report.
    };
    const options: ConnectOptions = {
      namespace,
      session: { ...SESSION, fastFailover: nextChance(prng, 0.25) },
      ...(user && { auth: { username: user.name, password: user.password } }),
    };
    const settings = clientSettings(options);
    const signedIn =
      options.auth && withAuth(channel, options.auth, runtime, settings.transport, {});
    return new Client(signedIn?.caller ?? channel, settings, runtime, undefined);
  }

  #dialer(announcesClose: boolean): Dial {
    const { network } = this.#client.cluster;
    const from = this.processName;
    return (target, result) => {
      const [to = ""] = target.endpoint.split(":");
      return network.dialer(from, from, to, `${to}/client`, announcesClose)(target, result);
    };
  }
}
