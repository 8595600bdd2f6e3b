import {
  type ByteString,
  bytesOf,
  keyAfter,
  prefixEnd,
  type Timer,
  utf8ByteString,
} from "@conclave/base";
import { OrderedMap } from "@conclave/state-machine";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Report } from "../../reporting/report.ts";
import { type Keys, type ReadRange, StoreReader } from "./store-reader.ts";

/** Tracked names. Beyond it, the page reports that the list is incomplete. Count. */
export const NAMES_MAX = 50_000;
/** How long one slice of reading may block the event loop, and the pause between slices. Milliseconds. */
export const SLICE_MS = 1;
export const PAUSE_MS = 4;
/** The minimum interval between two versions of a list. Milliseconds. */
export const VERSION_MS = 400;
/** Keys of the index that one step of the scan searches for a name. Count. */
export const STEP_KEYS = 1_000;

/** Describes a list of named items, each stored in one or more keys. */
export interface Listing<Row> {
  /** The prefix of the keys that define the names. */
  readonly names: string;
  /** The prefix of other keys that affect a row. The name follows it too. */
  readonly details?: string;
  /** The keys that a user must be able to read to see a name. */
  readonly keysOf: (part: string) => readonly Keys[];
  /** Keys whose changes do not affect a row. */
  readonly ignored?: RegExp;
  /** Returns null if the item does not exist. Failing items are listed first. It must read only a few keys. */
  readonly read: (
    store: StoreReader,
    part: string,
  ) => { readonly row: Row; readonly isFailing: boolean } | null;
}

export interface Listed<Row> {
  readonly namespace: string;
  /** The ranges of {@link Listing.keysOf}. */
  readonly ranges: readonly ReadRange[];
  /** In lower case. */
  readonly searched: string;
  readonly isFailing: boolean;
  readonly row: Row;
}

interface Item {
  readonly namespace: string;
  /** The name as it is encoded in keys. */
  readonly part: string;
}

/**
 * A list with one row for each name, in all namespaces that start with a prefix. A namespace can be
 * any text and is not recorded, so the initial scan searches the index in memory, and skips the
 * keys below each name. After that only changed rows are read again.
 */
export class NameFeed<Row> {
  /** All keys that start with the prefix. */
  readonly range: ReadRange;
  readonly #prefix: ByteString;
  isComplete = false;
  readonly #member: MemberView;
  readonly #report: Report;
  readonly #listing: Listing<Row>;
  /** In the order of the list. */
  readonly #rows = new OrderedMap<Listed<Row>>();
  /** The key of each name in `#rows`. */
  readonly #places = new Map<string, ByteString>();
  readonly #changed = new Map<string, Item>();
  /** Where the scan continues; null once it is complete. */
  #next: ByteString | null;
  #changes = 1;
  #all: readonly Listed<Row>[] = [];
  #allAt = 0;
  #allMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | null = null;

  /** It ends `report` if it must be replaced: the state was reset, or reading has fallen behind. */
  constructor(member: MemberView, report: Report, listing: Listing<Row>, prefix: string) {
    this.#member = member;
    this.#report = report;
    this.#listing = listing;
    this.#prefix = utf8ByteString(prefix);
    this.#next = this.#prefix;
    this.range = new StoreReader(member, "").rangeOf({ prefix });
    member.observeKeys(report, {
      onChange: ({ key }) => {
        if (key.startsWith(this.#prefix)) this.#onKey(key);
      },
      onReset: () => report.end(),
    });
    this.#schedule();
  }

  /** Whether the limit on tracked names has been reached. */
  get isTruncated(): boolean {
    return this.#places.size >= NAMES_MAX;
  }

  /** Failing items first, then by name. A new array is built only after a change, and at most every {@link VERSION_MS}. */
  get all(): readonly Listed<Row>[] {
    const nowMs = this.#member.nowMs();
    if (this.#allAt !== this.#changes && nowMs - this.#allMs >= VERSION_MS) {
      this.#all = this.#rows.values();
      this.#allAt = this.#changes;
      this.#allMs = nowMs;
    }
    return this.#all;
  }

  /** Schedules the next slice of reading. */
  #schedule(): void {
    this.#timer = this.#report.setTimer(PAUSE_MS, () =>
      this.#member.whenLoaded(this.#report, () => this.#readSlice()),
    );
  }

