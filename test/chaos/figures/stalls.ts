import { setTimeout as sleep } from "node:timers/promises";
import { type Client, ConclaveError, connect } from "@conclave/client";
import { ChaosCluster, type ChaosMember } from "../cluster.ts";
import { cutsOf } from "./disruption.ts";
import { DEFAULT_CLUSTER, type FigureOptions } from "./failover.ts";

const TRIALS = [
  { role: "follower", fault: "stopped" },
  { role: "follower", fault: "cut off" },
  { role: "leader", fault: "stopped" },
] as const;

export interface Stall {
  readonly role: "follower" | "leader";
  readonly fault: "stopped" | "cut off";
  /** The longest that a put, the delivery of its event, or a lock cycle took. ms */
  readonly longestMs: number;
  readonly lostSessions: number;
}

/** Enough for each member to carry some of the streams. Count. */
const CLIENTS = 6;
/** Each client repeats its work this often during a fault, which takes longer than one renewal period. Count. */
const ROUNDS = 12;
const ROUND_PAUSE_MS = 300;

/** How long clients with default options stall while one member of three keeps its connections open but does not work. */
export async function stalls(options: FigureOptions): Promise<readonly Stall[]> {
  await using cluster = await ChaosCluster.start({ ...options, ...DEFAULT_CLUSTER });
  const found: Stall[] = [];
  for (let trial = 0; trial < options.trials; trial += 1) {
    const { role, fault } = TRIALS[trial % TRIALS.length]!;
    const clients = await Promise.all(
      Array.from({ length: CLIENTS }, () => connect(cluster.endpoints)),
    );
    const rounds = await Promise.all(
      clients.map((client, at) => prepare(client, `${trial}-${at}`, at)),
    );
    const leader = await cluster.awaitLeader();
    const member = cluster.members.find((each) => (each === leader) === (role === "leader"))!;
    const heal = await impair(cluster, member, fault);
    const longestMs = Math.max(...(await Promise.all(rounds.map((run) => run()))));
    const lostSessions = clients.filter(({ session }) => session.state === "lost").length;
    found.push({ role, fault, longestMs, lostSessions });
    await heal();
    await Promise.all(clients.map((client) => client.close()));
    await cluster.healthy();
  }
  return found;
}

/** @returns the function that ends the fault */
async function impair(
  cluster: ChaosCluster,
  member: ChaosMember,
  fault: Stall["fault"],
): Promise<() => Promise<void>> {
  if (fault === "stopped") {
    await member.stop();
    return () => member.goOn();
  }
  const cuts = cutsOf(cluster, member, fault);
  await cluster.network.impose(...cuts);
  return () => cluster.network.lift(...cuts);
}

/**
 * Opens a session and a watch. Calls go round-robin, so `skips` decides which member gets the watch.
 * @returns the function that runs the rounds, and returns the longest step in ms
 */
async function prepare(
  client: Client,
  name: string,
  skips: number,
): Promise<() => Promise<number>> {
  await client.session.open();
  for (let call = 0; call < skips; call += 1) await client.kv.get(name);
  const watch = client.watch(name);
  await watch.started();
  return async () => {
    let longestMs = 0;
    const timed = async <Result>(step: () => Promise<Result>): Promise<Result> => {
      const sinceMs = performance.now();
      const result = await step();
      longestMs = Math.max(longestMs, Math.round(performance.now() - sinceMs));
      return result;
    };
    for (let round = 0; round < ROUNDS; round += 1) {
      const written = await timed(() => client.kv.put(name, `${round}`).catch(unknownAsNull));
      await timed(async () => {
        while (written !== null && (await watch.next()).value?.revision !== written.revision);
      });
      await timed(() => client.locks.request(`lock-${name}`, () => {}));
      await sleep(ROUND_PAUSE_MS);
    }
    return longestMs;
  };
}

function unknownAsNull(error: unknown): null {
  if (error instanceof ConclaveError && error.outcome === "unknown") return null;
  throw error;
}
