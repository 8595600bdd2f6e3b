import { assert } from "@conclave/base";
import { DEFAULT_TXN_OPS_MAX } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { op, type RangeResult } from "../../etcd/kv/op.ts";
import {
  entryFacts,
  type QueuedEntry,
  queuedIn,
} from "../../ownership/acquisition/queued-entries.ts";
import type { Entry } from "../../ownership/mutex/mutex.ts";
import { isEntry, queuePrefix } from "../../ownership/mutex/order.ts";

/**
 * The depth of a search, and the waits that it follows. Count. Each task of another client costs a
 * round trip.
 */
const STEPS_MAX = 1_000;
const WAITS_MAX = 10_000;
/** The initial and the maximum number of entries read from a queue to find its holders. */
const HOLDERS_MIN = 8;
const HOLDERS_MAX = 4_096;
/** Operations in one request: half of etcd's default `--max-txn-ops`. */
const OPS_MAX = 64;
assert(2 * OPS_MAX <= DEFAULT_TXN_OPS_MAX, "a request takes at most half of the limit");

interface Holder {
  /** Infinite unless it holds a part of a semaphore. */
  readonly permits: number;
  /** The waits of its task. */
  readonly waits: readonly string[];
}

interface Front {
  /** The holders of a queue, by their keys. */
  readonly holders: ReadonlyMap<string, Holder>;
  /** The waits of all of them. */
  readonly waits: readonly string[];
  /** The permits that holders can keep without blocking the first waiter. Count. */
  readonly sparePermits: number;
}

const NO_FRONT: Front = { holders: new Map(), waits: [], sparePermits: 0 };

type MayFollow = (age: number, key: string) => boolean;

/**
 * A part of the wait-for graph, read at one revision. A wait is the key of a waiting entry
 * (`waitsWith`), or the prefix of a queue in which a task may be waiting (`mayWaitFor`), which
 * counts as younger than every entry.
 *
 * Every waiter in a queue waits for its holders, however many entries are between them. A search
 * therefore reads only the front of each queue, once for all its waiters. A waiter for permits needs
 * only some of the holders to finish, so a cycle through a semaphore is not always a deadlock.
 */
