import type { Mutant } from "./mutant.ts";

const PLACEMENT = "packages/client/src/fleets/shards/placement";
const SHARDS = "test/simulation/client/shards.test.ts";

/** The planner moves shards when it should not, or leaves them where they should not stay. */
export const PLACEMENT_MUTANTS: readonly Mutant[] = [
  {
    id: "shard-limit-ignored",
    bug: "a new worker that crashes",
    title: "A worker takes running shards before it has settled",
    simulator: "cluster",
    edits: [
      {
        file: `${PLACEMENT}/trust.ts`,
        find: "if (worker.age < required) return 0;",
        replace: "if (worker.age < required) return Number.POSITIVE_INFINITY;",
      },
    ],
    heldBy: SHARDS,
  },
  {
    id: "trust-without-bound",
    bug: "a deploy after a crash",
    title: "The most trusted worker gets every shard that has no owner",
    simulator: "cluster",
    edits: [
      {
        file: `${PLACEMENT}/load.ts`,
        find: "return sizeOf(load) < load.bound ? rank : Math.max(rank, RESPONDING);",
        replace: "return rank;",
      },
    ],
    heldBy: `${PLACEMENT}/balance.test.ts`,
  },
  {
    id: "reservation-ignored",
    bug: "a restart with a rejoin delay",
    title: "The shards of a restarting worker are assigned to others",
    simulator: "cluster",
    edits: [
      {
        file: `${PLACEMENT}/reservations.ts`,
        find: "free.delete(id)",
        replace: "free.has(id)",
      },
    ],
    heldBy: SHARDS,
  },
  {
    id: "crash-loop-forgotten",
    bug: "a crash loop",
    title: "The successor of a crashed worker waits no longer than a new machine",
    simulator: "cluster",
    edits: [
      {
        file: `${PLACEMENT}/turnover.ts`,
        find: "(departure.age < AGE.steady || isReplaced(departure, workers))",
        replace: "departure.age < AGE.steady",
      },
    ],
    heldBy: "test/simulation/client/shards-availability.test.ts",
  },
  {
    id: "outage-taken-for-crash",
    bug: "Conclave 0.4.0",
    title: "Sessions that end in an outage of the cluster make new workers wait",
    simulator: "cluster",
    edits: [
      {
        file: `${PLACEMENT}/turnover.ts`,
        find: "outageSince !== undefined && age >= oldest",
        replace: "false",
      },
    ],
    heldBy: SHARDS,
  },
  {
    id: "assignment-inherited",
    bug: "a crash loop under a stable name",
    title: "A restarted worker claims its predecessor's shards before the planner withdraws them",
    simulator: "cluster",
    edits: [
      {
        file: "packages/client/src/fleets/shards/worker/serve.ts",
        find: "!isFirst || inheritsAtOnce(record)",
        replace: "true",
      },
    ],
    heldBy: SHARDS,
  },
  {
    id: "overload-ignored",
    bug: "Conclave 0.4.0",
    title: "One worker runs all shards while settled workers wait after a crash",
    simulator: "cluster",
    edits: [
      {
        file: `${PLACEMENT}/trust.ts`,
        find: "if (hasOverloadedWorker(group)) return AGE.settled;",
        replace: "",
      },
    ],
    heldBy: SHARDS,
  },
];
