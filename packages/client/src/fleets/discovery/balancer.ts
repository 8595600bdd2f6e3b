import { Heap, nextBelow } from "@conclave/base";
import type { MirrorBatch } from "../../etcd/mirror/mirror-state.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { Endpoint } from "./endpoint.ts";
import type { BalancerOptions } from "./options.ts";
import {
  type AddressHash,
  drawOf,
  hashOfAddress,
  hashOfKey,
  scoreBoundOf,
  scoreOf,
} from "./rendezvous.ts";

/** How long a failing endpoint is ejected, ms. The time doubles with each ejection, up to the maximum. */
const EJECT_MIN_MS = 1_000;
const EJECT_MAX_MS = 30_000;
/** For p2c: how many times its share of the calls in flight an endpoint may have, compared with an endpoint of another weight. */
const LOAD_RATIO_MAX = 2;
/** For p2c: how many responses make up an endpoint's success rate. */
const RECENT_RESPONSES = 10;
/** For round-robin: the most picks that a caller skips at its start. Smaller shares than one in this many are rounded. */
const SKIPPED_PICKS_MAX = 1_000;

/** This process's statistics of one endpoint. */
interface EndpointState {
  endpoint: Endpoint;
  /** Null until a call with a key needs it. */
  addressHash: AddressHash | null;
  inFlight: number;
  /** For up to {@link RECENT_RESPONSES}, oldest first: false for a 5xx status. */
  responses: readonly boolean[];
  /** Consecutive ejections. */
  ejections: number;
  /** Monotonic ms. */
  ejectedUntilMs: number;
  /** Null once the endpoint has been removed. */
  group: Group | null;
  /** Its index in the group's `members`. */
  at: number;
}

const UNUSED = {
  addressHash: null,
  inFlight: 0,
  responses: [],
  ejections: 0,
  ejectedUntilMs: -Infinity,
  group: null,
  at: 0,
};

/**
 * Endpoints that are equally preferable and have the same weight. The cost of a pick without a key
 * depends on the number of groups, not of endpoints.
 */
interface Group {
  readonly id: string;
  /** 0 is best. */
  readonly rank: number;
  /** In the preferred zone. */
  readonly isNear: boolean;
  readonly weight: number;
  readonly members: EndpointState[];
  /** The current weight in smooth weighted round-robin. */
  currentWeight: number;
  /** The index of the next member in round-robin. Null before the group's first pick. */
  next: number | null;
}

/** A group, and the number of its members that have not been tried. */
interface Choice {
  readonly group: Group;
  readonly count: number;
}

