// The TypeScript of one message: its types, its two encoding passes, its reader and its codec.
import type { Field, Message, ScalarKind } from "./model.ts";

/** The TypeScript type and the runtime functions of a kind of field. */
interface Scalar {
  readonly type: string;
  readonly zero: string;
  readonly wireType: number;
  readonly read: string;
  readonly isSet: (value: string) => string;
  readonly size: (value: string) => string;
  readonly write: string;
}

const KINDS: Readonly<Record<ScalarKind, Scalar>> = {
  bytes: {
    type: "Uint8Array",
    zero: "EMPTY_BYTES",
    wireType: 2,
    read: "bytes",
    isSet: (value) => `${value}.length > 0`,
    size: (value) => `sizeOfLengthDelimited(${value}.length)`,
    write: "lengthDelimited",
  },
  string: {
    type: "string",
    zero: '""',
    wireType: 2,
    read: "string",
    isSet: (value) => `${value} !== ""`,
    size: (value) => `sizeOfString(${value})`,
    write: "string",
  },
  bool: {
    type: "boolean",
    zero: "false",
    wireType: 0,
    read: "bool",
    isSet: (value) => value,
    size: () => "1",
    write: "bool",
  },
  enum: number("int32", "sizeOfInt32", "int32"),
  uint32: number("uint32", "sizeOfUint32", "varint32"),
  int64Number: number("int64Number", "sizeOfInt64Number", "int64Number"),
  int64Bound: number("int64Bound", "sizeOfInt64Number", "int64Number"),
  uint64Number: number("uint64Number", "sizeOfUint64Number", "int64Number"),
  int64Bigint: bigint("int64Bigint", "sizeOfInt64Bigint"),
  uint64Bigint: bigint("uint64Bigint", "sizeOfUint64Bigint"),
};

function number(read: string, size: string, write: string): Scalar {
  return {
    type: "number",
    zero: "0",
    wireType: 0,
    read,
    isSet: (value) => `${value} !== 0`,
    size: (value) => `${size}(${value})`,
    write,
  };
}

function bigint(readAndWrite: string, size: string): Scalar {
  return {
    type: "bigint",
    zero: "0n",
    wireType: 0,
    read: readAndWrite,
    isSet: (value) => `${value} !== 0n`,
    size: (value) => `${size}(${value})`,
    write: readAndWrite,
  };
}

export function scalarOf({ name, kind }: Pick<Field, "name" | "kind">): Scalar {
  if (kind === "message") throw new Error(`${name} is not a scalar`);
  return KINDS[kind];
}

export function emitMessage(message: Message) {
  return [
    emitInterface(message),
    emitInit(message),
    emitNew(message),
    emitCreate(message),
    emitSize(message),
    emitWrite(message),
    emitRead(message),
    emitCodec(message),
  ].join("\n\n");
}

export function docComment(comment: string | null, indent = "") {
  if (comment === null) return "";
  const lines = comment.split("\n");
  if (lines.length === 1) return `${indent}/** ${lines[0]} */\n`;
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}`.trimEnd()).join("\n")}\n${indent} */\n`;
}

const isNullable = (field: Field) =>
  !field.repeated && (field.kind === "message" || field.oneof !== null);
const elementType = (field: Field) => field.type ?? scalarOf(field).type;
export const zeroOf = (field: Field) =>
  field.repeated ? "[]" : isNullable(field) ? "null" : scalarOf(field).zero;

export function typeOf(field: Field) {
  const element = elementType(field);
  if (field.repeated) return `${element}[]`;
  return isNullable(field) ? `${element} | null` : element;
}

function emitInterface(message: Message) {
  const fields = message.fields.map(
    (field) => `${docComment(fieldComment(field), "  ")}  ${field.name}: ${typeOf(field)};\n`,
  );
  return block(`${docComment(message.comment)}export interface ${message.name}`, fields);
}

function fieldComment(field: Field) {
  if (field.oneof === null) return field.comment;
  const member = `One of \`${field.oneof}\`.`;
  return field.comment === null ? member : `${field.comment}\n${member}`;
}

function emitInit(message: Message) {
  const fields = message.fields.map((field) => {
    const plain = field.kind === "message" ? `${field.type}Init` : elementType(field);
    const element = field.encodable ? `Encodable<${plain}>` : plain;
    const list = field.encodable ? `readonly (${element})[]` : `readonly ${element}[]`;
    const type = field.repeated ? list : isNullable(field) ? `${element} | null` : element;
    return `  readonly ${field.name}?: ${type} | undefined;\n`;
  });
  const doc = `/** The input for encoding {@link ${message.name}}. */\n`;
  return block(`${doc}export interface ${message.name}Init`, fields);
}

function emitNew(message: Message) {
  const fields = message.fields.map((field) => `${field.name}: ${zeroOf(field)}`);
  const literal = fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
  return `export function new${message.name}(): ${message.name} {\n  return ${literal};\n}`;
}

