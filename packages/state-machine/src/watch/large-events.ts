import type { BudgetShare, ResponseBudget } from "../response-budget.ts";
import { type EventBatch, MANY_EVENTS } from "./event-codec.ts";
import type { Watcher, WatcherStream } from "./watch-stream.ts";

/** Smaller batches never wait. A stream queues at most one of them. Bytes. */
export const COUNTED_BYTES_MIN = 256 * 1024;
/** Events that wait for their client as JSON take up to this many times their size. */
const CONVERTED_FACTOR = 2;
/** What large values take during that conversion: their base64 text, and some garbage. */
const BASE64_FACTOR = 1.5;
/** What each pair adds to that: the names of its fields, and more garbage. Bytes. */
const CONVERTED_PAIR_BYTES = 90;

/** Room that is reserved holds no memory yet, so it can be given up whatever its size. */
const NO_SHARE = { bytes: 0 };

/** The memory of encoded events, and how many streams or senders still need it. */
interface HeldEvents {
  readonly share: BudgetShare;
  users: number;
}

interface Claim {
  /** The room that it has got; null while it waits, and once events have taken that over. */
  share: BudgetShare | null;
  readonly end: () => void;
}

interface QueuedEvents {
  readonly held: HeldEvents;
  readonly endSupervision: () => void;
  /** The stream is writable again, but the last bytes may still be queued. */
  hasDrained: boolean;
}

/** Events wait for room in the budget, and are too large if the process lacks the memory even then. */
export type SendResult = "sent" | "waits" | "too-large";

/** Counts large batches of events against the budget, from their encoding until they are read. */
export class LargeEvents {
  readonly #budget: ResponseBudget;
  readonly #onRoom: (stream: WatcherStream) => void;
  readonly #encoded = new WeakMap<EventBatch, HeldEvents>();
  readonly #queued = new Map<WatcherStream, QueuedEvents>();
  /** For each watcher that waits, or has got its share and not used it yet: gives that up. */
  readonly #claims = new Map<Watcher, Claim>();
  /** The size of the smallest events whose encoding has run out of memory. */
  #failedBytes = Number.POSITIVE_INFINITY;
  /** What other responses held, if the last attempt ran out of memory. Bytes. */
  #othersBytes = Number.POSITIVE_INFINITY;

  /** @param onRoom called when a stream no longer waits */
  constructor(budget: ResponseBudget, onRoom: (stream: WatcherStream) => void) {
    this.#budget = budget;
    this.#onRoom = onRoom;
  }

  /** Calls `send` if the events fit into the budget now. */
  maybeSend(watcher: Watcher, events: EventBatch, send: () => void): SendResult {
    const { stream } = watcher;
    const shared = stream.convertsMessages ? undefined : this.#encoded.get(events);
    const held = shared?.users ? shared : this.#maybeHold(watcher, events);
    if (typeof held === "string") return held;
    held.users += 1;
    send();
    if (stream.isWritable || stream.isClosed) this.#letGo(held);
    else this.#onQueued(stream, held);
    return "sent";
  }

  #maybeHold(watcher: Watcher, events: EventBatch): HeldEvents | Exclude<SendResult, "sent"> {
    const { stream } = watcher;
    this.#othersBytes = Number.POSITIVE_INFINITY;
    const share = this.#maybeTake(watcher, bytesOf(stream, events));
    if (share === null) return "waits";
    if (!this.#maybeEncode(stream, events, share)) {
      const isOversized = this.#budget.isOversized(share);
      share.release();
      // They may fit after the other responses. Reserved room has no memory to free.
      this.#othersBytes = this.#budget.bytes;
      for (const claim of this.#claims.values()) this.#othersBytes -= claim.share?.bytes ?? 0;
      if (this.#othersBytes === 0) return "too-large";
      const newBytes =
        (events.isEncoded ? 0 : events.sizeBytes) + conversionBytesOf(stream, events);
      const mayFit = !isOversized || this.#budget.hasFree(newBytes - this.#othersBytes);
      return mayFit ? "waits" : "too-large";
    }
    const held = { share, users: 0 };
    if (!stream.convertsMessages) this.#encoded.set(events, held);
    return held;
  }

  /** @returns whether the process has the memory for the events, and for their conversion */
  #maybeEncode(stream: WatcherStream, events: EventBatch, share: BudgetShare): boolean {
    const isMeasured = events.count > MANY_EVENTS || this.#budget.isOversized(share);
    const fits = (newBytes: number): boolean => !isMeasured || this.#budget.maybeMakeRoom(newBytes);
    // Events can reuse freed memory that still counts as used, so only an attempt shows whether
    // they fit. An attempt that fails is slow, and must not be repeated for each watcher.
    const hasFailed = !events.isEncoded && events.sizeBytes >= this.#failedBytes;
    if (hasFailed && !fits(events.sizeBytes)) return false;
    if (!events.maybeEncode(() => fits(0))) {
      this.#failedBytes = Math.min(this.#failedBytes, events.sizeBytes);
      this.#budget.onAbandoned();
      return false;
    }
    return !stream.convertsMessages || fits(conversionBytesOf(stream, events));
  }

