/**
 * Writes the waits of a client's tasks into the entries that those tasks hold. They lead a search
 * for a deadlock from queue to queue, in any process: see `wait-graph.ts`.
 */
import type { ClientContext } from "../../etcd/context.ts";
import { compare } from "../../etcd/kv/compare.ts";
import { op } from "../../etcd/kv/op.ts";
import { entryFacts } from "../../ownership/acquisition/queued-entries.ts";
import type { Hold } from "../../ownership/holds/hold.ts";
import type { EntryId } from "../../ownership/mutex/entry.ts";
import type { Entry } from "../../ownership/mutex/mutex.ts";

/** The most waits of one kind that are announced in one entry. */
const ANNOUNCED_MAX = 64;

/** A wait that is known to block the holder of `held`. */
export interface CertainWait {
  readonly kind: "certain";
  readonly held: readonly Hold[];
  readonly entry: Entry;
}

/** A request inside the bodies of `held`, which may or may not await it. */
export interface PossibleWait {
  readonly kind: "possible";
  readonly held: readonly Hold[];
  readonly names: readonly string[];
}

type AnnouncedWait = CertainWait | PossibleWait;

/** What one held entry should show. */
interface Announcement extends EntryId {
  /** The keys of waiting entries. */
  readonly certain: Set<string>;
  /** The names of locks. */
  readonly possible: Set<string>;
}

/** An entry that shows, or may show, an announcement. */
interface Announced {
  readonly createRevision: number;
  /** What it shows; null until that is known to be stored. */
  json: string | null;
}

export class Announcements {
  readonly #context: ClientContext;
  readonly #announced = new Map<string, Announced>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Whether no entry can show an announcement that would have to be removed. */
  get isEmpty(): boolean {
    return this.#announced.size === 0;
  }

  /** Makes the held entries show these waits, and no others. @returns the writes */
  update(waits: readonly AnnouncedWait[]): readonly Promise<void>[] {
    const byKey = new Map<string, Announcement>();
    for (const wait of waits) {
      // The announcement outlives the wait, so no other task may reuse the key that it names.
      if (wait.kind === "certain") wait.entry.preventKeyReuse();
      for (const id of entriesBlockedBy(wait)) addWait(announcementFor(byKey, id), wait);
    }
    // An entry whose waits have all ended gets an empty announcement, which removes the old one.
    for (const [key, { createRevision }] of this.#announced) {
      announcementFor(byKey, { key, createRevision });
    }
    return [...byKey.values()].map((announcement) => this.#store(announcement));
  }

  async #store({ key, createRevision, certain, possible }: Announcement): Promise<void> {
    const fields = { waitsWith: listOf(certain), mayWaitFor: listOf(possible) };
    const json = JSON.stringify([createRevision, fields]);
    if (this.#announced.get(key)?.json === json) return;
    // A write is recorded before it is sent, because one with an unknown outcome has to be removed
    // too. A removal is tried only once.
    const announced: Announced = { createRevision, json: null };
    if (certain.size + possible.size > 0) this.#announced.set(key, announced);
    else this.#announced.delete(key);
    if (await this.#mergeInto({ key, createRevision }, fields)) announced.json = json;
  }

  /**
   * Sets fields in the value of an entry, unless the entry is gone or its value is not this SDK's.
   * @returns false if the entry changed meanwhile, so that the write has to be repeated
   */
  async #mergeInto({ key, createRevision }: EntryId, fields: object): Promise<boolean> {
    const found = await this.#context.kv.get(key);
    if (found?.createRevision !== createRevision) return true;
    const facts = entryFacts(found);
    if (facts === null) return true;
    const put = op.put(key, JSON.stringify({ ...facts, ...fields }), { leaseId: found.leaseId });
    const isUnchanged = compare({ key }).modRevision.eq(found.modRevision);
    const txn = this.#context.txn().if(isUnchanged).then(put);
    // Not `commit`: in a burst, the release of the entry would wait for it as for a guarded write.
    return (await txn.commitAs("once", {})).succeeded;
  }
}

/** The entries that will not be released until the wait has ended. */
function entriesBlockedBy(wait: AnnouncedWait): readonly EntryId[] {
  // The value of a term belongs to the user, so nothing is announced in it.
  const locks = wait.held.filter(({ isOver, isTerm }) => !isOver && !isTerm);
  const held = locks.flatMap(({ keys, fence }) => idsOf(keys, fence.revision));
  if (wait.kind === "possible" || wait.entry.keys.length === 1) return held;
  // An entry for several names may be first in one queue while it waits in the next.
  return [...held, ...idsOf(wait.entry.keys, wait.entry.createRevision)];
}

function idsOf(keys: readonly string[], createRevision: number): readonly EntryId[] {
  return keys.map((key) => ({ key, createRevision }));
}

function announcementFor(byKey: Map<string, Announcement>, id: EntryId): Announcement {
  const announcement = byKey.getOrInsertComputed(id.key, () => ({
    ...id,
    certain: new Set(),
    possible: new Set(),
  }));
  return announcement;
}

function addWait(announcement: Announcement, wait: AnnouncedWait): void {
  const announced = announcement[wait.kind];
  if (announced.size >= ANNOUNCED_MAX) return;
  for (const each of wait.kind === "certain" ? wait.entry.keys : wait.names) announced.add(each);
}

/** An empty list is left out of the JSON. */
function listOf(all: ReadonlySet<string>): readonly string[] | undefined {
  return all.size > 0 ? [...all] : undefined;
}
