/**
 * Decides when a channel dials, probes and reroutes calls. It does no I/O and reads no clock. This
 * file only dispatches the events.
 *
 * When a member hangs, a tick finds a call late (`ticks.ts`), and its path is probed
 * (`probing.ts`). While that probe is unanswered, new calls prefer other paths (`pick.ts`). If
 * those keep answering first (`hung-member.ts`), the repeatable calls are rerouted
 * (`rerouting.ts`), and the others wait for their timeouts. If no other path responds, the client
 * compares the connection with a new one (`replacing.ts`), or a call with later probes through the
 * same proxy (`proxy.ts`).
 *
 * All rules follow five principles:
 * 1. Only an answer from a member proves that it is alive, and only an answer on a stream proves
 *    that the stream is. A PING proves the next hop.
 * 2. A call is rerouted only when something that began later has overtaken it: a probe, a
 *    connection or a leader. So none is rerouted if the whole cluster is distant, overloaded or
 *    electing, or if this process was blocked.
 * 3. Only repeatable calls are rerouted, and they end as possibly applied.
 * 4. A connection is replaced only after its successor is established.
 * 5. Busy members get fewer probes and dials, never more.
 */
import { unreachable, verify } from "@conclave/base";
import type { Reachability } from "../../grpc/call.ts";
import { onCalled, onTick, onWaiting, watchCall } from "./calls.ts";
import { dialIdlePaths, hastenDials, onBackoffOver, onDialFailed, onLost } from "./dialing.ts";
import type { Action, DialEvent, Event, PathEvent, Step } from "./events.ts";
import { onAnswered, onCannotServe, onProbed, onSurveyed, onUnavailable } from "./evidence.ts";
import { checkInvariants } from "./invariants.ts";
import type { MemberTable } from "./member-table.ts";
import { type ConnectedPath, isConnected, isReady, needsProof, type Path, serves } from "./path.ts";
import { onEstablished, onLateResponseDue, retirePath } from "./replacing.ts";
import { forgetLeaderAt } from "./survey.ts";
import { TICK_MS, tickWithin } from "./ticks.ts";

/** Applies an event to the table. @returns what the channel must do, in order */
export function step(table: MemberTable, event: Event, nowMs: number): Action[] {
  const s: Step = { table, nowMs, actions: [] };
  dispatch(s, event);
  const { paths } = table;
  // A dial is postponed only while another path can take the calls.
  if (!paths.some(isReady)) hastenDials(s, paths);
  // A tick has already requested the next one, for the time at which such a path is probed.
  if (event.kind !== "tick" && paths.some(needsProof)) tickWithin(s, TICK_MS);
  table.reachability = reachabilityAfter(table, event);
  verify(() => checkInvariants(s));
  return s.actions;
}

/** While some paths have failed and the others are still connecting, it stays as it was. */
function reachabilityAfter({ paths, reachability }: MemberTable, event: Event): Reachability {
  if (paths.some(serves)) return "connected";
  if (paths.every(({ failure }) => failure !== null)) return "disconnected";
  return reachability === "idle" && event.kind === "start" ? "connecting" : reachability;
}

function dispatch(s: Step, event: Event): void {
  switch (event.kind) {
    case "start":
      dialIdlePaths(s);
      break;
    case "paths":
      onPaths(s, event.paths);
      break;
    case "called":
      onCalled(s, event.call);
      break;
    case "sent":
      watchCall(s, event.call);
      break;
    case "waiting":
      onWaiting(s, event.call);
      break;
    case "tick":
      onTick(s, event.waiting);
      break;
    default:
      // A retired path still reports on the calls that finish there.
      if (s.table.paths.includes(event.path)) onPathEvent(s, event.path, event);
  }
}

function onPaths(s: Step, paths: readonly Path[]): void {
  const { table } = s;
  for (const path of table.paths.filter((each) => !paths.includes(each))) {
    forgetLeaderAt(table, path);
    retirePath(s, path);
  }
  table.paths = paths;
  if (table.reachability !== "idle") dialIdlePaths(s);
}

function onPathEvent(s: Step, path: Path, event: PathEvent): void {
  switch (event.kind) {
    case "answered":
      onAnswered(s, path, event);
      break;
    case "surveyed":
      onSurveyed(s, path, event.survey);
      break;
    case "reached":
    case "established":
    case "dialFailed":
      // An abandoned dial can still report, until the channel has performed that action.
      if (path.dials.includes(event.dial)) onDialEvent(s, path, event);
      break;
    case "due":
      if (isConnected(path)) onLateResponseDue(s, path);
      else if (path.state.kind === "down") onBackoffOver(s, path);
      break;
    default:
      // The remaining events are about a connection, so they are obsolete once it is lost.
      if (isConnected(path)) onConnectionEvent(s, path, event);
  }
}

function onDialEvent(s: Step, path: Path, event: DialEvent): void {
  if (event.kind === "dialFailed") onDialFailed(s, path, event.dial, event.failure);
  else if (event.kind === "established") onEstablished(s, path, event.dial);
  else event.dial.stage = "reached";
}

type ConnectionEvent = PathEvent & { kind: "probed" | "leaderless" | "unavailable" | "lost" };

function onConnectionEvent(s: Step, path: ConnectedPath, event: ConnectionEvent): void {
  switch (event.kind) {
    case "probed":
      onProbed(s, path, event.probe, event.result);
      break;
    case "leaderless":
      onCannotServe(s, path, event.failure);
      break;
    case "unavailable":
      onUnavailable(s, path);
      break;
    case "lost":
      onLost(s, path, event);
      break;
    default:
      unreachable(event);
  }
}
