import { hostname } from "node:os";
import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op, type RangeResult } from "../kv/op.ts";
import { invalidValueError } from "../kv/value-codec.ts";
import type { CallOptions } from "../limits.ts";
import { queuePrefix } from "../ownership/entry.ts";

/** How one generation of a cyclic barrier ended. */
export interface Round {
  /** Counted from 1. */
  readonly generation: number;
  /** Those who arrived at this revision or before it belong to this generation, or to one before. */
  readonly upTo: number;
  /** All parties had arrived; else it was broken. */
  readonly tripped: boolean;
}

/** A party that is there, by its key. */
export interface Arrival {
  readonly key: string;
  /** When it arrived: its key's create revision. */
  readonly revision: number;
  /** How many it waits for, itself included. */
  readonly parties: number;
  /** Its host and process, if it says so. */
  readonly who?: string | undefined;
}

/** Rounds that are kept. A party that was cut off for longer than these lasted cannot know how its own ended. Count. */
const KEPT_MAX = 16;

/** The rounds that ended so far, the last ones, oldest first, as they are kept in the store. */
export class Rounds {
  readonly #kept: readonly Round[];

  constructor(kept: readonly Round[]) {
    this.#kept = kept;
  }

  /** @throws ConclaveError INVALID_VALUE if `text` is not what {@link toText} writes */
  static fromText(key: string, text: string | null): Rounds {
    if (text === null) return new Rounds([]);
    try {
      const kept: unknown = JSON.parse(text);
      if (Array.isArray(kept) && kept.length > 0 && kept.every(isRound)) return new Rounds(kept);
    } catch {
      // Said below.
    }
    throw invalidValueError(key, "it does not hold the rounds of a barrier");
  }

