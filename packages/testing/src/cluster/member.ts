import {
  assert,
  InvariantViolation,
  isError,
  nextBelow,
  nextChance,
  nextUint64,
  type Prng,
  seededPrng,
  type VirtualClock,
} from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import { Channel, clockTurn } from "@conclave/rpc";
import {
  type AssembledMember,
  assembleMember,
  Capacity,
  DataDirectoryError,
  JoinTimeout,
  type Logger,
  type MemberHost,
  type MemberNode,
  MemberRemoved,
  PEER_BACKOFF,
  type PeerCaller,
  type RecoveredMember,
  reportingRefusals,
  type ServerConfig,
  silentLogger,
  UNLIMITED_HOST,
  WalCorruption,
} from "@conclave/server/simulation";
import { forkPrng, IncarnationClock } from "./clock.ts";
import { type DiskCopy, MemberDisk } from "./disk.ts";
import type { FailpointAction, Failpoints, Steps } from "./failpoints.ts";
import { configOf, internalLimitsOf, type MemberSettings } from "./member-settings.ts";
import type { Network } from "./network.ts";
import type { MessageTampering } from "./peer-seam.ts";
import { PeerSeam } from "./peer-seam.ts";
import { initialUserOf, simulatedSecrets } from "./users.ts";

/** The error of a member that its peers have rejected. */
const REFUSED_BY_PEER = /^a peer rejected this member .*: its data directory (is|was) /;
/** The maximum delay at a failpoint. Milliseconds. */
const DELAY_MS_MAX = 2_000;

/** What a data directory has lost: starts that its peers recorded (all peers reject it), or only acknowledged entries (the leader does). */
export type Forgotten = "starts" | "entries";

/** The part of the cluster that a member uses. */
export interface Surroundings {
  readonly options: MemberSettings;
  readonly clock: VirtualClock;
  readonly network: Network;
  readonly failpoints: Failpoints;
  readonly tampering: MessageTampering;
  readonly clusterId: bigint;
  readonly clusterIdOffset: bigint;
  snapshotsInstalled: number;
  note(text: string): void;
  fail(error: unknown): void;
  onBooted(member: SimulatedMember, node: MemberNode): void;
  onClockJump(byMs: number): void;
}

/** One member, across all its incarnations. */
export class SimulatedMember {
  readonly id: MemberId;
  readonly name: string;
  readonly disk: MemberDisk;
  /** The speed of its clock relative to the shared one. Takes effect at its next start. */
  clockRate = 1;
  /** Called when its process has ended, for any reason. */
  onDown: () => void = () => {};
  /** Called at each start, before the member talks to its peers. */
  onBoot: (node: MemberNode) => void = () => {};
  /** Whether it has ever caught up with the cluster. Until then, a founder may have no data. */
  wasReady = false;
  /**
   * The identity that it proposes for a cluster without one. Default: one that follows from the
   * cluster's id, so that a wiped cluster is the same one. Real members draw it at random.
   */
  identityId: bigint | null = null;
  /** Whether it was ever {@link recreate}d, after which its peers may reject it. */
  wasRecreated = false;
  /** Whether it stays down permanently. */
  isBroken = false;
  /** Whether it exited because it was removed from the cluster. */
  isRemoved = false;
  incarnation = 0;
  /** What it recovered from its disk at its last start. */
  recovered: RecoveredMember | null = null;
  /** Why it permanently refuses to start: its disk is damaged, or its peers rejected its data directory. Otherwise null. */
  refusal: Error | null = null;
  /** What its data directory has lost after acknowledging it, or null. If set, its peers must reject it. */
  #forgot: Forgotten | null = null;
  /** Snapshots that it received and installed, according to its log. Count. */
  snapshotsInstalled = 0;
  /** How often it found its disk damaged and restarted from the intact part. */
  repairs = 0;
  readonly #cluster: Surroundings;
  readonly #ids: readonly MemberId[];
  /** The members at the time it was added; empty for a founding member. */
  readonly #contacts: readonly MemberId[];
  readonly #prng: Prng;
  /** The generator for injected faults, so that they do not affect the member's own draws. */
  readonly #faultPrng: Prng;
  readonly #steps: Steps;
  readonly #config: ServerConfig;
  #clock: IncarnationClock | null = null;
  #assembled: AssembledMember | null = null;
  /** Valid only while it is up. */
  #phase: "starting" | "ready" | "stopping" = "starting";
  #isRotten = false;
  /** The names of the peers that have durably recorded its current start. */
  readonly #approvedBy = new Set<string>();

