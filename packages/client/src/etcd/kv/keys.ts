import { isAnyArrayBuffer } from "node:util/types";
import { bufferToKeep, KEPT_BLOCK_BYTES } from "@conclave/rpc";
import {
  checkOptions,
  isPromise,
  must,
  type RuleTable,
  wellFormed,
} from "../../support/arguments/arguments.ts";

/** A key or value. Strings are encoded as UTF-8. */
export type Bytes = string | Uint8Array;

/**
 * Selects a key or a range of keys.
 * - A string that ends with `/`: all keys with that prefix.
 * - Any other string, or bytes: a single key. Calls for many keys, such as `getAll`, refuse this
 *   form.
 * - `{ key }` or `{ prefix }`: explicitly a single key or a prefix.
 * - `{ from, to }`: the keys in `[from, to)`. Without `to`, the range has no upper bound.
 *
 * @example
 * ```ts
 * import type { Target } from "conclave/client";
 *
 * await client.kv.put("days/03", "open");
 * const firstWeek: Target = { from: "days/01", to: "days/08" };
 * console.log(await client.kv.count(firstWeek)); // 1
 * ```
 */
export type Target =
  | Bytes
  | { readonly key: Bytes }
  | { readonly prefix: Bytes }
  | { readonly from: Bytes; readonly to?: Bytes | undefined };

/** The range `[key, rangeEnd)` in protocol form. An empty `rangeEnd` selects only `key`; `"\0"` means no upper bound. */
export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

const NO_END = Uint8Array.of(0);
const EMPTY = new Uint8Array(0);
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true }); // Keeps a leading U+FEFF.

/** V8 stores typed arrays up to this size on its heap, where a copy costs no more than a view. Bytes. */
const ON_HEAP_BYTES_MAX = 64;

/** What the bytes are for. Error messages use this name. */
type Role = "value" | "key" | "prefix" | "from" | "to" | "namespace";

/** In a value, a lone surrogate becomes U+FFFD, as in `Buffer.from`. Keys that differ only there would collide. @throws TypeError */
const checkedText = (text: string, name: Role): string =>
  name === "value" ? text : wellFormed(text, name);

/** @throws TypeError if the value is neither a string nor bytes */
export function bytesFrom(value: Bytes, name: Role = "value"): Uint8Array {
  return typeof value === "string"
    ? encoder.encode(checkedText(value, name))
    : bytesIn(value, name);
}

/** Like {@link bytesFrom} and four times as fast, for a request. Do not keep the result: it may be part of a larger block. */
export function bytesToSend(value: Bytes, name: Role = "value"): Uint8Array {
  if (typeof value !== "string") return bytesIn(value, name);
  // A watch or a waiting request refers to its key for long.
  return name === "value" ? Buffer.from(value) : bufferToKeep(checkedText(value, name));
}

/**
 * Accepts any binary type: untyped programs pass them, and a Uint8Array of another realm fails `instanceof`.
 * @throws TypeError
 */
function bytesIn(value: unknown, name: string): Uint8Array {
  if (value instanceof Uint8Array) return value;
  if (ArrayBuffer.isView(value)) {
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  }
  if (isAnyArrayBuffer(value)) return new Uint8Array(value);
  must(false, name, `a string or bytes${remedyFor(value)}`, value);
}

function remedyFor(value: unknown): string {
  if (value == null || isPromise(value)) return "";
  if (typeof value !== "object") return " (convert it with String())";
  if ("prefix" in value || "from" in value)
    return " (for several keys, use getAll() or deleteAll())";
  return " (convert it with JSON.stringify())";
}

/** The check of {@link bytesToSend}, so that the caller gets the error even if the value is sent later. @throws TypeError */
export function checkBytes(value: unknown, name: Role): void {
  if (typeof value === "string") checkedText(value, name);
  else bytesIn(value, name);
}

/** Copies the range, so that it is safe to retain. */
export function keptRange({ key, rangeEnd }: KeyRange): KeyRange {
  return { key: new Uint8Array(key), rangeEnd: new Uint8Array(rangeEnd) };
}

/** A part of a response that the user may keep, without keeping the rest of a large response in memory. */
export function retainable(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  if (length <= ON_HEAP_BYTES_MAX) return length === 0 ? EMPTY : new Uint8Array(bytes);
  if (bytes.buffer.byteLength <= Math.max(KEPT_BLOCK_BYTES, 2 * length)) return bytes;
  const copy = bufferToKeep(bytes);
  return new Uint8Array(copy.buffer, copy.byteOffset, length);
}

/** For parsers: editors put a byte order mark before JSON, and RFC 8259 section 8.1 allows ignoring it. */
export function withoutBom(text: string): string {
  return text.startsWith("\uFEFF") ? text.slice(1) : text;
}

