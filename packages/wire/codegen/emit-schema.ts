// The protos as data, from which the JSON mapping and the description of the HTTP API are built.
import type { Enum, Field, Message, ProtoFile } from "./model.ts";

export function emitSchema(files: readonly ProtoFile[]) {
  const messages = files.flatMap((file) => file.messages);
  const enums = files.flatMap((file) => file.enums);
  return (
    `// Generated from all protos by codegen/generate.ts: change those and run \`npm run generate\`.\n\n` +
    `import type { EnumSchema, MessageSchema } from "../json/schema.ts";\n\n` +
    `export const messageSchemas: Readonly<Record<string, MessageSchema>> = {\n` +
    `${messages.map(emitMessage).join("")}};\n\n` +
    `export const enumSchemas: Readonly<Record<string, EnumSchema>> = {\n` +
    `${enums.map(emitEnum).join("")}};\n`
  );
}

/** Every response would have this field, and strict JSON parsers reject one that etcd lacks. */
const NOT_IN_JSON = "etcdserverpb.ResponseHeader.cluster_identity";

function emitMessage({ name, fullName, comment, fields }: Message) {
  const lines = fields
    .filter(({ protoName }) => `${fullName}.${protoName}` !== NOT_IN_JSON)
    .map((field) => `      ${JSON.stringify(schemaOf(field))},\n`)
    .join("");
  const list = lines === "" ? "[]" : `[\n${lines}    ]`;
  const text = comment ? `    comment: ${JSON.stringify(comment)},\n` : "";
  return `  ${name}: {\n    fullName: "${fullName}",\n${text}    fields: ${list},\n  },\n`;
}

/** Omits properties that are false or absent. */
function schemaOf({ protoName, number, kind, type, repeated, oneof, comment }: Field) {
  return {
    name: protoName,
    number,
    kind: kind.replace(/(Number|Bigint|Bound)$/, ""),
    ...(type && { type }),
    ...(repeated && { repeated }),
    ...(oneof && { oneof }),
    ...(comment && { comment }),
  };
}

function emitEnum({ name, fullName, values }: Enum) {
  return `  ${name}: { fullName: "${fullName}", values: ${JSON.stringify(Object.fromEntries(values))} },\n`;
}
