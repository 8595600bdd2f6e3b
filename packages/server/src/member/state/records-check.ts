import { isError } from "@conclave/base";
import {
  hashOfStoredRecord,
  hashOfView,
  isSurelyOfRevision,
  KeyValueView,
  mainOfRevisionKeyBytes,
  REVISION_KEY_BYTES,
  subOfRevisionKeyBytes,
  TABLE,
} from "@conclave/state-machine";
import { errorCode } from "../../storage/disk/errors.ts";
import { isTableDamage } from "../../storage/level-files/table-file.ts";
import type { StateSnapshot } from "../../storage/state/state-store.ts";

const NAME = "FilesDiffer";
const OTHER_RECORDS = "its leases, users, members or alarms";

/** The records on disk are not those that the member serves, so a copy would be wrong. */
export class FilesDiffer extends Error {
  override readonly name = NAME;

  constructor(what: string) {
    super(`the member's files differ from the state that it serves, in ${what}`);
  }
}

/**
 * Also recognizes the copy of an error that arrives from a thread.
 * @returns the error to report if the member's files caused a read to fail; otherwise null
 */
export function differenceIn(error: unknown): Error | null {
  if (isTableDamage(error)) return new FilesDiffer(`their structure: ${error.message}`);
  return isError(error) && error.name === NAME ? error : null;
}

/** @returns the error to report if the disk has failed to read a table; otherwise null */
export function badSectorIn(error: unknown): Error | null {
  if (!isError(error) || error.name !== "TableUnreadable") return null;
  return errorCode(error.cause) === "EIO" ? new FilesDiffer("a table that fails with EIO") : null;
}

/**
 * Compares all records except the revisions with the member's memory.
 * @param expectedHash the sum of their {@link hashOfStoredRecord}
 */
export async function checkOtherRecords(
  snapshot: Pick<StateSnapshot, "scan">,
  expectedHash: number,
): Promise<void> {
  let hash = 0;
  for await (const chunk of snapshot.scan("", TABLE.revision)) {
    for (const [key, value] of chunk) hash = (hash + hashOfOtherRecord(key, value)) | 0;
  }
  if (hash !== expectedHash) throw new FilesDiffer(OTHER_RECORDS);
}

/** @throws FilesDiffer if the value is malformed */
export function hashOfOtherRecord(key: string, value: Uint8Array): number {
  try {
    return hashOfStoredRecord(key, value);
  } catch {
    throw new FilesDiffer(OTHER_RECORDS);
  }
}

/** Compares the revisions that a backup reads with the member's memory, as a restore does with the file. */
export class RevisionsCheck {
  readonly #view = new KeyValueView();
  /** Consecutive records usually share their source. */
  #source: Uint8Array = new Uint8Array(0);
  #words: DataView = new DataView(new ArrayBuffer(0));
  #hash = 0;
  #bytesLeft: number;

  /** @param bytesMax the space that the backup has reserved for revisions, including their keys */
  constructor(bytesMax: number) {
    this.#bytesLeft = bytesMax;
  }

  /** Adds the record with `key` and the value `source[start, end)`. */
  add(key: Uint8Array, source: Uint8Array, start: number, end: number): void {
    this.#bytesLeft -= REVISION_KEY_BYTES + end - start;
    const main = mainOfRevisionKeyBytes(key);
    const isInPlace =
      isSurelyOfRevision(source, start, main) || this.#modRevisionOf(source, start, end) === main;
    if (this.#bytesLeft < 0 || !isInPlace) throw new FilesDiffer("its keys");
    if (source !== this.#source) {
      this.#source = source;
      this.#words = new DataView(source.buffer, source.byteOffset, source.length);
    }
    this.#hash = (this.#hash + hashOfView(this.#words, subOfRevisionKeyBytes(key), start, end)) | 0;
  }

  /** The sum of the hashes of the records that were added. */
  get hash(): number {
    return this.#hash;
  }

  end(expectedHash: number): void {
    if (this.#hash !== expectedHash) throw new FilesDiffer("its keys");
  }

  /** Null if the value is malformed. */
  #modRevisionOf(source: Uint8Array, start: number, end: number): number | null {
    try {
      return this.#view.read(source, start, end).modRevision;
    } catch {
      return null;
    }
  }
}
