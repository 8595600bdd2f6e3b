// Generates packages/wire/src/generated from proto/. Run `npm run generate` after changing a proto or the generator. A test fails if the
// checked-in files are out of date.
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { emitFile, emitIndex, header } from "./emit-file.ts";
import { emitSchema } from "./emit-schema.ts";
import { emitViews } from "./emit-view.ts";
import { loadProtos, modelOf } from "./model.ts";

const PROTO_DIRECTORY = join(import.meta.dirname, "../../../proto");
const OUTPUT_DIRECTORY = join(import.meta.dirname, "../src/generated");

/** Each proto is listed after its imports. */
const PROTOS = [
  "mvccpb/kv.proto",
  "authpb/auth.proto",
  "leasepb/lease.proto",
  "etcdserverpb/rpc.proto",
  "v3lockpb/lock.proto",
  "v3electionpb/election.proto",
  "grpc/health/v1/health.proto",
  "conclavepb/limits.proto",
];

/** The protos as protobufjs sees them. */
export function reflection() {
  return loadProtos(PROTO_DIRECTORY, PROTOS);
}

/** @returns the content of each output file, by name. */
export function generatedFiles(): Map<string, string> {
  const files = modelOf(reflection(), PROTO_DIRECTORY, PROTOS);
  const texts = files.map((file) => [`${file.module}.ts`, emitFile(file, files)] as const);
  const rpc = files.find(({ module }) => module === "rpc")!;
  return new Map([
    ...texts,
    ["views.ts", `${header(rpc.proto)}${emitViews(rpc)}\n`],
    ["index.ts", emitIndex(files)],
    ["schema.ts", emitSchema(files)],
  ]);
}

function writeAll() {
  mkdirSync(OUTPUT_DIRECTORY, { recursive: true });
  const texts = generatedFiles();
  for (const name of readdirSync(OUTPUT_DIRECTORY)) {
    if (!texts.has(name)) rmSync(join(OUTPUT_DIRECTORY, name));
  }
  for (const [name, text] of texts) writeFileSync(join(OUTPUT_DIRECTORY, name), text);
}

if (import.meta.main) writeAll();
