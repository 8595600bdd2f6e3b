/** Recognizes releases, and the earlier requests that a release must not overtake. */
import { byteStringOf } from "@conclave/base";
import { KeyValueView, type StateMachine } from "@conclave/state-machine";
import {
  CompareResult,
  CompareTarget,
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

/** The maximum number of a key's directories to consider. It limits the subjects of a release. */
const DIRECTORY_DEPTH_MAX = 8;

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
      return { uses, releases: deletesLeasedKey(request, keys) ? withDirectories(uses) : [] };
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
  if (!onlyReleases(request, keys)) return { uses, releases: [] };
  return { uses, releases: withDirectories(uses.filter((it) => typeof it === "string")) };
}

function usedByPut(request: PutRequestView): Subject[] {
  const uses: Subject[] = [keyOf(request)];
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

/**
 * The SDK combines the releases of one turn as nested transactions.
 * @param outermost the whole request
 */
function onlyReleases(request: TxnRequestView, keys: LeasedKeys, outermost = request): boolean {
  const { compare, success, failure } = request;
  // Any earlier write may change the result of comparing a range.
  if (compare.some(isRange) && !isLastAttempt(request, outermost)) return false;
  const writes = [...success, ...failure].filter(({ requestRange }) => requestRange === null);
  return (
    writes.length > 0 &&
    writes.every(({ requestDeleteRange, requestTxn }) => {
      if (requestTxn !== null) return onlyReleases(requestTxn, keys, outermost);
      return requestDeleteRange !== null && deletesLeasedKey(requestDeleteRange, keys);
    })
  );
}

/**
 * Whether it deletes a waiter's key unless the older keys of its queue are gone, and otherwise only
 * reads. The waiter is correct with either result. The outermost transaction checks that the key
 * is still the waiter's. For a shared lock or permits, there are further ones in between.
 */
function isLastAttempt(request: TxnRequestView, outermost: TxnRequestView): boolean {
  if (request === outermost) return false;
  const { compare, success, failure } = request;
  const ranges = compare.filter(isRange);
  if (ranges.some(({ target }) => target !== CompareTarget.CREATE)) return false;
  const deletion = failure[0]?.requestDeleteRange;
  if (!deletion || success.some(({ requestRange }) => requestRange === null)) return false;
  const key = keyOf(deletion);
  const isGuarded = outermost.compare.some(
    (it) =>
      it.target === CompareTarget.CREATE && it.result === CompareResult.EQUAL && keyOf(it) === key,
  );
  const isInQueue = ranges.some(
    (it) => it.result === CompareResult.GREATER && keyOf(it) <= key && key < endOf(it),
  );
  return isGuarded && isInQueue;
}

function deletesLeasedKey(request: DeleteRangeRequestView, keys: LeasedKeys): boolean {
  if (isRange(request) || !keys.isLoaded) return false;
  const pair = keys.pairOf(byteStringOf(request.source, request.keyStart, request.keyEnd));
  return pair !== null && new KeyValueView().read(pair).lease !== 0n;
}

function isRange(view: RangeView): boolean {
  return view.rangeEndStart !== view.rangeEndEnd;
}

/**
 * A range is represented by the innermost directory that contains all of it. A release then looks
 * up a few directories, however many ranges are held: each `locks.try` of the SDK compares one.
 */
function keyOrRangeOf(view: RangeView): string {
  if (!isRange(view)) return keyOf(view);
  const end = endOf(view);
  if (end === "\0") return ""; // The range has no upper limit.
  // The keys of the directory `a/` end before `a0`.
  return directoriesOf(keyOf(view)).findLast((it) => end <= `${it.slice(0, -1)}0`) ?? "";
}

/** The keys, and whatever can represent a range that contains one of them. */
function withDirectories(keys: readonly string[]): Subject[] {
  return [...new Set(keys.flatMap((key) => [key, ...directoriesOf(key)]))];
}

/** The empty prefix of a key and those that end with a slash, the shortest first. */
function directoriesOf(key: string): string[] {
  const directories = [""];
  let at = key.indexOf("/");
  while (at !== -1 && directories.length <= DIRECTORY_DEPTH_MAX) {
    directories.push(key.slice(0, at + 1));
    at = key.indexOf("/", at + 1);
  }
  return directories;
}

function keyOf(view: KeyView): string {
  return byteStringOf(view.source, view.keyStart, view.keyEnd);
}

function endOf(view: RangeView): string {
  return byteStringOf(view.source, view.rangeEndStart, view.rangeEndEnd);
}
