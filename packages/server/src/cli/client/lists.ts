/** `conclave services`, `conclave locks` and `conclave shards`. */

import { escaped } from "@conclave/base";
import {
  type Client,
  ConclaveError,
  compare,
  type KeyValue,
  op,
  type QueuedLock,
} from "@conclave/client";
import { lockQueryOf, ShardKeys, servicePrefix } from "@conclave/client/internal";
import { INTERNAL_PREFIX, shortfallText } from "@conclave/console";
import {
  combinedListings,
  drainedValue,
  HEALTH_PREFIX,
  isInstanceOf,
  type LeaseProcess,
  type Listing,
  listingOf,
  queueOf,
  serviceOf,
} from "@conclave/wire";
import type { ProcessHost } from "../../process/process-host.ts";
import { tableLines, UsageError } from "../usage.ts";
import { commandAbout } from "./advice.ts";
import { collect } from "./collect.ts";
import { type ProcessLookups, processOf } from "./holders.ts";
import type { ArgumentsOf } from "./usage.ts";

/** Lists the instances of one service, or of all services in the namespace. */
export async function listServices(
  client: Client,
  { words: [name], isJson, isAll }: ArgumentsOf<"services">,
  host: ProcessHost,
): Promise<readonly string[]> {
  const found = await instancesOf(client, name);
  // Deploy scripts wait until a new instance is listed, and may search standard error for its address too.
  const listed = found.filter(({ problem }) => isAll || !problem?.starting);
  if (listed.length < found.length) {
    host.printError(
      `conclave: instances that have never passed their health check: ${found.length - listed.length}; --all lists them\n`,
    );
  }
  const instances = listed.map(({ endpoint, problem, leaseId }) => {
    const { addr, status, weight, zone, meta, key } = endpoint;
    const service = name ?? serviceOf(endpoint);
    return {
      service,
      addr,
      status,
      weight,
      zone,
      meta,
      key,
      lease: leaseText(leaseId),
      ...problem,
    };
  });
  if (isJson) return [JSON.stringify(instances)];
  const hasProblem = instances.some(({ reason }) => reason !== undefined);
  return table(
    [
      "SERVICE",
      "ADDRESS",
      "STATUS",
      "WEIGHT",
      "ZONE",
      "METADATA",
      ...(hasProblem ? ["SINCE", "REASON"] : []),
    ],
    instances.map(({ service, addr, status, weight, zone, meta, since = null, reason = null }) => [
      service,
      addr,
      status,
      String(weight),
      zone,
      meta === null ? null : JSON.stringify(meta),
      ...(hasProblem ? [since, reason] : []),
    ]),
  );
}

/** `services drain` and `services undrain`. @throws UsageError; ConclaveError KEY_NOT_FOUND */
export async function drainInstance(
  client: Client,
  args: ArgumentsOf<"services">,
): Promise<readonly string[]> {
  const [action, name = "", addr] = args.words;
  if (action !== "drain" && action !== "undrain") {
    throw new UsageError(
      `unexpected argument ${JSON.stringify(name)}; use conclave services [NAME], or services drain|undrain NAME ADDRESS`,
    );
  }
  if (addr === undefined)
    throw new UsageError(`an address is missing; use conclave services ${action} NAME ADDRESS`);
  for (;;) {
    const found = (await instancesOf(client, name)).find(({ endpoint }) => endpoint.addr === addr);
    const pair = found?.isRegistered ? await client.kv.get(found.endpoint.key) : null;
    if (pair === null) {
      const problem = found?.problem ? "is removed while it is unhealthy" : "is not registered";
      throw new ConclaveError(
        "KEY_NOT_FOUND",
        "not-applied",
        `${name} at ${addr} ${problem}; see ${commandAbout(args, ["services"], name)}`,
      );
    }
    const { key, modRevision, text } = pair;
    const { succeeded } = await client
      .txn()
      .if(compare({ key }).modRevision.eq(modRevision))
      .then(op.put(key, drainedValue(text, action === "drain"), { keepLease: true }))
      .commit();
    if (succeeded) return [`${name} at ${addr} is ${action}ed`];
  }
}

/** Includes the unhealthy instances that callers cannot see, if the user may read their health records. */
async function instancesOf(
  client: Client,
  name: string | undefined,
): Promise<(Listing & { readonly leaseId: bigint })[]> {
  const select = ({ keyText, text, leaseId }: KeyValue) => {
    const listing = listingOf(keyText, text);
    if (listing === null) return null;
    const isListed =
      name === undefined
        ? serviceOf(listing.endpoint) !== ""
        : isInstanceOf(name, listing.endpoint);
    return isListed ? { ...listing, leaseId } : null;
  };
  if (name === undefined) return combinedListings(await collect(client, "", select));
  const registered = await collect(client, servicePrefix(name), select);
  const records = await collect(client, HEALTH_PREFIX + servicePrefix(name), select).catch(
    (error) => {
      if (error instanceof ConclaveError && error.code === "PERMISSION_DENIED") return [];
      throw error;
    },
  );
  return combinedListings([...registered.filter(({ isRegistered }) => isRegistered), ...records]);
}

