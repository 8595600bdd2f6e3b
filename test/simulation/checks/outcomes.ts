import type { ReferenceModel } from "../../../packages/state-machine/src/testing/reference-model.ts";
import { countChecked, maybeExcuse } from "./coverage.ts";
import { check } from "./violation.ts";

/** A call of the SDK, and what its caller was told. */
export interface SdkCall {
  /** Unique, and in angle brackets. It is part of the key or value that the call writes. */
  readonly id: string;
  readonly method: string;
  /**
   * What shows that the call took effect:
   * - `write`, `callback`: a write with its id, or a run of its callback, which must not repeat
   * - `writes`, `callbacks`: the same, but the SDK may repeat it
   * - `value`: a key that changes to its id, which must not repeat. The SDK may rewrite the key
   *   unchanged, as it does with a holder's key after a lost response
   * - `key`: a key with its id that still exists at the end
   */
  readonly effect: "write" | "writes" | "callback" | "callbacks" | "value" | "key";
  outcome: "applied" | "not-applied" | "unknown";
  callbackRuns: number;
}

type Pair = { readonly key: string; readonly value: string };

/** O2: a call that resolved took effect, and one that reported `not-applied` never does. */
export function checkOutcomes(calls: readonly SdkCall[], model: ReferenceModel): void {
  const written = countIds(model.ledger.flatMap(({ pair }) => pair ?? []));
  const changes = model.ledger.filter(
    ({ pair, before }) => pair?.value !== before?.value || pair?.lease !== before?.lease,
  );
  const changed = countIds(changes.flatMap(({ pair }) => pair ?? []));
  const left = countIds(model.states[model.revision]?.values() ?? []);
  const stored = { write: written, writes: written, value: changed, key: left };
  for (const { id, method, effect, outcome, callbackRuns } of calls) {
    const isCallback = effect === "callback" || effect === "callbacks";
    const count = isCallback ? callbackRuns : (stored[effect].get(id) ?? 0);
    const text = () => `${method} ${id} was reported as ${outcome}, and took effect ${count} times`;
    if (effect === "write" || effect === "value" || effect === "callback") {
      countChecked("atMostOnce");
      check(count <= 1, () => `O1: ${text()}`);
    }
    if (maybeExcuse("outcomes", outcome === "unknown")) continue;
    if (outcome === "applied") check(count > 0, () => `O2: ${text()}`);
    if (outcome === "not-applied") check(count === 0, () => `O2: ${text()}`);
  }
}

function countIds(pairs: Iterable<Pair>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { key, value } of pairs) {
    for (const id of new Set(`${key} ${value}`.match(/<[\w-]+>/g))) {
      counts.set(id, (counts.get(id) ?? 0) + 1);
    }
  }
  return counts;
}
