import type { ByteString } from "@conclave/base";
import type { Outage } from "@conclave/console";
import type { Rights } from "@conclave/state-machine";
import type { MemberView } from "../../reporting/member-view.ts";
import type { LeaseSearches } from "./lease-searches.ts";
import type { LeaseTimes } from "./lease-times.ts";
import type { NameFeeds } from "./name-feeds.ts";
import type { QueueFeed } from "./queue-feed.ts";
import type { Samples } from "./samples.ts";
import type { ReadRange } from "./store-reader.ts";
import type { TermHistory } from "./term-history.ts";

/** The sources that views read from. Using a feed that has failed throws `SourceFailed`. */
export interface ViewContext {
  readonly member: MemberView;
  readonly feed: QueueFeed;
  readonly lists: NameFeeds;
  readonly leaseSearches: LeaseSearches;
  readonly leaseTimes: LeaseTimes;
  readonly samples: Samples;
  /** Null if terms are not being recorded. */
  readonly terms: TermHistory | null;
  /** Oldest first. */
  readonly outages: readonly Outage[];
  readonly version: string;
  /** Infinity if there is no quota. */
  readonly quotaBytes: number;
  /** Whether the user may read all keys of the range. */
  readonly mayRead: (range: ReadRange) => boolean;
  readonly mayReadAll: (keys: Parameters<Rights["mayReadAll"]>[0]) => boolean;
  /** Empty if authentication is disabled. */
  readonly user: ByteString;
  /** Identifies the user's permissions in cache keys. */
  readonly rights: string;
}
