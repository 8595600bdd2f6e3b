/** How a client respects the reservations of other transactions. */
import { type ByteString, memoizeLast } from "@conclave/base";
import type { ClientContext } from "../../../etcd/context.ts";
import { compare } from "../../../etcd/kv/compare.ts";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import { type Op, op, type RangeResult } from "../../../etcd/kv/op.ts";
import { untilFirst } from "../../../etcd/watch/until-event.ts";
import { pause } from "../../../support/async/abort.ts";
import { hasCode } from "../../../support/errors/errors.ts";
import { isKind, isUncertain } from "../../../support/runtime/retry.ts";
import {
  assertFits,
  type CommitCheck,
  type CommitRequest,
  type CommitResult,
  commit,
} from "../attempt/commit.ts";
import { RESERVATIONS_MAX, TURN_MS_MAX } from "./limits.ts";
import type { Patience } from "./patience.ts";
import { parseReservation, RESERVED_PREFIX, type StoredReservation } from "./reservation-format.ts";

const RANGE = { prefix: RESERVED_PREFIX };
export const LIST_RESERVATIONS: Op<RangeResult> = op.getAll(RANGE, { limit: RESERVATIONS_MAX });
/** The delay that replaces a watch that the server has refused. ms */
const UNWATCHED_MS = 200;

/** A transaction that may have to wait for reservations. */
export interface Contender {
  readonly keys: readonly ByteString[];
  /** It waits only for reservations that were created before this revision. */
  readonly rank: number;
  readonly patience: Patience;
  /** Whether it is queued for a turn, and so also waits for turns that have not started. */
  readonly isQueued?: boolean;
  /** Called before it waits. */
  readonly onWait?: () => void;
}

export class Reservations {
  readonly #context: ClientContext;
  /** Every commit has a check, so its requests are built only when the bound changes. */
  readonly #checkBelow = memoizeLast((bound: number): CommitCheck => {
    const { namespace } = this.#context;
    const conditions = compare(RANGE).modRevision.lt(bound).requests(namespace);
    const read = LIST_RESERVATIONS.request(namespace);
    return {
      condition: { requests: () => conditions },
      read: { ...LIST_RESERVATIONS, request: () => read },
    };
  });
  #listed: readonly StoredReservation[] = [];
  #listedAtMs = 0;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /**
   * Commits when no reservation covers the contender's keys, or after {@link TURN_MS_MAX}. The
   * commit itself checks for reservations that this client has not seen. If those are on other
   * keys, it is repeated without the check, so a stream of them cannot delay it.
   */
  async commit(
    request: CommitRequest,
    contender: Contender,
    signal: AbortSignal,
  ): Promise<CommitResult> {
    assertFits(request);
    const { clock } = this.#context.runtime;
    const deadlineMs = clock.nowMs() + TURN_MS_MAX;
    while (clock.nowMs() < deadlineMs && !contender.patience.isOver) {
      const result = await this.#commitIfUnreserved(request, contender, signal);
      if ("kind" in result) return result;
      if (!(await this.maybeWait(result, contender, deadlineMs, signal))) break;
    }
    return await commit(this.#context, request, signal);
  }

  /** Waits for the end of the listed reservations that concern the contender, if there are any. */
  async maybeWait(
    listing: RangeResult,
    contender: Contender,
    deadlineMs: number,
    signal: AbortSignal,
  ): Promise<boolean> {
    this.#remember(listing);
    const blockers = this.#blockersOf(contender);
    if (blockers.length === 0 || contender.patience.isOver) return false;
    contender.onWait?.();
    const { clock } = this.#context.runtime;
    const timeoutMs = deadlineMs - clock.nowMs();
    using limit = this.#context.limit("waiting for a turn", { signal, timeoutMs });
    limit.alsoEndWith(contender.patience.signal);
    const untilDeleted = ({ key }: KeyValue) =>
      untilFirst(this.#context, "delete", { key }, listing.revision + 1, limit.signal).catch(() =>
        pause(clock, UNWATCHED_MS, limit.signal),
      );
    await Promise.allSettled(blockers.map(untilDeleted));
    signal.throwIfAborted();
    return true;
  }

  /** Whether a reservation of the latest listing concerns the contender. */
  isBlocked(contender: Contender): boolean {
    return this.#blockersOf(contender).length > 0;
  }

  /** @returns the reservations instead of a result, if they may be the only obstacle */
  async #commitIfUnreserved(
    request: CommitRequest,
    contender: Contender,
    signal: AbortSignal,
  ): Promise<CommitResult | RangeResult> {
    const bound = this.#harmlessBelow(contender);
    let result: CommitResult;
    try {
      result = await commit(this.#context, request, signal, this.#checkBelow(bound));
    } catch (error) {
      // The check may be what exceeds a limit of the server, or the user's permissions.
      if (isUncertain(error) || !isKind(error, "invalid", "denied")) throw error;
      return await this.list(signal);
    }
    if (result.kind === "committed" || result.checked === undefined) return result;
    const { checked, now } = result;
    const isReserved =
      checked.more || checked.items.some(({ modRevision }) => modRevision >= bound);
    if (isReserved && (now === null || request.reads.changedIn(now) === null)) return checked;
    this.#remember(checked);
    return result;
  }

  /** No reservation that was written before this revision concerns the contender. */
  #harmlessBelow(contender: Contender): number {
    if (this.#listed.length === 0) return 1;
    // Older ones have expired, and a restore may have lowered the revisions since.
    if (this.#context.runtime.clock.nowMs() > this.#listedAtMs + TURN_MS_MAX) return 1;
    const newest = Math.max(0, ...this.#listed.map(({ pair }) => pair.modRevision));
    return Math.min(newest + 1, ...this.#blockersOf(contender).map((pair) => pair.modRevision));
  }

  #blockersOf({ keys, rank, isQueued }: Contender): readonly KeyValue[] {
    return this.#listed
      .filter((other) => isQueued || !other.isQueued)
      .filter(({ pair, covers }) => pair.createRevision < rank && keys.some(covers))
      .map(({ pair }) => pair);
  }

  async list(signal: AbortSignal): Promise<RangeResult> {
    try {
      return (await this.#context.readAll({ signal }, LIST_RESERVATIONS)).results[0];
    } catch (error) {
      if (!hasCode(error, "PERMISSION_DENIED")) throw error;
      return { revision: 0, items: [], count: 0, more: false };
    }
  }

  #remember({ items }: RangeResult): void {
    this.#listed = items.map(parseReservation);
    this.#listedAtMs = this.#context.runtime.clock.nowMs();
  }
}
