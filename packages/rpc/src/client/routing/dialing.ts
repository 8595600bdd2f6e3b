/** When a path is dialed, and how long it waits after a failure. */
import { assert, nextBelow } from "@conclave/base";
import type { Failure } from "../../grpc/call.ts";
import { backoffMs } from "./backoff.ts";
import type { Step } from "./events.ts";
import { type ConnectedPath, isReady, type Path, type PendingDial } from "./path.ts";
import { mayBeBalanced } from "./proxy.ts";
import { NEVER } from "./time.ts";

/** Time between two concurrent dials. TCP repeats a lost SYN only after a second. ms */
const REDIAL_MS = 250;
/**
 * Concurrent dials that a load balancer has accepted: it may have chosen a hung member for each. A
 * member itself gets one. Count.
 */
const BALANCER_DIALS_MAX = 5;

/** Every endpoint is connected in advance, so that a call can leave a bad member without delay. */
export function dialIdlePaths(s: Step): void {
  for (const path of s.table.paths) {
    if (path.state.kind === "idle") startDial(s, path, { isForced: true });
  }
}

/**
 * Dials without waiting for the backoff or for earlier dials. The current connection is kept if it
 * responds, unless `isForced`.
 */
export function maybeRedial(s: Step, path: Path, options: { readonly isForced: boolean }): void {
  if (!hasUseForAnotherDial(s, path)) return;
  const isDown = path.state.kind === "down";
  // A host that has just refused a connection answers the next one quickly, too.
  const pauseMs = isDown ? s.table.backoff.initialMs : REDIAL_MS;
  if (s.nowMs - path.dialedAtMs < pauseMs) return;
  if (isDown) cancelTimer(s, path);
  startDial(s, path, options);
}

/** Once a host has accepted a dial, another one helps only if it can reach another member. */
function hasUseForAnotherDial({ table }: Step, { dials }: Path): boolean {
  if (dials.some(({ stage }) => stage === "established")) return false;
  const reached = dials.filter(({ stage }) => stage === "reached").length;
  return reached < (mayBeBalanced(table) ? BALANCER_DIALS_MAX : 1);
}

export function onBackoffOver(s: Step, path: Path): void {
  cancelTimer(s, path);
  startDial(s, path, { isForced: true });
}

function startDial(s: Step, path: Path, { isForced }: { readonly isForced: boolean }): void {
  const dial: PendingDial = { isForced, startedMs: s.nowMs, stage: "dialed" };
  if ("dials" in path.state) path.state.dials = [...path.state.dials, dial];
  else path.enter({ kind: "connecting", dials: [dial] });
  path.dialedAtMs = s.nowMs;
  s.actions.push({ kind: "dial", path, dial });
}

/** Cancels the path's timer, and abandons its dials except `kept`. */
export function stopDialing(s: Step, path: Path, kept?: PendingDial): void {
  cancelTimer(s, path);
  for (const dial of path.dials) if (dial !== kept) abandonDial(s, path, dial);
}

function cancelTimer({ actions }: Step, path: Path): void {
  actions.push({ kind: "wait", path, delayMs: NEVER });
}

function abandonDial({ actions }: Step, path: Path, dial: PendingDial): void {
  const { state } = path;
  assert("dials" in state, "abandoned a dial of a path that has none");
  state.dials = state.dials.filter((each) => each !== dial);
  actions.push({ kind: "abandon", path, dial });
}

// ---- after a failure ---------------------------------------------------------------------------

export function onDialFailed(s: Step, path: Path, dial: PendingDial, failure: Failure): void {
  abandonDial(s, path, dial);
  // A connected path keeps its connection, which may work although new ones are refused.
  if (path.state.kind === "connecting") backOff(s, path, failure);
}

export function onLost(
  s: Step,
  path: ConnectedPath,
  { failure, wasRecycled }: { readonly failure: Failure; readonly wasRecycled: boolean },
): void {
  // A connection that has served for a while is replaced without a backoff. One that is closed at
  // once needs a backoff, or the path would be dialed in a loop.
  const hasServed = wasRecycled || s.nowMs - path.state.sinceMs >= s.table.backoff.initialMs;
  if (!hasServed) {
    backOff(s, path, failure);
    return;
  }
  // Silence already shows a failure. The next dial would take much longer to show it, because the
  // host of a hung member accepts it.
  path.failure = failure.waitedMs === undefined ? null : failure;
  path.failedDials = 0;
  goDown(s, path, 0);
}

function backOff(s: Step, path: Path, failure: Failure): void {
  path.failure = failure;
  path.failedDials += 1;
  goDown(s, path, backoffMs(s.table.backoff, path.failedDials, s.table.prng));
}

/** Dials again after `delayMs`, or later if busy members need the time. */
function goDown(s: Step, path: Path, delayMs: number): void {
  const waitMs = Math.max(delayMs, postponementMsOf(s, path));
  stopDialing(s, path);
  path.enter({ kind: "down", backoffEndsMs: waitMs > delayMs ? s.nowMs + delayMs : null });
  if (waitMs === 0) startDial(s, path, { isForced: true });
  else s.actions.push({ kind: "wait", path, delayMs: waitMs });
}

/**
 * All clients of a fleet lose a member at the same moment. Those that have another one return to it
 * at random times, after 0.5 to 1.5 intervals. ms
 */
function postponementMsOf({ table }: Step, path: Path): number {
  const hasAnother = table.paths.some((other) => other !== path && isReady(other));
  if (!table.isBusy || !hasAnother) return 0;
  const spreadMs = Math.floor(table.intervalMs);
  return spreadMs / 2 + nextBelow(table.prng, spreadMs);
}

/** Brings postponed dials forward to the end of their backoff, because the paths are needed now. */
export function hastenDials({ nowMs, actions }: Step, paths: readonly Path[]): void {
  for (const path of paths) {
    const { state } = path;
    if (state.kind !== "down" || state.backoffEndsMs === null) continue;
    actions.push({ kind: "wait", path, delayMs: Math.max(0, state.backoffEndsMs - nowMs) });
    path.enter({ kind: "down", backoffEndsMs: null });
  }
}
