import { assert, type StatusCode } from "@conclave/base";
import type { RpcServer, ServerStream, StreamOpener, UnaryHandler } from "@conclave/rpc";
import { DecodeError, type EtcdError, KV, RangeRequestView } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { Member } from "../member/member.ts";
import { Admission, REQUEST_BYTES } from "./admission.ts";
import { failWith } from "./answers.ts";
import { HeldStream, IGNORING } from "./held-stream.ts";
import type { Layer } from "./method-registry.ts";
import { retryElsewhere } from "./move-client.ts";
import { type LeasedKeys, scopeOf } from "./releases.ts";

/**
 * Writes and linearizable reads in progress that make a backlog. They take a fraction of a second
 * to complete, and are enough to keep a member busy if a commit takes 200 ms. Count.
 */
const BACKLOG_REQUESTS = 8_192;
/**
 * The same for the size of the writes in progress. Every other client's write waits behind them in
 * the log. Less would shorten that wait, but slow down a cluster whose members are far apart: this
 * allows 40 MiB per second if a commit takes 200 ms. Bytes.
 */
const BACKLOG_BYTES = 8 * 1024 * 1024;
/** See `connectionBytesMax`. It is enough for a million small requests. Bytes. */
const CONNECTION_BYTES_MAX = 1024 * 1024 * 1024;
assert(CONNECTION_BYTES_MAX > 1e6 * REQUEST_BYTES, "a million small requests must fit");

const NO_MESSAGE = new Uint8Array(0);

/** Creates the {@link Admission} of a member, with limits that fit its memory. */
export function admissionOf(server: RpcServer, member: Member): Admission {
  const { clock, consensus, capacity, state, peers } = member;
  return new Admission({
    clock,
    defer: state.defer,
    isBacklogged: () =>
      consensus.proposalsPending + consensus.readsPending >= BACKLOG_REQUESTS ||
      consensus.unappliedBytes >= BACKLOG_BYTES,
    appliedIndex: () => state.machine.appliedIndex,
    backlogMsMax: peers.timeoutMs,
    hasMemoryFor: (heldBytes, client) => capacity.allows("write_bytes", heldBytes, client),
    connectionBytesMax: capacity.bufferBytes(CONNECTION_BYTES_MAX),
    setPaused: (peer, isPaused) => server.setConnectionPaused(peer, isPaused),
  });
}

/** Puts `admission` in front of the methods that programs call in bulk. */
export function admissionLayer(
  admission: Admission,
  server: RpcServer,
  { capacity, state }: Member,
): Layer {
  // The other half is left for the calls that are in progress.
  const heldMax = capacity.guaranteedCount("calls") / 2;
  return {
    wrapUnary(handler, { path, isBulk }) {
      if (!isBulk) return handler;
      const admitting = admittingUnary(server, admission, state.machine, handler);
      if (path !== KV.Range.path) return admitting;
      return bypassingSerializable(admission, heldMax, { admitting, direct: handler });
    },
    wrapStream: (opener, { isBulk }) =>
      isBulk ? admittingStream(admission, state.machine, opener) : opener,
  };
}

/**
 * A serializable read takes memory only while it is held, so holding a large burst of them would
 * get reads refused that the member can answer. Beyond `heldMax` held requests, they start on
 * arrival, and the limit on the input of a turn paces them.
 */
function bypassingSerializable(
  admission: Admission,
  heldMax: number,
  handlers: { readonly admitting: UnaryHandler; readonly direct: UnaryHandler },
): UnaryHandler {
  return (call, message) => {
    if (admission.heldCount >= heldMax && isSerializable(message)) handlers.direct(call, message);
    else handlers.admitting(call, message);
  };
}

function isSerializable(message: Uint8Array): boolean {
  try {
    return RangeRequestView.decode(message).serializable;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return false;
  }
}

function admittingUnary(
  { input }: Pick<RpcServer, "input">,
  admission: Admission,
  keys: LeasedKeys,
  handler: UnaryHandler,
): UnaryHandler {
  return (call, message) => {
    // A burst must be read faster than it is served, or the renewals behind it would wait for it.
    input.refund(message.length);
    if (admission.maybeAdmit(call.peer, message.length)) return handler(call, message);
    const owned = Buffer.from(message);
    admission.hold(call.peer, {
      user: call.user,
      messageBytes: owned.length,
      scope: scopeOf(call.path, owned, keys),
      start: () => {
        if (call.cancelled) failWith(call, EtcdErrors.requestCanceled);
        else handler(call, owned);
      },
      refuse: (reason) => failWith(call, errorFor(reason, call)),
    });
  };
}

/** These streams carry one small request, so they are admitted when they are opened. */
function admittingStream(
  admission: Admission,
  keys: LeasedKeys,
  opener: StreamOpener,
): StreamOpener {
  return (stream) => {
    if (admission.maybeAdmit(stream.peer, 0)) return opener(stream);
    const admitted = new Promise<EtcdError | null>((resolve) => {
      admission.hold(stream.peer, {
        user: stream.user,
        messageBytes: 0,
        scope: scopeOf(stream.path, NO_MESSAGE, keys),
        start: () => resolve(null),
        refuse: (reason) => resolve(errorFor(reason, stream)),
      });
    });
    const opening = admitted.then((refusal) => {
      if (refusal === null) return opener(stream);
      stream.end(refusal.code as StatusCode, refusal.message);
      return IGNORING;
    });
    return new HeldStream(stream, opening);
  };
}

/** Both errors tell the client that the request had no effect. */
function errorFor(reason: "memory" | "stopping", call: Pick<ServerStream, "metadata">): EtcdError {
  return reason === "memory" ? EtcdErrors.tooManyRequests : retryElsewhere(call.metadata);
}
