import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op, type RangeResult } from "../kv/op.ts";
import type { QueueEntry } from "../ownership/entry.ts";
import { isEntry, queuePrefix } from "../ownership/order.ts";
import { entryFacts, type StandingEntry, standingIn } from "./query.ts";

/** Tasks of the longest circle that is found. Count. Each takes a round trip of its own, if it is of another client. */
const CIRCLE_MAX = 1_000;
/** Waits that are followed in one search. Count. */
const WAITS_MAX = 10_000;
/** Entries that are read of a queue to find out who holds its name: at first, and at most. Count. */
const HOLDERS_MIN = 8;
const HOLDERS_MAX = 4_096;
/** Operations of one request. Count; half of etcd's default of `--max-txn-ops`. */
const OPS_MAX = 64;

/** What a search needs to know of an entry that waits. */
export type WaitingEntry = Pick<QueueEntry, "keys" | "createRevision">;

interface At {
  readonly revision?: number;
}

type Read = (at: At) => Op<RangeResult>;

/** The front of a queue. */
interface Front {
  /** Keys of those who hold the name. */
  readonly holders: ReadonlySet<string>;
  /** Keys of the entries that the tasks of these holders wait with. */
  readonly waitsWith: readonly string[];
}

/**
 * Who waits for whom, as far as it can be followed from some waiting entries, all at one revision.
 *
 * Whoever waits in a queue waits for those who hold its name, however many stand between them. So a search reads the front of a
 * queue, once for everybody in it.
 */
export class WaitGraph {
  /** Waits that were followed one after the other. Count. */
  steps = 1;
  readonly #context: ClientContext;
  readonly #fronts = new Map<string, Front>();
  /** Create revisions of entries that wait, by key. */
  readonly #ages = new Map<string, number>();
  /** Of the first read, and so of all others. */
  #revision: number | undefined;

  private constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Follows the queues from `entries` on. What is younger than all of them makes none of them the youngest of a circle. */
  static async read(context: ClientContext, entries: readonly WaitingEntry[]): Promise<WaitGraph> {
    const graph = new WaitGraph(context);
    for (const { keys, createRevision } of entries) {
      for (const key of keys) graph.#ages.set(key, createRevision);
    }
    const youngest = Math.max(...entries.map(({ createRevision }) => createRevision));
    let keys: readonly string[] = [...graph.#ages.keys()];
    await graph.#follow(keys, youngest);
    const mayGoOn = () => graph.steps < CIRCLE_MAX && graph.#ages.size < WAITS_MAX;
    for (; keys.length > 0 && mayGoOn(); graph.steps += 1) {
      const next = new Set(keys.flatMap((key) => graph.#next(key)));
      keys = await graph.#follow([...next], youngest);
    }
    return graph;
  }

  /** Keys of the entries in a circle through this one that is the youngest of it, or null. */
  circleOf({ keys, createRevision }: WaitingEntry): readonly string[] | null {
    const cameFrom = new Map<string, string | null>(keys.map((key) => [key, null]));
    let reached: readonly string[] = keys;
    for (let length = 0; reached.length > 0 && length < CIRCLE_MAX; length += 1) {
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

  /** The waiting entries with these keys; null if one of them does not wait. */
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

  /** The entries that those wait with who keep out the entry with this key. */
  #next(key: string): readonly string[] {
    const front = this.#fronts.get(queueOf(key));
    return front === undefined || front.holders.has(key) ? [] : front.waitsWith;
  }

  /**
   * Reads how old the entries with these keys are, and the fronts of their queues.
   * @returns those that exist, were not met before, and are older than `youngest`
   */
  async #follow(keys: readonly string[], youngest: number): Promise<readonly string[]> {
    const unmet = keys.filter((key) => !this.#ages.has(key));
    let unread = [...new Set(keys.map(queueOf))].filter((name) => !this.#fronts.has(name));
    const found = await this.#readAll([
      ...unmet.map((key) => (at: At) => op.getAll({ key }, { ...at, keysOnly: true })),
      ...unread.map((name) => frontReader(name, HOLDERS_MIN)),
    ]);
    let fronts = found.slice(unmet.length);
    for (let limit = HOLDERS_MIN * 8; ; limit *= 8) {
      unread = unread.filter((name, at) => !this.#setFront(name, fronts[at]!));
      if (unread.length === 0 || limit > HOLDERS_MAX) break;
      fronts = [...(await this.#readAll(unread.map((name) => frontReader(name, limit))))];
    }
    return unmet.filter((key, at) => {
      const [entry] = found[at]!.items;
      if (entry === undefined || entry.createRevision > youngest) return false;
      this.#ages.set(key, entry.createRevision);
      return true;
    });
  }

  /** @returns whether all who hold the name are among those that were read: behind the first who waits everybody does */
  #setFront(name: string, { items, more }: RangeResult): boolean {
    const entries = standingIn(name, items.filter(isEntry));
    this.#fronts.set(name, frontOf(name, entries));
    return !more || entries.some(({ isWaiting }) => isWaiting);
  }

  /** Reads all at the revision of the first read. */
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
    // An entry of `order/42` stands before those of `order` too, and may itself wait in its own queue.
    return queueOf(key) === name ? announced(kv) : [key, ...announced(kv)];
  });
  return { holders: new Set(holders.map(({ key }) => key)), waitsWith };
}

/** What the task that made an entry says it waits with. */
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
