import type { CallOptions } from "../../grpc/call.ts";
import { NEVER } from "./time.ts";

/** A call, as the table sees it. */
export interface WatchedCall {
  readonly options: CallOptions;
  readonly isUnary: boolean;
  /**
   * Whether a response is outstanding. For a stream: it has received nothing since it last sent a
   * message.
   */
  readonly isAwaited: boolean;
  /** Whether a message has arrived in part. */
  readonly isReceiving: boolean;
  readonly requestBytes: number;
  /** When a tick first found the response outstanding; null until then. */
  seenAtMs: number | null;
  /** When the stream was last asked for a heartbeat, or first seen. */
  checkedAtMs: number | null;
  /** Whether it is patient, and was left behind on a hung member. Never reset. */
  isStranded: boolean;
}

/** Whether a late response to the call is a reason to examine its member. */
export function isWatched({ options }: WatchedCall): boolean {
  return options.failover !== undefined;
}

/**
 * Whether the caller can safely send the call again, although it may have been applied. A slow
 * upload would never finish that way.
 */
export function isRepeatable({ options }: WatchedCall): boolean {
  return options.failover?.kind === "repeatable" && !options.isSlowUpload;
}

/** Whether the call waits for its member until it times out, because it must not be repeated. */
export function isPatient(call: WatchedCall): boolean {
  return isWatched(call) && !isRepeatable(call);
}

export const isSlowUpload = ({ options }: WatchedCall): boolean => options.isSlowUpload === true;

/** Whether the call is a stream on which the member may send at any time. */
export function isSubscribed({ options }: WatchedCall): boolean {
  return options.failover?.isSubscribed?.() === true;
}

/** How long the call had waited at `atMs`. Negative if no tick had seen it wait by then. ms */
export function waitedMsOf(call: WatchedCall, atMs: number): number {
  return atMs - (call.seenAtMs ?? NEVER);
}
