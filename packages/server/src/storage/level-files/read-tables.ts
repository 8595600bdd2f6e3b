import { fileName } from "./find-damage.ts";
import type { LiveFiles } from "./formats.ts";
import type { TableOnDisk } from "./table-file.ts";
import { compareKeys, visitVersions } from "./table-merge.ts";

/** Receives a record without copying: the key is `key[0, keyLength)`, the value `source[start, end)`. Both buffers are reused. */
export type RecordVisitor = (
  key: Uint8Array,
  keyLength: number,
  source: Uint8Array,
  start: number,
  end: number,
) => void;

export function tablesOf(live: LiveFiles, directory: string): readonly TableOnDisk[] {
  return [...live.tables].map(([number, table]) => {
    return { path: `${directory}/${fileName(number, "ldb")}`, ...table };
  });
}

/**
 * Visits the records in [from, to) in order, bypassing LevelDB. Table levels are ignored: for each key, the highest sequence number wins.
 * Yields periodically, so that the caller can pause.
 *
 * Requires: keys are UTF-8 encoded byte strings.
 * @throws TableUnreadable, possibly after some visits, if a table is missing or has an unsupported format
 */
export function visitTables(
  tables: readonly TableOnDisk[],
  from: string,
  to: string,
  visit: RecordVisitor,
): AsyncGenerator<void> {
  const first = Buffer.from(from);
  const end = Buffer.from(to);
  const concerned = tables.filter(
    ({ firstKey, lastKey }) => first.compare(lastKey) <= 0 && end.compare(firstKey) > 0,
  );
  let hasBegun = false;
  let decoded = Buffer.alloc(64);
  return visitVersions(concerned, end, (cursor, isNewest) => {
    if (!isNewest || cursor.isDeletion) return;
    const { key, keyLength } = cursor;
    hasBegun ||= compareKeys(first, first.length, key, keyLength) <= 0;
    if (!hasBegun) return;
    if (keyLength > decoded.length) decoded = Buffer.alloc(2 * keyLength);
    const length = decodeKey(key, keyLength, decoded);
    visit(decoded, length, cursor.bytes, cursor.valueStart, cursor.valueEnd);
  });
}

/** Decodes a key from UTF-8, in which each byte above 0x7f takes two bytes. @returns its length in `target` */
function decodeKey(key: Uint8Array, keyLength: number, target: Uint8Array): number {
  let length = 0;
  for (let at = 0; at < keyLength; at += 1) {
    let byte = key[at]!;
    if (byte >= 0x80) {
      at += 1;
      byte = ((byte & 0x03) << 6) | (key[at]! & 0x3f);
    }
    target[length] = byte;
    length += 1;
  }
  return length;
}
