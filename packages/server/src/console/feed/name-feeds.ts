import type { ShardKeys } from "@conclave/client/internal";
import { SourceFailed } from "../../reporting/boundary.ts";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Report } from "../../reporting/report.ts";
import { BarrierFeed } from "./barrier-feed.ts";
import { IDLE_CHECK_MS, IDLE_MS, RETRY_MS } from "./idle.ts";
import { type Listing, NameFeed } from "./name-feed.ts";
import { ShardFeed } from "./shard-feed.ts";

/** Feeds that are open at once: one for each list, shard group or barrier being viewed. Count. */
const FEEDS_MAX = 32;

interface OpenFeed {
  /** Undefined if it failed while it was opened. */
  readonly feed: unknown;
  readonly report: Report;
  usedMs: number;
}

/** The feeds that open pages use. Each is shared by all pages, and closed when it is idle. */
export class NameFeeds {
  readonly #member: MemberView;
  /** The least recently used is first. */
  readonly #feeds = new Map<string, OpenFeed>();
  readonly #barrierScans = new Set<BarrierFeed>();
  #idling: Report | null = null;

  constructor(member: MemberView) {
    this.#member = member;
  }

  of<Row>(listing: Listing<Row>, prefix: string): NameFeed<Row> {
    const open = (report: Report) => new NameFeed(this.#member, report, listing, prefix);
    return this.#use(`${listing.names}\n${prefix}`, open);
  }

  shardGroup(keys: ShardKeys, namespace: string): ShardFeed {
    const open = (report: Report) => new ShardFeed(this.#member, report, keys, namespace);
    return this.#use(`${keys.prefix}\n${namespace}`, open);
  }

  barriers(prefix: string): BarrierFeed {
    const open = (report: Report) =>
      new BarrierFeed(this.#member, report, prefix, this.#barrierScans);
    return this.#use(`barriers\n${prefix}`, open);
  }

  /** @throws SourceFailed */
  #use<Feed>(key: string, open: (report: Report) => Feed): Feed {
    const known = this.#feeds.get(key);
    const isUsable = known !== undefined && (known.report.isRunning || known.report.hasFailed);
    this.#feeds.delete(key);
    const used = isUsable ? known : this.#open(open);
    this.#feeds.set(key, used);
    if (this.#idling === null) this.#closeIdleLater();
    if (used.report.hasFailed) throw new SourceFailed("the feed of a list has failed");
    used.usedMs = this.#member.nowMs();
    return used.feed as Feed;
  }

  #open(open: (report: Report) => unknown): OpenFeed {
    const [oldest] = this.#feeds.keys();
    if (this.#feeds.size >= FEEDS_MAX && oldest !== undefined) this.#close(oldest);
    const report = this.#member.beginReport("console");
    return { feed: report.guard(open)(report), report, usedMs: this.#member.nowMs() };
  }

  #close(key: string): void {
    this.#feeds.get(key)?.report.end();
    this.#feeds.delete(key);
  }

  #closeIdleLater(): void {
    this.#idling = this.#member.beginReport("console", () => this.close());
    this.#idling.setTimer(IDLE_CHECK_MS, () => {
      this.#idling = null;
      for (const [key, { report, usedMs }] of this.#feeds) {
        const keptMs = report.hasFailed ? RETRY_MS : IDLE_MS;
        if (this.#member.nowMs() - usedMs >= keptMs) this.#close(key);
      }
      if (this.#feeds.size > 0) this.#closeIdleLater();
    });
  }

  close(): void {
    for (const key of [...this.#feeds.keys()]) this.#close(key);
    this.#idling?.end();
    this.#idling = null;
  }
}
