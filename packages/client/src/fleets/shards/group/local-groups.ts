import { orAborted } from "../../../support/async/abort.ts";

interface LocalWorker {
  owns(id: string): boolean;
}

/** What one client knows about all the groups in which it works. */
export class LocalGroups {
  /** For each group, the list that this client has stored with `setIds`, unless it has changed the ids since. */
  readonly lists: Map<string, readonly string[]> = new Map();
  /** The workers that are registered, with the names of their groups. */
  readonly #joined = new Map<LocalWorker, string>();
  #next = Promise.withResolvers<void>();
  /** For each small group that this client plans, the session of the worker of each shard. */
  readonly #planned = new Map<string, readonly bigint[]>();

  /** Records a registered worker until the result is disposed of. */
  join(group: string, worker: LocalWorker): Disposable {
    this.#joined.set(worker, group);
    this.#next.resolve();
    this.#next = Promise.withResolvers();
    return { [Symbol.dispose]: () => void this.#joined.delete(worker) };
  }

  /** @throws the signal's reason */
  async untilJoined(group: string, signal: AbortSignal): Promise<void> {
    while (![...this.#joined.values()].includes(group)) await orAborted(this.#next.promise, signal);
  }

  owns(group: string, id: string): boolean {
    for (const [worker, name] of this.#joined) if (name === group && worker.owns(id)) return true;
    return false;
  }

  /** @param leaseIds one for each shard; none if the group is not small, or no longer planned here */
  setPlanned(group: string, leaseIds: readonly bigint[]): void {
    if (leaseIds.length === 0) this.#planned.delete(group);
    else this.#planned.set(group, leaseIds);
  }

  /** The number of shards that each session has in the other small groups. */
  plannedBesides(group: string): Map<bigint, number> {
    const counts = new Map<bigint, number>();
    for (const [name, leaseIds] of this.#planned) {
      if (name !== group) for (const id of leaseIds) counts.set(id, (counts.get(id) ?? 0) + 1);
    }
    return counts;
  }
}
