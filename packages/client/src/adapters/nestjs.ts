import { type Client, connect } from "../client.ts";
import type { ElectionOptions } from "../elections/election.ts";
import type { Term } from "../elections/term.ts";
import type { ScheduledRun } from "../jobs/job-run.ts";
import type { ScheduleOptions } from "../jobs/schedule-options.ts";
import type { Duration } from "../limits.ts";
import type { LockName, RequestOptions } from "../locks/options.ts";
import type { ConnectOptions } from "../options.ts";

/** The token of the connected {@link Client}: `@Inject(CONCLAVE) private readonly conclave: Client`. */
export const CONCLAVE = "CONCLAVE_CLIENT";

/** What {@link ConclaveModule} takes: where to connect to, and the options of {@link connect}; or a client. */
export interface ConclaveModuleOptions extends ConnectOptions {
  /** Of the members. */
  readonly endpoints?: string | readonly string[];
  /** A client that is connected already. It is not closed with the application. */
  readonly client?: Client;
  /** How long locks, leaders and jobs may take to end when the application is closed. Default `"10s"`. */
  readonly grace?: Duration;
}

/** Options that are made of other providers, such as Nest's `ConfigService`. */
export interface ConclaveModuleAsyncOptions<Given extends readonly unknown[]> {
  /** Modules that have these providers. */
  readonly imports?: unknown[];
  /** Their tokens, for `useFactory`. */
  readonly inject?: unknown[];
  /** Makes the options. */
  readonly useFactory: (...given: Given) => ConclaveModuleOptions | Promise<ConclaveModuleOptions>;
}

type Method = (this: object, ...args: unknown[]) => unknown;

/** Begins what a method is marked with, and returns the way to end it. */
type Begin = (
  client: Client,
  instance: object,
  method: Method,
  name: string,
) => () => Promise<void>;

/** A decorator of methods, as TypeScript has them with `experimentalDecorators`, which Nest needs, and without. */
interface MarkMethod {
  (target: object, key: string | symbol, descriptor: PropertyDescriptor): void;
  <Made extends (...args: never[]) => unknown>(
    method: Made,
    context: ClassMethodDecoratorContext,
  ): Made;
}

/** What methods are marked with. */
const begins = new WeakMap<Method, Begin>();
/** The clients of running applications, the last started last. */
const running = new Map<ClientLife, Client>();
const clientsOfInstances = new WeakMap<object, Client>();

/** Changes a method for both kinds of decorators. */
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
    const begin = begins.get(method);
    if (begin !== undefined) begins.set(result, begin);
    // Routes, guards and their like, which decorators below this one have set on the method.
    const { getOwnMetadataKeys, getOwnMetadata, defineMetadata } = Reflect as unknown as Metadata;
    for (const key of getOwnMetadataKeys?.(method) ?? []) {
      defineMetadata(key, getOwnMetadata(key, method), result);
    }
    return result;
  };
  return decorate as MarkMethod;
}

/** What `reflect-metadata` adds, which Nest brings. */
interface Metadata {
  getOwnMetadataKeys?(target: object): unknown[];
  getOwnMetadata(key: unknown, target: object): unknown;
  defineMetadata(key: unknown, value: unknown, target: object): void;
}

const marked = (begin: Begin): MarkMethod =>
  methodDecorator((method) => {
    begins.set(method, begin);
    return method;
  });

/**
 * Has a method run under a lock, once at a time over all processes. A call rejects as {@link Locks.request} does.
 * @param name of the lock, or what makes it of the method's arguments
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
  options: RequestOptions = {},
): MarkMethod {
  return methodDecorator(
    (method) =>
      async function (...args) {
        const client = clientsOfInstances.get(this) ?? [...running.values()].at(-1);
        if (client === undefined) {
          throw new Error(
            "@Lock() needs ConclaveModule.forRoot() among the imports, and a running application",
          );
        }
        const lockName = typeof name === "function" ? name(...(args as string[])) : name;
        return client.locks.request(lockName, options, () => method.apply(this, args));
      },
  );
}

/**
 * Has a method run in one process at a time, for as long as that leads, and elsewhere when it no longer does. It gets the {@link Term}.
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
export function OnLeader(election: string, options: ElectionOptions = {}): MarkMethod {
  return marked((client, instance, method) => {
    const stop = new AbortController();
    const body = async (term: Term) => void (await method.call(instance, term));
    const leading = client.election(election, options).lead(body, { signal: stop.signal });
    leading.catch((error: unknown) => warn(`leading ${JSON.stringify(election)}`, error));
    return async () => {
      stop.abort();
      await leading.catch(() => {});
    };
  });
}

/** What {@link ClusterCron} takes, beside what {@link Client.schedule} does. */
export interface ClusterCronOptions extends ScheduleOptions {
  /** The same in all processes. Default: the names of class and method, `Reports.make`. */
  readonly name?: string;
}

/**
 * Has a method run by a timetable, once for all processes: see {@link Client.schedule}. It gets the {@link ScheduledRun}.
 * @example
 * ```typescript
 * class Reports {
 *   @ClusterCron("0 3 * * *", { name: "nightly-report", timezone: "Europe/Berlin" })
 *   async make() {}
 * }
 * ```
 */
