/** The requests that create and change a group. */

import type { ClientContext } from "../../../etcd/context.ts";
import { compare } from "../../../etcd/kv/compare.ts";
import { op } from "../../../etcd/kv/op.ts";
import { checkOptions } from "../../../support/arguments/arguments.ts";
import { CALL_RULES, type CallOptions, limitsOf } from "../../../support/arguments/limits.ts";
import { ConclaveError } from "../../../support/errors/errors.ts";
import { decodeConfig, type ShardCount, type ShardKeys } from "./format.ts";
import { GroupState } from "./group.ts";
import { checkedName, type ShardsOptions } from "./options.ts";

/** The part of a client that these requests need. */
export type Store = Pick<ClientContext, "kv" | "txn">;

export interface StoredConfig {
  readonly count: ShardCount;
  /** The mod revision of the config key. */
  readonly revision: number;
}

/**
 * Reads the config of a group, after creating the group if it does not exist.
 * @param isRepeated whether the timeout was extended after an earlier call had timed out
 * @throws ConclaveError FAILED_PRECONDITION if it does not exist and `declared` is empty
 */
export async function openGroup(
  store: Store,
  keys: ShardKeys,
  { count, ids }: ShardsOptions,
  options: CallOptions,
  isRepeated = false,
): Promise<StoredConfig> {
  for (;;) {
    const pair = await store.kv.get(keys.config, options);
    if (pair !== null) return { count: decodeConfig(pair), revision: pair.modRevision };
    if (count === undefined && ids === undefined) {
      throw refusal(keys, "does not exist; pass { count } or { ids } to client.shards()");
    }
    const list = ids ? op.put(keys.ids, JSON.stringify({ ids })) : op.delete(keys.ids);
    await store
      .txn()
      .if(compare({ key: keys.config }).absent())
      .then(op.put(keys.config, JSON.stringify({ count: count ?? null })), list)
      .commitAs("idempotent", { ...limitsOf(options), isRepeated });
  }
}

/** The error for options that contradict the stored count; null if they agree. */
export function disagreement(
  keys: ShardKeys,
  { count, ids }: ShardsOptions,
  stored: ShardCount,
): ConclaveError | null {
  const declared = ids === undefined ? count : null;
  if (declared === undefined || declared === stored) return null;
  const text = (each: ShardCount) => (each === null ? "a list of ids" : `count ${each}`);
  const remedy =
    declared === null || stored === null
      ? "use another name for the other kind of group"
      : `use count ${stored}, omit count, or change the group with resize(${declared})`;
  return refusal(keys, `has ${text(stored)}, but this client has ${text(declared)}; ${remedy}`);
}

export async function resizeGroup(
  store: Store,
  keys: ShardKeys,
  count: number,
  options: CallOptions,
): Promise<void> {
  for (;;) {
    const stored = await openGroup(store, keys, { count }, options);
    if (stored.count === count) return;
    if (stored.count === null) throw disagreement(keys, { count }, null);
    await store
      .txn()
      .if(compare({ key: keys.config }).modRevision.eq(stored.revision))
      .then(op.put(keys.config, JSON.stringify({ count })))
      .commit(options);
  }
}

/**
 * Marks a worker as drained, or removes the mark.
 * @throws ConclaveError FAILED_PRECONDITION if a worker that is to be drained is unknown
 */
export async function setDrained(
  store: Store,
  keys: ShardKeys,
  worker: string,
  isDrained: boolean,
  options: CallOptions = {},
): Promise<void> {
  checkOptions(options, CALL_RULES);
  const name = checkedName(worker, "worker");
  const key = keys.drain(name);
  if (!isDrained) return void (await store.kv.delete(key, options));
  const reads = [{ prefix: `${keys.worker(name)}/` }, { key: keys.assignment(name) }, { key }];
  const { results } = await store
    .txn()
    .then(...reads.map((target) => op.getAll(target)))
    .commit(options);
  const group = new GroupState(keys);
  for (const pair of results.flatMap(({ items }) => items)) group.apply(pair.keyText, pair);
  if (group.drained.has(name)) return;
  const running = group.worker(name);
  if (running === undefined && !group.assignments.get(name)?.rejoinDelayMs) {
    throw refusal(keys, `has no worker ${JSON.stringify(name)}; status() lists the workers`);
  }
  // No later process has the same generated name, so the mark expires with the worker's session.
  const leaseId = running?.isNamed === false ? running.leaseId : 0n;
  await store.kv.put(key, "", { ...options, leaseId });
}

export function refusal(keys: ShardKeys, problem: string): ConclaveError {
  const message = `the shard group ${JSON.stringify(keys.name)} ${problem}`;
  return new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
}
