import assert from "node:assert/strict";
import type { Chance } from "./chance.ts";

/** A cell is a mark and a number. Both sizes are multiples of 3, so marks survive base64. */
const MARK_BYTES = 9;
const CELL_BYTES = 18;
const TAPE_CELLS = 20_000;

export interface Pair {
  readonly key: string;
  readonly value: string;
}

/**
 * A user with a prefix of its own. Its keys, and every cell of its values, begin with its mark. A
 * key's name determines its value, so every response can be checked by itself.
 */
export class Tenant {
  readonly name: string;
  readonly prefix: string;
  /** The prefix of `changing`. */
  readonly watchedPrefix: string;
  /** The mark as text and as base64. */
  readonly marks: readonly Buffer[];
  /** Keys that are written once, sorted. The large values exceed a connection's initial window. */
  readonly large: readonly string[];
  readonly small: readonly string[];
  /** Keys that are written throughout the run. */
  readonly changing: readonly string[];
  token = "";
  /** Its session of the console. */
  cookie = "";
  readonly #tape: string;

  /** @param digit 0 to 9 */
  constructor(digit: number, chance: Chance) {
    this.name = `tenant${digit}`;
    const mark = `~${this.name}~`;
    assert.equal(mark.length, MARK_BYTES);
    this.prefix = `${mark}/`;
    this.watchedPrefix = `${this.prefix}changing/`;
    this.marks = [Buffer.from(mark), Buffer.from(btoa(mark))];
    const cellAt = (at: number): string => mark + `${at}`.padStart(CELL_BYTES - MARK_BYTES, "0");
    this.#tape = Array.from({ length: TAPE_CELLS }, (_, at) => cellAt(at)).join("");
    const keysOf = (folder: string, count: number, cellsMin: number, cellsMax: number): string[] =>
      Array.from({ length: count }, (_, nth) => {
        const cells = cellsMin + chance.below(cellsMax - cellsMin);
        return `${this.prefix}${folder}/${nth}-${chance.below(TAPE_CELLS - cells)}-${cells}`;
      }).sort();
    this.large = keysOf("large", 6, 4_000, 10_000);
    this.small = keysOf("small", 300, 1, 20);
    this.changing = [...keysOf("changing", 20, 1, 200), ...keysOf("changing", 1, 4_000, 10_000)];
  }

  valueAt(key: string): string {
    assert.ok(key.startsWith(this.prefix), `${this.name} received the key ${key}`);
    const [, first = 0, cells = 0] = key.split("-").map(Number);
    return this.#tape.slice(first * CELL_BYTES, (first + cells) * CELL_BYTES);
  }

  checkPair({ key, value }: Pair): void {
    assert.ok(value === this.valueAt(key), `the value of ${key} is damaged`);
  }

  checkPairs(pairs: readonly Pair[], keys: readonly string[]): void {
    const received = pairs.map(({ key }) => key);
    assert.deepEqual(received, keys);
    for (const pair of pairs) this.checkPair(pair);
  }
}

/** @returns a function that searches the chunks of one connection for the marks of `strangers` */
export function searchFor(
  strangers: readonly Tenant[],
  onFound: (stranger: Tenant) => void,
): (chunk: Buffer) => void {
  let tail = Buffer.alloc(0);
  return (chunk) => {
    const bytes = Buffer.concat([tail, chunk]);
    for (const stranger of strangers) {
      if (stranger.marks.some((mark) => bytes.includes(mark))) onFound(stranger);
    }
    tail = bytes.subarray(-CELL_BYTES);
  };
}
