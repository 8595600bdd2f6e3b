/** The workloads in which more requests arrive for a lock than it can serve, or fewer. */
import { KINDS, type Kind } from "./kinds.ts";

const PROCESSES = [4, 20, 100] as const;
const DISTANCES_MS = [1, 8] as const;
const LOADS = [0.5, 2, 10] as const;
const TIMEOUTS = ["equal", "mixed"] as const;

/** What decides the capacity of a lock. */
export interface Fleet {
  readonly kind: Kind;
  readonly processes: number;
  /** The delay between a process and the member. A write takes twice that, and the disk's time. */
  readonly distanceMs: number;
  /** How long a holder keeps the lock. Default 10. */
  readonly sectionMs?: number;
}

export interface Workload extends Fleet {
  /** Random arrivals, as a multiple of the capacity. */
  readonly load: number;
  readonly timeouts: (typeof TIMEOUTS)[number];
}

export function titleOf({ kind, processes, distanceMs, load, timeouts }: Workload): string {
  return `${kind} processes=${processes} distance=${distanceMs} load=${load} timeouts=${timeouts}`;
}

/** `few-processes.test.ts` covers the other two. */
const COMPARED_KINDS = (Object.keys(KINDS) as Kind[]).filter(
  (kind) => kind !== "delay" && kind !== "semaphore-of-ten",
);

const FLEETS: readonly Fleet[] = COMPARED_KINDS.flatMap((kind) =>
  PROCESSES.flatMap((processes) =>
    DISTANCES_MS.map((distanceMs) => ({ kind, processes, distanceMs })),
  ),
);

export const WORKLOADS: readonly Workload[] = FLEETS.flatMap((fleet) =>
  LOADS.flatMap((load) => TIMEOUTS.map((timeouts) => ({ ...fleet, load, timeouts }))),
);
