/**
 * How redlock's locks are stored. As in Redis, a lock belongs to any process that knows its value, not to a connection: it is one key per
 * resource, on a lease that nobody renews. The keys have the layout of `client.locks`. The value is
 * their createRevision.
 */

import type { Timer } from "@conclave/base";
import type { Client } from "../../client.ts";
import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op } from "../../etcd/kv/op.ts";
import { PRIORITY } from "../../etcd/transport/transport.ts";
import type { Holder, Section } from "../../lifecycle/section.ts";
import { sectionsOfTask } from "../../lifecycle/work-context.ts";
import { ownDeadlines } from "../../ownership/acquisition/acquisition-limit.ts";
import { LocalQueues } from "../../ownership/waiting/local-queue.ts";
import {
  deleteKeys,
  extendKeys,
  type KeysWrite,
  putOnLease,
  putOnNewLease,
  revokeEventually,
  type Written,
} from "../../recipes/locks/timed-keys.ts";
import { mustCount } from "../../support/arguments/arguments.ts";
import { FOREVER } from "../../support/arguments/limits.ts";
import { JointSignal, onAbort } from "../../support/async/abort.ts";
import { beginHold } from "../../support/observe/diagnostics.ts";
import { originOf, wallNowMs } from "../../support/runtime/runtime.ts";
import { redlockNameOf, redlockQueueOf } from "./redlock-names.ts";

/** A lock has to fit into one transaction, and its waiter into one lock. Count. */
const RESOURCES_MAX = 32;

/** The longest lease that a server grants, about 285 years. Redis accepts longer durations. */
const LEASE_MS_MAX = 9e12;

const leaseMsOf = (durationMs: number): number =>
  Number.isFinite(durationMs) ? Math.min(durationMs, LEASE_MS_MAX) : durationMs;

/** The names under which resources are locked. @throws RangeError */
export function namesOf(resources: readonly string[]): string[] {
  const names = [...new Set(resources)].map(redlockNameOf);
  const isInRange = names.length >= 1 && names.length <= RESOURCES_MAX;
  mustCount(isInRange, "resources", `1 to ${RESOURCES_MAX} names`, names.length);
  return names;
}

/** A lock that this client acquired or extended. */
interface Tracked {
  readonly leaseId: bigint;
  readonly timer: Timer;
  readonly section: Section;
  readonly onEnd: (end: string) => void;
}

interface Guard extends Disposable {
  readonly section: Section;
  /** Call before the release, which deletes the keys too. */
  stopWatching(): void;
}

export class RedlockStore {
  readonly #context: ClientContext;
  readonly #tracked = new Map<number, Tracked>();
  /** The fences of the extensions in flight, and whether their lock has been released since. */
  readonly #extending = new Map<number, boolean>();

