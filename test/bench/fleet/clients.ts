/** One process of the fleet: `clients.ts ENDPOINTS NAME COUNT`. Reports its {@link FleetState} once it has joined, and on every message. */
import { type Client, connect } from "@conclave/client";

export interface FleetState {
  /** Clients that have lost their first session. */
  readonly lost: number;
  /** Clients that have a live session and are registered. */
  readonly registered: number;
  /** Memory that the clients take, after a garbage collection. */
  readonly heapBytes: number;
}

/** Clients of this process that join at the same time. */
const JOINING = 16;

const [endpoints = "", name, count] = process.argv.slice(2);
const isRegistered: (() => boolean)[] = [];
let lost = 0;
let started = 0;

function heapBytes(): number {
  // Buffers leave the count one collection after their owners.
  for (const _ of [1, 2]) globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

async function join(addr: string): Promise<void> {
  const client: Client = await connect(endpoints.split(","), { timeout: "20s" });
  const registration = await client.services.register("fleet", { addr });
  client.session.signal.addEventListener("abort", () => {
    lost += 1;
  });
  const hold = ({ signal }: { readonly signal: AbortSignal }) =>
    new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve()));
  void client.election("fleet-leader", { value: addr }).lead(hold);
  isRegistered.push(() => registration.state === "registered" && client.session.remaining() > 0);
}

const emptyBytes = heapBytes();
const report = (withHeap: unknown): void => {
  const registered = isRegistered.filter((is) => is()).length;
  const state: FleetState = {
    lost,
    registered,
    heapBytes: withHeap ? heapBytes() - emptyBytes : 0,
  };
  process.send?.(state);
};
process.on("disconnect", () => process.exit());
await Promise.all(
  Array.from({ length: JOINING }, async () => {
    while (started < Number(count)) await join(`${name}-${started++}:80`);
  }),
);
process.on("message", report);
report(false);
