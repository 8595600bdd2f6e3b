import { byteStringOf } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import type { RangeOptions, RangeResult } from "../../etcd/kv/op.ts";
import { PatientReads } from "../../etcd/kv/patient-reads.ts";
import { untilFirst } from "../../etcd/watch/until-event.ts";
import { ErrorReporter } from "../../lifecycle/supervisor.ts";
import { isEntryOf, isKeyOf } from "../../ownership/mutex/longer-names.ts";
import { isEntry, queuePrefix } from "../../ownership/mutex/order.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import {
  BACKGROUND_DELAY,
  isCertificateFailure,
  isKind,
  retry,
} from "../../support/runtime/retry.ts";
import { Leader } from "./leader.ts";
import { LeaderProcesses } from "./leader-processes.ts";

/** The first candidate in the queue. */
export async function readFirst(
  context: ClientContext,
  name: string,
  options: CallOptions,
): Promise<Leader | null> {
  const { leader } = await readLeader(context, name, options);
  if (leader === null) return null;
  return new Leader(
    leader,
    await context.singleton(LeaderProcesses).of(leader.leaseId, limitsOf(options)),
  );
}

/** Whether a candidate with another key than `own` leads. */
export async function hasOtherLeader(
  context: ClientContext,
  name: string,
  own: string,
  signal: AbortSignal,
): Promise<boolean> {
  const { leader } = await readLeader(context, name, { signal });
  return leader !== null && leader.keyText !== own;
}

const OLDEST_FIRST = { sort: { by: "create" } } as const;

/**
 * The keys below the name, oldest first. Those that {@link isEntryOf} accepts are the candidates.
 */
function readQueue({ kv }: ClientContext, name: string, options: CallOptions & RangeOptions) {
  return kv.getAll({ prefix: queuePrefix(name) }, { ...options, ...OLDEST_FIRST });
}

/** All candidates, in order. */
export async function readCandidates(
  context: ClientContext,
  name: string,
  options: CallOptions,
): Promise<readonly KeyValue[]> {
  return (await readQueue(context, name, options)).items.filter((pair) => isEntryOf(name, pair));
}

/** All entries that can block a candidate, in order. Some may belong to longer names. */
export async function readEntries(
  context: ClientContext,
  name: string,
  options: CallOptions,
): Promise<readonly KeyValue[]> {
  return (await readQueue(context, name, options)).items.filter(isEntry);
}

interface FoundLeader {
  /** The first entry in the queue. If it belongs to a longer name, no candidate can lead. */
  readonly first: KeyValue | null;
  readonly leader: KeyValue | null;
  readonly revision: number;
}

export function readLeader(
  context: ClientContext,
  name: string,
  options: CallOptions,
): Promise<FoundLeader> {
  return findLeader(name, (range) => readQueue(context, name, { ...options, ...range }));
}

async function findLeader(
  name: string,
  read: (range: RangeOptions) => Promise<RangeResult>,
): Promise<FoundLeader> {
  let { items, revision } = await read({ limit: 1 });
  if (!items.every(isEntry)) ({ items, revision } = await read({}));
  const first = items.find(isEntry) ?? null;
  return { first, leader: first && isKeyOf(name, first.keyText) ? first : null, revision };
}

/** Implements {@link Election.observe}. It continues through broken streams, compactions and outages. */
export async function* observeLeader(
  context: ClientContext,
  name: string,
  signal: AbortSignal,
): AsyncGenerator<Leader | null, void, undefined> {
  const reporter = new ErrorReporter(`observing ${JSON.stringify(name)}`, "CONCLAVE_OBSERVE");
  let shown: KeyValue | null | undefined;
  let first: KeyValue | null = null;
  let watchFrom: number | null = null;
  const retryIf = (error: unknown): boolean => {
    if (isKind(error, "invalid") || (shown === undefined && isKind(error, "denied"))) return false;
    if (!isKind(error, "outage", "lost") || isCertificateFailure(error)) reporter.report(error);
    return true;
  };
  const plan = { signal, retryIf, delay: BACKGROUND_DELAY };
  const reads = new PatientReads(context);
  const read = (range: RangeOptions) =>
    reads.getAll({ prefix: queuePrefix(name) }, { ...range, ...OLDEST_FIRST }, signal);
  const readChange = async (): Promise<KeyValue | null> => {
    for (;;) {
      // A failed watch is replaced from a fresh read, because its revision may be gone.
      const from = watchFrom;
      watchFrom = null;
      if (from !== null) {
        if (first) await untilFirst(context, "any", { key: first.key }, from, signal);
        else await untilFirst(context, "put", { prefix: queuePrefix(name) }, from, signal);
      }
      const found = await findLeader(name, read);
      const { leader } = found;
      first = found.first;
      watchFrom = found.revision + 1;
      const isNew = shown === undefined || hasChanged(shown, leader);
      shown = leader;
      if (isNew) return leader;
    }
  };
  for (;;) {
    let leader: KeyValue | null;
    try {
      leader = await retry(context.runtime, plan, readChange);
    } catch (error) {
      if (context.closed.aborted) return;
      throw signal.aborted ? signal.reason : error;
    }
    yield leader && new Leader(leader);
  }
}

/** Whether the leader or its value changed. A term that is resumed on another lease is no change. */
function hasChanged(shown: KeyValue | null, leader: KeyValue | null): boolean {
  if (shown === null || leader === null) return shown !== leader;
  if (shown.modRevision === leader.modRevision) return false;
  const isResumed =
    shown.createRevision === leader.createRevision && shown.leaseId !== leader.leaseId;
  return !isResumed || byteStringOf(shown.value) !== byteStringOf(leader.value);
}