  #readSlice(): void {
    this.#timer = null;
    const untilMs = performance.now() + SLICE_MS;
    let isLeft = true;
    while (isLeft && performance.now() < untilMs) isLeft = this.#readOne();
    if (isLeft) this.#schedule();
  }

  /** @returns whether there was anything to read */
  #readOne(): boolean {
    for (const [id, item] of this.#changed) {
      this.#changed.delete(id);
      this.#read(item);
      return true;
    }
    if (this.#next === null) return false;
    this.#next = this.isTruncated ? null : this.#scanFrom(this.#next);
    if (this.#next === null) {
      this.isComplete = true;
      this.#allMs = Number.NEGATIVE_INFINITY; // A partial list must not be reported as complete.
      this.#changes += 1;
    }
    return true;
  }

  /** Reads at most one name. @returns where the scan continues, or null at its end */
  #scanFrom(start: ByteString): ByteString | null {
    const { names } = this.#listing;
    const hasName = (key: ByteString): boolean => key.includes(names, this.#prefix.length);
    const last = this.#member.indexedKeys(start, this.range.end, STEP_KEYS, hasName).at(-1);
    if (last === undefined) return null;
    const item = this.#itemOf(last, names);
    if (item === null) return keyAfter(last);
    this.#read(item);
    const end = last.indexOf("/", item.at + names.length);
    return end === -1 ? keyAfter(last) : prefixEnd(last.slice(0, end + 1));
  }

  /** Splits a stored key around `marker`, which is at index `at`. Null if the key lacks it. */
  #itemOf(key: ByteString, marker: string): (Item & { readonly at: number }) | null {
    const at = key.indexOf(marker, this.#prefix.length);
    if (at === -1) return null;
    const [part = ""] = key.slice(at + marker.length).split("/", 1);
    return { namespace: bytesOf(key.slice(0, at)).toString(), part, at };
  }

  #read(item: Item): void {
    const { namespace, part } = item;
    const id = idOf(item);
    const known = this.#places.get(id);
    if (!isPart(part) || (known === undefined && this.isTruncated)) return;
    const store = new StoreReader(this.#member, namespace);
    const found = this.#listing.read(store, part);
    if (known === undefined && found === null) return;
    if (known !== undefined) {
      this.#rows.delete(known);
      this.#places.delete(id);
    }
    if (found !== null) {
      const place = utf8ByteString(`${found.isFailing ? 0 : 1}${id}`);
      const ranges = this.#listing.keysOf(part).map((keys) => store.rangeOf(keys));
      const searched = (namespace + nameOfPart(part)).toLowerCase();
      this.#rows.set(place, { ...found, namespace, ranges, searched });
      this.#places.set(id, place);
    }
    this.#changes += 1;
  }

  #onKey(key: ByteString): void {
    const { names, details, ignored } = this.#listing;
    const item = this.#itemOf(key, names) ?? (details ? this.#itemOf(key, details) : null);
    if (item === null || ignored?.test(key.slice(item.at))) return;
    this.#changed.set(idOf(item), item);
    if (this.#changed.size > NAMES_MAX) this.#report.end();
    else if (this.#timer === null) this.#schedule();
  }
}

/** Sorts by namespace, then by name. */
const idOf = ({ namespace, part }: Item): string => `${namespace}\0${part}`;

/** Decodes a name. Requires: {@link isPart}. */
export const nameOfPart = (part: string): string => decodeURIComponent(part);

/** Whether a part of a key is a name in the SDK's encoding. Other clients can write arbitrary keys there. */
export function isPart(part: string): boolean {
  try {
    return part !== "" && encodeURIComponent(decodeURIComponent(part)) === part;
  } catch {
    return false;
  }
}
