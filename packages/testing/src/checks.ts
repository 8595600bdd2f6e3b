import { checkOptions } from "@conclave/client/simulation";
import type { ChangeRecord, Check, HoldRecord, Recorded, WatchRecord } from "./history.ts";

/** The default virtual time within which a change must reach a waiting reader. */
const WATCH_WITHIN_MS = 10_000;

interface Interval {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Checks that no two clients hold `name` at the same time, according to their own signals. Time during which a process is suspended does not
 * count as held, since the process cannot act.
 * Shared holders may overlap each other, and so may those of a semaphore within its permits.
 *
 * A timed lock counts as held for as long as its `remaining()` promised, or until it is released.
 * If the name was never held, the check passes with the process warning `CONCLAVE_CHECK`.
 * `name` may include the namespace. Without one, each namespace is checked by itself.
 * After `sim.expire`, the holder counts until it learns of the revocation.
 *
 * @example
 * ```ts
 * import { mutualExclusion, simulate } from "conclave/testing";
 *
 * await simulate({ members: 1 }, async (sim) => {
 *   await sim.client().locks.request("job", async () => {});
 *   sim.history.check(mutualExclusion("job"));
 * });
 * ```
 */
export function mutualExclusion(name: string): Check {
  return (history) => {
    const queues = [...holdsByName(history.holds)].filter(
      ([fullName, holds]) =>
        fullName === name || holds.some(({ namespace = "" }) => namespace + name === fullName),
    );
    if (queues.length === 0) {
      warnUnchecked(
        `mutualExclusion(${JSON.stringify(name)})`,
        "no lock or election with this name was held",
      );
    }
    for (const [, holds] of queues) {
      const problem = conflictAmong(holds, history);
      if (problem !== null) return `${JSON.stringify(name)} had ${problem}`;
    }
    return null;
  };
}

/** The names include their namespaces. */
function holdsByName(holds: readonly HoldRecord[]): ReadonlyMap<string, readonly HoldRecord[]> {
  const byName = new Map<string, HoldRecord[]>();
  for (const hold of holds) {
    for (const name of hold.names) {
      const fullName = (hold.namespace ?? "") + name;
      byName.getOrInsertComputed(fullName, () => []).push(hold);
    }
  }
  return byName;
}

/** Describes the first holders of one name that were active together, but must not be. */
function conflictAmong(holds: readonly HoldRecord[], history: Recorded): string | null {
  const times = holds
    .flatMap((hold) => activeTimes(hold, history).map((time) => ({ ...time, hold })))
    .sort((a, b) => a.fromMs - b.fromMs);
  let active: typeof times = [];
  for (const time of times) {
    active = [...active.filter(({ toMs }) => toMs > time.fromMs), time];
    const holders = active.map(({ hold }) => hold);
    if (mayHoldTogether(holders)) continue;
    const count = holders.length === 2 ? "two" : holders.length;
    const untilMs = Math.min(...active.map(({ toMs }) => toMs));
    return `${count} holders at once: ${holders.map(describeHold).join(" and ")}, from ${ms(time.fromMs)} to ${ms(untilMs)}`;
  }
  return null;
}

function mayHoldTogether(holders: readonly HoldRecord[]): boolean {
  if (holders.length === 1) return true;
  let [used, available] = [0, 0];
  for (const { claim } of holders) {
    if (claim?.kind === "shared") continue;
    if (claim?.kind !== "permits") return false;
    used += claim.permits;
    available = Math.max(available, claim.of);
  }
  return used <= available;
}

/** This is not a violation, because a test with random faults may never get that far. */
function warnUnchecked(check: string, reason: string): void {
  process.emitWarning(`${check} has checked nothing, because ${reason}`, {
    code: "CONCLAVE_CHECK",
  });
}

/**
 * Checks that fences increase from one holder of a name to the next, and never decrease across the writes recorded for a resource with
 * `history.accept`. Consecutive holds of one client may share a fence, as they do with `retain`.
 * Two holders that a shared lock or a semaphore admits together can start in any order. If there
 * are no other holders and no writes, the check passes with the warning `CONCLAVE_CHECK`.
 *
 * @example
 * ```ts
 * import { monotonicFences, simulate } from "conclave/testing";
 *
 * await simulate({ members: 1 }, async (sim) => {
 *   await sim.client().locks.request("job", async () => {});
 *   sim.history.check(monotonicFences());
 * });
 * ```
 */
export function monotonicFences(): Check {
  return ({ holds, accepted }) => {
    if (accepted.length === 0 && holds.every((hold) => mayHoldTogether([hold, hold]))) {
      warnUnchecked("monotonicFences()", "nothing was held exclusively, and no write was recorded");
    }
    for (const [name, ofName] of holdsByName(holds)) {
      const problem = disorderAmong(ofName);
      if (problem !== null)
        return `the fence of ${JSON.stringify(name)} did not increase: ${problem}`;
    }
    const lastFences = new Map<string, number>();
    for (const { resource, fence, atMs } of accepted) {
      const last = lastFences.get(resource) ?? 0;
      if (fence < last) {
        return `${resource} accepted a write with fence ${fence} at ${ms(atMs)}, after a write with fence ${last}`;
      }
      lastFences.set(resource, fence);
    }
    return null;
  };
}

/** Describes the first two holders of one name whose fences are in the wrong order. */
function disorderAmong(holds: readonly HoldRecord[]): string | null {
  const highestByClaim = new Map<string, HoldRecord>();
  for (const hold of holds) {
    for (const last of highestByClaim.values()) {
      const isRetained = last.client === hold.client && last.fence === hold.fence;
      if (hold.fence > last.fence || isRetained || mayHoldTogether([last, hold])) continue;
      return `${describeHold(last)}, then ${describeHold(hold)}`;
    }
    const claim = JSON.stringify(hold.claim ?? null);
    if (hold.fence >= (highestByClaim.get(claim)?.fence ?? 0)) highestByClaim.set(claim, hold);
  }
  return null;
}

/**
 * Checks that every watch on `prefix` delivered each change exactly once and in order. A change counts as lost if a waiting reader does not
 * receive it within `withinMs` of virtual time (default 10 seconds).
 *
 * `prefix` may include the client's namespace. Watches of a longer prefix, watches with `only`,
 * and mirrors are not checked. If no other watch has delivered a change, the check passes with the
 * process warning `CONCLAVE_CHECK`.
 *
 * @example
 * ```ts
 * import { watchComplete, simulate } from "conclave/testing";
 *
 * await simulate({ members: 1 }, async (sim) => {
 *   const client = sim.client();
 *   await using watch = client.watch("orders/");
 *   await watch.started();
 *   await client.kv.put("orders/1", "new");
 *   await watch.next();
 *   sim.history.check(watchComplete("orders/"));
 * });
 * ```
 */
export function watchComplete(
  prefix: string,
  options: { readonly withinMs?: number | undefined } = {},
): Check {
  checkOptions(options, { withinMs: 0 });
  const { withinMs = WATCH_WITHIN_MS } = options;
  return (history) => {
    let hasChecked = false;
    for (const watch of history.watches) {
      // A watch can cover both, as with the namespace `order` and the prefix `orders/`.
      for (const covered of new Set([prefix, (watch.namespace ?? "") + prefix])) {
        if (!watch.covers(covered)) continue;
        const problem = problemOf(watch, history, covered, withinMs);
        if (problem !== null) return `the watch of ${watch.target} by ${watch.client} ${problem}`;
        hasChecked ||= watch.delivered.some(({ key }) => key.startsWith(covered));
      }
    }
    if (!hasChecked) {
      warnUnchecked(
        `watchComplete(${JSON.stringify(prefix)})`,
        "no watch of this whole prefix has delivered a change",
      );
    }
    return null;
  };
}

function problemOf(
  watch: WatchRecord,
  { changes, nowMs }: Recorded,
  prefix: string,
  withinMs: number,
): string | null {
  const { fromRevision, delivered, waitingSinceMs } = watch;
  if (fromRevision === null) return null;
  const isWanted = ({ key, revision }: ChangeRecord) =>
    revision >= fromRevision && key.startsWith(prefix) && watch.covers(key);
  const expected = changes.filter(isWanted);
  const seen = delivered.filter(({ key }) => key.startsWith(prefix));
  for (const [at, event] of seen.entries()) {
    const wanted = expected[at];
    if (wanted?.revision === event.revision && wanted.key === event.key) continue;
    const instead =
      wanted === undefined ? "nothing" : `${wanted.key} at revision ${wanted.revision}`;
    return `delivered ${event.key} at revision ${event.revision} at ${ms(event.atMs)}; expected ${instead}`;
  }
  const missing = expected[seen.length];
  if (missing === undefined || waitingSinceMs === null) return null;
  if (nowMs - Math.max(missing.atMs, waitingSinceMs) <= withinMs) return null;
  return `never delivered ${missing.key} at revision ${missing.revision}, written at ${ms(missing.atMs)}`;
}

/** The intervals in which a holder could act, excluding those in which its process was suspended. */
function activeTimes(hold: HoldRecord, { stops, nowMs }: Recorded): readonly Interval[] {
  let times: Interval[] = [{ fromMs: hold.fromMs, toMs: Math.min(hold.toMs, nowMs) }];
  for (const stop of stops) {
    if (stop.client !== hold.client || hold.isTimed) continue;
    const pieces = times.flatMap(({ fromMs, toMs }) => [
      { fromMs, toMs: Math.min(toMs, stop.fromMs) },
      { fromMs: Math.max(fromMs, stop.toMs), toMs },
    ]);
    times = pieces.filter(({ fromMs, toMs }) => fromMs < toMs);
  }
  return times.filter(({ fromMs, toMs }) => fromMs < toMs);
}

function describeHold({ client, fence, fromMs, toMs, end }: HoldRecord): string {
  const until = end === null ? "onwards" : `until ${ms(toMs)} (${end})`;
  return `${client} with fence ${fence} from ${ms(fromMs)} ${until}`;
}

function ms(time: number): string {
  return `${time.toFixed(1)} ms`;
}
