/**
 * An HTTP/2 proxy allows about a hundred calls on a connection. Those that it sends to a hung
 * member accumulate until no other call, renewal or probe finds room, while PINGs are answered.
 *
 * Such a connection is replaced, but only a few times: each waiting call can cost the proxy a
 * connection to the member, and nginx has 512 by default, for all its clients. The last connection
 * is kept for the calls that can leave a hung member.
 */
import { maybeRedial } from "./dialing.ts";
import type { Step } from "./events.ts";
import { type ConnectedPath, serves } from "./path.ts";
import { strandCalls } from "./rerouting.ts";
import { waitedMsOf } from "./watched-call.ts";

/** A full connection is replaced when most of its calls have waited for this long. ms */
const STALLED_MS = 750;
/**
 * The connections that patient calls may fill. They get more than one only when the proxy
 * avoids the hung member. Count.
 */
const FULL_CONNECTIONS_MAX = 3;
/** The probe intervals that a connection needs to show that. Count. */
const PROOF_INTERVALS = 3;

export function replaceFullConnection(s: Step, path: ConnectedPath): void {
  const { connection } = path.link;
  if (!path.isProxied || connection === null) return;
  const { calls, peerStreamsMax } = connection;
  const stalled = calls.filter((call) => waitedMsOf(call, s.nowMs) >= STALLED_MS);
  const isBlocked = calls.length >= peerStreamsMax && stalled.length > calls.length / 2;
  if (isBlocked && path.link.calls.length <= FULL_CONNECTIONS_MAX * peerStreamsMax) {
    strandCalls(s, calls);
    maybeRedial(s, path, { isForced: true });
  }
  const allowed = avoidsHungMember(s, path) ? FULL_CONNECTIONS_MAX : 1;
  // Proxies also close connections routinely, which is no reason to hold back calls.
  const hasStranded = path.link.calls.some(({ isStranded }) => isStranded);
  path.patientCallsMax = hasStranded ? allowed * peerStreamsMax : null;
}

/** Late calls keep the path probed, and a probe on a hung member stays outstanding for seconds. */
function avoidsHungMember({ table, nowMs }: Step, path: ConnectedPath): boolean {
  const { sinceMs, probes } = path.state;
  if (!serves(path) || nowMs < sinceMs + PROOF_INTERVALS * table.intervalMs) return false;
  return probes.every(({ sentAtMs }) => nowMs - sentAtMs < STALLED_MS);
}
