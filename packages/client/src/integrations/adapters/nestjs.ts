import type { Client } from "../../client.ts";
import { checkOptions } from "../../support/arguments/arguments.ts";
import { ClientLifecycle, type ConclaveModuleOptions, connected } from "./nestjs-lifecycle.ts";

export {
  ClusterCron,
  type ClusterCronOptions,
  Lock,
  OnLeader,
  OnShard,
  type OnShardOptions,
} from "./nestjs-decorators.ts";
export type { ConclaveModuleOptions } from "./nestjs-lifecycle.ts";
export type { InjectedOptions } from "./nestjs-methods.ts";

/** The injection token of the connected {@link Client}: `@Inject(CONCLAVE) private readonly conclave: Client`. */
export const CONCLAVE = "CONCLAVE_CLIENT";

/** Builds the module's options from other providers, such as Nest's `ConfigService`. */
export interface ConclaveModuleAsyncOptions<
  Given extends readonly unknown[],
  Options = ConclaveModuleOptions,
> {
  /** The modules that export those providers. */
  readonly imports?: unknown[] | undefined;
  /** The tokens of the providers to pass to `useFactory`. */
  readonly inject?: unknown[] | undefined;
  /** Returns the module's options. */
  readonly useFactory: (...given: Given) => Options | Promise<Options>;
}

/** The subset of `@nestjs/core`, installed by the application, that is used here. */
interface NestCore {
  readonly DiscoveryModule: unknown;
  readonly DiscoveryService: unknown;
  readonly ModuleRef: unknown;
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
    checkOptions(options, { imports: 0, inject: 0, useFactory: "function" });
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
