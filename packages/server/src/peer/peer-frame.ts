import type { MemberId } from "@conclave/raft";
import type { Logger } from "../observe/logger.ts";
import { crc32WithEntries, type PlacedEntry } from "../storage/log/entry-checksum.ts";
import { formatId } from "./peer-protocol.ts";

/**
 * Every peer message ends with a big-endian CRC-32 of its body. TCP's 16-bit checksum is recomputed by network cards and routers, and
 * misses some corruption (Stone and Partridge, "When the CRC and TCP Checksum Disagree", SIGCOMM 2000). A command corrupted in transit
 * would be applied identically by all members, so no state comparison could detect it.
 */
export const FRAME_CHECK_BYTES = 4;

const NO_ENTRIES: readonly PlacedEntry[] = [];

/** A copy of `body` with its checksum. */
export function sealFrame(body: Uint8Array): Uint8Array {
  const frame = Buffer.allocUnsafe(body.length + FRAME_CHECK_BYTES);
  frame.set(body);
  return sealInPlace(frame);
}

/**
 * Writes the checksum into the last {@link FRAME_CHECK_BYTES} of `frame`, which are free.
 * @param entries those that the frame contains, if the caller knows them
 */
export function sealInPlace(frame: Uint8Array, entries = NO_ENTRIES): Uint8Array {
  const end = frame.length - FRAME_CHECK_BYTES;
  writeUint32(frame, crc32WithEntries(frame, 0, end, 0, entries), end);
  return frame;
}

/** @returns a view of the body, or null if the checksum does not match */
export function openFrame(frame: Uint8Array): Uint8Array | null {
  return isIntact(frame, NO_ENTRIES) ? uncheckedBody(frame) : null;
}

/** The body, for finding its entries. Nothing else may use it until {@link isIntact} passes. */
export function uncheckedBody(frame: Uint8Array): Uint8Array {
  return frame.subarray(0, Math.max(0, frame.length - FRAME_CHECK_BYTES));
}

/** Whether the checksum matches. @param entries as for {@link sealInPlace} */
export function isIntact(frame: Uint8Array, entries: readonly PlacedEntry[]): boolean {
  const end = frame.length - FRAME_CHECK_BYTES;
  return end >= 0 && crc32WithEntries(frame, 0, end, 0, entries) === readUint32(frame, end);
}

/** Peers whose damaged frames are counted individually and logged. Count. */
const PEERS_COUNTED_MAX = 1_000;

/** Counts damaged frames. For each peer, logs the first one and every doubling of the count. */
export class DamagedFrames {
  readonly #logger: Logger;
  /** Limited to {@link PEERS_COUNTED_MAX}, because a caller that knows the cluster id can claim any member id. */
  readonly #byPeer = new Map<MemberId, number>();
  /** Across all peers. Count. */
  total = 0;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  onDamaged(from: MemberId): void {
    this.total += 1;
    const before = this.#byPeer.get(from);
    if (before === undefined && this.#byPeer.size >= PEERS_COUNTED_MAX) return;
    const count = (before ?? 0) + 1;
    this.#byPeer.set(from, count);
    if (!Number.isInteger(Math.log2(count))) return;
    this.#logger.warn(
      "received a damaged frame from a peer and closed the connection; check network cards and memory",
      { peer: formatId(from), count },
    );
  }
}

/** Byte by byte: a DataView for each small frame costs more than its checksum. */
function writeUint32(bytes: Uint8Array, value: number, at: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

function readUint32(bytes: Uint8Array, at: number): number {
  const high = (bytes[at]! << 8) | bytes[at + 1]!;
  const low = (bytes[at + 2]! << 8) | bytes[at + 3]!;
  return high * 2 ** 16 + low;
}