/** Chooses among the endpoints of one service. */
export class Balancer {
  readonly #runtime: Runtime;
  readonly #settings: BalancerOptions;
  readonly #tracks = new Map<string, EndpointState>();
  readonly #groups = new Map<string, Group>();
  /** The ends of ejections. An entry is obsolete if its endpoint has succeeded since. */
  readonly #ejected = new Heap<{ readonly track: EndpointState; readonly untilMs: number }>(
    (a, b) => a.untilMs < b.untilMs,
  );
  #hasSkippedPicks = false;

  constructor(runtime: Runtime, settings: BalancerOptions) {
    this.#runtime = runtime;
    this.#settings = settings;
  }

  /** Applies changes to the set of endpoints. Endpoints that remain keep their statistics. */
  apply({ puts, deletes }: Pick<MirrorBatch<Endpoint>, "puts" | "deletes">): void {
    for (const key of deletes) {
      const track = this.#tracks.get(key);
      if (track !== undefined) this.#leaveGroup(track);
      this.#tracks.delete(key);
    }
    for (const [key, endpoint] of puts) {
      const track = this.#tracks.getOrInsertComputed(key, () => ({ ...UNUSED, endpoint }));
      track.endpoint = endpoint;
      track.addressHash = null;
      this.#regroup(track);
    }
  }

  /**
   * Picks an endpoint, preferring those that are up, not ejected, and in the preferred zone. Null if there is none.
   * @param avoid the keys of endpoints that were already tried, and are never picked
   * @param callKey replaces the policy and the zone, in which callers can differ
   */
  pick(avoid: ReadonlySet<string> = new Set(), callKey?: string): Endpoint | null {
    this.#readmit();
    if (callKey !== undefined) return endpointForKey(hashOfKey(callKey), this.#tracks, avoid);
    const best = this.#best(avoid);
    if (best.length === 0) return null;
    const choices = this.#nearest(best);
    const { balance } = this.#settings;
    if (balance === "round-robin") return this.#nextInRotation(choices, avoid).endpoint;
    if (balance === "random") return this.#atRandom(choices, avoid).endpoint;
    return this.#betterOfTwo(choices, avoid).endpoint;
  }

  /** Records the start of a call. Returns the function to call when it ends. */
  begin({ key }: Endpoint): () => void {
    const track = this.#tracks.get(key);
    if (track === undefined) return () => {};
    track.inFlight += 1;
    return () => {
      track.inFlight -= 1;
    };
  }

  /** Records a response for {@link adjustedLoadOf}. Only HTTP responses have a `status`. */
  onResponse({ key }: Endpoint, status?: number): void {
    const track = this.#tracks.get(key);
    if (track === undefined) return;
    const isSuccess = status === undefined || status < 500;
    track.responses = [...track.responses, isSuccess].slice(-RECENT_RESPONSES);
  }

  onSuccess({ key }: Endpoint): void {
    const track = this.#tracks.get(key);
    if (track === undefined) return;
    track.ejections = 0;
    track.ejectedUntilMs = Number.NEGATIVE_INFINITY;
    this.#regroup(track);
  }

  /** Ejects the endpoint, for longer after each failure until it succeeds. */
  onFailure({ key }: Endpoint): void {
    const track = this.#tracks.get(key);
    if (track === undefined) return;
    const nowMs = this.#runtime.clock.nowMs();
    // Concurrent calls fail together, and count as one ejection.
    if (nowMs < track.ejectedUntilMs) return;
    const untilMs = nowMs + Math.min(EJECT_MAX_MS, EJECT_MIN_MS * 2 ** track.ejections);
    track.ejectedUntilMs = untilMs;
    track.ejections += 1;
    this.#ejected.push({ track, untilMs });
    this.#regroup(track);
  }

  isEjected({ key }: Endpoint): boolean {
    const track = this.#tracks.get(key);
    return track !== undefined && this.#runtime.clock.nowMs() < track.ejectedUntilMs;
  }

  /** Readmits the endpoints whose ejection has ended. */
  #readmit(): void {
    if (this.#ejected.size === 0) return;
    const nowMs = this.#runtime.clock.nowMs();
    while ((this.#ejected.peek()?.untilMs ?? Number.POSITIVE_INFINITY) <= nowMs) {
      const { track } = this.#ejected.pop()!;
      if (track.group !== null) this.#regroup(track);
    }
  }

  /** Moves an endpoint to the group that matches its current state. */
  #regroup(track: EndpointState): void {
    const { zone } = track.endpoint;
    const weight = weightOf(track.endpoint);
    const isNear = zone !== null && zone === this.#settings.zone;
    const rank = this.#rank(track);
    const id = `${rank} ${isNear} ${weight}`;
    const group = this.#groups.get(id) ?? {
      id,
      rank,
      isNear,
      weight,
      members: [],
      currentWeight: 0,
      next: null,
    };
    if (track.group === group) return;
    this.#leaveGroup(track);
    track.group = group;
    track.at = group.members.push(track) - 1;
    this.#groups.set(id, group);
  }

  /** The group's last member fills the gap. */
  #leaveGroup(track: EndpointState): void {
    const { group } = track;
    if (group === null) return;
    const last = group.members.pop()!;
    if (last !== track) {
      group.members[track.at] = last;
      last.at = track.at;
    }
    if (group.members.length === 0) this.#groups.delete(group.id);
    track.group = null;
  }

  /** 0 is best. A draining endpoint still works, an ejected one may not, and an unhealthy one does not. */
  #rank({ endpoint, ejectedUntilMs }: EndpointState): number {
    if (endpoint.status === "unhealthy") return 4;
    if (this.#runtime.clock.nowMs() < ejectedUntilMs) return 3;
    if (endpoint.status === "draining") return 2;
    return endpoint.weight === 0 ? 1 : 0;
  }

  /** The groups of the best available rank, excluding `avoid`. A poorly ranked endpoint is better than none. */
  #best(avoid: ReadonlySet<string>): readonly Choice[] {
    const avoided = new Map<Group | null, number>();
    for (const key of avoid) {
      const group = this.#tracks.get(key)?.group ?? null;
      avoided.set(group, (avoided.get(group) ?? 0) + 1);
    }
    let best: Choice[] = [];
    for (const group of this.#groups.values()) {
      const count = group.members.length - (avoided.get(group) ?? 0);
      const rank = best[0]?.group.rank ?? Number.POSITIVE_INFINITY;
      if (count === 0 || group.rank > rank) continue;
      if (group.rank < rank) best = [];
      best.push({ group, count });
    }
    return best;
  }

  /** Those in the preferred zone, if it has enough endpoints. */
  #nearest(best: readonly Choice[]): readonly Choice[] {
    const near = best.filter(({ group }) => group.isNear);
    const isEnough = near.length > 0 && countOf(near) >= this.#settings.zoneMin;
    return isEnough ? near : best;
  }

  /** Starts at a random position, so that callers that make only a few calls do not all use the same endpoints. */
  #nextInRotation(choices: readonly Choice[], avoid: ReadonlySet<string>): EndpointState {
    const { prng } = this.#runtime;
    if (choices.length > 1 && !this.#hasSkippedPicks) {
      this.#hasSkippedPicks = true;
      for (let left = nextBelow(prng, SKIPPED_PICKS_MAX); left > 0; left -= 1) nextGroup(choices);
    }
    const group = nextGroup(choices);
    const track = memberFrom(group, group.next ?? nextBelow(prng, group.members.length), avoid);
    group.next = track.at + 1;
    return track;
  }

  #atRandom(choices: readonly Choice[], avoid: ReadonlySet<string>): EndpointState {
    const { prng } = this.#runtime;
    const total = choices.reduce((sum, { group, count }) => sum + group.weight * count, 0);
    let left = (prng.nextUint32() / 2 ** 32) * total;
    const chosen = choices.find(({ group, count }) => {
      left -= group.weight * count;
      return left < 0;
    });
    const { group } = chosen ?? choices.at(-1)!;
    return memberFrom(group, nextBelow(prng, group.members.length), avoid);
  }

  #betterOfTwo(choices: readonly Choice[], avoid: ReadonlySet<string>): EndpointState {
    const one = this.#atRandom(choices, avoid);
    const others = choices
      .map(({ group, count }) => ({ group, count: group === one.group ? count - 1 : count }))
      .filter(({ count }) => count > 0);
    if (others.length === 0) return one;
    const other = this.#atRandom(others, new Set(avoid).add(one.endpoint.key));
    return isBusier(one, other) ? other : one;
  }
}