function emitCreate(message: Message) {
  const { name, fields } = message;
  if (fields.length === 0) {
    return `export function create${name}(_init: ${name}Init): ${name} {\n  return {};\n}`;
  }
  const lines = fields.map((field) => `    ${field.name}: ${createdField(field)},\n`);
  return block(
    `export function create${name}(init: ${name}Init): ${name}`,
    `  return {\n${lines.join("")}  };\n`,
  );
}

function createdField(field: Field) {
  const value = `init.${field.name}`;
  if (field.kind !== "message") {
    return field.repeated ? `${value}?.slice() ?? []` : `${value} ?? ${zeroOf(field)}`;
  }
  const create = (element: string) =>
    field.encodable
      ? `isEncoded(${element}) ? ${field.type}.decode(${element}) : create${field.type}(${element})`
      : `create${field.type}(${element})`;
  if (field.repeated) return `${value}?.map((each) => (${create("each")})) ?? []`;
  return `${value} == null ? null : ${create(value)}`;
}

/** The condition under which a field is encoded. proto3 omits defaults, except in a oneof. */
function presence(field: Field, value: string) {
  if (isNullable(field)) return `${value} != null`;
  const { isSet } = scalarOf(field);
  if (field.kind === "bool") return `${value} === true`;
  return `${value} !== undefined && ${isSet(value)}`;
}

const tagOf = (field: Field, wireType: number) => (field.number * 8 + wireType) >>> 0;
const wireTypeOf = (field: Field) => (field.kind === "message" ? 2 : scalarOf(field).wireType);
const isPacked = (field: Field) => field.repeated && wireTypeOf(field) === 0;
const writtenTag = (field: Field) => tagOf(field, isPacked(field) ? 2 : wireTypeOf(field));

function emitSize(message: Message) {
  const { name, fields } = message;
  if (fields.length === 0) {
    return `export function size${name}(_writer: Writer, _message: ${name}Init): number {\n  return 0;\n}`;
  }
  const oneofs = message.oneofs.map((oneof) => {
    const set = oneof.members.map((member) => `(message.${member} == null ? 0 : 1)`);
    return `  requireOneMember("${message.fullName}.${oneof.name}", ${set.join(" + ")});\n`;
  });
  const usesWriter = fields.some((field) => field.kind === "message" || isPacked(field));
  const body = [...oneofs, "  let size = 0;\n", ...fields.map(sizeOfField), "  return size;\n"];
  const writer = usesWriter ? "writer" : "_writer";
  return block(
    `export function size${name}(${writer}: Writer, message: ${name}Init): number`,
    body,
  );
}

function sizeOfField(field: Field) {
  const value = field.name;
  const tagSize = varintSize(writtenTag(field));
  const declare = `  const ${value} = message.${field.name};\n`;
  if (isPacked(field)) {
    return (
      `${declare}  if (${value} !== undefined && ${value}.length > 0) {\n` +
      `    const slot = writer.openSize();\n    let content = 0;\n` +
      `    for (const each of ${value}) content += ${scalarOf(field).size("each")};\n` +
      `    size += ${tagSize} + writer.closeSize(slot, content);\n  }\n`
    );
  }
  if (field.repeated) {
    return (
      `${declare}  if (${value} !== undefined) {\n    for (const each of ${value}) {\n` +
      `${sizeOfElement(field, "each", tagSize, "      ")}    }\n  }\n`
    );
  }
  return `${declare}  if (${presence(field, value)}) {\n${sizeOfElement(field, value, tagSize, "    ")}  }\n`;
}

function sizeOfElement(field: Field, value: string, tagSize: number, indent: string) {
  if (field.kind !== "message") {
    return `${indent}size += ${tagSize} + ${scalarOf(field).size(value)};\n`;
  }
  const inner = (deeper: string) =>
    `${deeper}const slot = writer.openSize();\n` +
    `${deeper}size += ${tagSize} + writer.closeSize(slot, size${field.type}(writer, ${value}));\n`;
  if (!field.encodable) return inner(indent);
  return (
    `${indent}if (isEncoded(${value})) {\n` +
    `${indent}  size += ${tagSize} + sizeOfLengthDelimited(${value}.length);\n` +
    `${indent}} else {\n${inner(`${indent}  `)}${indent}}\n`
  );
}

function varintSize(value: number) {
  let size = 1;
  for (let rest = value; rest > 0x7f; rest >>>= 7) size += 1;
  return size;
}

function emitWrite(message: Message) {
  const { name, fields } = message;
  if (fields.length === 0) {
    return `export function write${name}(_writer: Writer, _message: ${name}Init): void {}`;
  }
  const body = fields.map(writeField);
  return block(`export function write${name}(writer: Writer, message: ${name}Init): void`, body);
}

