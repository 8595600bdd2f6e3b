import type { Timer } from "@conclave/base";
import type { ShardKeys } from "@conclave/client/internal";
import type { Member } from "../../member/member.ts";
import { BarrierFeed } from "./barrier-feed.ts";
import { IDLE_CHECK_MS, IDLE_MS } from "./idle.ts";
import { type Listing, NameFeed } from "./name-feed.ts";
import { ShardFeed } from "./shard-feed.ts";

/** Feeds that are open at once: one for each list, shard group or barrier being viewed. Count. */
const FEEDS_MAX = 32;

interface Feed {
  close(): void;
}

/** The feeds that open pages use. Each is shared by all pages, and closed when it is idle. */
export class NameFeeds {
  readonly #member: Pick<Member, "state" | "clock">;
  /** The least recently used is first. */
  readonly #feeds = new Map<string, { readonly feed: Feed; readonly usedMs: number }>();
  readonly #barrierScans = new Set<BarrierFeed>();
  #idling: Timer | null = null;

  constructor(member: Pick<Member, "state" | "clock">) {
    this.#member = member;
  }

  of<Row>(listing: Listing<Row>, prefix: string): NameFeed<Row> {
    const open = (onOver: () => void) => new NameFeed(this.#member, listing, prefix, onOver);
    return this.#use(`${listing.names}\n${prefix}`, open);
  }

  shardGroup(keys: ShardKeys, namespace: string): ShardFeed {
    const open = (onOver: () => void) => new ShardFeed(this.#member, keys, namespace, onOver);
    return this.#use(`${keys.prefix}\n${namespace}`, open);
  }

  barriers(prefix: string): BarrierFeed {
    const open = (onOver: () => void) =>
      new BarrierFeed(this.#member, prefix, this.#barrierScans, onOver);
    return this.#use(`barriers\n${prefix}`, open);
  }

  #use<Kind extends Feed>(key: string, open: (onOver: () => void) => Kind): Kind {
    let feed = this.#feeds.get(key)?.feed;
    this.#feeds.delete(key);
    if (feed === undefined) {
      const [oldest] = this.#feeds.keys();
      if (this.#feeds.size >= FEEDS_MAX && oldest !== undefined) this.#close(oldest);
      feed = open(() => this.#close(key));
    }
    this.#feeds.set(key, { feed, usedMs: this.#member.clock.nowMs() });
    if (this.#idling === null) this.#idle();
    return feed as Kind;
  }

  #close(key: string): void {
    this.#feeds.get(key)?.feed.close();
    this.#feeds.delete(key);
  }

  #idle(): void {
    const { clock } = this.#member;
    this.#idling = clock.setTimer(IDLE_CHECK_MS, () => {
      this.#idling = null;
      for (const [key, { usedMs }] of this.#feeds)
        if (clock.nowMs() - usedMs >= IDLE_MS) this.#close(key);
      if (this.#feeds.size > 0) this.#idle();
    });
  }

  close(): void {
    for (const key of [...this.#feeds.keys()]) this.#close(key);
    this.#idling?.cancel();
  }
}
