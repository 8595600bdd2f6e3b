import type { Clock, Timer } from "@conclave/base";
import type { Transport } from "../transport/transport.ts";
import type { Subscription } from "./subscription.ts";

/** How long a view may be stale on a connected client. ms */
export const STALE_MS = 30_000;
/** Staleness is counted in checks, so a pause of the process counts as only one. ms */
export const CHECK_MS = 5_000;
const CHECKS = STALE_MS / CHECK_MS;
/** A link is busy if it has spent this long on incomplete messages since the last check. ms */
const BUSY_MS = CHECK_MS / 4;

/** A stream, as seen by its checks. */
interface WatchStream {
  readonly endpoint: string | null;
  readonly watches: readonly Subscription[];
  readonly isAwaited: boolean;
  heartbeat(): void;
}

/**
 * Notices that the watches of a stream are {@link STALE_MS} behind. Silence proves nothing, because
 * the keys may not change. Either of these does:
 * - An event arrives that long after the client learned of its revision, so the member is behind.
 * - A heartbeat is unanswered for that long, so its response is queued behind other data. Only a
 *   busy link gets additional heartbeats.
 */
export class WatchLag {
  /** The store's revision in the stream's latest response. */
  storeRevision = 0;
  /** The checks since the oldest unanswered request was sent, or its predecessor was answered. */
  unansweredChecks = 0;
  readonly #stream: WatchStream;
  readonly #transport: Transport;
  readonly #clock: Clock;
  /** The store's revision at the latest checks, oldest first. At most `CHECKS + 1`. */
  readonly #revisions: number[] = [];
  #transferMs: number | undefined;
  #isBusy = false;
  #timer: Timer;

  constructor(stream: WatchStream, transport: Transport, clock: Clock) {
    this.#stream = stream;
    this.#transport = transport;
    this.#clock = clock;
    this.#timer = clock.setTimer(CHECK_MS, () => this.#check());
  }

  /** Why a watch is behind, as the end of a sentence. */
  get cause(): string {
    return this.#isBusy ? "the link is too slow for its traffic" : "the server responds late";
  }

  isOverdue(revision: number): boolean {
    return this.#revisions.length > CHECKS && revision <= this.#revisions[0]!;
  }

  stop(): void {
    this.#timer.cancel();
  }

  #check(): void {
    const stream = this.#stream;
    const { members, server } = this.#transport;
    this.#timer = this.#clock.setTimer(CHECK_MS, () => this.#check());
    this.#revisions.push(Math.max(this.storeRevision, server.lastRevision));
    if (this.#revisions.length > CHECKS + 1) this.#revisions.shift();
    const path = members?.table.paths.find(({ endpoint }) => endpoint === stream.endpoint);
    const transferMs = path?.link.connection?.transferMs ?? 0;
    this.#isBusy = transferMs - (this.#transferMs ?? transferMs) > BUSY_MS;
    this.#transferMs = transferMs;
    if (this.#isBusy) stream.heartbeat();
    if (stream.isAwaited) this.unansweredChecks += 1;
    if (this.unansweredChecks <= CHECKS) return;
    for (const { sink } of stream.watches) sink.onBehind?.(this.cause);
  }
}
