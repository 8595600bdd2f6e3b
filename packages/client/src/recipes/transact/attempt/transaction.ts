import { isUtf8 } from "node:buffer";
import { type ByteString, byteStringOf, bytesOf } from "@conclave/base";
import type { PutRequestInit } from "@conclave/wire";
import { type Comparison, compare } from "../../../etcd/kv/compare.ts";
import { type Bytes, bytesFrom, bytesToSend, NO_NAMESPACE, textOf } from "../../../etcd/kv/keys.ts";
import { type Op, op, PUT_RULES, type PutOptions, targetOf } from "../../../etcd/kv/op.ts";
import {
  isTypedKey,
  type TypedKey,
  type TypedKeys,
  type WrittenTo,
} from "../../../etcd/kv/typed-key.ts";
import { type Encoded, invalidValueError } from "../../../etcd/kv/value-codec.ts";
import { outsideBody } from "../../../lifecycle/transaction-body.ts";
import { Hold } from "../../../ownership/holds/hold.ts";
import { checkOptions, must, requireAwait } from "../../../support/arguments/arguments.ts";
import { checkSurplus } from "../../../support/arguments/surplus.ts";
import { ConclaveError, hasCode } from "../../../support/errors/errors.ts";
import { ONCE, warn } from "../../../support/errors/warn.ts";
import { ReadSet, type Seen, type SnapshotReader } from "./reads.ts";

const AWAIT_ALL = "Await everything that uses `tx`; `forEach` does not await its callback";

/** A pending write. `bytes` is null for a delete. */
interface Write {
  readonly bytes: Uint8Array | null;
  readonly options: PutOptions;
}

/** The pending writes of an attempt. The last write to each key wins. */
class WriteSet extends Map<ByteString, Write> {
  /** After an earlier put, `keepLease` refers to the lease of that put, not to the stored one. */
  put(key: ByteString, bytes: Uint8Array, options: PutOptions): void {
    const earlier = this.get(key);
    if (earlier?.bytes && options.keepLease && !options.leaseId) {
      const { leaseId = 0n, keepLease = false } = earlier.options;
      this.set(key, { bytes, options: { ...options, leaseId, keepLease } });
    } else this.set(key, { bytes, options });
  }

  ops(): Op<unknown>[] {
    return [...this].map(([byteString, { bytes, options }]) => {
      const key = bytesOf(byteString);
      return bytes === null ? op.delete(key) : op.put(key, bytes, options);
    });
  }

  /** Conditions that the written keys are unchanged since the snapshot. Keys that were read already have a stricter condition. */
  conditions(snapshotRevision: number, read: ReadonlyMap<ByteString, unknown>): Comparison[] {
    return [...this.keys()]
      .filter((key) => !read.has(key))
      .map((key) => compare({ key: bytesOf(key) }).modRevision.lt(snapshotRevision + 1));
  }
}

/** A key with or without a type. */
type AnyKey = Bytes | TypedKey<unknown>;

/** The result of reading a key: its decoded value, or a string if the key is not typed. */
type ValueOf<Key> = Key extends TypedKey<infer T> ? T : string;

/** A key-value pair returned by a range read in a transaction. */
export interface TransactionPair<T> {
  /** The key, decoded as UTF-8. */
  readonly key: string;
  /** The decoded value, or a string if the keys are not typed. */
  readonly value: T;
}

/**
 * A precondition that a transaction can require, such as holding a lock or a leadership term.
 *
 * @example
 * ```ts
 * import { compare, type Requirable } from "conclave/client";
 *
 * const shopIsOpen: Requirable = {
 *   guard: compare("shop/state").value.eq("open"),
 *   assert: () => {}, // there is no local state to check
 *   async verify(options) {
 *     const state = await client.kv.get("shop/state", options);
 *     if (state?.text !== "open") throw new Error("the shop is closed");
 *   },
 * };
 * await client.kv.put("shop/state", "open");
 * await client.transact((tx) => {
 *   tx.require(shopIsOpen);
 *   tx.put("orders/1", "new");
 * });
 * ```
 */
export interface Requirable {
  /** The condition that the server checks at commit. */
  readonly guard: Comparison;
  /** Checks local state only. @throws if the precondition is known to be false */
  assert(): void;
  /** Checks with the server. @throws if the precondition is false */
  verify(options: { readonly signal?: AbortSignal }): Promise<void>;
}