  constructor(
    cluster: Surroundings,
    id: MemberId,
    ids: readonly MemberId[],
    prng: Prng,
    contacts: readonly MemberId[] = [],
  ) {
    this.id = id;
    this.#contacts = contacts;
    this.name = nameOf(id);
    this.#cluster = cluster;
    this.#ids = ids;
    this.#prng = prng;
    const { disk } = cluster.options;
    this.#faultPrng = forkPrng(prng);
    this.#steps = {
      reach: (point) => this.#reach(point),
      drawDelayMs: () => nextBelow(this.#faultPrng, DELAY_MS_MAX),
    };
    this.disk = new MemberDisk(forkPrng(prng), disk, this.#steps);
    this.#config = configOf(this.name, cluster.options);
  }

  /** Whether it is a founding member. */
  get isFounder(): boolean {
    return this.#ids.includes(this.id);
  }

  get forgot(): Forgotten | null {
    return this.#forgot;
  }

  /** Null while its process is down, or is reading its disk. */
  get node(): MemberNode | null {
    return this.#assembled?.member ?? null;
  }

  get isUp(): boolean {
    return this.#clock !== null;
  }

  /** Whether it has caught up with the cluster since its start, and is not stopping. */
  get isReady(): boolean {
    return this.isUp && this.#phase === "ready";
  }

  get isPaused(): boolean {
    return this.#cluster.network.isStopped(this.name);
  }

  /** Starts the process. It serves requests once it has read its disk. */
  start(): void {
    assert(this.#clock === null, "the member is already running");
    assert(this.refusal === null, "cannot restart a member that refused to start");
    this.incarnation += 1;
    this.#cluster.note(`${this.name} starts`);
    const { clock: shared, network } = this.#cluster;
    const clock = new IncarnationClock(shared, {
      rate: this.clockRate,
      whenRunning: (callback) => network.whenRunning(this.name, callback),
    });
    this.#clock = clock;
    this.#phase = "starting";
    this.#approvedBy.clear();
    this.#boot(clock).catch((error: unknown) => this.#onFatal(clock, error));
  }

  /** Stops the process gracefully, like SIGTERM. {@link onDown} reports its exit. */
  stop(): void {
    const clock = this.#clock;
    assert(clock !== null, "the member is not running");
    if (this.#phase === "stopping") return;
    this.#phase = "stopping";
    this.#cluster.note(`${this.name} stops`);
    // A paused process handles the signal when it resumes.
    clock.setTimer(0, () => {
      this.#drainAndExit(clock).catch((error: unknown) => this.#onFatal(clock, error));
    });
  }

  /** The storage is not closed, so the next start also recovers from the log. */
  async #drainAndExit(clock: IncarnationClock): Promise<void> {
    await this.#assembled?.clientApi.drain({
      failed: new Promise(() => {}), // a failure ends a simulated process at once
      closePorts: () => this.#cluster.network.closePort(`${this.name}/client`),
    });
    if (clock.isAlive) this.kill();
  }

  /** The machine loses power. */
  crash(): void {
    this.#end("crashes");
    this.disk.crash();
    this.onDown();
  }

  /** Kills the process. Its unsynced writes survive in the machine's page cache. */
  kill(): void {
    this.#end("is killed");
    this.disk.detach();
    this.onDown();
  }

