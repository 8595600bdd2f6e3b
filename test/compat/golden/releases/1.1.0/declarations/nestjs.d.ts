import type * as client from "@conclave/client";
import type * as fencing from "@conclave/client/fencing";
import type * as grpc_js from "@conclave/client/grpc-js";
import type * as shutdown from "@conclave/client/shutdown";
import type * as web_locks from "@conclave/client/web-locks";
import type * as node_cron from "@conclave/client/node-cron";
import type * as rate_limit from "@conclave/client/rate-limit";
import type * as redlock from "@conclave/client/redlock";
import type * as opentelemetry from "@conclave/client/opentelemetry";
import type * as prometheus from "@conclave/client/prometheus";
import type * as nestjs from "@conclave/client/nestjs";
import type * as server from "@conclave/server";
import type * as testing from "@conclave/testing";
import type * as cluster from "@conclave/testing/cluster";

export declare const CONCLAVE = "CONCLAVE_CLIENT";
export declare const ClusterCron: {
    ClusterCron: (pattern: string, options?: DecoratorOptions<nestjs.ClusterCronOptions>) => MarkMethod;
}["ClusterCron"];
export interface ClusterCronOptions extends client.ScheduleOptions {
    readonly name?: string;
}
export declare class ConclaveModule {
    static forRoot: (options: client.Loose<nestjs.ConclaveModuleOptions>) => Promise<DynamicModule>;
    static forRootAsync: <Given extends readonly unknown[]>(options: client.Loose<nestjs.ConclaveModuleAsyncOptions<Given, client.Loose<nestjs.ConclaveModuleOptions>>>) => Promise<DynamicModule>;
}
export interface ConclaveModuleAsyncOptions<Given extends readonly unknown[], Options = nestjs.ConclaveModuleOptions> {
    readonly imports?: unknown[];
    readonly inject?: unknown[];
    readonly useFactory: (...given: Given) => Options | Promise<Options>;
}
export interface ConclaveModuleOptions extends client.ConnectOptions {
    readonly endpoints?: string | readonly string[];
    readonly client?: client.Client;
    readonly grace?: client.Duration;
}
export interface InjectedOptions<Options> {
    readonly inject?: readonly unknown[];
    readonly useFactory: (...given: never[]) => Options | Promise<Options>;
}
export declare const Lock: {
    Lock: (<Args extends unknown[] = string[]>(name: client.LockName | ((...args: Args) => client.LockName), options?: DecoratorOptions<client.RequestOptions>) => MarkMethod) & ((name: client.LockName | ((...args: string[]) => client.LockName), options?: DecoratorOptions<client.RequestOptions>) => MarkMethod);
}["Lock"];
export declare const OnLeader: {
    OnLeader: (election: string, options?: DecoratorOptions<client.ElectionOptions>) => MarkMethod;
}["OnLeader"];
export declare const OnShard: {
    OnShard: (name: string, options?: DecoratorOptions<nestjs.OnShardOptions>) => MarkMethod;
}["OnShard"];
export type OnShardOptions = client.ShardsOptions & Omit<client.ShardRunOptions, "signal">;
type DecoratorOptions<Options> = client.Loose<Options> | client.Loose<nestjs.InjectedOptions<client.Loose<Options>>>;
type MarkMethod = {
    (target: object, key: string | symbol, descriptor: PropertyDescriptor): void;
    <Made extends (...args: never[]) => unknown>(method: Made, context: ClassMethodDecoratorContext): Made;
};
interface DynamicModule {
    module: typeof nestjs.ConclaveModule;
    global: boolean;
    imports: any[];
    providers: any[];
    exports: string[];
}
export {};
