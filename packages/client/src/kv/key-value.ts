import type { KeyValue as WireKeyValue } from "@conclave/wire";
import { printed, shownBytes } from "../printed.ts";
import { type Namespace, retainable, textOf, withoutBom } from "./keys.ts";

/**
 * A key with what it holds, as of the revision it was read at.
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
  /** Without the client's namespace. */
  readonly key: Uint8Array;
  /** Empty if only keys were asked for. */
  readonly value: Uint8Array;
  /** Revision that created this generation of the key. */
  readonly createRevision: number;
  /** Revision of the last write to the key. */
  readonly modRevision: number;
  /** Writes since creation; 1 right after it. */
  readonly version: number;
  /** The lease the key dies with; 0n for none. */
  readonly leaseId: bigint;

  constructor(namespace: Namespace, wire: WireKeyValue) {
    this.key = retainable(namespace.strip(wire.key));
    this.value = retainable(wire.value);
    this.createRevision = wire.createRevision;
    this.modRevision = wire.modRevision;
    this.version = wire.version;
    this.leaseId = wire.lease;
  }

  /** The key as text. */
  get keyText(): string {
    return textOf(this.key);
  }

  /** The value as text. */
  get text(): string {
    return textOf(this.value);
  }

  /** The value parsed as JSON, ignoring a byte order mark. @throws SyntaxError */
  json(): unknown {
    return JSON.parse(withoutBom(this.text));
  }
}

type Numbers = Pick<KeyValue, "version" | "createRevision" | "modRevision" | "leaseId">;

type Shown = Numbers & { readonly key: Uint8Array; readonly value: unknown };

/** A pair in JSON. Its value may have been decoded. */
export const shownPair = ({ key, value, ...pair }: Shown) => ({
  key: shownBytes(key),
  value: value instanceof Uint8Array ? shownBytes(value) : value,
  version: pair.version,
  createRevision: pair.createRevision,
  modRevision: pair.modRevision,
  leaseId: pair.leaseId,
});

/** The same for `console.log`: who reads `value` there would take it for a text. */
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
