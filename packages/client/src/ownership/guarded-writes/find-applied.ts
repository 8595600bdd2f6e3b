/**
 * Decides from the history of its keys what became of a transaction of puts and deletes whose
 * response was lost.
 */

import {
  DEFAULT_TXN_OPS_MAX,
  FilterType,
  KV,
  type RangeRequestInit,
  type RangeResponse,
  type RequestOpInit,
  type ResponseOp,
  Watch,
  type WatchResponse,
} from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import type { Op } from "../../etcd/kv/op.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { OperationLimit, orAborted } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { isKind } from "../../support/runtime/retry.ts";

/** The default limit of operations in a transaction. */
const RANGES_PER_READ = DEFAULT_TXN_OPS_MAX;
/** Revisions that are examined concurrently. The one before them is read too. */
const SPAN_MAX = 8 * RANGES_PER_READ - 1;

/**
 * A write that changed keys while others were in progress, and the next such write of the holder.
 */
export interface Completed {
  readonly ops: readonly Op<unknown>[];
  readonly revision: number;
  next?: Completed;
}

export interface LostWrite {
  readonly ops: readonly Op<unknown>[];
  /** It can only have been applied after this revision, and no later than `until`. */
  readonly after: number;
  readonly until: number;
  /** Whether the holder's concurrent writes replace all of its keys. */
  readonly isSuperseded: () => boolean;
  /** The last completed write before this one was sent. */
  readonly last: Completed;
}

type Read = (ranges: readonly RangeRequestInit[]) => Promise<readonly RangeResponse[]>;

/**
 * Whether the results can be recovered. Those of reads and nested transactions cannot, and deleted
 * pairs only if a put gives their revision.
 */
export function canFindApplied(ops: readonly Op<unknown>[]): boolean {
  const hasPut = ops.some(({ write }) => write === "put");
  return ops.every(({ write }) => (hasPut ? write !== undefined : write === "delete"));
}

/**
 * @returns its results; null only with proof that it changed nothing
 * @throws ConclaveError if the history cannot be read, or proves neither
 */
export function findApplied(
  context: ClientContext,
  lost: LostWrite,
  limits: () => CallLimits,
): Promise<readonly unknown[] | null> {
  return new WriteSearch(context, lost, limits).run();
}

/** The search for one lost transaction, from the cheapest evidence to the most expensive. */
class WriteSearch {
  readonly #context: ClientContext;
  readonly #lost: LostWrite;
  readonly #limits: () => CallLimits;
  /** The puts and deletes of the transaction. */
  readonly #writes: readonly RequestOpInit[];
  /** The store's revision at the last read. */
  #latest = 0;

  constructor(context: ClientContext, lost: LostWrite, limits: () => CallLimits) {
    this.#context = context;
    this.#lost = lost;
    this.#limits = limits;
    this.#writes = lost.ops.map((each) => each.request(context.namespace));
  }

