import { assert } from "@conclave/base";
import { DEFAULT_REQUEST_BYTES_MAX } from "@conclave/wire";
import { settleMsOf } from "../../../lifecycle/settling.ts";
import {
  checkOptions,
  jsonText,
  must,
  mustCount,
  nameOf,
  type Rules,
} from "../../../support/arguments/arguments.ts";
import { type CallOptions, type Duration, durationMs } from "../../../support/arguments/limits.ts";
import type { Json } from "../../discovery/endpoint.ts";
import { checkShardCount, SHARDS_MAX, type WorkerRecord } from "./format.ts";

/** Options of {@link Client.shards}. Without `count` or `ids`, the client uses the group as it is stored. */
export interface ShardsOptions {
  /** The number of shards, 1 to 100,000. Their ids are `"0"`, `"1"` and so on. It must equal the stored count: see {@link Shards.resize}. */
  readonly count?: number | undefined;
  /** The ids with which the group is created if it does not exist. Change them with {@link Shards.addIds} and {@link Shards.removeIds}. */
  readonly ids?: readonly string[] | undefined;
}

/**
 * Options of {@link Shards.run}.
 *
 * @example
 * ```ts
 * const stop = new AbortController();
 * await client.shards("tenants", { ids: ["acme"] }).run(async () => stop.abort(), {
 *   name: "worker-0",
 *   rejoinDelay: "30s",
 *   weight: 2,
 *   capacity: 500,
 *   meta: { url: "http://10.0.0.7:8080" },
 *   grace: "5s",
 *   retries: 5,
 *   settle: "3s",
 *   onError: (error, id) => console.error(`shard ${id} failed`, error),
 *   signal: stop.signal,
 * });
 * ```
 */
export interface ShardRunOptions {
  /** Stops the worker: the signal of every shard aborts, and each shard is released when its body has ended. */
  readonly signal?: AbortSignal | undefined;
  /** A name that is unique in the group and survives a restart. A second process with the name waits for the first. Default: random. */
  readonly name?: string | undefined;
  /** How long the shards of this `name` stay reserved, without an owner, after its process has stopped. Default 0. */
  readonly rejoinDelay?: Duration | undefined;
  /** The worker's share of the shards, relative to the other workers. 0.001 to 1,000,000; default 1. */
  readonly weight?: number | undefined;
  /** The maximum number of shards that the worker owns at a time. Default: no limit. */
  readonly capacity?: number | undefined;
  /** Metadata that {@link ShardOwners} reports for the worker's shards, such as its address. At most 16 KiB of JSON. */
  readonly meta?: Json | undefined;
  /**
   * How long a body may take to end after its signal aborts. Then the shard is lost and moves
   * anyway. Default: no limit.
   */
  readonly grace?: Duration | undefined;
  /** How often a failing body is restarted here before the shard is tried on another worker. Default: 3, or 1 if most bodies fail slowly. */
  readonly retries?: number | undefined;
  /**
   * How long this worker must have been alive before other workers give up running shards to it. It is shorter while the group
   * starts, and longer during deploys and after crashes. With 0, the worker gets its share at once. Default: the session's TTL, or 10 seconds if that is less.
   */
  readonly settle?: Duration | undefined;
  /** Receives the errors of bodies with the shard's id, and those of the worker with null. Default: process warnings. */
  readonly onError?: ((error: unknown, id: string | null) => void) | undefined;
}

/** Options of {@link Shards.removeIds}. */
export interface RemoveIdsOptions extends CallOptions {
  /** Waits until the removed shards have no owner: their bodies have ended, or have lost their ownership. Default `false`. */
  readonly wait?: boolean | undefined;
}

export interface ResolvedRunOptions extends Pick<WorkerRecord, "weight" | "capacity" | "meta"> {
  readonly signal: AbortSignal | undefined;
  readonly name: string | null;
  readonly rejoinDelayMs: number;
  /** Null for no limit. */
  readonly graceMs: number | null;
  /** Null: the default. */
  readonly retries: number | null;
  readonly settleMs: number;
  readonly onError: ShardRunOptions["onError"];
  /** Receives the name and create revision of each registration, before it claims any shard. */
  readonly onJoined?: (name: string, revision: number) => void;
}

