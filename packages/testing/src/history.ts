import type { Claim } from "@conclave/wire";
import { Trace } from "./cluster/clock.ts";

/** A held lock or leadership term, as seen by its client. Times are in virtual milliseconds. */
export interface HoldRecord {
  /** The name of the client: "client 1", "client 2" and so on, in order of creation. */
  readonly client: string;
  /** The names of the locks or the election. */
  readonly names: readonly string[];
  /** The revision of the hold's fence. */
  readonly fence: number;
  /** The time at which the hold was granted. */
  readonly fromMs: number;
  /** When the hold's signal aborted or a timed lock ended, or `Infinity` while it is held. */
  toMs: number;
  /** `"released"`, the reason why the hold was lost, or `null` while it is held. */
  end: string | null;
  /** Set for a timed lock, which is held even while its client is suspended. @internal */
  readonly isTimed?: true;
  /** Absent if the client has none. @internal */
  readonly namespace?: string;
  /** Absent for an exclusive hold. @internal */
  readonly claim?: Claim;
}

/**
 * A change to one key in the store.
 *
 * @example
 * ```ts
 * import { type Check, simulate } from "conclave/testing";
 *
 * const neverNegative: Check = ({ changes }) => {
 *   const bad = changes.find(({ key, value }) => key.startsWith("stock/") && Number(value) < 0);
 *   return bad === undefined
 *     ? null
 *     : `${bad.key} was ${bad.value} from revision ${bad.revision} on, at ${bad.atMs} ms`;
 * };
 * await simulate({ members: 1 }, async (sim) => {
 *   await sim.client().kv.put("stock/42", "7");
 *   sim.history.check(neverNegative);
 * });
 * ```
 */
export interface ChangeRecord {
  /** The virtual time of the commit, in milliseconds. */
  readonly atMs: number;
  /** The revision of the change. */
  readonly revision: number;
  /** The key, including any namespace prefix. */
  readonly key: string;
  /** The new value, or `null` for a delete. */
  readonly value: string | null;
}

/**
 * A client's watch, and the events delivered to its reader.
 *
 * @example
 * ```ts
 * import { type Check, simulate } from "conclave/testing";
 *
 * // A waiting reader must have received every change that is older than five seconds.
 * const toldInTime: Check = ({ watches, changes, nowMs }) => {
 *   for (const { client, target, covers, fromRevision, delivered, waitingSinceMs } of watches) {
 *     if (fromRevision === null || waitingSinceMs === null) continue;
 *     const due = changes.filter(
 *       ({ key, revision, atMs }) => covers(key) && revision >= fromRevision && atMs < nowMs - 5_000,
 *     );
 *     if (delivered.length < due.length) return `${client} missed changes of ${target}`;
 *   }
 *   return null;
 * };
 * await simulate({ members: 1 }, async (sim) => {
 *   const client = sim.client();
 *   await using watch = client.watch("orders/");
 *   await watch.started();
 *   await client.kv.put("orders/1", "new");
 *   await watch.next();
 *   sim.history.check(toldInTime);
 * });
 * ```
 */
export interface WatchRecord {
  /** The name of the client that opened the watch. */
  readonly client: string;
  /** A description of the watched keys. */
  readonly target: string;
  /** Returns whether the watch includes a key of the store. */
  readonly covers: (key: string) => boolean;
  /** The first revision that the watch must deliver, or `null` until the server has confirmed the watch. */
  fromRevision: number | null;
  /** The events delivered to the reader, in order. */
  readonly delivered: { readonly revision: number; readonly key: string; readonly atMs: number }[];
  /** The virtual time at which the reader started waiting for the next event, or `null` if it is not waiting. */
  waitingSinceMs: number | null;
  /** Absent if the client has none. @internal */
  readonly namespace?: string;
}

/**
 * A write that an external resource accepted, with its fence.
 *
 * @example
 * ```ts
 * import { type Check, simulate } from "conclave/testing";
 *
 * // Every accepted write must come from the client that held the lock at the time.
 * const onlyFromHolders: Check = ({ accepted, holds }) => {
 *   for (const { atMs, resource, fence } of accepted) {
 *     const hold = holds.find((each) => each.fence === fence);
 *     if (hold !== undefined && hold.fromMs <= atMs && atMs <= hold.toMs) continue;
 *     const whose = hold === undefined ? "nobody's" : `${hold.client}'s, ${hold.names}: ${hold.end}`;
 *     return `${resource} accepted a write with fence ${fence} at ${atMs} ms, ${whose}`;
 *   }
 *   return null;
 * };
 * await simulate({ members: 1 }, async (sim) => {
 *   await sim.client().locks.request("job", async (lock) => sim.history.accept("db", lock.fence));
 *   sim.history.check(onlyFromHolders);
 * });
 * ```
 */
export interface AcceptedRecord {
  /** The virtual time of the write, in milliseconds. */
  readonly atMs: number;
  /** The resource name passed to `history.accept`. */
  readonly resource: string;
  /** The revision of the write's fence. */
  readonly fence: number;
}

