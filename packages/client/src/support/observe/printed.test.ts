// @module-tag monitoring
// @module-tag needs/node

import { inspect } from "node:util";
import { EventType, type KeyValue as WireKeyValue } from "@conclave/wire";
import { describe, expect, test } from "vitest";
import { KeyValue } from "../../etcd/kv/key-value.ts";
import { Namespace } from "../../etcd/kv/keys.ts";
import { keyTemplate, typedPair } from "../../etcd/kv/typed-key.ts";
import { WatchEvent } from "../../etcd/watch/watch.ts";
import { printed } from "./printed.ts";

const namespace = new Namespace("shop/");

function wirePair(value: Uint8Array): WireKeyValue {
  const key = Buffer.from("shop/a");
  return { key, value, createRevision: 2, modRevision: 3, version: 2, lease: 5n };
}

const pair = new KeyValue(namespace, wirePair(Buffer.from("é")));
const seen = {
  key: "a",
  value: "é",
  version: 2,
  createRevision: 2,
  modRevision: 3,
  leaseId: "5",
};

describe("the output of JSON.stringify and console.log", () => {
  test("uses the real property names for bytes that are shown as text", () => {
    const shown = inspect(pair);
    for (const name of ["keyText", "text"] as const)
      expect(shown).toContain(`${name}: '${pair[name]}'`);
    expect(shown).not.toContain("value");
  });

  test("for a pair has its text and its numbers", () => {
    expect(JSON.parse(JSON.stringify({ pair }))).toEqual({ pair: seen });
    expect(inspect(pair)).toMatch(/^KeyValue \{\s+keyText: 'a',\s+text: 'é',/);
    expect(inspect({ deep: { deeper: { deepest: pair } } })).toContain("[KeyValue]");
  });

  test("for bytes that are not UTF-8 has the bytes", () => {
    const binary = new KeyValue(namespace, wirePair(Uint8Array.of(0, 0xff)));
    expect(inspect(binary)).toContain("value: <Buffer 00 ff>");
    expect(JSON.parse(JSON.stringify(binary)).value).toEqual({ type: "Buffer", data: [0, 255] });
  });

  test("for a typed pair has its decoded value, including bigints", () => {
    const cents = { encode: String, decode: () => ({ cents: 2n ** 64n }) };
    const typed = typedPair(keyTemplate("a", cents)(), pair);
    const value = { cents: "18446744073709551616" };
    expect(JSON.parse(JSON.stringify(typed))).toEqual({ ...seen, value });
    expect(inspect(typed)).toContain("cents: 18446744073709551616n");
  });

  test("for an event has its type, its pair and its revision", () => {
    const wire = { type: EventType.PUT, kv: wirePair(Buffer.from("é")), prevKv: null };
    const event = new WatchEvent(namespace, wire, true);
    const told = { type: "put", revision: 3, kv: seen, previous: null };
    expect(JSON.parse(JSON.stringify(event))).toEqual(told);
    expect(inspect(event)).toMatch(/^WatchEvent \{/);
  });

  test("for a result has all its fields, and does not modify it", () => {
    const lease = printed({ leaseId: 5n, ttl: 10_000, keys: [Buffer.from("a")] });
    expect(JSON.stringify(lease)).toBe('{"leaseId":"5","ttl":10000,"keys":["a"]}');
    expect(inspect(lease)).toBe("{ leaseId: 5n, ttl: 10000, keys: [ <bytes of 'a'> ] }");
    expect(Object.keys(lease)).toEqual(["leaseId", "ttl", "keys"]);
    expect(lease.leaseId).toBe(5n);
    expect(JSON.stringify(printed([5n]))).toBe('["5"]');
  });
});
