/** The stored value of a latch, and the keys of the names that no longer fit in it. */
import { OWN_PREFIX } from "@conclave/wire";
import { jsonOrNull } from "../../etcd/kv/key-value.ts";
import type { Transaction } from "../transact/attempt/transaction.ts";

/** Identifies a caller of `countDown`. */
export type Name = string | number;

/** Stored as JSON. */
export interface LatchState {
  readonly count: number;
  readonly left: number;
  /** The most recent names, after a pointer to the older ones if there are any. */
  readonly by: readonly Name[];
}

/** Names in the value. Count. Older ones get a key each, so that the cost of a count is constant. Version 0.1 ignores those. */
const NAMES_MAX = 100;
/** Names that one transaction looks up or moves, leaving room for its other operations. Count. */
const KEYS_MAX = 40;
/** Starts the pointer, which clients of version 0.1 preserve like any other name. */
const POINTER = "others below ";
const OVERFLOW_PREFIX = `${OWN_PREFIX}latch/`;

export function parseLatch(text: string): LatchState | null {
  const { count, left, by } = Object(jsonOrNull(text));
  const isLatch = Number.isSafeInteger(count) && Number.isSafeInteger(left) && Array.isArray(by);
  return isLatch ? { count, left, by } : null;
}

/** The prefix of the keys of older names; null if there are none. */
export function overflowOf([first]: readonly Name[]): string | null {
  const isPointer = typeof first === "string" && first.startsWith(POINTER + OVERFLOW_PREFIX);
  return isPointer ? first.slice(POINTER.length) : null;
}

export const formatNames = (by: readonly Name[]): string =>
  (overflowOf(by) === null ? by : [...by.slice(1), "and others before"]).join(", ");

/**
 * Looks up as many of `asked` as one transaction can.
 * @returns names that have counted; complete for the first `checked` of `asked`
 */
export async function countedAmong(
  tx: Transaction,
  by: readonly Name[],
  asked: readonly (Name | undefined)[],
): Promise<{ readonly names: Set<Name>; readonly checked: number }> {
  const names = new Set(by);
  const prefix = overflowOf(by);
  if (prefix === null) return { names, checked: asked.length };
  const others = new Set<Name>();
  let checked = 0;
  for (const name of asked) {
    if (name !== undefined && !names.has(name)) others.add(name);
    if (others.size > KEYS_MAX) break;
    checked += 1;
  }
  const wanted = [...others].slice(0, KEYS_MAX);
  const keys = wanted.map((name) => prefix + JSON.stringify(name));
  const found = await tx.get(keys);
  for (const [at, name] of wanted.entries()) if (found[at] !== null) names.add(name);
  return { names, checked };
}

/**
 * Writes a latch, and moves its oldest names to keys of their own. An open latch keeps only the pointer, for `remove`.
 * @param nonce names the prefix of those keys, if there is none yet
 */
export function putLatch(tx: Transaction, key: string, state: LatchState, nonce: string): void {
  const existing = overflowOf(state.by);
  const prefix = existing ?? `${OVERFLOW_PREFIX}${nonce}/`;
  const names = state.left === 0 ? [] : state.by.slice(existing === null ? 0 : 1);
  const moved = names.splice(0, Math.min(names.length - NAMES_MAX, KEYS_MAX));
  for (const name of moved) tx.put(prefix + JSON.stringify(name), "");
  const by = existing === null && moved.length === 0 ? names : [POINTER + prefix, ...names];
  tx.put(key, JSON.stringify({ ...state, by }));
}
