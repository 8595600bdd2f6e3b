/**
 * A sole member is a majority by itself. If it was recovered, restored or started alone while its
 * peers have a majority without it, there are two clusters, and one lock can have a holder in each.
 * So at its start, it asks these peers for their members.
 */

import type { MemberId, Raft } from "@conclave/raft";
import type { ServerConfig } from "../config/options.ts";
import type { ClusterDescription } from "../peer/peer-protocol.ts";
import { DataDirectoryError } from "../storage/disk/errors.ts";
import type { KnownMember, MemberProfile } from "../storage/member-profile.ts";
import {
  type Peer,
  readPendingCheck,
  removePendingCheck,
  writePendingCheck,
} from "../storage/peers-to-check.ts";
import { type Dns, membersInDns } from "./discover-members.ts";
import { describedBy, type JoinServices } from "./join-cluster.ts";

/** A peer that answered with data. */
interface RunningPeer extends Pick<ClusterDescription, "clusterId" | "members" | "learners"> {
  readonly peer: Peer;
  readonly id: MemberId;
}

interface Services extends JoinServices {
  /** Default: the system's resolver. */
  readonly dns?: Dns;
}

type Plan =
  | { readonly kind: "none" }
  /** Its refusal is stored, because a supervisor would otherwise retry until the peers are down. */
  | { readonly kind: "recovered"; readonly path: string; readonly peers: readonly Peer[] }
  /** Its refusal is not stored, because its data may be the right one. */
  | { readonly kind: "sole"; readonly path: string; readonly peers: readonly Peer[] };

/**
 * The peers are asked before this member answers them, because it would tell a running majority
 * that they were removed; and again afterwards, so that of two members that start together, at
 * least one finds the other. Each step throws a DataDirectoryError if it finds a second cluster.
 */
export class SecondClusterCheck {
  readonly #config: ServerConfig;
  readonly #self: MemberProfile;
  readonly #services: Services;
  #plan: Plan = { kind: "none" };

  private constructor(config: ServerConfig, self: MemberProfile, services: Services) {
    this.#config = config;
    this.#self = self;
    this.#services = services;
  }