  toText(): string {
    return JSON.stringify(this.#kept);
  }

  /** The generation of the last round; 0 before the first. */
  get generation(): number {
    return this.#kept.at(-1)?.generation ?? 0;
  }

  /** Who arrived later than this waits. */
  get upTo(): number {
    return this.#kept.at(-1)?.upTo ?? 0;
  }

  with(upTo: number, tripped: boolean): Rounds {
    const round = { generation: this.generation + 1, upTo, tripped };
    return new Rounds([...this.#kept, round].slice(-KEPT_MAX));
  }

  /**
   * The round of a party that arrived at `revision`, after generation `after` had ended: null while it waits,
   * `"forgotten"` if its round is no longer kept.
   */
  roundOf(revision: number, after: number): Round | "forgotten" | null {
    if (revision > this.upTo) return null;
    const round = this.#kept.find(({ upTo }) => revision <= upTo)!;
    return round === this.#kept[0] && round.generation > after + 1 ? "forgotten" : round;
  }

  /** The end of the round before, below which nobody belongs to `generation`. */
  upToBefore(generation: number): number {
    return this.#kept.find((round) => round.generation === generation - 1)?.upTo ?? 0;
  }
}

/** What a party does about what it sees. */
export type Step =
  | { readonly kind: "wait" }
  /** End the round, with everyone who arrived up to this revision. */
  | { readonly kind: "trip" | "break"; readonly upTo: number };

/**
 * Decides for a party while its round has not ended. `arrived`: all who have arrived since the last round, in order, those
 * who are `gone` again included, as of `revision`. Those beyond the last place wait for the next round.
 *
 * The last one to arrive trips the barrier, so that exactly one does; whoever sees that one has gone may break it.
 */
export function nextStep(
  arrived: readonly Arrival[],
  gone: ReadonlySet<string>,
  own: Arrival,
  revision: number,
): Step {
  const round = arrived.slice(0, own.parties);
  const last = round[own.parties - 1];
  if (round.some(({ key }) => gone.has(key))) {
    return { kind: "break", upTo: last?.revision ?? revision };
  }
  return last?.key === own.key ? { kind: "trip", upTo: own.revision } : { kind: "wait" };
}

function isRound(value: unknown): value is Round {
  if (typeof value !== "object" || value === null) return false;
  const { generation, upTo, tripped } = value as Record<string, unknown>;
  return (
    Number.isSafeInteger(generation) && Number.isSafeInteger(upTo) && typeof tripped === "boolean"
  );
}

/** A barrier at one revision. */
interface BarrierView {
  readonly revision: number;
  readonly rounds: Rounds;
  /** When the rounds were last written; 0 if there were none yet. */
  readonly roundsRevision: number;
  /** All parties whose keys are there, in the order of their arrival. */
  readonly arrivals: readonly Arrival[];
}

/** What keeps the rounds of a barrier. It is no party's key, for it has no lease. */
export const roundsKey = (name: string): string => `${queuePrefix(name)}rounds`;

/** Keys that are read to find the first who waits: its own rounds, and other barriers below the name, may lie among them. Count. */
const FIRST_MAX = 8;

/** What one party has to know of its barrier: as much, however many others are there. */
export interface Glance {
  readonly revision: number;
  readonly rounds: Rounds;
  /** When the rounds were last written; 0 if there were none yet. */
  readonly roundsRevision: number;
  /** The party's own key, if it is there. */
  readonly own: KeyValue | null;
  /** Whoever arrived first since the last round; null if other keys hide it. */
  readonly first: Arrival | null;
  /** No more parties than this are there. */
  readonly partiesMax: number;
}

export type GlanceResults = readonly [KeyValue | null, KeyValue | null, RangeResult];

/** What {@link glanceOf} takes. `ended`: the rounds that are known to have ended. */
export function glanceReads(name: string, key: string, ended: Rounds) {
  const oldest = op.getAll({ prefix: queuePrefix(name) }, oldestSince(ended));
  return [op.get(key), op.get(roundsKey(name)), oldest] as const;
}

export function glanceOf(name: string, [own, found, oldest]: GlanceResults): Glance {
  const written = roundsIn(name, found);
  return {
    ...written,
    revision: oldest.revision,
    own,
    first: firstOf(name, written.rounds, oldest),
    partiesMax: found === null ? oldest.count : oldest.count - 1,
  };
}

/** What is known to whoever has not arrived. */
export async function readBefore(
  { kv }: ClientContext,
  name: string,
  options: CallOptions,
): Promise<Pick<Glance, "rounds" | "roundsRevision" | "first">> {
  const written = roundsIn(name, await kv.get(roundsKey(name), options));
  const since = { ...options, ...oldestSince(written.rounds) };
  const oldest = await kv.getAll({ prefix: queuePrefix(name) }, since);
  return { ...written, first: firstOf(name, written.rounds, oldest) };
}

function oldestSince({ upTo }: Rounds) {
  return { minCreateRevision: upTo + 1, sort: { by: "create" }, limit: FIRST_MAX } as const;
}

function firstOf(name: string, { upTo }: Rounds, { items }: RangeResult): Arrival | null {
  return arrivalsAmong(name, items).find(({ revision }) => revision > upTo) ?? null;
}

function roundsIn(name: string, found: KeyValue | null) {
  const rounds = Rounds.fromText(roundsKey(name), found?.text ?? null);
  return { rounds, roundsRevision: found?.modRevision ?? 0 };
}

/** Those who are in the current round, if it is for so many parties, and maybe some beyond. */
interface Front extends Pick<Glance, "revision" | "roundsRevision"> {
  readonly arrivals: readonly Arrival[];
  /** Whoever arrived up to this revision was seen if it is there. */
  readonly seenTo: number;
}

/** Reads who is in the round after those that are known to have `ended`. */
export async function readFront(
  context: ClientContext,
  name: string,
  ended: Rounds,
  parties: number,
  signal: AbortSignal,
  limit = parties + FIRST_MAX,
): Promise<Front> {
  const { results } = await context
    .txn()
    .then(
      op.get(roundsKey(name)),
      op.getAll({ prefix: queuePrefix(name) }, { ...oldestSince(ended), limit }),
    )
    .commit({ signal });
  const [found, { items, more, revision }] = results as [KeyValue | null, RangeResult];
  const arrivals = arrivalsAmong(name, items);
  const isHidden = more && arrivals.length < parties; // By keys that are no parties'.
  if (isHidden) return await readFront(context, name, ended, parties, signal, 0);
  const seenTo = more ? items.at(-1)!.createRevision : revision;
  return { revision, roundsRevision: found?.modRevision ?? 0, arrivals, seenTo };
}

/** Some of those who arrived between two revisions, both included. */
export function arrivedBetween(name: string, from: number, to: number, limit: number) {
  const bounds = { minCreateRevision: from, maxCreateRevision: to, limit };
  return op.getAll({ prefix: queuePrefix(name) }, bounds);
}

/** The parties among some keys, in the order of their arrival. */
export function arrivalsAmong(name: string, pairs: readonly KeyValue[]): readonly Arrival[] {
  return pairs
    .map((pair) => arrivalOf(name, pair.keyText, pair))
    .filter((arrival) => arrival !== null)
    .sort((a, b) => a.revision - b.revision);
}

/** The barrier now, by a linearizable read. */
export async function readView(
  { kv }: ClientContext,
  name: string,
  options: CallOptions,
): Promise<BarrierView> {
  const { revision, items } = await kv.getAll({ prefix: queuePrefix(name) }, options);
  const key = roundsKey(name);
  const found = items.find(({ keyText }) => keyText === key) ?? null;
  return { revision, ...roundsIn(name, found), arrivals: arrivalsAmong(name, items) };
}

/** What a party's key says. */
export const arrivalText = (parties: number): string =>
  JSON.stringify({ parties, who: `${hostname()} (pid ${process.pid})` });

/** What is known of a key under a barrier's name. */
interface Found {
  readonly createRevision: number;
  readonly leaseId: bigint;
  readonly text: string;
}

/** Null for a key that is no party's, such as one of a barrier whose name begins with this name and a slash. */
export function arrivalOf(name: string, key: string, found: Found): Arrival | null {
  if (found.leaseId === 0n || key.includes("/", queuePrefix(name).length)) return null;
  try {
    const { parties, who } = JSON.parse(found.text);
    const revision = found.createRevision;
    return Number.isSafeInteger(parties) ? { key, revision, parties, who } : null;
  } catch {
    return null;
  }
}

/** Who arrived at a barrier since its last round, and who of them is gone again, as far as one party has seen it. */
export class Roster {
  readonly #own: Arrival;
  readonly #arrived = new Map<string, Arrival>();
  readonly #gone = new Set<string>();

  constructor(own: Arrival) {
    this.#own = own;
  }

  /** Those of another number of parties are for another barrier. */
  add(arrival: Arrival | null): void {
    if (arrival?.parties !== this.#own.parties) return;
    if (!this.#arrived.has(arrival.key)) this.#arrived.set(arrival.key, arrival);
  }

  /** Its key is gone, or has to be taken for gone. @returns false if it did not count */
  remove(key: string): boolean {
    if (key !== this.#own.key && !this.#arrived.has(key)) return false;
    this.#gone.add(key);
    return true;
  }

  takeIn({ arrivals, seenTo }: Front): void {
    for (const arrival of arrivals) this.add(arrival);
    const there = new Set(arrivals.map(({ key }) => key));
    for (const { key, revision } of [this.#own, ...this.#arrived.values()]) {
      if (revision <= seenTo && !there.has(key)) this.#gone.add(key);
    }
  }

  /** A round has ended. */
  clear(): void {
    this.#arrived.clear();
    this.#gone.clear();
  }

  nextStep(revision: number): Step {
    const arrived = [...this.#arrived.values()].sort((a, b) => a.revision - b.revision);
    return nextStep(arrived, this.#gone, this.#own, revision);
  }
}
