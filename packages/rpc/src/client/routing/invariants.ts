/** What is true after every step. Tests and simulations check it; production skips the scans. */
import { assert } from "@conclave/base";
import type { Action, Step } from "./events.ts";
import { INTERVAL_MS, type MemberTable } from "./member-table.ts";
import { type ConnectedPath, isConnected, isReady, needsProof, type Path, serves } from "./path.ts";
import { NEVER } from "./time.ts";
import { isRepeatable } from "./watched-call.ts";

export function checkInvariants({ table, nowMs, actions }: Step): void {
  checkTable(table);
  checkProgress(table);
  for (const path of table.paths) {
    checkDials(path);
    if (isConnected(path)) checkConnection(path, nowMs);
  }
  for (const action of actions) checkAction(action);
}

function checkTable({ paths, leader, reachability, intervalMs, fleetMs }: MemberTable): void {
  const endpoints = new Set(paths.map(({ endpoint }) => endpoint));
  assert(endpoints.size === paths.length, "an endpoint has two paths");
  assert(leader === null || paths.includes(leader.path), "the leader's path has been retired");
  assert(intervalMs >= INTERVAL_MS.min, "the probe interval is below its minimum");
  assert(intervalMs <= INTERVAL_MS.max, "the probe interval is above its maximum");
  assert(intervalMs >= fleetMs, "the probe interval is shorter than the members have asked for");
  assert(reachability === "connected" || !paths.some(serves), "a path serves during an outage");
}

/** No state lasts only because nothing is scheduled that would end it. */
function checkProgress({ paths, reachability, failover, tickDelayMs }: MemberTable): void {
  for (const { state } of paths) {
    const isIdle = state.kind === "idle";
    assert(isIdle === (reachability === "idle"), "only some paths have been dialed");
    const isPostponed = state.kind === "down" && state.backoffEndsMs !== null;
    assert(!isPostponed || paths.some(isReady), "a dial is postponed although no path is ready");
  }
  if (failover !== null && paths.some(needsProof)) {
    assert(tickDelayMs < NEVER, "no tick will probe a path that needs proof");
  }
}

function checkDials({ state, dials }: Path): void {
  assert(state.kind !== "connecting" || dials.length > 0, "a path is connecting without a dial");
  if (!dials.some(({ stage }) => stage === "established")) return;
  assert(state.kind === "connected", "a path without a connection has not adopted a new one");
  assert(dials.length === 1, "a path is still dialed although a successor is established");
}

function checkConnection({ state, failure }: ConnectedPath, nowMs: number): void {
  const { probes, inquiry, replaceFromMs } = state;
  assert(replaceFromMs === null || failure !== null, "a connection that serves is to be replaced");
  let previousMs = state.sinceMs;
  for (const { sentAtMs } of probes) {
    assert(sentAtMs >= previousMs, "a probe is out of order, or of an earlier connection");
    previousMs = sentAtMs;
  }
  if (inquiry === null) return;
  assert(inquiry.sinceMs >= state.sinceMs, "an inquiry has outlasted its connection");
  assert(inquiry.roundBeganMs >= inquiry.sinceMs, "a round began before its inquiry");
  assert(inquiry.roundBeganMs <= nowMs, "a round begins in the future");
}

function checkAction(action: Action): void {
  if (action.kind === "reroute") {
    const { call } = action;
    assert(isRepeatable(call) || call.options.isProbe === true, "rerouted an unrepeatable call");
  } else if (action.kind === "adopt") {
    assert(action.dial.stage === "established", "adopted a connection that is not established");
  } else if (action.kind === "probe") {
    assert(isConnected(action.path), "probed a path without a connection");
  }
}
