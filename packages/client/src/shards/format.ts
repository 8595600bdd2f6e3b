/**
 * The keys and values of a shard group, within the client's namespace. Other programs read them, and
 * docs/reference/shard-keys.md describes them.
 */
import { createHash } from "node:crypto";
import { mustCount, nameOf } from "../arguments.ts";
import type { Json } from "../discovery/endpoint.ts";
import { ConclaveError } from "../errors.ts";
import { jsonIn, type KeyValue } from "../kv/key-value.ts";
import { type Bytes, checkBytes } from "../kv/keys.ts";
import { settleFactorOf } from "../settling.ts";

/** The prefix of the keys of all groups. */
export const SHARDS_PREFIX = "conclave.shards/";
/** Shards in a group. Count. An assignment of all of them fits into one request. */
export const SHARDS_MAX = 100_000;

/** The keys of one group. Names and ids are percent-encoded, so they contain no slash. */
export class ShardKeys {
  readonly name: string;
  /** The prefix of all its keys. */
  readonly prefix: string;
  /** The prefix of the keys that describe the group. */
  readonly group: string;
  /** The keys of {@link group} that every worker follows: all but the assignments, which sort first. */
  readonly shared: { readonly from: string; readonly to: string };
  readonly config: string;
  readonly ids: string;
  /** The planner's response to the latest change. */
  readonly plan: string;
  /** The prefix of the changes that are waiting to be applied to the list of ids. */
  readonly changes: string;
  /** The name of the planner's election. */
  readonly planner: string;
  /** The prefix of the owner keys. */
  readonly owners: string;

  constructor(name: string) {
    this.name = nameOf(name);
    this.prefix = `${SHARDS_PREFIX}${encodeURIComponent(this.name)}/`;
    this.group = `${this.prefix}group/`;
    this.config = `${this.group}config`;
    this.ids = `${this.group}ids`;
    this.plan = `${this.group}plan`;
    this.shared = { from: this.config, to: `${this.prefix}group0` };
    this.changes = `${this.prefix}change/`;
    this.planner = `${this.prefix}planner`;
    this.owners = `${this.prefix}owner/`;
  }

  /** The name of the election whose entries are the registrations of this worker. */
  worker(name: string): string {
    return `${this.group}worker/${encodeURIComponent(name)}`;
  }

  assignment(worker: string): string {
    return `${this.group}assignment/${encodeURIComponent(worker)}`;
  }

  drain(worker: string): string {
    return `${this.group}drain/${encodeURIComponent(worker)}`;
  }

  owner(id: string): string {
    return `${this.owners}${encodeURIComponent(id)}`;
  }

  /** Whether the planner has to rewrite {@link plan} when this key changes. */
  needsResponse(key: string): boolean {
    return key >= this.shared.from && key < this.shared.to && key !== this.plan;
  }

  /** The kind of one of its keys, such as `owner`, and the worker name or shard id in it. */
  parse(key: string): { readonly kind: string; readonly subject: string } {
    const { length } = key.startsWith(this.group) ? this.group : this.prefix;
    const [kind = "", subject = ""] = key.slice(length).split("/");
    try {
      return { kind, subject: decodeURIComponent(subject) };
    } catch {
      return { kind: "", subject };
    }
  }
}

/** The number of shards, or null for a group with a list of ids. */
export type ShardCount = number | null;

/**
 * How far a worker has proved itself.
 * - `new`: it has not been alive for the settling time, or is still busy with shards that it has lost
 * - `trial`: it has settled, and has yet to show that a body works
 * - `proven`: it gets its full share
 * - `failing`: most of its bodies fail
 * - `retrial`: it was failing, and asks for one more shard to find out whether it still is
 * - `stalled`: its process was recently blocked for long enough to endanger its session
 */
export type Stage = "new" | "trial" | "proven" | "failing" | "retrial" | "stalled";

/** The value of a registration. */
export interface WorkerRecord {
  readonly count: ShardCount;
  readonly weight: number;
  /** Null: no limit. */
  readonly capacity: number | null;
  readonly rejoinDelayMs: number;
  /** Whether the program chose the name, so that it outlives the process. */
  readonly isNamed: boolean;
  readonly isLeaving: boolean;
  readonly host: string;
  readonly pid: number;
  readonly meta: Json;
  /** The shards that keep failing on this worker, each with its last error. */
  readonly failing: readonly (readonly [id: string, error: string])[];
  /** Absent in workers of earlier releases, which also ignore {@link Assignment.ping} and do not write the plan key. */
  readonly stage?: Stage;
  /** In a `trial` or `retrial`, the number of shards that it asks for in all. */
  readonly trialSize?: number;
}

