import { createHash } from "node:crypto";
import type { KeyValue, Member } from "../../support/etcd-messages.ts";
import { methodOf } from "../../support/etcd-protocol.ts";
import type { RawClient } from "../../support/raw-client.ts";

/** A key and its metadata. Bytes are Latin-1 strings, and a long value is replaced by its length and hash. */
export interface ListedKey {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: string;
}

/** Everything that a client can read from a member. */
export interface Answers {
  readonly revision: number;
  /** -1: never compacted. */
  readonly compactRevision: number;
  readonly keys: readonly ListedKey[];
  /** All uncompacted events: the type, the new pair and the previous pair. */
  readonly changes: readonly (readonly [string, ListedKey, ListedKey | null])[];
  /** HashKV of every tenth readable revision, and of the last. */
  readonly hashes: Readonly<Record<number, number>>;
  readonly leases: readonly {
    readonly id: string;
    readonly ttlSeconds: number;
    readonly keys: readonly string[];
  }[];
  readonly members: readonly Omit<Member, "ID">[];
  readonly alarms: readonly string[];
  /** The details of each user and role, by name. Omitted if there are none. */
  readonly users?: Readonly<Record<string, unknown>>;
  readonly roles?: Readonly<Record<string, unknown>>;
  /** The limits of the users that have any. Omitted if none has. */
  readonly limits?: Readonly<Record<string, unknown>>;
  /** Omitted unless it is lower than the members' version. */
  readonly clusterVersion?: string;
}

const EVERY_KEY = { key: "\0", range_end: "\0" };
const VALUE_LENGTH_MAX = 80;

/** Asks a member for everything. */
export async function answersOf(client: RawClient): Promise<Answers> {
  const { header, kvs } = await client.call("KV.Range", EVERY_KEY);
  const { revision } = header;
  const { compact_revision: compactRevision } = await client.call("Maintenance.HashKV", {});
  const { version, storageVersion } = await client.call("Maintenance.Status", {});
  const [users, roles] = [await namedOf(client, "User"), await namedOf(client, "Role")];
  const limits = await limitsOf(client, Object.keys(users ?? {}));
  const isLower = !version.startsWith(storageVersion.replace(/0$/, ""));
  return {
    revision,
    compactRevision,
    keys: kvs.map(listed),
    changes: await changesOf(client, Math.max(1, compactRevision) + 1, revision),
    hashes: await hashesOf(client, Math.max(1, compactRevision), revision),
    leases: await leasesOf(client),
    members: await membersOf(client),
    alarms: await alarmsOf(client),
    ...(users && { users }),
    ...(roles && { roles }),
    ...(limits && { limits }),
    ...(isLower && { clusterVersion: storageVersion }),
  };
}

function listed(pair: KeyValue): ListedKey {
  const { key, value, create_revision, mod_revision, version, lease } = pair;
  return {
    key,
    value: value.length > VALUE_LENGTH_MAX ? shortened(value) : value,
    createRevision: create_revision,
    modRevision: mod_revision,
    version,
    lease: lease.toString(16),
  };
}

function shortened(value: string): string {
  const hash = createHash("sha256").update(value, "latin1").digest("hex");
  return `${value.length} bytes, sha256 ${hash}`;
}

async function changesOf(client: RawClient, from: number, to: number): Promise<Answers["changes"]> {
  using stream = client.stream("Watch.Watch");
  stream.send({ create_request: { ...EVERY_KEY, start_revision: from, prev_kv: true } });
  const changes: Answers["changes"][number][] = [];
  // Every revision has an event, so the list ends at the last revision.
  while (from <= to && (changes.at(-1)?.[1].modRevision ?? 0) < to) {
    const { events, canceled, cancel_reason } = await stream.next();
    if (canceled) throw new Error(`the watch was cancelled: ${cancel_reason}`);
    for (const { type, kv, prev_kv } of events) {
      changes.push([type, listed(kv), prev_kv === null ? null : listed(prev_kv)]);
    }
  }
  return changes;
}

async function hashesOf(client: RawClient, from: number, to: number): Promise<Answers["hashes"]> {
  const revisions = Array.from({ length: (to - from) / 10 }, (_, at) => from + at * 10);
  const entries = [...revisions, to].map(async (revision) => {
    const { hash } = await client.call("Maintenance.HashKV", { revision });
    return [revision, hash] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

async function leasesOf(client: RawClient): Promise<Answers["leases"]> {
  const { leases } = await client.call("Lease.LeaseLeases", {});
  const found = leases.map(async ({ ID }) => {
    const { grantedTTL, keys } = await client.call("Lease.LeaseTimeToLive", { ID, keys: true });
    return { id: ID.toString(16), ttlSeconds: grantedTTL, keys: keys.toSorted() };
  });
  return (await Promise.all(found)).sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Omits the member's own client URLs, which it publishes again at each start. */
async function membersOf(client: RawClient): Promise<Answers["members"]> {
  const { header, members } = await client.call("Cluster.MemberList", {});
  return members
    .map(({ ID, clientURLs, ...rest }) => ({
      ...rest,
      id: ID.toString(16),
      clientURLs: ID === header.member_id ? [] : clientURLs,
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

async function alarmsOf(client: RawClient): Promise<readonly string[]> {
  const { alarms } = await client.call("Maintenance.Alarm", { action: "GET" });
  return alarms.map(({ alarm, memberID }) => `${alarm} of ${memberID.toString(16)}`).sort();
}

/** The roles of each user, or the permissions of each role. */
async function namedOf(
  client: RawClient,
  kind: "User" | "Role",
): Promise<Readonly<Record<string, unknown>> | null> {
  const ask = async (method: string, request: object): Promise<Record<string, unknown>> => {
    const { path, encode, decode } = methodOf(`Auth.${kind}${method}`);
    return decode(await client.callPath(path, encode(request))) as Record<string, unknown>;
  };
  const names = (await ask("List", {}))[`${kind.toLowerCase()}s`] as readonly string[];
  if (names.length === 0) return null;
  const told: Record<string, unknown> = {};
  for (const name of names) {
    const { roles, perm } = await ask("Get", kind === "User" ? { name } : { role: name });
    told[name] = roles ?? perm;
  }
  return told;
}

async function limitsOf(
  client: RawClient,
  users: readonly string[],
): Promise<Readonly<Record<string, unknown>> | null> {
  const { path, encode, decode } = methodOf("Limits.GetLimits");
  const found: Record<string, unknown> = {};
  for (const user of users) {
    const { limits } = decode(await client.callPath(path, encode({ user }))) as { limits: unknown };
    if (limits !== null) found[user] = limits;
  }
  return Object.keys(found).length === 0 ? null : found;
}
