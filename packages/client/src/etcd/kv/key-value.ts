import type { KeyValue as WireKeyValue } from "@conclave/wire";
import { printed, shownBytes } from "../../support/observe/printed.ts";
import { type Namespace, retainable, textOf, withoutBom } from "./keys.ts";

/**
 * A key-value pair, as of the revision at which it was read.
 *
 * @example
 * ```ts
 * await client.kv.put("config", '{ "pageSize": 20 }');
 * const pair = await client.kv.get("config");
 * if (pair !== null) {
 *   console.log(pair.keyText, pair.text, pair.json());
 *   console.log(pair.version === 1 ? "new" : `since ${pair.createRevision}`, pair.modRevision);
 *   console.log(pair.leaseId === 0n ? "stays" : "ends with its lease");
 *   console.log(pair.key.length + pair.value.length, "bytes");
 * }
 * ```
 */
export class KeyValue {
  /** The key, without the client's namespace prefix. */
  readonly key: Uint8Array;
  /** The value. Empty if the read used `keysOnly`. */
  readonly value: Uint8Array;
  /** The revision at which the key was most recently created. */
  readonly createRevision: number;
  /** The revision at which the key was last modified. */
  readonly modRevision: number;
  /** The number of writes since the key was created, starting at 1. */
  readonly version: number;
  /** The ID of the lease that the key is attached to, or `0n` if there is none. */
  readonly leaseId: bigint;

  constructor(namespace: Namespace, wire: WireKeyValue) {
    this.key = retainable(namespace.strip(wire.key));
    this.value = retainable(wire.value);
    this.createRevision = wire.createRevision;
    this.modRevision = wire.modRevision;
    this.version = wire.version;
    this.leaseId = wire.lease;
  }

  /** The key, decoded as UTF-8. */
  get keyText(): string {
    return textOf(this.key);
  }

  /** The value, decoded as UTF-8. */
  get text(): string {
    return textOf(this.value);
  }

  /** Parses the value as JSON, ignoring a byte order mark. @throws SyntaxError if the value is not valid JSON */
  json(): unknown {
    return JSON.parse(withoutBom(this.text));
  }
}

/** Parses a stored value, which another program may have written. Null if it is not JSON. */
export function jsonOrNull(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** The JSON value of a pair, as {@link KeyValue.json} reads it. Null if there is no pair, or its value is not JSON. */
export function jsonIn<Value>(pair: KeyValue | null | undefined): Value | null {
  return pair ? (jsonOrNull(withoutBom(pair.text)) as Value | null) : null;
}

type Numbers = Pick<KeyValue, "version" | "createRevision" | "modRevision" | "leaseId">;

type Shown = Numbers & { readonly key: Uint8Array; readonly value: unknown };

/** The JSON form of a pair. The value may already be decoded. */
export const shownPair = ({ key, value, ...pair }: Shown) => ({
  key: shownBytes(key),
  value: value instanceof Uint8Array ? shownBytes(value) : value,
  version: pair.version,
  createRevision: pair.createRevision,
  modRevision: pair.modRevision,
  leaseId: pair.leaseId,
});

/** The form for `console.log`. Text is labelled `keyText` and `text`, so that `key` and `value` are not mistaken for strings. */
export function seenPair(pair: Shown): object {
  const { key, value, ...numbers } = shownPair(pair);
  const isText = pair.value instanceof Uint8Array && typeof value === "string";
  return {
    [typeof key === "string" ? "keyText" : "key"]: key,
    [isText ? "text" : "value"]: value,
    ...numbers,
  };
}

printed(KeyValue.prototype, shownPair, seenPair);
