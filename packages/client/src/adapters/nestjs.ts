import { pause } from "../abort.ts";
import { type Client, connect } from "../client.ts";
import type { ElectionOptions } from "../elections/election.ts";
import type { Term } from "../elections/term.ts";
import type { ScheduledRun } from "../jobs/job-run.ts";
import type { ScheduleOptions } from "../jobs/schedule-options.ts";
import { type Duration, durationMs } from "../limits.ts";
import type { LockName, RequestOptions } from "../locks/options.ts";
import type { ConnectOptions } from "../options.ts";
import { disagreement, openGroup } from "../shards/definition.ts";
import { ShardKeys } from "../shards/format.ts";
import { resolveRun, type ShardRunOptions, type ShardsOptions } from "../shards/options.ts";
import { ErrorReporter, supervise } from "../supervisor.ts";

/** The injection token of the connected {@link Client}: `@Inject(CONCLAVE) private readonly conclave: Client`. */
export const CONCLAVE = "CONCLAVE_CLIENT";

/** Options of {@link ConclaveModule}: the endpoints and the options of {@link connect}, or a client. */
export interface ConclaveModuleOptions extends ConnectOptions {
  /** The client URLs of the members. */
  readonly endpoints?: string | readonly string[];
  /** An existing client to use. It is not closed with the application. */
  readonly client?: Client;
  /** The time that lock holders, leaders and jobs are given to finish when the application closes. Default `"10s"`. */
  readonly grace?: Duration;
}

/** Builds the module's options from other providers, such as Nest's `ConfigService`. */
export interface ConclaveModuleAsyncOptions<Given extends readonly unknown[]> {
  /** The modules that export those providers. */
  readonly imports?: unknown[];
  /** The tokens of the providers to pass to `useFactory`. */
  readonly inject?: unknown[];
  /** Returns the module's options. */
  readonly useFactory: (...given: Given) => ConclaveModuleOptions | Promise<ConclaveModuleOptions>;
}

/**
 * Builds the options of a decorator from providers, such as Nest's `ConfigService`. Pass it in place of the options.
 * @example
 * ```ts
 * import type { InjectedOptions } from "conclave/client/nestjs";
 *
 * class Config {
 *   readonly podName = "worker-0";
 * }
 * const options: InjectedOptions<{ name: string }> = {
 *   inject: [Config],
 *   useFactory: (config: Config) => ({ name: config.podName }),
 * };
 * console.log(options.inject?.length); // 1
 * ```
 */
export interface InjectedOptions<Options> {
  /** The tokens of the providers to pass to `useFactory`. They may belong to any module, and must not be request-scoped. */
  readonly inject?: readonly unknown[];
  /** Returns the options. It is called once in each application. */
  readonly useFactory: (...given: never[]) => Options | Promise<Options>;
}

type Method = (this: object, ...args: unknown[]) => unknown;

/** Starts the background work of a decorated method. `name` is unique to the decorator. */
type Start = (
  application: ClientLifecycle,
  call: (argument: unknown) => unknown,
  name: string,
) => Promise<Started>;

interface Started {
  /** Rejects if the decorator's arguments are invalid. */
  readonly ready?: Promise<unknown>;
  stop(): Promise<void>;
}

/** A method decorator that works both as a standard decorator and with `experimentalDecorators`, which Nest requires. */
interface MarkMethod {
  (target: object, key: string | symbol, descriptor: PropertyDescriptor): void;
  <Made extends (...args: never[]) => unknown>(
    method: Made,
    context: ClassMethodDecoratorContext,
  ): Made;
}

/** Decorators by method, which survives copying to another class, and by prototype and name, which survives wrapping. */
const startsByMethod = new WeakMap<object, readonly Start[]>();
const startsByPrototype = new WeakMap<object, { key: PropertyKey; start: Start }[]>();
/** The running applications, in the order in which they started. */
const running = new Set<ClientLifecycle>();
const applicationsOfInstances = new WeakMap<object, ClientLifecycle>();

