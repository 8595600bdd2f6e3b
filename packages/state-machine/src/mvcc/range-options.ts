import { type RangeRequest, SortOrder, SortTarget } from "@conclave/wire";
import { ORDERED_KEYS_MIN } from "./creation-order.ts";

/** The fields of a RangeRequest that select and order pairs. */
export type RangeOptions = Omit<RangeRequest, "key" | "rangeEnd" | "serializable">;

/** Whether a request asks for a few of the oldest or newest keys. */
export function isEndOfQueue(request: RangeOptions): boolean {
  const { sortTarget, sortOrder, limit, countOnly, minModRevision, maxModRevision } = request;
  const isSorted = sortTarget === SortTarget.CREATE && sortOrder !== SortOrder.NONE;
  const isFew = limit > 0 && limit < ORDERED_KEYS_MIN;
  return isSorted && isFew && !countOnly && minModRevision === 0 && maxModRevision === 0;
}

/** A request is a view of a large buffer, which a waiting reading must not keep alive. */
export function copyOf(request: RangeOptions): RangeOptions {
  const { revision, limit, sortOrder, sortTarget, keysOnly, countOnly } = request;
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return {
    revision,
    limit,
    sortOrder,
    sortTarget,
    keysOnly,
    countOnly,
    minModRevision,
    maxModRevision,
    minCreateRevision,
    maxCreateRevision,
  };
}

export function hasRevisionBounds(request: RangeOptions): boolean {
  return (
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0
  );
}

/**
 * How many keys, in key order, are selected for sorting: the limit plus one, to determine `more`. As in etcd, a sort target without a sort
 * order sorts only these, unless there are revision bounds.
 */
export function selectedMax(request: RangeOptions): number {
  const { limit, sortOrder } = request;
  const isUnsorted = sortOrder === SortOrder.NONE && !hasRevisionBounds(request);
  const isCut = limit > 0 && (isKeyOrder(request) || isUnsorted);
  return isCut ? limit + 1 : Number.POSITIVE_INFINITY;
}

/** Unknown targets are refused earlier. */
export function isByKey(target: SortTarget): boolean {
  return target < SortTarget.VERSION || target > SortTarget.VALUE;
}

/** Whether the response is in ascending key order, the default for the KEY target. */
function isKeyOrder(request: RangeOptions): boolean {
  return request.sortTarget === SortTarget.KEY && request.sortOrder !== SortOrder.DESCEND;
}
