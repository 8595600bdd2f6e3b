import { createHash } from "node:crypto";
import { open, rename, rm } from "node:fs/promises";
import { type Deferred, deferred } from "@conclave/base";
import { type BackupEndInit, Maintenance, type SnapshotResponse } from "@conclave/wire";
import { endedBy, onAbort } from "../abort.ts";
import { ConclaveError } from "../errors.ts";
import type { MessageHandler } from "../transport/message-stream.ts";
import type { Transport } from "../transport/transport.ts";
import { mayRetry } from "../transport/transport.ts";

/** Chunks that wait for the reader before the server is asked to stop. Count; etcd's chunks have 32 KiB. */
const CHUNKS_HELD_MAX = 16;
/** The disk gets so much at once: where a member writes its log to the same one, it would have to wait for hundreds of megabytes. Bytes. */
const SYNC_BYTES = 4 * 1024 * 1024;
/** A snapshot ends with the SHA-256 of all before it. Bytes. */
const CHECKSUM_BYTES = 32;

/** The bytes of a member's store, as they arrive. One that fails before its first byte is asked for once more. */
export async function* readSnapshotBytes(
  transport: Transport,
  signal: AbortSignal | undefined,
  since?: BackupEndInit,
): AsyncGenerator<Uint8Array, void, undefined> {
  let hasBegun = false;
  try {
    for await (const chunk of readStream(transport, signal, since)) {
      hasBegun = true;
      yield chunk;
    }
  } catch (error) {
    if (hasBegun || !mayRetry(error, "read")) throw error;
    yield* readStream(transport, signal, since);
  }
}

async function* readStream(
  transport: Transport,
  signal: AbortSignal | undefined,
  since?: BackupEndInit,
): AsyncGenerator<Uint8Array, void, undefined> {
  const chunks: Uint8Array[] = [];
  let over: { readonly error: ConclaveError | null } | null = null;
  let news: Deferred<void> = deferred();
  const end = (error: ConclaveError | null) => {
    over ??= { error };
    news.resolve();
  };
  const handler: MessageHandler<SnapshotResponse> = {
    onMessage: ({ blob }) => {
      chunks.push(blob);
      if (chunks.length >= CHUNKS_HELD_MAX) stream.pause();
      news.resolve();
    },
    onEnd: end,
    onDone: () => end(null),
    onNewToken: () => {}, // Another stream would begin anew.
  };
  // A store without a quorum is to be saved all the more.
  const stream = transport.stream(Maintenance.Snapshot, handler, { needsLeader: false });
  const stopListening = onAbort(signal, () => end(endedBy(signal!, "not-applied")));
  stream.send(since === undefined ? {} : { since });
  stream.halfClose();
  try {
    for (;;) {
      signal?.throwIfAborted();
      const chunk = chunks.shift();
      if (chunk !== undefined) {
        if (chunks.length === 0) stream.resume();
        yield chunk;
        continue;
      }
      const { error } = over ?? { error: undefined };
      if (error === null) return;
      if (error !== undefined) throw error;
      news = deferred();
      await news.promise;
    }
  } catch (error) {
    throw signal?.aborted ? endedBy(signal, "not-applied") : error;
  } finally {
    stopListening();
    stream.cancel();
  }
}

/** Writes the bytes of a snapshot beside `path`, checks them, and moves them there. @returns how many */
export async function saveSnapshotBytes(
  bytes: AsyncIterable<Uint8Array>,
  path: string,
  onProgress?: (writtenBytes: number) => void,
): Promise<number> {
  const partPath = `${path}.part`;
  try {
    const sizeBytes = await writeChecked(bytes, partPath, onProgress);
    await rename(partPath, path);
    return sizeBytes;
  } catch (error) {
    await rm(partPath, { force: true });
    // What the system says of a write names no file.
    if (error instanceof Error && "syscall" in error && !error.message.includes(path)) {
      error.message += ` '${path}'`;
    }
    throw error;
  }
}

async function writeChecked(
  bytes: AsyncIterable<Uint8Array>,
  path: string,
  onProgress?: (writtenBytes: number) => void,
): Promise<number> {
  await using file = await open(path, "w", 0o600); // All keys are in it.
  const hash = createHash("sha256");
  /** What may be the checksum: the last bytes so far. */
  let tail: Uint8Array = new Uint8Array(0);
  let [sizeBytes, syncedBytes] = [0, 0];
  for await (const chunk of bytes) {
    await file.appendFile(chunk); // `write` would accept a short write to a full disk.
    sizeBytes += chunk.length;
    if (sizeBytes - syncedBytes >= SYNC_BYTES) {
      await file.datasync();
      syncedBytes = sizeBytes;
    }
    onProgress?.(sizeBytes);
    const unhashed = Buffer.concat([tail, chunk]);
    const cut = Math.max(0, unhashed.length - CHECKSUM_BYTES);
    hash.update(unhashed.subarray(0, cut));
    tail = unhashed.subarray(cut);
  }
  await file.sync();
  if (hash.digest().equals(tail)) return sizeBytes;
  throw new ConclaveError("CORRUPT", "not-applied", "snapshot: checksum mismatch");
}
