import { nextBelow } from "@conclave/base";
import { Lease } from "@conclave/wire";
import { pause } from "../../support/async/abort.ts";
import { ConclaveError, hasCode } from "../../support/errors/errors.ts";
import { BACKGROUND_DELAY, isOutage } from "../../support/runtime/retry.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { Transport } from "../transport/transport.ts";

/** A slower response shows that the cluster has just returned, or that it or this process is overloaded. ms */
const PROMPT_MS = 1_000;
/**
 * The total of the ranges from which the pauses are drawn, by the reason to wait: a session could not be opened, has expired under
 * overload, or has expired in an outage. After an outage alone, slow responses may only mean a distant or slow member. ms
 */
const SPREAD_TOTAL_MS = { failure: 31_000, overload: 31_000, outage: 3_000 } as const;
type Reason = keyof typeof SPREAD_TOTAL_MS;
/** A session that is opened later than this after a failure is not part of the recovery. ms */
const SAME_OUTAGE_MS = 2 * BACKGROUND_DELAY.maxMs;
const LONG_AGO = Number.NEGATIVE_INFINITY;

/**
 * Holds back a session that replaces one that was lost to an outage or to overload, until a response is prompt. A fleet that replaced all
 * its sessions at once would lose their successors too, so each slow response adds a random pause.
 */
export class Recovery {
  readonly #transport: Transport;
  readonly #runtime: Runtime;
  /** When each reason last arose. Monotonic ms. */
  readonly #reasons = new Map<Reason, number>();
  /** When a session was last opened although responses were still slow. Monotonic ms. */
  #gaveUpAtMs = LONG_AGO;
  /** When a session last expired because its renewals were not acknowledged. Monotonic ms. */
  outageAtMs: number = LONG_AGO;

  constructor(transport: Transport, runtime: Runtime) {
    this.#transport = transport;
    this.#runtime = runtime;
  }

  onExpired(): void {
    const nowMs = this.#runtime.clock.nowMs();
    const { fleetSpreadMs, members } = this.#transport;
    const isOverloaded = fleetSpreadMs > 0 || nowMs < this.#gaveUpAtMs + SPREAD_TOTAL_MS.overload;
    if (isOverloaded || members?.table.reachability === "disconnected")
      this.#reasons.set(isOverloaded ? "overload" : "outage", nowMs);
  }

  /**
   * Calls `grant`, after the wait if one is due.
   * @throws what `grant` throws; ConclaveError UNAVAILABLE, NO_LEADER or TIMEOUT while the outage lasts; the signal's reason
   */
  async pass<Result>(signal: AbortSignal, grant: () => Promise<Result>): Promise<Result> {
    const { clock } = this.#runtime;
    const startedMs = clock.nowMs();
    try {
      const reason = (["failure", "overload", "outage"] as const).find(
        (each) => startedMs - SAME_OUTAGE_MS < (this.#reasons.get(each) ?? LONG_AGO),
      );
      if (reason) await this.#untilResponsive(reason, signal);
      return await grant();
    } catch (error) {
      // A client that fails sooner is set to fail fast.
      if (hasCode(error, "UNAVAILABLE") && clock.nowMs() - startedMs >= PROMPT_MS)
        this.#reasons.set("failure", clock.nowMs());
      throw error;
    }
  }

  async #untilResponsive(reason: Reason, signal: AbortSignal): Promise<void> {
    const [transport, { clock, prng }] = [this.#transport, this.#runtime];
    let spreadMs = Math.max(PROMPT_MS, transport.fleetSpreadMs);
    // A repeated attempt waits for a connection for the client's whole timeout.
    const timeoutMs = reason === "failure" ? transport.timeoutMs : undefined;
    // The caller has asked for a lease, and gets the error that the grant would get.
    const reportedAs = Lease.LeaseGrant.path;
    const { activeClock } = transport;
    const limits = { signal, timeoutMs, activeClock, hasPriority: true, reportedAs };
    let isPrompt = false;
    for (let leftMs: number = SPREAD_TOTAL_MS[reason]; leftMs >= spreadMs;) {
      const sentAtMs = clock.nowMs();
      // The leader answers this call. A refusal is a response too.
      await transport.call(Lease.LeaseTimeToLive, {}, "read", limits).catch((cause) => {
        signal.throwIfAborted();
        if (!isOutage(cause) || cause.code === "TOO_MANY_REQUESTS") return;
        const code = reason !== "outage" && cause.code === "TIMEOUT" ? "UNAVAILABLE" : cause.code;
        throw new ConclaveError(code, "not-applied", cause.message, { cause });
      });
      isPrompt = clock.nowMs() - sentAtMs < PROMPT_MS;
      if (isPrompt) break;
      await pause(clock, nextBelow(prng, Math.ceil(spreadMs)), signal);
      leftMs -= spreadMs;
      // An interval that the members have asked for already grows with the fleet. More would leave
      // its last clients waiting for idle members.
      spreadMs = transport.fleetSpreadMs || 2 * spreadMs;
    }
    if (!isPrompt) this.#gaveUpAtMs = clock.nowMs();
    this.#reasons.clear();
  }
}