/** A timed lock has no `assert`: any process may extend it, so only the server knows its end. */
type RequiredHold = Omit<Requirable, "assert"> & Partial<Pick<Requirable, "assert">>;

/**
 * One attempt of a transaction, passed to its body. Reads see one revision of the store (see {@link Isolation}), plus the body's own writes.
 * Writes are buffered until the body returns, and are then applied atomically. If anything that was read has changed, nothing is written and
 * the body runs again with fresh values.
 *
 * The body must await its reads, and must not read or write through the client itself. After it has
 * finished, every method throws CLOSED.
 *
 * @example
 * ```ts
 * await client.kv.put("stock/42", "7");
 * const remaining = await client.transact(async (tx) => {
 *   const left = Number(await tx.getOrThrow("stock/42")) - 1;
 *   if (left < 0) throw tx.abort("sold out");
 *   tx.put("stock/42", String(left));
 *   tx.onCommit((revision) => console.log(`sold at revision ${revision}, in attempt ${tx.attempt}`));
 *   return left;
 * });
 * console.log(remaining); // 6
 * ```
 */
export class Transaction {
  /** The attempt number, starting at 1. */
  readonly attempt: number;
  /** Aborts when the transaction is cancelled or times out. */
  readonly signal: AbortSignal;
  /** The reads that the commit checks. @internal */
  readonly reads = new ReadSet();
  /** All reads, even at an isolation level that checks none. @internal */
  readonly observed: ReadSet;
  /** The error that {@link wait} has returned, if it was called. @internal */
  waitRequest: ConclaveError | null = null;
  /** @internal */
  readonly writes = new WriteSet();
  /** @internal */
  readonly required: RequiredHold[] = [];
  /** @internal */
  readonly callbacks: ((revision: number) => void)[] = [];
  readonly #reader: SnapshotReader;
  readonly #asked: Promise<unknown>[] = [];
  #isOver = false;
  #aborted: ConclaveError | null = null;
  #isOutdated = false;
  #isCommitted = false;
  #isUsedLate = false;
  /** Reads that have not resolved or rejected. Count. */
  #openReads = 0;
  #hadOpenReads = false;

  /** @internal */
  constructor(attempt: number, reader: SnapshotReader) {
    this.attempt = attempt;
    this.signal = reader.signal;
    this.#reader = reader;
    this.observed = reader.settings.checksReads ? this.reads : new ReadSet();
  }

  /**
   * Reads the value of a key, or `null` if it does not exist. Given an array of keys, reads them
   * in one round trip, and returns an array of their values in the same order.
   * @throws ConclaveError INVALID_VALUE if the value of a typed key fails validation, or if that of
   * another key is not UTF-8 text
   */
  get<T>(key: TypedKey<T>): Promise<T | null>;
  get(key: Bytes): Promise<string | null>;
  get<const Keys extends readonly AnyKey[]>(
    keys: Keys,
  ): Promise<{ -readonly [At in keyof Keys]: ValueOf<Keys[At]> | null }>;
  get(keys: unknown): Promise<unknown> {
    checkSurplus(arguments, 1, "to read several keys, pass an array");
    return this.#read(keys, (encoded, key) => encoded && decoded(key, encoded));
  }

