/**
 * Prints the published declarations without comments, in an order that does not depend on the
 * build.
 */
import { dirname, join } from "node:path";
import ts from "typescript";
import { root } from "../../../scripts/commands.ts";

const printer = ts.createPrinter({ removeComments: true, newLine: ts.NewLineKind.LineFeed });

/** The bundler adds a suffix to a name that two modules declare. */
const SUFFIX = /(?<=\w)\$\w+/g;

/**
 * Lists the exports of each entry point, and then every declaration that they refer to.
 * @param entries the declaration files, relative to the root, by the names that users import
 */
export function apiReportOf(entries: ReadonlyMap<string, string>): string {
  const files = [...entries.values()].map((file) => join(root, file));
  const program = ts.createProgram(files, {
    module: ts.ModuleKind.Node16,
    noLib: true,
    types: [],
  });
  const checker = program.getTypeChecker();
  const reached = new Set<ts.Node>();

  const reach = (symbol: ts.Symbol): void => {
    const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
    for (const declaration of target.declarations ?? []) {
      const statement = ts.findAncestor(
        declaration,
        ({ parent }) => parent && ts.isSourceFile(parent),
      );
      if (statement === undefined || reached.has(statement)) continue;
      if (!files.some((file) => statement.getSourceFile().fileName.startsWith(dirname(file))))
        continue;
      reached.add(statement);
      visit(statement);
    }
  };
  const visit = (node: ts.Node): void => {
    const symbol = ts.isIdentifier(node) ? checker.getSymbolAtLocation(node) : undefined;
    if (symbol !== undefined) reach(symbol);
    ts.forEachChild(node, visit);
  };

  const lists = [...entries.keys()].map((name, at) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(files[at]!)!)!;
    const exports = checker.getExportsOfModule(module).toSorted((a, b) => compare(a.name, b.name));
    for (const symbol of exports) reach(symbol);
    return [`// ${name}`, ...exports.map(exportText)].join("\n");
  });
  // The sort is stable, so overloads keep their order.
  const declarations = [...reached]
    .map((node) => ({ name: nameOf(node), text: textOf(node) }))
    .sort((a, b) => compare(a.name, b.name))
    .map(({ text }) => text);
  return `${[...lists, "// Declarations", ...new Set(declarations)].join("\n\n")}\n`;
}

const compare = (a: string, b: string): number => Number(a > b) - Number(a < b);

function exportText({ name, declarations = [] }: ts.Symbol): string {
  return `export ${declarations.some(ts.isTypeOnlyExportDeclaration) ? "type " : ""}${name}`;
}

function nameOf(statement: ts.Node): string {
  const named = ts.isVariableStatement(statement)
    ? statement.declarationList.declarations[0]!
    : statement;
  return ts
    .getNameOfDeclaration(named as ts.Declaration)!
    .getText()
    .replace(SUFFIX, "");
}

function textOf(node: ts.Node): string {
  return printer.printNode(ts.EmitHint.Unspecified, node, node.getSourceFile()).replace(SUFFIX, "");
}
