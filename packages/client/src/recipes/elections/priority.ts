/**
 * Priorities in an election. The queue keeps its order, so that all etcd clients agree on the leader: a leader that finds a
 * candidate with a higher priority transfers the term to it. The priority is part of the key, `<name>/0<three digits><lease>-…`.
 * Lease ids have no leading zero, so the candidates above any priority are one range of keys.
 */

import type { ClientContext } from "../../etcd/context.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import type { Target } from "../../etcd/kv/keys.ts";
import { queuePrefix } from "../../ownership/mutex/order.ts";
import { mustCount } from "../../support/arguments/arguments.ts";
import { retry } from "../../support/runtime/retry.ts";

export const PRIORITY_MAX = 999;
const PRIORITIZED = /\/0(\d{3})[0-9a-f]+-[0-9a-f]{16}c$/;

/** @throws TypeError, RangeError */
export function checkedPriority(priority: number): number {
  const isValid = Number.isInteger(priority) && priority >= 0 && priority <= PRIORITY_MAX;
  mustCount(isValid, "priority", `an integer from 0 to ${PRIORITY_MAX}`, priority);
  return priority;
}

/** The prefix of the lease id in a candidate's key. */
export function priorityMark(priority: number): string {
  return priority === 0 ? "" : `${priority}`.padStart(4, "0");
}

export function priorityOfKey(key: string): number {
  return Number(PRIORITIZED.exec(key)?.[1] ?? 0);
}

export const rangeAbove = (name: string, priority: number): Target => ({
  from: queuePrefix(name) + priorityMark(priority + 1),
  to: `${queuePrefix(name)}1`,
});

/** The candidates above `priority`, highest first and then oldest first, and the revision of the read. @throws ConclaveError */
export async function readPreferred(
  { kv, runtime }: ClientContext,
  name: string,
  priority: number,
  signal: AbortSignal,
): Promise<{ readonly candidates: readonly KeyValue[]; readonly revision: number }> {
  const { items, revision } = await retry(runtime, { signal }, () =>
    kv.getAll(rangeAbove(name, priority), { signal }),
  );
  const rankOf = ({ keyText }: KeyValue): number =>
    keyText.lastIndexOf("/") === name.length ? priorityOfKey(keyText) : 0;
  const candidates = items
    .filter((item) => rankOf(item) > priority)
    .sort((a, b) => rankOf(b) - rankOf(a) || a.createRevision - b.createRevision);
  return { candidates, revision };
}
