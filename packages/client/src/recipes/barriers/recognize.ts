/**
 * Recognizes barriers and latches among arbitrary keys, for the command line and the console. It
 * accepts only what the SDK writes, so that a program's own data is not mistaken for them.
 */
import { jsonOrNull, type KeyValue } from "../../etcd/kv/key-value.ts";
import { overflowOf, parseLatch } from "./latch-format.ts";
import { type Arrival, arrivalOf, Rounds } from "./rounds.ts";

export interface StoredLatch {
  readonly count: number;
  readonly left: number;
  /** The most recent names that have counted down. An open latch has none. */
  readonly names: readonly string[];
  /** The prefix of the keys of older names, within the latch's namespace; null without any. */
  readonly olderPrefix: string | null;
}

export function storedLatchOf({ text, leaseId }: KeyValue): StoredLatch | null {
  const state = leaseId === 0n ? parseLatch(text) : null;
  if (state === null || !state.by.every(isName) || JSON.stringify(state) !== text) return null;
  const { count, left, by } = state;
  if (count < 1 || left < 0 || left > count) return null;
  const olderPrefix = overflowOf(by);
  if (olderPrefix !== null && !olderPrefix.isWellFormed()) return null; // It would not be a valid key.
  return { count, left, names: by.slice(olderPrefix === null ? 0 : 1).map(String), olderPrefix };
}

const isName = (name: unknown): boolean => typeof name === "string" || typeof name === "number";

/** @param suffix the part of a key after {@link StoredLatch.olderPrefix} */
export function olderLatchName(suffix: string): string {
  const name = jsonOrNull(suffix);
  return typeof name === "string" ? name : suffix;
}

export interface StoredParty extends Arrival {
  /** The name of its barrier. */
  readonly name: string;
  readonly leaseId: bigint;
}

export function storedPartyOf(pair: KeyValue): StoredParty | null {
  const { keyText: key, leaseId } = pair;
  const slash = key.lastIndexOf("/");
  const nonceAt = key.search(/-[0-9a-f]{16}$/);
  if (slash <= 0 || nonceAt === -1 || !key.endsWith(leaseId.toString(16), nonceAt)) return null;
  const name = key.slice(0, slash);
  const arrival = arrivalOf(name, key, pair);
  return arrival && { ...arrival, name, leaseId };
}

export interface StoredCyclicBarrier {
  /** The generation that has not ended yet. */
  readonly generation: number;
  /** The number of parties that its first party expects; null if none has arrived. */
  readonly parties: number | null;
  /** Its parties, in order of arrival. */
  readonly waiting: readonly StoredParty[];
  /** The parties of earlier generations that have not left, such as those inside a phase. */
  readonly inside: readonly StoredParty[];
}

/** @returns null if the name has neither parties nor rounds */
export function storedCyclicBarrierOf(
  present: readonly StoredParty[],
  roundsPair: KeyValue | null,
): StoredCyclicBarrier | null {
  const rounds = roundsPair && Rounds.parse(roundsPair);
  if (rounds === null && present.length === 0) return null;
  const { generation, upTo } = rounds ?? new Rounds([]);
  const ordered = [...present].sort((a, b) => a.revision - b.revision);
  const arrived = ordered.filter(({ revision }) => revision > upTo);
  const parties = arrived[0]?.parties ?? null;
  return {
    generation: generation + 1,
    parties,
    waiting: arrived.filter((party) => party.parties === parties),
    inside: ordered.filter(({ revision }) => revision <= upTo),
  };
}
