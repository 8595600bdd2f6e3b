import { assert, type Clock } from "@conclave/base";
import type { RpcServer } from "@conclave/rpc";

/** A member with no more connections than this stops at once. Count. */
export const FEW_CONNECTIONS_MAX = 1_000;
/**
 * The time between two connections, unless there are too many for that. The other members then
 * accept a few hundred per second, which leaves them time for their own clients. Milliseconds.
 */
const PAUSE_MS_PER_CONNECTION = 3;
/**
 * Counted from the start of the stop, because its first steps may have been slow. With the last
 * steps, this fits into the 30 s that Kubernetes allows by default. Milliseconds.
 */
const DURATION_MS_MAX = 20_000;
assert(DURATION_MS_MAX < 30_000, "a stop must fit the default grace period of Kubernetes");
const STEP_MS = 50;
/**
 * With more connections than this, the others get them faster than they should, and clients that
 * time out there would return to this member. It then accepts no new ones. Count.
 */
const ACCEPTING_CONNECTIONS_MAX = Math.floor(DURATION_MS_MAX / PAUSE_MS_PER_CONNECTION);

export interface DismissalOptions {
  readonly server: Pick<RpcServer, "connectionCount" | "listConnections" | "closeIdleConnections">;
  readonly clock: Clock;
  /** When the member began to stop. Monotonic ms. */
  readonly startedMs: number;
  /** Resolves if the member has failed or was removed, so that it cannot serve the clients. */
  readonly failed: Promise<unknown>;
  readonly leader: () => "self" | "other" | "none";
  /** Being without a leader for this long is an outage and not an election. Milliseconds. */
  readonly electionMsMax: number;
  /** Transfers the leadership, if this member has it. */
  readonly handOver: () => Promise<void>;
  /** Makes the member refuse new connections. */
  readonly closePorts: () => void;
}

/**
 * Closes the connections of a large fleet at an even rate, while the member serves the remaining
 * ones. A client that loses its connection reconnects, and opens its streams on another member. If
 * thousands did so in the same instant, their renewals would wait behind each other.
 *
 * A client that returns to this member is served until the end, because it may have no other.
 */
export async function dismissGradually(options: DismissalOptions): Promise<void> {
  const { server, clock, startedMs, failed, leader, electionMsMax, handOver } = options;
  let hasFailed = false;
  void failed.then(() => (hasFailed = true));
  const remaining = new Set(server.listConnections());
  const count = remaining.size;
  const leftMs = startedMs + DURATION_MS_MAX - clock.nowMs();
  const durationMs = Math.min(leftMs, count * PAUSE_MS_PER_CONNECTION);
  const endMs = clock.nowMs() + durationMs;
  let ledAtMs = clock.nowMs();
  let hasHandedOver = false;
  const closePortsIfDue = portCloser(options);
  while (clock.nowMs() < endMs && server.connectionCount > 0 && !hasFailed) {
    closePortsIfDue();
    // A stopping member can win an election. It hands over only once, because the members of a
    // cluster that stops as a whole would pass the leadership around until the end.
    if (leader() === "self" && !hasHandedOver) {
      hasHandedOver = true;
      await handOver();
    }
    if (leader() === "other") ledAtMs = clock.nowMs();
    // If no other member can serve the clients, waiting only prolongs their outage.
    if (leader() === "self" || clock.nowMs() - ledAtMs >= electionMsMax) break;
    const keptCount = Math.floor((count * (endMs - clock.nowMs())) / durationMs);
    // Clients that leave by themselves count toward the rate. They do so when the members are
    // overloaded, and closing further connections would add to that.
    closeOldest(remaining, Math.min(remaining.size, server.connectionCount) - keptCount);
    await new Promise<void>((resolve) => clock.setTimer(STEP_MS, resolve));
  }
  // The member may lead again by now, for example because its successor is stopping too.
  await handOver();
  server.closeIdleConnections();
}

/** @returns a function that closes the ports, once, if new connections would harm the fleet */
function portCloser({ server, closePorts }: DismissalOptions): () => void {
  const original = new Set(server.listConnections());
  let areClosed = false;
  return () => {
    if (areClosed) return;
    areClosed = original.size > ACCEPTING_CONNECTIONS_MAX || haveManyReturned(server, original);
    if (areClosed) closePorts();
  };
}

/**
 * The clients that return all leave together at the end, so they must be few. A load balancer that
 * prefers the member with the fewest connections would send back all of them. A connection without
 * calls does not count: it is the spare one of a client that uses another member.
 */
function haveManyReturned(
  server: DismissalOptions["server"],
  original: ReadonlySet<unknown>,
): boolean {
  const returned = server.listConnections().filter((each) => each.hasCalls && !original.has(each));
  return returned.length > FEW_CONNECTIONS_MAX;
}

/** Skips the connections that have a unary call in progress. */
function closeOldest(remaining: Set<{ closeIfIdle(): boolean }>, count: number): void {
  const keptCount = remaining.size - count;
  for (const connection of remaining) {
    if (remaining.size <= keptCount) return;
    if (connection.closeIfIdle()) remaining.delete(connection);
  }
}
