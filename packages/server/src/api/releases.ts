/** Recognizes releases, and the earlier requests that a release must not overtake. */
import { byteStringOf } from "@conclave/base";
import { KeyValueView, type StateMachine } from "@conclave/state-machine";
import {
  DecodeError,
  DeleteRangeRequestView,
  Election,
  KV,
  Lease,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  Lock,
  PutRequestView,
  TxnRequestView,
} from "@conclave/wire";
import type { RequestScope, Subject } from "./admission.ts";

export type LeasedKeys = Pick<StateMachine, "isLoaded" | "pairOf">;

type KeyView = Pick<PutRequestView, "source" | "keyStart" | "keyEnd">;
type RangeView = KeyView & Pick<DeleteRangeRequestView, "rangeEndStart" | "rangeEndEnd">;

/**
 * Stands for the keys of a release that does not name them: a lease can have any number, and a
 * stream is admitted before its message arrives. Every write with a condition uses it, because
 * that condition may be the lock that is released.
 */
const UNNAMED_KEYS = Symbol("unnamed keys");

/**
 * Stands for the keys of a range that a write compares or deletes. Ranges are rare in a burst, so
 * every deletion keeps its place behind them, whether or not they contain its key.
 */
const RANGE_OF_KEYS = Symbol("range of keys");

const NOTHING: RequestScope = { uses: [], releases: [] };

/**
 * A release gives up a lock, a leadership or a session. The SDK and etcd's clients release by
 * deleting a key that has a lease. A malformed request uses nothing, because it will be refused.
 */
export function scopeOf(path: string, message: Uint8Array, keys: LeasedKeys): RequestScope {
  try {
    return decodeScope(path, message, keys);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return NOTHING;
  }
}

function decodeScope(path: string, message: Uint8Array, keys: LeasedKeys): RequestScope {
  switch (path) {
    case KV.Put.path:
      return { uses: usedByPut(PutRequestView.decode(message)), releases: [] };
    case KV.DeleteRange.path: {
      const request = DeleteRangeRequestView.decode(message);
      const uses = [keyOrRangeOf(request)];
      return { uses, releases: deletesLeasedKey(request, keys) ? [...uses, RANGE_OF_KEYS] : [] };
    }
    case KV.Txn.path:
      return scopeOfTxn(TxnRequestView.decode(message), keys);
    case Lease.LeaseGrant.path:
      return { uses: [LeaseGrantRequest.decode(message).ID], releases: [] };
    case Lease.LeaseRevoke.path:
      return { uses: [], releases: [LeaseRevokeRequest.decode(message).ID, UNNAMED_KEYS] };
    case Lock.Unlock.path:
    case Election.Resign.path:
      return { uses: [], releases: [UNNAMED_KEYS] };
    case Election.Proclaim.path:
      return { uses: [UNNAMED_KEYS], releases: [] };
    default:
      return NOTHING;
  }
}

function scopeOfTxn(request: TxnRequestView, keys: LeasedKeys): RequestScope {
  const uses = [...new Set(usedByTxn(request))];
  // Any earlier write may change the result of comparing a range.
  if (uses.includes(RANGE_OF_KEYS) || !onlyReleases(request, keys)) return { uses, releases: [] };
  return { uses, releases: [...uses.filter((it) => it !== UNNAMED_KEYS), RANGE_OF_KEYS] };
}

function usedByPut(request: PutRequestView): Subject[] {
  const uses = [keyOf(request)];
  if (request.lease !== 0n) uses.push(request.lease);
  // Such a put fails unless its key exists.
  if (request.ignoreLease || request.ignoreValue) uses.push(UNNAMED_KEYS);
  return uses;
}

function* usedByTxn({ compare, success, failure }: TxnRequestView): Generator<Subject> {
  if (compare.length > 0) yield UNNAMED_KEYS;
  for (const condition of compare) yield keyOrRangeOf(condition);
  for (const { requestPut, requestDeleteRange, requestTxn } of [...success, ...failure]) {
    if (requestPut !== null) yield* usedByPut(requestPut);
    if (requestDeleteRange !== null) yield keyOrRangeOf(requestDeleteRange);
    if (requestTxn !== null) yield* usedByTxn(requestTxn);
  }
}

/** The SDK combines the releases of one turn as nested transactions. */
function onlyReleases({ success, failure }: TxnRequestView, keys: LeasedKeys): boolean {
  const writes = [...success, ...failure].filter(({ requestRange }) => requestRange === null);
  return (
    writes.length > 0 &&
    writes.every(({ requestDeleteRange, requestTxn }) => {
      if (requestTxn !== null) return onlyReleases(requestTxn, keys);
      return requestDeleteRange !== null && deletesLeasedKey(requestDeleteRange, keys);
    })
  );
}

function deletesLeasedKey(request: DeleteRangeRequestView, keys: LeasedKeys): boolean {
  if (request.rangeEndStart !== request.rangeEndEnd || !keys.isLoaded) return false;
  const pair = keys.pairOf(byteStringOf(request.source, request.keyStart, request.keyEnd));
  return pair !== null && new KeyValueView().read(pair).lease !== 0n;
}

function keyOrRangeOf(view: RangeView): Subject {
  return view.rangeEndStart === view.rangeEndEnd ? keyOf(view) : RANGE_OF_KEYS;
}

function keyOf(view: KeyView): Subject {
  return byteStringOf(view.source, view.keyStart, view.keyEnd);
}
