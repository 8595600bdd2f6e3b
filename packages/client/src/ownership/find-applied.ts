/** Decides from the history of its keys what became of a transaction of puts and deletes whose response was lost. */
import {
  KV,
  type RangeRequestInit,
  type RangeResponse,
  type RequestOpInit,
  type ResponseOp,
} from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import type { Op } from "../kv/op.ts";
import type { CallLimits } from "../transport/transport.ts";

/** Revisions that one request reads: the default limit of operations in a transaction. */
const REVISIONS_PER_READ = 128;

export interface LostWrite {
  readonly ops: readonly Op<unknown>[];
  /** It can only have been applied after this revision, and no later than `until`. */
  readonly after: number;
  readonly until: number;
  /** Whether the holder's concurrent writes replace all of its keys. */
  readonly isSuperseded: boolean;
}

type Read = (ranges: readonly RangeRequestInit[]) => Promise<readonly RangeResponse[]>;

/** Whether the results can be recovered. Those of reads and nested transactions cannot, and deleted pairs only if a put gives their revision. */
export function canFindApplied(ops: readonly Op<unknown>[]): boolean {
  const hasPut = ops.some(({ write }) => write === "put");
  return ops.every(({ write }) => (hasPut ? write !== undefined : write === "delete"));
}

/**
 * @returns its results; null only with proof that it changed nothing
 * @throws ConclaveError if the history cannot be read, or proves neither
 */
export async function findApplied(
  { namespace, transport }: ClientContext,
  { ops, after, until, isSuperseded }: LostWrite,
  limits: () => CallLimits,
): Promise<readonly unknown[] | null> {
  const writes = ops.map((each) => each.request(namespace));
  let latest = 0;
  const read: Read = async (ranges) => {
    const success = ranges.map((requestRange) => ({ requestRange }));
    const { header, responses } = await transport.call(KV.Txn, { success }, "read", limits());
    latest = header?.revision ?? 0;
    return responses.map((each) => each.responseRange!);
  };
  const resultsAt = async (revision: number, previous = revision - 1) => {
    const before = writes.some((write) => !isPut(write) || returnsPairs(write))
      ? await read(writes.map((it) => ({ ...rangeOf(it, previous), countOnly: !returnsPairs(it) })))
      : [];
    return ops.map((each, at) => {
      const { kvs = [], count = 0 } = before[at] ?? {};
      const responsePut = { prevKv: kvs[0] ?? null };
      const response = { responsePut, responseDeleteRange: { deleted: count, prevKvs: kvs } };
      return each.result(namespace, response as ResponseOp, revision);
    });
  };
  const readAt = (revision: number) => read(writes.map((write) => traceOf(write, revision)));
  const showAll = (ranges: readonly RangeResponse[], revision: number): boolean =>
    writes.every((write, at) => shows(write, ranges[at]!, revision));

  const now = await readAt(0);
  if (writes.some((write, at) => isUntouched(write, now[at]!, after))) return null;
  const puts = writes.filter(isPut);
  if (puts.length === 0 && showAll(now, 0)) return await resultsAt(latest, after);
  const stored = writes.map((write, at) => putAt(write, now[at]!)).filter((at) => at > after);
  for (const revision of new Set(stored)) {
    if (showAll(now, revision) || showAll(await readAt(revision), revision))
      return await resultsAt(revision);
  }
  // Every put leaves a trace, so one is enough. A delete leaves one only if there was a key.
  for (const write of puts.length > 0 ? puts.slice(0, 1) : writes) {
    for await (const revision of tracesOf(write, after, Math.min(until, latest), read)) {
      if (!showAll(await readAt(revision), revision)) continue;
      if (isSuperseded) return await resultsAt(revision);
      // Another client may have made the same change, and undone it, just before the call. Success would then lose the write.
      throw new ConclaveError("CONFLICT", "unknown", `revision ${revision} may be the write`);
    }
  }
  return null;
}

/** The revisions in `(after, until]` that changed the keys as `write` does. A watch cannot tell that there is none, so each is read. */
async function* tracesOf(write: RequestOpInit, after: number, until: number, read: Read) {
  let hadKeys = false;
  for (let first = isPut(write) ? after + 1 : after; first <= until; first += REVISIONS_PER_READ) {
    const length = Math.min(REVISIONS_PER_READ, until - first + 1);
    const ranges = await read(Array.from({ length }, (_, at) => traceOf(write, first + at)));
    for (const [at, range] of ranges.entries()) {
      if ((isPut(write) || hadKeys) && shows(write, range, first + at)) yield first + at;
      hadKeys = range.count > 0;
    }
  }
}

const isPut = (write: RequestOpInit): boolean => write.requestPut != null;

const returnsPairs = (write: RequestOpInit): boolean =>
  (write.requestPut ?? write.requestDeleteRange)?.prevKv === true;

function rangeOf(write: RequestOpInit, revision: number): RangeRequestInit {
  const { key, rangeEnd } = write.requestDeleteRange ?? { key: write.requestPut?.key };
  return { key, rangeEnd, revision };
}

/** Reads the value that `revision` put, or the first key of the range to delete. Revision 0 reads the current state. */
const traceOf = (write: RequestOpInit, revision: number): RangeRequestInit => ({
  ...rangeOf(write, revision),
  ...(isPut(write) ? { minModRevision: revision } : { keysOnly: true, limit: 1 }),
});

const shows = (write: RequestOpInit, range: RangeResponse, revision: number): boolean =>
  isPut(write) ? putAt(write, range) === revision : range.count === 0;

/** Whether a key that the write would have replaced or deleted dates from `revision` or earlier. */
const isUntouched = (write: RequestOpInit, { kvs: [pair] }: RangeResponse, revision: number) =>
  pair !== undefined && (isPut(write) ? pair.modRevision : pair.createRevision) <= revision;

/** The mod revision of the key if it has the put's value and lease; otherwise 0. */
function putAt({ requestPut: put }: RequestOpInit, { kvs: [pair] }: RangeResponse): number {
  if (put == null || pair === undefined || Buffer.compare(pair.value, put.value!) !== 0) return 0;
  return put.ignoreLease || pair.lease === (put.lease ?? 0n) ? pair.modRevision : 0;
}
