import { assert, type ByteString } from "@conclave/base";
import { decodeMessage, encodeMessage, type Message } from "@conclave/raft";
import { MalformedBytes } from "../../../packages/raft/src/membership.ts";
import { decodeNumbers, decodeStateReport } from "../../../packages/server/src/peer/peer-bodies.ts";
import { openFrame, sealFrame } from "../../../packages/server/src/peer/peer-frame.ts";
import {
  decodeForward,
  decodeIntroductionAnswer,
  encodeForward,
  encodeIntroductionAnswer,
  parseId,
} from "../../../packages/server/src/peer/peer-protocol.ts";
import { decodeLeaseIds, encodeLeaseIds } from "../../../packages/server/src/peer/renewal-batch.ts";
import {
  decodeRecords as decodeState,
  encodeRecords as encodeState,
} from "../../../packages/server/src/peer/snapshot-transfer.ts";
import { entries, mark } from "../../../packages/server/src/storage/testing/wal-fixture.ts";
import type { FuzzTarget } from "../fuzzer.ts";
import { textInputs, textOf } from "../inputs.ts";

/** Frames between members. */
const messages: readonly Message[] = [
  { type: "heartbeat", from: 1n, to: 2n, term: 3, commit: 4, readSequence: 5 },
  { type: "vote", from: 1n, to: 2n, term: 3, lastIndex: 4, lastTerm: 2, isTransfer: false },
  { type: "install-snapshot", from: 1n, to: 2n, term: 3, snapshot: mark(7, 2) },
  {
    type: "append",
    from: 1n,
    to: 2n,
    term: 3,
    previousIndex: 4,
    previousTerm: 2,
    entries: entries(5, 7, 3),
    commit: 4,
  },
];

export const peerTargets: readonly FuzzTarget[] = [
  {
    name: "peer Raft message",
    corpus: messages.map(encodeMessage),
    run: (input) => {
      const written = encodeMessage(decodeMessage(Uint8Array.from(input)));
      const again = encodeMessage(decodeMessage(written));
      // Encoding sorts the members. Everything else has only one representation.
      assert(Buffer.from(again).equals(written), "a message survives a round trip");
      assert(written.length === input.length, "no bytes are ignored");
    },
    refusals: [MalformedBytes],
  },
  {
    name: "peer frame with checksum",
    corpus: messages.map((message) => sealFrame(encodeMessage(message))),
    run: (input) => {
      const body = openFrame(input);
      if (body !== null) decodeMessage(Uint8Array.from(body));
    },
    refusals: [MalformedBytes],
  },
  {
    name: "peer state report",
    corpus: [new Uint8Array(32)],
    run: (input) => void decodeStateReport(input),
    refusals: [],
  },
  {
    name: "forwarded batch",
    corpus: [encodeForward(3, Buffer.from("commands"))],
    run: (input) => void decodeForward(input),
    refusals: [],
  },
  {
    name: "forwarded renewals",
    corpus: [encodeLeaseIds([1n, -1n, 2n ** 63n - 1n])],
    run: (input) => {
      const ids = decodeLeaseIds(input);
      if (ids !== null) assert(Buffer.from(input).equals(encodeLeaseIds(ids)), "no ID is changed");
    },
    refusals: [],
  },
  {
    name: "numeric peer response",
    corpus: [new Uint8Array(16)],
    run: (input) => void decodeNumbers(input, 2),
    refusals: [],
  },
  {
    name: "list of removed members",
    corpus: [
      encodeIntroductionAnswer(new Set()),
      encodeIntroductionAnswer(new Set([1n, 0xffff_ffff_ffff_ffffn])),
    ],
    run: (input) => {
      const removed = decodeIntroductionAnswer(Uint8Array.from(input));
      assert(removed.length === Math.floor(input.length / 8), "each complete ID is one member");
    },
    refusals: [],
  },
  {
    name: "peer ID",
    corpus: textInputs("ffffffffffffffff", "0"),
    run: (input) => void parseId(textOf(input)),
    refusals: [],
  },
  {
    name: "snapshot frame",
    corpus: [
      ...encodeState([
        ["key" as ByteString, Buffer.from("value")],
        ["k2" as ByteString, Buffer.from("")],
      ]),
    ],
    run: (input) => {
      for (const [key, value] of decodeState(input)) {
        assert(key.length + value.length <= input.length, "a record is no larger than the input");
      }
    },
    refusals: [RangeError],
  },
];