  async run(): Promise<readonly unknown[] | null> {
    const { after } = this.#lost;
    const now = await this.#readAt(0);
    const since = this.#writes.map((write, at) => unchangedSince(write, now[at]!));
    // A transaction is atomic, so one key that it has not changed proves that it was not applied.
    if (since.some((revision) => revision <= after)) return null;
    // Deletes whose keys are all gone have had their effect.
    if (!this.#writes.some(isPut) && this.#showsAll(now, 0)) {
      return await this.#resultsAt(this.#latest, after);
    }
    const revision = (await this.#findInCurrentValues(now)) ?? (await this.#findInHistory(since));
    return revision === null ? null : await this.#resultsAt(revision);
  }

  /** The revision of the transaction, if a key still has the value that it put. */
  async #findInCurrentValues(now: readonly RangeResponse[]): Promise<number | null> {
    const stored = this.#writes.map((write, at) => putAt(write, now[at]!.kvs[0]));
    for (const revision of new Set(stored.filter((each) => each > this.#lost.after))) {
      if (this.#isTaken(revision)) continue;
      if (this.#showsAll(now, revision)) return revision;
      if (this.#showsAll(await this.#readAt(revision), revision)) return revision;
    }
    return null;
  }

  /**
   * The revision of the transaction, if it was applied and its keys have changed again.
   * @param since for each write, the revision since which its key is unchanged
   */
  async #findInHistory(since: readonly number[]): Promise<number | null> {
    const writes = this.#writes;
    const puts = writes.filter(isPut);
    // Every put leaves a trace, so one is enough. A delete leaves one only if there was a key.
    for (const write of puts.length > 0 ? puts.slice(0, 1) : writes) {
      const top = Math.min(this.#lost.until, this.#latest, since[writes.indexOf(write)]! - 1);
      const revision = await this.#findTraceOf(write, top);
      if (revision === null) continue;
      if (this.#lost.isSuperseded()) return revision;
      // Another client may have made the same change, and undone it, just before the call. Success
      // would then lose the write.
      throw new ConclaveError("CONFLICT", "unknown", `revision ${revision} may be the write`);
    }
    return null;
  }

  /**
   * The newest revision up to `top` that has a trace of `write`, and shows the other writes too.
   */
  async #findTraceOf(write: RequestOpInit, top: number): Promise<number | null> {
    const context = this.#context;
    const { after } = this.#lost;
    const isLong = context.transport.server.isConclave && top - after > RANGES_PER_READ;
    const watched = isLong ? await watchTraces(context, write, after, top, this.#limits()) : null;
    for await (const revision of watched ?? readTraces(write, after, top, this.#read)) {
      if (this.#isTaken(revision)) continue;
      if (this.#showsAll(await this.#readAt(revision), revision)) return revision;
    }
    return null;
  }

  /** Whether an identical write of this holder was applied at `revision`. Each needs its own. */
  #isTaken(revision: number): boolean {
    let other = this.#lost.last.next;
    while (other !== undefined && other.revision !== revision) other = other.next;
    if (other === undefined) return false;
    const encode = (ops: LostWrite["ops"]) =>
      KV.Txn.request.encode({ success: ops.map((each) => each.request(this.#context.namespace)) });
    return Buffer.compare(encode(other.ops), encode(this.#lost.ops)) === 0;
  }

  #showsAll(ranges: readonly RangeResponse[], revision: number): boolean {
    return this.#writes.every((write, at) => shows(write, ranges[at]!, revision));
  }

  /** Rebuilds the results of the transaction from the state of its keys at `previous`. */
  async #resultsAt(revision: number, previous = revision - 1): Promise<readonly unknown[]> {
    const needsPrevious = this.#writes.some((write) => !isPut(write) || returnsPairs(write));
    const ranges = this.#writes.map((write) => {
      return { ...rangeOf(write, previous), countOnly: !returnsPairs(write) };
    });
    const before = needsPrevious ? await this.#read(ranges) : [];
    return this.#lost.ops.map((each, at) => {
      const { kvs = [], count = 0 } = before[at] ?? {};
      const responsePut = { prevKv: kvs[0] ?? null };
      const response = { responsePut, responseDeleteRange: { deleted: count, prevKvs: kvs } };
      return each.result(this.#context.namespace, response as ResponseOp, revision);
    });
  }

  #readAt(revision: number): ReturnType<Read> {
    return this.#read(this.#writes.map((write) => traceOf(write, revision)));
  }

  readonly #read: Read = async (ranges) => {
    const success = ranges.map((requestRange) => ({ requestRange }));
    const response = await this.#context.transport.call(
      KV.Txn,
      { success },
      "read",
      this.#limits(),
    );
    this.#latest = response.header?.revision ?? 0;
    return response.responses.map((each) => each.responseRange!);
  };
}

/**
 * The revisions in `(after, top]` that changed the keys as `write` does, newest first; null if the
 * watch fails or is slow.
 * Requires: the server is Conclave. etcd may report progress before the events that it covers.
 */
async function watchTraces(
  { runtime, transport }: ClientContext,
  write: RequestOpInit,
  after: number,
  top: number,
  { signal, timeoutMs = transport.timeoutMs, activeClock }: CallLimits,
): Promise<number[] | null> {
  using limit = new OperationLimit(runtime.clock, "the watch", {
    signal,
    timeoutMs: timeoutMs / 2,
    activeClock,
  });
  const found = new Set<number>();
  const isComplete = Promise.withResolvers<boolean>();
  const isTrace = ({ kv }: WatchResponse["events"][number]): boolean =>
    kv!.modRevision <= top && (!isPut(write) || putAt(write, kv!) > 0);
  // The response to a progress request follows all events up to its revision.
  const onMessage = ({ header, created, canceled, events }: WatchResponse): void => {
    for (const { kv } of events.filter(isTrace)) found.add(kv!.modRevision);
    if (canceled) isComplete.resolve(false);
    else if (created) stream.send({ progressRequest: {} });
    else if (events.length === 0) isComplete.resolve(header!.revision >= top);
  };
  const handler = { onMessage, onEnd: () => isComplete.resolve(false) };
  const stream = transport.stream(Watch.Watch, handler, {
    preferredEndpoint: transport.routes.leader,
  });
  const filters = [isPut(write) ? FilterType.NODELETE : FilterType.NOPUT];
  stream.send({ createRequest: { ...rangeOf(write, 0), startRevision: after + 1, filters } });
  const isProof = await orAborted(isComplete.promise, limit.signal).catch(() => false);
  stream.cancel();
  return isProof ? [...found].reverse() : null;
}

/**
 * Finds the same revisions by reading each one, except those in which a key is known to be
 * unchanged.
 */
async function* readTraces(write: RequestOpInit, after: number, top: number, read: Read) {
  for (let span = 1; top > after; span = Math.min(32 * span, SPAN_MAX)) {
    const length = Math.min(span, top - after);
    const traces = Array.from({ length }, (_, at) => traceOf(write, top - at));
    const base = { ...rangeOf(write, top - length), keysOnly: true, limit: 1 };
    const ranges = await readInParts([...traces, base], read);
    for (let at = 0; at < length; at += 1) {
      const isChange = isPut(write) || ranges[at + 1]!.count > 0;
      if (isChange && shows(write, ranges[at]!, top - at)) yield top - at;
    }
    top = Math.min(top - length, unchangedSince(write, ranges[length]!));
  }
}

/** Also splits a read that exceeds a limit of the server. */
async function readInParts(ranges: RangeRequestInit[], read: Read): ReturnType<Read> {
  try {
    if (ranges.length <= RANGES_PER_READ) return await read(ranges);
  } catch (error) {
    if (ranges.length === 1 || !isKind(error, "invalid")) throw error;
  }
  const first = Math.min(RANGES_PER_READ, ranges.length >> 1);
  const parts = [ranges.slice(0, first), ranges.slice(first)];
  return (await Promise.all(parts.map((part) => readInParts(part, read)))).flat();
}

const isPut = (write: RequestOpInit): boolean => write.requestPut != null;

const returnsPairs = (write: RequestOpInit): boolean =>
  (write.requestPut ?? write.requestDeleteRange)?.prevKv === true;

function rangeOf(write: RequestOpInit, revision: number): RangeRequestInit {
  const { key, rangeEnd } = write.requestDeleteRange ?? { key: write.requestPut?.key };
  return { key, rangeEnd, revision };
}

/**
 * Reads the value that `revision` put, or the first key of the range to delete. Revision 0 reads
 * the current state.
 */
const traceOf = (write: RequestOpInit, revision: number): RangeRequestInit => ({
  ...rangeOf(write, revision),
  ...(isPut(write) ? { minModRevision: revision } : { keysOnly: true, limit: 1 }),
});

const shows = (write: RequestOpInit, range: RangeResponse, revision: number): boolean =>
  isPut(write) ? putAt(write, range.kvs[0]) === revision : range.count === 0;

/**
 * The revision of a key that the write would have replaced or deleted; Infinity if there is none.
 */
const unchangedSince = (write: RequestOpInit, { kvs: [pair] }: RangeResponse): number =>
  (isPut(write) ? pair?.modRevision : pair?.createRevision) ?? Number.POSITIVE_INFINITY;

/** The mod revision of the key if it has the put's value and lease; otherwise 0. */
function putAt(
  { requestPut: put }: RequestOpInit,
  pair: RangeResponse["kvs"][number] | undefined,
): number {
  if (put == null || pair === undefined || Buffer.compare(pair.value, put.value!) !== 0) return 0;
  return put.ignoreLease || pair.lease === (put.lease ?? 0n) ? pair.modRevision : 0;
}
