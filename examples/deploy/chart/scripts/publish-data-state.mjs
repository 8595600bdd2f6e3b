// Tells the other pods whether this one has data, until its member is running. check-others.mjs reads that.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { get, METRICS_PORT, publishState } from "./pods.mjs";

publishState(() => {
  // In this order, because a restore creates the data before it releases the lock.
  if (spawnSync("flock", ["--nonblock", "/data/.restore-lock", "true"]).status !== 0) {
    return { state: "restoring" };
  }
  return { state: existsSync("/data/member/identity") ? "has data" : "empty" };
});

const parent = process.ppid;
while (process.ppid === parent && (await get("127.0.0.1", METRICS_PORT, "/livez")).code)
  await sleep(500);
process.exit(0);
