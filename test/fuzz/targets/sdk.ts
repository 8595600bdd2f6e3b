import { assert, Status, VirtualClock } from "@conclave/base";
import type { CallStatus } from "@conclave/rpc";
import { claimOf, listingOf } from "@conclave/wire";
import { KeyValue } from "../../../packages/client/src/etcd/kv/key-value.ts";
import { Namespace } from "../../../packages/client/src/etcd/kv/keys.ts";
import { decoderOf } from "../../../packages/client/src/etcd/kv/value-codec.ts";
import { errorOfStatus } from "../../../packages/client/src/etcd/transport/status-errors.ts";
import { refreshAfterMs } from "../../../packages/client/src/etcd/transport/token-life.ts";
import {
  decodeEndpoint,
  holderOf,
} from "../../../packages/client/src/fleets/discovery/endpoint.ts";
import {
  entryFacts,
  queuedEntries,
} from "../../../packages/client/src/ownership/acquisition/queued-entries.ts";
import { ConclaveError } from "../../../packages/client/src/support/errors/errors.ts";
import { Flag, FrameType } from "../../../packages/rpc/src/http2/frame.ts";
import {
  frame,
  HEAD,
  message,
  OK,
  RawServer,
  rawPeer,
  settings,
} from "../../../packages/rpc/src/testing/raw-peer.ts";
import type { FuzzTarget } from "../fuzzer.ts";
import { textInputs, textOf } from "../inputs.ts";

const root = new Namespace("");
const jsonOf = decoderOf((pair: KeyValue) => pair.json());

function pairOf(key: string, value: Uint8Array, leaseId = 0n): KeyValue {
  return new KeyValue(root, {
    key: Buffer.from(key),
    value,
    createRevision: 2,
    modRevision: 2,
    version: 1,
    lease: leaseId,
  });
}

/** A unary response and two stream messages, as one buffer. */
function answers(): Uint8Array {
  const { peer } = rawPeer(new VirtualClock(), { isServer: true });
  return Buffer.concat([
    peer.headers(1, Flag.END_HEADERS, HEAD),
    frame(FrameType.DATA, 0, 1, message("answer")),
    peer.headers(1, Flag.END_HEADERS | Flag.END_STREAM, OK),
    peer.headers(3, Flag.END_HEADERS, HEAD),
    frame(FrameType.DATA, 0, 3, message("one")),
    frame(FrameType.PING, 0, 0, Buffer.alloc(8)),
    frame(FrameType.DATA, 0, 3, message("two")),
    peer.headers(3, Flag.END_HEADERS | Flag.END_STREAM, OK),
    settings(),
  ]);
}

/** Input that the SDK receives from a server, including values written by other clients. */
export const sdkTargets: readonly FuzzTarget[] = [
  {
    name: "bytes received by the client",
    corpus: [answers()],
    share: 0.5,
    run: (input) => {
      const server = new RawServer();
      const call = server.call({ timeoutMs: 1_000 });
      const stream = server.open({ timeoutMs: 1_000 });
      server.say(input);
      server.clock.advance(3_000);
      server.channel.close();
      server.clock.advance(3_000);
      assert(call.status !== null, "the call never ended");
      assert(stream.ended.status !== null, "the stream never ended");
      return [call, stream.ended].map(({ status }) => `${status?.code} ${status?.message}`).join();
    },
    refusals: [],
  },
  {
    name: "call status",
    corpus: textInputs("etcdserver: mvcc: required revision has been compacted", "no leader"),
    run: (input) => {
      const code = ((input[0] ?? 0) % 18) as CallStatus["code"];
      const trailers = new Map<string, string>() as unknown as CallStatus["trailers"];
      const status = { code, message: textOf(input), trailers, mayHaveReachedServer: true };
      const error = errorOfStatus({ ...status, endpoint: null }, "once", "/t.S/Put");
      assert(code === Status.OK || error.outcome !== undefined, "an error has an outcome");
    },
    refusals: [],
  },
  {
    name: "service endpoint",
    corpus: textInputs(
      '{"Op":0,"Addr":"10.0.0.1:80","Metadata":{"instance":"i","weight":2,"status":"up"}}',
      '{"Addr":"h:1","Metadata":null}',
      '{"Op":"unhealthy","reason":"r","since":"s","registration":{"Op":0,"Addr":"h:1"}}',
    ),
    run: (input) => {
      const pair = pairOf("s/1", input);
      holderOf(pair);
      const reason = listingOf("conclave.health/s/h:1/i", pair.text)?.problem?.reason ?? "";
      assert(typeof reason === "string", "the reason in a health record is text");
      const { addr, weight } = decodeEndpoint(pair);
      assert(typeof addr === "string", "an endpoint has an address");
      assert(weight >= 0 && Number.isFinite(weight), "a weight is finite and not negative");
    },
    refusals: [TypeError, SyntaxError],
  },
  {
    name: "lock queue entry",
    corpus: textInputs('{"permits":2,"of":3,"owner":"a"}', '{"mode":"shared"}', '{"delay":5}', "x"),
    run: (input) => {
      const holder = pairOf("lock/7", Buffer.from('{"mode":"shared"}'), 7n);
      const pair = pairOf("lock/8", input, 8n);
      const claim = claimOf(pair.text);
      if (claim.kind === "permits")
        assert(claim.permits <= claim.of, "permits do not exceed the total");
      entryFacts(pair);
      for (const entry of queuedEntries([holder, pair])) {
        assert(entry.waitingOn().length <= 1, "an entry does not wait for itself");
      }
    },
    refusals: [],
  },
  {
    name: "typed key value",
    corpus: textInputs('{"a":[1,2,{"b":null}]}', "true", '"text"'),
    run: (input) => void jsonOf(pairOf("k", input)),
    refusals: [ConclaveError],
  },
  {
    name: "auth token",
    corpus: textInputs(
      `a.${Buffer.from('{"exp":1790000000,"username":"u"}').toString("base64url")}.c`,
      "simple.7",
    ),
    run: (input) => {
      const afterMs = refreshAfterMs(textOf(input), 1_790_000_000_000);
      assert(afterMs > 0, "a token is used for a while before it is replaced");
    },
    refusals: [],
  },
];
