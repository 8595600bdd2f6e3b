import type {
  ModelPair,
  ReferenceModel,
} from "../../../packages/state-machine/src/testing/reference-model.ts";
import type { Hold, SdkHold } from "../history.ts";
import { countChecked, maybeExcuse } from "./coverage.ts";
import { expiredMs, isExpiredByDrift } from "./drift.ts";
import type { LeaseTimes } from "./leases.ts";
import { firstInQueue } from "./queue.ts";
import type { Replay } from "./replay.ts";
import { check } from "./violation.ts";

/**
 * K1: at the revision of the answer, the holder's key is the oldest of its lock. K2, K3: whoever was granted at a later
 * revision has a later key.
 */
export function checkLocks(holds: readonly Hold[], model: ReferenceModel): void {
  let last: { readonly revision: number; readonly fence: number } | null = null;
  for (const { client, key, revision } of [...holds].sort((a, b) => a.revision - b.revision)) {
    const first = firstInQueue(model, "lock/", revision);
    check(
      first?.key === key,
      () => `K1: ${client} holds ${key} at ${revision}, but first is ${first?.key}`,
    );
    const fence = first?.create ?? 0;
    const { revision: lastRevision, fence: lastFence } = last ?? { revision: 0, fence: 0 };
    check(
      fence > lastFence || revision === lastRevision,
      () => `K2: the key of ${client} is of ${fence}, the holder before it had one of ${lastFence}`,
    );
    countChecked("grants");
    last = { revision, fence };
  }
}

/**
 * K2 for the SDK's recipes: fences increase from holder to holder, and each is that of a key. K6: a
 * hold ends before its lease expires, and before the next one begins.
 * @param holds in the order of their beginnings
 */
export function checkSdkHolds(
  holds: readonly SdkHold[],
  { model, leaseEnds }: Pick<Replay, "model" | "leaseEnds">,
  times: LeaseTimes,
): void {
  const lastByName = new Map<string, SdkHold>();
  /** Until when each name was held. An excused hold still counts until its lease expires. */
  const heldByName = new Map<string, Pick<SdkHold, "client" | "toMs">>();
  for (const hold of holds) {
    const { client, name, fence, fromMs, toMs } = hold;
    const created = model.ledger.find(({ pair }) => pair?.create === fence)?.pair;
    check(
      created != null,
      () => `K2: no key was made at ${fence}, the fence of ${client} for ${name}`,
    );
    const end = leaseEnds.get(created!.lease);
    const endMs = expiredMs(end, times);
    const isExcused = maybeExcuse("overlap", isExpiredByDrift(end, toMs, times));
    check(
      isExcused || toMs <= endMs,
      () => `K6: ${name}: ${client} holds until ${toMs}, but its lease expired at ${endMs}`,
    );
    // A fast clock can expire a lease while its grant is still on the way to the client.
    const isLate = isExcused && endMs <= fromMs && wasGranted(hold, holds, model);
    if (maybeExcuse("fences", isLate)) continue;
    const last = lastByName.get(name);
    check(
      last === undefined || fence > last.fence || isRetained(last, hold),
      () =>
        `K2: ${name}: the fence of ${client} is ${fence}, before it ${last?.client} had ${last?.fence}`,
    );
    const held = heldByName.get(name);
    check(
      held === undefined || held.toMs <= fromMs,
      () => `K6: ${name}: ${client} holds from ${fromMs} on, ${held?.client} until ${held?.toMs}`,
    );
    lastByName.set(name, hold);
    heldByName.set(name, { client, toMs: Math.min(toMs, endMs) });
  }
}

/** The sections of a retained lock share its key. */
function isRetained(earlier: SdkHold, { client, fence }: SdkHold): boolean {
  return earlier.mayRetain === true && earlier.client === client && earlier.fence === fence;
}

/** Whether the key of a hold was first in its queue when it was deleted, and was granted once. */
function wasGranted(hold: SdkHold, holds: readonly SdkHold[], model: ReferenceModel): boolean {
  const { name, fence } = hold;
  const others = holds.filter(
    (each) => each !== hold && each.name === name && each.fence === fence,
  );
  if (!others.every((other) => isRetained(other, hold))) return false;
  return model.ledger
    .filter(({ pair }) => pair?.create === fence)
    .every(({ key }) => {
      // The owner keys of shards form no queue: creating one is the grant.
      if (key.includes("conclave.shards/") && key.includes("/owner/")) return true;
      const queue = key.slice(0, key.lastIndexOf("/") + 1);
      const before = model.states[deletionOf(key, fence, model) - 1]?.values();
      // The keys of a longer name, such as `job/1`, are in another queue.
      const isAhead = (pair: ModelPair): boolean =>
        pair.create < fence && pair.key.startsWith(queue) && !pair.key.includes("/", queue.length);
      return before !== undefined && ![...before].some(isAhead);
    });
}

/** The first revision after `from` that deleted the key, or Infinity. */
export function deletionOf(key: string, from: number, { ledger }: ReferenceModel): number {
  const deleted = ledger.find(
    (change) => change.key === key && change.revision > from && change.pair === null,
  );
  return deleted?.revision ?? Number.POSITIVE_INFINITY;
}
