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

export interface AcceptedRecord {
    readonly atMs: number;
    readonly resource: string;
    readonly fence: number;
}
export interface ChangeRecord {
    readonly atMs: number;
    readonly revision: number;
    readonly key: string;
    readonly value: string | null;
}
export type Check = (history: testing.Recorded) => string | null;
export declare class History {
    readonly holds: testing.HoldRecord[];
    readonly changes: testing.ChangeRecord[];
    readonly watches: testing.WatchRecord[];
    readonly accepted: testing.AcceptedRecord[];
    readonly stops: testing.StopRecord[];
    get nowMs(): number;
    get hash(): number;
    get lines(): readonly string[];
    note: (text: string) => void;
    accept: (resource: string, fence: {
        readonly revision: number;
    }) => void;
    check: (...checks: readonly testing.Check[]) => void;
}
export declare class HistoryError extends Error {
    readonly name = "HistoryError";
}
export interface HoldRecord {
    readonly client: string;
    readonly names: readonly string[];
    readonly fence: number;
    readonly fromMs: number;
    toMs: number;
    end: string | null;
}
export type LinearizabilityVerdict = "linearizable" | "not linearizable" | "unknown";
export type Party = client.Client | number | "all";
export interface Recorded {
    readonly nowMs: number;
    readonly holds: readonly testing.HoldRecord[];
    readonly changes: readonly testing.ChangeRecord[];
    readonly watches: readonly testing.WatchRecord[];
    readonly accepted: readonly testing.AcceptedRecord[];
    readonly stops: readonly testing.StopRecord[];
}
export interface SequentialModel<State, Input, Output> {
    readonly initial: State;
    step: (state: State, input: Input, output: Output | undefined) => State | null;
    identify: (state: State) => string;
}
export interface SimulateOptions {
    readonly members?: number;
    readonly seed?: number;
    readonly networkDelay?: client.Duration;
    readonly diskDelay?: client.Duration;
    readonly limit?: client.Duration;
}
export type SimulatedClientOptions = Omit<client.ConnectOptions, "tls" | "auth" | "transport">;
export declare class Simulation {
    readonly seed: number;
    readonly history: testing.History;
    get nowMs(): number;
    client: (options?: client.Loose<testing.SimulatedClientOptions>) => client.Client;
    run: <Result>(body: () => Promise<Result>) => Promise<Result>;
    advance: (duration: client.Duration) => Promise<void>;
    sleep: (duration: client.Duration, client?: client.Client) => Promise<void>;
    pause: (client: client.Client, duration?: client.Duration) => Promise<void>;
    resume: (client: client.Client) => void;
    crash: (client: client.Client) => void;
    setTime: (client: client.Client, time: Date) => void;
    partition: (one: testing.Party, other: testing.Party) => void;
    cut: (from: testing.Party, to: testing.Party) => void;
    dropAcks: (client: client.Client) => void;
    heal: () => void;
    delay: (party: testing.Party, by: client.Duration) => void;
    expire: (client: client.Client) => Promise<void>;
    compact: (revision?: number) => Promise<void>;
    get leader(): number | null;
    changeLeader: () => Promise<void>;
    kill: (member: number) => void;
    restart: (member: number) => Promise<void>;
    wipe: ({ identity, }?: {
        readonly identity?: "same" | "new" | undefined;
    }) => Promise<void>;
    [Symbol.asyncDispose]: () => Promise<void>;
}
export declare class SimulationError extends Error {
    readonly name = "SimulationError";
}
export interface StopRecord {
    readonly client: string;
    readonly fromMs: number;
    toMs: number;
}
export interface TestServer extends AsyncDisposable {
    readonly endpoint: string;
    close: () => Promise<void>;
}
export interface TestServerOptions extends Omit<server.ServerOptions, "listenClientUrls" | "listenPeerUrls" | "dataDirectory"> {
    readonly data?: "memory" | "disk";
}
export interface TimedOperation<Input, Output> {
    readonly input: Input;
    readonly output: Output | undefined;
    readonly invokedAt: number;
    readonly completedAt: number;
}
export interface WatchRecord {
    readonly client: string;
    readonly target: string;
    readonly covers: (key: string) => boolean;
    fromRevision: number | null;
    readonly delivered: {
        readonly revision: number;
        readonly key: string;
        readonly atMs: number;
    }[];
    waitingSinceMs: number | null;
}
export declare function balancedShards(name: string, { shards, workers }: {
    readonly shards: number;
    readonly workers: number;
}): testing.Check;
export declare function exclusiveShards(name: string): testing.Check;
export declare const linearizability: {
    linearizability: <State, Input, Output>(model: testing.SequentialModel<State, Input, Output>, operations: readonly testing.TimedOperation<Input, Output>[], { stepsMax }?: client.Loose<{
        readonly stepsMax?: number;
    }>) => testing.LinearizabilityVerdict;
}["linearizability"];
export declare function monotonicFences(): testing.Check;
export declare function mutualExclusion(name: string): testing.Check;
export declare const simulate: {
    simulate: ((options?: client.Loose<testing.SimulateOptions>) => Promise<testing.Simulation>) & (<Result>(options: client.Loose<testing.SimulateOptions>, body: (sim: testing.Simulation) => Promise<Result>) => Promise<Result>);
}["simulate"];
export declare const startTestServer: {
    startTestServer: (options?: client.Loose<testing.TestServerOptions>) => Promise<testing.TestServer>;
}["startTestServer"];
export declare function watchComplete(prefix: string, { withinMs }?: {
    withinMs?: number | undefined;
}): testing.Check;
export {};
