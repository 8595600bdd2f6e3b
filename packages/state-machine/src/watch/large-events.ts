import type { BudgetReader, BudgetShare, ResponseBudget } from "../response-budget.ts";
import { PIECE_BYTES_MIN } from "./event-chunks.ts";
import type { EventBatch } from "./event-codec.ts";
import type { Watcher, WatcherStream } from "./watch-stream.ts";

/** Smaller batches never wait. A stream queues at most one of them. Bytes. */
export const COUNTED_BYTES_MIN = 256 * 1024;
/** A batch with more bytes or pairs is streamed, because encoding it would take too long a step. */
export const WHOLE_BYTES_MAX = 16 * 1024 * 1024;
export const WHOLE_PAIRS_MAX = 65_536;
/** Converting events to JSON takes about this many times their size in memory. */
export const CONVERSION_FACTOR = 4;
/** Events that wait for their client as JSON take up to this many times their size. */
const CONVERTED_FACTOR = 2;

/** Room that is reserved holds no memory yet, so it can be given up whatever its size. */
const NO_SHARE = { bytes: 0 };

/** The memory of encoded events, and how many streams or senders still need it. */
interface HeldEvents {
  readonly share: BudgetShare;
  /** The part of the share that a transfer needs even while its client does not read. */
  readonly listBytes: number;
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

/** Counts large batches of events against the budget, from their encoding until they are read. */
export class LargeEvents {
  readonly #budget: ResponseBudget;
  readonly #onRoom: (stream: WatcherStream) => void;
  readonly #encoded = new WeakMap<EventBatch, HeldEvents>();
  readonly #queued = new Map<WatcherStream, QueuedEvents>();
  /** For each watcher that waits, or has got its share and not used it yet: gives that up. */
  readonly #claims = new Map<Watcher, Claim>();

  /** @param onRoom called when a stream no longer waits */
  constructor(budget: ResponseBudget, onRoom: (stream: WatcherStream) => void) {
    this.#budget = budget;
    this.#onRoom = onRoom;
  }

  /** Calls `send` if the events fit into the budget now. @returns whether they did */
  maybeSend(watcher: Watcher, events: EventBatch, send: (isStreamed: boolean) => void): boolean {
    const { stream } = watcher;
    const isStreamed = this.#mustStream(stream, events);
    const shared = stream.convertsMessages ? undefined : this.#encoded.get(events);
    const held = shared?.users ? shared : this.#maybeHold(watcher, events, isStreamed);
    if (held === null) return false;
    held.users += 1;
    send(isStreamed);
    if (stream.isWritable || stream.isClosed) this.#letGo(held);
    else this.#onQueued(stream, held);
    return true;
  }

  #mustStream(stream: WatcherStream, events: EventBatch): boolean {
    if (stream.pieceSink === null) return false;
    if (events.isStreamed) return true;
    if (events.isEncoded && !stream.convertsMessages) return false;
    const factor = stream.convertsMessages ? CONVERSION_FACTOR : 1;
    const bytes = factor * events.sizeBytes;
    if (bytes > WHOLE_BYTES_MAX) return true;
    if (factor * (events.count + events.prevCount) > WHOLE_PAIRS_MAX) return true;
    return this.#budget.isOversized({ bytes }) || !this.#budget.hasFree(bytes);
  }

  #maybeHold(watcher: Watcher, events: EventBatch, isStreamed: boolean): HeldEvents | null {
    const { stream } = watcher;
    const share = this.#maybeTake(watcher, bytesOf(stream, events, isStreamed));
    if (share === null) return null;
    const held = { share, listBytes: events.memoryBytes, users: 0 };
    if (!stream.convertsMessages) this.#encoded.set(events, held);
    return held;
  }

  #maybeTake(watcher: Watcher, bytes: number): BudgetShare | null {
    const claim = this.#claims.get(watcher);
    if (!claim?.share) return this.#budget.maybeTake(bytes);
    const { share } = claim;
    if (!share.maybeResize(bytes)) return null;
    claim.share = null;
    return share;
  }

  /** Waits until the events fit, and keeps their room until they are sent, or {@link endClaim}. */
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
    const bytes = bytesOf(stream, events, this.#mustStream(stream, events));
    const endWait = this.#budget.whenRoom(bytes, null, onRoom);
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
    const { share, listBytes } = held;
    const reader: BudgetReader = {
      share,
      poll: () => {
        if (queued.hasDrained && stream.queuedBytes === 0) this.forget(stream);
        return stream.hasTransfer && share.bytes <= listBytes ? null : stream.queuedBytes;
      },
      // What is queued then counts as unread output. A stalled transfer has a time limit instead.
      evict: () => {
        if (!stream.hasTransfer) return this.forget(stream);
        share.maybeResize(listBytes);
        this.#budget.supervise(reader);
      },
    };
    const endSupervision = this.#budget.supervise(reader);
    const queued: QueuedEvents = { held, endSupervision, hasDrained: false };
    this.#queued.set(stream, queued);
  }

  #letGo(held: HeldEvents): void {
    held.users -= 1;
    if (held.users === 0) held.share.release();
  }
}

/** Streamed events are converted one chunk at a time. */
function bytesOf(stream: WatcherStream, events: EventBatch, isStreamed: boolean): number {
  if (!isStreamed) return (stream.convertsMessages ? CONVERTED_FACTOR : 1) * events.sizeBytes;
  const chunkBytes = stream.convertsMessages ? PIECE_BYTES_MIN + events.largestBytes : 0;
  return events.memoryBytes + CONVERTED_FACTOR * chunkBytes;
}
