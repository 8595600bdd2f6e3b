// The TypeScript of one message: its types, its two encoding passes, its reader and its codec.

/** The TypeScript type and runtime functions of each field kind. */
export const KINDS = {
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

function number(read, size, write) {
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

function bigint(readAndWrite, size) {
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

export function emitMessage(message) {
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

export function docComment(comment, indent = "") {
  if (comment === null || comment === undefined) return "";
  const lines = comment.split("\n");
  if (lines.length === 1) return `${indent}/** ${lines[0]} */\n`;
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}`.trimEnd()).join("\n")}\n${indent} */\n`;
}

const isNullable = (field) => !field.repeated && (field.kind === "message" || field.oneof !== null);
const elementType = (field) => field.type ?? KINDS[field.kind].type;
export const zeroOf = (field) =>
  field.repeated ? "[]" : isNullable(field) ? "null" : KINDS[field.kind].zero;

export function typeOf(field) {
  const element = elementType(field);
  if (field.repeated) return `${element}[]`;
  return isNullable(field) ? `${element} | null` : element;
}

function emitInterface(message) {
  const fields = message.fields.map(
    (field) => `${docComment(fieldComment(field), "  ")}  ${field.name}: ${typeOf(field)};\n`,
  );
  return block(`${docComment(message.comment)}export interface ${message.name}`, fields);
}

function fieldComment(field) {
  if (field.oneof === null) return field.comment;
  const member = `One of \`${field.oneof}\`.`;
  return field.comment === null ? member : `${field.comment}\n${member}`;
}

function emitInit(message) {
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

function emitNew(message) {
  const fields = message.fields.map((field) => `${field.name}: ${zeroOf(field)}`);
  const literal = fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
  return `export function new${message.name}(): ${message.name} {\n  return ${literal};\n}`;
}

function emitCreate(message) {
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

function createdField(field) {
  const value = `init.${field.name}`;
  if (field.kind !== "message") {
    return field.repeated ? `${value}?.slice() ?? []` : `${value} ?? ${zeroOf(field)}`;
  }
  const create = (element) =>
    field.encodable
      ? `isEncoded(${element}) ? ${field.type}.decode(${element}) : create${field.type}(${element})`
      : `create${field.type}(${element})`;
  if (field.repeated) return `${value}?.map((each) => (${create("each")})) ?? []`;
  return `${value} == null ? null : ${create(value)}`;
}

/** The condition under which a field is encoded. proto3 omits defaults, except in a oneof. */
function presence(field, value) {
  if (isNullable(field)) return `${value} != null`;
  const { isSet } = KINDS[field.kind];
  if (field.kind === "bool") return `${value} === true`;
  return `${value} !== undefined && ${isSet(value)}`;
}

const tagOf = (field, wireType) => (field.number * 8 + wireType) >>> 0;
const isPacked = (field) => field.repeated && KINDS[field.kind]?.wireType === 0;
const writtenTag = (field) =>
  tagOf(field, field.kind === "message" || isPacked(field) ? 2 : KINDS[field.kind].wireType);

function emitSize(message) {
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

function sizeOfField(field) {
  const value = field.name;
  const tagSize = varintSize(writtenTag(field));
  const declare = `  const ${value} = message.${field.name};\n`;
  if (isPacked(field)) {
    return (
      `${declare}  if (${value} !== undefined && ${value}.length > 0) {\n` +
      `    const slot = writer.openSize();\n    let content = 0;\n` +
      `    for (const each of ${value}) content += ${KINDS[field.kind].size("each")};\n` +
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

function sizeOfElement(field, value, tagSize, indent) {
  if (field.kind !== "message") {
    return `${indent}size += ${tagSize} + ${KINDS[field.kind].size(value)};\n`;
  }
  const inner = (deeper) =>
    `${deeper}const slot = writer.openSize();\n` +
    `${deeper}size += ${tagSize} + writer.closeSize(slot, size${field.type}(writer, ${value}));\n`;
  if (!field.encodable) return inner(indent);
  return (
    `${indent}if (isEncoded(${value})) {\n` +
    `${indent}  size += ${tagSize} + sizeOfLengthDelimited(${value}.length);\n` +
    `${indent}} else {\n${inner(`${indent}  `)}${indent}}\n`
  );
}

function varintSize(value) {
  let size = 1;
  for (let rest = value; rest > 0x7f; rest >>>= 7) size += 1;
  return size;
}

function emitWrite(message) {
  const { name, fields } = message;
  if (fields.length === 0) {
    return `export function write${name}(_writer: Writer, _message: ${name}Init): void {}`;
  }
  const body = fields.map(writeField);
  return block(`export function write${name}(writer: Writer, message: ${name}Init): void`, body);
}

function writeField(field) {
  const value = field.name;
  const declare = `  const ${value} = message.${field.name};\n`;
  if (isPacked(field)) {
    return (
      `${declare}  if (${value} !== undefined && ${value}.length > 0) {\n` +
      `    ${writeTag(field)}\n    writer.nextSize();\n` +
      `    for (const each of ${value}) writer.${KINDS[field.kind].write}(each);\n  }\n`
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

function writeElement(field, value, indent) {
  const tag = `${indent}${writeTag(field)}\n`;
  if (field.kind !== "message") {
    return `${tag}${indent}writer.${KINDS[field.kind].write}(${value});\n`;
  }
  const inner = (deeper) =>
    `${deeper}writer.nextSize();\n${deeper}write${field.type}(writer, ${value});\n`;
  if (!field.encodable) return tag + inner(indent);
  return (
    `${tag}${indent}if (isEncoded(${value})) {\n` +
    `${indent}  writer.lengthDelimited(${value});\n` +
    `${indent}} else {\n${inner(`${indent}  `)}${indent}}\n`
  );
}

function writeTag(field) {
  const tag = writtenTag(field);
  return tag < 0x80 ? `writer.byte(${tag});` : `writer.varint32(${tag});`;
}

function emitRead(message) {
  const { name } = message;
  const head = `export function read${name}(reader: Reader, message: ${name} = new${name}()): ${name}`;
  const loop = emitReadLoop(message, (field) => readLines(message, field));
  return `${fieldSetOf(message)}\n\n${block(head, `${loop}  return message;\n`)}`;
}

/** The constant that {@link emitReadLoop} needs. */
export function fieldSetOf({ name, fields }) {
  const numbers = fields.map((field) => field.number).join(", ");
  return `const FIELDS_OF_${screaming(name)}: ReadonlySet<number> = new Set([${numbers}]);`;
}

/** The loop over the fields of a message. `linesOf` gives the statements that read one value of a field. */
export function emitReadLoop({ name, fields }, linesOf) {
  const skip = `reader.skip(tag, FIELDS_OF_${screaming(name)});\n`;
  const cases = fields.map((field) => readCases(field, linesOf(field))).join("");
  const step =
    fields.length === 0 ? skip : `switch (tag) {\n${cases}      default:\n        ${skip}    }\n`;
  return `  while (reader.position < reader.end) {\n    const tag = reader.tag();\n    ${step}  }\n`;
}

function readCases(field, lines) {
  const pad = "        ";
  const closed = (tag, body) =>
    `      case ${tag}: {\n${body.map((line) => `${pad}${line}\n`).join("")}${pad}break;\n      }\n`;
  const single = closed(tagOf(field, KINDS[field.kind]?.wireType ?? 2), lines);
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

function readLines(message, field) {
  const target = `message.${field.name}`;
  const clears = othersOfOneof(message, field).map(({ name }) => `message.${name} = null;`);
  if (field.kind === "message") {
    const read = field.repeated
      ? `${target}.push(read${field.type}(reader));`
      : `${target} = read${field.type}(reader, ${target} ?? new${field.type}());`;
    return ["const outerEnd = reader.enter();", read, "reader.leave(outerEnd);", ...clears];
  }
  const value = `reader.${KINDS[field.kind].read}()`;
  return field.repeated ? [`${target}.push(${value});`] : [`${target} = ${value};`, ...clears];
}

/** The fields that are cleared when this one is set. */
export function othersOfOneof({ fields }, field) {
  if (field.oneof === null) return [];
  return fields.filter((other) => other.oneof === field.oneof && other !== field);
}

function emitCodec({ name, fullName }) {
  return (
    `export const ${name}: MessageCodec<${name}, ${name}Init> = /* @__PURE__ */ messageCodec({\n` +
    `  typeName: "${fullName}",\n  create: create${name},\n  size: size${name},\n` +
    `  write: write${name},\n  read: read${name},\n});`
  );
}

const screaming = (name) => name.replace(/([a-z])([A-Z])/g, "$1_$2").toUpperCase();

function block(head, body) {
  const text = Array.isArray(body) ? body.join("") : body;
  return text === "" ? `${head} {}` : `${head} {\n${text}}`;
}