export class WaitGraph {
  /** The depth of the search so far. Count. */
  steps = 0;
  readonly #context: ClientContext;
  readonly #fronts = new Map<string, Front>();
  /** The create revisions of the waits that were followed; NaN for a key that is gone. */
  readonly #ages = new Map<string, number>();
  /** The revision of the first read, which all later reads use; 0 before it. */
  #revision = 0;
  #youngest = 0;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Reads what is reachable from `waits` through others that were not created after `youngest`. */
  async read(waits: readonly string[], youngest: number): Promise<void> {
    this.#youngest = youngest;
    const mayContinue = () => this.steps < STEPS_MAX && this.#ages.size < WAITS_MAX;
    for (; waits.length > 0 && mayContinue(); this.steps += 1) {
      const keys = [...new Set(waits)].filter((key) => !this.#ages.has(key));
      await this.#readAgesAndFronts(keys);
      const followed = keys.filter((key) => this.#ages.get(key)! <= youngest);
      waits = [...new Set(followed.map((key) => this.#frontOf(key)))].flatMap((it) => it.waits);
    }
  }

  /** Reads the age of each wait, and the front of each of their queues that is not known yet. */
  async #readAgesAndFronts(keys: readonly string[]): Promise<void> {
    const names = [...new Set(keys.map(queueOf))].filter((name) => !this.#fronts.has(name));
    const found = await this.#readAll([
      ...keys.map((key) => [{ key }, { keysOnly: true }] as const),
      ...names.map((name) => frontRead(name, HOLDERS_MIN)),
    ]);
    for (const [at, key] of keys.entries()) {
      const age = key.endsWith("/") ? Infinity : found[at]!.items[0]?.createRevision;
      this.#ages.set(key, age ?? Number.NaN);
    }
    for (const [at, name] of names.entries()) await this.#setFront(name, found[keys.length + at]!);
  }

  /** The waiting entries of a cycle in which this one is the youngest, or null if there is none. */
  async cycleOf({ keys, createRevision }: Entry): Promise<readonly QueuedEntry[] | null> {
    // Entries that were created by one request have the same age.
    const isOlder = (age: number, key: string): boolean =>
      age < createRevision || (age === createRevision && key < keys[0]!);
    const isLast = ({ waits }: Front): boolean => waits.some((it) => keys.includes(it));
    const isCounted = (age: number, key: string) => isOlder(age, key) || keys.includes(key);
    const cycle = this.#searchStuck(keys, isOlder, isLast, () => this.#stuckFronts(isCounted, []));
    if (cycle === null) return null;
    const ahead = (key: string) => ({ maxCreateRevision: this.#ages.get(key)! });
    const queues = await this.#readAll(cycle.map((key) => [queuePrefix(queueOf(key)), ahead(key)]));
    const entries = cycle.map((key, at) => {
      const queue = queuedIn(queueOf(key), queues[at]!.items.filter(isEntry));
      return queue.find((entry) => entry.key === key && entry.isWaiting);
    });
    return entries.every((entry) => entry !== undefined) ? entries : null;
  }

  /**
   * The names of the queues that lead from one of `names` to a holder with one of these keys, or
   * null.
   */
  chainTo(names: readonly string[], keys: readonly string[]): readonly string[] | null {
    const isLast = ({ holders }: Front) => keys.some((key) => holders.has(key));
    const exists = (age: number): boolean => age > 0;
    const stuck = () => this.#stuckFronts(exists, keys);
    return this.#searchStuck(names.map(queuePrefix), exists, isLast, stuck)?.map(queueOf) ?? null;
  }

  /** Like `#search`, but a chain through a semaphore counts only if its other holders cannot help. */
  #searchStuck(
    waits: readonly string[],
    mayFollow: MayFollow,
    isLast: (front: Front) => boolean,
    findStuck: () => ReadonlySet<Front>,
  ): readonly string[] | null {
    const chain = this.#search(waits, mayFollow, isLast);
    if (chain === null || chain.every((key) => this.#frontOf(key).sparePermits === 0)) return chain;
    const stuck = findStuck();
    const isStuck = (key: string): boolean => stuck.has(this.#frontOf(key));
    const mayFollowStuck: MayFollow = (age, key) => mayFollow(age, key) && isStuck(key);
    return this.#search(waits.filter(isStuck), mayFollowStuck, isLast);
  }

  /**
   * The fronts whose first waiter is never granted, even if every holder finishes that can.
   * @param isCounted whether a wait is known to block its holder
   * @param blocked the keys of holders that never finish
   */
  #stuckFronts(isCounted: MayFollow, blocked: readonly string[]): ReadonlySet<Front> {
    // The farthest first, so that one pass clears a whole chain.
    const stuck = new Set([...this.#fronts.values()].reverse());
    const isStuck = (wait: string): boolean =>
      isCounted(this.#ages.get(wait) ?? Number.NaN, wait) && stuck.has(this.#frontOf(wait));
    const keptPermits = ({ holders }: Front): number =>
      [...holders]
        .filter(([key, { waits }]) => blocked.includes(key) || waits.some(isStuck))
        .reduce((sum, [, { permits }]) => sum + permits, 0);
    for (let size = -1; size !== stuck.size;) {
      size = stuck.size;
      for (const front of stuck) if (keptPermits(front) <= front.sparePermits) stuck.delete(front);
    }
    return stuck;
  }

  /** The shortest chain of waits from one of `waits` to a front for which `isLast` is true. */
  #search(
    waits: readonly string[],
    mayFollow: MayFollow,
    isLast: (front: Front) => boolean,
  ): readonly string[] | null {
    // A breadth-first search: the loop also visits the waits that it adds to the map.
    const cameFrom = new Map(waits.filter((key) => this.#ages.get(key)).map((key) => [key, ""]));
    for (const key of cameFrom.keys()) {
      const front = this.#frontOf(key);
      if (isLast(front)) return chainEndingAt(key, cameFrom);
      for (const next of front.waits) {
        const age = this.#ages.get(next) ?? Number.NaN;
        if (!cameFrom.has(next) && mayFollow(age, next)) cameFrom.set(next, key);
      }
    }
    return null;
  }

  /** What blocks a wait. */
  #frontOf(key: string): Front {
    const front = this.#fronts.get(queueOf(key)) ?? NO_FRONT;
    return front.holders.has(key) ? NO_FRONT : front;
  }

  /**
   * Reads further until it has all holders. Every entry behind the first waiter is a waiter too.
   */
  async #setFront(name: string, { items, more }: RangeResult): Promise<void> {
    const entries = queuedIn(name, items.filter(isEntry));
    const holders = entries.filter(({ isWaiting }) => !isWaiting);
    if (more && holders.length === entries.length && items.length < HOLDERS_MAX) {
      const [longer] = await this.#readAll([frontRead(name, 8 * items.length)]);
      return await this.#setFront(name, longer!);
    }
    const byKey = new Map(holders.map((entry) => [entry.key, this.#holderOf(name, entry)]));
    const waits = [...byKey.values()].flatMap((holder) => holder.waits);
    // A request that is still in its client's queue is taken to be like that of a holder.
    const next = (entries.find(({ isWaiting }) => isWaiting) ?? holders[0])?.claim;
    const sparePermits = next?.kind === "permits" ? next.of - next.permits : 0;
    const hasSpare = holders.every(({ claim }) => claim.kind === "permits");
    this.#fronts.set(name, { holders: byKey, waits, sparePermits: hasSpare ? sparePermits : 0 });
  }

  #holderOf(name: string, { key, kv, claim }: QueuedEntry): Holder {
    const { waitsWith, mayWaitFor } = entryFacts(kv) ?? {};
    // An entry of `order/42` also blocks those of `order`, and may itself be waiting in its own
    // queue.
    const nested = queueOf(key) === name ? [] : [key];
    const possible = this.#youngest === Infinity ? stringsIn(mayWaitFor).map(queuePrefix) : [];
    const all = [...nested, ...stringsIn(waitsWith), ...possible];
    const permits = claim.kind === "permits" ? claim.permits : Number.POSITIVE_INFINITY;
    return { permits, waits: all.filter((wait) => queueOf(wait) !== "") };
  }

  async #readAll(reads: readonly Read[]): Promise<readonly RangeResult[]> {
    const found: RangeResult[] = [];
    for (let from = 0; from < reads.length; from += OPS_MAX) {
      const at = this.#revision === 0 ? {} : { revision: this.#revision };
      const part = reads.slice(from, from + OPS_MAX);
      const ops = part.map(([target, options]) => op.getAll(target, { ...options, ...at }));
      const { revision, results } = await this.#context.readAll({}, ...ops);
      this.#revision ||= revision;
      found.push(...results);
    }
    return found;
  }
}

type Read = Readonly<Parameters<typeof op.getAll>>;

/** @param cameFrom for each wait, the one that led to it; empty for the first of a chain */
function chainEndingAt(last: string, cameFrom: ReadonlyMap<string, string>): readonly string[] {
  const chain: string[] = [];
  for (let key = last; key !== ""; key = cameFrom.get(key)!) chain.unshift(key);
  return chain;
}

const frontRead = (name: string, limit: number): Read => [
  queuePrefix(name),
  { limit, sort: { by: "create" } },
];

const stringsIn = (list: unknown): readonly string[] =>
  Array.isArray(list) ? list.filter((each) => typeof each === "string") : [];

const queueOf = (key: string): string => key.slice(0, Math.max(0, key.lastIndexOf("/")));
