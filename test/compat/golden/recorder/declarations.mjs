// @ts-check
/** Records a release's type declarations, and generates the program that compares them with the current ones. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";

const { factory } = ts;

/**
 * The public entry points, by recorded file name. The simulation entry points are not covered by semver.
 * isShallow: the entry point exposes server internals, so only its exported names are compared.
 * @type {Record<string, { module: string, file: string, isShallow?: boolean }>}
 */
const ENTRIES = {
  client: { module: "@conclave/client", file: "client/dist/index.d.ts" },
  fencing: { module: "@conclave/client/fencing", file: "client/dist/fencing.d.ts" },
  grpc_js: { module: "@conclave/client/grpc-js", file: "client/dist/grpc-js.d.ts" },
  shutdown: { module: "@conclave/client/shutdown", file: "client/dist/shutdown.d.ts" },
  web_locks: { module: "@conclave/client/web-locks", file: "client/dist/web-locks.d.ts" },
  node_cron: { module: "@conclave/client/node-cron", file: "client/dist/node-cron.d.ts" },
  rate_limit: { module: "@conclave/client/rate-limit", file: "client/dist/rate-limit.d.ts" },
  redlock: { module: "@conclave/client/redlock", file: "client/dist/redlock.d.ts" },
  opentelemetry: {
    module: "@conclave/client/opentelemetry",
    file: "client/dist/opentelemetry.d.ts",
  },
  prometheus: { module: "@conclave/client/prometheus", file: "client/dist/prometheus.d.ts" },
  nestjs: { module: "@conclave/client/nestjs", file: "client/dist/nestjs.d.ts" },
  server: { module: "@conclave/server", file: "server/dist/index.d.ts" },
  testing: { module: "@conclave/testing", file: "testing/dist/index.d.ts" },
  cluster: {
    module: "@conclave/testing/cluster",
    file: "testing/dist/cluster.d.ts",
    isShallow: true,
  },
};

const COMPARISONS = `
// If one of these checks fails, programs written for this release no longer compile. Keep the released API unchanged, and add an alternative
// to it.

/** Values that programs receive still have all their members. */
type Given<Before, Now extends Before> = [Before, Now];
/** Values that programs pass are still accepted. */
type Taken<Before extends Now, Now> = [Before, Now];
/** No name has been removed, including optional ones. */
type Named<Before extends Now, Now> = [Before, Now];
`;

/**
 * Each export keeps its released declaration, but refers to the current versions of other exports. Each is therefore compared in
 * isolation, and a type that has gained members can still be passed everywhere.
 * @param {string} checkout with its packages built
 * @param {string} target the folder of the release
 */
export function recordDeclarations(checkout, target) {
  const folder = join(target, "declarations");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const files = Object.values(ENTRIES).map(({ file }) => join(checkout, "packages", file));
  const program = ts.createProgram(files, {
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    target: ts.ScriptTarget.ES2022,
  });
  const writer = new DeclarationWriter(program.getTypeChecker());
  const compared = Object.entries(ENTRIES).map(([name, settings], at) => {
    const { module, isShallow = false } = settings;
    const source = program.getSourceFile(files[at] ?? "");
    if (source === undefined) throw new Error(`${module} is not built in ${checkout}`);
    const { text, checks } = writer.entry(name, source, isShallow);
    writeFileSync(join(folder, `${name}.d.ts`), `${imports()}\n${text}`);
    return `\n// ${module}\nexport type Of_${name} = [\n${checks.map((check) => `  ${check},\n`).join("")}];\n`;
  });
  const before = Object.keys(ENTRIES).map(
    (name) => `import type * as before_${name} from "./${name}.js";\n`,
  );
  writeFileSync(
    join(folder, "compared.ts"),
    [...before, imports(), COMPARISONS, ...compared].join(""),
  );
}

function imports() {
  const lines = Object.entries(ENTRIES).map(
    ([name, { module }]) => `import type * as ${name} from "${module}";\n`,
  );
  return lines.join("");
}

class DeclarationWriter {
  /** @type {Map<ts.Symbol, string>} public symbols, and the first entry point that exports each */
  #public = new Map();

  /** @param {ts.TypeChecker} checker */
  constructor(checker) {
    this.checker = checker;
  }

  #isShallow = false;

