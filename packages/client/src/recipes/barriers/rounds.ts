/** The stored state of a cyclic barrier, and the rules by which a party decides what to do. */
import { jsonOrNull, type KeyValue } from "../../etcd/kv/key-value.ts";
import { invalidValueError } from "../../etcd/kv/value-codec.ts";
import { queuePrefix } from "../../ownership/mutex/order.ts";

/** The outcome of one generation. */
export interface Round {
  /** From 1. */
  readonly generation: number;
  /** Parties that arrived up to this revision belong to this generation or an earlier one. */
  readonly upTo: number;
  /** Whether all parties arrived. If not, it was broken. */
  readonly tripped: boolean;
}

/** Rounds that are stored. Count. A party that is disconnected for more rounds cannot learn the outcome of its own. */
const KEPT_MAX = 16;

/** It has no lease, so it is not mistaken for a party's key. */
export const roundsKey = (name: string): string => `${queuePrefix(name)}rounds`;

/** The prefix of the keys of a named party. The encoded name has no slash and no colon. */
export const partyPrefix = (name: string, by: string): string =>
  `${queuePrefix(name)}by:${encodeURIComponent(by)}:`;

/** The most recent finished rounds, oldest first. */
export class Rounds {
  /** The mod revision of the rounds key; 0 if it does not exist. */
  readonly modRevision: number;
  readonly #kept: readonly Round[];

  constructor(kept: readonly Round[], modRevision = 0) {
    this.#kept = kept;
    this.modRevision = modRevision;
  }

  /** @throws ConclaveError INVALID_VALUE unless the value was written by {@link toText} */
  static read(name: string, pair?: Pick<KeyValue, "text" | "modRevision"> | null): Rounds {
    if (!pair) return new Rounds([]);
    const rounds = Rounds.parse(pair);
    if (rounds !== null) return rounds;
    throw invalidValueError(roundsKey(name), "it does not hold the rounds of a barrier");
  }

  /** Null unless the value was written by {@link toText}. */
  static parse(pair: Pick<KeyValue, "text" | "modRevision">): Rounds | null {
    const kept = jsonOrNull(pair.text);
    const isValid = Array.isArray(kept) && kept.length > 0 && kept.map(Object).every(isRound);
    return isValid ? new Rounds(kept, pair.modRevision) : null;
  }

