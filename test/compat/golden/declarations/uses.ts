/**
 * Generates the ways in which programs use the names of a release, from its recorded declarations.
 * Each compiles with that release. Calls are in `compared.ts`, which is part of the recording.
 */
import ts from "typescript";

export type UseKind = "stand-in" | "parameters" | "implement" | "subclass" | "export";

/** One line of a program. */
export interface Use {
  readonly kind: UseKind;
  /** The entry point and the name, such as `client.Locks.acquire`. */
  readonly name: string;
  readonly code: string;
}

/** The declarations of an entry point. They refer to current types as `ENTRY.NAME`. */
export interface RecordedEntry {
  readonly entry: string;
  readonly module: string;
  readonly source: ts.SourceFile;
}

type Declaration =
  | ts.FunctionDeclaration
  | ts.ClassDeclaration
  | ts.InterfaceDeclaration
  | ts.TypeAliasDeclaration
  | ts.VariableDeclaration;

interface Export {
  readonly entry: string;
  readonly module: string;
  readonly name: string;
  /** The last one, if the name has overloads. `Parameters` takes that one too. */
  readonly node: Declaration;
}

export const PRELUDE = [
  "type Assignable<From extends To, To> = [From, To];",
  "type None<Names extends never> = Names;",
  // An opaque interface has a member that programs cannot name, so they cannot implement it.
  "type Nameable<Type> = Pick<Type, keyof Type & string>;",
  // A class that only the library can construct takes a symbol, or is exported as a type.
  "type Extensible<Class, Names> = Class extends new (first: infer First) => unknown ? ([First] extends [symbol] ? never : Names) : Class extends new (...args: never) => unknown ? Names : never;",
  "type ValueOf<Module, Name> = Name extends keyof Module ? Module[Name] : unknown;",
];

/** Requires: the program imports each entry point as `ENTRY`, and its recording as `before_ENTRY`. */
export function usesOf(entries: readonly RecordedEntry[]): Use[] {
  const exports = entries.flatMap(exportsOf);
  const inputs = inputsOf(exports);
  const types = exports.flatMap((each) => typeUsesOf(each, inputs));
  return [
    ...types.map((use, at) => ({ ...use, code: `export type Use${at} = ${use.code};` })),
    ...exports.flatMap(valueUsesOf),
  ];
}

/** A module that re-exports all entry points. It chooses among the names that were ambiguous. */
export function reExportsOf(entries: readonly RecordedEntry[]): Use[] {
  const exports = entries.flatMap(exportsOf);
  const chosen = exports.filter(
    (each) =>
      exports.find(({ name }) => name === each.name) === each &&
      exports.some(({ name, entry }) => name === each.name && entry !== each.entry),
  );
  return [
    ...entries.map(({ entry, module }) => ({ name: entry, code: `export * from "${module}";` })),
    ...chosen.map(({ entry, module, name }) => ({
      name: `${entry}.${name}`,
      code: `export type { ${name} } from "${module}";`,
    })),
  ].map((use) => ({ ...use, kind: "export" }));
}

function exportsOf({ entry, module, source }: RecordedEntry): Export[] {
  const declared = new Map<string, Declaration>();
  /** From the exported name to the declared one. */
  const names = new Map<string, string>();
  for (const statement of source.statements) {
    if (ts.isExportDeclaration(statement)) {
      for (const { name, propertyName } of (statement.exportClause as ts.NamedExports).elements) {
        names.set(name.text, (propertyName ?? name).text);
      }
    } else if (!ts.isImportDeclaration(statement)) {
      const node = ts.isVariableStatement(statement)
        ? statement.declarationList.declarations[0]!
        : (statement as Declaration);
      const name = node.name!.getText();
      declared.set(name, node);
      if (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export) names.set(name, name);
    }
  }
  return [...names].map(([name, local]) => ({ entry, module, name, node: declared.get(local)! }));
}

