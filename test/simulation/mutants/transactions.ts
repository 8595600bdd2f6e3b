import type { Mutant } from "./mutant.ts";

const FOLDER = "packages/client/src/recipes/transact";
const heldBy = "test/simulation/client/transact-random.test.ts";

/** One for each property of transactional memory: sums, unique numbers, progress and wake-ups. */
export const TRANSACTION_MUTANTS: readonly Mutant[] = [
  {
    id: "commit-ignores-reads",
    bug: "T1",
    title: "A transaction commits although a key that it has read has changed",
    simulator: "cluster",
    edits: [{ file: `${FOLDER}/transact.ts`, find: ", ...reads.conditions()", replace: "" }],
    heldBy,
  },
  {
    id: "additions-share-a-value",
    bug: "a lost update",
    title: "The additions of one commit all start from the stored value",
    simulator: "cluster",
    edits: [{ file: `${FOLDER}/additions.ts`, find: "(this.#total ?? stored)", replace: "stored" }],
    heldBy,
  },
  {
    id: "commit-ignores-turns",
    bug: "Conclave 0.8.0",
    title: "Short transactions starve a slow one",
    simulator: "cluster",
    edits: [
      { file: `${FOLDER}/contention/reservations.ts`, find: "keys.some(covers)", replace: "false" },
    ],
    heldBy,
  },
  {
    id: "wait-starts-now",
    bug: "a lost wake-up",
    title: "A waiting transaction misses a change between its read and its watch",
    simulator: "cluster",
    edits: [{ file: `${FOLDER}/wait.ts`, find: "earliestRevision + 1", replace: "null" }],
    heldBy,
  },
];
