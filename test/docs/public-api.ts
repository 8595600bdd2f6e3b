import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";

export const root = fileURLToPath(new URL("../..", import.meta.url));

/** An export of a package, or a public member of an exported class or interface. */
export interface PublicSymbol {
  /** `Client.close`, `connect`. */
  readonly name: string;
  readonly kind: "function" | "class" | "interface" | "type" | "variable" | "member";
  /** Relative to the repository root. */
  readonly file: string;
  /** The docstring, including all tags except examples. Empty if there is none. */
  readonly doc: string;
  readonly examples: readonly string[];
  /** Overloads have several declarations. */
  readonly declarations: readonly ts.Declaration[];
}

export function compilerOptions(): ts.CompilerOptions {
  const { config } = ts.readConfigFile(join(root, "tsconfig.json"), ts.sys.readFile);
  return ts.parseJsonConfigFileContent(config, ts.sys, root).options;
}

/** The settings that `tsc --init` writes, with those for Node and for importing our sources. */
export function newProjectOptions(): ts.CompilerOptions {
  using directory = mkdtempDisposableSync(join(tmpdir(), "conclave-tsc-"));
  const compiler = join(root, "node_modules/typescript/bin/tsc");
  execFileSync(process.execPath, [compiler, "--init"], { cwd: directory.path });
  const { config } = ts.readConfigFile(join(directory.path, "tsconfig.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
  const forSources = { customConditions: ["conclave-source"], allowImportingTsExtensions: true };
  return { ...options, types: ["node"], ...forSources };
}

/** Entry points that only other packages of this repository import. */
const INTERNAL_ENTRIES = ["./simulation", "./internal", "./cluster"];

/** The source files of a package's entry points. */
export function entriesOf(packageName: string): readonly string[] {
  const directory = join(root, "packages", packageName);
  const manifest = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
  return Object.entries<Record<string, string>>(manifest.exports).flatMap(([name, entry]) => {
    if (INTERNAL_ENTRIES.includes(name)) return [];
    const source = entry["conclave-source"];
    return source === undefined ? [] : [join(directory, source)];
  });
}

/** The packages with a public API. */
const PUBLIC_PACKAGES = ["client", "testing"];

export const publicEntries = (): readonly string[] => PUBLIC_PACKAGES.flatMap(entriesOf);

/** All public symbols of our packages, without duplicates. */
export function publicSymbols(): readonly PublicSymbol[] {
  return publicSymbolsIn(programWith(new Map()));
}

/** Programs share the files that they have parsed, which takes most of their time. */
const parsed = new Map<string, ts.SourceFile | undefined>();

/** A program with the entry points of our packages and the in-memory `files`. */
export function programWith(
  files: ReadonlyMap<string, string>,
  settings = compilerOptions(),
  entries = publicEntries(),
): ts.Program {
  const options = { ...settings, noEmit: true };
  const host = ts.createCompilerHost(options, true);
  const { getSourceFile, fileExists, readFile } = host;
  host.fileExists = (file) => files.has(file) || fileExists(file);
  host.readFile = (file) => files.get(file) ?? readFile(file);
  host.getSourceFile = (file, target) => {
    const text = files.get(file);
    if (text !== undefined) return ts.createSourceFile(file, text, target, true);
    const key = `${options.module} ${file}`;
    return parsed.getOrInsertComputed(key, () => getSourceFile(file, target));
  };
  return ts.createProgram([...entries, ...files.keys()], options, host);
}

/** Like {@link publicSymbols}, for an existing program that includes the entry points. */
export function publicSymbolsIn(
  program: ts.Program,
  entries = publicEntries(),
): readonly PublicSymbol[] {
  const checker = program.getTypeChecker();
  const found = new Map<ts.Symbol, readonly PublicSymbol[]>();
  for (const entry of entries) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(entry)!);
    if (module === undefined) throw new Error(`${entry} exports nothing`);
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol =
        exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      found.getOrInsertComputed(symbol, () => described(symbol, checker));
    }
  }
  return [...found.values()].flat();
}

