/**
 * Reads commands from stdin, one in each line, and answers with `done` and the outcome:
 * - `acquire NAME`
 * - `append STEP`: appends an entry in a fenced transaction, and stops this process with SIGSTOP at that step
 * - `linger`: stops after reading, and then lets the pool reconnect before it appends
 * - `forget`: appends an entry without a fence
 */
import { writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { connect } from "@conclave/client";
import { StaleFenceError } from "@conclave/client/fencing";
import { LIBRARIES } from "./libraries.mjs";

const [library, url, endpoint] = process.argv.slice(2);
const client = await connect(endpoint, { timeout: "30s", session: { ttl: "2m" } });
const transaction = await LIBRARIES[library](url, onStep);
/** @type {import("@conclave/client").Ownership | null} */
let lock = null;
let stopAt = "";

/** @param {string} step */
function onStep(step) {
  if (step !== stopAt) return;
  writeSync(1, "stopping\n");
  process.kill(process.pid, "SIGSTOP");
}

/** @param {typeof lock} holder */
async function append(holder) {
  onStep("acquired");
  await transaction(holder, async (entries) => {
    onStep("presented");
    const position = await entries.count();
    onStep("read");
    await entries.insert({ position, writer: "previous" });
    onStep("written");
  });
  onStep("committed");
  return "committed";
}

/** A library may end the transaction before its callback, whose write is the outcome here. */
function linger() {
  stopAt = "read";
  return new Promise((resolve) => {
    transaction(lock, async (entries) => {
      const position = await entries.count();
      onStep("read");
      await sleep(200);
      const otherRequest = () => transaction(null, async (other) => void (await other.count()));
      await Promise.allSettled(Array.from({ length: 10 }, otherRequest));
      const writing = entries.insert({ position, writer: "previous" }).then(() => "written");
      resolve(writing);
      await writing;
    }).catch(() => {});
  });
}

/** @param {string} command @param {string} argument */
async function run(command, argument) {
  if (command === "acquire") {
    lock = await client.locks.acquire(argument);
    return "acquired";
  }
  if (command === "linger") return await linger();
  stopAt = argument;
  return await append(command === "forget" ? null : lock);
}

for await (const line of createInterface({ input: process.stdin })) {
  const [command, argument = ""] = line.split(" ");
  const outcome = await run(command, argument).catch((error) =>
    error instanceof StaleFenceError
      ? `refused ${error.resource} ${error.highest}`
      : JSON.stringify(inspect(error)),
  );
  writeSync(1, `done ${outcome}\n`);
}
