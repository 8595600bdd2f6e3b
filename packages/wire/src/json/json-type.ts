import { enumSchemas, messageSchemas } from "../generated/schema.ts";
import { type EnumSchema, type FieldSchema, lowerCamel } from "./schema.ts";

/** A message type with precomputed lookup tables for the JSON mapping. */
export interface JsonType {
  readonly fullName: string;
  /** In reverse order, because messages are written backward. */
  readonly fieldsFromLast: readonly JsonField[];
  /** By number; holes are undefined. */
  readonly fieldsByNumber: readonly (JsonField | undefined)[];
  readonly fieldNumbers: ReadonlySet<number>;
}

export interface JsonField {
  readonly name: string;
  readonly camelName: string;
  readonly number: number;
  readonly kind: FieldSchema["kind"];
  readonly repeated: boolean;
  readonly isInOneof: boolean;
  /** Set for a message field. */
  readonly message: JsonType | null;
  /** Set for an enum field. */
  readonly enum: EnumSchema | null;
  readonly enumNames: ReadonlyMap<number, string> | null;
  /** The wire type of a single value. */
  readonly wireType: 0 | 2;
  /** The JSON text before the value: the field name, and the opening bracket if it is repeated. */
  readonly label: string;
}

const types = new Map<string, JsonType>();

/** @param name the name of a generated codec, such as `RangeRequest` */
export function jsonType(name: string): JsonType {
  const known = types.get(name);
  if (known !== undefined) return known;
  const schema = messageSchemas[name];
  if (schema === undefined) throw new TypeError(`unknown message type ${name}`);
  const fieldsFromLast: JsonField[] = [];
  const fieldsByNumber: (JsonField | undefined)[] = [];
  const fieldNumbers = new Set<number>();
  const { fullName } = schema;
  const type: JsonType = { fullName, fieldsFromLast, fieldsByNumber, fieldNumbers };
  types.set(name, type); // Register it first, because transactions can be nested.
  for (const each of schema.fields) {
    const field = fieldOf(each);
    fieldsFromLast.unshift(field);
    fieldsByNumber[field.number] = field;
    fieldNumbers.add(field.number);
  }
  return type;
}

function fieldOf({ name, number, kind, type = "", repeated, oneof }: FieldSchema): JsonField {
  const enumSchema = kind === "enum" ? enumSchemas[type]! : null;
  return {
    name,
    camelName: lowerCamel(name),
    number,
    kind,
    repeated: repeated === true,
    isInOneof: oneof !== undefined,
    message: kind === "message" ? jsonType(type) : null,
    enum: enumSchema,
    enumNames:
      enumSchema &&
      new Map(Object.entries(enumSchema.values).map(([text, value]) => [value, text])),
    wireType: kind === "message" || kind === "bytes" || kind === "string" ? 2 : 0,
    label: repeated === true ? `"${name}":[` : `"${name}":`,
  };
}
