import type ts from "typescript";
import type { ExampleProgram } from "./examples.ts";
import { type PublicSymbol, publicSymbolsIn } from "./public-api.ts";
import { implementedBy, typesNamedBy, usesIn } from "./uses.ts";

/**
 * Which public symbols the examples cover. A function, class, method, option or result field is covered if an example uses it. A type is also
 * covered if a covered symbol refers to it as an argument, a result or an option.
 */
export interface Coverage {
  /** Symbols that no example runs. */
  readonly notRun: readonly PublicSymbol[];
  /** The subset of `notRun` that does not appear in an example's uncalled functions either. */
  readonly notCovered: readonly PublicSymbol[];
}

export function coverageOf({ program, sources }: ExampleProgram): Coverage {
  const checker = program.getTypeChecker();
  const symbols = publicSymbolsIn(program);
  const uses = [...sources.values()].map((source) => usesIn(source, checker));
  const types = new Set(symbols.filter(isType).flatMap(({ declarations }) => declarations));
  const reachedFrom = (used: Iterable<ts.Declaration>) => reached(used, types, checker);

  const run = reachedFrom(uses.flatMap((each) => [...each.run]));
  const read = reachedFrom(uses.flatMap((each) => [...each.uncalled]));
  const isAmong = (shown: ReadonlySet<ts.Declaration>, { declarations }: PublicSymbol) =>
    declarations.some((each) =>
      [each, ...implementedBy(each, checker)].some((at) => shown.has(at)),
    );
  const notRun = symbols.filter((symbol) => !isAmong(run, symbol));
  return { notRun, notCovered: notRun.filter((symbol) => !isAmong(read, symbol)) };
}

/** The used declarations, and all types that they refer to. */
function reached(
  used: Iterable<ts.Declaration>,
  types: ReadonlySet<ts.Declaration>,
  checker: ts.TypeChecker,
): ReadonlySet<ts.Declaration> {
  const shown = new Set(used);
  // Iterating over a Set also visits the elements added during the iteration.
  for (const declaration of shown) {
    for (const type of typesNamedBy(declaration, checker)) if (types.has(type)) shown.add(type);
  }
  return shown;
}

function isType({ kind }: PublicSymbol): boolean {
  return kind === "interface" || kind === "type" || kind === "class";
}
