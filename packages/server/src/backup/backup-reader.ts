/** Random access to the bytes of a file. */
export interface FileBytes {
  readonly sizeBytes: number;
  /** Requires: the range is within the file. @returns a buffer that the next read may overwrite */
  read(offset: number, length: number): Buffer;
}

/** Receives a record without copying: the key is `bytes[key, value)`, the value `bytes[value, end)`. The buffer is reused. */
export type RecordPlaceVisitor = (bytes: Buffer, key: number, value: number, end: number) => void;

/** The content of a saved file, bucket by bucket. */
export interface BackupReader {
  /** Names of all buckets. */
  readonly buckets: readonly string[];
  /**
   * Visits the records of a bucket in key order; a missing bucket counts as empty. Yields periodically, so that the caller can pause. Each
   * bucket can be read once.
   * @throws SnapshotDamage
   */
  visit(name: string, visit: RecordPlaceVisitor): Generator<void>;
  /** Requires: every bucket was read. @throws SnapshotDamage if the file has extra or missing data */
  checkRest(): void;
}

/** Copies of the records of a bucket. */
export function* recordsOf(
  reader: Pick<BackupReader, "visit">,
  name: string,
): Generator<readonly [key: Buffer, value: Buffer]> {
  let records: (readonly [Buffer, Buffer])[] = [];
  const visiting = reader.visit(name, (bytes, key, value, end) => {
    const copy = Buffer.from(bytes.subarray(key, end));
    records.push([copy.subarray(0, value - key), copy.subarray(value - key)]);
  });
  for (const _ of visiting) {
    yield* records;
    records = [];
  }
  yield* records;
}
