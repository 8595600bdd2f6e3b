import type { Clock } from "@conclave/base";
import type { MemberId, Raft } from "@conclave/raft";
import { rateLimited } from "../observe/rate-limited.ts";
import { type PeerMethods, registerPeerService } from "../peer/peer-service.ts";
import type { KnownBoots } from "../storage/boot-record.ts";
import type { TokenFile } from "../storage/token-file.ts";
import { Consensus, restoreRaft } from "./consensus/consensus.ts";
import { Health } from "./health/health.ts";
import { LeaseEnds } from "./leases/lease-ends.ts";
import { Leases } from "./leases/leases.ts";
import { Limits } from "./limits/limits.ts";
import type { MemberOptions } from "./member-options.ts";
import { Membership } from "./membership/membership.ts";
import { Peers } from "./peers/peers.ts";
import { SlowRequests } from "./requests/slow-requests.ts";
import { Capacity, UNLIMITED_HOST } from "./resources/capacity.ts";
import { MemberState } from "./state/state.ts";

/**
 * A running member of a cluster, without its client services. Each part depends only on the parts constructed before it, and notifies later
 * ones through listeners. Requests never block: results are delivered to waiters.
 */
export class Member {
  readonly id: MemberId;
  readonly clusterId: bigint;
  readonly clock: Clock;
  readonly capacity: Capacity;
  readonly peers: Peers;
  readonly state: MemberState;
  readonly consensus: Consensus;
  readonly leases: Leases;
  readonly leaseEnds: LeaseEnds;
  readonly health: Health;
  readonly limits: Limits;
  readonly membership: Membership;
  readonly tokenFile: TokenFile;
  readonly #heartbeatIntervalMs: number;
  readonly #onTick: ((nowMs: number) => void)[] = [];
  #isStopped = false;

  /** Loads the state. Call {@link start} to run the member. @throws MemberRemoved */
  static async create(options: MemberOptions): Promise<Member> {
    const known = await options.storage.memory.knownPeers.read();
    const member = new Member(options, await restoreRaft(options), known);
    await member.state.load();
    const { removal } = member.membership;
    if (removal !== null) throw removal;
    return member;
  }

  private constructor(options: MemberOptions, raft: Raft, known: KnownBoots) {
    const { logger, clock } = options;
    const slowRequests = new SlowRequests(logger, options.slowRequestMs ?? 100);
    const state = new MemberState(options, raft, slowRequests);
    const peers = new Peers(options, raft, state, known, rateLimited(logger, clock));
    const consensus = new Consensus(options, raft, state, peers, slowRequests);
    const leases = new Leases(options, state, consensus, peers);
    const health = new Health(options, state, consensus, peers);
    const limits = new Limits(options, state.machine, health.quota, health.index);
    const membership = new Membership(options, state, consensus, peers);
    consensus.setListeners([leases, health, limits, state, membership]);
    state.setListeners([leases, health, limits, membership]);
    this.id = options.id;
    this.clusterId = options.clusterId;
    this.clock = clock;
    this.capacity = options.capacity ?? new Capacity(UNLIMITED_HOST, clock, logger);
    this.peers = peers;
    this.state = state;
    this.consensus = consensus;
    this.leases = leases;
    this.leaseEnds = new LeaseEnds(options, consensus);
    state.machine.observeLeaseEnds((end) => this.leaseEnds.add(end));
    this.health = health;
    this.limits = limits;
    this.membership = membership;
    this.tokenFile = options.storage.memory.tokens;
    this.#heartbeatIntervalMs = options.heartbeatIntervalMs;
  }

  start(): void {
    this.peers.start();
    this.membership.start();
    this.consensus.start();
    this.state.start();
    this.#scheduleTick();
  }

  /** Stops all parts and rejects pending requests. The caller closes the storage. */
  stop(): void {
    this.#isStopped = true;
    this.consensus.stop();
    this.peers.stop();
    this.health.stop();
    this.membership.stop();
    this.state.stop();
  }

  /** Calls back at every heartbeat interval, with the monotonic time in ms. */
  onTick(callback: (nowMs: number) => void): void {
    this.#onTick.push(callback);
  }

  #scheduleTick(): void {
    this.clock.setTimer(this.#heartbeatIntervalMs, () => {
      if (this.#isStopped) return;
      this.#scheduleTick();
      const nowMs = this.clock.nowMs();
      this.leases.onTick();
      this.consensus.onTick(nowMs);
      this.health.onTick(nowMs);
      this.membership.onTick();
      for (const callback of this.#onTick) callback(nowMs);
    });
  }

  /** Registers the peer service. */
  registerPeerMethods(server: PeerMethods): void {
    registerPeerService(server, this);
  }
}
