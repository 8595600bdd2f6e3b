// @module-tag packaging
// @module-tag needs/cores

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const isBuilt = existsSync(
  fileURLToPath(new URL("../../../packages/client/dist/fencing.cjs", import.meta.url)),
);

const use = `
const gate = fenceGate(memoryFenceStore());
const admitted: Promise<void> = gate.admit("r", "7");
const text: string = sqlFence({ dialect: "postgres", table: "t" }, 7).condition().text;
const main: typeof connect = connect;
const transport = grpcTransport();
void (() => connect("http://127.0.0.1:2379", { transport }));
console.log(typeof admitted.then, text, typeof main, typeof ConclaveError, typeof transport);
`;

const consumers = {
  "ES module": {
    file: "consumer.mts",
    source: `import { ConclaveError, connect } from "@conclave/client";
import { fenceGate, memoryFenceStore, sqlFence } from "@conclave/client/fencing";
import { grpcTransport } from "@conclave/client/grpc-js";
${use}`,
  },
  "CommonJS module": {
    file: "consumer.cts",
    source: `import client = require("@conclave/client");
import fencing = require("@conclave/client/fencing");
import grpc = require("@conclave/client/grpc-js");
const { grpcTransport } = grpc;
const { ConclaveError, connect } = client;
const { fenceGate, memoryFenceStore, sqlFence } = fencing;
${use}`,
  },
};

/** The package as users get it: its dist, without the export condition that points to the sources. */
describe.skipIf(!isBuilt)("the built package (after npm run build)", () => {
  let directory = "";
  let program: ts.Program;
  beforeAll(async () => {
    // Next to this file, so that it resolves the same packages.
    directory = await mkdtemp(fileURLToPath(new URL("entries-", import.meta.url)));
    for (const { file, source } of Object.values(consumers)) {
      await writeFile(join(directory, file), source);
    }
    const files = Object.values(consumers).map(({ file }) => join(directory, file));
    program = ts.createProgram(files, {
      module: ts.ModuleKind.Node16,
      moduleResolution: ts.ModuleResolutionKind.Node16,
      target: ts.ScriptTarget.ES2022,
      lib: ["lib.es2023.d.ts", "lib.esnext.disposable.d.ts"],
      types: ["node"],
      strict: true,
      outDir: directory,
    });
    for (const file of files) program.emit(program.getSourceFile(file)); // Checking all at once would include Node's types.
  }, 60_000);
  afterAll(() => rm(directory, { recursive: true }));

  test("its declarations, and code that uses them, pass the type checker", () => {
    const files = program
      .getSourceFiles()
      .filter((file) => !program.isSourceFileDefaultLibrary(file))
      .filter(({ fileName }) => !fileName.includes("@types/"));
    expect(files.filter(({ fileName }) => fileName.includes("/client/dist/"))).not.toEqual([]);
    const mistakes = [
      ...program.getOptionsDiagnostics(),
      ...program.getGlobalDiagnostics(),
      ...files.flatMap((file) => program.getSyntacticDiagnostics(file)),
      ...files.flatMap((file) => program.getSemanticDiagnostics(file)),
    ];
    expect(mistakes.map(({ messageText }) => messageText)).toEqual([]);
  });

  test.each(Object.entries(consumers))("a %s can import its entries", (_, { file }) => {
    const path = join(directory, file.replace(/ts$/, "js"));
    const run = spawnSync(process.execPath, [path], { encoding: "utf8" });
    expect(run.stderr).toBe("");
    expect(run.stdout).toBe(
      'function ("fence" IS NULL OR "fence" <= $1) function function function\n',
    );
  });
});

test("the fencing entry is self-contained", () => {
  const source = fileURLToPath(
    new URL("../../../packages/client/src/fencing/index.ts", import.meta.url),
  );
  const program = ts.createProgram([source], { noLib: true, types: [] });
  const own = program.getSourceFiles().map(({ fileName }) => fileName);
  const others = own.filter((file) => /packages\/(?!client\/src\/fencing\/)/.test(file));
  expect(own.filter((file) => file.includes("/src/fencing/")).length).toBeGreaterThan(5);
  expect(others).toEqual([]);
});
