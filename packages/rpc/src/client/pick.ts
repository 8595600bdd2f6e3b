import { nextBelow } from "@conclave/base";
import type { MemberTable, Path, WatchedCall } from "./member-table.ts";

/** A member is near if its round trip takes at most this much longer than the shortest one. ms */
const NEAR_MS = 10;

/** 0 for a ready path that the call does not avoid. A doubted leader is worse than its followers, whose probes it delays. */
function rankOf({ leader }: MemberTable, path: Path, { options }: WatchedCall): number {
  const avoided = path.endpoint === options.avoidEndpoint ? 1 : 0;
  if (path.state === "ready") return avoided;
  return avoided + (path.state === "unresponsive" ? 6 : path === leader?.path ? 4 : 2);
}

/**
 * Chooses the path of a call. It waits for room on a path of the best rank rather than take a worse one. Among those, its
 * preferences decide, and equal paths take turns.
 * @returns null if the call has to wait
 */
export function pick(table: MemberTable, call: WatchedCall, nowMs: number): Path | null {
  const { preferredEndpoint, destination, failover } = call.options;
  const connected = table.eligible(call.options).filter(({ isConnected }) => isConnected);
  const best = connected.reduce((rank, path) => Math.min(rank, rankOf(table, path, call)), 9);
  let paths = connected.filter(
    (path) => rankOf(table, path, call) === best && path.link.connection?.hasRoomFor(call),
  );
  const prefer = (isPreferred: (path: Path) => boolean): void => {
    if (paths.length > 1 && paths.some(isPreferred)) paths = paths.filter(isPreferred);
  };
  if (preferredEndpoint !== undefined) prefer(({ endpoint }) => endpoint === preferredEndpoint);
  if (destination === "leader") prefer((path) => path === table.leader?.path);
  // In a fleet, all members must share the load.
  if (destination === "near" && table.fleetMs === 0) prefer((path) => isNear(table, path, nowMs));
  if (destination !== undefined && !call.isUnary) prefer((path) => path === table.subscription);
  let at = 0;
  if (paths.length > 1) {
    if (destination !== undefined) table.turnOffset ??= nextBelow(table.prng, 2 ** 16);
    at = (table.turn + (table.turnOffset ?? 0)) % paths.length;
    table.turn += 1;
  }
  const path = paths[at] ?? null;
  if (path && failover?.isSubscribed && preferredEndpoint === undefined) table.subscription = path;
  return path;
}

/** A path that has not been measured counts as near until its survey is overdue. */
function isNear({ paths }: MemberTable, path: Path, nowMs: number): boolean {
  const waitedMs = nowMs - (path.surveyedAtMs ?? nowMs);
  const distanceMs = Number.isFinite(path.distanceMs) ? path.distanceMs : waitedMs;
  return distanceMs <= Math.min(...paths.map((each) => each.distanceMs)) + NEAR_MS;
}
