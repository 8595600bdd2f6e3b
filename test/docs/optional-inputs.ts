/** Finds the optional properties of the public API, and whether programs pass or receive them. */
import { relative } from "node:path";
import ts from "typescript";
import { root } from "./public-api.ts";

type Direction = "input" | "output";

export interface OptionalProperty {
  /** The export and the properties that lead to it: `connect.tls.caFile`. */
  readonly path: string;
  readonly direction: Direction;
  /** Whether it may be `undefined` under `exactOptionalPropertyTypes`. */
  readonly allowsUndefined: boolean;
}

/** The transports and the simulated cluster expose internal objects, which are declared elsewhere. */
const OWN_FILE =
  /^(packages\/(client\/src|testing\/src|server\/src\/(config\/options|lifecycle\/server)\.ts)|test\/docs)/;

const isOwn = (declaration: ts.Declaration | undefined): boolean =>
  declaration !== undefined && OWN_FILE.test(relative(root, declaration.getSourceFile().fileName));

function isHidden(declaration: ts.Declaration | undefined): boolean {
  if (declaration === undefined) return false;
  const name = ts.getNameOfDeclaration(declaration);
  if (name !== undefined && ts.isPrivateIdentifier(name)) return true;
  return ts.getJSDocTags(declaration).some(({ tagName }) => tagName.text === "internal");
}

/** Follows the exported values of `entries` through their parameters, results and properties. */
export function optionalProperties(
  program: ts.Program,
  entries: readonly string[],
): readonly OptionalProperty[] {
  const checker = program.getTypeChecker();
  const found: OptionalProperty[] = [];
  const seen = { input: new Set<ts.Type>(), output: new Set<ts.Type>() };
  const pending: [ts.Type, Direction, string][] = [];

  function visit(type: ts.Type | undefined, direction: Direction, path: string): void {
    if (type === undefined || seen[direction].has(type)) return;
    seen[direction].add(type);
    pending.push([type, direction, path]);
  }

  function visitParts(type: ts.Type, direction: Direction, path: string): void {
    const visitAll = (types: readonly (ts.Type | undefined)[]) => {
      for (const each of types) visit(each, direction, path);
    };
    if (type.isUnionOrIntersection()) visitAll(type.types);
    else if (type.flags & ts.TypeFlags.TypeParameter) visitAll([type.getConstraint()]);
    if (!(type.flags & ts.TypeFlags.Object)) return;
    const { objectFlags, target = type } = type as ts.TypeReference;
    if (objectFlags & ts.ObjectFlags.Reference && target !== type) {
      // The members of a generic type can instantiate it without end.
      visitAll([target, ...checker.getTypeArguments(type as ts.TypeReference)]);
    } else if (objectFlags & ts.ObjectFlags.Class && direction === "input") {
      visit(type, "output", path); // Programs pass the instances that they have received.
    } else if (objectFlags & ts.ObjectFlags.Mapped || isOwn(type.symbol?.declarations?.[0])) {
      visitMembers(type, direction, path);
    }
  }

  function visitMembers(type: ts.Type, direction: Direction, path: string): void {
    const opposite = direction === "input" ? "output" : "input";
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      if (isHidden(signature.declaration)) continue;
      for (const each of signature.parameters) visit(checker.getTypeOfSymbol(each), opposite, path);
      visit(signature.getReturnType(), direction, path);
    }
    for (const member of type.getProperties()) {
      const declaration = member.declarations?.[0];
      if (isHidden(declaration) || (declaration !== undefined && !isOwn(declaration))) continue;
      const memberType = checker.getTypeOfSymbol(member);
      const isOfClass = declaration !== undefined && ts.isClassDeclaration(declaration.parent);
      visit(memberType, isOfClass ? "output" : direction, `${path}.${member.name}`);
      if (!(member.flags & ts.SymbolFlags.Optional) || member.flags & ts.SymbolFlags.Method)
        continue;
      // The type of a missing property is another `undefined` than the declared one.
      const allowsUndefined = (memberType.isUnion() ? memberType.types : [memberType]).some(
        (each) => each === checker.getUndefinedType() || each === checker.getUnknownType(),
      );
      found.push({ path: `${path}.${member.name}`, direction, allowsUndefined });
    }
  }

  for (const entry of entries) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(entry)!)!;
    for (const exported of checker.getExportsOfModule(module)) {
      visit(checker.getTypeOfSymbol(exported), "output", exported.name);
    }
  }
  // Iterating over an array also visits the elements added during the iteration.
  for (const next of pending) visitParts(...next);
  return found;
}
