/** How an operator removes a holder or a waiter from its queue, and how a member recognizes that in its log. */
import { type ByteString, byteStringOf } from "@conclave/base";
import {
  type Compare,
  CompareResult,
  CompareTarget,
  TERM_RESULT_REVISIONS,
  type TermResult,
  type TxnRequest,
  type TxnRequestInit,
} from "@conclave/wire";

/**
 * Deletes a key unless it has been deleted and created again. The condition on its version is
 * implied by the other one. It only distinguishes the request from a release by the key's owner.
 * @param lease if given, the key must still have it. A process that resumes a term keeps the key, but changes its lease.
 */
export function forcedRemovalOf(
  key: Uint8Array,
  createRevision: number,
  lease?: bigint,
): TxnRequestInit {
  const isOnLease = { key, target: CompareTarget.LEASE, result: CompareResult.EQUAL };
  return {
    compare: [
      { key, target: CompareTarget.CREATE, result: CompareResult.EQUAL, createRevision },
      { key, target: CompareTarget.VERSION, result: CompareResult.GREATER, version: 0 },
      ...(lease === undefined ? [] : [{ ...isOnLease, lease }]),
    ],
    success: [{ requestDeleteRange: { key } }],
  };
}

/**
 * Who deleted a queue entry in a transaction. The SDK, Go's `concurrency` package and the election
 * service all release an entry on the condition of its create revision. An SDK client that has lost
 * its session deletes its entries on the condition of their lease alone.
 */
export function deleterOf(
  key: ByteString,
  txn: TxnRequest,
): "operator" | "owner" | "former owner" | "unknown" {
  const targets = comparisonsOf(key, txn).map(({ target }) => target);
  if (targets.includes(CompareTarget.CREATE)) {
    return targets.includes(CompareTarget.VERSION) ? "operator" : "owner";
  }
  return targets.includes(CompareTarget.LEASE) ? "former owner" : "unknown";
}

/** Why the owner of a key has resigned in a transaction. Null if it does not say. */
export function termResultOf(key: ByteString, txn: TxnRequest): TermResult | null {
  const revisions = comparisonsOf(key, txn).map(({ modRevision }) => modRevision);
  const results = Object.keys(TERM_RESULT_REVISIONS) as TermResult[];
  return results.find((result) => revisions.includes(TERM_RESULT_REVISIONS[result])) ?? null;
}

/** What a transaction compares of a key. The SDK nests the releases of concurrent tasks. */
function comparisonsOf(key: ByteString, { compare, success }: TxnRequest): readonly Compare[] {
  return [
    ...compare.filter((each) => byteStringOf(each.key) === key),
    ...success.flatMap(({ requestTxn }) =>
      requestTxn === null ? [] : comparisonsOf(key, requestTxn),
    ),
  ];
}
