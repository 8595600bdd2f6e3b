/**
 * A sole member is a majority by itself. If it was recovered, restored or started alone while its
 * peers have a majority without it, there are two clusters, and one lock can have a holder in each.
 * So at its start, it asks these peers for their members.
 */

import type { Raft } from "@conclave/raft";
import type { ServerConfig } from "../config/options.ts";
import type { ClusterDescription } from "../peer/peer-protocol.ts";
import { DataDirectoryError } from "../storage/disk/errors.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import {
  type Peer,
  readPendingCheck,
  removePendingCheck,
  writePendingCheck,
} from "../storage/peers-to-check.ts";
import { describedBy, type JoinServices } from "./join-cluster.ts";

/** A peer that answered with data. */
interface RunningPeer extends Pick<ClusterDescription, "clusterId" | "members"> {
  readonly peer: Peer;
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
  readonly #services: JoinServices;
  #plan: Plan = { kind: "none" };

  private constructor(config: ServerConfig, self: MemberProfile, services: JoinServices) {
    this.#config = config;
    this.#self = self;
    this.#services = services;
  }

  /** Checks the first start after a recovery or a restore, for which the files need not be open. */
  static async begin(
    config: ServerConfig,
    self: MemberProfile,
    services: JoinServices,
  ): Promise<SecondClusterCheck> {
    const check = new SecondClusterCheck(config, self, services);
    if (config.storage.kind === "memory") return check;
    const { path } = config.storage;
    const pending = await readPendingCheck(path);
    if (pending === null) return check;
    if (pending.found !== null) throw recoveredBeside(pending.found, path);
    const isPending = ({ name, peerUrls }: Peer): boolean =>
      pending.peers.some((peer) => peer.name === name && `${peer.peerUrls}` === `${peerUrls}`);
    const listed = check.#listedPeers.filter((peer) => !isPending(peer));
    await check.#begin({ kind: "recovered", path, peers: [...pending.peers, ...listed] });
    return check;
  }

  /** Checks any other start of a sole member. */
  async beforeAnswering({ membership, isRecovering }: Raft): Promise<void> {
    const { storage } = this.#config;
    const [first, second] = [...membership.voters, ...membership.learners];
    // A sole founder that has lost its log to damage does not know of the members added since.
    const isSole = first === this.#self.memberId && second === undefined && !isRecovering;
    if (!isSole || this.#plan.kind !== "none" || storage.kind === "memory") return;
    await this.#begin({ kind: "sole", path: storage.path, peers: this.#listedPeers });
  }

  /** Requires: this member answers its peers. */
  async finish(): Promise<void> {
    await this.#ask();
    if (this.#plan.kind === "recovered") await removePendingCheck(this.#plan.path);
  }

  get #listedPeers(): readonly Peer[] {
    const ownNames = [this.#config.name, this.#self.name];
    return this.#config.initialMembers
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
    const found = separateAmong(await findRunning(peers, this.#services), this.#self);
    if (found === null) return;
    if (kind === "sole") throw soleBeside(found, path);
    await writePendingCheck(path, { peers, found });
    throw recoveredBeside(found, path);
  }
}

async function findRunning(peers: readonly Peer[], services: JoinServices): Promise<RunningPeer[]> {
  const answers = peers.map(async (peer) => {
    const cluster = await describedBy(peer.peerUrls, services);
    // A peer without data lists no names.
    const hasData = cluster?.members.some(({ name }) => name !== "" && name === peer.name);
    return cluster !== null && hasData === true ? [{ peer, ...cluster }] : [];
  });
  return (await Promise.all(answers)).flat();
}

/** The first peer whose cluster does not need this member. */
export function separateAmong(running: readonly RunningPeer[], self: MemberProfile): Peer | null {
  const separate = running.find(({ clusterId, members }) => {
    const fellows = running.filter((other) => other.clusterId === clusterId);
    const hasMajority = new Set(fellows.map(({ peer }) => peer.name)).size > members.length / 2;
    return (
      hasMajority || !members.some(({ id, name }) => id === self.memberId || name === self.name)
    );
  });
  return separate?.peer ?? null;
}

function soleBeside({ name, peerUrls }: Peer, path: string): Error {
  return new DataDirectoryError(
    "OTHER_CLUSTER",
    `this member's data is that of a cluster of one, but ${name} at ${peerUrls.join()}, which --initial-cluster lists, is running as a separate cluster, so a lock could have two holders. To run this member alone with its data, list only itself in --initial-cluster. To have one cluster, choose whose data to keep; move the data directories of the others away (this one is ${path}), and add them with conclave member add`,
  );
}

function recoveredBeside({ name, peerUrls }: Peer, path: string): Error {
  return new DataDirectoryError(
    "OTHER_CLUSTER",
    `this member was recovered or restored as a cluster of one, but ${name} at ${peerUrls.join()} was found running as a separate cluster, so a lock could have two holders. To continue with this data, stop that cluster and run conclave recover --data-dir ${path}. To continue with that cluster's data, move ${path} away and join it as a new member`,
  );
}
