/** Interprets the keys of queues: which entries hold, which wait, and who requested them. */
import { type Claim, claimOf, isDelayValue, queueOf, whichWait } from "@conclave/wire";
import { jsonOrNull, type KeyValue } from "../../etcd/kv/key-value.ts";
import { blocks } from "../mutex/order.ts";

/** An entry and its status in its queue. */
export interface QueuedEntry {
  readonly name: string;
  readonly kv: KeyValue;
  readonly key: string;
  readonly claim: Claim;
  /** Whether the entry is waiting rather than holding. */
  readonly isWaiting: boolean;
  /** The keys of the earlier entries that block it. Computed on demand, because their total size is quadratic in the queue's length. */
  waitingOn(): readonly string[];
}

/**
 * Extracts the entries of all queues from `pairs`, in queue order. Other keys are skipped: the last segment of an entry's key is its lease ID
 * in hexadecimal, followed by a nonce if this SDK wrote it.
 */
export function queuedEntries(pairs: readonly KeyValue[]): QueuedEntry[] {
  const queues = new Map<string, KeyValue[]>();
  for (const kv of pairs) {
    const name = queueOf(kv.keyText, kv.leaseId);
    if (name === null) continue;
    const queue = queues.get(name);
    if (queue === undefined) queues.set(name, [kv]);
    else queue.push(kv);
  }
  return [...queues].flatMap(([name, queue]) => queuedIn(name, queue));
}

/** The entries of one queue, in its order. */
export function queuedIn(name: string, pairs: readonly KeyValue[]): QueuedEntry[] {
  const queue = [...pairs].sort((a, b) => a.createRevision - b.createRevision);
  const hasTwin = (at: number): boolean =>
    [queue[at - 1], queue[at + 1]].some((it) => it?.createRevision === queue[at]!.createRevision);
  // A lock delay has the same revision as its holder, and is listed only once the holder is gone.
  const shown = queue.filter((kv, at) => !(isDelay(kv) && hasTwin(at)));
  const keys = shown.map(({ keyText }) => keyText);
  const claims = shown.map(({ text }) => claimOf(text));
  const waits = whichWait(claims);
  return shown.map((kv, at) => {
    const claim = claims[at]!;
    let waitingOn: readonly string[] | null = null;
    return {
      name,
      kv,
      key: keys[at]!,
      claim,
      isWaiting: waits[at]!,
      waitingOn() {
        const ahead = () => (waits[at] ? keys.slice(0, at) : []);
        waitingOn ??= ahead().filter((_, before) => blocks(claims[before]!, claim));
        return waitingOn;
      },
    };
  });
}

export function isDelay(kv: Pick<KeyValue, "text">): boolean {
  return isDelayValue(kv.text);
}

/** The requester's metadata in an entry, or null if another client library wrote it. */
export function entryFacts(kv: Pick<KeyValue, "text">): Readonly<Record<string, unknown>> | null {
  const facts = jsonOrNull(kv.text);
  return typeof facts === "object" && facts !== null ? { ...facts } : null;
}

/** The requester of a lock. This SDK records it; other etcd clients do not. */
export interface LockOwner {
  /** The host name of the requesting process. */
  readonly host: string | null;
  /** The ID of the requesting process. */
  readonly pid: number | null;
  /** The `label` of the request. */
  readonly label: string | null;
}

/** Extracts the requester from an entry's metadata. */
export function ownerOf(facts: Readonly<Record<string, unknown>>): LockOwner {
  const { host, pid, label } = facts;
  return {
    host: typeof host === "string" ? host : null,
    pid: typeof pid === "number" ? pid : null,
    label: typeof label === "string" ? label : null,
  };
}

export function dateOf(since: unknown): Date | null {
  const date = new Date(typeof since === "string" ? since : Number.NaN);
  return Number.isNaN(date.getTime()) ? null : date;
}
