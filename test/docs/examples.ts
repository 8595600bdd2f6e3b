import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import ts from "typescript";
import { type PublicSymbol, programWith, publicSymbols, root } from "./public-api.ts";

/** A runnable example from the documentation. */
export interface Example {
  /** `docs/guides/guard-a-section.md 2`, `Client.close in packages/client/src/client.ts`. */
  readonly title: string;
  /** The public symbol that it belongs to, or the file of a guide. */
  readonly subject: string;
  readonly source: string;
}

/** The address that examples connect to. Tests replace it with the address of their server. */
export const EXAMPLE_ADDRESS = "127.0.0.1:2379";

const BLOCK = /```ts\n([\s\S]*?)```/g;
const blocksOf = (text: string) => [...text.matchAll(BLOCK)].map(([, source]) => source ?? "");

/** Every TypeScript block of the README and the guides, and of each public symbol's `@example`s. */
export function allExamples(): readonly Example[] {
  return [...guideExamples(), ...publicSymbols().flatMap(symbolExamples)];
}

export function guideExamples(): readonly Example[] {
  const guides = ts.sys.readDirectory(join(root, "docs/guides"), [".md"]);
  return [join(root, "README.md"), ...guides].flatMap((file) =>
    blocksOf(readFileSync(file, "utf8")).map((source, index) => ({
      title: `${relative(root, file)} ${index + 1}`,
      subject: relative(root, file),
      source,
    })),
  );
}

export const POSTGRESQL_GUIDE = "docs/guides/fence-postgresql.md";
export const ENTITIES_GUIDE = "docs/guides/entities.md";
export const SEAT_GUIDE = "docs/guides/timed-locks.md";
export const COLUMN_GUIDE = "docs/guides/fence-column.md";

/** The code blocks of a page in one language. */
export function blocksIn(page: string, language: string): readonly string[] {
  const pattern = new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, "gs");
  return [...readFileSync(join(root, page), "utf8").matchAll(pattern)].map(([, text]) => text!);
}

/** The `typescript` blocks of a page, which form one program that needs more than a client. */
export function programIn(page: string): Example {
  return { title: page, subject: page, source: blocksIn(page, "typescript").join("\n") };
}

function symbolExamples({ name, file, examples }: PublicSymbol): readonly Example[] {
  return examples.flatMap(blocksOf).map((source, index) => ({
    title: `${name}${index === 0 ? "" : ` ${index + 1}`} in ${file}`,
    subject: name,
    source,
  }));
}

/** Rewrites imports of the installed package to the workspace packages, so that examples run on the sources. */
export const onSources = (source: string) =>
  source.replaceAll('from "conclave/', 'from "@conclave/');

/** Examples may use a connected `client`. */
export const SCOPE = `import type { Client } from "conclave/client";
declare global {
  const client: Client;
}
`;

/** A TypeScript program with the examples and the entry points of our packages. */
export interface ExampleProgram {
  readonly program: ts.Program;
  readonly sources: ReadonlyMap<Example, ts.SourceFile>;
}

export function compiled(
  examples: readonly Example[],
  settings?: ts.CompilerOptions,
): ExampleProgram {
  // The files are placed in this directory, so that their imports resolve.
  const fileOf = (index: number) => join(import.meta.dirname, `example-${index}.ts`);
  const files = new Map([[join(import.meta.dirname, "example-scope.d.ts"), onSources(SCOPE)]]);
  for (const [index, { source }] of examples.entries()) {
    files.set(fileOf(index), `${onSources(source)}\nexport {};\n`);
  }
  const program = programWith(files, settings);
  const sources = examples.map(
    (example, index) => [example, program.getSourceFile(fileOf(index))!] as const,
  );
  return { program, sources: new Map(sources) };
}

/** The compiler's errors, each prefixed with the example's title. */
export function typeErrors({ program, sources }: ExampleProgram): readonly string[] {
  return [...sources].flatMap(([{ title }, sourceFile]) =>
    ts.getPreEmitDiagnostics(program, sourceFile).map(({ messageText, start = 0 }) => {
      const line = sourceFile.getLineAndCharacterOfPosition(start).line + 1;
      return `${title}, line ${line}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`;
    }),
  );
}

/** Matches an output comment, such as `console.log(…); // true 7: reason`. Only its leading literals are checked. */
const CLAIM = /console\.log\((.*)\); \/\/ ((?:(?:true|false|null|\d+)(?=[ :,]|$) ?)+).*$/gm;

/**
 * Transpiles an example to a module that connects to `endpoint`. A `console.log` with an output comment becomes a call to `printed` with the
 * expected text and the actual values.
 */
export function javaScriptOf({ source }: Example, endpoint: string): string {
  const addressed = onSources(source)
    .replaceAll(EXAMPLE_ADDRESS, endpoint)
    .replaceAll(
      CLAIM,
      (_, values, claim) => `printed(${JSON.stringify(claim.trim())}, ${values});`,
    );
  const { ES2022, ESNext } = { ES2022: ts.ScriptTarget.ES2022, ESNext: ts.ModuleKind.ESNext };
  return ts.transpileModule(addressed, { compilerOptions: { target: ES2022, module: ESNext } })
    .outputText;
}