export function ClusterCron(pattern: string, options: ClusterCronOptions = {}): MarkMethod {
  const { name, ...more } = options;
  return marked((client, instance, method, methodName) => {
    const job = async (run: ScheduledRun) => method.call(instance, run);
    const schedule = client.schedule(name ?? methodName, pattern, job, more);
    return () => schedule.stop();
  });
}

/** Of `@nestjs/core`, which the application has. */
interface NestCore {
  readonly DiscoveryModule: unknown;
  readonly DiscoveryService: unknown;
}

interface Discovery {
  getProviders(): readonly { readonly instance?: unknown }[];
  getControllers(): readonly { readonly instance?: unknown }[];
}

/** As Nest declares it. */
interface DynamicModule {
  module: typeof ConclaveModule;
  global: boolean;
  // biome-ignore lint/suspicious/noExplicitAny: what Nest takes is declared by Nest, which is not there for those who do not use it
  imports: any[];
  // biome-ignore lint/suspicious/noExplicitAny: as above
  providers: any[];
  exports: string[];
}

const OPTIONS = "CONCLAVE_OPTIONS";
const GRACE_DEFAULT: Duration = "10s";

/**
 * Connects a Nest application: it has the client as {@link CONCLAVE}, and `@Lock()`, `@OnLeader()` and `@ClusterCron()` work in its
 * providers and controllers. When the application closes, leaders, jobs and holders of locks get the `grace` to end; for that to happen on
 * SIGTERM, Nest wants `app.enableShutdownHooks()`.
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
// biome-ignore lint/complexity/noStaticOnlyClass: a module is a class for Nest
export class ConclaveModule {
  /** With these options. @throws what `connect` does, when the application starts */
  static forRoot(options: ConclaveModuleOptions): Promise<DynamicModule> {
    return ConclaveModule.forRootAsync({ useFactory: () => options });
  }

  /**
   * With options that are made of other providers.
   * @throws what `connect` does, when the application starts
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
    const nestCore = "@nestjs/core"; // Named so that nobody else needs it, not even to read our types.
    const { DiscoveryModule, DiscoveryService }: NestCore = await import(nestCore);
    return {
      module: ConclaveModule,
      global: true,
      imports: [DiscoveryModule, ...imports],
      providers: [
        { provide: OPTIONS, inject, useFactory },
        { provide: CONCLAVE, inject: [OPTIONS], useFactory: connected },
        {
          provide: ClientLife,
          inject: [CONCLAVE, OPTIONS, DiscoveryService],
          useFactory: (client: Client, given: ConclaveModuleOptions, discovery: Discovery) =>
            new ClientLife(client, given, discovery),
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
  throw new TypeError("ConclaveModule needs endpoints, or a client");
}

/** Begins what methods are marked with once the application has started, and ends it with the application. */
class ClientLife {
  readonly #client: Client;
  readonly #options: ConclaveModuleOptions;
  readonly #discovery: Discovery;
  readonly #ends: (() => Promise<void>)[] = [];

  constructor(client: Client, options: ConclaveModuleOptions, discovery: Discovery) {
    this.#client = client;
    this.#options = options;
    this.#discovery = discovery;
    running.set(this, client);
  }

  /** Called by Nest before the first request and the first job. */
  onModuleInit(): void {
    for (const instance of this.#instances()) clientsOfInstances.set(instance, this.#client);
  }

  /** Called by Nest. */
  onApplicationBootstrap(): void {
    for (const instance of this.#instances()) {
      for (const [name, method] of methodsOf(instance)) {
        const begin = begins.get(method);
        const fullName = `${instance.constructor.name}.${name}`;
        if (begin !== undefined) this.#ends.push(begin(this.#client, instance, method, fullName));
      }
    }
  }

  /** Called by Nest, when no request is under way any more. */
  async onApplicationShutdown(): Promise<void> {
    running.delete(this);
    const { client, grace = GRACE_DEFAULT } = this.#options;
    const ended = Promise.allSettled(this.#ends.map((end) => end()));
    if (client === undefined) await this.#client.close({ grace });
    await ended;
  }

  #instances(): object[] {
    const wrappers = [...this.#discovery.getProviders(), ...this.#discovery.getControllers()];
    const instances = wrappers.map(({ instance }) => instance);
    return [...new Set(instances)].filter(
      (instance): instance is object => typeof instance === "object" && instance !== null,
    );
  }
}

/** Its own and inherited ones. Getters are left alone: reading them may do something. */
function methodsOf(instance: object): Map<string, Method> {
  const methods = new Map<string, Method>();
  let prototype: unknown = Object.getPrototypeOf(instance);
  while (typeof prototype === "object" && prototype !== null && prototype !== Object.prototype) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      if (typeof value === "function" && !methods.has(name)) methods.set(name, value);
    }
    prototype = Object.getPrototypeOf(prototype);
  }
  return methods;
}

function warn(what: string, error: unknown): void {
  const message = error instanceof Error ? error.stack : String(error);
  process.emitWarning(`${what} ended: ${message}`, { code: "CONCLAVE_NEST" });
}
