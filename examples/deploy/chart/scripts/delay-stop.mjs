// delay-stop.mjs SECONDS LOG: the preStop hook. Keeps this member running until all others are up, and have been for SECONDS if one was down.
// A StatefulSet with parallel pod management deletes a pod for an update even if one with a lower number is down, and ignores disruption budgets.
import { appendFileSync, existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { get, METRICS_PORT, podAddresses, publishState, stateOf } from "./pods.mjs";

const [settleSeconds, logFile] = process.argv.slice(2);
const { NAME } = process.env;
/** Longer than an election. A member that is not ready for this long does not help the others. */
const UNREADY_MS_MAX = 15_000;
const POLL_MS = 1_000;
/** An operator creates this file to end the wait. */
const STOP_NOW = "/data/.stop-now";
/** Satisfies no comparison, so the wait continues. */
const UNKNOWN = { all: Number.NaN, connected: Number.NaN };

/** Null if the member is not running, or if its release does not count the members. */
async function countMembers() {
  const { code, text } = await get("127.0.0.1", METRICS_PORT, "/metrics");
  if (code === "ECONNREFUSED") return null;
  if (text === undefined) return UNKNOWN;
  const all = /^conclave_cluster_members (\d+)$/m.exec(text)?.[1];
  const connected = 1 + (text.match(/^etcd_network_active_peers\{.*\} 1$/gm) ?? []).length;
  return all === undefined ? null : { all: Number(all), connected };
}

async function observe(host) {
  const [stopping, { status }] = await Promise.all([
    stateOf(host),
    get(host, METRICS_PORT, "/readyz"),
  ]);
  if (stopping?.name === NAME) return "up";
  // A member that does not answer is found by its peer connection, because a network policy may block these ports.
  if (stopping?.stoppingMs === undefined) return status === 503 ? "down" : "up";
  if (status !== 200) return "down";
  return stopping.stoppingMs > performance.now() ? "stops earlier" : "stops later";
}

function log(message) {
  console.error(message);
  try {
    appendFileSync(logFile, `${message}\n`);
  } catch {} // The container's log is not accessible if the pod shares its process namespace.
}

async function waitForOthers() {
  let [readyAtMs, downAtMs] = [0, null];
  for (; !existsSync(STOP_NOW); await sleep(POLL_MS)) {
    const [members, addresses] = await Promise.all([countMembers(), podAddresses()]);
    if (members === null || addresses === null || members.connected <= members.all / 2) return;
    const [own, ...others] = await Promise.all([
      get("127.0.0.1", METRICS_PORT, "/readyz"),
      ...addresses.map(observe),
    ]);
    const nowMs = performance.now();
    if (own.status === 200) readyAtMs = nowMs;
    if (nowMs - readyAtMs > UNREADY_MS_MAX) return;
    // An update deletes one pod at a time. If all running members are deleted, the cluster is meant to stop.
    const stopping = 1 + others.filter((state) => state.startsWith("stops")).length;
    if (stopping >= members.connected) return;
    const isNext = !others.includes("down") && !others.includes("stops earlier");
    if (members.connected >= members.all && isNext) {
      if (downAtMs === null || nowMs - downAtMs >= 1_000 * settleSeconds) return;
      continue;
    }
    if (downAtMs === null)
      log(
        `${NAME} keeps running until the other members are ready. Repair, replace or remove the member that is down, or create ${STOP_NOW}.`,
      );
    downAtMs = nowMs;
  }
}

// The port is in use while the pod waits for data, and then there is no member to keep running.
publishState(() => ({ state: "has data", stoppingMs: performance.now() })).on("error", () => {});
await waitForOthers();
process.exit(0);
