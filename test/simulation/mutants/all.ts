import { ADMISSION_MUTANTS } from "./admission.ts";
import { CLIENT_MUTANTS } from "./client.ts";
import { DURABILITY_MUTANTS } from "./durability.ts";
import { ELECTION_MUTANTS } from "./elections.ts";
import { ENTITY_MUTANTS } from "./entities.ts";
import { KEY_MUTANTS } from "./keys.ts";
import { LEASE_MUTANTS } from "./leases.ts";
import { MEMBERSHIP_MUTANTS } from "./memberships.ts";
import type { Mutant } from "./mutant.ts";
import { PLACEMENT_MUTANTS } from "./placement.ts";
import { PROPOSAL_MUTANTS } from "./proposals.ts";
import { READ_MUTANTS } from "./reads.ts";
import { RECIPE_MUTANTS } from "./recipes.ts";
import { REPLICATION_MUTANTS } from "./replication.ts";
import { ROUTING_MUTANTS } from "./routing.ts";
import { SIGN_IN_MUTANTS } from "./sign-ins.ts";
import { TRANSACTION_MUTANTS } from "./transactions.ts";
import { TRANSPORT_MUTANTS } from "./transport.ts";
import { WATCH_MUTANTS } from "./watches.ts";

export const MUTANTS: readonly Mutant[] = [
  ...ELECTION_MUTANTS,
  ...REPLICATION_MUTANTS,
  ...MEMBERSHIP_MUTANTS,
  ...READ_MUTANTS,
  ...DURABILITY_MUTANTS,
  ...TRANSPORT_MUTANTS,
  ...ADMISSION_MUTANTS,
  ...PROPOSAL_MUTANTS,
  ...KEY_MUTANTS,
  ...LEASE_MUTANTS,
  ...SIGN_IN_MUTANTS,
  ...WATCH_MUTANTS,
  ...ROUTING_MUTANTS,
  ...PLACEMENT_MUTANTS,
  ...CLIENT_MUTANTS,
  ...RECIPE_MUTANTS,
  ...TRANSACTION_MUTANTS,
  ...ENTITY_MUTANTS,
];

/** Those that the simulators find. */
export const HUNTED: readonly Mutant[] = MUTANTS.filter(({ heldBy }) => heldBy === undefined);

/** Those from which `npm run mutants` takes its sample. */
export const QUICKLY_HUNTED: readonly Mutant[] = HUNTED.filter(({ isRare }) => isRare !== true);

/** Those that they have not found so far. */
export const HELD: readonly Mutant[] = MUTANTS.filter(({ heldBy }) => heldBy !== undefined);