/** The shards that the planner wants a worker to own, oldest first. */
export interface Assignment {
  /** A worker with another count ignores the assignment. */
  readonly count: ShardCount;
  /** Copied from the registration, because it is needed once that is gone. */
  readonly rejoinDelayMs: number;
  readonly shards: readonly string[];
  /** Asks the worker for a sign of life: it rewrites its registration unless that has a higher mod revision. Absent: 0. */
  readonly ping?: number;
}

/** A call of `addIds` or `removeIds`. */
export interface IdsChange {
  readonly add: readonly string[];
  readonly remove: readonly string[];
}

export const configText = (count: ShardCount): string => JSON.stringify({ count });

export function isShardCount(value: unknown): value is number {
  return isWhole(value) && value >= 1 && value <= SHARDS_MAX;
}

export function checkShardCount(count: unknown): void {
  mustCount(isShardCount(count), "count", `an integer from 1 to ${SHARDS_MAX}`, count);
}

/** @throws ConclaveError INVALID_VALUE */
export function decodeConfig(pair: KeyValue): ShardCount {
  const { count } = fieldsOf(pair);
  if (count === null || isShardCount(count)) return count;
  throw invalid(pair, '{"count":N} or {"count":null}');
}

/** @throws ConclaveError INVALID_VALUE */
export function decodeIds(pair: KeyValue): readonly string[] {
  const { ids } = fieldsOf(pair);
  if (isTextList(ids)) return ids;
  throw invalid(pair, '{"ids":[…]}');
}

/** @throws ConclaveError INVALID_VALUE */
export function decodeWorker(pair: KeyValue): WorkerRecord {
  const record = fieldsOf(pair);
  const { weight, capacity, rejoinDelayMs, failing, trialSize = 0 } = record;
  const isValid =
    pair.leaseId !== 0n &&
    typeof weight === "number" &&
    weight > 0 &&
    (capacity === null || isWhole(capacity)) &&
    isWhole(rejoinDelayMs) &&
    isWhole(trialSize) &&
    Array.isArray(failing) &&
    failing.every(isTextList);
  if (isValid) return record as unknown as WorkerRecord;
  throw invalid(pair, "the registration of a worker, on a lease");
}

/** An invalid value counts as an empty assignment, which the planner replaces. */
export function decodeAssignment(pair: KeyValue): Assignment {
  const { count, rejoinDelayMs, shards, ping } = fieldsOf(pair);
  return {
    count: isShardCount(count) ? count : null,
    rejoinDelayMs: isWhole(rejoinDelayMs) ? rejoinDelayMs : 0,
    shards: isTextList(shards) ? shards : [],
    ...(isWhole(ping) && { ping }),
  };
}

/** The multiple of the settling time that applies to new workers. */
export function decodePlan(pair: KeyValue): number {
  const { settleFactor } = fieldsOf(pair);
  return settleFactorOf(settleFactor);
}

/** An invalid value changes nothing. */
export function decodeChange(pair: KeyValue): IdsChange {
  const { add, remove } = fieldsOf(pair);
  return { add: isTextList(add) ? add : [], remove: isTextList(remove) ? remove : [] };
}

function fieldsOf(pair: KeyValue): Readonly<Record<string, unknown>> {
  return Object(jsonIn(pair));
}

function isWhole(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isTextList(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((each) => typeof each === "string");
}

function invalid(pair: KeyValue, expected: string): ConclaveError {
  const message = `the value of ${JSON.stringify(pair.keyText)} must be ${expected}; correct or delete the key`;
  return new ConclaveError("INVALID_VALUE", "not-applied", message);
}

/**
 * The id of the shard that a key belongs to, in a group of `count` shards: the first four bytes of the key's SHA-256, as a
 * big-endian unsigned integer, modulo `count`. Text is encoded as UTF-8.
 *
 * @throws TypeError or RangeError for an invalid argument
 * @example
 * ```ts
 * import { shardOf } from "conclave/client";
 *
 * console.log(shardOf("acme", 64)); // 45
 * ```
 */
export function shardOf(key: Bytes, count: number): string {
  checkBytes(key, "key");
  checkShardCount(count);
  return String(createHash("sha256").update(key).digest().readUInt32BE(0) % count);
}
