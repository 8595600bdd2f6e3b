import { KV, type RangeResponse, type RequestOpInit, type ResponseOp } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import type { Op } from "../kv/op.ts";
import type { CallLimits } from "../transport/transport.ts";

/** Whether the results can be recovered. Those of reads and nested transactions cannot, and deleted pairs only if a put gives their revision. */
export function canFindApplied(ops: readonly Op<unknown>[]): boolean {
  const hasPut = ops.some(({ write }) => write === "put");
  return ops.every(({ write }) => (hasPut ? write !== undefined : write === "delete"));
}

/**
 * Reads the keys of a transaction of puts and deletes whose response was lost, and recovers its results from their history. A
 * deletion leaves no trace, so without a put the counts describe the keys at `sentAfter`. Requires: it can no longer be applied.
 * @param sentAfter a revision that the store had reached before the transaction was sent
 * @returns null if the keys do not show its effect
 * @throws ConclaveError
 */
export async function findApplied(
  { namespace, transport }: ClientContext,
  ops: readonly Op<unknown>[],
  sentAfter: number,
  limits: () => CallLimits,
): Promise<readonly unknown[] | null> {
  const writes = ops.map((each) => each.request(namespace));
  const readAt = async (revision: number, needsPairs: (write: RequestOpInit) => boolean) => {
    const success = writes.map((write) => {
      const { key, rangeEnd } = write.requestDeleteRange ?? { key: write.requestPut?.key };
      return { requestRange: { key, rangeEnd, revision, countOnly: !needsPairs(write) } };
    });
    const { header, responses } = await transport.call(KV.Txn, { success }, "read", limits());
    return {
      revision: header?.revision ?? 0,
      ranges: responses.map((each) => each.responseRange!),
    };
  };
  const now = await readAt(0, isPut);
  const hasPut = writes.some(isPut);
  const candidates = writes.map((write, at) => putAt(write, now.ranges[at]!));
  const revision = hasPut ? Math.min(...candidates.filter((at) => at > sentAfter)) : now.revision;
  const showsEffect = ({ ranges }: typeof now): boolean =>
    ranges.every((range, at) =>
      isPut(writes[at]!) ? putAt(writes[at]!, range) === revision : range.count === 0,
    );
  if (revision === Number.POSITIVE_INFINITY) return null;
  // Some of the keys may have been written again since.
  if (!showsEffect(now) && !(hasPut && showsEffect(await readAt(revision, isPut)))) return null;
  const before = writes.some((write) => !isPut(write) || returnsPairs(write))
    ? await readAt(hasPut ? revision - 1 : sentAfter, returnsPairs)
    : null;
  return ops.map((each, at) => {
    const { kvs = [], count = 0 } = before?.ranges[at] ?? {};
    const responsePut = { prevKv: kvs[0] ?? null };
    const response = { responsePut, responseDeleteRange: { deleted: count, prevKvs: kvs } };
    return each.result(namespace, response as ResponseOp, revision);
  });
}

const isPut = (write: RequestOpInit): boolean => write.requestPut != null;

const returnsPairs = (write: RequestOpInit): boolean =>
  (write.requestPut ?? write.requestDeleteRange)?.prevKv === true;

/** The mod revision of the key if it has the put's value and lease; otherwise 0. */
function putAt({ requestPut: put }: RequestOpInit, { kvs: [pair] }: RangeResponse): number {
  if (put == null || pair === undefined || Buffer.compare(pair.value, put.value!) !== 0) return 0;
  return put.ignoreLease || pair.lease === (put.lease ?? 0n) ? pair.modRevision : 0;
}
