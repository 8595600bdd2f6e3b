import { escaped } from "@conclave/base";
import { isSdkCandidate } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import type { RangeResult } from "../../etcd/kv/op.ts";
import { processOfLease } from "../../etcd/session/lease-process.ts";
import { type BlockingHolder, ConclaveError } from "../../support/errors/errors.ts";
import { originOf, type Runtime, wallNowMs } from "../../support/runtime/runtime.ts";
import { entriesIn, isEntry, queuePrefix } from "../mutex/order.ts";
import { LocalQueues } from "../waiting/local-queue.ts";
import { AbandonedKeys } from "./abandoned-keys.ts";
import {
  dateOf,
  entryFacts,
  isDelay,
  ownerOf,
  type QueuedEntry,
  queuedEntries,
} from "./queued-entries.ts";
import { SharedReads } from "./shared-reads.ts";

/** How long the explanation may delay a timeout, ms. */
export const DIAGNOSIS_TIMEOUT_MS = 500;
/** The read that finds the holder of a queue: its oldest entries. */
export const FRONT_OF_QUEUE = { sort: { by: "create" }, limit: 50 } as const;
/** Characters of a leader's value that are shown. */
const VALUE_MAX = 80;

/** The SDK requests these locks itself, so advice on the options of a request does not apply. */
const JOB_LOCKS = "conclave.jobs/";

/** Locks are not reentrant by default, and a task that acquires one twice looks like two tasks. */
const SELF =
  "; this client already holds it: release it before requesting it again, or use request with { reentrant: true }";

/** For a client that holds other locks: the SDK cannot tell which task acquired them. */
const DEADLOCK_HINT =
  "; if the task holds another lock, pass that lock as { within: lock } so that deadlocks are detected";

/** A request that has timed out. */
interface TimedOutWait {
  /** The create revision of its entry; Infinity if it had none, or the response has not arrived. */
  readonly queuedAt: number;
  /** The keys of that entry. */
  readonly keys: readonly string[];
  /** Whether to suggest `within`, if this client holds other locks. */
  readonly mayBeDeadlock: boolean;
  /** Whether it has waited for another request, or has found the name taken and did not wait. */
  readonly obstacle: "none" | "awaited" | "found";
  /** When it began, on the client's clock; Infinity if that is unknown. */
  readonly sinceMs: number;
  /** Default: the queues are read now. */
  readonly reads?: QueueReads | undefined;
}

/** Reads of {@link FRONT_OF_QUEUE} that have already begun. */
export interface QueueReads {
  /** In the order of the names. */
  readonly queues: readonly Promise<RangeResult>[];
  /** When the explanation is due, on the client's clock. */
  readonly deadlineMs: number;
}

/** The caller has only learned that the name was not free in time. */
const UNKNOWN_WAIT: TimedOutWait = {
  queuedAt: Infinity,
  keys: [],
  mayBeDeadlock: false,
  obstacle: "none",
  sinceMs: Infinity,
};

/** The entry of a lock that this client holds. */
interface OwnEntry {
  readonly context: ClientContext;
  readonly name: string;
  readonly key: string;
  readonly createRevision: number;
}

/** What blocks a request. */
interface Blocker {
  readonly text: string;
  readonly holder: BlockingHolder;
}

/** Adds to the timeout of a request for `names` who holds them, or that the store could not be read. */
export async function withHolder(
  context: ClientContext,
  timeout: ConclaveError,
  names: readonly string[],
  wait: TimedOutWait = UNKNOWN_WAIT,
): Promise<ConclaveError> {
  let holder = wait.obstacle === "found" ? unknownHolderOf(names[0]!) : null;
  const error = await withDiagnosis(timeout, async () => {
    const { queues, deadlineMs } = wait.reads ?? readQueues(context, names, wait.sinceMs);
    const find = async (name: string, at: number) =>
      await findBlocker(context, name, await queues[at]!, wait, deadlineMs);
    const blockers = await Promise.all(names.map(find));
    const blocker = blockers.find((each) => each !== null);
    // The cluster responds, so the name was busy even if its holder has left by now.
    if (blocker === undefined && wait.obstacle === "none") return null;
    holder = blocker?.holder ?? unknownHolderOf(names[0]!);
    return blocker?.text ?? "it was held by another request, which has ended since";
  });
  return holder === null ? error : blockedBy(holder, error, error.message);
}

/** For a reentrant request that waited for another request under the same lock. */
export function withOwnHolder(
  timeout: ConclaveError,
  { context, name, key, createRevision }: OwnEntry,
): ConclaveError {
  const { host, pid } = originOf(context.runtime);
  const holder = { ...unknownHolderOf(name), host, pid, key, fence: createRevision };
  const why = "held by another reentrant request under the same lock, in this process";
  return blockedBy(holder, timeout, `${timeout.message}: ${why}`);
}

/** Returns a copy, because other calls may reject with the same timeout. */
function blockedBy(
  holder: BlockingHolder,
  { code, outcome, cause }: ConclaveError,
  message: string,
) {
  return Object.assign(new ConclaveError(code, outcome, message, { cause }), { holder });
}

function unknownHolderOf(name: string): BlockingHolder {
  return { name, host: null, pid: null, label: null, since: null, fence: null, key: null };
}

/**
 * Requests that time out together share each read.
 * @param sinceMs when the request began
 * @param read is called at once for each queue that is not being read, and again to repeat a read
 */
export function readQueues(
  context: ClientContext,
  names: readonly string[],
  sinceMs: number,
  read: (name: string, timeoutMs: number) => Promise<RangeResult> = (name, timeoutMs) =>
    readQueue(context, name, timeoutMs),
): QueueReads {
  const deadlineMs = context.runtime.clock.nowMs() + DIAGNOSIS_TIMEOUT_MS;
  const shared = context.singleton(SharedReads);
  const queues = names.map((name) =>
    shared.read(`queue ${name}`, { sinceMs, deadlineMs }, (timeoutMs) => read(name, timeoutMs)),
  );
  return { queues, deadlineMs };
}

