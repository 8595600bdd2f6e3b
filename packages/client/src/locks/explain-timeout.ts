import { hostname } from "node:os";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import type { KeyValue } from "../kv/key-value.ts";
import type { RangeResult } from "../kv/op.ts";
import { queuePrefix } from "../ownership/entry.ts";
import { LocalQueues } from "../ownership/local-queue.ts";
import { isEntry } from "../ownership/order.ts";
import { entryFacts, ownerOf, type StandingEntry, standingEntries } from "./query.ts";

/** How long a timeout may be late for the sake of its explanation, ms. */
export const LOOK_MS = 500;
/** Entries that are looked at, the oldest first. Count. */
const ENTRIES_MAX = 50;
/** Of a leader's value that is shown. Characters. */
const VALUE_MAX = 80;

/** A lock is not reentrant by itself, and nothing tells a task that acquires it twice from two tasks. */
const SELF =
  "; this very client holds it: a task that acquired it must release it before it asks again, or use request with { reentrant: true }";

/** For a client that holds other locks: nothing tells which task took them with acquire. */
export const CIRCLE_HINT =
  "; a task that holds another lock meanwhile passes it as { within: lock }, so that a deadlock is found";

/**
 * The error of a wait that took too long, with who was in the way.
 * @param askedAt the revision at which the waiter came to stand in the queue; null if it did not
 * @param hint what to say of a holder that is another client of this SDK
 */
export async function explainTimeout(
  context: ClientContext,
  names: readonly string[],
  timeout: ConclaveError,
  askedAt: number | null,
  hint = "",
): Promise<ConclaveError> {
  const limits = { sort: { by: "create" }, limit: ENTRIES_MAX, timeout: LOOK_MS } as const;
  return withFinding(timeout, async () => {
    const queues = await Promise.all(
      names.map((name) => context.kv.getAll({ prefix: queuePrefix(name) }, limits)),
    );
    const isOwn = ({ name, kv }: StandingEntry) =>
      context.shared(LocalQueues).find(name, kv) !== null;
    const reasons = queues.map((queue, at) =>
      whoIsInTheWay(names[at]!, queue, askedAt, isOwn, hint),
    );
    return reasons.find((each) => each !== null) ?? null;
  });
}

export const isTimeout = (error: unknown): error is ConclaveError =>
  error instanceof ConclaveError && error.code === "TIMEOUT";

/**
 * The error of a wait that took too long, with what one more look at the store finds: null for nothing. A look that fails says
 * as much.
 */
export async function withFinding(
  timeout: ConclaveError,
  look: () => Promise<string | null>,
): Promise<ConclaveError> {
  const found = await look().catch((error: unknown) => {
    if (timeout.cause instanceof ConclaveError) return null; // It tells what failed before.
    const why = error instanceof Error ? error.message : String(error);
    return `the cluster does not answer (${why})`;
  });
  if (found === null) return timeout;
  const { code, outcome, message, cause } = timeout;
  return new ConclaveError(code, outcome, `${message}: ${found}`, { cause });
}

function whoIsInTheWay(
  name: string,
  { items, more }: RangeResult,
  askedAt: number | null,
  isOwn: (holder: StandingEntry) => boolean,
  hint: string,
): string | null {
  const before = items.filter(
    (each) => isEntry(each) && each.createRevision < (askedAt ?? Number.POSITIVE_INFINITY),
  );
  const [oldest] = before;
  if (oldest === undefined) return null;
  const standing = standingEntries(before);
  const holders = standing.filter(({ isWaiting }) => !isWaiting);
  const [holder] = holders;
  if (holder === undefined) return `the key "${oldest.keyText}" is in the way`;
  const others = holders.length > 1 ? ` and ${holders.length - 1} more` : "";
  const below = holder.name === name ? "" : `"${holder.name}", which lies below "${name}", is `;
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

/** Candidates say what they like of themselves, and other clients of etcd nothing. */
function shownValue({ text }: KeyValue): string {
  return text === "" ? "another client" : JSON.stringify(text.slice(0, VALUE_MAX));
}

function sinceText(since: unknown): string {
  const ms = typeof since === "string" ? Date.now() - Date.parse(since) : Number.NaN;
  return ms >= 0 ? `, who asked for it ${spoken(ms)} ago` : "";
}

function spoken(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  const seconds = Math.round(ms / 1_000);
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3_600)} h`;
}

function waitersText(count: number, more: boolean): string {
  if (count === 0) return "";
  const others =
    count === 1 && !more ? "1 other is" : `${more ? "more than " : ""}${count} others are`;
  return `; ${others} waiting before you`;
}
