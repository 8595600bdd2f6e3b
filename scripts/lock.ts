/**
 * Serializes installations and builds when several members are started from one clone at the same
 * time.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { root } from "./commands.ts";

/** The polling interval of a waiting process. Milliseconds. */
const RETRY_MS = 100;

/**
 * Runs `body` while no other process holds the named lock. The lock of a dead process is taken
 * over. Two waiters that find the same dead owner at the same time may both acquire it, which is
 * harmless: they build the same output from the same sources.
 */
export async function withLock<T>(
  name: string,
  body: () => Promise<T>,
  directory = join(root, ".cache"),
): Promise<T> {
  const path = join(directory, `${name}.lock`);
  mkdirSync(directory, { recursive: true });
  while (!tryTake(path)) await delay(RETRY_MS);
  try {
    return await body();
  } finally {
    rmSync(path, { force: true });
  }
}

function tryTake(path: string) {
  try {
    writeFileSync(path, String(process.pid), { flag: "wx" });
    return true;
  } catch (error) {
    if (codeOf(error) !== "EEXIST") throw error;
  }
  if (ownerIsGone(path)) rmSync(path, { force: true });
  return false;
}

function ownerIsGone(path: string) {
  let owner: number;
  try {
    owner = Number(readFileSync(path, "utf8"));
  } catch (error) {
    if (codeOf(error) === "ENOENT") return false;
    throw error;
  }
  if (!Number.isInteger(owner) || owner <= 0) return false; // being written right now
  try {
    process.kill(owner, 0);
    return false;
  } catch (error) {
    return codeOf(error) === "ESRCH";
  }
}

const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code;
