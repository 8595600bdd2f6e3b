/** Finds the workers that are dead, paused or computing, before their sessions expire. */
import type { Assignment, WorkerRegistration } from "../group/format.ts";
import type { GroupState } from "../group/group.ts";

/**
 * How long an assigned shard may be unowned before its worker is pinged. Longer than the first
 * restart delays of a body.
 */
const PING_AFTER_MS = 1_500;
/** How long the worker has to respond. */
const SILENT_AFTER_MS = 1_000;

/**
 * - `needs-ping`: it has left shards unowned, and is to be pinged
 * - `silent`: it has not responded in time
 */
export type Contact = "needs-ping" | "silent";

/** What the planner expects a worker to do. */
interface Expectation {
  /** Changes when the worker makes progress, which restarts its time. */
  readonly progress: string;
  readonly allowedMs: number;
  readonly contactWhenLate: Contact;
}

interface AwaitedPing extends Expectation {
  readonly dueMs: number;
}

/** It does no I/O, and is all that a new planner has to learn again. */
export class PingTracker {
  /** By worker name. */
  #waits = new Map<string, AwaitedPing>();

  /** @returns the workers that may be unresponsive, and when that changes unless the group does */
  observe(group: GroupState, nowMs: number): { contacts: Map<string, Contact>; dueMs: number } {
    this.#waits = this.#waitsIn(group, nowMs);
    const contacts = new Map<string, Contact>();
    let dueMs = Number.POSITIVE_INFINITY;
    for (const [name, wait] of this.#waits) {
      if (nowMs >= wait.dueMs) contacts.set(name, wait.contactWhenLate);
      else dueMs = Math.min(dueMs, wait.dueMs);
    }
    return { contacts, dueMs };
  }

  #waitsIn(group: GroupState, nowMs: number): Map<string, AwaitedPing> {
    const waits = new Map<string, AwaitedPing>();
    for (const [name, assignment] of group.assignments) {
      const expected = expectationOf(group, group.worker(name), assignment);
      if (expected === null) continue;
      const known = this.#waits.get(name);
      const isUnchanged = known?.progress === expected.progress;
      waits.set(name, isUnchanged ? known : { ...expected, dueMs: nowMs + expected.allowedMs });
    }
    return waits;
  }
}

function expectationOf(
  group: GroupState,
  worker: WorkerRegistration | undefined,
  { shards, ping = 0 }: Assignment,
): Expectation | null {
  if (worker === undefined) return null;
  if (worker.modRevision <= ping) {
    return {
      progress: `${worker.modRevision} pinged`,
      allowedMs: SILENT_AFTER_MS,
      contactWhenLate: "silent",
    };
  }
  // A worker that reports failures has explained why those shards are unowned.
  if (worker.stage === "failing") return null;
  const failing = new Set(worker.failing.map(([id]) => id));
  const unowned = shards.filter((id) => group.ownerName(id) === undefined && !failing.has(id));
  if (unowned.length === 0) return null;
  return {
    progress: `${worker.modRevision} ${unowned.length}`,
    allowedMs: PING_AFTER_MS,
    contactWhenLate: "needs-ping",
  };
}