  /** Checks the first start after a recovery or a restore, for which the files need not be open. */
  static async begin(
    config: ServerConfig,
    self: MemberProfile,
    services: Services,
  ): Promise<SecondClusterCheck> {
    const check = new SecondClusterCheck(config, self, services);
    if (config.storage.kind === "memory") return check;
    const { path } = config.storage;
    const pending = await readPendingCheck(path);
    if (pending === null) return check;
    if (pending.found !== null) throw recoveredBeside(pending.found, path);
    const isPending = ({ name, peerUrls }: Peer): boolean =>
      pending.peers.some((peer) => peer.name === name && `${peer.peerUrls}` === `${peerUrls}`);
    const listed = (await check.#listedPeers()).filter((peer) => !isPending(peer));
    await check.#begin({ kind: "recovered", path, peers: [...pending.peers, ...listed] });
    return check;
  }

  /** Checks any other start of a sole member. */
  async beforeAnswering(raft: Pick<Raft, "membership" | "isRecovering">): Promise<void> {
    const { membership, isRecovering } = raft;
    const { storage } = this.#config;
    const [first, second] = [...membership.voters, ...membership.learners];
    // A sole founder that has lost its log to damage does not know of the members added since.
    const isSole = first === this.#self.memberId && second === undefined && !isRecovering;
    if (!isSole || this.#plan.kind !== "none" || storage.kind === "memory") return;
    await this.#begin({ kind: "sole", path: storage.path, peers: await this.#listedPeers() });
  }

  /** Requires: this member answers its peers. */
  async finish(): Promise<void> {
    await this.#ask();
    if (this.#plan.kind === "recovered") await removePendingCheck(this.#plan.path);
  }

  async #listedPeers(): Promise<readonly Peer[]> {
    const { discovery, initialMembers } = this.#config;
    const { clock, dns } = this.#services;
    const members =
      discovery === null
        ? initialMembers
        : await membersInDns({ ...this.#config, discovery }, clock, dns);
    const ownNames = [this.#config.name, this.#self.name];
    return members
      .filter(({ name }) => !ownNames.includes(name))
      .map(({ name, peerUrls }) => ({ name, peerUrls: peerUrls.map(({ text }) => text) }));
  }

  #begin(plan: Plan): Promise<void> {
    this.#plan = plan;
    return this.#ask();
  }

  async #ask(): Promise<void> {
    if (this.#plan.kind === "none") return;
    const { kind, path, peers } = this.#plan;
    const running = await findRunning(peers, this.#self, this.#services);
    // Their cluster may have grown since the settings were written.
    const further = await findRunning(
      furtherMembers(running, peers, this.#self),
      this.#self,
      this.#services,
    );
    const found = separateAmong(running, further, this.#self);
    if (found === null) return;
    if (kind === "sole") throw soleBeside(found, path, this.#config);
    await writePendingCheck(path, { peers, found });
    throw recoveredBeside(found, path);
  }
}

async function findRunning(
  peers: readonly Peer[],
  self: MemberProfile,
  services: JoinServices,
): Promise<RunningPeer[]> {
  const answers = peers.map(async (peer) => {
    const cluster = await describedBy(peer.peerUrls, services);
    // A peer without data lists no names.
    const named = cluster?.members.filter(({ name }) => name !== "") ?? [];
    // DNS gives only provisional names.
    const responder =
      named.find(({ name }) => name === peer.name) ??
      named.find((member) => member.id !== self.memberId && sharesUrl(member, peer));
    return cluster === null || responder === undefined
      ? []
      : [{ peer, id: responder.id, ...cluster }];
  });
  return (await Promise.all(answers)).flat();
}

/** The voters that the running peers list, and that have not been asked. */
function furtherMembers(
  running: readonly RunningPeer[],
  asked: readonly Peer[],
  self: MemberProfile,
): readonly Peer[] {
  const further = running
    .flatMap(votersOf)
    .filter((voter) => !isSelf(voter, self) && !asked.some((peer) => sharesUrl(peer, voter)));
  return [...new Map(further.map((voter) => [voter.id, voter])).values()];
}

/**
 * The first peer whose cluster does not need this member.
 * @param further running members that are not in the settings, and only count toward a majority
 */
export function separateAmong(
  running: readonly RunningPeer[],
  further: readonly RunningPeer[],
  self: MemberProfile,
): Peer | null {
  const separate = running.find((cluster) => {
    const fellows = [...running, ...further].filter(
      ({ clusterId }) => clusterId === cluster.clusterId,
    );
    const voters = votersOf(cluster);
    const present = voters.filter((voter) => fellows.some(({ id }) => id === voter.id));
    return (
      present.length > voters.length / 2 || !cluster.members.some((member) => isSelf(member, self))
    );
  });
  return separate?.peer ?? null;
}

function votersOf({ members, learners = [] }: RunningPeer): readonly KnownMember[] {
  return members.filter(({ id }) => !learners.includes(id));
}

function isSelf({ id, name }: KnownMember, self: MemberProfile): boolean {
  return id === self.memberId || name === self.name;
}

function sharesUrl(one: Peer, other: Peer): boolean {
  return one.peerUrls.some((url) => other.peerUrls.includes(url));
}

function soleBeside({ name, peerUrls }: Peer, path: string, { discovery }: ServerConfig): Error {
  const [flag, remedy] =
    discovery === null
      ? ["--initial-cluster", "list only itself in --initial-cluster"]
      : ["--discovery-srv", "remove --discovery-srv"];
  return new DataDirectoryError(
    "OTHER_CLUSTER",
    `this member's data is that of a cluster of one, but ${name} at ${peerUrls.join()}, which ${flag} lists, is running as a separate cluster, so a lock could have two holders. To run this member alone with its data, ${remedy}. To have one cluster, choose whose data to keep; move the data directories of the others away (this one is ${path}), and add them with conclave member add`,
  );
}

function recoveredBeside({ name, peerUrls }: Peer, path: string): Error {
  return new DataDirectoryError(
    "OTHER_CLUSTER",
    `this member was recovered or restored as a cluster of one, but ${name} at ${peerUrls.join()} was found running as a separate cluster, so a lock could have two holders. To continue with this data, stop that cluster and run conclave recover --data-dir ${path}. To continue with that cluster's data, move ${path} away and join it as a new member`,
  );
}
