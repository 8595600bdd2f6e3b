import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op, type RangeResult } from "../kv/op.ts";
import type { StoredEntry } from "../ownership/entry.ts";
import { isEntry, queuePrefix } from "../ownership/order.ts";
import { entryFacts, type StandingEntry, standingIn } from "./query.ts";

/** Tasks in the longest cycle that is detected. Count. Each task of another client costs a round trip. */
const CYCLE_MAX = 1_000;
/** Waits that one search follows. Count. */
const WAITS_MAX = 10_000;
/** The initial and the maximum number of entries read from a queue to find its holders. */
const HOLDERS_MIN = 8;
const HOLDERS_MAX = 4_096;
/** Operations in one request: half of etcd's default `--max-txn-ops`. */
const OPS_MAX = 64;

/** The fields of a waiting entry that a search needs. */
export type WaitingEntry = Pick<StoredEntry, "keys" | "createRevision">;

interface At {
  readonly revision?: number;
}

type Read = (at: At) => Op<RangeResult>;

/** The front of a queue. */
interface Front {
  /** The keys of the holders. */
  readonly holders: ReadonlySet<string>;
  /** The keys of the waiting entries of the holders' tasks. */
  readonly waitsWith: readonly string[];
}

/**
 * The part of the wait-for graph that is reachable from some waiting entries, read at one revision.
 *
 * Every waiter in a queue waits for its holders, however many entries are between them. A search therefore reads only the front of each
 * queue, once for all its waiters.
 */
export class WaitGraph {
  /** The depth of the search so far. Count. */
  steps = 1;
  readonly #context: ClientContext;
  readonly #fronts = new Map<string, Front>();
  /** The create revisions of waiting entries, by key. */
  readonly #ages = new Map<string, number>();
  /** The revision of the first read. All later reads use it. */
  #revision: number | undefined;

