/** Chooses the path of a call. */
import { nextBelow } from "@conclave/base";
import type { MemberTable } from "./member-table.ts";
import { type ConnectedPath, isConnected, type Path } from "./path.ts";
import { NEVER } from "./time.ts";
import { isPatient, type WatchedCall } from "./watched-call.ts";

/** A member is near if its round trip takes at most this much longer than the shortest one. ms */
const NEAR_MS = 10;
/**
 * Lower is better. A doubted leader is worse than its followers, whose probes it delays. The steps
 * leave room for the penalty of an avoided endpoint, which therefore counts less than health.
 */
const RANKS = { ready: 0, doubted: 2, doubtedLeader: 4, unresponsive: 6 } as const;

/** @returns null if the call has to wait */
export function pick(table: MemberTable, call: WatchedCall, nowMs: number): Path | null {
  const { preferredEndpoint, failover } = call.options;
  const path = nextInRotation(table, call, preferred(table, call, usable(table, call), nowMs));
  if (path && failover?.isSubscribed && preferredEndpoint === undefined) table.subscription = path;
  return path;
}

/**
 * The paths of the best rank that can take the call now. A call waits for room on one of them,
 * because a worse path may lead to a hung member.
 */
function usable(table: MemberTable, call: WatchedCall): readonly Path[] {
  const connected = table.eligible(call.options).filter(isConnected);
  const best = connected.reduce((rank, path) => Math.min(rank, rankOf(table, path, call)), NEVER);
  return connected.filter((path) => rankOf(table, path, call) === best && hasRoomFor(path, call));
}

function hasRoomFor({ link, patientCallsMax }: Path, call: WatchedCall): boolean {
  if (link.connection?.hasRoomFor(call) !== true) return false;
  if (patientCallsMax === null || !isPatient(call)) return true;
  return link.calls.filter(isPatient).length < patientCallsMax;
}

function rankOf({ leader }: MemberTable, path: ConnectedPath, { options }: WatchedCall): number {
  // A member that is cut off rejects an expired token as promptly as any other. So probes cannot
  // tell which members serve until a sign-in has succeeded, and its retries try them all.
  const triesAll = options.isSignIn === true && options.avoidEndpoint !== undefined;
  const isKnownToHang = path.state.health === "unresponsive" && !path.state.hasLostToRefusals;
  const health = triesAll && !isKnownToHang ? "ready" : path.state.health;
  const rank = health === "doubted" && path === leader?.path ? RANKS.doubtedLeader : RANKS[health];
  return path.endpoint === options.avoidEndpoint ? rank + 1 : rank;
}

/** Applies the call's preferences, the strongest first. */
function preferred(
  table: MemberTable,
  call: WatchedCall,
  usablePaths: readonly Path[],
  nowMs: number,
): readonly Path[] {
  const { preferredEndpoint, destination } = call.options;
  let paths = usablePaths;
  if (preferredEndpoint !== undefined) {
    paths = narrowed(paths, ({ endpoint }) => endpoint === preferredEndpoint);
  }
  // A follower would have to forward the call.
  if (destination === "leader") paths = narrowed(paths, (path) => path === table.leader?.path);
  // In a fleet, all members must share the load, however distant they are.
  if (destination === "near" && table.fleetMs === 0) {
    paths = narrowed(paths, (path) => isNear(table, path, nowMs));
  }
  // The path of a subscription is probed regularly, which covers other streams at no cost.
  if (destination !== undefined && !call.isUnary) {
    paths = narrowed(paths, (path) => path === table.subscription);
  }
  return paths;
}

/** A preference that no path meets is ignored. */
function narrowed(paths: readonly Path[], isPreferred: (path: Path) => boolean): readonly Path[] {
  return paths.length > 1 && paths.some(isPreferred) ? paths.filter(isPreferred) : paths;
}

/** A path that has not been measured counts as near until its survey is overdue. */
function isNear({ paths }: MemberTable, path: Path, nowMs: number): boolean {
  const waitedMs = nowMs - (path.surveyedAtMs ?? nowMs);
  const distanceMs = Number.isFinite(path.distanceMs) ? path.distanceMs : waitedMs;
  return distanceMs <= Math.min(...paths.map((each) => each.distanceMs)) + NEAR_MS;
}

/** Equal paths are used in rotation, so that their members share the load. */
function nextInRotation(
  table: MemberTable,
  call: WatchedCall,
  paths: readonly Path[],
): Path | null {
  if (paths.length <= 1) return paths[0] ?? null;
  // The start is random, so that clients with the same endpoints choose different members.
  if (call.options.destination !== undefined) {
    table.rotationOffset ??= nextBelow(table.prng, 2 ** 16);
  }
  const at = (table.rotation + (table.rotationOffset ?? 0)) % paths.length;
  table.rotation += 1;
  return paths[at]!;
}
