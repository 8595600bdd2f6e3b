import { hostname } from "node:os";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import type { KeyValue } from "../kv/key-value.ts";
import type { RangeResult } from "../kv/op.ts";
import { LocalQueues } from "../ownership/local-queue.ts";
import { isEntry, placeOf, queuePrefix } from "../ownership/order.ts";
import { entryFacts, ownerOf, type StandingEntry, standingEntries } from "./query.ts";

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

/**
 * Adds the holder to the error of a wait that timed out.
 * @param queuedAt the create revision of the waiter's entry; null if it had none
 * @param mayBeDeadlock whether to suggest `within`, if this client holds other locks
 */
export async function explainTimeout(
  context: ClientContext,
  names: readonly string[],
  timeout: ConclaveError,
  queuedAt: number | null,
  mayBeDeadlock: boolean,
): Promise<ConclaveError> {
  const hint = mayBeDeadlock && context.lifecycle.hasHolds ? DEADLOCK_HINT : "";
  const limits = {
    sort: { by: "create" },
    limit: ENTRIES_MAX,
    timeout: DIAGNOSIS_TIMEOUT_MS,
  } as const;
  return withDiagnosis(timeout, async () => {
    const queues = await Promise.all(
      names.map((name) => context.kv.getAll({ prefix: queuePrefix(name) }, limits)),
    );
    const isOwn = ({ name, kv }: StandingEntry) =>
      context.shared(LocalQueues).find(name, placeOf(kv)) !== null;
    const reasons = queues.map((queue, at) =>
      describeBlockers(names[at]!, queue, queuedAt, isOwn, hint),
    );
    return reasons.find((each) => each !== null) ?? null;
  });
}

export const isTimeout = (error: unknown): error is ConclaveError =>
  error instanceof ConclaveError && error.code === "TIMEOUT";

/** Adds to a timeout what `look` finds in the store (null for nothing), or that the store could not be read. */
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

function describeBlockers(
  name: string,
  { items, more }: RangeResult,
  queuedAt: number | null,
  isOwn: (holder: StandingEntry) => boolean,
  hint: string,
): string | null {
  const before = items.filter(
    (each) => isEntry(each) && each.createRevision < (queuedAt ?? Number.POSITIVE_INFINITY),
  );
  const [oldest] = before;
  if (oldest === undefined) return null;
  const standing = standingEntries(before);
  const holders = standing.filter(({ isWaiting }) => !isWaiting);
  const [holder] = holders;
  if (holder === undefined) return `the key "${oldest.keyText}" is blocking it`;
  const others = holders.length > 1 ? ` and ${holders.length - 1} more` : "";
  const below =
    holder.name === name ? "" : `"${holder.name}", which is nested under "${name}", is `;
  const waiting = standing.length - holders.length;
  const isOfSdk = ownerOf(entryFacts(holder.kv) ?? {}).host !== null;
  const self = isOwn(holder) ? SELF : isOfSdk ? hint : "";
  return `${below}held by ${describe(holder)}${others}${self}${waitersText(waiting, more)}`;
}

function describe({ kv }: StandingEntry): string {
  const facts = entryFacts(kv);
  const { host, pid, label } = ownerOf(facts ?? {});
  const fence = `fence ${kv.createRevision}`;
  if (host === null || pid === null) return `${shownValue(kv)} (${fence})`;
  const where = host === hostname() && pid === process.pid ? "this process" : `pid ${pid}`;
  const who = label === null ? host : `${label}@${host}`;
  return `${who} (${where}, ${fence})${sinceText(facts?.since)}`;
}

/** A candidate's value is arbitrary, and other etcd clients store none. */
function shownValue({ text }: KeyValue): string {
  return text === "" ? "another client" : JSON.stringify(text.slice(0, VALUE_MAX));
}

function sinceText(since: unknown): string {
  const ms = typeof since === "string" ? Date.now() - Date.parse(since) : Number.NaN;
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
