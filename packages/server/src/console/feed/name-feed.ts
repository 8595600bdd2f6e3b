import type { ByteString, Timer } from "@conclave/base";
import { OrderedMap, rangeContains } from "@conclave/state-machine";
import type { Member } from "../../member/member.ts";
import { type Keys, StoreReader } from "./store-reader.ts";

/** Tracked names. Beyond it, the page reports that the list is incomplete. Count. */
export const NAMES_MAX = 50_000;
/** How long one slice of reading may block the event loop, and the pause between slices. Milliseconds. */
export const SLICE_MS = 1;
export const PAUSE_MS = 4;
/** The minimum interval between two versions of a list. Milliseconds. */
export const VERSION_MS = 400;

/** Describes a list of named items, each stored in one or more keys. */
export interface Listing<Row> {
  /** The prefix of the keys that define the names. */
  readonly names: string;
  /** All keys that affect a row. */
  readonly keys: Keys;
  /** The index of the name among the slash-separated parts of such a key. */
  readonly nameAt: number;
  /** Keys whose changes do not affect a row. */
  readonly ignored?: RegExp;
  /** Returns null if the item does not exist. Failing items are listed first. It must read only a few keys. */
  readonly read: (
    store: StoreReader,
    part: string,
  ) => { readonly row: Row; readonly isFailing: boolean } | null;
}

interface Listed<Row> {
  /** The name as it is encoded in keys. */
  readonly part: string;
  /** In lower case. */
  readonly searched: string;
  readonly isFailing: boolean;
  readonly row: Row;
}

/**
 * A list with one row for each name. The initial scan skips from name to name without reading the keys below them. After that only
 * changed rows are read again, so the cost depends on the rate of changes and not on the size of the store.
 */
export class NameFeed<Row> {
  readonly store: StoreReader;
  isComplete = false;
  readonly #member: Pick<Member, "state" | "clock">;
  readonly #listing: Listing<Row>;
  /** In the order of the list. */
  readonly #rows = new OrderedMap<Listed<Row>>();
  /** The key of each name in `#rows`. */
  readonly #places = new Map<string, string>();
  readonly #changed = new Set<string>();
  /** Where the scan continues; null once it is complete. */
  #next: string | null;
  #failures = 0;
  #changes = 1;
  #all: readonly Listed<Row>[] = [];
  #allAt = 0;
  #allMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | null = null;
  #isOver = false;
  readonly #end: () => void;
  readonly #onOver: () => void;

  /** @param onOver called when the feed must be replaced: the state was reset, or reading has fallen too far behind */
  constructor(
    member: Pick<Member, "state" | "clock">,
    listing: Listing<Row>,
    namespace: string,
    onOver: () => void,
  ) {
    this.#member = member;
    this.#listing = listing;
    this.#next = listing.names;
    this.store = new StoreReader(member, namespace);
    const range = this.store.rangeOf(listing.keys);
    this.#end = member.state.machine.observeKeys({
      onChange: ({ key }) => {
        if (rangeContains(range, key)) this.#onKey(key);
      },
      onReset: onOver,
    });
    this.#onOver = onOver;
    this.#schedule();
  }

  /** Whether the limit on tracked names has been reached. */
  get isTruncated(): boolean {
    return this.#places.size >= NAMES_MAX;
  }

  /** The number of failing items. */
  get failures(): number {
    return this.#failures;
  }

  /** Failing items first, then by name. A new array is built only after a change, and at most every {@link VERSION_MS}. */
  get all(): readonly Listed<Row>[] {
    const nowMs = this.#member.clock.nowMs();
    if (this.#allAt !== this.#changes && nowMs - this.#allMs >= VERSION_MS) {
      this.#all = this.#rows.values();
      this.#allAt = this.#changes;
      this.#allMs = nowMs;
    }
    return this.#all;
  }

  close(): void {
    this.#isOver = true;
    this.#timer?.cancel();
    this.#end();
  }

  /** Schedules the next slice of reading. */
  #schedule(): void {
    const { clock, state } = this.#member;
    this.#timer = clock.setTimer(PAUSE_MS, () => state.whenLoaded(() => this.#readSlice()));
  }

  #readSlice(): void {
    this.#timer = null;
    if (this.#isOver) return;
    const untilMs = performance.now() + SLICE_MS;
    let isLeft = true;
    while (isLeft && performance.now() < untilMs) isLeft = this.#readOne();
    if (isLeft) this.#schedule();
  }

  /** @returns whether there was anything to read */
  #readOne(): boolean {
    for (const part of this.#changed) {
      this.#changed.delete(part);
      this.#read(part);
      return true;
    }
    if (this.#next === null) return false;
    const { names } = this.#listing;
    const to = `${names.slice(0, -1)}0`; // The end of the prefix `names`.
    const [pair] = this.store.list({ from: this.#next, to }, { limit: 1, keysOnly: true }).items;
    if (pair === undefined || this.isTruncated) {
      this.#next = null;
      this.isComplete = true;
      this.#allMs = Number.NEGATIVE_INFINITY; // A partial list must not be reported as complete.
      this.#changes += 1;
      return true;
    }
    const key = pair.keyText;
    const end = key.indexOf("/", names.length);
    this.#next = end === -1 ? `${key}\0` : `${key.slice(0, end)}0`;
    this.#read(key.slice(names.length, end === -1 ? undefined : end));
    return true;
  }

  #read(part: string): void {
    const known = this.#places.get(part);
    if (!isPart(part) || (known === undefined && this.isTruncated)) return;
    const found = this.#listing.read(this.store, part);
    if (known === undefined && found === null) return;
    if (known !== undefined) {
      this.#failures -= Number(this.#rows.get(known)?.isFailing);
      this.#rows.delete(known);
      this.#places.delete(part);
    }
    if (found !== null) {
      const place = `${found.isFailing ? 0 : 1}${part}`;
      this.#rows.set(place, { ...found, part, searched: nameOfPart(part).toLowerCase() });
      this.#places.set(part, place);
      this.#failures += Number(found.isFailing);
    }
    this.#changes += 1;
  }

  #onKey(key: ByteString): void {
    const { nameAt, ignored } = this.#listing;
    const text = this.store.keyText(key);
    const part = text.split("/", nameAt + 1)[nameAt];
    if (part === undefined || ignored?.test(text)) return;
    this.#changed.add(part);
    if (this.#changed.size > NAMES_MAX) this.#onOver();
    else if (this.#timer === null) this.#schedule();
  }
}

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
