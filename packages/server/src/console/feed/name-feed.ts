import type { ByteString, Timer } from "@conclave/base";
import { OrderedMap, rangeContains } from "@conclave/state-machine";
import type { Member } from "../../member/member.ts";
import { type Keys, StoreReader } from "./store-reader.ts";

/** Names that are kept in mind. Count. Of more, some are not listed, and the page says so. */
export const NAMES_MAX = 50_000;
/** How long reading may keep the event loop at a time, and how long it leaves it alone. Milliseconds. */
export const SLICE_MS = 1;
export const PAUSE_MS = 4;
/** Between two versions. Milliseconds. */
export const VERSION_MS = 400;

/** Something that has names, each told by one key or by many. */
export interface Listing<Row> {
  /** What the keys begin with that make a name exist. */
  readonly names: string;
  /** All keys that tell something of a name. */
  readonly keys: Keys;
  /** Which part of such a key is the name, between slashes, from 0. */
  readonly nameAt: number;
  /** Keys whose changes do not affect a row. */
  readonly ignored?: RegExp;
  /** Null: it is gone. What is in trouble stands first. It reads a few keys, however many there are. */
  readonly read: (
    store: StoreReader,
    part: string,
  ) => { readonly row: Row; readonly isTrouble: boolean } | null;
}

interface Listed<Row> {
  /** As in keys. */
  readonly part: string;
  /** In lower case. */
  readonly searched: string;
  readonly isTrouble: boolean;
  readonly row: Row;
}

/**
 * A list of names with a row for each. Names are found from one to the next, never by going through the keys below them; then changes tell
 * which rows to read again. So a page costs what changes, not what there is.
 */
export class NameFeed<Row> {
  readonly store: StoreReader;
  isComplete = false;
  readonly #member: Pick<Member, "state" | "clock">;
  readonly #listing: Listing<Row>;
  /** In the order of the list. */
  readonly #rows = new OrderedMap<Listed<Row>>();
  /** Where each name stands there. */
  readonly #places = new Map<string, string>();
  readonly #changed = new Set<string>();
  /** Where to look for the next name; null: all are found. */
  #next: string | null;
  #troubles = 0;
  #changes = 1;
  #all: readonly Listed<Row>[] = [];
  #allAt = 0;
  #allMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | null = null;
  #isOver = false;
  readonly #end: () => void;
  readonly #onOver: () => void;

  /** @param onOver all has to be read anew: the state was replaced, or more changes than reading keeps up with */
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
    this.#readOn();
  }

  /** There are more names than are kept in mind. */
  get isTruncated(): boolean {
    return this.#places.size >= NAMES_MAX;
  }

  /** How many are in trouble. */
  get troubles(): number {
    return this.#troubles;
  }

  /** Trouble first, then by name. The same array until something changed; not a new one for each change of a crowd. */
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

  /** What is due to be read, in slices. */
  #readOn(): void {
    const { clock, state } = this.#member;
    this.#timer = clock.setTimer(PAUSE_MS, () => state.whenLoaded(() => this.#readSlice()));
  }

  #readSlice(): void {
    this.#timer = null;
    if (this.#isOver) return;
    const untilMs = performance.now() + SLICE_MS;
    let isLeft = true;
    while (isLeft && performance.now() < untilMs) isLeft = this.#readOne();
    if (isLeft) this.#readOn();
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
    const to = `${names.slice(0, -1)}0`; // behind all that begins with `names`
    const [pair] = this.store.list({ from: this.#next, to }, { limit: 1, keysOnly: true }).items;
    if (pair === undefined || this.isTruncated) {
      this.#next = null;
      this.isComplete = true;
      this.#allMs = Number.NEGATIVE_INFINITY; // nobody is told that a part of it is all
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
      this.#troubles -= Number(this.#rows.get(known)?.isTrouble);
      this.#rows.delete(known);
      this.#places.delete(part);
    }
    if (found !== null) {
      const place = `${found.isTrouble ? 0 : 1}${part}`;
      this.#rows.set(place, { ...found, part, searched: nameOfPart(part).toLowerCase() });
      this.#places.set(part, place);
      this.#troubles += Number(found.isTrouble);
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
    else if (this.#timer === null) this.#readOn();
  }
}

/** As people gave it. Requires: {@link isPart}. */
export const nameOfPart = (part: string): string => decodeURIComponent(part);

/** Whether a part of a key is a name as the SDK writes it. Others may have written there what they like. */
export function isPart(part: string): boolean {
  try {
    return part !== "" && encodeURIComponent(decodeURIComponent(part)) === part;
  } catch {
    return false;
  }
}
