import { Status } from "@conclave/base";
import { firstValueOf, type Metadata } from "@conclave/rpc";
import { isTxnReadOnly, isTxnSerializable } from "@conclave/state-machine";
import {
  DecodeError,
  type EtcdError,
  KV,
  RangeRequest,
  TxnRequestView,
  WANTS_CURRENT_HEADER,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";

/**
 * Clients send this header to get an error, instead of waiting, from a member without a leader
 * (etcd 3.2).
 */
const LEADER_HEADER = "hasleader";
/** Only etcd's Go client sends this header. */
const GO_CLIENT_HEADER = "client-api-version";

/**
 * The Go client retries a write only after an error with this text (`isSafeRetryMutableRPC` in
 * client/v3/retry.go).
 */
const RETRY_ELSEWHERE: EtcdError = {
  code: Status.UNAVAILABLE,
  message: "there is no connection available",
};

/** Whether the client asked to be refused by a member without a leader. */
export function requiresLeader(metadata: Metadata): boolean {
  return firstValueOf(metadata, LEADER_HEADER) === "true";
}

/** Whether the client prefers another member to a snapshot that may be old. */
export function wantsCurrent(metadata: Metadata): boolean {
  return metadata.get(WANTS_CURRENT_HEADER) !== undefined;
}

export function isFromGo(metadata: Metadata): boolean {
  return firstValueOf(metadata, GO_CLIENT_HEADER) !== undefined;
}

/** The error that tells this client that its call had no effect, and may go to another member. */
export function retryElsewhere(metadata: Metadata): EtcdError {
  return isFromGo(metadata) ? RETRY_ELSEWHERE : EtcdErrors.noLeader;
}

/**
 * A learner's refusal. A Go client goes to another member only if it has the status that the
 * client's own release of etcd gives it, which changed in 3.6.
 */
export function learnerRefusal(metadata: Metadata): EtcdError {
  const isBefore36 = /^3\.[0-5](\.|$)/.test(firstValueOf(metadata, GO_CLIENT_HEADER) ?? "");
  const refusal = EtcdErrors.notSupportedForLearner;
  return isBefore36 ? { code: Status.UNAVAILABLE, message: refusal.message } : refusal;
}

/** Whether a request is a read that accepts a stale state, so that its client need not move. */
export function isSerializable(path: string, message: Uint8Array): boolean {
  try {
    if (path === KV.Range.path) return RangeRequest.decode(message).serializable;
    if (path !== KV.Txn.path) return false;
    const request = TxnRequestView.decode(message);
    return isTxnReadOnly(request) && isTxnSerializable(request);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return false;
  }
}