  /** @param {string} entry @param {ts.SourceFile} source @param {boolean} isShallow */
  entry(entry, source, isShallow) {
    this.#isShallow = isShallow;
    const module = this.checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${source.fileName} exports nothing`);
    const exported = this.checker
      .getExportsOfModule(module)
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    const checks = [];
    const own = new Set();
    let renamed = "";
    for (const { name, symbol } of exported.map((each) => ({
      name: each.name,
      symbol: this.#original(each),
    }))) {
      const before = this.#public.get(symbol);
      if (before === undefined) own.add(symbol);
      // The bundler adds a suffix to a name that two modules declare.
      if (before === undefined && symbol.name !== name)
        renamed += `export { ${symbol.name} as ${name} };\n`;
      this.#public.set(symbol, before ?? `${entry}.${name}`);
      checks.push(
        ...this.#checksOf(symbol, before ?? `before_${entry}.${name}`, `${entry}.${name}`),
      );
    }
    return { text: this.#declarationsOf(own) + renamed, checks };
  }

  /** @param {ts.Symbol} symbol */
  #original(symbol) {
    return (symbol.flags & ts.SymbolFlags.Alias) === 0
      ? symbol
      : this.checker.getAliasedSymbol(symbol);
  }

  /** @param {ts.Symbol} symbol @param {string} before @param {string} now */
  #checksOf(symbol, before, now) {
    const checks = [];
    const isError = symbol.name.endsWith("Error");
    if ((symbol.flags & ts.SymbolFlags.Value) !== 0) {
      // Users construct errors, but no other classes, so other constructors are not compared.
      const isMade = (symbol.flags & ts.SymbolFlags.Class) === 0 || isError;
      checks.push(
        isMade
          ? `Given<typeof ${before}, typeof ${now}>`
          : `Named<keyof typeof ${before}, keyof typeof ${now}>`,
      );
    }
    if ((symbol.flags & ts.SymbolFlags.Type) === 0) return checks;
    const type = this.checker.getDeclaredTypeOfSymbol(symbol);
    const isObject = (type.flags & ts.TypeFlags.Object) !== 0;
    const isTaken = !isObject || symbol.name.endsWith("Options");
    const parameters = parametersOf(symbol);
    checks.push(`${isTaken ? "Taken" : "Given"}<${before}${parameters}, ${now}${parameters}>`);
    if (isObject) checks.push(`Named<keyof ${before}${parameters}, keyof ${now}${parameters}>`);
    return checks;
  }

  /** Prints the exported symbols, and the unexported ones that they refer to. @param {Set<ts.Symbol>} exported */
  #declarationsOf(exported) {
    const needed = new Set(exported);
    const printer = ts.createPrinter({ removeComments: true });
    let text = "";
    for (const symbol of needed) {
      for (const declaration of symbol.declarations ?? []) {
        const statement = ts.isVariableDeclaration(declaration)
          ? declaration.parent.parent
          : declaration;
        const { transformed } = ts.transform(statement, [
          (context) => (node) => this.#rewrite(node, context, needed),
        ]);
        const printed = printer.printNode(
          ts.EmitHint.Unspecified,
          /** @type {ts.Node} */ (transformed[0]),
          statement.getSourceFile(),
        );
        text += `${exported.has(symbol) ? "export " : ""}${printed.replace(/^export /, "")}\n`;
      }
    }
    // Without `export {}`, everything in a declaration file is exported.
    return `${text}export {};\n`;
  }

  /**
   * @template {ts.Node} Root
   * @param {Root} root
   * @param {ts.TransformationContext} context
   * @param {Set<ts.Symbol>} needed collects the unexported symbols that are referenced
   * @returns {Root}
   */
  #rewrite(root, context, needed) {
    /** @param {ts.Node} node @returns {ts.Node | undefined} */
    const visit = (node) => {
      if (isHidden(node)) return undefined;
      if (isMethod(node)) return this.#property(node, visit);
      if (ts.isIdentifier(node) && isReference(node)) return this.#reference(node, needed);
      const declared = node.parent === root && this.checker.getSymbolAtLocation(node);
      if (declared && needed.has(declared)) return localName(declared, needed);
      return ts.visitEachChild(node, visit, context);
    };
    return /** @type {Root} */ (ts.visitEachChild(root, visit, context));
  }

  /**
   * Turns a method into a function property, because TypeScript compares method parameters bivariantly.
   * @param {Method} method
   * @param {(node: ts.Node) => ts.Node | undefined} visit
   */
  #property(method, visit) {
    const { name, parent, questionToken } = method;
    const members = ts.isObjectLiteralExpression(parent) ? [] : [...parent.members];
    const overloads = members
      .filter(isMethod)
      .filter((each) => each.name.getText() === name.getText());
    if (overloads[0] !== method) return undefined;
    const functions = overloads.map(({ typeParameters, parameters, type }) =>
      factory.createFunctionTypeNode(
        typeParameters,
        parameters,
        type ?? factory.createToken(ts.SyntaxKind.AnyKeyword),
      ),
    );
    const all =
      functions.length === 1 ? functions[0] : factory.createIntersectionTypeNode(functions);
    const type = ts.visitEachChild(/** @type {ts.TypeNode} */ (all), visit, undefined);
    return ts.isMethodDeclaration(method)
      ? factory.createPropertyDeclaration(method.modifiers, name, questionToken, type, undefined)
      : factory.createPropertySignature(undefined, name, questionToken, type);
  }

  /** @param {ts.Identifier} node @param {Set<ts.Symbol>} needed */
  #reference(node, needed) {
    const found = this.checker.getSymbolAtLocation(node);
    if (found === undefined) return node;
    const symbol = this.#original(found);
    const isBase = ts.isExpressionWithTypeArguments(node.parent);
    // Refer to a local copy of a base class, because some classes are exported only as types and cannot be extended.
    if (isBase && needed.has(symbol)) return localName(symbol, needed);
    const known = this.#public.get(symbol);
    if (known !== undefined) return factory.createIdentifier(known);
    const isImported = found.declarations?.some(ts.isImportSpecifier) ?? false;
    const declaration = symbol.declarations?.[0];
    if (declaration === undefined || ts.isTypeParameterDeclaration(declaration)) return node;
    const module = isImported ? moduleOf(found) : ".";
    if (!module.startsWith("."))
      return factory.createIdentifier(`import("${module}").${symbol.name}`);
    if (/\/dist\//.test(declaration.getSourceFile().fileName)) {
      const isPart =
        ts.isTypeReferenceNode(node.parent) && !ts.isTypeAliasDeclaration(node.parent.parent);
      if (this.#isShallow && isPart) return factory.createIdentifier("any");
      needed.add(symbol);
    }
    return localName(symbol, needed);
  }
}

/** Two modules can declare the same name, and their declarations must not merge. @param {ts.Symbol} symbol @param {Set<ts.Symbol>} needed */
function localName(symbol, needed) {
  const rank = [...needed].filter(({ name }) => name === symbol.name).indexOf(symbol);
  return factory.createIdentifier(rank > 0 ? `${symbol.name}_${rank}` : symbol.name);
}

/** @param {ts.Symbol} imported */
function moduleOf(imported) {
  const specifier = imported.declarations?.find(ts.isImportSpecifier);
  const from = specifier?.parent.parent.parent.moduleSpecifier;
  return from !== undefined && ts.isStringLiteral(from) ? from.text : ".";
}

/** Whether a name stands for a type or value that is declared elsewhere. @param {ts.Identifier} node */
function isReference({ parent }) {
  return (
    ts.isTypeReferenceNode(parent) ||
    ts.isTypeQueryNode(parent) ||
    ts.isExpressionWithTypeArguments(parent)
  );
}

/** @typedef {ts.MethodDeclaration | ts.MethodSignature} Method */
/** @param {ts.Node} node @returns {node is Method} */
const isMethod = (node) => ts.isMethodDeclaration(node) || ts.isMethodSignature(node);

/** Whether users cannot access a member. Private members would make a class incompatible with any other. @param {ts.Node} node */
function isHidden(node) {
  if (!ts.isClassElement(node) && !ts.isTypeElement(node)) return false;
  if (ts.getJSDocTags(node).some(({ tagName }) => tagName.text === "internal")) return true;
  // The build replaces the members of an opaque type with this one.
  if (node.name?.getText().startsWith("[opaque")) return true;
  if (!ts.isClassElement(node)) return false;
  if (node.name !== undefined && ts.isPrivateIdentifier(node.name)) return true;
  const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;
  if ((ts.getCombinedModifierFlags(node) & hidden) !== 0) return true;
  return ts.isConstructorDeclaration(node) && !(node.parent.name?.text.endsWith("Error") ?? false);
}

/** @param {ts.Symbol} symbol */
function parametersOf(symbol) {
  for (const declaration of symbol.declarations ?? []) {
    if (
      !ts.isClassDeclaration(declaration) &&
      !ts.isInterfaceDeclaration(declaration) &&
      !ts.isTypeAliasDeclaration(declaration)
    )
      continue;
    const needed = declaration.typeParameters?.filter((each) => each.default === undefined) ?? [];
    if (needed.length > 0) return `<${needed.map(() => "any").join(", ")}>`;
  }
  return "";
}
