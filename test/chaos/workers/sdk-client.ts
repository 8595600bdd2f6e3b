import { nextUint64, type Prng, seededPrng, systemClock } from "@conclave/base";
import { clientSettings } from "@conclave/client/simulation";
import { Channel } from "@conclave/rpc";
import { beforeContinuations } from "../../../packages/client/src/runtime/stall-guard.ts";
import { LIMITS } from "../../../packages/client/src/transport/h2.ts";
import { RecordedClient, recordHold } from "../../../packages/testing/src/recorded-client.ts";
import { CLIENT_PORT } from "../../support/process-cluster.ts";
import { SERVICE } from "../cluster.ts";
import type { RunContext } from "./worker.ts";

/** Longer than an election, but short enough that faults sometimes end a session. */
const SESSION = { ttl: "3s", margin: "1s" } as const;
const TIMEOUT = "3s";

/** A writer, a lock holder, a candidate and a watcher that know only one address. */
const BEHIND_ONE_ADDRESS = ["s2", "k2", "e2", "w2"];

/** Creates an SDK client that records its locks, terms and watches. */
export function openClient(
  name: string,
  { cluster, holds, prng }: RunContext,
  proxyUrl?: string,
): RecordedClient {
  const clock = systemClock({ keepsProcessAlive: true });
  const endpoints = BEHIND_ONE_ADDRESS.includes(name)
    ? [`${SERVICE}:${CLIENT_PORT}`]
    : cluster.endpoints;
  const channel = new Channel({ endpoints: proxyUrl ? [proxyUrl] : endpoints, limits: LIMITS });
  const runtime = {
    clock,
    prng: forked(prng),
    beforeContinuations,
    onHold: (hold: Parameters<typeof recordHold>[2]) => recordHold(holds, name, hold),
  };
  const settings = clientSettings({ session: SESSION, timeout: TIMEOUT });
  return new RecordedClient(name, holds, [channel, settings, runtime, undefined]);
}

function forked(prng: Prng): Prng {
  return seededPrng(Number(nextUint64(prng) & 0xffff_ffffn));
}
