import { GroupState, SHARDS_PREFIX, ShardKeys, type ShardsStatus } from "@conclave/client/internal";
import {
  type NamespacedRows,
  type Owner,
  type Rows,
  type ShardGroupRow,
  type ShardGroupRows,
  type ShardRow,
  type ShardWorkerRow,
  type Summary,
  shortfallText,
  startOf,
} from "@conclave/console";
import { type Listing, nameOfPart } from "../feed/name-feed.ts";
import { applyKey } from "../feed/shard-feed.ts";
import { StoreReader } from "../feed/store-reader.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { readableIn, readListed } from "./listed.ts";
import { processIn } from "./owner.ts";
import { rowsOf, SUMMARY_ROWS_MAX, searchedIn } from "./rows.ts";

/** Characters of an error message in a row. */
const ERROR_MAX = 500;
/** Groups with workers whose owners the overview counts. The others are taken to be fully owned. Count. */
const COUNTED_MAX = 150;

/** Owner keys change too often to read the row again each time, so they are counted when it is shown. */
export const SHARD_GROUPS: Listing<Omit<ShardGroupRow, "owned">> = {
  names: SHARDS_PREFIX,
  ignored: /^[^/]+\/[^/]+\/(owner|planner|group\/(assignment|stop))\//,
  keysOf: (part) => [{ prefix: new ShardKeys(nameOfPart(part)).prefix }],
  read(store, part) {
    const keys = new ShardKeys(nameOfPart(part));
    const group = new GroupState(keys);
    for (const key of [keys.config, keys.ids]) applyKey(group, key, store.get(key));
    if (group.count === undefined) return null;
    for (const pair of store.list({ prefix: keys.worker("") }).items) {
      applyKey(group, pair.keyText, pair);
    }
    const names = [...group.registrations.keys()];
    const reports = names.flatMap((name) => group.worker(name)?.failing ?? []);
    const failing = new Set(reports.map(([id]) => id)).size;
    const total = group.count ?? group.ids().length;
    const row = { name: keys.name, total, failing, workers: names.length };
    return { row, isFailing: failing > 0 };
  },
};

export function readShardGroups(
  context: ViewContext,
  query: URLSearchParams,
): NamespacedRows<ShardGroupRow> {
  const list = readListed(context, query, SHARD_GROUPS);
  return { ...list, rows: list.rows.map((row) => ({ ...row, owned: countOwned(context, row) })) };
}

type GroupRow = NamespacedRows<ShardGroupRow>["rows"][number];

function countOwned({ member }: ViewContext, { name, namespace }: Omit<GroupRow, "owned">): number {
  const store = new StoreReader(member, namespace);
  return store.list({ prefix: new ShardKeys(name).owners }, { countOnly: true }).count;
}

/** Those with unowned shards come first, and then those with failing ones. */
export function summarizeShardGroups(context: ViewContext): Summary<GroupRow> {
  const all = readableIn(context, SHARD_GROUPS).map(({ row, namespace }) => ({
    ...row,
    namespace,
  }));
  const idle = all.filter(({ workers }) => workers === 0).map((row) => ({ ...row, owned: 0 }));
  const running = all
    .filter(({ workers }) => workers > 0)
    .slice(0, COUNTED_MAX)
    .map((row) => ({ ...row, owned: countOwned(context, row) }));
  const known = [...idle, ...running];
  const lacking = known.filter(({ owned, total }) => owned < total);
  const rows = [...lacking, ...running.filter(({ owned, total }) => owned >= total)];
  rows.push(...idle.filter(({ total }) => total === 0).slice(0, SUMMARY_ROWS_MAX));
  return { total: all.length, lacking: lacking.length, rows: rows.slice(0, SUMMARY_ROWS_MAX) };
}

export function readShardWorkers(
  context: ViewContext,
  query: URLSearchParams,
): ShardGroupRows<ShardWorkerRow> {
  const searched = searchedIn(query);
  return readGroup(context, query, (group, { workers }) => {
    const rows = workers.map(({ name, state, shards, weight, capacity, shortfall }) => {
      const process = processOfWorker(group, name);
      const why = shortfall && shortfallText(shortfall);
      return { name, state, process, shards: shards.length, weight, capacity, shortfall: why };
    });
    const found = rows.filter(({ name, process }) =>
      `${name}\n${process?.host ?? ""}`.toLowerCase().includes(searched),
    );
    return rowsOf(COMPLETE, found, query, (row) => row);
  });
}

export function readShards(context: ViewContext, query: URLSearchParams): ShardGroupRows<ShardRow> {
  const searched = searchedIn(query);
  const worker = query.get("worker") ?? "";
  return readGroup(context, query, (group, status) => {
    const failures = new Map(
      status.failing.map(({ id, worker, error = "" }) => [
        id,
        { worker, error: startOf(error, ERROR_MAX) },
      ]),
    );
    const ids =
      worker === ""
        ? orderedIds(group, status)
        : (status.workers.find(({ name }) => name === worker)?.shards ?? []);
    const found = searched === "" ? ids : ids.filter((id) => id.toLowerCase().includes(searched));
    return rowsOf(COMPLETE, found, query, (id) => {
      const owner = group.owner(id);
      return {
        id,
        worker: owner?.worker ?? null,
        process: owner && processOfWorker(group, owner.worker),
        fence: owner?.fence.revision ?? null,
        failure: failures.get(id) ?? null,
      };
    });
  });
}

const COMPLETE = { feed: { isComplete: true, isTruncated: false } };
const NO_GROUP = { group: null, total: 0, from: 0, rows: [], state: "complete" } as const;

/** A group is shown only to a user who may read all of its keys, as for `Shards.status()`. */
function readGroup<Row>(
  context: ViewContext,
  query: URLSearchParams,
  rowsIn: (group: GroupState, status: ShardsStatus) => Rows<Row>,
): ShardGroupRows<Row> {
  const name = query.get("name") ?? "";
  const namespace = query.get("in") ?? "";
  if (name === "") return NO_GROUP;
  const keys = new ShardKeys(name);
  const range = new StoreReader(context.member, namespace).rangeOf({ prefix: keys.prefix });
  if (!context.mayRead(range)) return NO_GROUP;
  const { group, status } = context.lists.shardGroup(keys, namespace);
  if (status === null) return { ...NO_GROUP, state: "reading" };
  if (group.count === undefined) return NO_GROUP;
  const { total, unowned } = status;
  const failing = new Set(status.failing.map(({ id }) => id)).size;
  const workers = group.registrations.size;
  const summary = { name, total, owned: total - unowned.length, failing, workers };
  return { ...rowsIn(group, status), group: summary };
}

const orders = new WeakMap<ShardsStatus, readonly string[]>();

/** Failing shards, then unowned ones, then the rest. */
function orderedIds(group: GroupState, status: ShardsStatus): readonly string[] {
  let ids = orders.get(status);
  if (ids === undefined) {
    ids = [...new Set([...status.failing.map(({ id }) => id), ...status.unowned, ...group.ids()])];
    orders.set(status, ids);
  }
  return ids;
}

function processOfWorker(group: GroupState, name: string): Owner | null {
  const { host, pid } = group.worker(name) ?? {};
  return processIn({ host, pid });
}
