import { KV, SortOrder, SortTarget } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { wallNowMs } from "../runtime.ts";

/** Clocks that differ by no more than this agree, ms. */
const TOLERANCE_MS = 10_000;
/** How long a comparison with the members is reused, ms. */
const CHECK_INTERVAL_MS = 10_000;
/** How long a comparison waits for each member after a disagreement, ms. */
const MEMBER_TIMEOUT_MS = 1_000;

/**
 * The wall clock for decisions that affect other processes: the local one, unless the members outvote it. One wrong clock, local or a
 * member's, therefore has no effect. A single endpoint cannot outvote it, and neither can etcd, which does not send its time.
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

  /** In ms since 1970. After the local clock has been set, it is not corrected until the next {@link check}. */
  nowMs(): number {
    return wallNowMs(this.#context.runtime) + (this.#wasSet() ? 0 : this.#correctionMs);
  }

  /**
   * Compares the local clock with the members', unless that was done recently.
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
    const isDisputed = (await this.#differenceMs(key, signal)) !== 0;
    const asked = isDisputed ? members.map((each) => this.#differenceMs(key, signal, each)) : [];
    const answers = await Promise.allSettled(asked);
    const correctionMs = majorityOf(answers.flatMap((each) => ("value" in each ? each.value : [])));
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

  /** A member's clock minus the local one; 0 if they agree, or if the member's time is unknown. */
  async #differenceMs(key: string, signal: AbortSignal, endpoint?: string): Promise<number> {
    const { namespace, runtime, transport } = this.#context;
    const sorted = { sortOrder: SortOrder.ASCEND, sortTarget: SortTarget.KEY }; // see TIME_TRAILER
    const request = {
      ...namespace.rangeOf({ key }),
      ...sorted,
      keysOnly: true,
      serializable: true,
    };
    const timeoutMs = endpoint === undefined ? undefined : MEMBER_TIMEOUT_MS;
    await transport.call(KV.Range, request, "read", { signal, endpoint, timeoutMs });
    const differenceMs = Math.round(transport.memberTimeMs - wallNowMs(runtime));
    return Number.isFinite(differenceMs) && Math.abs(differenceMs) > TOLERANCE_MS
      ? differenceMs
      : 0;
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