/** Decodes UTF-8. Invalid bytes become U+FFFD. */
export function textOf(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Returns the first key after all keys with `prefix`, or `"\0"` (no upper bound) if there is none. */
export function endOfPrefix(prefix: Uint8Array): Uint8Array {
  let length = prefix.length;
  while (length > 0 && prefix[length - 1] === 0xff) length -= 1;
  if (length === 0) return NO_END;
  const end = new Uint8Array(length);
  for (let at = 0; at < length; at += 1) end[at] = prefix[at]!;
  end[length - 1] = end[length - 1]! + 1;
  return end;
}

function joined(left: Uint8Array, right: Uint8Array): Uint8Array {
  if (left.length === 0) return right;
  const both = new Uint8Array(left.length + right.length);
  both.set(left);
  both.set(right, left.length);
  return both;
}

/** Adds a prefix to every key sent to the server, and removes it from every key received. */
export class Namespace {
  readonly #prefix: Uint8Array;

  constructor(prefix: Bytes) {
    this.#prefix = bytesFrom(prefix, "namespace");
  }

  /** Returns the prefixed key for a request. @throws TypeError for an empty key, which the protocol does not allow */
  keyOf(key: Bytes): Uint8Array {
    const bytes = bytesToSend(key, "key");
    if (bytes.length === 0) {
      throw new TypeError(
        'a key must not be empty; for all keys, use getAll({ prefix: "" }) or deleteAll({ prefix: "" })',
      );
    }
    return joined(this.#prefix, bytes);
  }

  /** Returns the prefixed range for a request. Use {@link keptRange} to retain it. */
  rangeOf(target: Target): KeyRange {
    const isText = typeof target === "string";
    if (isText && target.endsWith("/")) return this.#rangeOfPrefix(target);
    if (isText || ArrayBuffer.isView(target)) return { key: this.keyOf(target), rangeEnd: EMPTY };
    const isObject = typeof target === "object" && target !== null;
    if (isObject) checkFields(target);
    if (isObject && "key" in target) return { key: this.keyOf(target.key), rangeEnd: EMPTY };
    if (isObject && "prefix" in target) return this.#rangeOfPrefix(target.prefix);
    if (isObject && "from" in target) return this.#rangeBetween(target.from, target.to);
    must(false, "keys", "a string, bytes, { key }, { prefix } or { from, to }", target);
  }

  /** Removes the prefix. Returns a view, not a copy. */
  strip(key: Uint8Array): Uint8Array {
    return this.#prefix.length === 0 ? key : key.subarray(this.#prefix.length);
  }

  #rangeOfPrefix(prefix: Bytes): KeyRange {
    const whole = joined(this.#prefix, bytesToSend(prefix, "prefix"));
    return { key: whole.length === 0 ? NO_END : whole, rangeEnd: endOfPrefix(whole) };
  }

  #rangeBetween(from: Bytes, to: Bytes | undefined): KeyRange {
    const start = joined(this.#prefix, bytesToSend(from, "from"));
    const rangeEnd =
      to === undefined ? endOfPrefix(this.#prefix) : joined(this.#prefix, bytesToSend(to, "to"));
    return { key: start.length === 0 ? NO_END : start, rangeEnd };
  }
}

/**
 * For a call that is about many keys. A bare key is usually a prefix that lacks its final slash.
 * @throws TypeError
 */
export function checkIsRange(target: Target): void {
  const isText = typeof target === "string";
  if (isText ? target.endsWith("/") : !ArrayBuffer.isView(target)) return;
  const given = isText ? JSON.stringify(target) : "bytes";
  throw new TypeError(
    `this call needs a range of keys; pass { prefix: ${given} } for all keys that begin with it, ` +
      `or { key: ${given} } for that key alone`,
  );
}

const KEY_FIELDS: RuleTable = { key: 0 };
const PREFIX_FIELDS: RuleTable = { prefix: 0 };
const RANGE_FIELDS: RuleTable = { from: 0, to: 0 };

/** A typed key, and an instance such as a `KeyValue`, is a target that has other fields too. */
function checkFields(target: object): void {
  if ("decode" in target) return;
  if ("from" in target) checkOptions(target, RANGE_FIELDS, "range");
  else if ("prefix" in target) checkOptions(target, PREFIX_FIELDS, "range");
  else if ("key" in target && !isInstance(target)) checkOptions(target, KEY_FIELDS, "range");
}

/** Works for the objects of another realm too. */
function isInstance(given: object): boolean {
  const prototype: object | null = Object.getPrototypeOf(given);
  return prototype !== null && Object.getPrototypeOf(prototype) !== null;
}

export const NO_NAMESPACE: Namespace = new Namespace("");