  #maybeTake(watcher: Watcher, bytes: number): BudgetShare | null {
    const claim = this.#claims.get(watcher);
    if (!claim?.share) return this.#budget.maybeTake(bytes);
    const { share } = claim;
    if (!share.maybeResize(bytes)) return null;
    claim.share = null;
    return share;
  }

  /**
   * Waits until the events fit, and keeps their room until they are sent, or {@link endClaim}.
   * Requires: the last call of {@link maybeSend} was for these events, and returned "waits".
   */
  claim(watcher: Watcher, events: EventBatch): void {
    const { stream } = watcher;
    const onRoom = (share: BudgetShare): void => {
      // Its other watchers may have filled the stream meanwhile.
      const endSupervision = this.#budget.supervise({
        share: NO_SHARE,
        poll: () => (stream.isWritable ? null : 0),
        evict: () => this.endClaim(watcher),
      });
      const end = (): void => {
        endSupervision();
        claim.share?.release();
      };
      const claim: Claim = { share, end };
      this.#claims.set(watcher, claim);
      this.#onRoom(stream);
    };
    const bytes = bytesOf(stream, events);
    const endWait = this.#budget.whenRoom(bytes, null, onRoom, null, this.#othersBytes);
    const end = (): void => {
      endWait();
      this.#onRoom(stream);
    };
    this.#claims.set(watcher, { share: null, end });
  }

  endClaim(watcher: Watcher): void {
    if (this.#claims.size === 0) return;
    const claim = this.#claims.get(watcher);
    this.#claims.delete(watcher);
    claim?.end();
  }

  onDrained(stream: WatcherStream): void {
    const queued = this.#queued.get(stream);
    if (queued === undefined) return;
    if (queued.hasDrained || stream.queuedBytes === 0) this.forget(stream);
    else queued.hasDrained = true;
  }

  /** Stops counting the events that the stream has queued. */
  forget(stream: WatcherStream): void {
    const queued = this.#queued.get(stream);
    if (queued === undefined) return;
    this.#queued.delete(stream);
    queued.endSupervision();
    this.#letGo(queued.held);
  }

  #onQueued(stream: WatcherStream, held: HeldEvents): void {
    this.forget(stream);
    const endSupervision = this.#budget.supervise({
      share: held.share,
      poll: () => {
        if (queued.hasDrained && stream.queuedBytes === 0) this.forget(stream);
        return stream.queuedBytes;
      },
      evict: (isOversized) => {
        // An HTTP response shows no progress. Its connection is closed if unread output piles up.
        if (isOversized && !stream.convertsMessages)
          stream.dropConnection("the client does not read its events");
        this.forget(stream);
      },
    });
    const queued: QueuedEvents = { held, endSupervision, hasDrained: false };
    this.#queued.set(stream, queued);
  }

  #letGo(held: HeldEvents): void {
    held.users -= 1;
    if (held.users > 0) return;
    this.#budget.onSent(held.share);
    held.share.release();
  }
}

function conversionBytesOf({ convertsMessages }: WatcherStream, events: EventBatch): number {
  const pairs = events.count + events.prevCount;
  return convertsMessages ? BASE64_FACTOR * events.sizeBytes + CONVERTED_PAIR_BYTES * pairs : 0;
}

function bytesOf({ convertsMessages }: WatcherStream, { sizeBytes }: EventBatch): number {
  return convertsMessages ? CONVERTED_FACTOR * sizeBytes : sizeBytes;
}
