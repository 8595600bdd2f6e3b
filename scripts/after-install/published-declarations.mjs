// @ts-check
/** Edits declaration files, so that the published types offer what exists at run time and is meant for users. */
import { readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";

/** @typedef {{ start: number, end: number, text: string }} Edit */

/** A symbol that users cannot name, and therefore cannot supply. */
const OPAQUE = "opaque";

/** The types that also accept `undefined` for an optional property. */
const WIDENED = /\b(Loose|TargetInput|DecoratorOptions)\b/;

/**
 * Removes the members marked `@internal` from the declarations in a folder. TypeScript's `stripInternal` would give such a class a public
 * constructor without parameters, and let any object pass for an interface that has only internal members.
 * @param {string} folder
 */
export function hideInternalMembers(folder) {
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    const file = join(folder, name);
    if (!name.endsWith(".d.ts") || !readFileSync(file, "utf8").includes("@internal")) continue;
    const source = parse(file);
    const text = edited(source, internalMembersOf(source));
    writeFileSync(file, `${text}declare const ${OPAQUE}: unique symbol;\nexport {};\n`);
  }
}

/** @param {ts.Node} node @returns {Edit[]} */
function internalMembersOf(node) {
  if (!isInternal(node) && !isUnmetClause(node))
    return node.getChildren().flatMap(internalMembersOf);
  return [{ start: node.getFullStart(), end: node.end, text: substituteFor(node) }];
}

/** Whether it is the `implements` clause of a class that loses members, which the clause may require. @param {ts.Node} node */
function isUnmetClause(node) {
  if (!ts.isHeritageClause(node) || node.token !== ts.SyntaxKind.ImplementsKeyword) return false;
  return node.parent.members.some(isInternal);
}

/** @param {ts.Node} node */
function isInternal(node) {
  if (!ts.isClassElement(node) && !ts.isTypeElement(node)) return false;
  return ts.getJSDocTags(node).some(({ tagName }) => tagName.text === "internal");
}

/** @param {ts.Node} member */
function substituteFor(member) {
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
 * Gives the functions that take widened arguments the type of a method. TypeScript compares the parameters of a method in both
 * directions, so a stand-in may name either `Options` or `Loose<Options>`. An overload for each would change `Parameters`.
 *
 * A library that exports such a function gets its whole signature in its own declarations. The types in it must therefore be public,
 * or be aliases, which the compiler expands; and see {@link includeMainEntry}.
 * @param {string} folder
 */
export function declareAsMethods(folder) {
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    const file = join(folder, name);
    if (!name.endsWith(".d.ts") || !WIDENED.test(readFileSync(file, "utf8"))) continue;
    const source = parse(file);
    const functions = source.statements.filter(ts.isFunctionDeclaration);
    const edits = functions.flatMap((each) => {
      const overloads = functions.filter((other) => other.name?.text === each.name?.text);
      const parameters = overloads.flatMap((overload) => [...overload.parameters]);
      if (!parameters.some((parameter) => WIDENED.test(parameter.getText()))) return [];
      const text = each === overloads[0] ? asMethod(overloads) : "";
      return [{ start: each.getFullStart(), end: each.end, text }];
    });
    writeFileSync(file, edited(source, edits));
  }
}

/** Editors show the comment of the constant on its name, and those of the overloads in a call. @param {readonly ts.FunctionDeclaration[]} overloads */
function asMethod(overloads) {
  const first = /** @type {ts.FunctionDeclaration} */ (overloads[0]);
  const name = first.name?.text;
  /** @param {ts.Node} node */
  const commentOf = (node) => node.getFullText().slice(0, node.getLeadingTriviaWidth());
  const methods = overloads.map(
    (each) => commentOf(each) + each.getText().replace(/^.*?function /, ""),
  );
  const modifiers = first.modifiers?.map((modifier) => modifier.getText()).join(" ");
  return `${commentOf(first)}${modifiers} const ${name}: {${methods.join("")}\n}["${name}"];`;
}

/**
 * The compiler can name a type only through an entry point that is part of the program.
 * @param {string} bundle the declarations of one of the SDK's other entry points
 */
export function includeMainEntry(bundle) {
  const main = bundle.endsWith(".cts") ? "./index.cjs" : "./index.js";
  writeFileSync(bundle, `import "${main}";\n${readFileSync(bundle, "utf8")}`);
}

/**
 * Makes a package use the SDK's declaration of `Loose`. A module can re-export two entry points with `export *` only if a name that
 * both export is one declaration.
 * @param {string} name of a package other than the SDK @param {string} dist
 */
export function shareLoose(name, dist) {
  for (const [types, code] of [
    ["d.ts", "js"],
    ["d.cts", "cjs"],
  ]) {
    const file = join(dist, `loose.${types}`);
    if (name === "testing") {
      writeFileSync(file, 'export type { Loose } from "@conclave/client";\n');
      continue;
    }
    renameSync(file, join(dist, `own-loose.${types}`));
    const lines = [
      "// @ts-ignore The server can be installed without the SDK.",
      `export * from "../../client/dist/loose.${code}";`,
      "// @ts-ignore If both exist, the first applies.",
      `export * from "./own-loose.${code}";`,
    ];
    writeFileSync(file, `${lines.join("\n")}\n`);
  }
}

/**
 * Restores the `type` modifiers that the bundler drops from exports. Without its modifier, a class is declared as a value too.
 * @param {string} entry the source of an entry point
 * @param {string} bundle its bundled declarations
 */
export function restoreTypeExports(entry, bundle) {
  const types = exportsOf(parse(entry))
    .filter(ts.isTypeOnlyExportDeclaration)
    .map(({ name }) => name.text);
  const source = parse(bundle);
  const edits = exportsOf(source)
    .filter((each) => !ts.isTypeOnlyExportDeclaration(each) && types.includes(each.name.text))
    .map((each) => ({ start: each.getStart(), end: each.getStart(), text: "type " }));
  writeFileSync(bundle, edited(source, edits));
}

/** @param {ts.SourceFile} source */
function exportsOf({ statements }) {
  return statements
    .filter(ts.isExportDeclaration)
    .flatMap(({ exportClause }) =>
      exportClause !== undefined && ts.isNamedExports(exportClause) ? exportClause.elements : [],
    );
}

/** @param {string} file */
function parse(file) {
  return ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.Latest, true);
}

/** @param {ts.SourceFile} source @param {readonly Edit[]} edits in the order of the text */
function edited(source, edits) {
  return edits.reduceRight(
    (whole, { start, end, text }) => whole.slice(0, start) + text + whole.slice(end),
    source.text,
  );
}
