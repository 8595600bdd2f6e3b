import { nextBelow } from "@conclave/base";
import { Lease } from "@conclave/wire";
import { pause } from "../abort.ts";
import { ConclaveError, hasCode } from "../errors.ts";
import type { Runtime } from "../runtime.ts";
import type { Transport } from "../transport/transport.ts";

/** A slower response shows that the cluster has just returned, or that it or this process is overloaded. ms */
const PROMPT_MS = 1_000;
/** The total of the ranges from which the pauses are drawn. ms */
const SPREAD_TOTAL_MS = 31_000;

/**
 * Waits for a prompt response before a session replaces one that was lost to an outage or to overload. A fleet that replaced all its
 * sessions at once would lose their successors too, so each slow response adds a random pause.
 * @throws ConclaveError UNAVAILABLE while the outage lasts; the signal's reason
 */
export async function untilResponsive(
  transport: Transport,
  { clock, prng }: Runtime,
  signal: AbortSignal,
): Promise<void> {
  let spreadMs = Math.max(PROMPT_MS, transport.fleetSpreadMs);
  for (let leftMs = SPREAD_TOTAL_MS; leftMs >= spreadMs; ) {
    const sentAtMs = clock.nowMs();
    // The leader answers this call. A refusal is a response too.
    await transport.call(Lease.LeaseTimeToLive, {}, "read", { signal }).catch((error) => {
      signal.throwIfAborted();
      if (hasCode(error, "UNAVAILABLE") || hasCode(error, "NO_LEADER")) throw error;
      if (hasCode(error, "TIMEOUT"))
        throw new ConclaveError("UNAVAILABLE", "not-applied", error.message, { cause: error });
    });
    if (clock.nowMs() - sentAtMs < PROMPT_MS) break;
    await pause(clock, nextBelow(prng, Math.ceil(spreadMs)), signal);
    leftMs -= spreadMs;
    // An interval that the members have asked for already grows with the fleet. More would leave its last clients waiting for idle members.
    spreadMs = 2 * Math.min(spreadMs, transport.fleetSpreadMs || spreadMs);
  }
  transport.isRecovering = false;
}
