import { NESTING_DEPTH_MAX } from "../codec/reader.ts";
import { BackwardWriter } from "./backward-writer.ts";
import type { JsonField, JsonType } from "./json-type.ts";

/** The JSON value does not match the message type. */
export class JsonError extends Error {
  override readonly name = "JsonError";
}

const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;
const UINT64_MAX = 2n ** 64n - 1n;

const writer = new BackwardWriter();

/**
 * Encodes a message from JSON. Follows protobuf's JSON mapping: it accepts proto or lowerCamelCase field names, integers as numbers or
 * strings, enums by name or number, and base64 in either alphabet, with or without padding. Unknown fields are ignored.
 * @returns a buffer that the caller owns
 * @throws JsonError
 */
export function bytesOfJson(type: JsonType, value: unknown): Buffer {
  writer.reset();
  if (value !== null && value !== undefined) writeMessage(type, value, NESTING_DEPTH_MAX);
  return writer.take();
}

function writeMessage(type: JsonType, value: unknown, depthLeft: number): void {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw new JsonError(`${type.fullName} must be an object; received ${kindOf(value)}`);
  }
  if (depthLeft === 0) throw new JsonError("messages nested too deeply");
  const members = value as Readonly<Record<string, unknown>>;
  for (const field of type.fieldsFromLast) {
    const given = members[field.name] ?? members[field.camelName];
    if (given === undefined || given === null) continue;
    if (!field.repeated) writeField(type, field, given, depthLeft);
    else {
      if (!Array.isArray(given)) refuse(type, field, "an array", given);
      for (let at = given.length - 1; at >= 0; at -= 1) {
        writeField(type, field, given[at], depthLeft);
      }
    }
  }
}

function writeField(type: JsonType, field: JsonField, value: unknown, depthLeft: number): void {
  const lengthBefore = writer.length;
  const isDefault = !writeValue(type, field, value, depthLeft);
  if (isDefault && !field.isInOneof && !field.repeated) {
    writer.truncate(lengthBefore);
    return;
  }
  if (field.wireType === 2) writer.varint(writer.length - lengthBefore);
  writer.varint(field.number * 8 + field.wireType);
}

/** @returns whether the value differs from the default, which proto3 omits */
function writeValue(type: JsonType, field: JsonField, value: unknown, depthLeft: number): boolean {
  switch (field.kind) {
    case "message":
      writeMessage(field.message!, value, depthLeft - 1);
      return true;
    case "bytes":
      if (typeof value !== "string" || !writer.base64(value)) refuse(type, field, "base64", value);
      return value !== "";
    case "string":
      if (typeof value !== "string") refuse(type, field, "a string", value);
      writer.utf8(value);
      return value !== "";
    case "bool":
      if (typeof value !== "boolean") refuse(type, field, "true or false", value);
      writer.varint(value ? 1 : 0);
      return value;
    case "enum": {
      const number = typeof value === "string" ? enumValue(field, value) : value;
      if (!Number.isInteger(number)) refuse(type, field, "a name or number", value);
      return writeInteger(type, field, number, -(2n ** 31n), 2n ** 31n - 1n);
    }
    case "uint32":
      return writeInteger(type, field, value, 0n, 2n ** 32n - 1n);
    case "int64":
      return writeInteger(type, field, value, INT64_MIN, INT64_MAX);
    case "uint64":
      return writeInteger(type, field, value, 0n, UINT64_MAX);
  }
}

function enumValue(field: JsonField, name: string): number {
  const { values, fullName } = field.enum!;
  if (Object.hasOwn(values, name)) return values[name]!;
  throw new JsonError(`unknown value ${JSON.stringify(name)} for enum ${fullName}`);
}

function writeInteger(
  type: JsonType,
  field: JsonField,
  value: unknown,
  min: bigint,
  max: bigint,
): boolean {
  if (typeof value === "number" && value >= 0 && value < 2 ** 31 && Number.isInteger(value)) {
    writer.varint(value);
    return value !== 0;
  }
  const isText = typeof value === "string" && /^-?\d{1,20}$/.test(value);
  if (!isText && !Number.isSafeInteger(value)) refuse(type, field, "an integer", value);
  const integer = BigInt(value as string | number);
  if (integer < min || integer > max) refuse(type, field, `from ${min} to ${max}`, value);
  writer.varint64(integer);
  return integer !== 0n;
}

function refuse(type: JsonType, field: JsonField, expected: string, value: unknown): never {
  throw new JsonError(
    `${type.fullName}.${field.name} must be ${expected}; received ${kindOf(value)}`,
  );
}

function kindOf(value: unknown): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return "an array";
  if (typeof value === "object") return "an object";
  const text = JSON.stringify(value) ?? "nothing";
  return text.length > 64 ? `${text.slice(0, 60)}…` : text;
}
