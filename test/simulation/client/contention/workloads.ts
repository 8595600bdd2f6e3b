/** The workloads on which the transactions of different SDKs are compared. */

const CLIENTS = [1, 4, 32] as const;
const KEYS = [1, 10, 1_000] as const;
const LOADS = ["half", "near", "twice"] as const;
const LIMITS = ["none", "timeout", "signal", "retries"] as const;
const NEIGHBORS = ["slow", "stalls", "hung", "awaits", "plain", "closes", "dies"] as const;

export interface Workload {
  readonly clients: number;
  /** A call updates two of them, or the only one. */
  readonly keys: number;
  /** Random arrivals relative to the capacity, or tasks that each make one call after another. */
  readonly load: (typeof LOADS)[number] | "loops";
  readonly limit: (typeof LIMITS)[number];
  /** The mean time for which a body waits after its read. */
  readonly bodyMs: number;
  /** What else happens on the first key; see `neighbors.ts`. */
  readonly neighbor: (typeof NEIGHBORS)[number] | "none";
}

export function titleOf({ clients, keys, load, limit, bodyMs, neighbor }: Workload): string {
  return `clients=${clients} keys=${keys} load=${load} limit=${limit} body=${bodyMs} neighbor=${neighbor}`;
}

/** Bodies of 100 ms reach the limits of the calls and of a turn with few requests. */
function* variantsOf(base: Pick<Workload, "clients" | "keys" | "limit">): Iterable<Workload> {
  for (const load of LOADS) yield { ...base, load, bodyMs: 100, neighbor: "none" };
  if (base.keys === 1_000) return; // Hardly any call would meet the neighbor.
  yield { ...base, load: "loops", bodyMs: 0, neighbor: "none" };
  for (const neighbor of NEIGHBORS) {
    yield { ...base, load: "half", bodyMs: 100, neighbor };
  }
}

export const WORKLOADS: readonly Workload[] = CLIENTS.flatMap((clients) =>
  KEYS.flatMap((keys) => LIMITS.flatMap((limit) => [...variantsOf({ clients, keys, limit })])),
);
