import type { Mutant } from "./mutant.ts";

/** How many mutants of whole members have their turn at a time. Count. */
const MUTANTS_A_TURN = 17;
const DAY_MS = 24 * 60 * 60 * 1000;

/**
 * The mutants of one turn. Those of consensus take a second each, and are in every turn. Of the others, each turn has
 * those that follow the last turn's, and after the last one the first again.
 */
export function partOf(mutants: readonly Mutant[], turn: number): readonly Mutant[] {
  const slow = mutants.filter(({ simulator }) => simulator === "cluster");
  const length = Math.min(MUTANTS_A_TURN, slow.length);
  const from = turn * MUTANTS_A_TURN;
  return [
    ...Array.from({ length }, (_, at) => slow[(from + at) % slow.length] as Mutant),
    ...mutants.filter(({ simulator }) => simulator === "consensus"),
  ];
}

/** Whole days since 1970. */
export function dayOf(date: Date): number {
  return Math.floor(date.getTime() / DAY_MS);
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
