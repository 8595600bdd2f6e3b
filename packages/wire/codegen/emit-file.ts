// The TypeScript file of one proto: imports, enums, messages, services.

import { docComment, emitMessage } from "./emit-message.ts";
import type { Enum, ProtoFile, Service } from "./model.ts";

type ImportedName = readonly [name: string, isType: boolean];

/** The runtime names that generated code may import, by module. */
const RUNTIME: Readonly<Record<string, readonly ImportedName[]>> = {
  "../codec/message-codec.ts": [
    ["Encodable", true],
    ["isEncoded", false],
    ["MessageCodec", true],
    ["messageCodec", false],
    ["requireOneMember", false],
    ["ServiceDescriptor", true],
  ],
  "../codec/reader.ts": [
    ["EMPTY_BYTES", false],
    ["Reader", true],
  ],
  "../codec/writer.ts": [
    ["sizeOfInt32", false],
    ["sizeOfInt64Bigint", false],
    ["sizeOfInt64Number", false],
    ["sizeOfLengthDelimited", false],
    ["sizeOfString", false],
    ["sizeOfUint32", false],
    ["sizeOfUint64Bigint", false],
    ["sizeOfUint64Number", false],
    ["Writer", true],
  ],
};

export function emitFile(file: ProtoFile, allFiles: readonly ProtoFile[]) {
  const body = [
    ...file.enums.map(emitEnum),
    ...file.messages.map(emitMessage),
    ...file.services.map(emitService),
  ].join("\n\n");
  const code = withoutProse(body);
  const imports = [...runtimeImports(code), ...siblingImports(file, allFiles, code)];
  return `${header(file.proto)}${imports.join("\n")}\n\n${body}\n`;
}

/** Re-exports the public names. The size, write and read functions stay internal. */
export function emitIndex(files: readonly ProtoFile[]) {
  const names = new Set<string>();
  const exports = files.map((file) => {
    const declared = [
      ...file.messages.flatMap((message) => [message.name, `type ${message.name}Init`]),
      ...file.enums.map((each) => each.name),
      ...file.services.map((service) => service.name),
    ];
    for (const name of declared) {
      if (names.has(name)) throw new Error(`${name} is declared twice`);
      names.add(name);
    }
    return `export {\n${declared.map((name) => `  ${name},\n`).join("")}} from "./${file.module}.ts";`;
  });
  return `${header("all protos")}${exports.join("\n\n")}\n`;
}

export function header(source: string) {
  return `// Generated from ${source} by codegen/generate.ts: change that and run \`npm run generate\`.\n\n`;
}

function runtimeImports(code: string) {
  return Object.entries(RUNTIME).flatMap(([module, names]) => {
    const used = names.filter(([name]) => isUsed(name, code));
    return used.length === 0 ? [] : [importOf(module, used)];
  });
}

/** Imports for the messages of other protos that this file embeds. */
function siblingImports(file: ProtoFile, allFiles: readonly ProtoFile[], code: string) {
  return allFiles
    .filter((other) => other !== file)
    .flatMap((other) => {
      const names = [
        ...other.messages.flatMap(({ name }): ImportedName[] => [
          [name, !isUsedAsValue(name, code)],
          [`${name}Init`, true],
          ...["new", "create", "size", "write", "read"].map(
            (verb): ImportedName => [`${verb}${name}`, false],
          ),
        ]),
        ...other.enums.map(({ name }): ImportedName => [name, true]),
      ];
      const used = names.filter(([name]) => isUsed(name, code));
      return used.length === 0 ? [] : [importOf(`./${other.module}.ts`, used)];
    });
}

/** Names in comments and quotes are not uses. */
const withoutProse = (body: string) =>
  body.replace(/\/\*\*[\s\S]*?\*\//g, "").replace(/"[^"]*"/g, '""');
const isUsed = (name: string, code: string) => new RegExp(`(?<![\\w.])${name}\\b(?!:)`).test(code);
const isUsedAsValue = (name: string, code: string) =>
  new RegExp(`(?<![\\w.])${name}\\.decode`).test(code);

function importOf(module: string, names: readonly ImportedName[]) {
  const list = names.map(([name, isType]) => (isType ? `type ${name}` : name));
  return `import { ${list.join(", ")} } from "${module}";`;
}

function emitEnum({ name, comment, values }: Enum) {
  const members = values.map(([key, value]) => `  ${key}: ${value},\n`).join("");
  return (
    `${docComment(comment)}export const ${name} = {\n${members}} as const;\n` +
    "/** A newer peer may send an unknown value, which is kept as a number. */\n" +
    `export type ${name} = (typeof ${name})[keyof typeof ${name}] | (number & Record<never, never>);`
  );
}

function emitService({ name, comment, methods }: Service) {
  const entries = methods.map(
    (method) =>
      `${docComment(method.comment, "  ")}  ${method.name}: {\n    path: "${method.path}",\n` +
      `    request: ${method.request},\n    response: ${method.response},\n` +
      `    requestStream: ${method.requestStream},\n    responseStream: ${method.responseStream},\n  },\n`,
  );
  return `${docComment(comment)}export const ${name} = {\n${entries.join("")}} as const satisfies ServiceDescriptor;`;
}
