import { decodeMessage, encodeMessage, type Message } from "@conclave/raft";
import {
  decodeMembershipOutcome,
  decodeMembershipRequest,
  encodePeerJson,
  type MembershipOutcome,
  type MembershipRequest,
} from "../../../packages/server/src/member/membership/membership-rules.ts";
import { decodeNumbers, encodeNumbers } from "../../../packages/server/src/peer/peer-bodies.ts";
import { openFrame, sealFrame } from "../../../packages/server/src/peer/peer-frame.ts";
import {
  type ClusterDescription,
  decodeClusterDescription,
  decodeForward,
  decodeIntroductionAnswer,
  decodeIntroductionRequest,
  encodeClusterDescription,
  encodeForward,
  encodeIntroductionAnswer,
  encodeIntroductionRequest,
  type IntroductionRequest,
  PeerPath,
} from "../../../packages/server/src/peer/peer-protocol.ts";
import { decodeLeaseIds, encodeLeaseIds } from "../../../packages/server/src/peer/renewal-batch.ts";
import {
  decodeRecords,
  encodeRecords,
} from "../../../packages/server/src/peer/snapshot-transfer.ts";
import type { StateRecord } from "../../../packages/server/src/storage/state/state-store.ts";

/** How one kind of message is read and written. */
interface Codec<Value> {
  /** @returns null if the bytes are not a valid message */
  readonly decode: (body: Uint8Array) => Value | null;
  readonly encode: (value: Value) => Uint8Array;
}

/** Erases the value type, so that all codecs fit in one table. */
function codec<Value>(decode: Codec<Value>["decode"], encode: Codec<Value>["encode"]) {
  return { decode, encode } as Codec<unknown>;
}

const nothing = codec<null>(
  () => null,
  () => new Uint8Array(0),
);
const raftMessage = codec<Message>((body) => decodeMessage(Uint8Array.from(body)), encodeMessage);
const stateRecords = codec<readonly StateRecord[]>(
  (body) => [...decodeRecords(body)],
  (records) => Buffer.concat([...encodeRecords(records)]),
);
const numbers = codec<readonly number[]>(
  (body) => decodeNumbers(body, body.length / 8),
  (values) => encodeNumbers(...values),
);
const optionalNumbers = codec<readonly number[] | null>(
  (body) => (body.length === 0 ? null : decodeNumbers(body, body.length / 8)),
  (values) => encodeNumbers(...(values ?? [])),
);
/** Eight bytes. */
const leaseId = codec<bigint>(
  (body) => Buffer.from(body).readBigInt64BE(),
  (id) => {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(id);
    return bytes;
  },
);

/** The request and response codecs, by path. */
const CODECS: Readonly<Record<string, readonly [request: Codec<unknown>, answer: Codec<unknown>]>> =
  {
    [PeerPath.link]: [raftMessage, nothing],
    [PeerPath.introduce]: [
      codec<IntroductionRequest>(decodeIntroductionRequest, encodeIntroductionRequest),
      codec(decodeIntroductionAnswer, (removed) => encodeIntroductionAnswer(new Set(removed))),
    ],
    [PeerPath.forward]: [
      codec(decodeForward, ({ term, entryData }) => encodeForward(term, entryData)),
      nothing,
    ],
    [PeerPath.leaseRenew]: [leaseId, numbers],
    [PeerPath.leaseRenewBatch]: [codec<bigint[]>(decodeLeaseIds, encodeLeaseIds), numbers],
    [PeerPath.leaseRemaining]: [leaseId, numbers],
    [PeerPath.leaseProcess]: [
      leaseId,
      codec<string>(
        (body) => Buffer.from(body).toString(),
        (text) => Buffer.from(text),
      ),
    ],
    [PeerPath.probe]: [numbers, nothing],
    [PeerPath.ping]: [nothing, optionalNumbers],
    [PeerPath.snapshot]: [stateRecords, nothing],
    [PeerPath.checkpoints]: [optionalNumbers, numbers],
    [PeerPath.stateWanted]: [numbers, nothing],
    [PeerPath.state]: [stateRecords, nothing],
    [PeerPath.changeMembership]: [
      codec<MembershipRequest>(decodeMembershipRequest, encodePeerJson),
      codec<MembershipOutcome>(decodeMembershipOutcome, encodePeerJson),
    ],
    [PeerPath.describeCluster]: [
      nothing,
      codec<ClusterDescription>(decodeClusterDescription, encodeClusterDescription),
    ],
  };

/** The position of a message within a call. */
export interface PeerMessagePlace {
  readonly path: string;
  readonly isRequest: boolean;
  /** A stream of records starts with a Raft message. */
  readonly isFirst: boolean;
}

/** A recorded message, with the value that its release decoded from it. */
export interface KeptMessage extends PeerMessagePlace {
  readonly headers: Readonly<Record<string, string>>;
  /** Hexadecimal. */
  readonly frame: string;
  readonly value: unknown;
}

export interface ReadPeerMessage {
  /** IDs and bytes are hexadecimal strings. */
  readonly value: unknown;
  /** The value, encoded again. */
  readonly bytes: Uint8Array;
}

/** Decodes a checksummed message, and encodes it again. @throws Error if it cannot be decoded */
export function readPeerMessage(place: PeerMessagePlace, frame: Uint8Array): ReadPeerMessage {
  const { path, isRequest, isFirst } = place;
  const [request, answer] = CODECS[path] ?? [];
  const records = isRequest && request === stateRecords;
  const { decode, encode } =
    (records && isFirst ? raftMessage : isRequest ? request : answer) ?? {};
  if (decode === undefined || encode === undefined) throw new Error(`no codec for ${path}`);
  // A node that is not yet a member sends an empty request.
  if (frame.length === 0) return { value: null, bytes: frame };
  const body = openFrame(frame);
  if (body === null) throw new Error("checksum mismatch");
  const value = decode(body);
  return { value: JSON.parse(JSON.stringify(value, asText)), bytes: sealFrame(encode(value)) };
}

function asText(_key: string, value: unknown): unknown {
  if (typeof value === "bigint") return BigInt.asUintN(64, value).toString(16);
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  // `Buffer.toJSON` runs before the replacer.
  const { type, data } = (value ?? {}) as { readonly type?: unknown; readonly data?: unknown };
  return type === "Buffer" ? Buffer.from(data as number[]).toString("hex") : value;
}
