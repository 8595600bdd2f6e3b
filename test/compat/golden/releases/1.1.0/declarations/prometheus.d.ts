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

export interface MeterOptions<Registry> {
    readonly register?: Registry;
    readonly clients?: readonly Pick<client.Client, "connection">[];
    readonly queues?: readonly Pick<ReturnType<client.Client["queue"]>, "name" | "counts">[];
    readonly shards?: readonly Pick<ReturnType<client.Client["shards"]>, "name" | "status">[];
}
export declare const meterConclave: {
    meterConclave: <Registry>({ Gauge, Histogram }: PromClient<Registry>, options?: client.Loose<prometheus.MeterOptions<Registry>>) => () => void;
}["meterConclave"];
type PromClient<Registry> = {
    readonly Gauge: new (settings: MetricSettings<Registry> & {
        collect?: () => Promise<void>;
    }) => {
        inc: (labels: Labels) => void;
        dec: (labels: Labels) => void;
        set: (labels: Labels, value: number) => void;
        reset?: () => void;
    };
    readonly Histogram: new (settings: MetricSettings<Registry> & {
        buckets: number[];
    }) => {
        startTimer: (labels: Labels) => (labels: Labels) => number;
    };
};
type MetricSettings<Registry> = {
    readonly name: string;
    readonly help: string;
    readonly labelNames: string[];
    readonly registers?: Registry[];
};
type Labels = Record<string, string>;
export {};
