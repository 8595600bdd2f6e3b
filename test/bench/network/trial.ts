import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@conclave/client";
import { type Scope, SdkProcess } from "../../support/hosts/sdk-process.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { CLIENT_PORT, ProcessCluster } from "../../support/process-cluster.ts";
import { msUntilWritable } from "../../support/writable.ts";
import { type NetworkFault, SERVICE } from "./faults.ts";

/** Two for each member behind the virtual address. */
export const CLIENTS = 6;
/** A trial is abandoned after this time without recovery. */
export const RECOVERY_MS_MAX = 20_000;
/** Longer than the default TTL, so every session has been renewed or lost by then. */
const OBSERVATION_MS = 11_000;
/** A session is renewed every few seconds, so the phase of the fault matters. */
const CLIENT_SPACING_MS = 400;

export interface Outcome {
  /** Infinity if it took longer than {@link RECOVERY_MS_MAX}. */
  readonly recoveryMs: number;
  readonly locksLost: number;
}

interface Holders {
  clients: Client[];
  /** Of the locks. */
  signals: AbortSignal[];
}

/** A cluster on separate hosts with clients that hold locks, ready for one fault. */
export interface Trial extends AsyncDisposable {
  run(): Promise<Outcome>;
}

export async function prepareTrial(
  kind: ServerKind,
  fault: NetworkFault,
  isQuick: boolean,
): Promise<Trial> {
  const options = { kind, members: 3, hasHosts: true, dataPlace: tmpdir() };
  const cluster = await ProcessCluster.start(options);
  await cluster.network.balance(SERVICE, cluster.names);
  const app = await SdkProcess.start<Holders>(cluster.network, "app");
  const urls = fault.hasOneAddress ? [`http://${SERVICE}:${CLIENT_PORT}`] : cluster.urls;
  await app.run(holdLocks, urls, CLIENTS, isQuick ? 0 : CLIENT_SPACING_MS);
  const pause = (ms: number): Promise<void> => sleep(isQuick ? 0 : ms);
  return {
    async run() {
      const leader = await cluster.leader();
      const observed = pause(OBSERVATION_MS);
      await fault.inject({ cluster, leader, follower: cluster.othersThan(leader)[0]!, pause });
      const running = cluster.members.filter((member) => member.running);
      const timesMs = await Promise.all([
        msUntilWritable(running, RECOVERY_MS_MAX),
        app.run(msUntilAllWrite, RECOVERY_MS_MAX),
      ]);
      await observed;
      const locksLost = await app.run(
        ({ state }) => state.signals.filter(({ aborted }) => aborted).length,
      );
      return { recoveryMs: Math.max(...timesMs), locksLost };
    },
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

/** Runs on the clients' host. */
async function holdLocks(
  { sdk, state, sleep }: Scope<Holders>,
  urls: string[],
  count: number,
  spacingMs: number,
): Promise<void> {
  Object.assign(state, { clients: [], signals: [] });
  for (let at = 0; at < count; at += 1) {
    const client = await sdk.connect(urls, { timeout: "30s" });
    state.clients.push(client);
    state.signals.push((await client.locks.acquire(`lock-${at}`)).signal);
    await sleep(spacingMs);
  }
}

/** Runs on the clients' host. Each client starts a write every 100 ms until one has succeeded. */
async function msUntilAllWrite(
  { state, sleep, now }: Scope<Holders>,
  limitMs: number,
): Promise<number> {
  const startMs = now();
  const timeOf = async (client: Client): Promise<number> => {
    let ms = Number.POSITIVE_INFINITY;
    const onWritten = (): void => {
      ms = Math.min(ms, now() - startMs);
    };
    while (ms > limitMs && now() - startMs < limitMs) {
      client.kv.put("written", "").then(onWritten, () => {}); // failures are expected until the recovery
      await sleep(100);
    }
    return ms;
  };
  return Math.max(...(await Promise.all(state.clients.map(timeOf))));
}
