import { nextBelow } from "@conclave/base";
import { Lease } from "@conclave/wire";
import { pause } from "../abort.ts";
import { ConclaveError } from "../errors.ts";
import { BACKGROUND_DELAY, isCertificateFailure } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import type { Transport } from "./transport.ts";

/** A step that follows a failed one within this time is treated as a retry during the same outage. */
const SAME_OUTAGE_MS = 2 * BACKGROUND_DELAY.maxMs;
/** A step that fails sooner has not polled: its client is set to fail fast. */
const POLLED_MIN_MS = 1_000;
/** The timeout of a call that only fetches the reason why there is no connection. */
const FAIL_FAST_MS = 50;
/** Members hold calls until they have a leader, and then answer a whole fleet at once. Its next steps are spread over this time. */
const SPREAD_MS = 1_000;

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
   * Runs `step`. If the previous step could not reach the cluster, waits for a response first.
   * @throws what `step` throws; the previous error if the outage outlasts the client's timeout; the signal's reason
   */
  async pass<Result>(signal: AbortSignal, step: () => Promise<Result>): Promise<Result> {
    const { clock, prng } = this.#runtime;
    const startedMs = clock.nowMs();
    const failure = this.#failure;
    this.#failure = null;
    try {
      if (failure !== null && startedMs < failure.atMs + SAME_OUTAGE_MS) {
        if (await this.#staysSilent(signal)) throw await this.#currentCause(failure.error, signal);
        await pause(clock, nextBelow(prng, SPREAD_MS), signal);
      }
      return await step();
    } catch (error) {
      const atMs = clock.nowMs();
      const isUnreachable = error instanceof ConclaveError && error.code === "UNAVAILABLE";
      if (isUnreachable && atMs - startedMs >= POLLED_MIN_MS) this.#failure = { error, atMs };
      throw error;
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
    return new ConclaveError("UNAVAILABLE", previous.outcome, (error as Error).message);
  }

  async #staysSilent(signal: AbortSignal): Promise<boolean> {
    try {
      // The leader answers this call, and it needs no permission. "once" gives its first attempt the whole timeout.
      await this.#transport.call(Lease.LeaseTimeToLive, {}, "once", { signal, waitForReady: true });
      return false;
    } catch (error) {
      signal.throwIfAborted();
      return error instanceof ConclaveError && error.code === "TIMEOUT";
    }
  }
}
