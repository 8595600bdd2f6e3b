import type { BudgetShare, ResponseBudget } from "../response-budget.ts";
import { CHUNK_BYTES_MIN } from "./event-chunks.ts";
import type { EventBatch } from "./event-codec.ts";
import type { StreamedBatch, StreamedEvents } from "./streamed-events.ts";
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
/** What a stream may have queued when it gets a further chunk. Bytes. */
const QUEUED_BYTES = 128 * 1024;

/** Room that is reserved holds no memory yet, so it can be given up whatever its size. */
const NO_SHARE = { bytes: 0 };

/** The memory of encoded events, and how many streams or senders still need it. */
interface HeldEvents {
  readonly share: BudgetShare;
  users: number;
}

interface HeldStream extends HeldEvents {
  readonly batch: StreamedBatch;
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
  readonly #streamed: StreamedEvents;
  readonly #onRoom: (stream: WatcherStream) => void;
  readonly #encoded = new WeakMap<EventBatch, HeldEvents>();
  readonly #streaming = new WeakMap<EventBatch, HeldStream>();
  /** A transfer has up to two entries: for its batch, and for its own chunks. */
  readonly #queued = new Map<WatcherStream, Set<QueuedEvents>>();
  /** For each watcher that waits, or has got its share and not used it yet: gives that up. */
  readonly #claims = new Map<Watcher, Claim>();

  /** @param onRoom called when a stream no longer waits */
  constructor(
    budget: ResponseBudget,
    streamed: StreamedEvents,
    onRoom: (stream: WatcherStream) => void,
  ) {
    this.#budget = budget;
    this.#streamed = streamed;
    this.#onRoom = onRoom;
  }

  /**
   * Calls `send` if the events fit into the budget now, with their batch if they are to be
   * streamed.
   * @returns whether they did
   */
  maybeSend(
    watcher: Watcher,
    events: EventBatch,
    send: (batch: StreamedBatch | null) => void,
  ): boolean {
    const { stream } = watcher;
    const isStreamed = this.#mustStream(stream, events);
    const all = isStreamed
      ? this.#maybeHoldStreamed(watcher, events)
      : this.#maybeHoldWhole(watcher, events);
    if (all === null) return false;
    for (const held of all) held.users += 1;
    // Whatever it had queued is nearly sent, unless these events have to wait behind a transfer.
    if (stream.transfer === null) this.forget(stream);
    send(isStreamed ? this.#streaming.get(events)!.batch : null);
    for (const held of all) {
      if (stream.isWritable || stream.isClosed) this.#letGo(held);
      else this.#onQueued(stream, held);
    }
    return true;
  }

  #mustStream(stream: WatcherStream, events: EventBatch): boolean {
    if (stream.pieceSink === null || stream.transfer !== null) return false;
    if (events.isEncoded && !stream.convertsMessages) return false;
    const factor = stream.convertsMessages ? CONVERSION_FACTOR : 1;
    const bytes = factor * events.sizeBytes;
    if (bytes > WHOLE_BYTES_MAX) return true;
    if (factor * (events.count + events.prevCount) > WHOLE_PAIRS_MAX) return true;
    return this.#budget.isOversized({ bytes });
  }

  #maybeHoldWhole(watcher: Watcher, events: EventBatch): HeldEvents[] | null {
    const { stream } = watcher;
    const shared = stream.convertsMessages ? undefined : this.#encoded.get(events);
    if (shared?.users) return [shared];
    const share = this.#maybeTake(watcher, wholeBytesOf(stream, events));
    if (share === null) return null;
    const held = { share, users: 0 };
    if (!stream.convertsMessages) this.#encoded.set(events, held);
    return [held];
  }

  /** The share of a batch includes the chunks of its first stream. */
  #maybeHoldStreamed(watcher: Watcher, events: EventBatch): HeldEvents[] | null {
    const known = this.#streaming.get(events);
    const shared = known?.batch.transfers.size ? known : null;
    if (shared?.batch.chunks.isKept && !watcher.stream.convertsMessages) return [shared];
    const share = this.#maybeTake(watcher, chunkBytesOf(events) + (shared ? 0 : events.listBytes));
    if (share === null) return null;
    if (shared !== null) return [shared, { share, users: 0 }];
    const held = { share, users: 0, batch: this.#streamed.open(events, share) };
    this.#streaming.set(events, held);
    return [held];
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
    const bytes = this.#mustStream(stream, events)
      ? chunkBytesOf(events) + events.listBytes
      : wholeBytesOf(stream, events);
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
    for (const queued of this.#queued.get(stream) ?? NOTHING_QUEUED) {
      if (queued.hasDrained || stream.queuedBytes === 0) this.#forget(stream, queued);
      else queued.hasDrained = true;
    }
  }

  /** Stops counting the events that the stream has queued. */
  forget(stream: WatcherStream): void {
    for (const queued of this.#queued.get(stream) ?? NOTHING_QUEUED) this.#forget(stream, queued);
  }

  #forget(stream: WatcherStream, queued: QueuedEvents): void {
    const all = this.#queued.get(stream);
    if (!all?.delete(queued)) return;
    if (all.size === 0) this.#queued.delete(stream);
    queued.endSupervision();
    this.#letGo(queued.held);
  }

  #onQueued(stream: WatcherStream, held: HeldEvents): void {
    const endSupervision = this.#budget.supervise({
      share: held.share,
      poll: () => {
        if (queued.hasDrained && stream.queuedBytes === 0) this.#forget(stream, queued);
        return stream.transfer?.awaitsClient === false ? null : stream.queuedBytes;
      },
      evict: (isOversized) => {
        // An HTTP response has only a chunk queued. The rest is limited by `StreamedEvents`.
        if (isOversized && !stream.convertsMessages)
          stream.dropConnection("the client does not read its events");
        this.#forget(stream, queued);
      },
    });
    const queued: QueuedEvents = { held, endSupervision, hasDrained: false };
    this.#queued.set(stream, (this.#queued.get(stream) ?? new Set()).add(queued));
  }

  #letGo(held: HeldEvents): void {
    held.users -= 1;
    if (held.users === 0) held.share.release();
  }
}

const NOTHING_QUEUED: readonly QueuedEvents[] = [];

function wholeBytesOf({ convertsMessages }: WatcherStream, { sizeBytes }: EventBatch): number {
  return convertsMessages ? CONVERTED_FACTOR * sizeBytes : sizeBytes;
}

/** The most that a stream holds if it gets one chunk at a time, converted or not. */
function chunkBytesOf({ largestBytes }: EventBatch): number {
  return QUEUED_BYTES + CONVERTED_FACTOR * (CHUNK_BYTES_MIN + largestBytes);
}