export function readQueue(
  { kv }: ClientContext,
  name: string,
  timeoutMs: number,
): Promise<RangeResult> {
  return kv.getAll(queuePrefix(name), { ...FRONT_OF_QUEUE, timeout: timeoutMs });
}

async function findBlocker(
  context: ClientContext,
  name: string,
  { items, more }: RangeResult,
  wait: TimedOutWait,
  deadlineMs: number,
): Promise<Blocker | null> {
  const { runtime } = context;
  const isAhead = (pair: KeyValue): boolean =>
    pair.createRevision < wait.queuedAt &&
    !wait.keys.includes(pair.keyText) &&
    !context.singleton(AbandonedKeys).has(pair.keyText);
  const before = items.filter((each) => isAhead(each) && isEntry(each));
  if (before.length === 0) return null;
  const entries = queuedEntries(before);
  const holders = entries.filter(({ isWaiting }) => !isWaiting);
  const [first] = holders;
  if (first === undefined) {
    const { keyText: key } = before[0]!;
    return { text: `the key "${key}" is blocking it`, holder: { ...unknownHolderOf(name), key } };
  }
  const holder = await holderOf(context, first, deadlineMs);
  const nested = first.name === name ? "" : `"${first.name}", which is nested under "${name}", is `;
  const others = holders.length > 1 ? ` and ${holders.length - 1} more` : "";
  const hint = wait.mayBeDeadlock && context.lifecycle.hasHolds ? DEADLOCK_HINT : "";
  const advice = name.startsWith(JOB_LOCKS) ? "" : adviceOn(context, first, hint);
  const waiters = waitersText(entries.length - holders.length, more);
  const text = `${nested}held by ${describe(runtime, holder, first.kv)}${others}${advice}${waiters}`;
  return { text, holder };
}

async function holderOf(
  context: ClientContext,
  { name, key, kv }: QueuedEntry,
  deadlineMs: number,
): Promise<BlockingHolder> {
  const hasTime = deadlineMs - context.runtime.clock.nowMs() >= 1;
  const facts = entryFacts(kv) ?? {};
  const owner = ownerOf(facts);
  const isAsked = (owner.host === null || owner.pid === null) && isSdkCandidate(key) && hasTime;
  const period = { sinceMs: -Infinity, deadlineMs };
  const ask = (timeoutMs: number) => processOfLease(context.transport, kv.leaseId, { timeoutMs });
  const process = isAsked
    ? await context.singleton(SharedReads).read(`lease ${kv.leaseId}`, period, ask)
    : null;
  return { name, ...owner, ...process, since: dateOf(facts.since), fence: kv.createRevision, key };
}

function adviceOn(context: ClientContext, holder: QueuedEntry, deadlockHint: string): string {
  const ticket = context.singleton(LocalQueues).find(holder.name, entriesIn([holder.kv])[0]!);
  if (ticket !== undefined) return SELF;
  // Only this SDK announces its waits, so a deadlock with another client cannot be detected.
  const isOfThisSdk = ownerOf(entryFacts(holder.kv) ?? {}).host !== null;
  return isOfThisSdk ? deadlockHint : "";
}

export const isTimeout = (error: unknown): error is ConclaveError =>
  error instanceof ConclaveError && error.code === "TIMEOUT";

/**
 * Adds to a timeout what `look` finds in the store (null for nothing), or that the store could not
 * be read.
 */
export async function withDiagnosis(
  timeout: ConclaveError,
  look: () => Promise<string | null>,
): Promise<ConclaveError> {
  const found = await look().catch((error: unknown) => {
    if (timeout.cause instanceof ConclaveError) return null; // The timeout already names the earlier failure.
    const why = error instanceof Error ? error.message : String(error);
    return `the cluster is not responding (${why})`;
  });
  if (found === null) return timeout;
  const { code, outcome, message, cause } = timeout;
  return new ConclaveError(code, outcome, escaped(`${message}: ${found}`), { cause });
}

function describe(runtime: Runtime, holder: BlockingHolder, kv: KeyValue): string {
  const { host, pid, label, since } = holder;
  const fence = `fence ${holder.fence}`;
  if (isDelay(kv)) return `the lock delay of a holder that was lost (${fence})`;
  const value = JSON.stringify(kv.text.slice(0, VALUE_MAX));
  // A candidate's value is arbitrary, and other etcd clients store none.
  if (host === null || pid === null)
    return `${kv.text === "" ? "another client" : value} (${fence})`;
  const own = originOf(runtime);
  const where = host === own.host && pid === own.pid ? "this process" : `pid ${pid}`;
  const hasOwnValue = kv.text !== "" && entryFacts(kv)?.host !== host;
  const who = `${hasOwnValue ? `${value} on ` : ""}${label === null ? host : `${label}@${host}`}`;
  return `${who} (${where}, ${fence})${sinceText(since, wallNowMs(runtime))}`;
}

function sinceText(since: Date | null, nowMs: number): string {
  const ms = since === null ? Number.NaN : nowMs - since.getTime();
  return ms >= 0 ? `, which requested it ${formatDuration(ms)} ago` : "";
}

function formatDuration(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  const seconds = Math.round(ms / 1_000);
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3_600)} h`;
}

function waitersText(count: number, more: boolean): string {
  if (count === 0) return "";
  const others =
    count === 1 && !more ? "1 other is" : `${more ? "more than " : ""}${count} others are`;
  return `; ${others} waiting ahead of this request`;
}
