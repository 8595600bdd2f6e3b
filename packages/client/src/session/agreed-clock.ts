import { KV, SortOrder, SortTarget } from "@conclave/wire";
import { endedBy } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { wallNowMs } from "../runtime.ts";

/** Clocks that differ by no more than this agree, ms. */
const TOLERANCE_MS = 10_000;
/** How long a comparison with the members is reused, ms. */
const CHECK_INTERVAL_MS = 10_000;
/** How long a comparison waits for each member after a disagreement, ms. */
const MEMBER_TIMEOUT_MS = 3_000;

/**
 * The wall clock for decisions that affect other processes: the local one, unless the members outvote it. One wrong clock, local or a
 * member's, therefore has no effect. A single member cannot outvote it, and neither can etcd, which does not send its time.
 */
export class AgreedClock {
  readonly #context: ClientContext;
  #correctionMs = 0;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  /** The wall clock minus the monotonic clock at the last comparison. It changes when the wall clock is set. */
  #originMs = 0;

  constructor(context: ClientContext) {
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
    const { runtime, transport } = this.#context;
    const { members = [] } = transport;
    const isRecent = runtime.clock.nowMs() - this.#checkedAtMs < CHECK_INTERVAL_MS;
    if (members.length < 2 || (isRecent && !this.#wasSet())) return this.nowMs();
    const originMs = this.#currentOriginMs();
    const previousMs = this.correctionMs;
    // By member ID, because a member can have several addresses.
    const votes = new Map<bigint, number>();
    const ask = async (endpoint?: string): Promise<void> => {
      const vote = await this.#voteOf(originMs + previousMs, key, signal, endpoint);
      if (vote !== null) votes.set(...vote);
    };
    await ask();
    if ([...votes.values()].some(Boolean)) await Promise.allSettled(members.map(ask));
    if (signal.aborted) throw endedBy(signal, "not-applied");
    const votedMs = previousMs + majorityOf([...votes.values()]);
    const correctionMs = Math.abs(votedMs) > TOLERANCE_MS ? votedMs : 0;
    if (correctionMs !== 0 && this.#correctionMs === 0) {
      const difference = `${Math.round(Math.abs(correctionMs) / 1_000)} s ${correctionMs < 0 ? "ahead of" : "behind"}`;
      const warning = `this host's clock is ${difference} the members' clocks; schedules, queues and once use the members' time`;
      process.emitWarning(warning, { code: "CONCLAVE_JOB" });
    }
    this.#correctionMs = correctionMs;
    this.#checkedAtMs = runtime.clock.nowMs();
    this.#originMs = originMs;
    return this.nowMs();
  }

  /** A member's ID, and its clock minus the one with this origin, or 0 if they agree. Null if the member does not send its time. */
  async #voteOf(
    originMs: number,
    key: string,
    signal: AbortSignal,
    endpoint?: string,
  ): Promise<readonly [bigint, number] | null> {
    const { namespace, runtime, transport } = this.#context;
    const sorted = { sortOrder: SortOrder.ASCEND, sortTarget: SortTarget.KEY }; // see TIME_TRAILER
    const request = {
      ...namespace.rangeOf({ key }),
      ...sorted,
      keysOnly: true,
      serializable: true,
    };
    const timeoutMs = endpoint === undefined ? undefined : MEMBER_TIMEOUT_MS;
    const sentMs = originMs + runtime.clock.nowMs();
    let timeMs = 0;
    const limits = { signal, endpoint, timeoutMs, onTime: (ms: number) => (timeMs = ms) };
    const { header } = await transport.call(KV.Range, request, "read", limits);
    if (!timeMs || header === null) return null;
    const differenceMs = Math.round(timeMs - originMs - runtime.clock.nowMs());
    // The member read its clock at some time during the call, which is long if this process was paused.
    const agrees = timeMs >= sentMs - TOLERANCE_MS && differenceMs <= TOLERANCE_MS;
    return [header.memberId, agrees ? 0 : differenceMs];
  }

  #wasSet(): boolean {
    return Math.abs(this.#currentOriginMs() - this.#originMs) > TOLERANCE_MS;
  }

  #currentOriginMs(): number {
    const { runtime } = this.#context;
    return wallNowMs(runtime) - runtime.clock.nowMs();
  }
}

/** The median of the members' differences and the local clock's 0. A tie goes to the value nearer to 0. */
export function majorityOf(differencesMs: readonly number[]): number {
  const sorted = [0, ...differencesMs].sort((a, b) => a - b);
  const [lower = 0, upper = 0] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return Math.abs(lower) < Math.abs(upper) ? lower : upper;
}