  private constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Reads the graph, starting at `entries`. Younger entries are skipped: none of `entries` could be the victim of a cycle through them. */
  static async read(context: ClientContext, entries: readonly WaitingEntry[]): Promise<WaitGraph> {
    const graph = new WaitGraph(context);
    for (const { keys, createRevision } of entries) {
      for (const key of keys) graph.#ages.set(key, createRevision);
    }
    const youngest = Math.max(...entries.map(({ createRevision }) => createRevision));
    let keys: readonly string[] = [...graph.#ages.keys()];
    await graph.#follow(keys, youngest);
    const mayContinue = () => graph.steps < CYCLE_MAX && graph.#ages.size < WAITS_MAX;
    for (; keys.length > 0 && mayContinue(); graph.steps += 1) {
      const next = new Set(keys.flatMap((key) => graph.#next(key)));
      keys = await graph.#follow([...next], youngest);
    }
    return graph;
  }

  /** The keys of a cycle in which this entry is the youngest, or null if there is none. */
  cycleOf({ keys, createRevision }: WaitingEntry): readonly string[] | null {
    const cameFrom = new Map<string, string | null>(keys.map((key) => [key, null]));
    let reached: readonly string[] = keys;
    for (let length = 0; reached.length > 0 && length < CYCLE_MAX; length += 1) {
      const further: string[] = [];
      for (const key of reached) {
        for (const next of this.#next(key)) {
          if (keys.includes(next)) return pathTo(key, cameFrom);
          const age = this.#ages.get(next);
          if (age === undefined || age > createRevision || cameFrom.has(next)) continue;
          // Entries that were created by one request have the same age.
          if (age === createRevision && next > keys[0]!) continue;
          cameFrom.set(next, key);
          further.push(next);
        }
      }
      reached = further;
    }
    return null;
  }

  /** The waiting entries with these keys; null if any of them is not waiting. */
  async entriesOf(keys: readonly string[]): Promise<readonly StandingEntry[] | null> {
    const queues = await this.#readAll(
      keys.map((key) => (at) => {
        const maxCreateRevision = this.#ages.get(key)!;
        return op.getAll({ prefix: queuePrefix(queueOf(key)) }, { ...at, maxCreateRevision });
      }),
    );
    const entries = keys.map((key, at) => {
      const queue = standingIn(queueOf(key), queues[at]!.items.filter(isEntry));
      return queue.find((entry) => entry.key === key && entry.isWaiting);
    });
    return entries.every((entry) => entry !== undefined) ? entries : null;
  }

  /** The waiting entries of the tasks that block the entry with this key. */
  #next(key: string): readonly string[] {
    const front = this.#fronts.get(queueOf(key));
    return front === undefined || front.holders.has(key) ? [] : front.waitsWith;
  }

  /**
   * Reads the create revisions of the entries with these keys, and the fronts of their queues.
   * @returns the keys of those that exist, were not visited before, and are not younger than `youngest`
   */
  async #follow(keys: readonly string[], youngest: number): Promise<readonly string[]> {
    const unvisited = keys.filter((key) => !this.#ages.has(key));
    let unread = [...new Set(keys.map(queueOf))].filter((name) => !this.#fronts.has(name));
    const found = await this.#readAll([
      ...unvisited.map((key) => (at: At) => op.getAll({ key }, { ...at, keysOnly: true })),
      ...unread.map((name) => frontReader(name, HOLDERS_MIN)),
    ]);
    let fronts = found.slice(unvisited.length);
    for (let limit = HOLDERS_MIN * 8; ; limit *= 8) {
      unread = unread.filter((name, at) => !this.#setFront(name, fronts[at]!));
      if (unread.length === 0 || limit > HOLDERS_MAX) break;
      fronts = [...(await this.#readAll(unread.map((name) => frontReader(name, limit))))];
    }
    return unvisited.filter((key, at) => {
      const [entry] = found[at]!.items;
      if (entry === undefined || entry.createRevision > youngest) return false;
      this.#ages.set(key, entry.createRevision);
      return true;
    });
  }

  /** @returns whether the read included all holders. Every entry behind the first waiter is a waiter too */
  #setFront(name: string, { items, more }: RangeResult): boolean {
    const entries = standingIn(name, items.filter(isEntry));
    this.#fronts.set(name, frontOf(name, entries));
    return !more || entries.some(({ isWaiting }) => isWaiting);
  }

  /** Performs the reads at the revision of the first read. */
  async #readAll(reads: readonly Read[]): Promise<readonly RangeResult[]> {
    const found: RangeResult[] = [];
    for (let from = 0; from < reads.length; from += OPS_MAX) {
      const at = this.#revision === undefined ? {} : { revision: this.#revision };
      const { revision, results } = await this.#context
        .txn()
        .then(...reads.slice(from, from + OPS_MAX).map((read) => read(at)))
        .commit();
      this.#revision ??= revision;
      for (const result of results) found.push(result);
    }
    return found;
  }
}

function frontReader(name: string, limit: number): Read {
  return (at) => op.getAll({ prefix: queuePrefix(name) }, { ...at, limit, sort: { by: "create" } });
}

function frontOf(name: string, queue: readonly StandingEntry[]): Front {
  const holders = queue.filter(({ isWaiting }) => !isWaiting);
  const waitsWith = holders.flatMap(({ key, kv }) => {
    // An entry of `order/42` also blocks those of `order`, and may itself be waiting in its own queue.
    return queueOf(key) === name ? announced(kv) : [key, ...announced(kv)];
  });
  return { holders: new Set(holders.map(({ key }) => key)), waitsWith };
}

/** The waiting entries that the task of a held entry has announced. */
function announced(kv: KeyValue): readonly string[] {
  const waitsWith = entryFacts(kv)?.waitsWith;
  if (!Array.isArray(waitsWith)) return [];
  return waitsWith.filter((key): key is string => typeof key === "string" && queueOf(key) !== "");
}

function queueOf(key: string): string {
  return key.slice(0, Math.max(0, key.lastIndexOf("/")));
}

function pathTo(key: string, cameFrom: ReadonlyMap<string, string | null>): readonly string[] {
  const path: string[] = [];
  for (let at: string | null = key; at !== null; at = cameFrom.get(at)!) path.unshift(at);
  return path;
}
