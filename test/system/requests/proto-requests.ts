/** Requests for every method of `proto/`, each with one field at an edge. */
import * as wire from "@conclave/wire";
import { enumSchemas, type FieldSchema, messageSchemas } from "@conclave/wire/json";
import { shortName } from "../../../packages/server/src/gateway/routes.ts";
import { isFullSuite } from "../../support/full.ts";
import {
  EXISTING,
  LEASE,
  LENGTHS,
  lengthsAround,
  NUMBERS,
  REQUEST_BYTES_MAX,
  shown,
} from "./edges.ts";

/** The generated codecs refuse most edges, so these requests have their own representation. */
export type Message = readonly (readonly [FieldSchema, Value])[];
type Value = bigint | string | Message;

export interface EdgeRequest {
  readonly title: string;
  readonly message: Message;
}

const isMethod = (value: unknown): value is wire.AnyMethod => "requestStream" in Object(value);

export const METHODS: readonly wire.AnyMethod[] = Object.values<unknown>(wire)
  .flatMap((exported) => [exported, ...Object.values(Object(exported))])
  .filter(isMethod);

const fieldsOf = (type: string): readonly FieldSchema[] => messageSchemas[type]!.fields;
const isText = ({ kind }: FieldSchema): boolean => kind === "bytes" || kind === "string";

/** How often a transaction may contain another. */
const RECURSIONS_MAX = isFullSuite ? 1 : 0;

/** The paths to all fields that are not messages. */
function* leavesOf(type: string, outer: readonly string[] = []): Generator<readonly FieldSchema[]> {
  if (outer.filter((each) => each === type).length > RECURSIONS_MAX) return;
  for (const field of fieldsOf(type)) {
    if (field.kind !== "message") yield [field];
    else for (const rest of leavesOf(field.type!, [...outer, type])) yield [field, ...rest];
  }
}

let uniqueCount = 0;

/** Usual values that only a running member knows, by field name. */
export const MEMBER_VALUES: Map<string, bigint> = new Map();

/** Gets a request past its other checks. @param option the value of enums and flags */
function usualValue(type: string, field: FieldSchema, option: bigint): Value | null {
  const { name, kind } = field;
  if (field.oneof !== undefined || field.repeated || name.startsWith("ignore_")) return null;
  if (kind === "message") return messageOf(field.type!, [], 0n, option);
  if (kind === "enum" || kind === "bool") return option;
  // A second request for the same lock would wait.
  if (name === "name" && /^(Lock|Campaign|AuthUserAdd|AuthRoleAdd)Request/.test(type)) {
    return `n${uniqueCount++}`;
  }
  if (["key", "name", "user", "role", "password"].includes(name)) return EXISTING;
  if (name === "lease" || (name === "ID" && type !== "LeaseGrantRequest")) return LEASE;
  return name === "TTL" ? 3_600n : (MEMBER_VALUES.get(name) ?? null);
}

function messageOf(
  type: string,
  [next, ...rest]: readonly FieldSchema[],
  edge: Value,
  option: bigint,
): Message {
  return fieldsOf(type).flatMap((field): Message => {
    if (field === next) {
      return [[field, rest.length === 0 ? edge : messageOf(field.type!, rest, edge, option)]];
    }
    const value = usualValue(type, field, option);
    return value === null ? [] : [[field, value]];
  });
}

/** @param build makes the whole request, whose size also gets the neighbors of the limit */
function edgesOf(field: FieldSchema, build: (edge: Value) => Message): readonly Value[] {
  if (field.kind === "bool") return [0n, 1n, 2n];
  if (field.kind === "enum") {
    const values = Object.values(enumSchemas[field.type!]!.values).map(BigInt);
    return [...new Set([...values, BigInt(values.length), ...NUMBERS])];
  }
  if (!isText(field)) return NUMBERS;
  const letter = field.name === "range_end" ? "z" : "a";
  const otherBytes = protobufOf(build(letter.repeat(REQUEST_BYTES_MAX))).length - REQUEST_BYTES_MAX;
  const lengths = [...LENGTHS, ...lengthsAround(REQUEST_BYTES_MAX - otherBytes)];
  return lengths.map((length) => letter.repeat(length));
}

/** @param option see {@link usualValue} */
export function* requestsOf(method: wire.AnyMethod, option: bigint): Generator<EdgeRequest> {
  const type = shortName(method.request.typeName);
  for (const path of leavesOf(type)) {
    const build = (edge: Value): Message => messageOf(type, path, edge, option);
    const place = `${method.path} ${path.map(({ name }) => name).join(".")}`;
    for (const edge of edgesOf(path.at(-1)!, build)) {
      yield { title: `${place}=${shown(edge)}, options ${option}`, message: build(edge) };
    }
  }
}

function varintOf(value: bigint | number): Buffer {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Buffer.from([...bytes, Number(rest)]);
}

export function protobufOf(message: Message): Buffer {
  const parts = message.flatMap(([{ number }, value]) => {
    if (typeof value === "bigint") return [varintOf(number * 8), varintOf(value)];
    const bytes = typeof value === "string" ? Buffer.from(value) : protobufOf(value);
    return [varintOf(number * 8 + 2), varintOf(bytes.length), bytes];
  });
  return Buffer.concat(parts);
}

export function jsonOf(message: Message): string {
  const fields = message.map(([field, value]) => {
    const text = jsonValueOf(field, value);
    return `"${field.name}":${field.repeated ? `[${text}]` : text}`;
  });
  return `{${fields.join()}}`;
}

function jsonValueOf({ kind }: FieldSchema, value: Value): string {
  if (typeof value === "object") return jsonOf(value);
  if (typeof value === "string") return `"${kind === "bytes" ? btoa(value) : value}"`;
  return kind === "bool" && value < 2n ? String(value === 1n) : String(value);
}
