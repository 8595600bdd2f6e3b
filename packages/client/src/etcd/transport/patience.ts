import { hasCode } from "../../support/errors/errors.ts";
import { isUncertain } from "../../support/runtime/retry.ts";
import type { CallLimits, Transport } from "./transport.ts";

/** The longest timeout, as a multiple of the client's. */
export const PATIENCE_MAX = 1_024;
/** A request that takes at most this part of its timeout needs less of it. */
const QUICK_PART = 1 / 4;
/**
 * A write that loses its connection after this long counts as timed out. With a long timeout, the
 * keepalive ends a slow upload first, because its PING waits behind it. ms
 */
const CUT_OFF_MS = 5_000;

type PatientTransport = Pick<Transport, "timeoutMs" | "activeClock" | "isDisconnected">;

/**
 * The timeout of a request that the SDK repeats until it succeeds. With a fixed one, a link or a
 * disk that is too slow for the request would do the same work again and again.
 *
 * The timeout of a read starts again while responses are arriving. That cannot be seen for an
 * upload, a disk or a custom transport, so it also doubles whenever it has passed. Use one object
 * for each kind of request, because a quick one halves it again.
 */
export class Patience {
  readonly #transport: PatientTransport;
  #factor = 1;

  constructor(transport: PatientTransport) {
    this.#transport = transport;
  }

  /** The current timeout, as a multiple of the client's. */
  get factor(): number {
    return this.#factor;
  }

  /** Calls `request` once, with the limits for its call. */
  async run<Result>(
    signal: AbortSignal | undefined,
    request: (limits: CallLimits) => Promise<Result>,
  ): Promise<Result> {
    const { activeClock, isDisconnected } = this.#transport;
    const factor = this.#factor;
    const timeoutMs = this.#transport.timeoutMs * factor;
    const startedMs = activeClock.nowMs();
    const longer = factor > 1 && { timeoutMs, activeClock, isRepeated: true };
    try {
      const result = await request({ signal, waitsWhileReceiving: true, ...longer });
      const isQuick = activeClock.nowMs() - startedMs <= timeoutMs * QUICK_PART;
      if (isQuick) this.#factor = Math.max(1, factor / 2);
      return result;
    } catch (error) {
      // An outage says nothing about the time that the request needs.
      const isOutage = isDisconnected && this.#transport.isDisconnected;
      const isCutOff = isUncertain(error) && activeClock.nowMs() - startedMs >= CUT_OFF_MS;
      const needsMore = hasCode(error, "TIMEOUT") || isCutOff;
      if (needsMore && !isOutage) this.#factor = Math.min(PATIENCE_MAX, factor * 2);
      throw error;
    }
  }
}
