/** Checks that a silent subscription is alive, by sending a request on its own stream. */
import type { Step } from "./events.ts";
import type { ConnectedPath } from "./path.ts";
import { tickWithin } from "./ticks.ts";
import { isSubscribed, type WatchedCall } from "./watched-call.ts";

/**
 * A subscription whose member has been silent for this long is asked for a heartbeat. That replaces
 * the keepalive PING at 7 s, which a proxy would answer itself. ms
 */
const HEARTBEAT_MS = 6_800;

export function askForHeartbeats(s: Step, path: ConnectedPath): void {
  for (const call of path.link.calls.filter(isSubscribed)) {
    if (call.options.failover?.heartbeat !== undefined) maybeAskForHeartbeat(s, path, call);
  }
}

function maybeAskForHeartbeat(s: Step, path: ConnectedPath, call: WatchedCall): void {
  call.checkedAtMs ??= s.nowMs;
  // The late response of a stream is already being watched, so its silence counts from then.
  const silentSinceMs = call.seenAtMs ?? provenAtMsOf(path, call) ?? call.checkedAtMs;
  const leftMs = Math.max(call.checkedAtMs, silentSinceMs) + HEARTBEAT_MS - s.nowMs;
  tickWithin(s, leftMs > 0 ? leftMs : HEARTBEAT_MS);
  if (leftMs > 0) return;
  call.checkedAtMs = s.nowMs;
  s.actions.push({ kind: "heartbeat", call });
}

/**
 * Any answer on a path proves its streams, unless they may be on another member than the one that
 * answered, or await a response of their own.
 */
function provenAtMsOf(path: ConnectedPath, call: WatchedCall): number | null {
  const isAmbiguous = path.isProxied || path.link.isDraining || call.isAwaited;
  return isAmbiguous ? null : path.state.answeredAtMs;
}
