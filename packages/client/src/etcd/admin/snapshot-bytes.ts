import { assert } from "@conclave/base";
import { onDemand } from "@conclave/rpc";
import {
  type BackupEndInit,
  Maintenance,
  type SnapshotResponse,
  WANTS_CURRENT_HEADER,
} from "@conclave/wire";
import { endedBy, onAbort, pause } from "../../support/async/abort.ts";
import { AsyncReader } from "../../support/async/async-reader.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { MessageHandler } from "../transport/message-stream.ts";
import { ATTEMPT_PART, mayRetry, type Transport } from "../transport/transport.ts";
import { MEMBER_STATUS_TIMEOUT_MS, MemberStatuses } from "./member-statuses.ts";

/** Chunks that are buffered before the stream is paused. Count; etcd's chunks are 32 KiB. */
const CHUNKS_HELD_MAX = 16;
/** The file is synced after this many bytes. One large sync would stall a member that writes its log to the same disk. */
const SYNC_BYTES = 4 * 1024 * 1024;
/** A snapshot ends with the SHA-256 of the preceding bytes. */
const CHECKSUM_BYTES = 32;

/** How long a member with a leader is sought, which covers an election. Milliseconds. */
const LEADER_WAIT_MS = 3_000;
assert(
  ATTEMPT_PART * MEMBER_STATUS_TIMEOUT_MS > LEADER_WAIT_MS,
  "a status must outlast the search for a leader",
);
const LEADER_PAUSE_MS = 200;
/** On a slow link, the response waits behind the start of the snapshot. Milliseconds. */
const STATUS_TIMEOUT_MS = 10_000;

export interface SnapshotSource {
  readonly transport: Transport;
  readonly runtime: Pick<Runtime, "clock">;
}

interface SnapshotOptions {
  readonly signal?: AbortSignal | undefined;
  readonly since?: BackupEndInit | undefined;
  readonly allowStale?: boolean | undefined;
}

/** The route of the next attempt. Each failed attempt updates it. */
interface Route {
  needsLeader: boolean;
  /** Whether an attempt has found a member without a leader. */
  wasRefused: boolean;
  avoidEndpoint: string | null;
  /** Null lets the transport choose. */
  endpoint: string | null;
}

/**
 * Streams a snapshot from a member that has a leader, or with `allowStale` from the most current
 * one if there is none. Any other failure before the first byte is retried once.
 */
export async function* readSnapshotBytes(
  { transport, runtime: { clock } }: SnapshotSource,
  options: SnapshotOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { signal } = options;
  const allowStale = options.allowStale === true;
  const route: Route = {
    needsLeader: true,
    wasRefused: false,
    avoidEndpoint: null,
    endpoint: null,
  };
  const untilMs = clock.nowMs() + LEADER_WAIT_MS;
  using statuses = new MemberStatuses(transport);
  let [hasBegun, hasRetried, isLast] = [false, false, false];
  for (;;) {
    try {
      for await (const chunk of readStream(transport, route, options)) {
        hasBegun = true;
        yield chunk;
      }
      return;
    } catch (error) {
      if (hasBegun || !mayRetry(error, "read")) throw error;
      if ((error as ConclaveError).code === "NO_LEADER") route.wasRefused = true;
      else statuses.forget(route.avoidEndpoint);
      if (route.needsLeader && route.wasRefused) {
        if (isLast) throw mayBeOld(transport, error);
        statuses.refresh();
        // The next attempt reports an abort.
        await pause(clock, LEADER_PAUSE_MS, signal).catch(() => {});
        isLast = clock.nowMs() >= untilMs;
        route.needsLeader = !(isLast && allowStale);
        route.endpoint = statuses.bestEndpoint(isLast ? null : route.avoidEndpoint);
      } else if (hasRetried) throw error;
      else hasRetried = true;
    }
  }
}

function mayBeOld({ wording }: Transport, cause: unknown): ConclaveError {
  const message = `no endpoint is up to date with a leader, so a snapshot may be old; use the endpoints of members that have a majority, or accept it with ${wording.allowStale}`;
  return new ConclaveError("NO_LEADER", "not-applied", message, { cause });
}

