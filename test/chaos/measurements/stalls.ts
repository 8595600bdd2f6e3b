import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@conclave/client";
import { Watch } from "@conclave/wire";
import { check } from "../../simulation/checks/violation.ts";
import { eventually } from "../../support/eventually.ts";
import type { Impairment } from "../../support/hosts/router-rules.ts";
import { tracedTransact } from "../../support/traced-transact.ts";
import { Backup } from "../backup.ts";
import { ChaosCluster } from "../cluster.ts";
import type { ChaosMember } from "../member.ts";
import { Operator } from "../membership.ts";
import { cutsOf } from "./disruption.ts";
import { DEFAULT_CLUSTER, type MeasurementOptions } from "./failover.ts";

/** Enough for each member to carry some of the streams. */
const CLIENTS = 6;
/** Rounds of each client during a fault. Together they take longer than one renewal period. */
const ROUNDS = { count: 12, pauseMs: 300 };
const BRIEF_ROUNDS = { count: 5, pauseMs: 900 };
/** Leaves room for a stalled machine. A client that stays with the bad member still times out, or loses its session. */
const BRIEF_CLIENT = { timeout: "15s", session: { ttl: "12s", margin: "1s" } } as const;
/** At the throttled rate, a snapshot of this many values takes ten minutes. */
const LARGE_VALUES = 6;
const LARGE_VALUE_BYTES = 1_000_000;
const THROTTLED_BYTES_PER_SECOND = 10_000;
/** Only detects hangs. */
const WAIT_MS = 120_000;

/** Starts a fault, and resolves with the function that ends it. */
type Impair = (cluster: ChaosCluster, member: ChaosMember) => Promise<() => Promise<void>>;

const FAULTS = {
  killed: async (_, { process }) => {
    await process.kill();
    return () => process.restart();
  },
  stopped: async (_, member) => {
    await member.stop();
    return () => member.resume();
  },
  "cut off from its peers": async (cluster, member) => {
    const cuts = cutsOf(cluster, member, "cut off");
    await cluster.network.impose(...cuts);
    return () => cluster.network.lift(...cuts);
  },
  "on a slow network": async ({ network }, { name }) => {
    await network.limitBandwidth(name, 16);
    return () => network.limitBandwidth(name, null);
  },
  "starved of CPU": async (_, member) => {
    let isOver = false;
    const starving = (async () => {
      for (; !isOver; await sleep(20)) {
        await member.stop();
        await sleep(2_000);
        await member.resume();
      }
    })();
    return () => {
      isOver = true;
      return starving;
    };
  },
  "receiving its snapshot": async (cluster, old) => {
    const operator = new Operator(cluster, old);
    await cluster.loseDirectory(old);
    await operator.remove(cluster.peerUrlOf(old.name));
    await operator.add(cluster.peerUrlOf(old.name));
    // Only its peers are throttled. Clients reach it at full speed.
    const throttles = cutsOf(cluster, old, "not receiving").map(
      (cut): Impairment => ({
        ...cut,
        kind: "throttle",
        bytesPerSecond: THROTTLED_BYTES_PER_SECOND,
      }),
    );
    await cluster.network.impose(...throttles);
    const { process } = cluster.replaceMember(old, old.name, old.process.settings.initialCluster);
    const logged = (text: string) => process.logTail(Number.POSITIVE_INFINITY).split(text).length;
    const [received, installed] = [logged("receiving a snapshot"), logged("snapshot installed")];
    process.start();
    const isReceiving = () => logged("receiving a snapshot") > received;
    await eventually(() => check(isReceiving(), () => process.logTail()), WAIT_MS);
    return () => {
      const isJoining = logged("snapshot installed") === installed;
      check(isJoining, () => "inconclusive: the snapshot arrived during the trial");
      return cluster.network.lift(...throttles);
    };
  },
} satisfies Record<string, Impair>;

interface Trial {
  readonly role: "follower" | "leader";
  readonly fault: keyof typeof FAULTS;
}

export const STALL_TRIALS: readonly Trial[] = [
  { role: "leader", fault: "stopped" },
  ...(Object.keys(FAULTS) as Trial["fault"][]).map((fault): Trial => ({ role: "follower", fault })),
];

