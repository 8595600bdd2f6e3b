/**
 * The Web Locks requests of one client. In a browser, a request has its place in the queue as soon
 * as it is made. Here it may still be on its way to the server, or wait behind another task of its
 * client, so queries and steals take that into account.
 */

import type { Client } from "../../client.ts";
import type { Lock } from "../../recipes/locks/locks.ts";
import type { LockQuery, QueuedLock } from "../../recipes/locks/query.ts";
import { orAborted, pause } from "../../support/async/abort.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { maybeContextOf } from "../adapters/same-release.ts";

/** How often a query reads again for requests that are about to be granted, and the longest delay between its reads. */
const REREADS_MAX = 20;
const REREAD_AFTER_MS = 50;

/** The validated options of a request. */
export interface RequestSettings {
  readonly mode: "exclusive" | "shared";
  readonly ifAvailable: boolean;
  readonly steal: boolean;
  readonly signal: AbortSignal | undefined;
}

class OwnRequest {
  /** The name of the lock, with its prefix. */
  readonly name: string;
  readonly settings: RequestSettings;
  /** Resolves when the request is granted or over. */
  readonly decided = Promise.withResolvers<void>();
  /** Null until it is granted. */
  fence: number | null = null;
  isOver = false;

  constructor(name: string, settings: RequestSettings) {
    this.name = name;
    this.settings = settings;
  }
}

interface Snapshot extends LockQuery {
  /** The waiting requests that the server does not list, in order. */
  readonly unlisted: readonly OwnRequest[];
}

export class OwnRequests {
  readonly #client: Client;
  /** By name, in order. */
  readonly #requests = new Map<string, Set<OwnRequest>>();
  /** For a name that is being stolen: resolves when the next request may be sent. */
  readonly #gates = new Map<string, Promise<unknown>>();

  constructor(client: Client) {
    this.#client = client;
  }

  /** Acquires a lock, and lists the request until `use` has settled. `use` gets null if the lock is not available. */
  async run<Result>(
    name: string,
    settings: RequestSettings,
    use: (lock: Lock | null) => Result | Promise<Result>,
  ): Promise<Result> {
    const request = new OwnRequest(name, settings);
    const requests = this.#requests.getOrInsertComputed(name, () => new Set());
    requests.add(request);
    const end = (): void => {
      request.isOver = true;
      request.decided.resolve();
      if (requests.delete(request) && requests.size === 0) this.#requests.delete(name);
    };
    try {
      const lock = await this.#takeInOrder(request);
      if (lock === null) end();
      else request.fence = lock.fence.revision;
      request.decided.resolve();
      return await use(lock);
    } finally {
      end();
    }
  }

  /** The locks below `prefix`, including every request that was made before this call. */
  query(prefix: string): Promise<Snapshot> {
    const queues = [...this.#requests].filter(([name]) => name.startsWith(prefix));
    return this.#snapshotWith(
      queues.flatMap(([, requests]) => [...requests]),
      prefix,
    );
  }

  /**
   * A steal passes the local queue, which keeps the other requests in order. So it waits for the
   * earlier requests that it has to preempt, and later requests wait for it.
   */
  async #takeInOrder(request: OwnRequest): Promise<Lock | null> {
    const { name, settings } = request;
    const gate = this.#gates.get(name);
    if (gate === undefined && !settings.steal) return await this.#take(request);
    if (settings.ifAvailable) return null;
    const earlier = settings.steal ? [...this.#requests.get(name)!].slice(0, -1) : [];
    const next = Promise.resolve(gate).then(() =>
      settings.steal ? request.decided.promise : null,
    );
    this.#gates.set(name, next);
    void next.then(() => this.#gates.get(name) === next && this.#gates.delete(name));
    // Both ways take the same number of microtasks, or one request would overtake another.
    if (gate !== undefined) {
      await (settings.signal ? orAborted(gate, settings.signal) : gate.then(() => {}));
    }
    if (earlier.some(({ fence, isOver }) => fence === null && !isOver)) {
      await this.#snapshotWith(earlier, `${name}/`).catch(() => {}); // The steal outlasts an outage.
    }
    return await this.#take(request);
  }

  async #take({ name, settings }: OwnRequest): Promise<Lock | null> {
    const { mode, ifAvailable, steal, signal } = settings;
    for (;;) {
      try {
        if (ifAvailable) return await this.#client.locks.try(name, { mode });
        return await this.#client.locks.acquire(name, { mode, steal, signal });
      } catch (error) {
        if (signal?.aborted) throw signal.reason;
        // Stealing a lock also removes its waiters, but a Web Locks request keeps waiting until it is granted.
        if (!hasCode(error, "LOCK_LOST")) throw error;
      }
    }
  }

  /** Reads until each of `requests` is held, over, or has to wait. */
  async #snapshotWith(requests: readonly OwnRequest[], prefix: string): Promise<Snapshot> {
    const client = this.#client;
    const context = maybeContextOf(client);
    for (let rereads = 0; ; rereads += 1) {
      const current = requests.filter(({ isOver }) => !isOver);
      const listed = await client.locks.query(prefix);
      if (current.length === 0 || context === null) return { ...listed, unlisted: [] };
      const { unlisted, undecided } = compared(current, listed, client.session.leaseId);
      if (undecided.length === 0 || listed.isTruncated || rereads === REREADS_MAX) {
        return { ...listed, unlisted };
      }
      const waited = new AbortController();
      await Promise.race([
        Promise.all(undecided.map(({ decided }) => decided.promise)),
        pause(context.runtime.clock, REREAD_AFTER_MS, waited.signal),
      ]);
      waited.abort();
    }
  }
}

/** What the server lists for one name. */
interface Queue {
  isEmpty: boolean;
  hasExclusive: boolean;
  /** The entries of this client that no request has been matched with, in order. */
  readonly own: QueuedLock[];
}

/** The requests that `listed` lacks, and those that it should show as held but does not. */
function compared(
  requests: readonly OwnRequest[],
  listed: LockQuery,
  leaseId: bigint | null,
): { unlisted: OwnRequest[]; undecided: OwnRequest[] } {
  const queues = new Map<string, Queue>();
  for (const { name } of requests)
    queues.set(name, { isEmpty: true, hasExclusive: false, own: [] });
  const granted = new Set(requests.map(({ fence }) => fence));
  const append = (queue: Queue, mode: string): void => {
    queue.isEmpty = false;
    queue.hasExclusive ||= mode !== "shared";
  };
  for (const entry of [...listed.held, ...listed.pending]) {
    const queue = queues.get(entry.name);
    if (queue === undefined) continue;
    append(queue, entry.mode);
    if (entry.leaseId === leaseId && !granted.has(entry.fence.revision)) queue.own.push(entry);
  }
  const [unlisted, undecided]: [OwnRequest[], OwnRequest[]] = [[], []];
  for (const request of requests) {
    const { name, fence, isOver, settings } = request;
    // A fence is the revision of the request's entry, so that entry is listed, or gone.
    if (fence !== null && fence <= listed.revision) continue;
    const queue = queues.get(name)!;
    const at = fence === null ? queue.own.findIndex(({ mode }) => mode === settings.mode) : -1;
    const isListed = at !== -1 && queue.own.splice(at, 1).length === 1;
    if (isOver && fence === null) continue;
    const isBlocked = settings.mode === "shared" ? queue.hasExclusive : !queue.isEmpty;
    if (settings.steal || (!isListed && !isBlocked)) undecided.push(request);
    if (isListed || settings.ifAvailable) continue;
    unlisted.push(request);
    append(queue, settings.mode);
  }
  return { unlisted, undecided };
}