/**
 * A period during which a client's process was suspended. Times are in virtual milliseconds.
 *
 * @example
 * ```ts
 * import { simulate } from "conclave/testing";
 *
 * await simulate({ members: 1 }, async (sim) => {
 *   const worker = sim.client();
 *   await sim.pause(worker, "30s");
 *   sim.history.check(({ stops }) => {
 *     const long = stops.find(({ fromMs, toMs }) => toMs - fromMs > 60_000);
 *     return long === undefined ? null : `${long.client} was paused for more than a minute`;
 *   });
 * });
 * ```
 */
export interface StopRecord {
  /** The name of the client. */
  readonly client: string;
  /** The time at which the process was suspended. */
  readonly fromMs: number;
  /** The time at which the process resumed, or `Infinity` while it is suspended. */
  toMs: number;
}

/** An invariant of a history. @returns a description of the violation, or `null` if there is none */
export type Check = (history: Recorded) => string | null;

/** The recorded data that checks inspect. */
export interface Recorded {
  /** The current virtual time, in milliseconds. */
  readonly nowMs: number;
  /** Locks and terms, in the order in which they were granted. */
  readonly holds: readonly HoldRecord[];
  /** The changes to the store, in order. Cleared by a wipe. */
  readonly changes: readonly ChangeRecord[];
  /** All watches opened since the last wipe. */
  readonly watches: readonly WatchRecord[];
  /** The writes accepted by external resources, in order. */
  readonly accepted: readonly AcceptedRecord[];
  /** The periods during which processes were suspended. */
  readonly stops: readonly StopRecord[];
}

/** The number of trace lines kept. */
const LINES_MAX = 400;
/** The number of trace lines shown in the message of a failed check. */
const LINES_SHOWN = 40;

/**
 * A check of the history failed. The message describes the violation, its time and the clients involved, and explains how to reproduce the
 * run.
 *
 * @example
 * ```ts
 * import { HistoryError, simulate } from "conclave/testing";
 *
 * await simulate({ members: 1 }, async (sim) => {
 *   try {
 *     sim.history.check(({ holds }) => (holds.length === 0 ? "no lock was ever held" : null));
 *   } catch (error) {
 *     if (!(error instanceof HistoryError)) throw error;
 *   }
 * });
 * ```
 */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
}

/**
 * The record of a simulation, in virtual time: holds, changes to the store, watch deliveries and faults.
 *
 * @example
 * ```ts
 * import { monotonicFences, mutualExclusion, simulate } from "conclave/testing";
 *
 * await simulate({ seed: 7 }, async (sim) => {
 *   const a = sim.client();
 *   await a.locks.request("order/42", async (lock) => {
 *     sim.history.accept("payments", lock.fence); // the payment service accepted the write
 *   });
 *   sim.history.check(mutualExclusion("order/42"), monotonicFences());
 * });
 * ```
 */
export class History implements Recorded {
  /** Locks and terms, in the order in which they were granted. */
  readonly holds: HoldRecord[] = [];
  /** The changes to the store, in order. Cleared by a wipe. */
  readonly changes: ChangeRecord[] = [];
  /** All watches opened since the last wipe. */
  readonly watches: WatchRecord[] = [];
  /** The writes accepted by external resources, in order. */
  readonly accepted: AcceptedRecord[] = [];
  /** The periods during which processes were suspended. */
  readonly stops: StopRecord[] = [];
  readonly #trace = new Trace(LINES_MAX);
  readonly #now: () => number;
  readonly #replay: string;

  /** @internal */
  constructor(now: () => number, replay: string) {
    this.#now = now;
    this.#replay = replay;
  }

  /** The current virtual time, in milliseconds. */
  get nowMs(): number {
    return this.#now();
  }

  /** A hash of the entire trace. Runs with the same seed have the same hash. */
  get hash(): number {
    return this.#trace.hash;
  }

  /** The most recent lines of the trace, oldest first. */
  get lines(): readonly string[] {
    return this.#trace.lastLines;
  }

  /**
   * Adds a custom line to the trace.
   * @example
   * ```ts
   * import { simulate } from "conclave/testing";
   *
   * await simulate({ members: 1, seed: 7 }, async (sim) => {
   *   sim.history.note("deploy started"); // appears in the message of a failed check
   *   await sim.client().kv.put("version", "2");
   *   console.log(sim.history.lines.length, sim.history.hash, sim.history.nowMs); // the same for the same seed
   * });
   * ```
   */
  note(text: string): void {
    this.#trace.add(this.nowMs, text);
  }

  /** Records that `resource` accepted a write with `fence`, for {@link monotonicFences} to check. */
  accept(resource: string, fence: { readonly revision: number }): void {
    this.note(`${resource} accepts a write with fence ${fence.revision}`);
    this.accepted.push({ atMs: this.nowMs, resource, fence: fence.revision });
  }

  /**
   * Runs the given checks against the history.
   * @throws HistoryError for the first check that fails
   */
  check(...checks: readonly Check[]): void {
    for (const check of checks) {
      const problem = check(this);
      if (problem === null) continue;
      const lines = this.lines.slice(-LINES_SHOWN).map((line) => `  ${line}`);
      throw new HistoryError([problem, this.#replay, ...lines].join("\n"));
    }
  }
}
