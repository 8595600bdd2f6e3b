import {
  type DeleteRangeRequestInit,
  type DeleteRangeResponse,
  type PutRequestInit,
  type PutResponse,
  type RangeRequestInit,
  type RangeResponse,
  type RequestOpInit,
  type ResponseOp,
  SortOrder,
  SortTarget,
} from "@conclave/wire";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { KeyValue } from "./key-value.ts";
import {
  type Bytes,
  bytesToSend,
  checkBytes,
  checkIsRange,
  type Namespace,
  type Target,
} from "./keys.ts";
import {
  isTypedKey,
  type TypedKey,
  type TypedPair,
  typedPair,
  type WrittenTo,
} from "./typed-key.ts";

/**
 * Options for reading a key.
 *
 * @example
 * ```ts
 * const { revision } = await client.kv.put("price/7", "10");
 * await client.kv.put("price/7", "12");
 * console.log((await client.kv.get("price/7", { revision }))?.text); // 10
 * console.log((await client.kv.get("price/7", { serializable: true }))?.text); // may be stale
 * ```
 */
export interface ReadOptions {
  /** The revision to read at. Default: the latest. */
  readonly revision?: number | undefined;
  /** Serves the read from one member's local state, without contacting a quorum. Faster, but may be stale. Default `false`. */
  readonly serializable?: boolean | undefined;
}

/**
 * Options for reading a range of keys.
 *
 * @example
 * ```ts
 * // The keys of the ten most recently modified orders.
 * const { items, count, more, revision } = await client.kv.getAll("orders/", {
 *   sort: { by: "mod", order: "descend" },
 *   limit: 10,
 *   keysOnly: true,
 * });
 * console.log(items.map(({ keyText }) => keyText), more ? `of ${count}` : "(complete)");
 *
 * // Orders modified since that read, and orders created since.
 * const written = await client.kv.getAll("orders/", { minModRevision: revision + 1 });
 * const created = await client.kv.getAll("orders/", { minCreateRevision: revision + 1 });
 * console.log(written.items.length, created.items.length);
 *
 * // Orders unchanged since that read, and created before revision 1000.
 * const { items: untouched } = await client.kv.getAll("orders/", {
 *   maxModRevision: revision,
 *   maxCreateRevision: 999,
 * });
 * console.log(untouched.length);
 * ```
 */
export interface RangeOptions extends ReadOptions {
  /** The maximum number of pairs to return. Default: no limit. */
  readonly limit?: number | undefined;
  /** The sort order. Default: by key, ascending. */
  readonly sort?:
    | {
        readonly by: "key" | "version" | "create" | "mod" | "value";
        readonly order?: "ascend" | "descend" | undefined;
      }
    | undefined;
  /** Returns keys without their values. Default `false`. */
  readonly keysOnly?: boolean | undefined;
  /** Returns only `count`. Default `false`. */
  readonly countOnly?: boolean | undefined;
  /** Excludes keys last modified before this revision. */
  readonly minModRevision?: number | undefined;
  /** Excludes keys last modified after this revision. */
  readonly maxModRevision?: number | undefined;
  /** Excludes keys created before this revision. */
  readonly minCreateRevision?: number | undefined;
  /** Excludes keys created after this revision. */
  readonly maxCreateRevision?: number | undefined;
}

/**
 * Options for writing a key.
 *
 * @example
 * ```ts
 * const { leaseId } = await client.leases.grant("1m");
 * await client.kv.put("host/a", "starting", { leaseId });
 * const { previous } = await client.kv.put("host/a", "up", { keepLease: true, previous: true });
 * console.log(previous?.text, previous?.leaseId === leaseId); // starting true
 * ```
 */
export interface PutOptions {
  /** The lease to attach the key to. Default: none, which detaches the key from its current lease. */
  readonly leaseId?: bigint | undefined;
  /** Returns the previous key-value pair. Default `false`. */
  readonly previous?: boolean | undefined;
  /** Keeps the key's current lease. Fails with KEY_NOT_FOUND if the key does not exist. Default `false`. */
  readonly keepLease?: boolean | undefined;
}

/**
 * Options for deleting keys.
 *
 * @example
 * ```ts
 * await client.kv.put("jobs/1", "resize");
 * const { deleted, previous, revision } = await client.kv.deleteAll("jobs/", { previous: true });
 * for (const pair of previous) console.log(`${pair.keyText} was ${pair.text}`);
 * console.log(deleted, revision);
 * ```
 */
export interface DeleteOptions {
  /** Returns the deleted key-value pairs. Default `false`. */
  readonly previous?: boolean | undefined;
}

