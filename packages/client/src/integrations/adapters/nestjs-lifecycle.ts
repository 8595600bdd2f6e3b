import { withoutUndefined } from "@conclave/base";
import type { Client } from "../../client.ts";
import { connect } from "../../connect.ts";
import type { ConnectOptions } from "../../etcd/options.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import type { Work } from "../../lifecycle/section.ts";
import { warnOfUnseenLoss } from "../../lifecycle/shutdown-warnings.ts";
import type { Stages } from "../../lifecycle/stages.ts";
import { enclosingSections } from "../../lifecycle/work-context.ts";
import { enclosingHolds } from "../../recipes/locks/task-holds.ts";
import { checkOptions } from "../../support/arguments/arguments.ts";
import { type Duration, durationMs } from "../../support/arguments/limits.ts";
import {
  type Application,
  type InjectedOptions,
  isInjected,
  type Started,
  startsOf,
} from "./nestjs-methods.ts";
import { checkSameRelease } from "./same-release.ts";

/** Options of {@link ConclaveModule}: the endpoints and the options of `connect`, or a client. */
export interface ConclaveModuleOptions extends ConnectOptions {
  /** The client URLs of the members. */
  readonly endpoints?: string | readonly string[] | undefined;
  /** An existing client to use. It is not closed with the application. */
  readonly client?: Client | undefined;
  /**
   * The length of each of the two periods in which lock holders, leaders and jobs finish when the
   * application closes. Default `"10s"`.
   */
  readonly grace?: Duration | undefined;
}

interface Providers {
  get(token: unknown, options: { readonly strict: boolean }): unknown;
}

interface Discovery {
  getProviders(): readonly InstanceWrapper[];
  getControllers(): readonly InstanceWrapper[];
}

interface InstanceWrapper {
  readonly instance?: unknown;
  /** Its class. */
  readonly metatype?: unknown;
  /** False for a provider that is request-scoped, or depends on one. Its `instance` was never constructed. */
  isDependencyTreeStatic(): boolean;
}

/** The running applications, in the order in which they started. */
const running = new Set<ClientLifecycle>();
const applicationsOfInstances = new WeakMap<object, ClientLifecycle>();

/** The application that created a provider or controller. For any other object, the one that started last. */
export function applicationOf(instance: object): Application | undefined {
  return applicationsOfInstances.get(instance) ?? [...running].at(-1);
}

export async function connected(options: ConclaveModuleOptions): Promise<Client> {
  const { client, endpoints, grace: _, ...more } = options;
  if (client !== undefined) {
    // The options of `connect` have no effect on an existing client.
    checkOptions(withoutUndefined(options), { client: 0, grace: 0 });
    checkSameRelease(client, "ConclaveModule");
    return client;
  }
  if (endpoints !== undefined) return connect(endpoints, more);
  throw new TypeError("ConclaveModule requires either endpoints or client");
}

/** Starts the decorated methods once the application has started, and stops them when it closes. */
export class ClientLifecycle implements Application {
  readonly client: Client;
  readonly #options: ConclaveModuleOptions;
  readonly #discovery: Discovery;
  readonly #providers: Providers;
  /** The result of each `useFactory` of a decorator. */
  readonly #resolved = new Map<object, unknown>();
  readonly #started: Started[] = [];
  /** The part of the client that runs the decorated methods. None for a given client, whose owner ends its work. */
  readonly #part: Stages | undefined;
  readonly #graceMs: number;
  #graceLeftMs: number;

  constructor(
    client: Client,
    options: ConclaveModuleOptions,
    discovery: Discovery,
    providers: Providers,
  ) {
    this.#providers = providers;
    this.client = client;
    this.#options = options;
    this.#discovery = discovery;
    this.#graceMs = durationMs(options.grace ?? "10s", "grace");
    this.#graceLeftMs = this.#graceMs;
    if (options.client === undefined) this.#part = client.context?.lifecycle.openPart();
    running.add(this);
  }

