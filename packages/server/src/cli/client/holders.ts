/** Who holds a name, for `conclave why`, `locks` and `unlock`. */

import { escaped } from "@conclave/base";
import { type Client, ConclaveError, type QueuedLock } from "@conclave/client";
import { lockQueryOf, processOfLease } from "@conclave/client/internal";
import { isSdkCandidate, type LeaseProcess, queueOf } from "@conclave/wire";

/** Maximum length of a candidate's value in the output. Characters. */
const VALUE_MAX = 80;
/** Maximum number of entries on a lease that are searched for its process. */
const SEARCHED_MAX = 8;

/** By lease. */
export type ProcessLookups = Map<bigint, Promise<LeaseProcess | null>>;

/**
 * The process behind an entry. The SDK's locks name it, and for its candidates the members know it.
 * @param lookups shared by the entries of a listing, because each lookup may list a lease's keys
 */
export async function processOf(
  client: Client,
  { owner, key, leaseId }: QueuedLock,
  lookups: ProcessLookups = new Map(),
): Promise<LeaseProcess | null> {
  if (owner?.host != null && owner.pid !== null) return { host: owner.host, pid: owner.pid };
  if (!isSdkCandidate(key)) return null;
  const lookUp = async () =>
    (await processOfLease(client.context.transport, leaseId)) ??
    processOfOtherEntry(client, leaseId);
  return lookups.getOrInsertComputed(leaseId, lookUp);
}

/** The process that a lock on the same lease names, for servers that do not know it themselves. */
async function processOfOtherEntry(client: Client, leaseId: bigint): Promise<LeaseProcess | null> {
  try {
    const lease = await client.leases.timeToLive(leaseId, { keys: true });
    const keys = (lease?.keys ?? [])
      .map((key) => Buffer.from(key).toString())
      .filter((key) => queueOf(key, leaseId) !== null);
    const pairs = await Promise.all(keys.slice(0, SEARCHED_MAX).map((key) => client.kv.get(key)));
    for (const { owner } of lockQueryOf(pairs.filter((pair) => pair !== null)).held) {
      if (owner?.host != null && owner.pid !== null) return { host: owner.host, pid: owner.pid };
    }
    return null;
  } catch (error) {
    if (error instanceof ConclaveError) return null; // The rest of the report is still useful.
    throw error;
  }
}

/** @param value of the entry. That of a candidate is arbitrary, and the locks of other clients have none. */
export async function ownerText(client: Client, entry: QueuedLock, value: string): Promise<string> {
  const process = await processOf(client, entry);
  if (process === null) {
    if (value !== "") return shownValue(value);
    return isSdkCandidate(entry.key)
      ? "a Conclave candidate without a value"
      : "an unnamed etcd client";
  }
  const { host = null, pid = null, label = null } = entry.owner ?? {};
  const who = escaped(`${label === null ? "" : `${label}@`}${process.host} (pid ${process.pid})`);
  const isNamedByValue = host !== null && pid !== null;
  return isNamedByValue || value === "" ? who : `${shownValue(value)} on ${who}`;
}

/** Prints JSON unquoted, and other text in quotes. */
function shownValue(text: string): string {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "object") return escaped(JSON.stringify(value).slice(0, VALUE_MAX));
  } catch {}
  return escaped(JSON.stringify(text.slice(0, VALUE_MAX)));
}

/** @param unless what would keep the lease from expiring */
export async function leaseLine(client: Client, leaseId: bigint, unless: string): Promise<string> {
  const lease = await client.leases.timeToLive(leaseId);
  const left =
    lease === null ? "has expired" : `expires in ${lease.remaining / 1_000} s unless ${unless}`;
  return `  lease ${leaseId.toString(16)} ${left}`;
}