  /**
   * Like {@link get}, for keys that must exist.
   * @throws ConclaveError KEY_NOT_FOUND that names the first missing key
   */
  getOrThrow<T>(key: TypedKey<T>): Promise<T>;
  getOrThrow(key: Bytes): Promise<string>;
  getOrThrow<const Keys extends readonly AnyKey[]>(
    keys: Keys,
  ): Promise<{ -readonly [At in keyof Keys]: ValueOf<Keys[At]> }>;
  getOrThrow(keys: unknown): Promise<unknown> {
    checkSurplus(arguments, 1, "to read several keys, pass an array");
    return this.#read(keys, (encoded, key) => {
      if (encoded !== null) return decoded(key, encoded);
      const name = JSON.stringify(textOf(bytesFrom(targetOf(key).key)));
      throw new ConclaveError("KEY_NOT_FOUND", "not-applied", `the key ${name} does not exist`);
    });
  }

  /**
   * Reads all keys that have a prefix or match a template (`acct.all`), in key order. The transaction does not commit if a key in the range is
   * created, modified or deleted in the meantime.
   *
   * A transaction that also writes can check about a hundred keys; see {@link TransactOptions.opsMax}.
   * @throws ConclaveError INVALID_VALUE if a value fails validation; CLOSED
   * @example
   * ```ts
   * const account = client.key("acct/:id", {
   *   encode: (cents: number) => String(cents),
   *   decode: (bytes) => Number(new TextDecoder().decode(bytes)),
   * });
   * await client.kv.put(account("a"), 100);
   * const total = await client.transact(async (tx) => {
   *   const accounts = await tx.getAll(account.all);
   *   return accounts.reduce((sum, { value }) => sum + value, 0);
   * });
   * console.log(total); // 100
   * ```
   */
  getAll<T>(range: TypedKeys<T>): Promise<readonly TransactionPair<T>[]>;
  getAll(range: { readonly prefix: string }): Promise<readonly TransactionPair<string>[]>;
  async getAll(
    range: { readonly prefix: string } | TypedKeys<unknown>,
  ): Promise<readonly TransactionPair<unknown>[]> {
    checkSurplus(arguments, 1);
    const expected = "{ prefix } or the `all` property of a typed key";
    must(typeof range?.prefix === "string", "range", expected, range);
    const isTyped = "has" in range;
    if (!isTyped) checkOptions(range, { prefix: 0 }, "range");
    return (await this.#counted(this.#findAll(range.prefix)))
      .filter(({ keyText }) => !isTyped || range.has(keyText))
      .map((pair) => ({
        key: pair.keyText,
        value: isTyped ? range.decode(pair) : textIn(pair),
      }));
  }

  /** Sets the value of a key when the transaction commits. @throws ConclaveError INVALID_VALUE, CLOSED */
  put<T, Key extends AnyKey = TypedKey<T>>(
    key: Key,
    value: WrittenTo<Key>,
    options: PutOptions = {},
  ): void {
    checkSurplus(arguments, 3);
    this.#assertOpen();
    checkOptions(options, PUT_RULES);
    const encoded = isTypedKey(key) ? key.encode(value) : (value as Bytes);
    this.writes.put(idOf(key), bytesFrom(encoded), options);
  }

  /** Deletes a key when the transaction commits. @throws ConclaveError CLOSED */
  delete(key: AnyKey): void {
    checkSurplus(arguments, 1);
    this.#assertOpen();
    this.writes.set(idOf(key), { bytes: null, options: {} });
  }

  /**
   * Adds a prepared write, such as a queue job: `tx.add(mails.op(mail))`.
   * Its `keepLease` keeps only the `leaseId` of an earlier put. To keep a stored lease, use
   * {@link put}.
   * @throws TypeError if the operation is not a put; ConclaveError CLOSED
   */
  add(prepared: Op<unknown>): void {
    checkSurplus(arguments, 1);
    this.#assertOpen();
    const put =
      typeof prepared?.request === "function" && prepared.request(NO_NAMESPACE).requestPut;
    must(!!put, "prepared", "a write created with op.put() or queue.op()", prepared);
    const { key, value, lease = 0n, ignoreLease = false } = put as PutRequestInit;
    const id = idOf(key!);
    // Keeping the stored lease would fail for a missing key, which this method creates.
    const keptId = ignoreLease ? this.writes.get(id)?.options.leaseId : undefined;
    this.writes.put(id, bytesFrom(value!), { leaseId: lease || (keptId ?? 0n) });
  }

  /**
   * Makes the commit conditional on still holding a lock, a timed lock or a leadership, as checked
   * by the server. See {@link JobRun} for an example.
   * @throws LockLostError if the hold is already known to be lost. If the loss is detected at commit, the transaction rejects with this error.
   */
  require(hold: Requirable | Omit<Requirable, "assert">): void {
    checkSurplus(arguments, 1);
    this.#assertOpen();
    const required: RequiredHold = hold;
    must(
      typeof (required?.assert ?? required?.verify) === "function",
      "hold",
      "a lock or a term",
      hold,
    );
    required.assert?.();
    this.required.push(required);
  }

  /** @internal The conditions of the required holds. A lock has one for each of its names. */
  guards(): Comparison[] {
    return this.required.flatMap((hold) => (hold instanceof Hold ? hold.guards : [hold.guard]));
  }

  /**
   * Runs `callback` exactly once after a successful commit, with the commit's revision. Use it for irreversible side effects. An error thrown
   * by the callback does not undo the commit, and becomes an uncaught exception.
   */
  onCommit(callback: (revision: number) => void): void {
    checkSurplus(arguments, 1);
    this.#assertOpen();
    must(typeof callback === "function", "callback", "a function", callback);
    this.callbacks.push(callback);
  }

  /** Returns an error to throw to abort the transaction: `throw tx.abort("insufficient funds")`. Nothing is written. */
  abort(reason: string | Error): ConclaveError {
    checkSurplus(arguments, 1);
    const message = typeof reason === "string" ? reason : reason.message;
    this.#aborted = new ConclaveError("ABORTED", "not-applied", message, { cause: reason });
    return this.#aborted;
  }

  /**
   * Returns an error to throw to wait for a condition: `throw tx.wait()`. Nothing is written, and
   * the body runs again when a key or a range that it has read changes. It may also run again
   * without a change, for example after a reconnection.
   *
   * The wait ends with the transaction's `signal` or `timeout`, the loss of a required lock, or a
   * shutdown. If the body has read nothing, the transaction rejects with a TypeError.
   * @throws ConclaveError CLOSED
   * @example
   * ```ts
   * const selling = client.transact(async (tx) => {
   *   const stock = Number(await tx.get("stock/7"));
   *   if (stock === 0) throw tx.wait();
   *   tx.put("stock/7", String(stock - 1));
   *   return stock - 1;
   * });
   * await client.kv.put("stock/7", "3");
   * console.log(await selling); // 2
   * ```
   */
  wait(): ConclaveError {
    checkSurplus(arguments, 0);
    this.#assertOpen();
    const message = "the transaction waits for a change; its body must rethrow this error";
    this.waitRequest ??= new ConclaveError("ABORTED", "not-applied", message);
    return this.waitRequest;
  }

  /** @internal */
  markCommitted(): void {
    this.#isCommitted = true;
    this.#warnIfIncomplete();
  }

  /** @internal Ends an attempt whose body threw, and ignores the errors of reads that it did not await. */
  fail(): { readonly isOutdated: boolean } {
    for (const read of this.#asked) read.catch(() => {});
    return this.close();
  }

  /** @internal Ends the attempt. @returns whether its revision was compacted, so that it must start over */
  close(): { readonly isOutdated: boolean; readonly aborted: ConclaveError | null } {
    this.#hadOpenReads ||= this.#openReads > 0;
    this.#isOver = true;
    return { isOutdated: this.#isOutdated, aborted: this.#aborted };
  }

  /** @internal @throws TypeError if a part of the body was still running when it returned */
  checkComplete(): void {
    if (!this.#hadOpenReads && !this.#isUsedLate) return;
    throw new TypeError(
      `the body of a transaction returned before its work was done. ${AWAIT_ALL}`,
    );
  }

  async #counted<T>(read: Promise<T>): Promise<T> {
    this.#openReads += 1;
    try {
      return await read;
    } finally {
      this.#openReads -= 1;
    }
  }

  /** Resolves to a single value for one key, and to an array for an array. */
  #read(
    given: unknown,
    decode: (encoded: Encoded | null, key: AnyKey) => unknown,
  ): Promise<unknown> {
    const isSingle = !Array.isArray(given);
    const keys = [given].flat() as readonly AnyKey[];
    const read = this.#counted(this.#find(keys)).then((found) => {
      const values = found.map((encoded, at) => decode(encoded, keys[at]!));
      return isSingle ? values[0] : values;
    });
    this.#asked.push(read);
    return requireAwait(read);
  }

  async #find(keys: readonly AnyKey[]): Promise<readonly (Encoded | null)[]> {
    this.#assertOpen();
    const ids = keys.map(idOf);
    const latest = await this.#readMissing(ids);
    return ids.map((id) => {
      const written = this.writes.get(id);
      if (written !== undefined) return written.bytes && encodedOf(id, written.bytes);
      return latest.get(id) ?? null;
    });
  }

  /** The pairs of all keys that the body has not written. */
  async #readMissing(ids: readonly ByteString[]): Promise<Map<ByteString, Seen | null>> {
    const pairs = new Map<ByteString, Seen | null>();
    const missing = new Set<ByteString>();
    for (const id of ids) {
      const seen = this.#seen(id);
      if (seen !== undefined) pairs.set(id, seen);
      else if (this.writes.get(id) === undefined) missing.add(id);
    }
    if (missing.size === 0) return pairs;
    const list = [...missing];
    const found = await this.#reading(() => this.#reader.keys(list.map(bytesOf)));
    for (const [at, id] of list.entries()) pairs.set(id, this.#record(id, found[at] ?? null));
    return pairs;
  }

  /** The state of a key as seen by this attempt, or undefined if it has not been read. */
  #seen(id: ByteString): Seen | null | undefined {
    const read = this.reads.pairs.get(id);
    if (read !== undefined) return read;
    const known = this.#reader.known?.pairs.get(id);
    return known === undefined ? undefined : this.#record(id, known);
  }

  /** @returns the state of the key that the attempt sees, which is that of an earlier read if reads are repeatable */
  #record(id: ByteString, pair: Seen | null): Seen | null {
    const first = this.observed.add(id, pair);
    return this.#reader.settings.checksReads ? first : pair;
  }

  async #findAll(prefix: string): Promise<readonly Encoded[]> {
    this.#assertOpen();
    const stored = await this.#rangeOf(prefix);
    const pairs = new Map<ByteString, Encoded>(stored);
    const start = byteStringOf(bytesFrom(prefix, "prefix"));
    for (const [id, { bytes }] of this.writes) {
      if (!id.startsWith(start)) continue;
      if (bytes === null) pairs.delete(id);
      else pairs.set(id, encodedOf(id, bytes));
    }
    return [...pairs].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, pair]) => pair);
  }

  async #rangeOf(prefix: string): Promise<readonly [ByteString, Seen][]> {
    const seen = this.reads.ranges.get(prefix);
    if (seen !== undefined) return this.#remembered(seen);
    const known = this.#reader.known?.ranges.get(prefix);
    const read = known ?? (await this.#reading(() => this.#reader.range(prefix)));
    const entries = read.map((pair): [ByteString, Seen] => [byteStringOf(pair.key), pair]);
    if (!this.#reader.settings.checksReads) {
      this.observed.ranges.set(prefix, []);
      return entries;
    }
    for (const [id, pair] of entries) this.reads.add(id, pair);
    const keys = entries.map(([id]) => id);
    this.reads.ranges.set(prefix, keys);
    return this.#remembered(keys);
  }

  #remembered(ids: readonly ByteString[]): readonly [ByteString, Seen][] {
    return ids.flatMap((id) => {
      const pair = this.reads.pairs.get(id);
      return pair ? [[id, pair] as [ByteString, Seen]] : [];
    });
  }

  async #reading<T>(read: () => Promise<T>): Promise<T> {
    try {
      const result = await outsideBody(read);
      this.#assertOpen();
      return result;
    } catch (error) {
      // The attempt cannot continue, even if the body catches this error.
      if (hasCode(error, "COMPACTED")) this.#isOutdated = true;
      throw error;
    }
  }

  #assertOpen(): void {
    if (!this.#isOver) return;
    this.#isUsedLate = true;
    this.#warnIfIncomplete();
    const message = "the body of this transaction has ended; are all its reads awaited?";
    throw new ConclaveError("CLOSED", "not-applied", message);
  }

  #warnIfIncomplete(): void {
    if (!this.#isCommitted || !this.#isUsedLate) return;
    const message =
      "a transaction has committed without a part of its work, because `tx` was used after the " +
      `body had returned. ${AWAIT_ALL}`;
    warn("CONCLAVE_TRANSACT_UNAWAITED", message, ONCE);
  }
}

function idOf(key: AnyKey): ByteString {
  const bytes = bytesToSend(targetOf(key).key);
  if (bytes.length === 0) throw new TypeError("a key must not be empty");
  return byteStringOf(bytes);
}

function encodedOf(id: ByteString, value: Uint8Array): Encoded {
  return { keyText: textOf(bytesOf(id)), value };
}

function decoded(key: AnyKey, encoded: Encoded): unknown {
  return isTypedKey(key) ? key.decode(encoded) : textIn(encoded);
}

/** Other bytes would be replaced, and a body that writes the text back would destroy them. */
function textIn({ keyText, value }: Encoded): string {
  if (isUtf8(value)) return textOf(value);
  const remedy = "read it with a typed key whose codec is { encode, decode }";
  throw invalidValueError(keyText, `it is not UTF-8 text; ${remedy}`);
}