/** Replaces a method, as a standard or an experimental decorator. */
function methodDecorator(change: (method: Method) => Method): MarkMethod {
  const decorate = (target: unknown, _: unknown, descriptor?: PropertyDescriptor): unknown => {
    if (descriptor === undefined) return changed(target as Method);
    descriptor.value = changed(descriptor.value);
    return undefined;
  };
  const changed = (method: Method): Method => {
    const result = change(method);
    if (result === method) return method;
    Object.defineProperty(result, "name", { value: method.name });
    startsByMethod.set(result, startsByMethod.get(method) ?? []);
    // Copy the metadata (routes, guards and so on) that decorators below this one have set on the method.
    const { getOwnMetadataKeys, getOwnMetadata, defineMetadata } = Reflect as unknown as Metadata;
    for (const key of getOwnMetadataKeys?.(method) ?? []) {
      defineMetadata(key, getOwnMetadata(key, method), result);
    }
    return result;
  };
  return decorate as MarkMethod;
}

/** The methods added by `reflect-metadata`, a dependency of Nest. */
interface Metadata {
  getOwnMetadataKeys?(target: object): unknown[];
  getOwnMetadata(key: unknown, target: object): unknown;
  defineMetadata(key: unknown, value: unknown, target: object): void;
}

function startsWithApplication(start: Start): MarkMethod {
  const register = (prototype: object, key: PropertyKey): void => {
    const known = startsByPrototype.get(prototype) ?? [];
    if (known.some((each) => each.key === key && each.start === start)) return;
    startsByPrototype.set(prototype, [...known, { key, start }]);
  };
  return ((
    target: object,
    key: string | ClassMethodDecoratorContext,
    descriptor?: PropertyDescriptor,
  ) => {
    const method: object = descriptor?.value ?? target;
    startsByMethod.set(method, [...(startsByMethod.get(method) ?? []), start]);
    if (typeof key !== "object") return register(target, key);
    // A standard decorator sees the class only through an instance. The base class that declares the method is the decorated one.
    key.addInitializer(function () {
      const owners = prototypesOf(this as object).filter((each) => Object.hasOwn(each, key.name));
      const isDecorated = (owner: object) =>
        startsByMethod.get(Reflect.get(owner, key.name))?.includes(start);
      const owner = owners.find(isDecorated) ?? owners.at(-1);
      if (owner !== undefined) register(owner, key.name);
    });
    return target;
  }) as MarkMethod;
}

/**
 * Runs a method under a lock: one call at a time across all processes. A call rejects as `Locks.request` does.
 * @param name the name of the lock, or a function that computes it from the method's arguments
 * @example
 * ```typescript
 * class Orders {
 *   @Lock((id) => `order/${id}`, { timeout: "5s" })
 *   async ship(id: string) {}
 * }
 * ```
 */
export function Lock(
  name: LockName | ((...args: string[]) => LockName),
  options: RequestOptions | InjectedOptions<RequestOptions> = {},
): MarkMethod {
  return methodDecorator(
    (method) =>
      async function (...args) {
        const application = applicationsOfInstances.get(this) ?? [...running].at(-1);
        if (application === undefined) {
          throw new Error(
            "@Lock() requires a running application that imports ConclaveModule.forRoot()",
          );
        }
        const lockName = typeof name === "function" ? name(...(args as string[])) : name;
        const resolved = isInjected(options) ? await application.resolve(options) : options;
        return application.client.locks.request(lockName, resolved, () => method.apply(this, args));
      },
  );
}

/**
 * Runs a method in the process that wins an election, with the {@link Term}. If it returns or throws, the process campaigns again.
 * @example
 * ```typescript
 * class Billing {
 *   @OnLeader("billing")
 *   async work(term: Term) {
 *     await term.until();
 *   }
 * }
 * ```
 */
export function OnLeader(
  election: string,
  options: ElectionOptions | InjectedOptions<ElectionOptions> = {},
): MarkMethod {
  return startsWithApplication(async (application, call) => {
    const { client } = application;
    const candidate = client.election(election, await application.resolve(options));
    const reporter = new ErrorReporter(`@OnLeader(${JSON.stringify(election)})`, "CONCLAVE_NEST");
    const body = async (term: Term) => void (await call(term));
    return keepRunning(client, reporter, (signal) => candidate.lead(body, { signal }));
  });
}

