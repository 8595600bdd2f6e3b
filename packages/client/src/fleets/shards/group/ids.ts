/**
 * Changes the list of ids of a group. The list is one key, so concurrent writers would make each other retry. Instead, each
 * stores its change under a key of its own, and the first to write the list applies the changes of all.
 */

import type { ClientContext } from "../../../etcd/context.ts";
import { compare } from "../../../etcd/kv/compare.ts";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import { op } from "../../../etcd/kv/op.ts";
import { Mirror } from "../../../etcd/mirror/mirror.ts";
import type { CallOptions } from "../../../support/arguments/limits.ts";
import { inDoubt } from "../../../support/async/abort.ts";
import { warn } from "../../../support/errors/warn.ts";
import { drawNonce } from "../../../support/runtime/runtime.ts";
import { disagreement, openGroup, refusal } from "./definition.ts";
import { decodeChange, decodeIds, type IdsChange, type ShardKeys, WARNING_CODE } from "./format.ts";
import { LocalGroups } from "./local-groups.ts";
import { checkedIds } from "./options.ts";

/** Changes that one transaction applies, besides the caller's. A server accepts 128 operations. Count. */
const CHANGES_MAX = 120;

type Ids = readonly string[];

/** Replaces the list atomically. `replace` runs again if another client changes the list first. */
export async function replaceIds(
  context: ClientContext,
  keys: ShardKeys,
  initial: Ids,
  replace: (ids: Ids) => Ids,
  options: CallOptions,
): Promise<void> {
  await openList(context, keys, initial, options);
  for (;;) if (await maybeWrite(context, keys, replace, null, options)) return;
}

/** @throws RangeError if the list would exceed its limits; ConclaveError */
export async function changeIds(
  context: ClientContext,
  keys: ShardKeys,
  initial: Ids,
  change: IdsChange,
  signal: AbortSignal,
): Promise<void> {
  await openList(context, keys, initial, { signal });
  context.singleton(LocalGroups).lists.delete(keys.name);
  const key = keys.changes + drawNonce(context.runtime.prng);
  const apply = (ids: Ids) => applied(ids, [change]);
  try {
    await context.kv.put(key, JSON.stringify(change), { signal });
    for (;;) if (await maybeWrite(context, keys, apply, key, { signal })) return;
  } catch (error) {
    const withdrawing = context.kv.delete(key);
    withdrawing.catch(() => {}); // The next change applies it, as an unknown outcome allows.
    if (!(error instanceof RangeError)) throw inDoubt(error);
    if ((await withdrawing).deleted > 0) throw error;
  }
}

async function openList(context: ClientContext, keys: ShardKeys, ids: Ids, options: CallOptions) {
  const { count } = await openGroup(context, keys, { ids }, options);
  if (count !== null) throw disagreement(keys, { ids }, count);
}

/**
 * Applies the waiting changes, and then the caller's.
 * @param ownKey where the caller's change is waiting, if it is
 * @returns whether the caller's change has been applied, by this call or by another client
 */
async function maybeWrite(
  context: ClientContext,
  keys: ShardKeys,
  change: (ids: Ids) => Ids,
  ownKey: string | null,
  options: CallOptions,
): Promise<boolean> {
  const isWaiting = ownKey === null ? [] : [compare({ key: ownKey }).version.gt(0)];
  const oldest = { sort: { by: "create" }, limit: CHANGES_MAX } as const;
  const read = await context
    .txn()
    .if(...isWaiting)
    .then(op.get(keys.ids), op.getAll({ prefix: keys.changes }, oldest))
    .commit(options);
  if (!read.succeeded) return true;
  const [list, { items }] = read.results;
  const stored = list === null ? [] : decodeIds(list);
  let others = items.filter(({ keyText }) => keyText !== ownKey);
  let ids = applied(stored, others.map(decodeChange));
  // A change that does not fit is refused by its own caller.
  if (!fits(ids)) [ids, others] = [stored, []];
  const text = JSON.stringify({ ids: checkedIds(change(ids)) });
  const done = [...others.map(({ keyText }) => keyText), ...(ownKey === null ? [] : [ownKey])];
  if (text === list?.text && done.length === 0) return true;
  const { succeeded } = await context
    .txn()
    .if(compare({ key: keys.ids }).modRevision.eq(list?.modRevision ?? 0))
    .if(...done.map((key) => compare({ key }).version.gt(0)))
    .then(op.put(keys.ids, text), ...done.map((key) => op.delete(key)))
    .commit(options);
  return succeeded;
}

function applied(ids: Ids, changes: readonly IdsChange[]): Ids {
  const result = new Set(ids);
  for (const { add, remove } of changes) {
    for (const id of add) result.add(id);
    for (const id of remove) result.delete(id);
  }
  return [...result];
}

function fits(ids: Ids): boolean {
  try {
    checkedIds(ids);
    return true;
  } catch {
    return false;
  }
}

/** Warns if the stored list has other ids. @returns whether it did */
export function warnIfDifferent(
  keys: ShardKeys,
  ids: Ids,
  pair: KeyValue | null,
  advice: string,
): boolean {
  const stored = new Set(pair === null ? [] : decodeIds(pair));
  const missing = ids.find((id) => !stored.delete(id));
  const [differing] = missing === undefined ? stored : [missing];
  if (differing === undefined) return false;
  const problem = `exists ${missing === undefined ? "with" : "without"} the id ${JSON.stringify(differing)}; ${advice}`;
  warn(WARNING_CODE, refusal(keys, problem).message);
  return true;
}

/** Waits until each of these shards has been without an owner. Requires: they were removed, so no claim can succeed. */
export async function untilUnowned(
  context: ClientContext,
  keys: ShardKeys,
  ids: Ids,
  signal: AbortSignal,
): Promise<void> {
  const target = ids.length === 1 ? { key: keys.owner(ids[0]!) } : { prefix: keys.owners };
  await using owners = new Mirror(context, target, () => null, { signal });
  await owners.ready();
  for (const id of ids) await owners.until(() => !owners.has(keys.owner(id)) || null, signal);
}
