import type { Mutant } from "./mutant.ts";

/** The default sample: all of consensus, which take a second each, and every third of the others. */
export function sampleOf(mutants: readonly Mutant[]): readonly Mutant[] {
  return [
    ...mutants.filter(({ simulator }) => simulator === "cluster").filter((_, at) => at % 3 === 0),
    ...mutants.filter(({ simulator }) => simulator === "consensus"),
  ];
}

/** @throws Error naming the id that no mutant has */
export function mutantsNamed(
  mutants: readonly Mutant[],
  ids: readonly string[],
): readonly Mutant[] {
  return ids.map((id) => {
    const mutant = mutants.find((each) => each.id === id);
    if (mutant === undefined) throw new Error(`there is no mutant ${id}`);
    return mutant;
  });
}
