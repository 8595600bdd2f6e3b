/** Asks members for their status, to decide which of them makes a backup. */
import { Maintenance, type StatusResponse } from "@conclave/wire";
import { ConclaveError } from "../errors/errors.ts";
import type { Transport } from "../transport/transport.ts";

const STATUS_TIMEOUT_MS = 1_000;

/**
 * For etcd and releases up to 0.9.0, which ignore `WANTS_CURRENT_HEADER`. A member that does not
 * report its status may still make the backup.
 * @throws ConclaveError NO_LEADER
 */
export async function checkLeader(
  transport: Transport,
  endpoint: string | null,
  signal: AbortSignal | undefined,
): Promise<void> {
  const status = await statusOf(transport, endpoint ?? undefined, signal);
  if (status?.leader === 0n)
    throw new ConclaveError("NO_LEADER", "not-applied", "the member has no leader");
}

/**
 * Chooses the member for the next attempt, which would otherwise wait for a hung one until its
 * connection times out. A snapshot cannot have a timeout, because its first byte may take long.
 * @returns null if all members respond, or none
 */
export async function respondingEndpoint(
  transport: Transport,
  avoidEndpoint: string | null,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  const { endpoints } = transport;
  if (endpoints.length < 2) return null;
  const statuses = await Promise.all(endpoints.map((each) => statusOf(transport, each, signal)));
  if (!statuses.includes(null)) return null;
  const responding = endpoints.flatMap((endpoint, at) => {
    const status = statuses[at];
    return status ? [{ endpoint, hasLeader: status.leader !== 0n, index: status.raftIndex }] : [];
  });
  responding.sort(
    (a, b) =>
      Number(b.hasLeader) - Number(a.hasLeader) ||
      Number(a.endpoint === avoidEndpoint) - Number(b.endpoint === avoidEndpoint) ||
      b.index - a.index,
  );
  return responding[0]?.endpoint ?? null;
}

/** @returns null after any failure */
function statusOf(
  transport: Transport,
  endpoint: string | undefined,
  signal: AbortSignal | undefined,
): Promise<StatusResponse | null> {
  const limits = { endpoint, signal, timeoutMs: STATUS_TIMEOUT_MS, hasPriority: true };
  return transport.call(Maintenance.Status, {}, "read", limits).catch(() => null);
}
