import { type Prng, seededPrng } from "@conclave/base";
import type { Client, ConnectOptions, Duration } from "@conclave/client";
import {
  type BegunHold,
  checkOptions,
  checkSurplus,
  clientSettings,
  durationMs,
  mustCount,
  type Rules,
  rejectSurplus,
  type TimedLockChange,
} from "@conclave/client/simulation";
import { Channel, clockTurn, type Dial } from "@conclave/rpc";
import { encodeRestartEntry } from "@conclave/server/simulation";
import { FRONT_ENDPOINT, type Front, memberBehind, resolverOf } from "./cluster/front.ts";
import {
  Cluster,
  type ClusterOptions,
  type DiskCopy,
  forkPrng,
  type Network,
  type SimulatedMember,
} from "./cluster/index.ts";
import { History } from "./history.ts";
import {
  namespaceTextOf,
  RecordedClient,
  recordHold,
  SimulatedProcess,
  StoreRecorder,
} from "./recorded-client.ts";
import { TimeDriver } from "./time-driver.ts";
import { TimedLockRecorder } from "./timed-lock-recorder.ts";

// Captured now, because tests may install fake timers later.
const afterTurn = setImmediate;

/**
 * The size, seed and latencies of a simulated cluster.
 *
 * @example
 * ```ts
 * import { simulate } from "conclave/testing";
 *
 * await using sim = await simulate({
 *   members: 5,
 *   seed: 7,
 *   networkDelay: "150ms",
 *   diskDelay: "40ms",
 *   limit: "1h",
 * });
 * await sim.run(() => sim.client().kv.put("greeting", "hello"));
 * console.log(`${sim.nowMs} ms with seed ${sim.seed}`); // the same on every run
 * ```
 */
export interface SimulateOptions {
  /** The number of members, from 1 to 5. Default 3. */
  readonly members?: number | undefined;
  /** The seed for all random choices. Default: the environment variable `CONCLAVE_SEED`, then `CONCLAVE_DEFAULT_SEED`, then a random seed. */
  readonly seed?: number | undefined;
  /** The maximum network delay. Each message gets a random delay up to this value. Default 5 ms. */
  readonly networkDelay?: Duration | undefined;
  /** The maximum duration of a disk sync. Default 2 ms. */
  readonly diskDelay?: Duration | undefined;
  /** The maximum virtual time that a wait may take before it fails, excluding `sim.advance` and `sim.sleep`. Default `"10m"`. */
  readonly limit?: Duration | undefined;
}

const RULES: Rules<SimulateOptions> = {
  members: 0,
  seed: 0,
  networkDelay: 0,
  diskDelay: 0,
  limit: 0,
};

/** The target of a network fault: a client, a member's zero-based index, or `"all"` for all members. */
export type Party = Client | number | "all";

/** Options of a simulated client: those of `createClient`, except `tls`, `auth` and `transport`. */
export type SimulatedClientOptions = Omit<ConnectOptions, "tls" | "auth" | "transport">;

/**
 * A cluster and its clients, running in one thread in virtual time. Created by {@link simulate}.
 *
 * Time advances only inside {@link Simulation.run} and while a method of the simulation is awaited. It jumps to the next scheduled event as
 * soon as no promise can make progress. Inside `run`, await only simulated operations, such as client calls and `sim.sleep`: virtual time does
 * not wait for real sockets, files or timers. Code under test should wait with `client.sleep`.
 *
 * @example
 * ```ts
 * import { mutualExclusion, simulate } from "conclave/testing";
 *
 * await simulate({ members: 3, seed: 7 }, async (sim) => {
 *   const a = sim.client();
 *   const b = sim.client();
 *   const lock = await a.locks.acquire("order/42");
 *   await sim.pause(a, "30s"); // suspends the process until after its lease expires
 *   await b.locks.acquire("order/42");
 *   console.log(lock.signal.aborted, sim.nowMs);
 *   sim.history.check(mutualExclusion("order/42"));
 * });
 * ```
 */
