import type { Timer } from "@conclave/base";
import {
  GroupState,
  type KeyValue,
  SHARDS_MAX,
  type ShardKeys,
  type ShardsStatus,
  statusOf,
} from "@conclave/client/internal";
import { rangeContains } from "@conclave/state-machine";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Report } from "../../reporting/report.ts";
import { PAUSE_MS, SLICE_MS, VERSION_MS } from "./name-feed.ts";
import { StoreReader } from "./store-reader.ts";

/** Keys in one read of the initial scan. Count. */
const PAGE_KEYS = 100;
/** Changed keys that wait to be read. With more, the feed starts again. Count. */
const CHANGED_MAX = 2 * SHARDS_MAX;

/** Applies a key to a group. A malformed value counts as absent. */
export function applyKey(group: GroupState, key: string, pair: KeyValue | null): void {
  try {
    group.apply(key, pair);
  } catch {
    group.apply(key, null);
  }
}

/** One shard group, kept up to date. It is scanned once in slices; after that only changed keys are read. */
export class ShardFeed {
  readonly group: GroupState;
  readonly #member: MemberView;
  readonly #report: Report;
  readonly #store: StoreReader;
  readonly #end: string;
  readonly #changed = new Set<string>();
  /** Where the scan continues; null once it is complete. */
  #next: string | Uint8Array | null;
  #status: ShardsStatus | null = null;
  #statusMs = Number.NEGATIVE_INFINITY;
  #isStale = true;
  #timer: Timer | null = null;

  /** It ends `report` if it must be replaced: the state was reset, or reading has fallen behind. */
  constructor(member: MemberView, report: Report, keys: ShardKeys, namespace: string) {
    this.group = new GroupState(keys);
    this.#member = member;
    this.#report = report;
    this.#store = new StoreReader(member, namespace);
    this.#next = keys.prefix;
    this.#end = `${keys.prefix.slice(0, -1)}0`;
    const range = this.#store.rangeOf({ prefix: keys.prefix });
    member.observeKeys(report, {
      onChange: ({ key }) => {
        if (!rangeContains(range, key)) return;
        this.#changed.add(this.#store.keyText(key));
        if (this.#changed.size > CHANGED_MAX) report.end();
        else this.#schedule();
      },
      onReset: () => report.end(),
    });
    this.#schedule();
  }

  /** Null during the scan. It is recomputed only after a change, and at most every {@link VERSION_MS}. */
  get status(): ShardsStatus | null {
    const nowMs = this.#member.nowMs();
    if (this.#next === null && this.#isStale && nowMs - this.#statusMs >= VERSION_MS) {
      this.#status = statusOf(this.group);
      this.#statusMs = nowMs;
      this.#isStale = false;
    }
    return this.#status;
  }

  #schedule(): void {
    this.#timer ??= this.#report.setTimer(PAUSE_MS, () =>
      this.#member.whenLoaded(this.#report, () => this.#readSlice()),
    );
  }

  #readSlice(): void {
    this.#timer = null;
    this.#isStale = true;
    const untilMs = performance.now() + SLICE_MS;
    if (this.#next !== null) this.#scanPage(this.#next);
    for (const key of this.#changed) {
      this.#changed.delete(key);
      applyKey(this.group, key, this.#store.get(key));
      if (performance.now() >= untilMs) break;
    }
    if (this.#next !== null || this.#changed.size > 0) this.#schedule();
  }

  #scanPage(from: string | Uint8Array): void {
    const { items, count } = this.#store.list({ from, to: this.#end }, { limit: PAGE_KEYS });
    for (const pair of items) applyKey(this.group, pair.keyText, pair);
    const last = count > items.length ? items.at(-1) : undefined;
    this.#next = last === undefined ? null : Buffer.concat([last.key, Uint8Array.of(0)]);
  }
}