export interface Stall extends Trial {
  /** The longest time taken by a commit, the delivery of its event, a lock cycle, adding a job, or the delivery of the job. */
  readonly longestMs: number;
  readonly lostSessions: number;
}

/** Measures how long clients with default options stall while one member of three does not work properly. */
export async function stalls(options: MeasurementOptions): Promise<readonly Stall[]> {
  await using cluster = await ChaosCluster.start({
    ...options,
    ...DEFAULT_CLUSTER,
    isStrict: false,
  });
  await requireLargeSnapshot(cluster);
  const pace = options.isBrief ? BRIEF_ROUNDS : ROUNDS;
  const found: Stall[] = [];
  for (let trial = 0; trial < options.trials; trial += 1) {
    const { role, fault } = STALL_TRIALS[trial % STALL_TRIALS.length]!;
    const clients = await Promise.all(
      Array.from({ length: CLIENTS }, () =>
        connect(cluster.endpoints, options.isBrief ? BRIEF_CLIENT : {}),
      ),
    );
    const rounds = await Promise.all(
      clients.map((client, at) => prepare(client, `${trial}-${at}`, cluster.endpoints[at], pace)),
    );
    const leader = await cluster.awaitLeader();
    const member = cluster.members.find((each) => (each === leader) === (role === "leader"))!;
    const sessions = clients.map(({ session }) => session);
    const impaired = FAULTS[fault](cluster, member);
    const [heal, ...timesMs] = await Promise.all([impaired, ...rounds.map((run) => run(impaired))]);
    const lostSessions = sessions.filter(({ state }) => state === "lost").length;
    found.push({ role, fault, longestMs: Math.max(...timesMs), lostSessions });
    await heal();
    await Promise.all(clients.map((client) => client.close()));
    await cluster.healthy(WAIT_MS);
  }
  return found;
}

/** A restored cluster has no log of its old data, so a new member must receive a snapshot. */
async function requireLargeSnapshot(cluster: ChaosCluster): Promise<void> {
  const client = await connect(cluster.endpoints);
  for (let at = 0; at < LARGE_VALUES; at += 1) {
    await client.kv.put(`large/${at}`, randomBytes(LARGE_VALUE_BYTES), { timeout: WAIT_MS });
  }
  await client.close();
  const backup = await Backup.save(cluster);
  await backup.replaceCluster([]);
}

/**
 * Opens a session, a watch and a queue worker. Watch streams take turns among the members, so the watch is on the one after `endpoint`.
 * @returns a function that works for `rounds` after the fault has started, and returns the longest step in ms
 */
async function prepare(
  client: Client,
  name: string,
  endpoint: string | undefined,
  rounds: typeof ROUNDS,
): Promise<(impaired: Promise<unknown>) => Promise<number>> {
  await client.session.open();
  for (let turn = 0; turn < CLIENTS; turn += 1) {
    const stream = client.context.transport.stream(Watch.Watch, { onMessage() {}, onEnd() {} });
    stream.cancel();
    if (stream.endpoint === endpoint) break;
  }
  const watch = client.watch(name);
  await watch.started();
  let jobRun = Promise.withResolvers<void>();
  const queue = client.queue(`jobs-${name}`);
  queue.work(() => jobRun.resolve());
  let longestMs = 0;
  const timed = async <Result>(step: () => Promise<Result>): Promise<Result> => {
    const sinceMs = performance.now();
    const result = await step();
    longestMs = Math.max(longestMs, Math.round(performance.now() - sinceMs));
    return result;
  };
  const round = async () => {
    // A plain put would wait for the member until its timeout, because repeating it is not safe.
    const written = await timed(() => tracedTransact(client, (tx) => tx.put(name, "x")));
    await timed(async () => {
      while ((await watch.next()).value?.revision !== written.revision);
    });
    await timed(() => client.locks.request(`lock-${name}`, () => {}));
    jobRun = Promise.withResolvers<void>();
    await timed(() => queue.add("job"));
    await timed(() => jobRun.promise);
    await sleep(rounds.pauseMs);
  };
  return async (impaired) => {
    let isImpaired = false;
    const onImpaired = () => {
      isImpaired = true;
    };
    impaired.then(onImpaired, onImpaired);
    while (!isImpaired) await round();
    for (let count = 0; count < rounds.count; count += 1) await round();
    return longestMs;
  };
}
