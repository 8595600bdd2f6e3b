import { nameRestored } from "../backup/restored-member.ts";
import type { ServerConfig, ServerOptions } from "../config/options.ts";
import { forceNewCluster } from "../offline/force-new-cluster.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import { decideStart, type StartDecision } from "./decide-start.ts";
import { gatherFacts } from "./gather-facts.ts";
import { type JoinServices, joinCluster } from "./join-cluster.ts";

/**
 * Determines which member of which cluster this is: gathers the facts, decides, and acts.
 * @param given the options of this start, without defaults
 * @throws ConfigError or DataDirectoryError if the member must not start
 */
export async function bootstrap(
  config: ServerConfig,
  given: ServerOptions,
  services: JoinServices,
): Promise<MemberProfile> {
  // These two complete an operator's change to the directory, so they come before it is read.
  if (config.storage.kind === "directory") {
    await nameRestored(config.storage.path, config, given);
    if (config.forceNewCluster) await forceNewCluster(config.storage.path, services.logger);
  }
  const settings = { ...config, isClusterNamed: given.initialCluster !== undefined };
  const facts = await gatherFacts(settings, services);
  const decision = decideStart(settings, facts);
  return act(decision, config, services);
}

async function act(
  decision: StartDecision,
  config: ServerConfig,
  services: JoinServices,
): Promise<MemberProfile> {
  const { warning } = decision;
  if (warning !== undefined) services.logger.warn(warning.message, warning.fields);
  switch (decision.action) {
    case "refuse":
      throw decision.error;
    case "join":
      return joinCluster({ ...config, initialMembers: decision.initialMembers }, services);
    // Opening the directory stores the result if there is no data, and otherwise compares its ids.
    case "found":
    case "resume":
    case "verify":
      return decision.profile;
  }
}
