import type { ByteString } from "@conclave/base";
import { CompareResult, CompareTarget, type CompareView, EMPTY_BYTES } from "@conclave/wire";
import { type KeyRange, visitRange } from "./key-range.ts";
import { KeyValueView } from "./key-value.ts";
import { rangeOf } from "./request-keys.ts";
import { NO_SLOT } from "./revision.ts";
import type { MvccStore } from "./store.ts";

const view = new KeyValueView();

/**
 * Whether a comparison holds for every key in its range. An empty range compares like one key whose fields are all zero, except that a
 * value comparison always fails, even NOT_EQUAL, because the protocol cannot express a missing value.
 */
export function compareHolds(store: MvccStore, compare: CompareView): boolean {
  const range = rangeOf(compare);
  if (!range.isSingle) return rangeHolds(store, compare, range);
  const slot = store.index.liveAt(range.key, store.readRevision);
  if (slot === NO_SLOT) return absentHolds(compare);
  return isResult(compare.result, difference(store, compare, range.key, slot));
}

function rangeHolds(store: MvccStore, compare: CompareView, range: KeyRange): boolean {
  const { comparedRanges, index } = store;
  const isOfValues = compare.target === CompareTarget.VALUE;
  const satisfiedAt = isOfValues ? comparedRanges.satisfiedAt(compare, range) : 0;
  let keyCount = 0;
  let holds = true;
  visitRange(store, range, store.readRevision, (key, slot) => {
    keyCount += 1;
    // A current value that is no newer than that revision was current then too.
    if (index.revisions.main(slot) <= satisfiedAt) return true;
    holds = isResult(compare.result, difference(store, compare, key, slot));
    return holds;
  });
  if (holds && isOfValues) comparedRanges.onSatisfied(compare, range, store.revision, keyCount);
  return keyCount > 0 ? holds : absentHolds(compare);
}

/** Negative, zero or positive if the key's field is less than, equal to or greater than the operand. */
function difference(store: MvccStore, compare: CompareView, key: ByteString, slot: number): number {
  const { revisions } = store.index;
  switch (compare.target) {
    case CompareTarget.VALUE:
      return Buffer.compare(view.read(store.pairAt(slot)).value(), compare.value ?? EMPTY_BYTES);
    case CompareTarget.LEASE:
      return order(store.leases.leaseOf(key), compare.lease ?? 0n);
    default:
      return countDifference(
        compare,
        revisions.version(slot),
        revisions.create(slot),
        revisions.main(slot),
      );
  }
}

function absentHolds(compare: CompareView): boolean {
  switch (compare.target) {
    case CompareTarget.VALUE:
      return false;
    case CompareTarget.LEASE:
      return isResult(compare.result, order(0n, compare.lease ?? 0n));
    default:
      return isResult(compare.result, countDifference(compare, 0, 0, 0));
  }
}

/** An unknown target compares as equal, as in etcd. */
function countDifference(
  compare: CompareView,
  version: number,
  create: number,
  mod: number,
): number {
  switch (compare.target) {
    case CompareTarget.VERSION:
      return order(version, compare.version ?? 0);
    case CompareTarget.CREATE:
      return order(create, compare.createRevision ?? 0);
    case CompareTarget.MOD:
      return order(mod, compare.modRevision ?? 0);
    default:
      return 0;
  }
}

function order<T extends number | bigint>(a: T, b: T): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Whether a difference satisfies the comparison's operator. */
function isResult(result: number, difference: number): boolean {
  switch (result) {
    case CompareResult.EQUAL:
      return difference === 0;
    case CompareResult.NOT_EQUAL:
      return difference !== 0;
    case CompareResult.GREATER:
      return difference > 0;
    case CompareResult.LESS:
      return difference < 0;
    default:
      return true;
  }
}