/** Lists the workers of a shard group. @throws ConclaveError KEY_NOT_FOUND */
export async function listShardWorkers(
  client: Client,
  { words: [name = ""], isJson }: ArgumentsOf<"shards">,
): Promise<readonly string[]> {
  if ((await client.kv.get(new ShardKeys(name).config)) === null) {
    const message = `there is no shard group ${JSON.stringify(name)}; if its workers use a namespace, give --namespace`;
    throw new ConclaveError("KEY_NOT_FOUND", "not-applied", message);
  }
  const status = await client.shards(name).status();
  if (isJson) return [JSON.stringify(status)];
  const rows = status.workers.map(({ name, state, host, pid, shards, shortfall }) => [
    name,
    state,
    host && `${host} (pid ${pid})`,
    String(shards.length),
    shortfall && shortfallText(shortfall),
  ]);
  const failing = new Set(status.failing.map(({ id }) => id)).size;
  return [
    ...table(["WORKER", "STATE", "PROCESS", "SHARDS", "NOTE"], rows),
    `total ${status.total}, unowned ${status.unowned.length}, failing ${failing}`,
  ];
}

/** Lists the holders and waiters of the locks and elections whose names start with a prefix. */
export async function listLocks(
  client: Client,
  { words: [prefix = ""], isJson }: ArgumentsOf<"locks">,
  host: ProcessHost,
): Promise<readonly string[]> {
  const entries = await collect(client, prefix, (pair) =>
    queueOf(pair.keyText, pair.leaseId) === null ? null : pair,
  );
  const { held, pending } = lockQueryOf(entries);
  const locks = new Map<string, { name: string; holders: Holder[]; waiters: Entry[] }>();
  const lockOf = ({ name }: QueuedLock) =>
    locks.get(name) ?? locks.set(name, { name, holders: [], waiters: [] }).get(name)!;
  const isShown = (name: string): boolean =>
    !INTERNAL_PREFIX.test(name) || prefix.includes("conclave.");
  const processes = await processesOf(
    client,
    isJson ? held : held.filter(({ name }) => isShown(name)),
  );
  for (const entry of held) {
    lockOf(entry).holders.push({ ...entryOf(entry), process: processes.get(entry) ?? null });
  }
  for (const entry of pending) lockOf(entry).waiters.push(entryOf(entry));
  if (isJson) return [JSON.stringify([...locks.values()])];
  const timed = held.filter(({ name, isTimed }) => isTimed && isShown(name));
  // Scripts parse the columns of the table, and may merge standard error into it.
  if (host.isTerminal && timed.length > 0) host.printError(timedNote(timed));
  return table(
    ["NAME", "MODE", "HOLDER", "REQUESTED", "FENCE", "WAITERS"],
    [...locks.values()]
      .filter(({ name }) => isShown(name))
      .flatMap(({ name, holders, waiters }) =>
        holders.map((holder) => [
          name,
          holder.permits === null ? holder.mode : `${holder.permits} of ${holder.of}`,
          holderText(holder),
          holder.since,
          String(holder.fence),
          String(waiters.length),
        ]),
      ),
  );
}

function timedNote(locks: readonly QueuedLock[]): string {
  const names = [...new Set(locks.map(({ name }) => escaped(name)))].join(", ");
  return `conclave: timed locks, which stay held after their process exits: ${names}\n`;
}

/** Holders whose processes are requested at once. Count. */
const LOOKUPS_MAX = 200;

async function processesOf(client: Client, holders: readonly QueuedLock[]) {
  const processes = new Map<QueuedLock, LeaseProcess | null>();
  const lookups: ProcessLookups = new Map();
  for (let from = 0; from < holders.length; from += LOOKUPS_MAX) {
    const some = holders.slice(from, from + LOOKUPS_MAX);
    await Promise.all(
      some.map(async (each) => processes.set(each, await processOf(client, each, lookups))),
    );
  }
  return processes;
}

type Entry = ReturnType<typeof entryOf>;
type Holder = Entry & { readonly process: LeaseProcess | null };

function entryOf({ mode, permits, of, owner, since, fence, key, leaseId, isTimed }: QueuedLock) {
  const lease = leaseText(leaseId);
  return {
    mode,
    permits,
    of,
    owner,
    since: since?.toISOString() ?? null,
    fence: fence.revision,
    key,
    lease,
    isTimed,
  };
}

/** A host that the entry itself names takes precedence over the one that the members know. */
function holderText({ owner, process, lease }: Holder): string {
  const named = owner?.host == null ? { ...owner, ...process } : owner;
  const { host = null, pid = null, label = null } = named;
  if (host === null) return `lease ${lease}`;
  const who = label === null ? host : `${label}@${host}`;
  return pid === null ? who : `${who} (pid ${pid})`;
}

/** Hexadecimal, as etcdctl prints it. */
const leaseText = (leaseId: bigint): string | null =>
  leaseId === 0n ? null : leaseId.toString(16);

function table(head: readonly string[], rows: readonly (readonly (string | null)[])[]): string[] {
  return tableLines([head, ...rows.map((row) => row.map((cell) => escaped(cell || "-")))]);
}
