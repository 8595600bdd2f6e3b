/** Runs one workload on one SDK, in virtual time. */
import assert from "node:assert/strict";
import { nextBelow, seededPrng } from "@conclave/base";
import type { Client, Transaction, TransactOptions } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { FIRST_KEY, NEIGHBORS, type Scene } from "./neighbors.ts";
import type { Workload } from "./workloads.ts";

const LIMIT_MS = 2_000;
const RETRIES = 10;
const LOOPS = 32;
const LOOP_CALLS = 400;
/** Arrivals end after this time, or after {@link ARRIVALS_MAX}. */
const DURATION_MS = 10_000;
const ARRIVALS_MAX = 200;
/** A read and a commit. */
const REQUESTS_MS = 6;
const LOAD_FACTORS = { half: 0.5, near: 0.85, twice: 2, loops: 0 };

export interface Figures {
  readonly commits: number;
  /** Including that of the neighbor. */
  readonly failures: number;
  /** 1 if the neighbor did not commit while the workload ran. */
  readonly starved: number;
  /** Until the last call has ended. */
  readonly durationMs: number;
  readonly p99Ms: number;
  /** Of the calls that share no key with the neighbor. */
  readonly othersP99Ms: number;
}

interface Call {
  readonly client: number;
  readonly keys: readonly string[];
  readonly bodyMs: number;
  /** Since the previous arrival. */
  readonly delayMs: number;
}

interface Ending {
  readonly call: Call;
  readonly isCommitted: boolean;
  readonly tookMs: number;
}

/** They depend only on the seed, so every SDK gets the same ones. */
function callsOf({ clients, keys, load, bodyMs }: Workload, seed: number): Call[] {
  const prng = seededPrng(seed);
  const fraction = (): number => (prng.nextUint32() + 1) / 2 ** 32;
  // A simulated member is never busy, so the capacity is that of the keys.
  const concurrency = Math.max(1, keys / 4);
  const intervalMs = (bodyMs + REQUESTS_MS) / concurrency / LOAD_FACTORS[load];
  const length = load === "loops" ? LOOP_CALLS : Math.min(ARRIVALS_MAX, DURATION_MS / intervalMs);
  return Array.from({ length }, () => {
    const from = nextBelow(prng, keys);
    const ids = keys === 1 ? [from] : [from, (from + 1 + nextBelow(prng, keys - 1)) % keys];
    return {
      client: nextBelow(prng, clients),
      keys: ids.map((id) => `k/${id}`),
      bodyMs: bodyMs * (0.8 + 0.4 * fraction()),
      delayMs: -Math.log(fraction()) * intervalMs,
    };
  });
}

function optionsOf(limit: Workload["limit"], client: Client): TransactOptions {
  if (limit === "none") return {};
  if (limit === "timeout") return { timeout: LIMIT_MS };
  if (limit === "retries") return { retry: { retries: RETRIES } };
  const cancel = new AbortController();
  client.context.runtime.clock.setTimer(LIMIT_MS, () => cancel.abort());
  return { signal: cancel.signal };
}

async function perform(
  sim: Simulation,
  client: Client,
  call: Call,
  { limit }: Workload,
): Promise<Ending> {
  const startMs = sim.nowMs;
  const body = async (tx: Transaction): Promise<void> => {
    const values = await tx.get(call.keys);
    if (call.bodyMs > 0) await client.sleep(call.bodyMs);
    for (const [at, key] of call.keys.entries()) tx.put(key, `${Number(values[at]) + 1}`);
  };
  const isCommitted = await client.transact(body, optionsOf(limit, client)).then(
    () => true,
    (error) => {
      assert.match(`${error.code}`, /^(TIMEOUT|CANCELLED|CONFLICT)$/, error);
      return false;
    },
  );
  return { call, isCommitted, tookMs: sim.nowMs - startMs };
}

/** Resolves when the last call has started. */
async function startCalls(sim: Simulation, clients: readonly Client[], workload: Workload) {
  const calls = callsOf(workload, sim.seed).values();
  const endings: Promise<Ending>[] = [];
  if (workload.load === "loops") {
    const loop = async (_: unknown, at: number): Promise<void> => {
      for (const call of calls) {
        endings.push(perform(sim, clients[at % clients.length]!, call, workload));
        await endings.at(-1);
      }
    };
    await Promise.race(Array.from({ length: LOOPS }, loop));
    return endings;
  }
  for (const call of calls) {
    await sim.sleep(call.delayMs);
    endings.push(perform(sim, clients[call.client]!, call, workload));
  }
  return endings;
}

function p99Of(endings: readonly Ending[]): number {
  const timesMs = endings.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
  return Math.round(timesMs[Math.floor(timesMs.length * 0.99)] ?? 0);
}

export function runWorkload(type: typeof Client, workload: Workload, seed: number) {
  return simulate({ members: 1, seed, networkDelay: 2 }, async (sim): Promise<Figures> => {
    const clients = Array.from({ length: workload.clients }, () => sim.clientOfType(type));
    await Promise.all(clients.map((client) => client.session.open()));
    const over = new AbortController();
    const outsider = sim.clientOfType(type);
    const scene: Scene = { sim, client: clients[0]!, outsider, signal: over.signal };
    const startMs = sim.nowMs;
    const neighbor = Promise.allSettled([NEIGHBORS[workload.neighbor](scene)]);
    const running = await startCalls(sim, clients, workload);
    over.abort();
    const endings = await Promise.all(running);
    const durationMs = Math.round(sim.nowMs - startMs);
    const commits = endings.filter(({ isCommitted }) => isCommitted).length;
    const starved = (await neighbor)[0].status === "rejected" ? 1 : 0;
    return {
      commits,
      failures: endings.length - commits + starved,
      starved,
      durationMs,
      p99Ms: p99Of(endings),
      othersP99Ms: p99Of(endings.filter(({ call }) => !call.keys.includes(FIRST_KEY))),
    };
  });
}
