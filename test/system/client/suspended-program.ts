/** Holds a lock while its clocks jump, and prints whether the lock was lost after each step. */
import os from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

const HOUR_MS = 3_600_000;
const [endpoint = "", variant] = process.argv.slice(2);

const aheadMs = { wall: 0, uptime: 0 };
const [{ now }, { uptime }] = [Date, os];
let hasReadUptime = false;
Date.now = () => now() + aheadMs.wall;
os.uptime = () => {
  hasReadUptime = true;
  return uptime() + aheadMs.uptime / 1_000;
};
if (variant === "unpermitted") {
  Object.assign(globalThis, { Deno: { permissions: { querySync: () => ({ state: "prompt" }) } } });
}

// The bundle reads the functions of Node's modules when it is loaded.
const { connect } = await import("@conclave/client");
const keepalive = variant === "worker" ? "worker" : "main";
const client = await connect(endpoint, { session: { ttl: "1m", keepalive } });

async function isLostAfter(name: string, wallMs: number, uptimeMs: number): Promise<boolean> {
  await using lock = await client.locks.acquire(name, { timeout: "1m" });
  aheadMs.wall += wallMs;
  aheadMs.uptime += uptimeMs;
  await sleep(5);
  return lock.signal.aborted;
}

const lost = {
  step: await isLostAfter("step", HOUR_MS, 0),
  shortSuspend: await isLostAfter("short", 5_000, 5_000),
  longSuspend: await isLostAfter("long", HOUR_MS, HOUR_MS),
  afterwards: await isLostAfter("afterwards", 0, 0),
};
process.stdout.write(JSON.stringify({ lost, hasReadUptime }));
await client.close();
