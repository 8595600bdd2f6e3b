// @ts-check
/**
 * Holds one lock, first while it is idle, and then while it acquires and releases others. It prints
 * a line before each phase, and a `HolderResult` at the end. Arguments: the endpoints; the
 * length of a phase in ms; the locks per second.
 *
 * It is JavaScript because its start is timed, which removing types would prolong.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@conclave/client";

const [endpoints = "", phase, rate] = process.argv.slice(2);
const phaseMs = Number(phase);
const client = await connect(endpoints.split(","), { timeout: "60s" });
const { signal } = await client.locks.acquire("held");
console.log("idle");
await sleep(phaseMs);
console.log("busy");
/** @type {number[]} */
const cyclesMs = [];
const endMs = performance.now() + phaseMs;
do {
  const startMs = performance.now();
  await client.locks.request(`order/${cyclesMs.length}`, () => {});
  const cycleMs = performance.now() - startMs;
  cyclesMs.push(cycleMs);
  await sleep(Math.max(0, 1000 / Number(rate) - cycleMs));
} while (performance.now() < endMs);
console.log(JSON.stringify({ isKept: !signal.aborted, cyclesMs }));
