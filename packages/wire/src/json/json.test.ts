// @module-tag network
// @module-tag needs/node

import { nextBelow, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import type { Type } from "protobufjs";
import { describe, expect, test } from "vitest";
import { reflection } from "../../codegen/generate.ts";
import {
  decodeByReflection,
  encodeByReflection,
  randomMessage,
} from "../../testing/random-message.ts";
import { messageSchemas } from "../generated/schema.ts";
import { KeyValue, PutRequest, RangeResponse, TxnRequest, TxnResponse } from "../index.ts";
import {
  bytesOfJson,
  JsonError,
  jsonOfBytes,
  jsonType,
  PiecewiseJson,
  parseJson,
  ValueSplitter,
} from "./index.ts";

const bytesOf = (name: string, json: string): Buffer =>
  bytesOfJson(jsonType(name), parseJson(json));
const base64 = (text: string): string => Buffer.from(text).toString("base64");

test("every message survives a round trip through JSON", () => {
  const root = reflection();
  const header = root.lookupType("etcdserverpb.ResponseHeader");
  header.remove(header.fields.cluster_identity!); // not in JSON
  const prng = seededPrng(testSeed());
  const types = Object.entries(messageSchemas);
  for (let round = 0; round < 1_000; round += 1) {
    const [name, { fullName }] = types[nextBelow(prng, types.length)]!;
    const type: Type = root.lookupType(fullName);
    const plain = randomMessage(type, prng, 3);
    const json = jsonOfBytes(jsonType(name), encodeByReflection(type, plain));
    expect(decodeByReflection(type, bytesOf(name, json)), `${fullName}: ${json}`).toEqual(plain);
  }
});

describe("encoding", () => {
  test("uses proto names, strings for 64-bit integers and base64 for bytes, and omits defaults", () => {
    const bytes = RangeResponse.encode({
      header: { clusterId: 2n ** 64n - 1n, revision: 2, clusterIdentity: 7n },
      kvs: [KeyValue.create({ key: Buffer.from("foo"), createRevision: 2, lease: -1n })],
      count: 1,
    });
    expect(jsonOfBytes(jsonType("RangeResponse"), bytes)).toBe(
      '{"header":{"cluster_id":"18446744073709551615","revision":"2"},' +
        '"kvs":[{"key":"Zm9v","create_revision":"2","lease":"-1"}],"count":"1"}',
    );
  });
});

test("a message in pieces gives the same text, wherever it is split", () => {
  const kvs = ["a", "b", "c"].map((key) => ({ key: Buffer.from(key), value: Buffer.alloc(200) }));
  const bytes = RangeResponse.encode({ header: { revision: 300 }, kvs, more: true, count: 1_000 });
  for (const size of [1, 2, 7, 150, bytes.length]) {
    const json = new PiecewiseJson(jsonType("RangeResponse"));
    let text = "";
    for (let at = 0; at < bytes.length; at += size)
      text += json.push(bytes.subarray(at, at + size));
    expect(text + json.end()).toBe(jsonOfBytes(jsonType("RangeResponse"), bytes));
  }
});

test("random messages give the same JSON in pieces of any size", () => {
  const root = reflection();
  const prng = seededPrng(testSeed());
  for (let round = 0; round < 300; round += 1) {
    const name = round % 2 === 0 ? "TxnResponse" : "WatchResponse";
    const type: Type = root.lookupType(`etcdserverpb.${name}`);
    const bytes = encodeByReflection(type, randomMessage(type, prng, 5));
    const json = new PiecewiseJson(jsonType(name));
    const size = 1 + nextBelow(prng, 40);
    let text = json.push(new Uint8Array(0));
    for (let at = 0; at < bytes.length; at += size)
      text += json.push(bytes.subarray(at, at + size));
    expect(text + json.end()).toBe(jsonOfBytes(jsonType(name), bytes));
  }
});

test("the pairs of a range inside a transaction are converted as they arrive", () => {
  const kvs = Array.from({ length: 100 }, () => ({ value: Buffer.alloc(1_000) }));
  const bytes = TxnResponse.encode({ responses: [{ responseRange: { kvs } }] });
  const json = new PiecewiseJson(jsonType("TxnResponse"));
  expect(json.push(bytes.subarray(0, 50_000)).length).toBeGreaterThan(50_000);
});

describe("decoding", () => {
  test.each([
    ["the proto's names", '{"key":"Zm9v","prev_kv":true}'],
    ["lowerCamel", '{"key":"Zm9v","prevKv":true}'],
    ["unknown fields", '{"key":"Zm9v","prev_kv":true,"x":[{}]}'],
    ["null for a field", '{"key":"Zm9v","value":null,"prev_kv":true}'],
  ])("%s are accepted", (_, json) => {
    expect(PutRequest.decode(bytesOf("PutRequest", json))).toMatchObject({
      key: new Uint8Array(Buffer.from("foo")),
      prevKv: true,
    });
  });

  test("numeric lease ids stay exact, and digits inside strings are unchanged", () => {
    const json = `{"lease":7587862094035551345,"key":"${base64('"1234567890123456789"')}"}`;
    const request = PutRequest.decode(bytesOf("PutRequest", json));
    expect(request.lease).toBe(7587862094035551345n);
    expect(parseJson('{"a":"\\"1234567890123456789","b":-1234567890123456789}')).toEqual({
      a: '"1234567890123456789',
      b: "-1234567890123456789",
    });
  });

  test.each([
    ["padded", "+/8="],
    ["not padded", "+/8"],
    ["of the alphabet for URLs", "-_8"],
    ["with line ends", "+/\\n8="],
  ])("base64 %s is accepted", (_, value) => {
    const { key } = PutRequest.decode(bytesOf("PutRequest", `{"key":"${value}"}`));
    expect([...key]).toEqual([0xfb, 0xff]);
  });

  test("a oneof member is kept at its default value, as when a key must not exist", () => {
    const json = '{"compare":[{"target":"CREATE","key":"Zm9v","create_revision":"0"}]}';
    const [compare] = TxnRequest.decode(bytesOf("TxnRequest", json)).compare;
    expect(compare).toMatchObject({ target: 1, createRevision: 0 });
  });

  test.each([
    ['{"key":5}', "etcdserverpb.PutRequest.key must be base64; received 5"],
    ['{"key":"a"}', 'etcdserverpb.PutRequest.key must be base64; received "a"'],
    ['{"lease":1.5}', "etcdserverpb.PutRequest.lease must be an integer; received 1.5"],
    ['{"lease":"9223372036854775808"}', "must be from -9223372036854775808"],
    ['{"prev_kv":"true"}', 'must be true or false; received "true"'],
    ["[]", "etcdserverpb.PutRequest must be an object; received an array"],
  ])("%s is rejected with the reason", (json, text) => {
    expect(() => bytesOf("PutRequest", json)).toThrow(text);
    expect(() => bytesOf("PutRequest", json)).toThrow(JsonError);
  });

  test("a value of any size is accepted, in any position", () => {
    const value = Buffer.alloc(100_000, "x");
    const json = JSON.stringify({ key: "YQ==", value: value.toString("base64"), prev_kv: true });
    const request = PutRequest.decode(bytesOf("PutRequest", json));
    expect(Buffer.compare(request.value, value)).toBe(0);
    expect(request).toMatchObject({ key: new Uint8Array([97]), prevKv: true });
  });

  test("deeply nested transactions fail at the limit", () => {
    const depth = 5_000;
    const json = `${'{"success":[{"request_txn":'.repeat(depth)}{}${"}]}".repeat(depth)}`;
    expect(() => bytesOf("TxnRequest", json)).toThrow("nested too deeply");
  });
});

describe("a stream of values", () => {
  const stream = ' {"a":"}"}\n{"b":"\\"{"}{"c":[{},{}]} ';
  const values = ['{"a":"}"}', '{"b":"\\"{"}', '{"c":[{},{}]}'];

  test("is split at the ends of values, regardless of chunk boundaries", () => {
    for (let size = 1; size <= stream.length; size += 1) {
      const splitter = new ValueSplitter(100);
      const found: string[] = [];
      for (let at = 0; at < stream.length; at += size) {
        found.push(...splitter.push(Buffer.from(stream.slice(at, at + size))));
      }
      expect(found).toEqual(values);
      expect(splitter.isInside).toBe(false);
    }
  });

  test("keeps text between values with the next value, so that it is rejected", () => {
    const splitter = new ValueSplitter(100);
    expect(splitter.push(Buffer.from('{}x {"a":1}'))).toEqual(["{}", 'x {"a":1}']);
  });

  test.each([
    ["5", true],
    ['"{"', true],
    ["{}x", true],
    [" {} ", false],
    ['{"a":"', false],
  ])("%s has something outside of objects: %s", (text, isStray) => {
    const splitter = new ValueSplitter(100);
    splitter.push(Buffer.from(text));
    expect(splitter.isStray).toBe(isStray);
  });

  test("fails on a value that is too long", () => {
    const splitter = new ValueSplitter(10);
    splitter.push(Buffer.from('{"a":"'));
    expect(() => splitter.push(Buffer.from("xxxxxxxx"))).toThrow(RangeError);
  });
});