/** Runs `work` again whenever it rejects, until it is stopped. */
function keepRunning(
  client: Client,
  reporter: ErrorReporter,
  work: (signal: AbortSignal) => Promise<void>,
): Started {
  const stopping = new AbortController();
  const { signal } = stopping;
  const working = supervise(client.context, { signal, reporter }, () =>
    work(signal).then(() => "done"),
  );
  const stop = () => {
    stopping.abort();
    return working;
  };
  return { stop };
}

type OnShardOptions = ShardsOptions & Omit<ShardRunOptions, "signal">;

/**
 * Runs a method for every shard that this process owns, with the `Shard`: see `Shards.run`. The application does not
 * start if the stored group has another count. If the group is resized to another count later, the worker stops, and
 * `onError` receives FAILED_PRECONDITION every few seconds.
 * @example
 * ```typescript
 * class Feeds {
 *   @OnShard("feeds", { count: 64, grace: "5s" })
 *   async follow(shard: Shard) {
 *     await shard.until();
 *   }
 * }
 * ```
 */
export function OnShard(
  name: string,
  options: OnShardOptions | InjectedOptions<OnShardOptions> = {},
): MarkMethod {
  return startsWithApplication(async (application, call) => {
    const { client } = application;
    const { count, ids, ...runOptions } = await application.resolve(options);
    const declared = { ...(count !== undefined && { count }), ...(ids !== undefined && { ids }) };
    const shards = client.shards(name, declared);
    const keys = new ShardKeys(name);
    const { onError } = resolveRun(runOptions, client.session.ttlMs);
    const error = disagreement(keys, declared, (await openGroup(client, keys, declared, {})).count);
    if (error !== null) throw error;
    const subject = `@OnShard(${JSON.stringify(name)})`;
    const reporter = new ErrorReporter(
      subject,
      "CONCLAVE_NEST",
      onError && ((each) => onError(each, null)),
    );
    return keepRunning(client, reporter, (signal) => shards.run(call, { ...runOptions, signal }));
  });
}

/** Options of {@link ClusterCron}, in addition to those of {@link Client.schedule}. */
export interface ClusterCronOptions extends ScheduleOptions {
  /**
   * The schedule's name, which must be the same in all processes. Default: the class and method names, such as `Reports.make`, or
   * `Reports.make#2` for a second decorator on the same method.
   */
  readonly name?: string;
}

/**
 * Runs a method on a schedule, once across all processes: see {@link Client.schedule}. It receives the {@link ScheduledRun}.
 * @example
 * ```typescript
 * class Reports {
 *   @ClusterCron("0 3 * * *", { name: "nightly-report", timezone: "Europe/Berlin" })
 *   async make() {}
 * }
 * ```
 */
export function ClusterCron(
  pattern: string,
  options: ClusterCronOptions | InjectedOptions<ClusterCronOptions> = {},
): MarkMethod {
  return startsWithApplication(async (application, call, defaultName) => {
    const { client } = application;
    const { name, ...more } = await application.resolve(options);
    const job = async (run: ScheduledRun) => call(run);
    const schedule = client.schedule(name ?? defaultName, withRanges(pattern), job, more);
    return { ready: schedule.next(), stop: () => schedule[Symbol.asyncDispose]() };
  });
}

/** The largest value of each field, from seconds to days of the week. */
const FIELD_MAX = [59, 59, 23, 31, 12, 7];