  constructor(context: ClientContext) {
    this.#context = context;
    onAbort(context.closed, () => {
      for (const fence of this.#tracked.keys()) this.#untrack(fence, "shutdown");
    });
  }

  /**
   * Creates the keys on `leaseId` if all resources are free and, unless `isFirst`, have no waiters.
   * @returns the fence, or null
   */
  create(names: string[], leaseId: bigint, isFirst: boolean): Promise<number | null> {
    return putOnLease(this.#context, creation(this.#context, names, leaseId, isFirst), leaseId, {});
  }

  /**
   * {@link create} on a new lease, for a lock that ends after `durationMs`.
   * @param onStart called whenever that time starts
   */
  async createFor(
    names: string[],
    durationMs: number,
    isFirst: boolean,
    onStart: () => void,
    isRepeated = false,
  ): Promise<number | null> {
    onStart();
    const endMs = this.#context.runtime.clock.nowMs() + durationMs;
    const writeFor = (leaseId: bigint) => creation(this.#context, names, leaseId, isFirst);
    const written = await putOnNewLease(this.#context, writeFor, leaseMsOf(durationMs), PRIORITY);
    if (written !== null && !isRepeated && this.#mayHaveExpired(written)) {
      await this.#context.leases.revoke(written.leaseId).catch(() => {});
      return await this.createFor(names, durationMs, isFirst, onStart, true);
    }
    if (written !== null) this.#track(names, written.revision, written.leaseId, endMs);
    return written?.revision ?? null;
  }

  /** A blocked process can read a response when another one already has the lock. */
  #mayHaveExpired({ validUntilMs }: Written): boolean {
    return this.#context.runtime.clock.nowMs() >= validUntilMs;
  }

  /** The section of a lock from {@link createFor}, unless it has ended. */
  sectionOf(fence: number): Section | undefined {
    return this.#tracked.get(fence)?.section;
  }

  /**
   * Waits behind earlier waiters, then calls `attempt` whenever all resources are free, until it
   * returns a result. A waiter that is first when its retries end makes a last attempt.
   * @param signal aborts when the retries end, or for a shutdown
   */
  async waitInOrder<Result>(
    client: Client,
    names: string[],
    { signal, isExhausted }: { readonly signal: AbortSignal; isExhausted(): boolean },
    attempt: () => Promise<Result | null>,
  ): Promise<Result> {
    ownDeadlines.set(signal, { hasPassed: isExhausted, conditions: names.map(isFree) });
    const first = await client.locks.acquireInternal(names.map(redlockQueueOf), {
      signal,
      timeout: FOREVER,
    });
    // Only a waiter that has found the resources free is granted after its retries have ended.
    let isKnownFree = isExhausted();
    let result: Result | null = null;
    try {
      first.section.isEndless = false; // It ends with the wait.
      using ending = new JointSignal(signal, first.lost);
      while (result === null) {
        for (const name of isKnownFree ? [] : names)
          await this.#untilFree(client, name, ending.signal);
        isKnownFree = false;
        result = await attempt();
      }
      return result;
    } finally {
      const released = first.release();
      // A section that is already late does not wait for this.
      if (result === null || !signal.aborted) await released;
    }
  }

  /** Until it is disposed of, counts a lock on a session as held, and calls `onDeleted` if one of its keys is deleted. */
  guard(
    client: Client,
    names: string[],
    fence: number,
    onDeleted: () => void,
    askToStop: Holder["askToStop"],
  ): Guard {
    const stop = new AbortController();
    const { section, onEnd } = this.#enter(names, fence, askToStop);
    let end = "released";
    const watch = async (name: string): Promise<void> => {
      const options = { from: fence + 1, only: "delete", signal: stop.signal } as const;
      for await (const _ of client.watch({ prefix: `${name}/` }, options)) {
        if ((await this.#find([name], fence)).length > 0 || stop.signal.aborted) continue;
        end = "deleted";
        onDeleted();
      }
    };
    for (const name of names) watch(name).catch(() => {}); // The release checks the keys again.
    return { section, stopWatching: () => stop.abort(), [Symbol.dispose]: () => onEnd(end) };
  }

  /**
   * Reattaches a lock to a lease that ends after `durationMs`.
   * @returns false if the lock has ended
   */
  async extend(names: string[], fence: number, durationMs: number): Promise<boolean> {
    // One at a time: each revokes the previous lease, and with reordered responses that would be the lock's current one.
    const queue = this.#context.singleton(LocalQueues).of(`conclave.redlock/${fence}`);
    const ticket = await queue.enter(this.#context.closed);
    this.#extending.set(fence, false);
    try {
      const endMs = this.#context.runtime.clock.nowMs() + durationMs;
      const findAll = async () => {
        const pairs = await this.#find(names, fence);
        return pairs.length === names.length ? pairs : [];
      };
      const written = await extendKeys(this.#context, findAll, leaseMsOf(durationMs), {});
      if (written === null) return false;
      if (this.#extending.get(fence)) this.#revoke(written.leaseId);
      else this.#track(names, fence, written.leaseId, endMs);
      return !this.#mayHaveExpired(written);
    } finally {
      this.#extending.delete(fence);
      ticket.end();
    }
  }

  /** @returns false if the lock had ended */
  async release(names: string[], fence: number): Promise<boolean> {
    try {
      const pairs = await this.#find(names, fence);
      if (pairs.length > 0) await deleteKeys(this.#context, pairs, PRIORITY);
      if (this.#extending.has(fence)) this.#extending.set(fence, true);
      return pairs.length === names.length;
    } finally {
      this.#revoke(this.#untrack(fence, "released"));
    }
  }

  async #untilFree(client: Client, name: string, signal: AbortSignal): Promise<void> {
    const target = { prefix: `${name}/` };
    const read = op.getAll(target, { countOnly: true });
    const { results, revision } = await this.#context.readAll({ signal }, read);
    if (results[0].count === 0) return;
    await using deletions = client.watch(target, { from: revision + 1, only: "delete", signal });
    await deletions.next();
    signal.throwIfAborted();
  }

  async #find(names: string[], fence: number): Promise<KeyValue[]> {
    if (!Number.isSafeInteger(fence) || fence < 1) return [];
    const filter = { minCreateRevision: fence, maxCreateRevision: fence };
    const reads = names.map((name) => op.getAll({ prefix: `${name}/` }, filter));
    return (await this.#context.readAll(PRIORITY, ...reads)).results.flatMap(({ items }) => items);
  }

  /** Leases count whole seconds, so a timer ends the lock on time. The lease ends it if this process is blocked or gone. */
  #track(names: string[], fence: number, leaseId: bigint, endMs: number): void {
    const { clock } = this.#context.runtime;
    const expire = () => this.#revoke(this.#untrack(fence, "max-hold"));
    const timer = clock.setTimer(Math.max(0, endMs - clock.nowMs()), expire, true);
    const known = this.#tracked.get(fence);
    known?.timer.cancel();
    this.#revoke(known?.leaseId);
    const { section, onEnd } = known ?? this.#enter(names, fence);
    this.#tracked.set(fence, { leaseId, timer, section, onEnd });
  }

  /** Makes `close({ grace })` wait for a lock, and reports it to observers. `onEnd` ends both. */
  #enter(
    names: string[],
    fence: number,
    askToStop?: Holder["askToStop"],
  ): Pick<Tracked, "section" | "onEnd"> {
    const describe = () => `the lock "${names.join(", ")}"`;
    const { lifecycle } = this.#context;
    const section = lifecycle.openHolder(
      { describe, askToStop, isEndless: false },
      sectionsOfTask(lifecycle),
    );
    const observed = beginHold("lock", names, fence);
    const onEnd = (end: string): void => {
      section.end();
      observed?.(end);
    };
    return { section, onEnd };
  }

  /** @returns the lease of the lock, if it was tracked */
  #untrack(fence: number, end: string): bigint | undefined {
    const tracked = this.#tracked.get(fence);
    this.#tracked.delete(fence);
    tracked?.timer.cancel();
    tracked?.onEnd(end);
    return tracked?.leaseId;
  }

  /** A lock that another process has extended is on another lease, and is not affected. */
  #revoke(leaseId: bigint | undefined): void {
    if (leaseId !== undefined) void revokeEventually(this.#context, leaseId);
  }
}

const isFree = (name: string): Comparison => compare({ prefix: `${name}/` }).absent();

function creation(
  { runtime }: ClientContext,
  names: string[],
  leaseId: bigint,
  isFirst: boolean,
): KeysWrite {
  const empty = isFirst ? names : [...names, ...names.map(redlockQueueOf)];
  const text = JSON.stringify({ ...originOf(runtime), since: new Date(wallNowMs(runtime)) });
  return {
    conditions: empty.map(isFree),
    pairs: names.map((name) => ({ keyText: `${name}/${leaseId.toString(16)}`, text })),
  };
}
