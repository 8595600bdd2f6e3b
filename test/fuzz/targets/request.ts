import { assert } from "@conclave/base";
import {
  CompactionRequest,
  DecodeError,
  DeleteRangeRequest,
  DeleteRangeRequestView,
  LeaseGrantRequest,
  PutRequest,
  PutRequestView,
  RangeRequest,
  TxnRequest,
  TxnRequestView,
  WatchRequest,
} from "@conclave/wire";
import { CommandKind } from "../../../packages/state-machine/src/command.ts";
import {
  checkDeleteRangeRequest,
  checkPutRequest,
  checkRangeRequest,
  checkTxnRequest,
} from "../../../packages/state-machine/src/mvcc/txn-check.ts";
import { bytes, Member, TestStream } from "../../../packages/state-machine/src/testing/member.ts";
import type { FuzzTarget } from "../fuzzer.ts";
import { randomProtobuf } from "../inputs.ts";

const TXN_OPS_MAX = 128;
/** The member is replaced after this many requests, before its history slows the test down. */
const REQUESTS_PER_MEMBER = 2_000;

let member = new Member();
let requests = 0;

/** Every member applies a request that passes the service's checks. It may refuse the request, but must not throw. */
function apply(kind: CommandKind, body: Uint8Array): void {
  requests += 1;
  if (requests % REQUESTS_PER_MEMBER === 0) member = new Member();
  const before = member.machine.revision;
  const { kind: outcome } = member.execute(kind, body);
  assert(outcome !== "refused" || member.machine.revision === before, "a refusal changes nothing");
}

const [key, value] = [bytes("k"), bytes("v")];

/** Requests are decoded, validated as in their service, and applied. */
export const requestTargets: readonly FuzzTarget[] = [
  {
    name: "put, applied",
    corpus: [PutRequest.encode({ key, value, lease: 7n, prevKv: true })],
    generate: randomProtobuf,
    run: (input) => {
      if (checkPutRequest(PutRequestView.decode(input)) !== null) return;
      apply(CommandKind.PUT, Uint8Array.from(input));
    },
    refusals: [DecodeError],
  },
  {
    name: "delete, applied",
    corpus: [DeleteRangeRequest.encode({ key, rangeEnd: bytes("\0"), prevKv: true })],
    generate: randomProtobuf,
    run: (input) => {
      if (checkDeleteRangeRequest(DeleteRangeRequestView.decode(input)) !== null) return;
      apply(CommandKind.DELETE_RANGE, Uint8Array.from(input));
    },
    refusals: [DecodeError],
  },
  {
    name: "transaction, applied",
    corpus: [
      TxnRequest.encode({
        compare: [{ key, target: 0, version: 1 }],
        success: [{ requestPut: { key, value } }, { requestRange: { key } }],
        failure: [{ requestTxn: { success: [{ requestDeleteRange: { key } }] } }],
      }),
    ],
    generate: randomProtobuf,
    run: (input) => {
      if (checkTxnRequest(TxnRequestView.decode(input), TXN_OPS_MAX) !== null) return;
      apply(CommandKind.TXN, Uint8Array.from(input));
    },
    refusals: [DecodeError],
  },
  {
    name: "compaction, applied",
    corpus: [CompactionRequest.encode({ revision: 2, physical: true })],
    generate: randomProtobuf,
    run: (input) => {
      CompactionRequest.decode(input);
      apply(CommandKind.COMPACT, Uint8Array.from(input));
    },
    refusals: [DecodeError],
  },
  {
    name: "lease, granted",
    corpus: [LeaseGrantRequest.encode({ ID: 7n, TTL: 60 })],
    generate: randomProtobuf,
    run: (input) => {
      LeaseGrantRequest.decode(input);
      apply(CommandKind.LEASE_GRANT, Uint8Array.from(input));
    },
    refusals: [DecodeError],
  },
  {
    name: "watch, created",
    corpus: [
      WatchRequest.encode({ createRequest: { key, rangeEnd: bytes("l"), startRevision: 1 } }),
      WatchRequest.encode({ createRequest: { key, prevKv: true, filters: [0, 1], watchId: 7 } }),
      WatchRequest.encode({ cancelRequest: { watchId: 7 } }),
    ],
    generate: randomProtobuf,
    run: (input) => {
      const { createRequest, cancelRequest } = WatchRequest.decode(input);
      const stream = new TestStream(member, 1_000);
      if (createRequest !== null) stream.stream.create(createRequest);
      if (cancelRequest !== null) stream.stream.cancel(cancelRequest.watchId);
      stream.take();
      stream.stream.close();
      assert(member.machine.watchHub.watcherCount === 0, "no watcher is leaked");
    },
    refusals: [DecodeError],
  },
  {
    name: "range, read",
    corpus: [RangeRequest.encode({ key, rangeEnd: bytes("\0"), limit: 3, revision: 1 })],
    generate: randomProtobuf,
    run: (input) => {
      const request = RangeRequest.decode(input);
      if (checkRangeRequest(request) === null) member.machine.range(request);
    },
    refusals: [DecodeError],
  },
];
