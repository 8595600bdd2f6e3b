import { nextBelow } from "@conclave/base";
import { Lease } from "@conclave/wire";
import { pause } from "../abort.ts";
import { ConclaveError, hasCode } from "../errors.ts";
import { BACKGROUND_DELAY, CertificateError, isCertificateFailure, isUncertain } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import type { Transport } from "./transport.ts";

/** A step that follows a failed one within this time is treated as a retry during the same outage. */
const SAME_OUTAGE_MS = 2 * BACKGROUND_DELAY.maxMs;
/** A step that fails sooner has not polled: its client is set to fail fast. */
const POLLED_MIN_MS = 1_000;
/** The timeout of a call that only fetches the reason why there is no connection. */
const FAIL_FAST_MS = 50;
/** Members hold calls until they have a leader, and then answer a whole fleet at once. Its next steps are spread over this time, in all. */
const SPREAD_MS = { min: 1_000, total: 31_000 } as const;
/** A slower response shows that the cluster or this process is overloaded. The step then waits again, and the spread doubles. */
const OVERLOADED_MS = 1_000;

/**
 * Holds back a step that is retried throughout an outage. Each of its calls would poll for a connection by itself; the gate
 * sleeps until there is one. A disconnected client then only dials, and a fleet returns gradually.
 */
export class OutageGate {
  readonly #transport: Transport;
  readonly #runtime: Runtime;
  #failure: { readonly error: ConclaveError; readonly atMs: number } | null = null;

  constructor(transport: Transport, runtime: Runtime) {
    this.#transport = transport;
    this.#runtime = runtime;
  }

  /**
   * Runs `step`. If the previous step could not reach the cluster, or a fleet's session has expired, waits for a prompt response first.
   * @throws what `step` throws; the previous error if the outage outlasts the client's timeout; the signal's reason
   */
  async pass<Result>(signal: AbortSignal, step: () => Promise<Result>): Promise<Result> {
    const { clock } = this.#runtime;
    const startedMs = clock.nowMs();
    const isRecent = (atMs: number): boolean => startedMs < atMs + SAME_OUTAGE_MS;
    const previous = this.#failure && isRecent(this.#failure.atMs) ? this.#failure.error : null;
    const { fleetSpreadMs, sessionExpiredAtMs } = this.#transport;
    this.#failure = null;
    try {
      // A fleet that lost its sessions to overload would lose their successors too, if it replaced them all at once.
      if (previous !== null || (fleetSpreadMs > 0 && isRecent(sessionExpiredAtMs)))
        await this.#untilResponsive(previous, signal);
      return await step();
    } catch (error) {
      const atMs = clock.nowMs();
      const hasPolled = atMs - startedMs >= POLLED_MIN_MS;
      if (hasPolled && hasCode(error, "UNAVAILABLE")) this.#failure = { error, atMs };
      throw error;
    }
  }

  /** @param previous null if no step has failed; a prompt response then ends the wait at once */
  async #untilResponsive(previous: ConclaveError | null, signal: AbortSignal): Promise<void> {
    const { clock, prng } = this.#runtime;
    let lateFromMs = previous === null ? clock.nowMs() + OVERLOADED_MS : Number.NEGATIVE_INFINITY;
    const { fleetSpreadMs } = this.#transport;
    // An interval that the members have asked for already grows with the fleet. More would leave its last clients waiting for idle members.
    const spreadMsMax = 2 * fleetSpreadMs || SPREAD_MS.total;
    let spreadMs = Math.max(SPREAD_MS.min, fleetSpreadMs);
    for (let leftMs = SPREAD_MS.total; leftMs >= spreadMs; ) {
      const timeout = await this.#timeoutOfProbe(previous !== null, signal);
      if (timeout !== null) throw await this.#currentCause(previous ?? timeout, signal);
      if (clock.nowMs() < lateFromMs) return;
      const delayMs = nextBelow(prng, spreadMs);
      lateFromMs = clock.nowMs() + delayMs + OVERLOADED_MS;
      await pause(clock, delayMs, signal);
      leftMs -= spreadMs;
      spreadMs = Math.min(spreadMsMax, 2 * spreadMs);
    }
  }

  /** A member that has returned may be rejecting a certificate. Only a call that does not wait for a connection reports that. */
  async #currentCause(previous: ConclaveError, signal: AbortSignal): Promise<ConclaveError> {
    if (!this.#transport.usesTls) return previous;
    const limits = { signal, timeoutMs: FAIL_FAST_MS };
    const error: unknown = await this.#transport
      .call(Lease.LeaseTimeToLive, {}, "once", limits)
      .catch((failure) => failure);
    if (!isCertificateFailure(error)) return previous;
    return new CertificateError("UNAVAILABLE", previous.outcome, (error as Error).message);
  }

  /** @throws UNAVAILABLE if it does not wait for a connection and gets none within the client's retries, as the step would */
  async #timeoutOfProbe(waitForReady: boolean, signal: AbortSignal): Promise<ConclaveError | null> {
    try {
      // The leader answers this call, and it needs no permission. "once" gives its first attempt the whole timeout.
      await this.#transport.call(Lease.LeaseTimeToLive, {}, "once", { signal, waitForReady });
      return null;
    } catch (error) {
      signal.throwIfAborted();
      if (!waitForReady && hasCode(error, "UNAVAILABLE") && !isUncertain(error)) throw error;
      if (!hasCode(error, "TIMEOUT")) return null;
      return new ConclaveError("UNAVAILABLE", "not-applied", error.message);
    }
  }
}
