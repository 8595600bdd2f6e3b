import { TableCursor, type TableOnDisk, TableUnreadable } from "./table-file.ts";

/** Receives one version of a record. @param isNewest false if the previous call was for a newer version of the same key */
export type VersionVisitor = (cursor: TableCursor, isNewest: boolean) => void;

/**
 * Visits every version of every record in the tables, by ascending key and then by descending sequence number. Yields before each read from
 * disk, so that the caller can pause.
 * @param end the first key that is not visited, as LevelDB stores it
 * @throws TableUnreadable, possibly after some visits
 */
export async function* visitVersions(
  tables: readonly TableOnDisk[],
  end: Buffer,
  visit: VersionVisitor,
): AsyncGenerator<void> {
  const merge = new TableMerge(tables, end);
  try {
    yield* merge.run(visit);
  } finally {
    await merge.close();
  }
}

/** A merged view of several tables. */
class TableMerge {
  /** Sorted by first key, descending. */
  readonly #waiting: TableOnDisk[];
  /** The cursor of the next table, opened in advance. */
  #opening: Promise<TableCursor> | null = null;
  /** Sorted by current record: by key, then newest first. */
  readonly #cursors: TableCursor[] = [];
  readonly #end: Buffer;
  /** The last key that was visited. */
  #last: Buffer = Buffer.alloc(64);
  #lastLength = -1;

  constructor(tables: readonly TableOnDisk[], end: Buffer) {
    this.#waiting = [...tables].sort((a, b) => Buffer.compare(b.firstKey, a.firstKey));
    this.#end = end;
    this.#openAhead();
  }

  async *run(visit: VersionVisitor): AsyncGenerator<void> {
    for (;;) {
      const first = this.#cursors[0];
      if (this.#isNextTableDue(first)) {
        await this.#takeTable();
        continue;
      }
      if (first === undefined || this.#isAtEnd(first)) return;
      if (this.#takeRun(first, visit)) {
        this.#putInOrder();
        continue;
      }
      yield;
      if (await first.nextOfNextWindow()) this.#putInOrder();
      else {
        this.#cursors.shift();
        await first.close();
      }
    }
  }

  async close(): Promise<void> {
    for (const cursor of this.#cursors) await cursor.close();
    const ahead = await this.#opening?.catch(() => null);
    await ahead?.close();
  }

  #isNextTableDue(first: TableCursor | undefined): boolean {
    const next = this.#waiting.at(-1);
    if (next === undefined) return false;
    const { firstKey } = next;
    return (
      first === undefined || compareKeys(firstKey, firstKey.length, first.key, first.keyLength) <= 0
    );
  }

  #isAtEnd({ key, keyLength }: TableCursor): boolean {
    return compareKeys(key, keyLength, this.#end, this.#end.length) >= 0;
  }

  async #takeTable(): Promise<void> {
    this.#waiting.pop();
    const cursor = await this.#opening;
    this.#openAhead();
    if (cursor === null) return;
    this.#cursors.unshift(cursor);
    this.#putInOrder();
  }

  #openAhead(): void {
    const next = this.#waiting.at(-1);
    this.#opening = next === undefined ? null : TableCursor.open(next);
    this.#opening?.catch(() => {}); // handled where it is awaited
  }

  /**
   * Consumes the first cursor's record, and the following ones while no other table can contain their keys. Tables rarely overlap.
   * @returns false if the cursor needs its next window
   */
  #takeRun(first: TableCursor, visit: VersionVisitor): boolean {
    let bound: Uint8Array = this.#end;
    let boundLength = bound.length;
    const waiting = this.#waiting.at(-1)?.firstKey;
    if (waiting !== undefined && compareKeys(waiting, waiting.length, bound, boundLength) < 0) {
      bound = waiting;
      boundLength = waiting.length;
    }
    const second = this.#cursors.at(1);
    if (second !== undefined && compareKeys(second.key, second.keyLength, bound, boundLength) < 0) {
      bound = second.key;
      boundLength = second.keyLength;
    }
    const { lastKey } = first.table;
    const isAlone = compareKeys(lastKey, lastKey.length, bound, boundLength) < 0;
    do {
      this.#take(first, visit);
      if (!first.next()) return false;
    } while (isAlone || compareKeys(first.key, first.keyLength, bound, boundLength) < 0);
    return true;
  }

  #take(cursor: TableCursor, visit: VersionVisitor): void {
    const { key, keyLength } = cursor;
    if (keyLength > this.#last.length) this.#last = Buffer.concat([this.#last], 2 * keyLength);
    const last = this.#last;
    const shorter = Math.min(keyLength, this.#lastLength);
    let at = 0;
    while (at < shorter && last[at] === key[at]) at += 1;
    const order = at < shorter ? last[at]! - key[at]! : this.#lastLength - keyLength;
    if (order === 0) {
      visit(cursor, false);
      return;
    }
    if (order > 0) throw new TableUnreadable("the keys of a LevelDB table are out of order");
    for (; at < keyLength; at += 1) last[at] = key[at]!;
    this.#lastLength = keyLength;
    visit(cursor, true);
  }

  /** Restores the order after the first cursor has advanced. */
  #putInOrder(): void {
    const cursors = this.#cursors;
    const moved = cursors[0]!;
    let at = 1;
    for (; at < cursors.length && isBefore(cursors[at]!, moved); at += 1) {
      cursors[at - 1] = cursors[at]!;
    }
    cursors[at - 1] = moved;
  }
}

function isBefore(a: TableCursor, b: TableCursor): boolean {
  const order = compareKeys(a.key, a.keyLength, b.key, b.keyLength);
  return order === 0 ? a.sequence > b.sequence : order < 0;
}

/** LevelDB's order: by bytes, then by length. For keys of this size, a loop is faster than calling `Buffer.compare`. */
export function compareKeys(
  a: Uint8Array,
  aLength: number,
  b: Uint8Array,
  bLength: number,
): number {
  const length = Math.min(aLength, bLength);
  for (let i = 0; i < length; i += 1) {
    const difference = a[i]! - b[i]!;
    if (difference !== 0) return difference;
  }
  return aLength - bLength;
}