/** The result of a range read. */
export interface RangeResult {
  /** The store revision at the time of the read. Watch from `revision + 1` to receive every later change. */
  readonly revision: number;
  /** The key-value pairs, in the requested order. */
  readonly items: readonly KeyValue[];
  /** The total number of keys in the range, ignoring `limit` and the revision filters. */
  readonly count: number;
  /** Whether `limit` truncated the results. */
  readonly more: boolean;
}

/** The result of a put. */
export interface PutResult {
  /** The revision of the write. */
  readonly revision: number;
  /** The previous key-value pair, or `null` if the key did not exist or the `previous` option was not set. */
  readonly previous: KeyValue | null;
}

/** The result of a delete. */
export interface DeleteResult {
  /** The revision of the delete, or the current store revision if nothing was deleted. */
  readonly revision: number;
  /** The number of keys deleted. */
  readonly deleted: number;
  /** The deleted key-value pairs. Empty unless the `previous` option was set. */
  readonly previous: readonly KeyValue[];
}

/** An operation in a transaction, typed by its result. Created by {@link op}. */
export interface Op<Result> {
  /** @internal */
  readonly isRead: boolean;
  /** Undefined for a read or a nested transaction. @internal */
  readonly write?: "put" | "delete" | "delete-with-previous";
  /** The key that a put writes. @internal */
  readonly written?: Bytes;
  /** @internal */
  request(namespace: Namespace): RequestOpInit;
  /** @internal */
  result(namespace: Namespace, response: ResponseOp, revision: number): Result;
}

const SORT_TARGET = {
  key: SortTarget.KEY,
  version: SortTarget.VERSION,
  create: SortTarget.CREATE,
  mod: SortTarget.MOD,
  value: SortTarget.VALUE,
} as const;

export const READ_RULES: Rules<ReadOptions> = { revision: "number", serializable: 0 };

export const RANGE_RULES: Rules<RangeOptions> = {
  ...READ_RULES,
  limit: "number",
  sort: { by: Object.keys(SORT_TARGET), order: ["ascend", "descend"] },
  keysOnly: 0,
  countOnly: 0,
  minModRevision: "number",
  maxModRevision: "number",
  minCreateRevision: "number",
  maxCreateRevision: "number",
};

export const PUT_RULES: Rules<PutOptions> = { leaseId: "bigint", previous: 0, keepLease: 0 };
export const DELETE_RULES: Rules<DeleteOptions> = { previous: 0 };

/** The rules of the calls that send one operation. */
export const KV_RULES = {
  read: { ...READ_RULES, ...CALL_RULES },
  range: { ...RANGE_RULES, ...CALL_RULES },
  put: { ...PUT_RULES, ...CALL_RULES },
  delete: { ...DELETE_RULES, ...CALL_RULES },
} as const;

export function rangeRequest(
  namespace: Namespace,
  target: Target,
  options: RangeOptions,
): RangeRequestInit {
  const { sort } = options;
  const descending = sort?.order === "descend";
  checkIsRange(target);
  const { key, rangeEnd } = namespace.rangeOf(target);
  return {
    key,
    rangeEnd,
    limit: options.limit,
    revision: options.revision,
    serializable: options.serializable,
    keysOnly: options.keysOnly,
    countOnly: options.countOnly,
    minModRevision: options.minModRevision,
    maxModRevision: options.maxModRevision,
    minCreateRevision: options.minCreateRevision,
    maxCreateRevision: options.maxCreateRevision,
    sortTarget: sort && SORT_TARGET[sort.by],
    sortOrder: sort && (descending ? SortOrder.DESCEND : SortOrder.ASCEND),
  };
}

export function rangeResult(
  namespace: Namespace,
  response: RangeResponse,
  revision: number,
): RangeResult {
  return {
    revision,
    items: response.kvs.map((kv) => new KeyValue(namespace, kv)),
    count: response.count,
    more: response.more,
  };
}

export function putRequest(
  namespace: Namespace,
  key: Bytes | TypedKey<unknown>,
  value: unknown,
  options: PutOptions,
): PutRequestInit {
  return {
    key: namespace.keyOf(targetOf(key).key),
    value: bytesToSend(isTypedKey(key) ? key.encode(value) : (value as Bytes)),
    lease: options.leaseId,
    prevKv: options.previous,
    ignoreLease: options.keepLease,
  };
}

export function putResult(
  namespace: Namespace,
  response: PutResponse,
  revision: number,
): PutResult {
  const { prevKv } = response;
  return { revision, previous: prevKv === null ? null : new KeyValue(namespace, prevKv) };
}

