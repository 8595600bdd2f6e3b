import { nextUint64, type Prng, seededPrng, systemClock } from "@conclave/base";
import { clientSettings } from "@conclave/client/simulation";
import { withAuth } from "../../../packages/client/src/etcd/transport/auth-caller.ts";
import { openChannel } from "../../../packages/client/src/etcd/transport/h2.ts";
import { beforeContinuations } from "../../../packages/client/src/host/stall-guard.ts";
import { RecordedClient, recordHold } from "../../../packages/testing/src/recorded-client.ts";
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
  const { tls, auth } = cluster.app;
  const endpoints = BEHIND_ONE_ADDRESS.includes(name)
    ? [cluster.urlOf(SERVICE)]
    : cluster.endpoints;
  // A proxy is on the client's host, and opens the TLS connections itself.
  const channel = proxyUrl ? openChannel([proxyUrl], undefined) : openChannel(endpoints, tls);
  const runtime = {
    clock,
    prng: forked(prng),
    beforeContinuations,
    onHold: (hold: Parameters<typeof recordHold>[2]) => recordHold(holds, name, hold),
  };
  const settings = clientSettings({ ...cluster.app, session: SESSION, timeout: TIMEOUT });
  const caller = auth ? withAuth(channel, auth, runtime, settings.transport, {}).caller : channel;
  return new RecordedClient(name, holds, [caller, settings, runtime, undefined]);
}

function forked(prng: Prng): Prng {
  return seededPrng(Number(nextUint64(prng) & 0xffff_ffffn));
}
