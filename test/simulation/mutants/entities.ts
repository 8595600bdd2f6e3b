import type { Mutant } from "./mutant.ts";

const FOLDER = "packages/client/src/fleets/shards/entities";

/** An id is open twice, or an entity is closed under its user. */
export const ENTITY_MUTANTS: readonly Mutant[] = [
  {
    id: "shard-moves-before-disposal",
    bug: "E1, K6",
    title: "A shard moves while its entities are still open",
    simulator: "cluster",
    edits: [
      {
        file: `${FOLDER}/local-entities.ts`,
        find: "await Promise.all(copies.values().map(({ closed }) => closed));",
        replace: "",
      },
    ],
  },
  {
    id: "entity-opens-while-closing",
    bug: "E1",
    title: "A call that arrives while an entity closes opens a second copy",
    simulator: "cluster",
    edits: [{ file: `${FOLDER}/entities.ts`, find: " && copy === undefined)", replace: ")" }],
  },
  {
    id: "entity-idle-while-used",
    bug: "E2",
    title: "The idle timer closes an entity that has been found again",
    simulator: "cluster",
    edits: [
      { file: `${FOLDER}/entity-copy.ts`, find: "if (this.#users > 0) return;", replace: "" },
    ],
  },
];