/** The maximum size of a shard id or a worker name. A transaction with 100 of their keys, percent-encoded, must fit into one request. */
const NAME_BYTES_MAX = 256;
assert(
  100 * 3 * NAME_BYTES_MAX < DEFAULT_REQUEST_BYTES_MAX,
  "100 encoded names must fit a request",
);
/** The maximum size of a list of ids, as JSON. A server accepts requests of 1.5 MiB. */
const IDS_BYTES_MAX = 2 ** 20;
const META_BYTES_MAX = 16 * 1024;
const REJOIN_DELAY_MAX_MS = 86_400_000;

export const RUN_RULES: Rules<ShardRunOptions> = {
  signal: "signal",
  name: 0,
  rejoinDelay: 0,
  weight: 0,
  capacity: "number",
  meta: 0,
  grace: 0,
  retries: "number",
  settle: 0,
  onError: "function",
};

/** @throws TypeError, RangeError */
export function resolveShards(options: ShardsOptions): ShardsOptions {
  checkOptions(options, { count: 0, ids: 0 } satisfies Rules<ShardsOptions>);
  const { count, ids } = options;
  const expected = "an array of strings (call setIds() to change them at run time)";
  must(ids === undefined || Array.isArray(ids), "ids", expected, ids);
  if (count === undefined) return ids === undefined ? {} : { ids: checkedIds(ids) };
  if (ids !== undefined) throw new TypeError("pass either count or ids, not both");
  checkShardCount(count);
  return { count };
}

/** @returns the ids without duplicates. @throws TypeError, RangeError */
export function checkedIds(ids: readonly string[]): readonly string[] {
  must(Array.isArray(ids), "ids", "an array of strings", ids);
  const unique = [...new Set(ids.map((id) => checkedName(id, "a shard id")))];
  mustCount(unique.length <= SHARDS_MAX, "the number of ids", `at most ${SHARDS_MAX}`, ids.length);
  checkSize(JSON.stringify(unique), "ids", IDS_BYTES_MAX);
  return unique;
}

/** @throws TypeError, RangeError */
export function checkedName(given: unknown, what: string): string {
  const name = nameOf(given, what);
  checkSize(name, what, NAME_BYTES_MAX);
  return name;
}

/** @throws TypeError, RangeError */
export function resolveRun(options: ShardRunOptions, ttlMs: number): ResolvedRunOptions {
  checkOptions(options, RUN_RULES);
  const { weight = 1, capacity = null, retries = null } = options;
  const name = options.name === undefined ? null : checkedName(options.name, "name");
  const rejoinDelayMs = rejoinDelayMsOf(options.rejoinDelay ?? 0, name);
  const isWeight = typeof weight === "number" && weight >= 0.001 && weight <= 1e6;
  mustCount(isWeight, "weight", "a number from 0.001 to 1000000", weight);
  mustCount((capacity ?? 0) >= 0, "capacity", "at least 0", capacity);
  mustCount((retries ?? 0) >= 0, "retries", "at least 0", retries);
  const meta = jsonText(options.meta ?? null, "meta");
  checkSize(meta, "meta", META_BYTES_MAX);
  return {
    signal: options.signal ?? undefined,
    name,
    rejoinDelayMs,
    weight,
    capacity,
    meta: JSON.parse(meta),
    graceMs: options.grace == null ? null : durationMs(options.grace, "grace"),
    retries,
    settleMs: settleMsOf(options.settle, ttlMs),
    onError: options.onError ?? undefined,
  };
}

function rejoinDelayMsOf(given: Duration, name: string | null): number {
  const delayMs = Math.ceil(durationMs(given, "rejoinDelay"));
  if (delayMs > 0 && name === null) {
    throw new TypeError("rejoinDelay requires a name that stays the same when the worker restarts");
  }
  mustCount(delayMs <= REJOIN_DELAY_MAX_MS, "rejoinDelay", "at most a day", delayMs);
  return delayMs;
}

function checkSize(text: string, what: string, bytesMax: number): void {
  const sizeBytes = Buffer.byteLength(text);
  mustCount(sizeBytes <= bytesMax, what, `at most ${bytesMax} bytes`, sizeBytes);
}