function writeField(field: Field) {
  const value = field.name;
  const declare = `  const ${value} = message.${field.name};\n`;
  if (isPacked(field)) {
    return (
      `${declare}  if (${value} !== undefined && ${value}.length > 0) {\n` +
      `    ${writeTag(field)}\n    writer.nextSize();\n` +
      `    for (const each of ${value}) writer.${scalarOf(field).write}(each);\n  }\n`
    );
  }
  if (field.repeated) {
    return (
      `${declare}  if (${value} !== undefined) {\n    for (const each of ${value}) {\n` +
      `${writeElement(field, "each", "      ")}    }\n  }\n`
    );
  }
  return `${declare}  if (${presence(field, value)}) {\n${writeElement(field, value, "    ")}  }\n`;
}

function writeElement(field: Field, value: string, indent: string) {
  const tag = `${indent}${writeTag(field)}\n`;
  if (field.kind !== "message") {
    return `${tag}${indent}writer.${scalarOf(field).write}(${value});\n`;
  }
  const inner = (deeper: string) =>
    `${deeper}writer.nextSize();\n${deeper}write${field.type}(writer, ${value});\n`;
  if (!field.encodable) return tag + inner(indent);
  return (
    `${tag}${indent}if (isEncoded(${value})) {\n` +
    `${indent}  writer.lengthDelimited(${value});\n` +
    `${indent}} else {\n${inner(`${indent}  `)}${indent}}\n`
  );
}

function writeTag(field: Field) {
  const tag = writtenTag(field);
  return tag < 0x80 ? `writer.byte(${tag});` : `writer.varint32(${tag});`;
}

function emitRead(message: Message) {
  const { name } = message;
  const head = `export function read${name}(reader: Reader, message: ${name} = new${name}()): ${name}`;
  const loop = emitReadLoop(message, (field) => readLines(message, field));
  return `${fieldSetOf(message)}\n\n${block(head, `${loop}  return message;\n`)}`;
}

/** The constant that {@link emitReadLoop} needs. */
export function fieldSetOf({ name, fields }: Message) {
  const numbers = fields.map((field) => field.number).join(", ");
  return `const FIELDS_OF_${screaming(name)}: ReadonlySet<number> = new Set([${numbers}]);`;
}

/** The loop over the fields of a message. `linesOf` gives the statements that read one value of a field. */
export function emitReadLoop(
  { name, fields }: Message,
  linesOf: (field: Field) => readonly string[],
) {
  const skip = `reader.skip(tag, FIELDS_OF_${screaming(name)});\n`;
  const cases = fields.map((field) => readCases(field, linesOf(field))).join("");
  const step =
    fields.length === 0 ? skip : `switch (tag) {\n${cases}      default:\n        ${skip}    }\n`;
  return `  while (reader.position < reader.end) {\n    const tag = reader.tag();\n    ${step}  }\n`;
}

function readCases(field: Field, lines: readonly string[]) {
  const pad = "        ";
  const closed = (tag: number, body: readonly string[]) =>
    `      case ${tag}: {\n${body.map((line) => `${pad}${line}\n`).join("")}${pad}break;\n      }\n`;
  const single = closed(tagOf(field, wireTypeOf(field)), lines);
  if (!isPacked(field)) return single;
  return (
    single +
    closed(tagOf(field, 2), [
      "const outerEnd = reader.enterPacked();",
      `while (reader.position < reader.end) ${lines[0]}`,
      "reader.leavePacked(outerEnd);",
    ])
  );
}

function readLines(message: Message, field: Field) {
  const target = `message.${field.name}`;
  const clears = othersOfOneof(message, field).map(({ name }) => `message.${name} = null;`);
  if (field.kind === "message") {
    const read = field.repeated
      ? `${target}.push(read${field.type}(reader));`
      : `${target} = read${field.type}(reader, ${target} ?? new${field.type}());`;
    return ["const outerEnd = reader.enter();", read, "reader.leave(outerEnd);", ...clears];
  }
  const value = `reader.${scalarOf(field).read}()`;
  return field.repeated ? [`${target}.push(${value});`] : [`${target} = ${value};`, ...clears];
}

/** The fields that are cleared when this one is set. */
export function othersOfOneof({ fields }: Message, field: Field) {
  if (field.oneof === null) return [];
  return fields.filter((other) => other.oneof === field.oneof && other !== field);
}

function emitCodec({ name, fullName }: Message) {
  return (
    `export const ${name}: MessageCodec<${name}, ${name}Init> = /* @__PURE__ */ messageCodec({\n` +
    `  typeName: "${fullName}",\n  create: create${name},\n  size: size${name},\n` +
    `  write: write${name},\n  read: read${name},\n});`
  );
}

const screaming = (name: string) => name.replace(/([a-z])([A-Z])/g, "$1_$2").toUpperCase();

function block(head: string, body: string | string[]) {
  const text = Array.isArray(body) ? body.join("") : body;
  return text === "" ? `${head} {}` : `${head} {\n${text}}`;
}