/** An export and its members. Skips declarations from third-party packages. */
function described(symbol: ts.Symbol, checker: ts.TypeChecker): readonly PublicSymbol[] {
  const [declaration] = symbol.declarations ?? [];
  if (declaration === undefined || isForeign(declaration)) return [];
  const own = publicSymbol(symbol.name, kindOf(declaration), symbol, checker);
  const isContainer = ts.isClassDeclaration(declaration) || ts.isInterfaceDeclaration(declaration);
  if (!isContainer) return [own];
  const members = [...(symbol.members?.values() ?? []), ...staticMembers(symbol)].filter(isPublic);
  return [
    own,
    ...members.map((each) => publicSymbol(`${symbol.name}.${each.name}`, "member", each, checker)),
  ];
}

function staticMembers(symbol: ts.Symbol): readonly ts.Symbol[] {
  return [...(symbol.exports?.values() ?? [])].filter(({ name }) => name !== "prototype");
}

function publicSymbol(
  name: string,
  kind: PublicSymbol["kind"],
  symbol: ts.Symbol,
  checker: ts.TypeChecker,
): PublicSymbol {
  const tagged = (isExample: boolean) =>
    symbol
      .getJsDocTags(checker)
      .filter((tag) => (tag.name === "example") === isExample)
      .map((tag) => ts.displayPartsToString(tag.text));
  return {
    name,
    kind,
    file: relative(root, symbol.declarations?.[0]?.getSourceFile().fileName ?? ""),
    doc: ts.displayPartsToString(symbol.getDocumentationComment(checker)) + tagged(false).join(),
    examples: tagged(true),
    declarations: symbol.declarations ?? [],
  };
}

/** Whether the symbol's type is a promise or an async iterator, so that callers must expect a rejection. */
export function isAsynchronous({ declarations }: PublicSymbol): boolean {
  return declarations.some((declaration) => {
    const { type } = declaration as ts.Node as { readonly type?: ts.TypeNode };
    return type !== undefined && /^(Promise|Async\w*(Iterator|Generator))\b/.test(type.getText());
  });
}

/** Whether the docstring lists the errors, or says that there are none. */
export function documentsRejection({ doc, declarations }: PublicSymbol): boolean {
  const tags = declarations.flatMap((declaration) => ts.getJSDocTags(declaration));
  const throws = tags.some(({ tagName }) => tagName.text === "throws");
  return throws || /never (throws|rejects)/i.test(doc);
}

function isForeign(declaration: ts.Declaration): boolean {
  return declaration.getSourceFile().fileName.includes("node_modules");
}

/**
 * Whether a member is named, and neither private nor internal. Overrides are documented in the base class, and disposal methods need no
 * documentation.
 */
function isPublic(member: ts.Symbol): boolean {
  const [declaration] = member.declarations ?? [];
  if (declaration === undefined || ts.isTypeParameterDeclaration(declaration)) return false;
  if (ts.isConstructorDeclaration(declaration)) return false;
  const { name } = declaration as ts.NamedDeclaration;
  if (name === undefined || ts.isPrivateIdentifier(name) || ts.isComputedPropertyName(name)) {
    return false;
  }
  const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;
  if (ts.getCombinedModifierFlags(declaration) & hidden) return false;
  if (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Override) return false;
  return !ts.getJSDocTags(declaration).some((tag) => tag.tagName.text === "internal");
}

function kindOf(declaration: ts.Declaration): PublicSymbol["kind"] {
  if (ts.isFunctionDeclaration(declaration)) return "function";
  if (ts.isClassDeclaration(declaration)) return "class";
  if (ts.isInterfaceDeclaration(declaration)) return "interface";
  if (ts.isTypeAliasDeclaration(declaration)) return "type";
  return "variable";
}