/** Smooth weighted round-robin: an endpoint of weight 5 among endpoints of weight 1 is not picked five times in a row. */
function nextGroup(choices: readonly Choice[]): Group {
  let totalWeight = 0;
  let next = choices[0]!.group;
  for (const { group, count } of choices) {
    const weight = group.weight * count;
    group.currentWeight += weight;
    totalWeight += weight;
    if (group.currentWeight > next.currentWeight) next = group;
  }
  next.currentWeight -= totalWeight;
  return next;
}

/** The highest score among the endpoints of the best rank, excluding `avoid`. */
function endpointForKey(
  keyHash: number,
  tracks: ReadonlyMap<string, EndpointState>,
  avoid: ReadonlySet<string>,
): Endpoint | null {
  let best: Endpoint | null = null;
  let bestRank = Number.POSITIVE_INFINITY;
  let bestScore = Number.NEGATIVE_INFINITY;
  for (const track of tracks.values()) {
    const { endpoint } = track;
    const { rank, weight } = track.group!;
    if (rank > bestRank) continue;
    track.addressHash ??= hashOfAddress(endpoint.addr);
    const draw = drawOf(keyHash, track.addressHash);
    if (rank === bestRank && scoreBoundOf(draw, weight) < bestScore) continue;
    if (avoid.has(endpoint.key)) continue;
    const score = scoreOf(draw, weight);
    // Callers list the endpoints in different orders, so the address decides a tie.
    if (
      rank < bestRank ||
      score > bestScore ||
      (score === bestScore && endpoint.addr < best!.addr)
    ) {
      best = endpoint;
      bestRank = rank;
      bestScore = score;
    }
  }
  return best;
}

/** The first member at or after `start`, wrapping around, that is not in `avoid`. Requires: there is one. */
function memberFrom({ members }: Group, start: number, avoid: ReadonlySet<string>): EndpointState {
  let at = start % members.length;
  while (avoid.has(members[at]!.endpoint.key)) at = (at + 1) % members.length;
  return members[at]!;
}

function countOf(choices: readonly Choice[]): number {
  return choices.reduce((sum, { count }) => sum + count, 0);
}

/**
 * Moving calls between endpoints of equal weight keeps their shares equal. Between different weights, a plain comparison would favor
 * one of them whenever few calls are in flight, so only a load that chance does not explain moves a call.
 */
function isBusier(one: EndpointState, other: EndpointState): boolean {
  const ratio = weightOf(one.endpoint) / weightOf(other.endpoint);
  const otherLoad = adjustedLoadOf(other);
  if (ratio === 1) return one.inFlight > otherLoad;
  return one.inFlight > LOAD_RATIO_MAX * (ratio * (otherLoad + 1) + 1);
}

/**
 * The calls in flight, raised for an endpoint that may only seem idle because it fails quickly.
 * Infinity if all its recent responses have failed. The rate is squared because so few responses
 * often overestimate it.
 */
function adjustedLoadOf({ inFlight, responses }: EndpointState): number {
  if (!responses.includes(false)) return inFlight;
  const successRate = responses.filter(Boolean).length / responses.length;
  return (inFlight + 1) / successRate ** 2 - 1;
}

/** Among endpoints that all have weight 0, each counts as 1. */
export function weightOf({ weight }: Endpoint): number {
  return weight > 0 ? weight : 1;
}