async function* readStream(
  transport: Transport,
  route: Route,
  { signal, since }: SnapshotOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  if (signal?.aborted) throw endedBy(signal, "not-applied");
  const chunks: Uint8Array[] = [];
  const take = () => {
    const value = chunks.shift();
    if (value === undefined) return null;
    if (chunks.length === 0) stream.resume();
    return { value };
  };
  const reader = new AsyncReader(take, () => {});
  let needsCheck = route.needsLeader;
  const handler: MessageHandler<SnapshotResponse> = {
    onMessage: ({ blob, isCurrent }) => {
      // Behind a proxy, the check could reach another member.
      if (isCurrent) needsCheck = false;
      chunks.push(blob);
      if (chunks.length >= CHUNKS_HELD_MAX) stream.pause();
      reader.wake();
    },
    onEnd: (error) => reader.end(error),
    onDone: () => reader.end(null),
    onNewToken: () => {}, // A new stream would start from the beginning.
    keepsToken: route.wasRefused,
  };
  const stream = transport.stream(Maintenance.Snapshot, handler, {
    needsLeader: false,
    avoidEndpoint: route.avoidEndpoint,
    ...(route.endpoint !== null && { endpoint: route.endpoint, waitForReady: false }),
    ...(route.needsLeader && { metadata: { [WANTS_CURRENT_HEADER]: "true" } }),
  });
  const stopListening = onAbort(signal, () => reader.end(null));
  stream.send(since === undefined ? {} : { since });
  stream.halfClose();
  transport.activeClock.retain(); // Like a unary call, it keeps the process of a closed client alive.
  try {
    for await (const chunk of reader) {
      if (needsCheck) await checkLeader(transport, stream.endpoint, signal);
      needsCheck = false;
      signal?.throwIfAborted();
      yield chunk;
    }
    signal?.throwIfAborted();
  } catch (error) {
    route.avoidEndpoint = stream.endpoint ?? route.endpoint;
    route.endpoint = null;
    if (error instanceof ConclaveError && error.code === "NO_LEADER") {
      // Several members may be cut off, and behind a balancer only a new connection helps.
      const failure = { message: error.message };
      transport.members?.report(stream.endpoint, { kind: "leaderless", failure });
    }
    throw signal?.aborted ? endedBy(signal, "not-applied") : error;
  } finally {
    stopListening();
    stream.cancel();
    transport.activeClock.release();
    transport.activeClock.rest();
  }
}

/**
 * For etcd, which does not say whether its backup is current.
 * @throws ConclaveError NO_LEADER, also if the member does not report its status
 */
async function checkLeader(
  transport: Transport,
  endpoint: string | null,
  signal: AbortSignal | undefined,
): Promise<void> {
  const limits = {
    endpoint: endpoint ?? undefined,
    signal,
    timeoutMs: STATUS_TIMEOUT_MS,
    hasPriority: true,
  };
  const status = await transport.call(Maintenance.Status, {}, "read", limits).catch(() => null);
  if (status === null || status.leader === 0n)
    throw new ConclaveError("NO_LEADER", "not-applied", "the member reports no leader");
}

/** @throws ConclaveError FAILED_PRECONDITION if the file has content, which may be a newer backup */
export async function checkUnused(path: string, { wording }: Transport): Promise<void> {
  // Writing the file reports any other problem of the path.
  if (!(await onDemand.fs.stat(path).catch(() => null))?.size) return;
  const message = `${path} exists, and may be newer than a snapshot with ${wording.allowStale}; save to another file`;
  throw new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
}

/** Writes a snapshot to a temporary file, verifies its checksum, and renames it to `path`. @returns its size in bytes */
export async function saveSnapshotBytes(
  bytes: AsyncIterable<Uint8Array>,
  path: string,
  onProgress?: (writtenBytes: number) => void,
): Promise<number> {
  const partPath = `${path}.part`;
  try {
    const sizeBytes = await writeChecked(bytes, partPath, onProgress);
    await onDemand.fs.rename(partPath, path);
    return sizeBytes;
  } catch (error) {
    await onDemand.fs.rm(partPath, { force: true });
    // The error of a failed write does not include the path.
    if (Error.isError(error) && "syscall" in error && !error.message.includes(path)) {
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
  await using file = await onDemand.fs.open(path, "w", 0o600); // The file contains all keys.
  let [sizeBytes, syncedBytes] = [0, 0];
  for await (const chunk of verifiedSnapshotBytes(bytes)) {
    await file.appendFile(chunk); // `write` would accept a short write to a full disk.
    sizeBytes += chunk.length;
    if (sizeBytes - syncedBytes >= SYNC_BYTES) {
      await file.datasync();
      syncedBytes = sizeBytes;
    }
    onProgress?.(sizeBytes);
  }
  await file.sync();
  return sizeBytes;
}

/** Passes a snapshot on. @throws ConclaveError CORRUPT at its end, unless its checksum is right */
export async function* verifiedSnapshotBytes(
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const hash = onDemand.crypto.createHash("sha256");
  /** The last bytes received, which may turn out to be the checksum. */
  let tail: Uint8Array = new Uint8Array(0);
  for await (const chunk of bytes) {
    yield chunk;
    const unhashed = Buffer.concat([tail, chunk]);
    const cut = Math.max(0, unhashed.length - CHECKSUM_BYTES);
    hash.update(unhashed.subarray(0, cut));
    tail = unhashed.subarray(cut);
  }
  if (hash.digest().equals(tail)) return;
  throw new ConclaveError("CORRUPT", "not-applied", "snapshot: checksum mismatch");
}
