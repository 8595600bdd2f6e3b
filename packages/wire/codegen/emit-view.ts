// The TypeScript of views: decoded messages whose `bytes` fields are offsets into the input. Creating a Uint8Array costs more than reading
// all other fields of a request, so a view creates one only on access.

import {
  emitReadLoop,
  fieldSetOf,
  othersOfOneof,
  scalarOf,
  typeOf,
  zeroOf,
} from "./emit-message.ts";
import type { Field, Message, ProtoFile } from "./model.ts";

/** The requests that write keys, and all messages inside them. */
const VIEWED = new Set([
  "RangeRequest",
  "PutRequest",
  "DeleteRangeRequest",
  "Compare",
  "RequestOp",
  "TxnRequest",
]);

export function emitViews(file: ProtoFile) {
  const messages = file.messages.filter(({ name }) => VIEWED.has(name));
  const enums = messages.flatMap(({ fields }) => fields.filter(({ kind }) => kind === "enum"));
  const types = [...VIEWED, ...new Set(enums.map(({ type }) => type))].sort();
  return [
    `import { bytesBetween, Reader, withItem } from "../codec/reader.ts";\n` +
      `import type { ${types.join(", ")} } from "./${file.module}.ts";`,
    ...messages.flatMap((message) => [fieldSetOf(message), emitView(message)]),
  ].join("\n\n");
}

function emitView(message: Message) {
  const { name, fields } = message;
  const view = `${name}View`;
  const loop = emitReadLoop(message, (field) => readLines(message, field));
  return `/** A {@link ${name}} that is valid as long as its \`source\` stays unchanged. */
export class ${view} implements ${name} {
  readonly source: Uint8Array;
${fields.map(declarationOf).join("")}
  constructor(source: Uint8Array) {
    this.source = source;
  }

  /** Reads \`source[start, end)\`. @throws DecodeError exactly when the codec does */
  static decode(source: Uint8Array, start = 0, end: number = source.length): ${view} {
    return new ${view}(source).read(Reader.between(source, start, end));
  }
${fields.map(getterOf).join("")}
  /** Reads fields up to the reader's end. Requires: the reader reads \`source\`. */
  read(reader: Reader): this {
${loop.replace(/^(?=.)/gm, "  ")}    return this;
  }
}`;
}

/** A `bytes` member of a oneof is absent if it ends at offset 0, which is impossible for a field because its tag precedes it. */
function declarationOf(field: Field) {
  const { name, kind, repeated } = field;
  if (repeated && kind !== "message") throw new Error(`${name}: a view repeats messages only`);
  if (kind === "bytes") return `  ${name}Start = 0;\n  ${name}End = 0;\n`;
  const viewed = kind === "message" ? { ...field, type: `${field.type}View` } : field;
  return `  ${name}: ${typeOf(viewed)} = ${zeroOf(field)};\n`;
}

function getterOf(field: Field) {
  const { name, kind, oneof } = field;
  if (kind !== "bytes") return "";
  const absent = oneof === null ? "" : `this.${name}End === 0 ? null : `;
  const bytes = `bytesBetween(this.source, this.${name}Start, this.${name}End)`;
  return `\n  get ${name}(): ${typeOf(field)} {\n    return ${absent}${bytes};\n  }\n`;
}

function readLines(message: Message, field: Field) {
  const clears = othersOfOneof(message, field).flatMap(({ name, kind }) =>
    kind === "bytes" ? [`this.${name}Start = 0;`, `this.${name}End = 0;`] : `this.${name} = null;`,
  );
  return [...assignmentOf(field), ...clears];
}

function assignmentOf({ name, kind, type, repeated }: Field) {
  const target = `this.${name}`;
  if (kind === "bytes") {
    return [`${target}Start = reader.passBytes();`, `${target}End = reader.position;`];
  }
  if (kind !== "message") return [`${target} = reader.${scalarOf({ name, kind }).read}();`];
  const fresh = `new ${type}View(this.source)`;
  const read = repeated
    ? `${target} = withItem(${target}, ${fresh}.read(reader));`
    : `${target} = (${target} ?? ${fresh}).read(reader);`;
  return ["const outerEnd = reader.enter();", read, "reader.leave(outerEnd);"];
}