/** `@Cron` reads `5/15` as "every 15, starting at 5", which a schedule writes as `5-59/15`. */
function withRanges(pattern: string): string {
  if (typeof pattern !== "string" || !/(^|[\s,])\w+\//.test(pattern)) return pattern;
  const fields = pattern.trim().split(/\s+/);
  const skipped = fields.length === 5 ? 1 : 0;
  return fields
    .map((field, at) => field.replace(/(^|,)(\w+)\//g, `$1$2-${FIELD_MAX[at + skipped]}/`))
    .join(" ");
}

/** The subset of `@nestjs/core`, installed by the application, that is used here. */
interface NestCore {
  readonly DiscoveryModule: unknown;
  readonly DiscoveryService: unknown;
  readonly ModuleRef: unknown;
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
  /** False for a provider that is request-scoped, or depends on one. Its `instance` was never constructed. */
  isDependencyTreeStatic(): boolean;
}

/** Matches Nest's declaration. */
interface DynamicModule {
  module: typeof ConclaveModule;
  global: boolean;
  // biome-ignore lint/suspicious/noExplicitAny: the exact type is Nest's, and Nest is an optional dependency
  imports: any[];
  // biome-ignore lint/suspicious/noExplicitAny: as above
  providers: any[];
  exports: string[];
}

const OPTIONS = "CONCLAVE_OPTIONS";
const GRACE_DEFAULT: Duration = "10s";

/**
 * The NestJS module. It provides the client as {@link CONCLAVE}, and enables `@Lock()`, `@OnLeader()`, `@OnShard()` and `@ClusterCron()` in
 * providers and controllers. When the application closes, leaders, jobs and lock holders are given `grace` to finish. Call
 * `app.enableShutdownHooks()` for this to happen on SIGTERM.
 *
 * @example
 * ```ts
 * import { CONCLAVE, ConclaveModule } from "conclave/client/nestjs";
 * import { Module } from "@nestjs/common";
 * import { NestFactory } from "@nestjs/core";
 *
 * class App {}
 * Module({
 *   imports: [ConclaveModule.forRoot({ endpoints: "http://127.0.0.1:2379", namespace: "shop/", grace: "5s" })],
 * })(App);
 *
 * const app = await NestFactory.createApplicationContext(App, { logger: false });
 * await app.get(CONCLAVE).kv.put("greeting", "hello");
 * await app.close();
 * ```
 */
// biome-ignore lint/complexity/noStaticOnlyClass: Nest requires a module to be a class
export class ConclaveModule {
  /** Registers the module with static options. @throws the errors of `connect`, when the application starts */
  static forRoot(options: ConclaveModuleOptions): Promise<DynamicModule> {
    return ConclaveModule.forRootAsync({ useFactory: () => options });
  }

  /**
   * Registers the module with options built from other providers.
   * @throws the errors of `connect`, when the application starts
   * @example
   * ```ts
   * import { ConclaveModule } from "conclave/client/nestjs";
   * import { Module } from "@nestjs/common";
   * import { NestFactory } from "@nestjs/core";
   *
   * class Config {
   *   readonly endpoint = "http://127.0.0.1:2379";
   * }
   * class ConfigModule {}
   * Module({ providers: [Config], exports: [Config] })(ConfigModule);
   * class App {}
   * Module({
   *   imports: [
   *     ConclaveModule.forRootAsync({
   *       imports: [ConfigModule],
   *       inject: [Config],
   *       useFactory: (config: Config) => ({ endpoints: config.endpoint }),
   *     }),
   *   ],
   * })(App);
   *
   * await (await NestFactory.createApplicationContext(App, { logger: false })).close();
   * ```
   */
  static async forRootAsync<Given extends readonly unknown[]>(
    options: ConclaveModuleAsyncOptions<Given>,
  ): Promise<DynamicModule> {
    const { imports = [], inject = [], useFactory } = options;
    const nestCore = "@nestjs/core"; // A variable, so that the declarations do not depend on Nest.
    const { DiscoveryModule, DiscoveryService, ModuleRef }: NestCore = await import(nestCore);
    return {
      module: ConclaveModule,
      global: true,
      imports: [DiscoveryModule, ...imports],
      providers: [
        { provide: OPTIONS, inject, useFactory },
        { provide: CONCLAVE, inject: [OPTIONS], useFactory: connected },
        {
          provide: ClientLifecycle,
          inject: [CONCLAVE, OPTIONS, DiscoveryService, ModuleRef],
          useFactory: (...given: ConstructorParameters<typeof ClientLifecycle>) =>
            new ClientLifecycle(...given),
        },
      ],
      exports: [CONCLAVE],
    };
  }
}

async function connected(options: ConclaveModuleOptions): Promise<Client> {
  const { client, endpoints, grace: _, ...more } = options;
  if (client !== undefined) return client;
  if (endpoints !== undefined) return connect(endpoints, more);
  throw new TypeError("ConclaveModule requires either endpoints or client");
}

/** Starts the decorated methods once the application has started, and stops them when it closes. */
class ClientLifecycle {
  readonly client: Client;
  readonly #options: ConclaveModuleOptions;
  readonly #discovery: Discovery;
  readonly #providers: Providers;
  /** The result of each `useFactory` of a decorator. */
  readonly #resolved = new Map<object, unknown>();
  readonly #started: Started[] = [];
  /** The remaining grace period. */
  #graceMs: number;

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
    this.#graceMs = durationMs(options.grace ?? GRACE_DEFAULT, "grace");
    running.add(this);
  }

  /** The options of a decorator. */
  async resolve<Options extends object>(
    options: Options | InjectedOptions<Options>,
  ): Promise<Options> {
    if (!isInjected(options)) return options;
    if (!this.#resolved.has(options)) {
      const given = options.inject?.map((token) => this.#providers.get(token, { strict: false }));
      this.#resolved.set(options, options.useFactory(...((given ?? []) as never[])));
    }
    return this.#resolved.get(options) as Options;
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

  /** Nest's first shutdown hook: leaders and jobs have to end while the providers that they use still work. */
  async onModuleDestroy(): Promise<void> {
    const { clock } = this.client.context.runtime;
    const deadlineMs = clock.nowMs() + this.#graceMs;
    const stopped = new AbortController();
    const stops = this.#started.splice(0).map((started) => started.stop());
    void Promise.allSettled(stops).then(() => stopped.abort());
    await pause(clock, this.#graceMs, stopped.signal).catch(() => {});
    this.#graceMs = Math.max(0, deadlineMs - clock.nowMs());
  }

  /** Called by Nest after the last request. */
  async onApplicationShutdown(): Promise<void> {
    running.delete(this);
    if (this.#options.client === undefined) await this.client.close({ grace: this.#graceMs });
  }

  async #start(instance: object, isStatic: boolean): Promise<void> {
    for (const [key, starts] of startsOf(instance)) {
      const name = `${instance.constructor.name}.${key}`;
      const call = (argument: unknown): unknown =>
        Reflect.get(instance, key).call(instance, argument);
      if (!isStatic) {
        const message = `${name} was not started: @OnLeader(), @OnShard() and @ClusterCron() need a provider that is not request-scoped`;
        process.emitWarning(message, { code: "CONCLAVE_NEST" });
        continue;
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

function isInjected<Options>(
  options: Options | InjectedOptions<Options>,
): options is InjectedOptions<Options> {
  return typeof (options as Partial<InjectedOptions<Options>>)?.useFactory === "function";
}

function prototypesOf(instance: object): object[] {
  const prototype: object | null = Object.getPrototypeOf(instance);
  return prototype === null || prototype === Object.prototype
    ? []
    : [prototype, ...prototypesOf(prototype)];
}

/** The decorators of each method, from top to bottom. An override hides those of its base. Getters are not read. */
function startsOf(instance: object): [key: string, starts: Start[]][] {
  const methods = new Map<string, Start[]>();
  for (const prototype of prototypesOf(instance)) {
    const registered = startsByPrototype.get(prototype) ?? [];
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      if (typeof value !== "function" || methods.has(key)) continue;
      const byName = registered.filter((each) => each.key === key).map(({ start }) => start);
      methods.set(key, [...new Set([...byName, ...(startsByMethod.get(value) ?? [])])].reverse());
    }
  }
  return [...methods].filter(([, starts]) => starts.length > 0);
}
