// @module-tag packaging
// @module-tag needs/cores
// @module-tag ci

/** The declarations that `npm run build` publishes, compared with the code beside them. */
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import ts from "typescript";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { builtEntries, PUBLISHED } from "../../../scripts/entries.ts";
import { succeed } from "./project.ts";

const distOf = (name: string): string => join(root, "packages", name, "dist");
const isBuilt = PUBLISHED.every((name) => existsSync(join(distOf(name), ".built-types")));

const ENTRIES = PUBLISHED.flatMap((name) =>
  Object.keys(builtEntries(name)).flatMap((entry) => {
    const file = join(distOf(name), entry);
    return [
      { title: `${name}/${entry}.js`, code: `${file}.js`, types: `${file}.d.ts` },
      { title: `${name}/${entry}.cjs`, code: `${file}.cjs`, types: `${file}.d.cts` },
    ];
  }),
);

/** Prints the names that each file in the arguments exports. */
const LIST_EXPORTS = `
const namesOf = async (file) => [file, Object.keys(file.endsWith(".cjs") ? require(file) : await import(file))];
Promise.all(process.argv.slice(1).map(namesOf)).then((all) => console.log(JSON.stringify(Object.fromEntries(all))));
`;

/** Compiles only if every line marked `@ts-expect-error` is refused. */
const PROGRAM = `
import { Client, type Comparison, compare, Hold, type Lock, type Op, op, Queue } from "@conclave/client";
import { Lock as RedlockLock, type Redlock } from "@conclave/client/redlock";

declare const client: InstanceType<typeof Client>, lock: Lock, redlock: Redlock, found: unknown;
declare function inject<Service>(token: new (...parameters: any[]) => Service): Service;

export const names: string[] = [found instanceof Queue || found instanceof Hold ? found.name : ""];
export const injected: Client = inject(Client);
export const recreated = new RedlockLock(redlock, ["a"], "0000000000000002", [], 0);
export async function read(): Promise<string | undefined> {
  const conditions: Comparison[] = [compare("a").absent(), lock.guard];
  const result = await client.txn().if(...conditions).then(op.get("a"), op.put("a", "")).commit();
  return result.succeeded ? result.results[0]?.text : undefined;
}

// @ts-expect-error
void lock.deleteKeys();
// @ts-expect-error
void client.context;
// @ts-expect-error
void new Client();
// @ts-expect-error
client.txn().if(true);
// @ts-expect-error
client.txn().then(client.kv.get("a"));
// @ts-expect-error
export const mistyped: Op<number> = op.get("a");
`;

describe.skipIf(!isBuilt)("the published declarations (after npm run build)", () => {
  let directory = "";
  let program: ts.Program;
  let exported: Readonly<Record<string, readonly string[]>>;
  beforeAll(async () => {
    // Next to this file, so that it resolves the same packages.
    directory = await mkdtemp(join(import.meta.dirname, "entries-"));
    await writeFile(join(directory, "program.mts"), PROGRAM);
    program = ts.createProgram(
      [join(directory, "program.mts"), ...ENTRIES.map(({ types }) => types)],
      {
        module: ts.ModuleKind.Node16,
        target: ts.ScriptTarget.ES2022,
        lib: ["lib.es2023.d.ts", "lib.esnext.disposable.d.ts"],
        types: ["node"],
        strict: true,
        verbatimModuleSyntax: true,
      },
    );
    const files = ENTRIES.map(({ code }) => code);
    exported = JSON.parse(await succeed(root, [process.execPath, "-e", LIST_EXPORTS, ...files]));
  }, 120_000);
  afterAll(() => rm(directory, { recursive: true }));

  test.each(ENTRIES)("$title exports exactly the values that it declares", ({ code, types }) => {
    const checker = program.getTypeChecker();
    const source = program.getSourceFile(types)!;
    const module = checker.getTypeOfSymbol(checker.getSymbolAtLocation(source)!);
    const declared = checker.getPropertiesOfType(module).map(({ name }) => name);
    expect(declared.sort()).toEqual(exported[code]?.toSorted());
  });

  test("no member is marked @internal", () => {
    const published = program
      .getSourceFiles()
      .filter(({ fileName }) => PUBLISHED.some((name) => fileName.startsWith(distOf(name))));
    expect(published.length).toBeGreaterThan(ENTRIES.length);
    const marked = published.filter(({ text }) => text.includes("@internal"));
    expect(marked.map(({ fileName }) => fileName)).toEqual([]);
  });

  test("they compile, and a program can use the public members and no others", () => {
    const own = program
      .getSourceFiles()
      .filter(({ fileName }) => !fileName.includes("/node_modules/"));
    const errors = own.flatMap((file) => program.getSemanticDiagnostics(file));
    expect(ts.formatDiagnostics(errors, ts.createCompilerHost({}))).toBe("");
  }, 60_000);
});
