/**
 * The keys and values of a shard group, within the client's namespace. Other programs read them, and
 * docs/inside/shard-keys.md describes them.
 */
import { onDemand } from "@conclave/rpc";
import { jsonIn, type KeyValue } from "../../../etcd/kv/key-value.ts";
import { type Bytes, checkBytes } from "../../../etcd/kv/keys.ts";
import { mustCount, nameOf } from "../../../support/arguments/arguments.ts";
import { ConclaveError } from "../../../support/errors/errors.ts";
import type { Json } from "../../discovery/endpoint.ts";

/** The prefix of the keys of all groups. */
export const SHARDS_PREFIX = "conclave.shards/";
/** Shards in a group. Count. An assignment of all of them fits into one request. */
export const SHARDS_MAX = 100_000;

export const WARNING_CODE = "CONCLAVE_SHARDS";
/**
 * A worker rewrites its registration at these multiples of its `settle`, because only a write
 * proves that a process is alive.
 */
export const AGE = { started: 0.25, settled: 1, steady: 4 } as const;

/** The keys of one group. Names and ids are percent-encoded, so they contain no slash. */
export class ShardKeys {
  readonly name: string;
  /** The prefix of all its keys. */
  readonly prefix: string;
  /** The prefix of the keys that describe the group. */
  readonly group: string;
  /** The keys that every worker follows: the config, the drain keys and the ids. */
  readonly definition: { readonly from: string; readonly to: string };
  /** The registrations and the owner keys, whose deletions every worker follows. */
  readonly leased: { readonly from: string; readonly to: string };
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
    this.definition = { from: this.config, to: this.plan };
    this.leased = { from: this.worker(""), to: `${this.prefix}owner0` };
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

  /** The record that the registration with this create revision has stopped gracefully. */
  stop(registration: number): string {
    return `${this.group}stop/${registration}`;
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

/** The part of a registration that changes with the age and the health of its worker. */
export interface Report {
  /**
   * - `new`: it has not settled, or has yet to show that a body works
   * - `failing`: most of its bodies fail
   * - `stalled`: its process was recently blocked for long enough to endanger its session
   */
  readonly stage: "new" | "proven" | "failing" | "stalled";
  /** The number of shards that it asks for in all, to show that a body works. */
  readonly trialSize: number;
  /** The last age that it has reached, as a multiple of `settleMs`. */
  readonly age: number;
  /** The time from which the age counts, by its wall clock. Only for display. */
  readonly since?: string;
  readonly settleMs?: number;
  /**
   * When the cluster became unreachable, by its wall clock. Present for a short time after that has
   * ended a session.
   */
  readonly outageSince?: string;
}

/** The value of a registration. */
export interface WorkerRecord extends Report {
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
}

/** One process's entry under a worker name. */
export interface WorkerRegistration extends WorkerRecord {
  readonly leaseId: bigint;
  readonly createRevision: number;
  readonly modRevision: number;
}

/** The value of the plan key: what the group remembers of recent departures. */
export interface Turnover {
  /** After a crash, the age that new workers must reach. It is capped at `AGE.steady`. */
  readonly settleFactor: number;
  readonly cause?: "crash" | "deploy";
  /** When it is forgotten, by the planner's wall clock. */
  readonly until?: string;
  /** When the first of the remembered crashes was recorded, by the planner's wall clock. */
  readonly since?: string;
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
  /** The create revision and the age of the registration that it is for. Absent in a reservation, and in earlier releases. */
  readonly registration?: number;
  readonly age?: number;
}

export interface StoredAssignment extends Assignment {
  /** The lease that ends its reservation; 0 unless the worker is away. */
  readonly leaseId: bigint;
}

/** A call of `addIds` or `removeIds`. */
export interface IdsChange {
  readonly add: readonly string[];
  readonly remove: readonly string[];
}

function isShardCount(value: unknown): value is number {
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
export function decodeWorker(pair: KeyValue): WorkerRegistration {
  const { since, settleMs, outageSince, ...record } = fieldsOf(pair);
  const { leaseId, createRevision, modRevision } = pair;
  if (leaseId === 0n || !isWorkerRecord(record)) {
    throw invalid(pair, "the registration of a worker, on a lease");
  }
  const age = Math.min(record.age as number, AGE.steady); // 1.1.0 writes that age as 16.
  const times = {
    ...(typeof since === "string" && { since }),
    ...(typeof settleMs === "number" && { settleMs }),
    ...(typeof outageSince === "string" && { outageSince }),
  };
  return { ...record, ...times, age, leaseId, createRevision, modRevision } as WorkerRegistration;
}

/** Checks the fields that placement computes with. */
function isWorkerRecord(record: Fields): boolean {
  const { weight, capacity, rejoinDelayMs, failing, trialSize, stage, age } = record;
  return (
    typeof stage === "string" &&
    typeof age === "number" &&
    typeof weight === "number" &&
    weight > 0 &&
    (capacity === null || isWhole(capacity)) &&
    isWhole(rejoinDelayMs) &&
    isWhole(trialSize) &&
    Array.isArray(failing) &&
    failing.every(isTextList)
  );
}

/** An invalid value counts as an empty assignment, which the planner replaces. */
export function decodeAssignment(pair: KeyValue): StoredAssignment {
  const { count, rejoinDelayMs, shards, ping, registration, age } = fieldsOf(pair);
  return {
    count: isShardCount(count) ? count : null,
    rejoinDelayMs: isWhole(rejoinDelayMs) ? rejoinDelayMs : 0,
    shards: isTextList(shards) ? shards : [],
    leaseId: pair.leaseId,
    ...(isWhole(ping) && { ping }),
    ...(isWhole(registration) && typeof age === "number" && { registration, age }),
  };
}

/** An invalid value, or one without an expiry, counts as no memory. */
export function decodePlan(pair: KeyValue | null): Turnover {
  const { settleFactor, cause, until, since } = pair === null ? Object() : fieldsOf(pair);
  const isValid = isWhole(settleFactor) && (cause === "crash" || cause === "deploy");
  return isValid && typeof until === "string"
    ? { settleFactor, cause, until, ...(typeof since === "string" && { since }) }
    : { settleFactor: 1 };
}

/** An invalid value changes nothing. */
export function decodeChange(pair: KeyValue): IdsChange {
  const { add, remove } = fieldsOf(pair);
  return { add: isTextList(add) ? add : [], remove: isTextList(remove) ? remove : [] };
}

type Fields = Readonly<Record<string, unknown>>;

function fieldsOf(pair: KeyValue): Fields {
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
  return String(onDemand.crypto.createHash("sha256").update(key).digest().readUInt32BE(0) % count);
}