export class Simulation implements AsyncDisposable {
  /** The seed of this run. Use it to reproduce the run. */
  readonly seed: number;
  /** The events recorded so far. */
  readonly history: History;
  readonly #cluster: Cluster;
  readonly #store: StoreRecorder;
  readonly #timedLocks: TimedLockRecorder;
  readonly #prng: Prng;
  readonly #time: TimeDriver;
  readonly #processes = new Map<Client, SimulatedProcess>();
  readonly #crashed = new Set<Client>();
  /** Clients whose responses are dropped. */
  readonly #deaf = new Set<SimulatedProcess>();
  #operator: Client | null = null;

  /** @internal */
  constructor(options: SimulateOptions) {
    checkOptions(options, RULES);
    const { members = 3, seed = drawSeed() } = options;
    const isSize = Number.isInteger(members) && members >= 1 && members <= 5;
    mustCount(isSize, "members", "an integer from 1 to 5", members);
    mustCount(Number.isSafeInteger(seed) && seed >= 0, "seed", "a non-negative integer", seed);
    this.seed = seed;
    const limitMs = durationMs(options.limit ?? "10m", "limit");
    const clusterOptions: ClusterOptions = {
      seed,
      size: members,
      disk: { syncMsMax: durationMs(options.diskDelay ?? 2, "diskDelay"), flushMsMax: 50 },
      network: { delayMsMax: durationMs(options.networkDelay ?? 5, "networkDelay") },
      heartbeatIntervalMs: 100,
      electionTimeoutMs: 1_000,
      preVote: true,
      snapshotCount: 1_000,
      keptEntriesMax: 1_000,
      settle: () => new Promise((resolve) => afterTurn(resolve)),
      onBooted: (_, node) => this.#store.follow(node),
    };
    this.#cluster = new Cluster(clusterOptions);
    this.#time = new TimeDriver(this.#cluster, limitMs, replayOf(seed));
    this.#prng = seededPrng(seed + 1);
    this.history = new History(() => this.nowMs, replayOf(seed));
    this.#store = new StoreRecorder(this.history);
    this.#timedLocks = new TimedLockRecorder(this.history);
    for (const member of this.#cluster.members) member.start();
  }

  /** The virtual time since the start, in milliseconds. */
  get nowMs(): number {
    return this.#cluster.clock.nowMs();
  }

  /** @internal A line for the message of a failure that real I/O may have caused, or nothing. */
  get realIoHint(): string {
    return this.#time.realIo.hint;
  }

  /** Creates a client in its own simulated process and machine. It connects on its first call. */
  client(options: SimulatedClientOptions = {}): Client {
    checkSurplus(arguments, 1);
    return this.#newClient(`client ${this.#processes.size + 1}`, options);
  }

  /** @internal Creates a client whose only endpoint is a load balancer, or a name with several addresses. */
  clientBehind(front: Front, options: SimulatedClientOptions = {}): Client {
    return this.#newClient(`client ${this.#processes.size + 1}`, options, front);
  }

  /** @internal Creates a client of another copy of the SDK, such as that of an earlier release. */
  clientOfType(type: typeof Client, options: SimulatedClientOptions = {}): Client {
    return this.#newClient(`client ${this.#processes.size + 1}`, options, undefined, type);
  }

  /**
   * Runs `body` while advancing virtual time.
   * @returns the result of `body`
   * @throws any error thrown by `body`; Error if it exceeds the simulation's `limit`
   */
  run<Result>(body: () => Promise<Result>): Promise<Result> {
    return rejectSurplus(arguments, 1) ?? this.#time.until(body());
  }

  /**
   * Advances virtual time, and runs all events that become due.
   * @throws RangeError for an invalid duration
   */
  advance(duration: Duration): Promise<void> {
    return rejectSurplus(arguments, 1) ?? this.sleep(duration);
  }

  /**
   * Waits in virtual time. If `client` is given, the timer runs in that client's process, and does not fire while the process is paused.
   * @throws RangeError for an invalid duration; TypeError for a client of another simulation
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 1 }, async (sim) => {
   *   const worker = sim.client();
   *   await worker.locks.request("job", async (lock) => {
   *     await sim.sleep("5s", worker); // simulates work in the worker's process
   *     lock.assert();
   *   });
   * });
   * ```
   */
  sleep(duration: Duration, client?: Client): Promise<void> {
    const refusal = rejectSurplus(arguments, 2);
    if (refusal !== null) return refusal;
    const delayMs = durationMs(duration, "duration");
    this.#time.allow(delayMs);
    const clock = client === undefined ? this.#cluster.clock : this.#processOf(client);
    return this.#time.until(new Promise((resolve) => clock.setTimer(delayMs, resolve)));
  }

  /**
   * Suspends a client's process, like SIGSTOP, a long garbage collection or a sleeping laptop. Its timers and messages are held, and all
   * delivered at once when it resumes. Without a duration, it stays suspended until {@link Simulation.resume}.
   * Overlapping pauses all end when one of them does.
   * @throws TypeError for a client of another simulation
   */
  async pause(client: Client, duration?: Duration): Promise<void> {
    checkSurplus(arguments, 2);
    const process = this.#processOf(client);
    this.history.note(`${process.name} is stopped`);
    const stop = { client: process.name, fromMs: this.nowMs, toMs: Number.POSITIVE_INFINITY };
    if (!process.isStopped) this.history.stops.push(stop);
    process.stop();
    if (duration === undefined) return;
    await this.advance(duration);
    this.resume(client);
    await this.advance(0);
  }

  /**
   * Resumes a paused client.
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 1 }, async (sim) => {
   *   const worker = sim.client();
   *   const lock = await worker.locks.acquire("job");
   *   await sim.pause(worker);
   *   await sim.advance("1m");
   *   sim.resume(worker);
   *   await sim.advance("1s");
   *   console.log(lock.signal.aborted); // true
   * });
   * ```
   */
  resume(client: Client): void {
    checkSurplus(arguments, 1);
    const process = this.#processOf(client);
    const stop = this.history.stops.findLast(({ client }) => client === process.name);
    if (!process.isStopped || stop === undefined || this.#crashed.has(client)) return;
    stop.toMs = this.nowMs;
    this.history.note(`${process.name} resumes`);
    process.goOn();
  }

  /**
   * Kills a client's process, as SIGKILL does: none of its timers or calls ever completes, and its connections close.
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 3, seed: 7 }, async (sim) => {
   *   const holder = sim.client({ session: { fastFailover: true } });
   *   await holder.locks.acquire("job");
   *   const crashedAtMs = sim.nowMs;
   *   sim.crash(holder);
   *   await sim.client().locks.acquire("job");
   *   console.log(sim.nowMs - crashedAtMs < 1_000); // true
   * });
   * ```
   */
  crash(client: Client): void {
    checkSurplus(arguments, 1);
    const process = this.#processOf(client);
    this.history.note(`${process.name} crashes`);
    const toMs = Number.POSITIVE_INFINITY;
    this.history.stops.push({ client: process.name, fromMs: this.nowMs, toMs });
    process.stop();
    this.#cluster.network.kill(process.name);
    this.#crashed.add(client);
  }

  /** For faults that this class does not offer. @internal */
  get network(): Network {
    return this.#cluster.network;
  }

  /**
   * Sets the wall clock of a client's machine, as an operator or a time server would. All clocks start at 00:00 UTC on 1 January 2026. This
   * affects schedules, but not timers, leases or locks.
   * @throws TypeError for a client of another simulation
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 1 }, async (sim) => {
   *   const client = sim.client();
   *   sim.setTime(client, new Date("2027-03-28T00:59:00Z")); // one minute before daylight saving time starts
   *   const nights: string[] = [];
   *   client.schedule("nightly", "30 2 * * *", async (run) => nights.push(run.moment.toISOString()), {
   *     timezone: "Europe/Berlin",
   *   });
   *   await sim.advance("5m");
   *   console.log(nights); // [ '2027-03-28T01:00:00.000Z' ]: 02:30 does not exist on that day
   * });
   * ```
   */
  setTime(client: Client, time: Date): void {
    checkSurplus(arguments, 2);
    const process = this.#processOf(client);
    this.history.note(`the clock of ${process.name} is set to ${time.toISOString()}`);
    process.wallMs = time.getTime();
  }

  /**
   * Blocks all traffic between two parties, in both directions, until {@link Simulation.heal}.
   * @example
   * ```ts
   * import { mutualExclusion, simulate } from "conclave/testing";
   *
   * await simulate({ members: 3, seed: 7 }, async (sim) => {
   *   const [a, b] = [sim.client(), sim.client()];
   *   const lock = await a.locks.acquire("job");
   *   sim.partition(a, "all");
   *   await b.locks.acquire("job"); // granted once a's lease has expired
   *   console.log(lock.signal.aborted); // true: a was notified first
   *   sim.heal();
   *   sim.history.check(mutualExclusion("job"));
   * });
   * ```
   */
  partition(one: Party, other: Party): void {
    checkSurplus(arguments, 2);
    this.cut(one, other);
    this.cut(other, one);
  }

  /**
   * Blocks traffic in one direction, from `from` to `to`, until {@link Simulation.heal}.
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 3, seed: 5 }, async (sim) => {
   *   const client = sim.client();
   *   const before = sim.leader ?? 0;
   *   sim.cut("all", before); // the leader can send but not receive, so it steps down
   *   await sim.advance("10s");
   *   await client.kv.put("greeting", "hello");
   *   console.log(sim.leader !== before); // true
   *   sim.heal();
   * });
   * ```
   */
  cut(from: Party, to: Party): void {
    checkSurplus(arguments, 2);
    for (const a of this.#machinesOf(from)) {
      for (const b of this.#machinesOf(to)) {
        if (a === b) continue;
        this.history.note(`cut ${a} > ${b}`);
        this.#cluster.network.cut(a, b);
      }
    }
  }

  /**
   * Drops all responses to a client. Its requests still arrive and take effect. {@link Simulation.heal} resets its connections.
   * @example
   * ```ts
   * import { ConclaveError } from "conclave/client";
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 1 }, async (sim) => {
   *   const [a, b] = [sim.client(), sim.client()];
   *   await a.kv.put("stock/42", "7");
   *   sim.dropAcks(a);
   *   const error = await a.kv.put("stock/42", "6", { timeout: "1s" }).catch((error) => error);
   *   if (error instanceof ConclaveError) console.log(error.outcome); // unknown
   *   console.log((await b.kv.get("stock/42"))?.text); // 6
   *   sim.heal();
   * });
   * ```
   */
  dropAcks(client: Client): void {
    checkSurplus(arguments, 1);
    this.cut("all", client);
    this.#deaf.add(this.#processOf(client));
  }

  /** Removes all partitions and cuts. Messages that were in flight are delivered late, except for dropped responses. */
  heal(): void {
    this.history.note("heal");
    for (const { name } of this.#deaf) this.#cluster.network.resetOf(name);
    this.#deaf.clear();
    this.#cluster.network.heal();
  }

  /**
   * Adds latency to all messages that a party sends or receives. Pass 0 to remove it.
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 3, seed: 7 }, async (sim) => {
   *   const far = sim.client();
   *   sim.delay(far, "200ms"); // a client on another continent
   *   const startMs = sim.nowMs;
   *   await far.kv.put("greeting", "hello");
   *   console.log(sim.nowMs - startMs >= 400); // true: the delay applies in both directions
   *   sim.delay(far, 0);
   * });
   * ```
   */
  delay(party: Party, by: Duration): void {
    checkSurplus(arguments, 2);
    const byMs = durationMs(by, "by");
    for (const name of this.#machinesOf(party)) this.#cluster.network.slowDown(name, byMs);
  }

  /**
   * Revokes the lease of a client's shared session on the server, as an administrator would.
   * @throws ConclaveError if no member responds
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 1 }, async (sim) => {
   *   const worker = sim.client();
   *   const lock = await worker.locks.acquire("job");
   *   await sim.expire(worker);
   *   await sim.advance("10s");
   *   console.log(lock.signal.aborted); // true
   * });
   * ```
   */
  async expire(client: Client): Promise<void> {
    checkSurplus(arguments, 1);
    const { name } = this.#processOf(client);
    const leaseId = await this.#time.until(client.session.open());
    this.history.note(`the lease of ${name} is revoked`);
    await this.#time.until(this.#asOperator().leases.revoke(leaseId));
  }

  /**
   * Compacts the history before `revision`. Default: the current revision.
   * @throws CompactedError if `revision` has already been compacted; ConclaveError if it does not exist yet (FUTURE_REVISION) or no member
   * responds
   * @example
   * ```ts
   * import { CompactedError } from "conclave/client";
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 1 }, async (sim) => {
   *   const client = sim.client();
   *   const { revision } = await client.kv.put("config", "1");
   *   await client.kv.put("config", "2");
   *   await sim.compact();
   *   const error = await client.watch("config", { from: revision }).next().catch((error) => error);
   *   console.log(error instanceof CompactedError); // true
   * });
   * ```
   */
  async compact(revision?: number): Promise<void> {
    checkSurplus(arguments, 1);
    const operator = this.#asOperator();
    const work = async () => {
      const at = revision ?? (await operator.kv.getAll({ key: "\0" })).revision;
      this.history.note(`compact at ${at}`);
      await operator.kv.compact(at);
    };
    await this.#time.until(work());
  }

  /** The index of the current leader, or `null` if there is none. */
  get leader(): number | null {
    const leaders = this.#cluster.members
      .map(({ node }, at) => ({ at, raft: node?.consensus.raft }))
      .filter(({ raft }) => raft?.role === "leader")
      .sort((a, b) => (b.raft?.term ?? 0) - (a.raft?.term ?? 0));
    return leaders[0]?.at ?? null;
  }

  /**
   * Transfers leadership to another member.
   * @throws Error if there is no leader within the simulation's `limit`
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 3, seed: 7 }, async (sim) => {
   *   const lock = await sim.client().locks.acquire("job");
   *   const before = sim.leader;
   *   await sim.changeLeader();
   *   console.log(sim.leader !== before, lock.signal.aborted); // true false: locks are not affected
   * });
   * ```
   */
  async changeLeader(): Promise<void> {
    checkSurplus(arguments, 0);
    const before = this.leader;
    if (before === null) return;
    this.history.note(`member ${before} transfers leadership`);
    await this.#time.until(this.#memberAt(before).node?.consensus.handOver() ?? Promise.resolve());
    await this.#time.until(Promise.resolve(), () => this.leader !== null);
  }

  /** Simulates a power failure of a member. Data that it has not synced is lost. */
  kill(member: number): void {
    checkSurplus(arguments, 1);
    const killed = this.#memberAt(member);
    if (!killed.isUp) return;
    this.history.note(`member ${member} is killed`);
    killed.crash();
  }

  /** @internal A member's process, disk and clock, for faults that have no method here. */
  member(at: number): SimulatedMember {
    return this.#memberAt(at);
  }

  /**
   * Restarts a killed member, and waits until the cluster has a leader.
   * @throws Error if there is no leader within the simulation's `limit`; RangeError if the member does not exist
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 3, seed: 7 }, async (sim) => {
   *   const client = sim.client();
   *   const member = sim.leader ?? 0;
   *   sim.kill(member);
   *   await client.kv.put("greeting", "hello"); // the others elect another leader
   *   await sim.restart(member);
   * });
   * ```
   */
  async restart(member: number): Promise<void> {
    checkSurplus(arguments, 1);
    const started = this.#memberAt(member);
    if (!started.isUp) {
      this.history.note(`member ${member} starts`);
      started.start();
    }
    await this.ready();
  }

  /**
   * Erases all data and restarts the cluster, so revisions start over. With `identity: "new"`, the result is a different cluster at the same
   * addresses. Otherwise it is the same cluster, as if restored from an empty backup. The recorded changes and watches are cleared from the
   * history, so check them first.
   * @throws Error if there is no leader within the simulation's `limit`
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 1 }, async (sim) => {
   *   const client = sim.client();
   *   await client.kv.put("flags/beta", "on");
   *   await using flags = await client.mirror("flags/");
   *   await sim.wipe({ identity: "new" });
   *   await sim.advance("10s");
   *   console.log(flags.size); // 0: the mirror has resynchronized
   * });
   * ```
   */
  async wipe(options: { readonly identity?: "same" | "new" | undefined } = {}): Promise<void> {
    checkSurplus(arguments, 1);
    checkOptions(options, { identity: ["same", "new"] });
    const { identity = "same" } = options;
    this.history.note("the store is wiped");
    for (const member of this.#cluster.members) {
      if (member.isUp) member.crash();
      member.disk.wipe();
    }
    if (identity === "new") this.#cluster.clusterId += 1n;
    this.#store.reset();
    for (const member of this.#cluster.members) member.start();
    await this.ready();
  }

  /** @internal Copies the current disk contents of all members, which must be running. */
  backup(): readonly DiskCopy[] {
    return this.#cluster.members.map((member) => member.copyDurably());
  }

  /**
   * @internal Goes back to a backup as `conclave snapshot restore` does: the cluster gets a new id, and skips revisions before
   * clients can reach it. Ends all partitions.
   */
  async restore(backup: readonly DiskCopy[]): Promise<void> {
    this.history.note("the cluster is restored");
    const { members } = this.#cluster;
    for (const client of this.#processes.keys()) this.partition(client, "all");
    for (const member of members) if (member.isUp) member.crash();
    this.#cluster.clusterIdOffset += 1n;
    for (const [at, member] of members.entries()) {
      member.disk.putBack(backup[at]!);
      member.start();
    }
    await this.ready();
    const revision = Number(this.#cluster.clusterIdOffset) * RESTORE_REVISIONS;
    const { consensus } = this.#memberAt(this.leader!).node!;
    consensus.proposeForwarded(encodeRestartEntry(revision), consensus.raft.term);
    const hasSkipped = () => members.every(({ node }) => node!.state.machine.revision >= revision);
    await this.#time.until(Promise.resolve(), hasSkipped);
    this.heal();
  }

  /** @internal Waits until there is a leader and every running member knows it. */
  ready(): Promise<void> {
    const isReady = () =>
      this.leader !== null &&
      this.#cluster.members.every(({ isUp, node }) => !isUp || node?.consensus.raft.leader);
    return this.#time.until(Promise.resolve(), isReady as () => boolean);
  }

  /** @internal Waits until all members serve calls, so that a test can begin with a fault. */
  formed(): Promise<void> {
    const { members } = this.#cluster;
    return this.#time.until(Promise.resolve(), () => members.every(({ isReady }) => isReady));
  }

  /** Closes every client and stops the members. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#crashed) this.#processes.delete(client);
    for (const process of this.#processes.values()) {
      if (process.isStopped) this.#cluster.network.goOn(process.name);
    }
    this.#cluster.network.heal();
    const clients = [...this.#processes.keys()];
    const closed = Promise.allSettled(clients.map((client) => client.close()));
    await this.#time.until(Promise.race([closed, this.#time.after(10_000)])).catch(() => {});
    for (const member of this.#cluster.members) if (member.isUp) member.crash();
  }

  #newClient(
    name: string,
    options: SimulatedClientOptions,
    front?: Front,
    type?: typeof Client,
  ): Client {
    const { network, clock, members, checkAfterStep } = this.#cluster;
    for (const option of ["tls", "auth", "transport"] as const) {
      if ((options as ConnectOptions)[option] === undefined) continue;
      throw new TypeError(`${option} has no effect on a simulated client; remove it`);
    }
    const process = new SimulatedProcess(name, clock, network);
    const prng = forkPrng(this.#prng);
    const endpoints = front ? [FRONT_ENDPOINT] : members.map((member) => `${member.name}:2379`);
    const atTurnEnd = clockTurn(process);
    const dialer =
      (announcesClose: boolean): Dial =>
      (target, result) => {
        const to = front
          ? (front.proxy ?? members[memberBehind(front, target)]!.name)
          : target.endpoint.split(":")[0]!;
        return network.dialer(name, name, to, `${to}/client`, announcesClose)(target, result);
      };
    const bindingNetwork = { endpoints, atTurnEnd, dial: dialer(true) };
    const channel = new Channel({
      endpoints,
      clock: process,
      atTurnEnd,
      prng: forkPrng(prng),
      dial: dialer(false),
      limits: { keepaliveTimeMs: 7_000, keepaliveTimeoutMs: 3_000 },
      ...(front ? { resolve: resolverOf(front) } : { connectTimeoutMs: 1_000 }),
    });
    const { beforeContinuations } = process;
    const settings = clientSettings(options, null, front && endpoints);
    const namespace = namespaceTextOf(settings);
    const onHold = (hold: BegunHold) => recordHold(this.history, name, hold, namespace);
    const onTimedLock = (change: TimedLockChange) =>
      this.#timedLocks.record(name, change, namespace);
    const wallMs = () => process.wallMs;
    const onOutage = (message: string) => this.history.note(`${name} warns: ${message}`);
    const hooks = { beforeContinuations, onHold, onTimedLock, onOutage, checkAfterStep };
    const runtime = {
      clock: process,
      wallMs,
      prng,
      atTurnEnd,
      bindingNetwork,
      isSimulated: true,
      ...hooks,
    };
    const parts = [channel, settings, runtime, options.signal] as const;
    const client = type ? new type(...parts) : new RecordedClient(name, this.history, [...parts]);
    this.#processes.set(client, process);
    return client;
  }

  /** The simulation's own client, for administrative actions. */
  #asOperator(): Client {
    this.#operator ??= this.#newClient("operator", {});
    return this.#operator;
  }

  #processOf(client: Client): SimulatedProcess {
    const process = this.#processes.get(client);
    if (process === undefined) throw new TypeError("client must be a client of this simulation");
    return process;
  }

  #memberAt(at: number): SimulatedMember {
    const member = this.#cluster.members[at];
    if (member === undefined)
      throw new RangeError(
        `member must be an integer from 0 to ${this.#cluster.members.length - 1}; received ${at}`,
      );
    return member;
  }

  #machinesOf(party: Party): readonly string[] {
    if (party === "all") return this.#cluster.members.map(({ name }) => name);
    if (typeof party === "number") return [this.#memberAt(party).name];
    return [this.#processOf(party).name];
  }
}

/** Revisions between two restores. */
const RESTORE_REVISIONS = 1_000_000_000;

function drawSeed(): number {
  const given = process.env.CONCLAVE_SEED ?? process.env.CONCLAVE_DEFAULT_SEED;
  if (given !== undefined) return Number(given);
  return crypto.getRandomValues(new Uint32Array(1))[0]!;
}

export function replayOf(seed: number): string {
  return `seed ${seed}: run the test again with CONCLAVE_SEED=${seed}, or simulate({ seed: ${seed} })`;
}