  /** Suspends the process, like SIGSTOP or a blocked event loop. Its timers and messages are all delivered when it resumes. */
  pause(ms: number): void {
    if (this.#clock === null || this.isPaused) return;
    this.#cluster.note(`${this.name} pauses for ${ms} ms`);
    const { network, clock } = this.#cluster;
    const { incarnation } = this;
    network.stop(this.name);
    if (!Number.isFinite(ms)) return;
    clock.setTimer(ms, () => {
      if (this.incarnation === incarnation && this.isPaused) network.goOn(this.name);
    });
  }

  /** Moves its clock forward. */
  jumpClock(byMs: number): void {
    this.#cluster.note(`the clock of ${this.name} jumps by ${byMs} ms`);
    this.#cluster.onClockJump(byMs);
    this.#clock?.jump(byMs);
  }

  /** Corrupts its log. Requires: the member is down. @returns whether detectable damage was done */
  rot(kind: Parameters<MemberDisk["rot"]>[0]): boolean {
    if (!this.disk.rot(kind, this.#faultPrng)) return false;
    this.#cluster.note(`the disk of ${this.name} is corrupted: ${kind}`);
    this.#isRotten = true;
    return true;
  }

  /** Corrupts its stored state. Requires: the member is down. @returns whether there was any state */
  rotState(): boolean {
    if (!this.disk.rotState(this.#faultPrng)) return false;
    this.#cluster.note(`the state of ${this.name} is corrupted`);
    this.#isRotten = true;
    return true;
  }

  /** Copies its disk. Requires: the member is down. */
  copyDisk(): DiskCopy {
    return this.disk.copy(this.#faultPrng);
  }

  /** Copies the synced data on its disk. Requires: the member is running. */
  copyDurably(): DiskCopy {
    return this.disk.durableCopy(this.#faultPrng);
  }

  /** Erases its data directory, or replaces it with a copy. Requires: the member is down. */
  forget(forgot: Forgotten, copy: DiskCopy | null): void {
    this.#cluster.note(`${this.name}: ${copy === null ? "directory lost" : "old copy restored"}`);
    this.#forgot = forgot;
    if (copy === null) this.disk.wipe();
    else this.disk.putBack(copy);
  }

  /** Erases the data directory of a founder while its peers may still accept that. Requires: the member is down. */
  recreate(): void {
    this.#cluster.note(`${this.name} is recreated`);
    this.wasRecreated = true;
    this.disk.wipe();
  }

  /** Whether a peer has confirmed that it recorded this member's current start. */
  isKnownTo(peer: SimulatedMember): boolean {
    return this.#approvedBy.has(peer.name);
  }

  #end(how: string): void {
    assert(this.#clock !== null, "the member is not running");
    this.#cluster.note(`${this.name} ${how}`);
    this.#clock.kill();
    this.#clock = null;
    this.#assembled = null;
    const { network } = this.#cluster;
    network.closePort(`${this.name}/peer`);
    network.closePort(`${this.name}/client`);
    network.kill(this.name);
    if (this.isPaused) network.goOn(this.name);
  }

  /** Handles a failpoint. A crash happens here; the caller performs the other actions. */
  #reach(point: string): FailpointAction | null {
    if (this.#clock === null) return null;
    const action = this.#cluster.failpoints.take(point);
    if (action === null) return null;
    this.#cluster.note(`${this.name} at "${point}": ${action}`);
    if (action === "crash") {
      if (nextChance(this.#faultPrng, 0.5)) this.crash();
      else this.kill();
    }
    return action;
  }

  /** Handles a member's fatal error. If an injected fault caused it, the process ends; otherwise the run fails. */
  #onFatal(clock: IncarnationClock, error: unknown): void {
    if (!clock.isAlive) return;
    const reason = isError(error) ? error.message : String(error);
    this.#cluster.note(`${this.name} fails: ${reason}`);
    if (error instanceof MemberRemoved) this.#onRemoved(clock);
    else if (error instanceof JoinTimeout) this.kill();
    else if (isError(error) && this.#isRefusal(error)) {
      this.refusal = error;
      this.kill();
    } else if (this.disk.troubles.isCauseOf(error)) this.kill();
    else this.#cluster.fail(error);
  }

  /** A member whose disk lost entries may learn of their commit before it is rejected. It then exits on an assertion, as expected. */
  #onThrown(error: unknown): boolean {
    if (this.#forgot !== "entries" || !(error instanceof InvariantViolation)) return false;
    if (!error.message.includes("this disk lost entries")) return false;
    this.#cluster.note(`${this.name} exits: ${error.message}`);
    this.refusal = error;
    this.kill();
    return true;
  }

  /** Whether an injected fault explains this refusal to start. */
  #isRefusal(error: Error): boolean {
    if (this.#forgot !== null) return REFUSED_BY_PEER.test(error.message);
    if (this.wasRecreated && REFUSED_BY_PEER.test(error.message)) return true;
    return (
      this.#isRotten && (error instanceof WalCorruption || error instanceof DataDirectoryError)
    );
  }

  #onRepair(message: string): void {
    // A repair that crashed before the state was dropped is repeated.
    assert(this.#isRotten || this.disk.isStateDamaged, "an undamaged member must not need repair");
    this.#cluster.note(`${this.name} repairs itself: ${message}`);
    this.#isRotten = false;
    this.repairs += 1;
  }

  #onSnapshotInstalled(): void {
    this.snapshotsInstalled += 1;
    this.#cluster.snapshotsInstalled += 1;
  }

  /** Ends the process of a removed member, as the server does. */
  #onRemoved(clock: IncarnationClock): void {
    if (!clock.isAlive) return;
    this.isRemoved = true;
    this.kill();
  }

  async #boot(clock: IncarnationClock): Promise<void> {
    const { options, network, clusterId } = this.#cluster;
    const onFatal = (error: Error): void => this.#onFatal(clock, error);
    const founders = this.#ids.map(knownMember);
    const members = options.repairs === true ? founders : [];
    const storage = await this.disk.mount(clock, {
      identity: { clusterId, memberId: this.id, name: this.name, members },
      clock,
      onFatal,
      onRepair: (message) => this.#onRepair(message),
    });
    const { recovered } = storage;
    // An earlier start may have repaired the disk before it crashed.
    assert(!this.#isRotten || this.disk.hasDroppedDamage, "disk damage must be detected");
    this.#isRotten = false;
    this.recovered = recovered;
    const seam = new PeerSeam({
      self: this.name,
      clock,
      steps: this.#steps,
      tampering: this.#cluster.tampering,
      stall: (ms) => this.pause(ms),
      breakWith: (peer) => network.resetLate(this.name, peer, 0),
      onThrown: (error) => this.#onThrown(error),
      onApproved: (peer) => this.#approvedBy.add(peer),
    });
    const logger = this.#logger();
    const { users } = options;
    const profile = {
      clusterId: clusterId + this.#cluster.clusterIdOffset,
      memberId: this.id,
      name: this.name,
      members: founders,
      contacts: this.#contacts.map(knownMember),
    };
    const host: MemberHost = {
      disk: { storage },
      network: {
        dial: (to, _urls, onRefused) =>
          seam.outgoing(nameOf(to), this.#channelTo(nameOf(to), clock, onRefused)),
        clientUrls: [`http://${this.name}:2379`],
        peerUrls: [peerUrlOf(this.id)],
      },
      clock,
      // Tests set the date of each client, and members with a date would outvote it.
      wallMs: null,
      defer: clockTurn(clock),
      prng: forkPrng(this.#prng),
      secrets: simulatedSecrets(clock, forkPrng(this.#prng)),
      drawIdentityId: () => this.identityId ?? nextUint64(seededPrng(Number(profile.clusterId))),
      readInitialUsers: users === undefined ? null : async () => users.map(initialUserOf),
      capacity: new Capacity(UNLIMITED_HOST, clock, logger),
      logger,
      openAuditLog: null,
      onFatal,
      onRemoved: () => this.#onRemoved(clock),
    };
    const assembled = await assembleMember(this.#config, profile, host, internalLimitsOf(options));
    if (!clock.isAlive) return;
    const { member, peerServer, clientApi, ready } = assembled;
    seam.incoming(peerServer);
    network.listen(`${this.name}/peer`, peerServer);
    network.listen(`${this.name}/client`, clientApi.server);
    this.#cluster.onBooted(this, member);
    this.onBoot(member);
    member.start();
    this.#assembled = assembled;
    await ready;
    if (!clock.isAlive || this.#phase !== "starting") return;
    this.#phase = "ready";
    this.wasReady = true;
  }

  #channelTo(peer: string, clock: IncarnationClock, onRefused: () => void): PeerCaller {
    const { network } = this.#cluster;
    return new Channel({
      endpoints: [`${peer}:2380`],
      clock,
      atTurnEnd: clockTurn(clock),
      prng: forkPrng(this.#prng),
      dial: reportingRefusals(
        network.dialer(this.name, this.name, peer, `${peer}/peer`),
        onRefused,
      ),
      connectTimeoutMs: 1_000,
      backoff: PEER_BACKOFF,
    });
  }

  /** A member's log is part of the trace, so it must be the same for the same seed. */
  #logger(): Logger {
    const write = (message: string, fields: object = {}): void => {
      const values = Object.entries(fields).map(([name, value]) => `${name}=${String(value)}`);
      if (message === "snapshot installed") this.#onSnapshotInstalled();
      this.#cluster.note(`${this.name}: ${[message, ...values].join(" ")}`);
    };
    const logger: Logger = {
      ...silentLogger,
      info: write,
      warn: write,
      error: write,
      fatal: write,
      with: () => logger,
    };
    return logger;
  }
}

function knownMember(id: MemberId) {
  return { id, name: nameOf(id), peerUrls: [peerUrlOf(id)] };
}

function peerUrlOf(id: MemberId): string {
  return `http://${nameOf(id)}:2380`;
}

function nameOf(id: MemberId): string {
  return `m${id}`;
}