function typeUsesOf({ entry, name: local, node }: Export, inputs: ReadonlySet<string>): Use[] {
  const name = `${entry}.${local}`;
  if (ts.isFunctionDeclaration(node)) return functionUsesOf(name, `typeof @${name}`, node);
  if (ts.isVariableDeclaration(node)) {
    const signature = signatureOf(node.type);
    if (signature !== null) return functionUsesOf(name, `typeof @${name}`, signature);
    return membersOf(node.type).flatMap((each) => memberUsesOf(name, `(typeof @${name})`, each));
  }
  const needed = node.typeParameters?.filter((each) => each.default === undefined) ?? [];
  const type = needed.length === 0 ? `@${name}` : `@${name}<${needed.map(() => "any").join()}>`;
  const members = ts.isTypeAliasDeclaration(node) ? membersOf(node.type) : node.members;
  const uses = members.flatMap((member) =>
    memberUsesOf(name, isStatic(member) ? `(typeof @${name})` : type, member),
  );
  if (ts.isInterfaceDeclaration(node) && inputs.has(name)) {
    const code = `Assignable<${before(type)}, Nameable<${now(type)}>>`;
    uses.push({ kind: "implement", name, code });
  }
  if (ts.isClassDeclaration(node)) {
    // A subclass may have a member with any name that the released class left free.
    // The compiler ignores a base class that is recorded as an import, such as EventEmitter.
    const base = /^import\(.*/.exec(node.heritageClauses?.[0]?.types[0]?.getText() ?? "")?.[0];
    const released = `keyof ${before(type)} | keyof ${base ?? "object"}`;
    const added = `Exclude<keyof ${now(type)}, ${released}> & string`;
    const code = `None<Extensible<ValueOf<typeof ${entry}, "${local}">, ${added}>>`;
    uses.push({ kind: "subclass", name, code });
  }
  return uses;
}

/** A library that emits declarations has to be able to name the type of each function. */
function valueUsesOf({ entry, name, node }: Export): Use[] {
  const isFunction = ts.isVariableDeclaration(node)
    ? signatureOf(node.type) !== null
    : ts.isFunctionDeclaration(node);
  if (!isFunction) return [];
  const code = `export const ${entry}_${name} = { value: ${entry}.${name} };`;
  return [{ kind: "export", name: `${entry}.${name}`, code }];
}

function memberUsesOf(
  owner: string,
  type: string,
  member: ts.TypeElement | ts.ClassElement,
): Use[] {
  if (!ts.isPropertySignature(member) && !ts.isPropertyDeclaration(member)) return [];
  const signature = signatureOf(member.type);
  if (signature === null || !ts.isIdentifier(member.name)) return [];
  const { text } = member.name;
  return functionUsesOf(`${owner}.${text}`, `NonNullable<${type}["${text}"]>`, signature);
}

/** @param type has `@` in front of the entry point's name */
function functionUsesOf(name: string, type: string, signature: ts.SignatureDeclaration): Use[] {
  const [released, current] = [before(type), now(type)];
  return [
    { kind: "stand-in", name, code: `Assignable<${released}, ${current}>` },
    // A wrapper takes `Parameters`, and passes each to code that names the released type.
    ...signature.parameters.map((_, at) => ({
      kind: "parameters" as const,
      name,
      code: `Assignable<Parameters<${current}>[${at}], Parameters<${released}>[${at}]>`,
    })),
  ];
}

const before = (type: string): string => type.replace("@", "before_");
const now = (type: string): string => type.replace("@", "");

const isStatic = (member: ts.Declaration): boolean =>
  (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0;

const membersOf = (type: ts.TypeNode | undefined): readonly ts.TypeElement[] =>
  type !== undefined && ts.isTypeLiteralNode(type) ? type.members : [];

/** The last signature of a function's type. Overloads are recorded as an intersection. */
function signatureOf(type: ts.TypeNode | undefined): ts.SignatureDeclaration | null {
  if (type === undefined) return null;
  if (ts.isFunctionTypeNode(type)) return type;
  if (ts.isParenthesizedTypeNode(type)) return signatureOf(type.type);
  if (ts.isIntersectionTypeNode(type)) return signatureOf(type.types.at(-1));
  // A function that is declared with the type of a method.
  const [method] = ts.isIndexedAccessTypeNode(type) ? membersOf(type.objectType) : [];
  return method !== undefined && ts.isPropertySignature(method) ? signatureOf(method.type) : null;
}

/** The types whose values programs supply: as arguments, as options, or as results of callbacks. */
function inputsOf(exports: readonly Export[]): Set<string> {
  const nodes = new Map(exports.map(({ entry, name, node }) => [`${entry}.${name}`, node]));
  const inputs = new Set<string>();
  const visit = (node: ts.Node, isInput: boolean): void => {
    const name = ts.isTypeReferenceNode(node) ? node.typeName.getText() : "";
    const target = nodes.get(name);
    if (isInput && target !== undefined && !inputs.has(name) && !ts.isClassDeclaration(target)) {
      inputs.add(name);
      visit(target, true);
    }
    node.forEachChild((child) => visit(child, isInput !== ts.isParameter(child)));
  };
  for (const node of nodes.values()) visit(node, false);
  return inputs;
}
