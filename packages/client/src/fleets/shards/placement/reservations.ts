/** Keeps the shards of a worker with a `rejoinDelay` for it while it restarts. */
import type { ShardCount, StoredAssignment } from "../group/format.ts";
import type { GroupState } from "../group/group.ts";
import type { Write } from "./writes.ts";

export interface Reservations {
  /** The shards that are not reserved. */
  readonly free: ReadonlySet<string>;
  /** For the workers that are not active: their reservations, or the end of their assignments. */
  readonly writes: readonly Write[];
}

export function reservationsIn(group: GroupState, count: ShardCount): Reservations {
  const free = new Set(group.ids());
  const active = group.active();
  const writes: Write[] = [];
  for (const [name, stored] of group.assignments) {
    if (active.has(name)) continue;
    if (!group.isReserved(name)) {
      writes.push({ worker: name, assignment: null, lease: 0n });
      continue;
    }
    const shards = stored.shards.filter((id) => free.delete(id));
    if (startsOwnReservation(group, name, stored)) continue;
    const assignment = { count, rejoinDelayMs: stored.rejoinDelayMs, shards };
    writes.push({ worker: name, assignment, lease: leaseFor(group, name, stored) });
  }
  return { free, writes };
}

/** A worker that is still leaving attaches the lease itself, which a write could undo. */
function startsOwnReservation(group: GroupState, name: string, stored: StoredAssignment): boolean {
  const worker = group.worker(name);
  return worker !== undefined && worker.createRevision === stored.registration;
}

/** The delay starts once, when the worker is gone. */
function leaseFor(group: GroupState, name: string, stored: StoredAssignment): Write["lease"] {
  if (stored.leaseId !== 0n) return stored.leaseId;
  return group.worker(name) === undefined ? "new" : 0n;
}
