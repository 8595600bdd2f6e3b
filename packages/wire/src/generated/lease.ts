// Generated from leasepb/lease.proto by codegen/generate.ts: change that and run `npm run generate`.

import { type MessageCodec, messageCodec } from "../codec/message-codec.ts";
import { type Reader } from "../codec/reader.ts";
import { sizeOfInt64Bigint, sizeOfInt64Number, type Writer } from "../codec/writer.ts";

/** etcd's leasepb.Lease, renamed because the service has that name. */
export interface StoredLease {
  ID: bigint;
  /** Seconds. */
  TTL: number;
  /** Seconds; 0 for the full TTL. */
  RemainingTTL: number;
}

/** The input for encoding {@link StoredLease}. */
export interface StoredLeaseInit {
  readonly ID?: bigint | undefined;
  readonly TTL?: number | undefined;
  readonly RemainingTTL?: number | undefined;
}

export function newStoredLease(): StoredLease {
  return { ID: 0n, TTL: 0, RemainingTTL: 0 };
}

export function createStoredLease(init: StoredLeaseInit): StoredLease {
  return {
    ID: init.ID ?? 0n,
    TTL: init.TTL ?? 0,
    RemainingTTL: init.RemainingTTL ?? 0,
  };
}

export function sizeStoredLease(_writer: Writer, message: StoredLeaseInit): number {
  let size = 0;
  const ID = message.ID;
  if (ID !== undefined && ID !== 0n) {
    size += 1 + sizeOfInt64Bigint(ID);
  }
  const TTL = message.TTL;
  if (TTL !== undefined && TTL !== 0) {
    size += 1 + sizeOfInt64Number(TTL);
  }
  const RemainingTTL = message.RemainingTTL;
  if (RemainingTTL !== undefined && RemainingTTL !== 0) {
    size += 1 + sizeOfInt64Number(RemainingTTL);
  }
  return size;
}

export function writeStoredLease(writer: Writer, message: StoredLeaseInit): void {
  const ID = message.ID;
  if (ID !== undefined && ID !== 0n) {
    writer.byte(8);
    writer.int64Bigint(ID);
  }
  const TTL = message.TTL;
  if (TTL !== undefined && TTL !== 0) {
    writer.byte(16);
    writer.int64Number(TTL);
  }
  const RemainingTTL = message.RemainingTTL;
  if (RemainingTTL !== undefined && RemainingTTL !== 0) {
    writer.byte(24);
    writer.int64Number(RemainingTTL);
  }
}

const FIELDS_OF_STORED_LEASE: ReadonlySet<number> = new Set([1, 2, 3]);

export function readStoredLease(reader: Reader, message: StoredLease = newStoredLease()): StoredLease {
  while (reader.position < reader.end) {
    const tag = reader.tag();
    switch (tag) {
      case 8: {
        message.ID = reader.int64Bigint();
        break;
      }
      case 16: {
        message.TTL = reader.int64Number();
        break;
      }
      case 24: {
        message.RemainingTTL = reader.int64Number();
        break;
      }
      default:
        reader.skip(tag, FIELDS_OF_STORED_LEASE);
    }
  }
  return message;
}

export const StoredLease: MessageCodec<StoredLease, StoredLeaseInit> = /* @__PURE__ */ messageCodec({
  typeName: "leasepb.StoredLease",
  create: createStoredLease,
  size: sizeStoredLease,
  write: writeStoredLease,
  read: readStoredLease,
});
