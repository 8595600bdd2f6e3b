import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors/errors.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { entriesIn, isEntry, queuePrefix } from "../ownership/mutex/order.ts";
import { LocalQueues } from "../ownership/waiting/local-queue.ts";
import { originOf, type Runtime, wallNowMs } from "../runtime/runtime.ts";
import { AbandonedKeys } from "./abandoned-keys.ts";
import { entryFacts, ownerOf, type QueuedEntry, queuedEntries } from "./query.ts";

/** How long the explanation may delay a timeout, ms. */
export const DIAGNOSIS_TIMEOUT_MS = 500;
/** The most entries that are read, oldest first. */
const ENTRIES_MAX = 50;
/** Characters of a leader's value that are shown. */
const VALUE_MAX = 80;

/** Locks are not reentrant by default, and a task that acquires one twice looks like two tasks. */
const SELF =
  "; this client already holds it: release it before requesting it again, or use request with { reentrant: true }";

/** For a client that holds other locks: the SDK cannot tell which task acquired them. */
const DEADLOCK_HINT =
  "; if the task holds another lock, pass that lock as { within: lock } so that deadlocks are detected";

/** A request that has timed out. */
interface Wait {
  /** The create revision of its entry; Infinity if it had none, or the response has not arrived. */
  readonly queuedAt: number;
  /** The keys of that entry. */
  readonly keys: readonly string[];
  /** Whether to suggest `within`, if this client holds other locks. */
  readonly mayBeDeadlock: boolean;
}

/** What blocks a wait that timed out, or null. */
export async function describeWait(
  context: ClientContext,
  names: readonly string[],
  wait: Wait,
): Promise<string | null> {
  const hint = wait.mayBeDeadlock && context.lifecycle.hasHolds ? DEADLOCK_HINT : "";
  const limits = { sort: { by: "create" }, limit: ENTRIES_MAX } as const;
  const isAhead = ({ keyText, createRevision }: KeyValue): boolean =>
    createRevision < wait.queuedAt &&
    !wait.keys.includes(keyText) &&
    !context.singleton(AbandonedKeys).has(keyText);
  const describeQueue = async (name: string): Promise<string | null> => {
    const options = { ...limits, timeout: DIAGNOSIS_TIMEOUT_MS };
    const { items, more } = await context.kv.getAll(queuePrefix(name), options);
    const before = items.filter((each) => isEntry(each) && isAhead(each));
    if (before.length === 0) return null;
    const entries = queuedEntries(before);
    const holders = entries.filter(({ isWaiting }) => !isWaiting);
    if (holders.length === 0) return `the key "${before[0]!.keyText}" is blocking it`;
    const advice = adviceOn(context, holders[0]!, hint);
    const waiters = waitersText(entries.length - holders.length, more);
    return holdersText(context.runtime, name, holders) + advice + waiters;
  };
  return (await Promise.all(names.map(describeQueue))).find((each) => each !== null) ?? null;
}

function holdersText(runtime: Runtime, name: string, holders: readonly QueuedEntry[]): string {
  const first = holders[0]!;
  const others = holders.length > 1 ? ` and ${holders.length - 1} more` : "";
  const nested = first.name === name ? "" : `"${first.name}", which is nested under "${name}", is `;
  return `${nested}held by ${describe(runtime, first.kv)}${others}`;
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
  return new ConclaveError(code, outcome, `${message}: ${found}`, { cause });
}

function describe(runtime: Runtime, kv: KeyValue): string {
  const facts = entryFacts(kv);
  const { host, pid, label } = ownerOf(facts ?? {});
  const fence = `fence ${kv.createRevision}`;
  if (host === null || pid === null) return `${shownValue(kv)} (${fence})`;
  const own = originOf(runtime);
  const where = host === own.host && pid === own.pid ? "this process" : `pid ${pid}`;
  const who = label === null ? host : `${label}@${host}`;
  return `${who} (${where}, ${fence})${sinceText(facts?.since, wallNowMs(runtime))}`;
}

/** A candidate's value is arbitrary, and other etcd clients store none. */
function shownValue({ text }: KeyValue): string {
  return text === "" ? "another client" : JSON.stringify(text.slice(0, VALUE_MAX));
}

function sinceText(since: unknown, nowMs: number): string {
  const ms = typeof since === "string" ? nowMs - Date.parse(since) : Number.NaN;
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
