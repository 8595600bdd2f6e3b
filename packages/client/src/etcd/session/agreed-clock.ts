import { CLOCK_TOLERANCE_MS, CLOCKS, KV, SortOrder, SortTarget } from "@conclave/wire";
import { warn } from "../../support/errors/warn.ts";
import { type Runtime, wallNowMs } from "../../support/runtime/runtime.ts";
import type { Namespace } from "../kv/keys.ts";
import type { Transport } from "../transport/transport.ts";

/** How long a comparison with the members is reused, ms. */
const CHECK_INTERVAL_MS = 10_000;

/** What the clock uses of a client. */
interface ClockContext {
  readonly namespace: Namespace;
  readonly runtime: Runtime;
  readonly transport: Transport;
}

/**
 * The wall clock for decisions that affect other processes: the local one, unless the members outvote it. One wrong clock, local or a
 * member's, therefore has no effect. A member also reports the clocks of other hosts, so one address is enough. etcd sends no time.
 */
export class AgreedClock {
  readonly #context: ClockContext;
  #correctionMs = 0;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  /** The wall clock minus the monotonic clock at the last comparison. It changes when the wall clock is set. */
  #originMs = 0;

  constructor(context: ClockContext) {
    this.#context = context;
  }

  /** What to add to the local clock. After that has been set, it is not corrected until the next {@link check}. */
  get correctionMs(): number {
    return this.#wasSet() ? 0 : this.#correctionMs;
  }

  /** In ms since 1970. */
  nowMs(): number {
    return wallNowMs(this.#context.runtime) + this.correctionMs;
  }

  /**
   * Compares this clock with the members', unless that was done recently. A correction lasts until the members outvote it in turn.
   * @param key any key that the user may read
   * @returns the time, as {@link nowMs} does
   * @throws ConclaveError
   */
  async check(key: string, signal: AbortSignal): Promise<number> {
    const { runtime } = this.#context;
    const isRecent = runtime.clock.nowMs() - this.#checkedAtMs < CHECK_INTERVAL_MS;
    if (isRecent && !this.#wasSet()) return this.nowMs();
    const originMs = this.#currentOriginMs();
    const previousMs = this.correctionMs;
    const votedMs = previousMs + majorityOf(await this.#votes(originMs + previousMs, key, signal));
    const correctionMs = Math.abs(votedMs) > CLOCK_TOLERANCE_MS ? votedMs : 0;
    if (correctionMs !== 0 && this.#correctionMs === 0) {
      const difference = `${Math.round(Math.abs(correctionMs) / 1_000)} s ${correctionMs < 0 ? "ahead of" : "behind"}`;
      const warning = `this host's clock is ${difference} the members' clocks; schedules, queues and once use the members' time`;
      warn("CONCLAVE_JOB", warning);
    }
    this.#correctionMs = correctionMs;
    this.#checkedAtMs = runtime.clock.nowMs();
    this.#originMs = originMs;
    return this.nowMs();
  }

  /** Each clock that a member reports minus the one with this origin, or 0 if they agree. */
  async #votes(originMs: number, key: string, signal: AbortSignal): Promise<readonly number[]> {
    const { namespace, runtime, transport } = this.#context;
    const sorted = { sortOrder: SortOrder.ASCEND, sortTarget: SortTarget.KEY }; // see CLOCKS
    const request = {
      ...namespace.rangeOf({ key }),
      ...sorted,
      keysOnly: true,
      serializable: true,
    };
    const sentMs = originMs + runtime.clock.nowMs();
    let times = "";
    await transport.call(KV.Range, request, "read", {
      signal,
      hasPriority: true, // A wait in a burst would count as part of the round trip.
      metadata: { [CLOCKS]: `${wallNowMs(runtime)} ${runtime.process ?? ""}`.trim() },
      onTrailers: (trailers) => (times = trailers.get(CLOCKS) ?? ""),
    });
    return (times.match(/\d+/g) ?? []).map(Number).map((timeMs) => {
      const differenceMs = Math.round(timeMs - originMs - runtime.clock.nowMs());
      // The member read the clocks at some time during the call, which is long if this process was paused.
      const agrees = timeMs >= sentMs - CLOCK_TOLERANCE_MS && differenceMs <= CLOCK_TOLERANCE_MS;
      return agrees ? 0 : differenceMs;
    });
  }

  #wasSet(): boolean {
    return Math.abs(this.#currentOriginMs() - this.#originMs) > CLOCK_TOLERANCE_MS;
  }

  #currentOriginMs(): number {
    const { runtime } = this.#context;
    return wallNowMs(runtime) - runtime.clock.nowMs();
  }
}

/** The median of the other clocks' differences and the local clock's 0. A tie goes to the value nearer to 0. */
export function majorityOf(differencesMs: readonly number[]): number {
  const sorted = [0, ...differencesMs].sort((a, b) => a - b);
  const [lower = 0, upper = 0] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return Math.abs(lower) < Math.abs(upper) ? lower : upper;
}