  adopt(hold?: Work): void {
    if (this.#part === undefined) return;
    const { lifecycle } = this.client.context;
    // A job is a callback under the lock of its run.
    const held = hold ?? enclosingHolds().at(-1);
    if (held !== undefined) lifecycle.sectionOf(held).stages = this.#part;
    const callback = hold === undefined ? enclosingSections().at(-1) : undefined;
    if (callback !== undefined) callback.stages = this.#part;
  }

  async resolve<Options extends object>(
    options: Options | InjectedOptions<Options>,
  ): Promise<Options> {
    if (!isInjected(options)) return options;
    return this.#resolved.getOrInsertComputed(options, () => {
      checkOptions(options, { inject: 0, useFactory: 0 });
      const given = options.inject?.map((token) => this.#providers.get(token, { strict: false }));
      return options.useFactory(...((given ?? []) as never[]));
    }) as Options;
  }

  /** Called by Nest before the first request and the first job. */
  onModuleInit(): void {
    for (const instance of this.#instances().keys()) applicationsOfInstances.set(instance, this);
  }

  /** Called by Nest. An invalid decorator fails the start of the application. */
  async onApplicationBootstrap(): Promise<void> {
    try {
      for (const [instance, isStatic] of this.#instances()) await this.#start(instance, isStatic);
    } catch (error) {
      await this.onModuleDestroy();
      await this.onApplicationShutdown();
      throw error;
    }
  }

  /**
   * Nest's first shutdown hook. Registrations have to drain before the port closes, and leaders and
   * jobs have to end while the providers that they use still work. Requests still arrive, so only
   * the decorated methods pass through the stages of a shutdown here.
   */
  async onModuleDestroy(): Promise<void> {
    const { clock } = this.client.context.runtime;
    const deadlineMs = clock.nowMs() + this.#graceLeftMs;
    const { lifecycle } = this.client.context;
    const closesClient = this.#options.client === undefined;
    if (closesClient) lifecycle.startGracePeriod(this.#graceMs);
    const drained = closesClient && lifecycle.drain();
    const stops = this.#started.splice(0).map((started) => started.stop());
    const ended = Promise.allSettled(stops);
    if (this.#part === undefined) await waitAtMost(clock, this.#graceLeftMs, ended);
    else await lifecycle.shutDownPart(clock, this.#part, this.#graceLeftMs, ended);
    this.#graceLeftMs = Math.max(0, deadlineMs - clock.nowMs());
    await drained;
  }

  /** Called by Nest after the last request. */
  async onApplicationShutdown(): Promise<void> {
    running.delete(this);
    if (this.#options.client !== undefined) return;
    // A grace of 0 would release the holds of running callbacks.
    const grace = this.#graceMs > 0 ? Math.max(1, this.#graceLeftMs) : 0;
    await this.client.close({ grace }).catch(warnOfUnseenLoss);
  }

  async #start(instance: object, isStatic: boolean): Promise<void> {
    for (const [key, starts] of startsOf(instance)) {
      const name = `${instance.constructor.name}.${key}`;
      const call = (argument: unknown): unknown =>
        Reflect.get(instance, key).call(instance, argument);
      if (!isStatic) {
        throw new TypeError(
          `${name} would never run: @OnLeader(), @OnShard() and @ClusterCron() need a provider that is not request-scoped`,
        );
      }
      for (const [at, start] of starts.entries()) {
        const started = await start(this, call, at === 0 ? name : `${name}#${at + 1}`);
        this.#started.push(started);
        await started.ready;
      }
    }
  }

  /** Every provider and controller, and whether it lives as long as the application. */
  #instances(): Map<object, boolean> {
    const instances = new Map<object, boolean>();
    for (const each of [...this.#discovery.getProviders(), ...this.#discovery.getControllers()]) {
      const { instance } = each;
      if (typeof instance !== "object" || instance === null) continue;
      instances.set(instance, each.isDependencyTreeStatic());
    }
    return instances;
  }
}