  toText(): string {
    return JSON.stringify(this.#kept);
  }

  /** The generation of the last round; 0 before the first. */
  get generation(): number {
    return this.#kept.at(-1)?.generation ?? 0;
  }

  /** Parties that arrived after this revision are waiting. */
  get upTo(): number {
    return this.#kept.at(-1)?.upTo ?? 0;
  }

  with(upTo: number, tripped: boolean): Rounds {
    const round = { generation: this.generation + 1, upTo, tripped };
    return new Rounds([...this.#kept, round].slice(-KEPT_MAX));
  }

  /**
   * The round of a party that arrived at `revision`, after generation `after` had ended.
   * @returns null if that round has not ended; `"forgotten"` if it is no longer stored
   */
  roundOf(revision: number, after: number): Round | "forgotten" | null {
    if (revision > this.upTo) return null;
    const round = this.#kept.find(({ upTo }) => revision <= upTo)!;
    return round === this.#kept[0] && round.generation > after + 1 ? "forgotten" : round;
  }

  /** The end of the round before `generation`. */
  upToBefore(generation: number): number {
    return this.#kept.find((round) => round.generation === generation - 1)?.upTo ?? 0;
  }
}

const isRound = ({ generation, upTo, tripped }: Round): boolean =>
  Number.isSafeInteger(generation) && Number.isSafeInteger(upTo) && typeof tripped === "boolean";

/** Range options for the keys that were created after the last round, oldest first. */
export const oldestAfter = ({ upTo }: Rounds) =>
  ({ minCreateRevision: upTo + 1, sort: { by: "create" } }) as const;

/** The key of a party. */
export interface Arrival {
  readonly key: string;
  /** The key's create revision. */
  readonly revision: number;
  /** The number of parties that it expects, including itself. */
  readonly parties: number;
  /** Its name, if it has one, and its host and process. */
  readonly who?: string | undefined;
  /** The step that it has reached, if it says so. */
  readonly step?: string | undefined;
}

/** What a party says about itself. */
export interface PartyName {
  readonly by?: string | undefined;
  readonly step?: string | undefined;
}

/** Whether two of the arrivals are at different steps. One without a step agrees with all. */
export function areAtDifferentSteps(arrivals: readonly Arrival[]): boolean {
  return new Set(arrivals.flatMap(({ step }) => step ?? [])).size > 1;
}

/** The value of a party's key. */
export function arrivalText(
  parties: number,
  { host, pid }: { readonly host: string; readonly pid: number },
  { by, step }: PartyName,
): string {
  const origin = `${host} (pid ${pid})`;
  return JSON.stringify({ parties, who: by === undefined ? origin : `${by} on ${origin}`, step });
}

/** Null if the key is not a party's. It may belong to another barrier below this name. */
export function arrivalOf(
  name: string,
  key: string,
  pair: Pick<KeyValue, "createRevision" | "leaseId" | "text">,
): Arrival | null {
  if (pair.leaseId === 0n || key.includes("/", queuePrefix(name).length)) return null;
  const { parties, who, step } = Object(jsonOrNull(pair.text));
  return Number.isSafeInteger(parties)
    ? {
        key,
        revision: pair.createRevision,
        parties,
        who: typeof who === "string" ? who : undefined,
        step: typeof step === "string" ? step : undefined,
      }
    : null;
}

/** The parties among some keys, in order of arrival. */
export function arrivalsAmong(name: string, pairs: readonly KeyValue[]): readonly Arrival[] {
  return pairs
    .map((pair) => arrivalOf(name, pair.keyText, pair))
    .filter((arrival) => arrival !== null)
    .sort((a, b) => a.revision - b.revision);
}

/** What a party does next: wait, or end the round for all parties that arrived up to a revision. */
export type Step =
  { readonly kind: "wait" } | { readonly kind: "trip" | "break"; readonly upTo: number };

/**
 * Only the last party to arrive trips the barrier. Any party that sees another one gone, or two at
 * different steps, may break it.
 * @param arrived all parties since the last round as of `revision`, in order, including those that are `gone`. Any beyond
 *   the expected number wait for the next round
 */
export function nextStep(
  arrived: readonly Arrival[],
  gone: ReadonlySet<string>,
  own: Arrival,
  revision: number,
): Step {
  const round = arrived.slice(0, own.parties);
  const last = round[own.parties - 1];
  if (round.some(({ key }) => gone.has(key)) || areAtDifferentSteps(round)) {
    return { kind: "break", upTo: last?.revision ?? revision };
  }
  return last?.key === own.key ? { kind: "trip", upTo: own.revision } : { kind: "wait" };
}

/** The arrivals and departures that one party has seen in the current round. */
export class Roster {
  readonly #own: Arrival;
  readonly #arrived = new Map<string, Arrival>();
  readonly #gone = new Set<string>();

  constructor(own: Arrival) {
    this.#own = own;
    this.add(own);
  }

  /** Ignores a party that expects a different number of parties. */
  add(arrival: Arrival | null): void {
    if (arrival?.parties !== this.#own.parties) return;
    this.#arrived.getOrInsert(arrival.key, arrival);
  }

  /** @returns whether the key belonged to a known party */
  remove(key: string): boolean {
    if (this.#arrived.has(key)) this.#gone.add(key);
    return this.#arrived.has(key);
  }

  /** Applies a read that returned every existing party that arrived up to revision `seenTo`. */
  update(arrivals: readonly Arrival[], seenTo: number): void {
    for (const arrival of arrivals) this.add(arrival);
    const present = new Set(arrivals.map(({ key }) => key));
    for (const { key, revision } of this.#arrived.values()) {
      if (revision <= seenTo && !present.has(key)) this.#gone.add(key);
    }
  }

  /** The first party that was seen to go, among those that arrived up to revision `upTo`. */
  firstGone(upTo: number): Arrival | null {
    const gone = [...this.#gone].map((key) => this.#arrived.get(key)!);
    return gone.find(({ revision }) => revision <= upTo) ?? null;
  }

  nextStep(revision: number): Step {
    const arrived = [...this.#arrived.values()].sort((a, b) => a.revision - b.revision);
    return nextStep(arrived, this.#gone, this.#own, revision);
  }
}