export function deleteRequest(
  namespace: Namespace,
  target: Target,
  options: DeleteOptions,
): DeleteRangeRequestInit {
  checkIsRange(target);
  const { key, rangeEnd } = namespace.rangeOf(target);
  return { key, rangeEnd, prevKv: options.previous };
}

export function deleteResult(
  namespace: Namespace,
  response: DeleteRangeResponse,
  revision: number,
): DeleteResult {
  return {
    revision,
    deleted: response.deleted,
    previous: response.prevKvs.map((kv) => new KeyValue(namespace, kv)),
  };
}

/**
 * Creates the operations of a transaction: `txn.then(op.put("a", "1"), op.get("b"))`.
 *
 * @example
 * ```ts
 * import { op } from "conclave/client";
 *
 * await client.kv.put("jobs/1", "resize");
 * const done = await client
 *   .txn()
 *   .then(
 *     op.get("jobs/1"),
 *     op.getAll("jobs/", { countOnly: true }),
 *     op.delete("jobs/1", { previous: true }),
 *     op.put("done/1", "resize"),
 *     op.deleteAll("tmp/"),
 *   )
 *   .commit();
 * if (done.succeeded) console.log(done.results[0]?.text, done.results[1].count); // resize 1
 * ```
 */
export const op = {
  get: getOp,

  getAll(target: Target, options: RangeOptions = {}): Op<RangeResult> {
    checkSurplus(arguments, 2);
    checkOptions(options, RANGE_RULES);
    checkIsRange(target);
    return {
      isRead: true,
      request: (namespace) => ({ requestRange: rangeRequest(namespace, target, options) }),
      result: (namespace, response, revision) =>
        rangeResult(namespace, ofKind(response.responseRange), revision),
    };
  },

  put: putOp,

  /** Deletes one key. */
  delete(key: Bytes | TypedKey<unknown>, options: DeleteOptions = {}): Op<DeleteResult> {
    checkSurplus(arguments, 2);
    return op.deleteAll(targetOf(key), options);
  },

  deleteAll(target: Target, options: DeleteOptions = {}): Op<DeleteResult> {
    checkSurplus(arguments, 2);
    checkOptions(options, DELETE_RULES);
    checkIsRange(target);
    return {
      isRead: false,
      write: options.previous ? "delete-with-previous" : "delete",
      request: (namespace) => ({ requestDeleteRange: deleteRequest(namespace, target, options) }),
      result: (namespace, response, revision) =>
        deleteResult(namespace, ofKind(response.responseDeleteRange), revision),
    };
  },
};

function getOp(key: Bytes, options?: ReadOptions): Op<KeyValue | null>;
function getOp<T>(key: TypedKey<T>, options?: ReadOptions): Op<TypedPair<T> | null>;
function getOp(key: Bytes | TypedKey<unknown>, options: ReadOptions = {}): Op<unknown> {
  checkSurplus(arguments, 2);
  checkOptions(options, READ_RULES);
  const all = op.getAll(targetOf(key), options);
  return { ...all, result: (...response) => found(key, all.result(...response)) };
}

function putOp<T, Key extends Bytes | TypedKey<unknown> = TypedKey<T>>(
  key: Key,
  value: WrittenTo<Key>,
  options: PutOptions = {},
): Op<PutResult> {
  checkSurplus(arguments, 3);
  if (!isTypedKey(key)) checkBytes(value, "value");
  checkOptions(options, PUT_RULES);
  return {
    isRead: false,
    write: "put",
    written: targetOf(key).key,
    request: (namespace) => ({ requestPut: putRequest(namespace, key, value, options) }),
    result: (namespace, response, revision) =>
      putResult(namespace, ofKind(response.responsePut), revision),
  };
}

export function targetOf(key: Bytes | TypedKey<unknown>): { readonly key: Bytes } {
  if (isTypedKey(key)) return key;
  checkBytes(key, "key");
  return { key };
}

/** Extracts the pair from a single-key read, and decodes it if the key is typed. */
export function found(
  key: Bytes | TypedKey<unknown>,
  { items: [pair] }: RangeResult,
): KeyValue | TypedPair<unknown> | null {
  if (pair === undefined) return null;
  return isTypedKey(key) ? typedPair(key, pair) : pair;
}

function ofKind<Response>(response: Response | null): Response {
  if (response !== null) return response;
  throw new ConclaveError("PROTOCOL", "unknown", "the response to an operation has the wrong type");
}
