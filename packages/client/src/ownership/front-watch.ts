/** How a waiter near the front of a queue learns of its grant from events alone, without another read. */
import { type ByteString, byteStringOf, type Timer } from "@conclave/base";
import { type Claim, FilterType, type Event as WireEvent } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import type { ConclaveError } from "../errors.ts";
import { bytesToSend } from "../kv/keys.ts";
import type { Subscription } from "../watch/subscription.ts";
import { untilEvent } from "../watch/until-event.ts";
import type { Entry } from "./mutex.ts";
import { obstacles, type Place, queuePrefix, type View } from "./order.ts";

/** A watch without waiters is kept for the next one, for one to two times this long, ms. */
const LINGER_MS = 100;
/** Deletions that a watch remembers for the next waiter. A watch that receives this many without a waiter is closed. */
const RECENT_MAX = 16;

interface Deletion {
  readonly key: ByteString;
  readonly revision: number;
}

interface Waiter {
  readonly ownKey: ByteString;
  readonly claim: Claim;
  /** The entries before its own that have not been deleted yet, by key, the oldest first. */
  readonly ahead: Map<ByteString, Place>;
  /** At which `ahead` was read. */
  readonly revision: number;
  readonly onOver: (grantRevision: number | null) => void;
  readonly onFailed: (error: ConclaveError) => void;
}

/** The watches of one client, by name. */
export class FrontWatches {
  readonly #context: ClientContext;
  readonly #watches = new Map<string, FrontWatch>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /**
   * Waits until no entry of `view` blocks `entry`, which has one name.
   * @returns the view at that revision; null if `view` is not whole, its own key was deleted too, or events were compacted away
   * @throws the signal's reason, or the error of the watch
   */
  async untilUnblocked(
    { names, keys, claim }: Entry,
    { revision, queues }: View,
    signal: AbortSignal,
  ): Promise<View | null> {
    const { isWhole, ahead: places } = queues[0]!;
    const ahead = new Map(places.map((place) => [place.key, place]));
    const ownKey = byteStringOf(bytesToSend(keys[0]!));
    let view: View | null = null;
    await untilEvent(signal, (resolve, onFailed) => {
      const onOver = (at: number | null): void => {
        const queue = { ahead: [...ahead.values()], isWhole };
        view = at !== null && isWhole ? { revision: at, queues: [queue] } : null;
        resolve();
      };
      const waiter = { ownKey, claim, ahead, revision, onOver, onFailed };
      return [this.#watchAfter(names[0]!, revision).add(waiter)];
    });
    return view;
  }

  #watchAfter(name: string, revision: number): FrontWatch {
    const known = this.#watches.get(name);
    const leader = this.#context.transport.leaderForWatches;
    if (known && known.completeAfter <= revision && known.leader === leader) return known;
    const watch: FrontWatch = new FrontWatch(this.#context, name, revision, () => {
      if (this.#watches.get(name) === watch) this.#watches.delete(name);
    });
    this.#watches.set(name, watch);
    return watch;
  }
}

/**
 * Watches all deletions in one queue. It must be a single watch, because only that orders the deletion of a waiter's own key
 * against those of the keys before it (failure mode 4).
 */
class FrontWatch {
  /** Every deletion after this revision is remembered, or has yet to arrive. */
  completeAfter: number;
  /** The endpoint that it preferred. Under constant contention it would otherwise stay with a former leader. */
  readonly leader: string | undefined;
  readonly #context: ClientContext;
  readonly #subscription: Subscription;
  readonly #onClosed: () => void;
  readonly #waiters = new Set<Waiter>();
  /** The oldest first. */
  readonly #recent: Deletion[] = [];
  #unneededCount = 0;
  #wasUsed = false;
  #timer: Timer | null = null;

  constructor(context: ClientContext, name: string, revision: number, onClosed: () => void) {
    this.completeAfter = revision;
    this.leader = context.transport.leaderForWatches;
    this.#context = context;
    this.#onClosed = onClosed;
    const queue = context.namespace.rangeOf({ prefix: queuePrefix(name) });
    this.#subscription = context.handoverHub.open(
      { ...queue, startRevision: revision + 1, filters: [FilterType.NOPUT] },
      {
        onEvents: (events) => this.#onEvents(events),
        onFailed: (error) => {
          this.#close();
          for (const waiter of this.#waiters) waiter.onFailed(error);
        },
      },
    );
  }

  add(waiter: Waiter): { close(): void } {
    this.#waiters.add(waiter);
    this.#wasUsed = true;
    this.#unneededCount = 0;
    notify(waiter, this.#recent);
    return {
      close: () => {
        this.#waiters.delete(waiter);
        // A waiter that gave up is unlikely to return.
        if (this.#waiters.size === 0 && isBlocked(waiter)) this.#close();
        else this.#linger();
      },
    };
  }

  #onEvents(events: readonly WireEvent[]): void {
    const { namespace } = this.#context;
    const deletions = events.map(({ kv }) => ({
      key: byteStringOf(namespace.strip(kv!.key)),
      revision: kv!.modRevision,
    }));
    for (const deletion of deletions) {
      this.#recent.push(deletion);
      if (this.#recent.length <= RECENT_MAX) continue;
      this.completeAfter = this.#recent.shift()!.revision;
    }
    if (this.#waiters.size === 0) this.#unneededCount += deletions.length;
    if (this.#unneededCount >= RECENT_MAX) this.#close();
    for (const waiter of this.#waiters) notify(waiter, deletions);
  }

  #linger(): void {
    if (this.#timer !== null || this.#waiters.size > 0 || this.#subscription.isClosed) return;
    this.#wasUsed = false;
    this.#timer = this.#context.runtime.clock.setTimer(LINGER_MS, () => {
      this.#timer = null;
      if (this.#wasUsed) this.#linger();
      else this.#close();
    });
  }

  #close(): void {
    this.#timer?.cancel();
    this.#subscription.close();
    this.#onClosed();
  }
}

const isBlocked = ({ claim, ahead }: Waiter): boolean =>
  obstacles(claim, [...ahead.values()]).length > 0;

/** Requires: `deletions` end with a whole revision. */
function notify(waiter: Waiter, deletions: readonly Deletion[]): void {
  let grantRevision: number | null = null;
  let isOwnDeleted = false;
  for (const { key, revision } of deletions) {
    if (revision <= waiter.revision) continue;
    isOwnDeleted ||= key === waiter.ownKey;
    if (waiter.ahead.delete(key)) grantRevision = revision;
  }
  if (isOwnDeleted) waiter.onOver(null);
  else if (grantRevision !== null && !isBlocked(waiter)) waiter.onOver(grantRevision);
}
