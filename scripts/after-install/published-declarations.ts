/**
 * Edits declaration files, so that the published types offer what exists at run time and is meant
 * for users.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { siblingPathOf } from "../entries.ts";

export type Edit = { start: number; end: number; text: string };

/** A symbol that users cannot name, and therefore cannot supply. */
const OPAQUE = "opaque";

/**
 * Removes the members marked `@internal` from the declarations in a folder. TypeScript's
 * `stripInternal` would give such a class a public constructor without parameters, and let any
 * object pass for an interface that has only internal members.
 */
export function hideInternalMembers(folder: string) {
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    const file = join(folder, name);
    if (!name.endsWith(".d.ts") || !readFileSync(file, "utf8").includes("@internal")) continue;
    const source = parse(file);
    const text = edited(source, internalMembersOf(source));
    writeFileSync(file, `${text}declare const ${OPAQUE}: unique symbol;\nexport {};\n`);
  }
}

function internalMembersOf(node: ts.Node): Edit[] {
  if (!isInternal(node) && !isUnmetClause(node))
    return node.getChildren().flatMap(internalMembersOf);
  return [{ start: node.getFullStart(), end: node.end, text: substituteFor(node) }];
}

/**
 * Whether it is the `implements` clause of a class that loses members, which the clause may
 * require.
 */
function isUnmetClause(node: ts.Node) {
  if (!ts.isHeritageClause(node) || node.token !== ts.SyntaxKind.ImplementsKeyword) return false;
  return node.parent.members.some(isInternal);
}

function isInternal(node: ts.Node) {
  if (!ts.isClassElement(node) && !ts.isTypeElement(node)) return false;
  return ts.getJSDocTags(node).some(({ tagName }) => tagName.text === "internal");
}

function substituteFor(member: ts.Node) {
  // A private constructor would break `InstanceType` and the class tokens of dependency injection.
  if (ts.isConstructorDeclaration(member))
    return `\n    /** Not public: the library creates the instances. */\n    constructor(notPublic: typeof ${OPAQUE});`;
  const { parent } = member;
  if (!ts.isInterfaceDeclaration(parent)) return "";
  if (member !== parent.members.find((each) => isInternal(each) && !each.questionToken)) return "";
  const parameters = parent.typeParameters?.map(({ name }) => name.text) ?? [];
  return `\n    readonly [${OPAQUE}]: readonly [${parameters.join(", ")}];`;
}

/**
 * Restores the `type` modifiers that the bundler drops from exports. Without its modifier, a class
 * is declared as a value too.
 * @param entry the source of an entry point
 * @param bundle its bundled declarations
 */
export function restoreTypeExports(entry: string, bundle: string) {
  const types = exportsOf(parse(entry))
    .filter(ts.isTypeOnlyExportDeclaration)
    .map(({ name }) => name.text);
  const source = parse(bundle);
  const edits = exportsOf(source)
    .filter((each) => !ts.isTypeOnlyExportDeclaration(each) && types.includes(each.name.text))
    .map((each) => ({ start: each.getStart(), end: each.getStart(), text: "type " }));
  writeFileSync(bundle, edited(source, edits));
}

/**
 * Makes declarations import the other packages by path, as their code does. tsup has no option for
 * that.
 */
export function locateSiblings(bundle: string) {
  const text = readFileSync(bundle, "utf8").replaceAll(
    /(?<=(?:from|import) ')@conclave[^']+/g,
    (name) => siblingPathOf(name),
  );
  writeFileSync(bundle, text);
}

function exportsOf({ statements }: ts.SourceFile) {
  return statements
    .filter(ts.isExportDeclaration)
    .flatMap(({ exportClause }) =>
      exportClause !== undefined && ts.isNamedExports(exportClause) ? exportClause.elements : [],
    );
}

function parse(file: string) {
  return ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.Latest, true);
}

/** @param edits in the order of the text */
function edited(source: ts.SourceFile, edits: readonly Edit[]) {
  return edits.reduceRight(
    (whole, { start, end, text }) => whole.slice(0, start) + text + whole.slice(end),
    source.text,
  );
}
