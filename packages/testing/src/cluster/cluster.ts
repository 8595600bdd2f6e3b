import { assert, type Prng, seededPrng, VirtualClock, withoutUndefined } from "@conclave/base";
import type { Checkable } from "@conclave/client/simulation";
import type { MemberNode } from "@conclave/server/simulation";
import { forkPrng, microtasksDone, Trace } from "./clock.ts";
import { Failpoints } from "./failpoints.ts";
import { SimulatedMember, type Surroundings } from "./member.ts";
import type { MemberSettings } from "./member-settings.ts";
import { Network, type NetworkSpeed } from "./network.ts";
import { MessageTampering } from "./peer-seam.ts";

export interface ClusterOptions extends MemberSettings {
  readonly seed: number;
  /** The number of members, from 1 to 7. */
  readonly size: number;
  readonly network: NetworkSpeed;
  /** Last lines of the trace to keep. Default 400. */
  readonly traceLinesMax?: number | undefined;
  /** Waits until all consequences of an event have run. Default: {@link microtasksDone}. */
  readonly settle?: (() => Promise<void>) | undefined;
  /** Called when a member has booted, before its node starts. */
  readonly onBooted?: ((member: SimulatedMember, node: MemberNode) => void) | undefined;
}

/** Events at one instant beyond which the run counts as a busy loop. Count. */
const INSTANT_EVENTS_MAX = 20_000;

/** Inspects the cluster after every event, and throws if an invariant is violated. */
export interface Observer {
  onEvent(cluster: Cluster): void;
}

/** A cluster of complete members in one thread: one clock, one source of randomness, one event at a time. */
export class Cluster implements Surroundings {
  readonly clock = new VirtualClock();
  readonly trace: Trace;
  readonly network: Network;
  readonly failpoints = new Failpoints();
  readonly tampering: MessageTampering;
  readonly #members: SimulatedMember[];
  readonly #founderIds: readonly bigint[];
  readonly #prng: Prng;
  readonly options: ClusterOptions;
  /** Changes when the cluster is replaced by another one. */
  clusterId = 0xc1n;
  /** Members add this to the id on their disks, so that old disks can form a new cluster. */
  clusterIdOffset = 0n;
  /** Snapshots that members received and installed, according to their logs. Count. */
  snapshotsInstalled = 0;
  readonly #clockJumps: { readonly atMs: number; readonly byMs: number }[] = [];
  /** The first failure outside an event: a rejected promise, or a member's fatal error. */
  #failure: unknown = null;

  /** The state of clients that the current event has changed. */
  readonly #changed = new Set<Checkable>();

  /** Implements `Runtime.checkAfterStep` for the clients of this cluster. */
  readonly checkAfterStep = (changed: Checkable): void => {
    this.#changed.add(changed);
  };

  constructor(options: ClusterOptions) {
    const { disk, raft, ...rest } = options;
    this.options = {
      ...withoutUndefined(rest),
      disk: withoutUndefined(disk),
      ...(raft && { raft: withoutUndefined(raft) }),
    };
    this.trace = new Trace(options.traceLinesMax ?? 400);
    const prng = seededPrng(options.seed);
    this.network = new Network({
      clock: this.clock,
      prng: forkPrng(prng),
      speed: options.network,
      onDelivery: (from, to, bytes) => {
        this.trace.addQuietly(this.clock.nowMs(), from.charCodeAt(1), to.charCodeAt(1), bytes);
      },
    });
    const ids = Array.from({ length: options.size }, (_, at) => BigInt(at + 1));
    this.#founderIds = ids;
    this.#members = ids.map((id) => new SimulatedMember(this, id, ids, forkPrng(prng)));
    this.tampering = new MessageTampering(forkPrng(prng));
    this.#prng = prng;
  }

  /** The founding members, then those that joined. Removed members are included. */
  get members(): readonly SimulatedMember[] {
    return this.#members;
  }

  /** Creates the process and empty disk of a member that was added to the cluster. It is not started. */
  join(id: bigint): SimulatedMember {
    assert(!this.#members.some((member) => member.id === id), "member ids must be unique");
    const knowing = this.running.find(({ node }) => node?.state.machine.members().has(id));
    const listed = [...(knowing?.node?.state.machine.members().keys() ?? [])];
    const contacts = listed.filter((other) => other !== id);
    const member = new SimulatedMember(this, id, this.#founderIds, forkPrng(this.#prng), contacts);
    this.#members.push(member);
    return member;
  }

  /** Members whose process runs and has read its disk. */
  get running(): readonly SimulatedMember[] {
    return this.members.filter(({ node }) => node !== null);
  }

  onBooted(member: SimulatedMember, node: MemberNode): void {
    this.options.onBooted?.(member, node);
  }

  note(text: string): void {
    this.trace.add(this.clock.nowMs(), text);
  }

  fail(error: unknown): void {
    this.#failure ??= error;
  }

  onClockJump(byMs: number): void {
    this.#clockJumps.push({ atMs: this.clock.nowMs(), byMs });
  }

  /** The most time that can have passed on any member's clock between two times of the shared clock. Milliseconds. */
  fastestClockMs(fromMs: number, toMs: number): number {
    const rate = Math.max(...this.members.map(({ clockRate }) => clockRate));
    const jumps = this.#clockJumps.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
    return (toMs - fromMs) * rate + jumps.reduce((sum, { byMs }) => sum + byMs, 0);
  }

  /**
   * Advances time until `untilMs`, or until `isDone`, which is checked after every event. All promises settle between two events, so the
   * clock alone determines the order.
   */
  async run(
    untilMs: number,
    observer: Observer,
    isDone: () => boolean = () => false,
  ): Promise<boolean> {
    const { settle = microtasksDone } = this.options;
    // Leave any `nextTick` callback first: within one, our tick would run before the microtasks.
    await null;
    await settle();
    let instantMs = -1;
    let atInstant = 0;
    while (!isDone() && this.clock.fireNext(untilMs)) {
      atInstant = this.clock.nowMs() === instantMs ? atInstant + 1 : 0;
      instantMs = this.clock.nowMs();
      assert(
        atInstant < INSTANT_EVENTS_MAX,
        "virtual time is not advancing: a task keeps rescheduling itself without a delay",
      );
      await settle();
      if (this.#failure !== null) throw this.#failure;
      this.#checkChanged();
      observer.onEvent(this);
    }
    return isDone();
  }

  #checkChanged(): void {
    if (this.#changed.size === 0) return;
    for (const changed of this.#changed) changed.assertInvariants();
    this.#changed.clear();
  }
}
