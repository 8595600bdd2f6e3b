/** Reads the writes that LevelDB has not yet moved into a table. This needs no disk space. */
import { readdir, readFile } from "node:fs/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type ByteString, byteStringOf } from "@conclave/base";
import { OrderedMap } from "@conclave/state-machine";
import { fileName, numberOf } from "./find-damage.ts";
import { readLogRecords } from "./formats.ts";
import type { ManifestFollower } from "./manifest-follower.ts";
import { type RecordVisitor, visitTables } from "./read-tables.ts";
import { type TableOnDisk, TableUnreadable } from "./table-file.ts";
import { decodeBatch } from "./write-batch.ts";

/** How much of a log is decoded in one turn of the event loop, unless a batch is larger. */
const SLICE_BYTES = 64 * 1024;
/** How many logged records are visited between two pauses. */
const CHUNK_RECORDS = 1_000;

/** The last value that the logs have for each key; null for a deletion. */
export type LoggedRecords = OrderedMap<Uint8Array | null>;

/**
 * The contents of an open database's logs, oldest first. All earlier writes are in its tables.
 * Requires: nothing is written meanwhile.
 */
export async function readLogs(
  directory: string,
  manifest: Pick<ManifestFollower, "liveFiles">,
): Promise<readonly Uint8Array[]> {
  for (;;) {
    const { logNumber } = await manifest.liveFiles();
    const listed = (await readdir(directory)).flatMap((name) => numberOf(name, "log") ?? []);
    const later = listed.filter((number) => number > logNumber).sort((a, b) => a - b);
    const reading = Promise.all(
      [logNumber, ...later].map((number) => readFile(`${directory}/${fileName(number, "log")}`)),
    );
    await reading.catch(() => {});
    // Otherwise LevelDB has finished a table meanwhile, and may have deleted a log.
    if ((await manifest.liveFiles()).logNumber === logNumber) return reading;
  }
}

/** @throws TableUnreadable if a log is damaged */
export async function decodeLogs(logs: readonly Uint8Array[]): Promise<LoggedRecords> {
  const logged: LoggedRecords = new OrderedMap();
  for (const log of logs) {
    const bytes = Buffer.from(log.buffer, log.byteOffset, log.length);
    // A preallocated file ends with zeros.
    for (let at = 0; bytes.subarray(at).some((byte) => byte !== 0); await nextTurn()) {
      const { records, end } = readLogRecords(bytes, "cut-short", at, at + SLICE_BYTES);
      if (records.length === 0) throw new TableUnreadable("a LevelDB log is damaged");
      for (const record of records) {
        for (const { key, value } of decodeBatch(record).changes) {
          // LevelDB has the byte string in UTF-8.
          logged.set(key.toString() as ByteString, value);
        }
      }
      at = end;
    }
  }
  return logged;
}

/** Like {@link visitTables}, but the logged records take precedence. */
export async function* visitWithLogged(
  tables: readonly TableOnDisk[],
  logged: LoggedRecords,
  from: string,
  to: string,
  visit: RecordVisitor,
): AsyncGenerator<void> {
  const entries = logged.entries(from as ByteString, to as ByteString);
  let next: readonly [string, Uint8Array | null] | undefined = entries.next().value;
  const visitNext = (): void => {
    const [key, value] = next!;
    if (value !== null) visit(Buffer.from(key, "latin1"), key.length, value, 0, value.length);
    next = entries.next().value;
  };
  yield* visitTables(tables, from, to, (key, keyLength, source, start, end) => {
    const name = byteStringOf(key, 0, keyLength);
    while (next !== undefined && next[0] < name) visitNext();
    if (next?.[0] === name) visitNext();
    else visit(key, keyLength, source, start, end);
  });
  for (let count = 1; next !== undefined; count += 1) {
    visitNext();
    if (count % CHUNK_RECORDS === 0) yield await nextTurn();
  }
}
