/**
 * grpc-js reports a stream that a GOAWAY has excluded in the same way as REFUSED_STREAM. Only the
 * first proves that the request had no effect, and it is common: members send GOAWAY when they
 * stop, and nginx after every 1,000 requests. No public interface distinguishes the two, so this
 * module reads private fields of grpc-js and Node. If they change, the outcome becomes unknown.
 */
import type { Http2Stream } from "node:http2";

/** The state of a stream for which no frame has been sent: NGHTTP2_STREAM_STATE_IDLE. */
const IDLE = 1;

/** grpc-js wraps a call in several layers. Each has some of these fields. */
interface CallLayer {
  readonly call?: CallLayer | null;
  readonly nextCall?: CallLayer;
  readonly child?: CallLayer | null;
  readonly underlyingCalls?: readonly CallLayer[];
  readonly http2Stream?: Http2Stream;
  readonly transport?: { readonly session?: object };
}

/**
 * Whether a GOAWAY has excluded the call (RFC 9113 6.8): its stream is beyond the last one that the
 * peer names, or it has not been sent, which Node no longer does after a GOAWAY. The second is
 * visible only until Node closes the stream.
 */
export function isExcludedByGoAway(call: object | null): boolean {
  let layer = call as CallLayer | null | undefined;
  while (layer && layer.http2Stream === undefined) {
    layer = layer.call ?? layer.nextCall ?? layer.child ?? layer.underlyingCalls?.at(-1);
  }
  const [stream, session] = [layer?.http2Stream, layer?.transport?.session];
  if (stream?.id === undefined || session === undefined) return false;
  const lastStreamId = lastStreamIdOf(session);
  if (lastStreamId === null) return false;
  // grpc-js may retire a connection that still has calls, with a GOAWAY that names stream 0. If
  // HAProxy then reloads, it repeats that id, although it has forwarded the calls.
  if (lastStreamId > 0 && stream.id > lastStreamId) return true;
  return !stream.closed && stream.state.state === IDLE;
}

/** @returns null if the session has received no GOAWAY */
function lastStreamIdOf(session: object): number | null {
  for (const symbol of Object.getOwnPropertySymbols(session)) {
    const id: unknown = Reflect.get(session, symbol)?.goawayLastStreamID;
    if (typeof id === "number") return id;
  }
  return null;
}
