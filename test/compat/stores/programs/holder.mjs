/**
 * Runs a recipe of the guide. Each message has an order's `id`, and one of these:
 * - `command: "create"` or `"read"`, which use the driver directly;
 * - `command: "decorate"`: adds other fields, and returns the record;
 * - `command: "update"`: calls `update` with one of `CHANGES`, and returns the record or an error;
 * - `command: "add"`: calls `changePrice`, and stops this process before each statement;
 * - `command: "race"`: calls it as `count` pairs of overlapping holders, each of which adds a cent.
 */
import { writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { connect } from "@conclave/client";
import { StaleFenceError } from "@conclave/client/fencing";
import { DRIVERS } from "./drivers.mjs";

const [file, heading, endpoint, table] = process.argv.slice(2);
const { locks } = await connect(endpoint, { timeout: "30s", session: { ttl: "10m" } });
const recipe = await import(file);
const driver = DRIVERS[heading](recipe.connection, table);
const report = (outcome) => writeSync(1, `${JSON.stringify(outcome)}\n`);
let stops = false;

const send = recipe.connection[driver.method];
recipe.connection[driver.method] = function (...args) {
  if (stops) {
    report("stopped");
    process.kill(process.pid, "SIGSTOP");
  }
  return send.apply(this, args);
};

/** Stealing spares the wait for the previous holder's session. */
const acquire = (id) => locks.acquire(`order/${id}`, { steal: true });

/** The outcome is the store's. `locks.request` would hide it behind the loss of the lock. */
async function add(id, lock, addedCents) {
  globalThis.client = { locks: { request: (_name, callback) => callback(lock) } };
  try {
    await recipe.changePrice(id, async (cents) => cents + addedCents);
    return "acknowledged";
  } catch (error) {
    return error instanceof StaleFenceError ? "rejected" : inspect(error);
  }
}

/** What the type `Changes` allows. An object with further fields also has that type. */
const CHANGES = {
  none: {},
  undefined: { cents: undefined },
  zero: { cents: 0 },
  negative: { cents: -7 },
  wider: { cents: 5, fence: 1, note: "other", id: 0, _id: 0 },
  fraction: { cents: 1.5 },
  nan: { cents: Number.NaN },
  infinite: { cents: Number.POSITIVE_INFINITY },
};

const COMMANDS = {
  async create({ id }) {
    await driver.create(id);
    return "created";
  },
  async decorate({ id }) {
    await driver.decorate(id);
    return driver.inspect(id);
  },
  async update({ id, revision, change }) {
    const result = await recipe.update(id, { revision }, CHANGES[change]).then(
      ({ cents }) => cents,
      ({ name }) => name,
    );
    return { result, stored: await driver.inspect(id) };
  },
  read: ({ id }) => driver.read(id),
  add: async ({ id, cents }) => add(id, await acquire(id), cents),
  async race({ id, count }) {
    const outcomes = [];
    for (let round = 0; round < count; round += 1) {
      const [previous, successor] = [await acquire(id), await acquire(id)];
      const delayMs = round % 4;
      const late = delayMs === 0 ? Promise.resolve() : sleep(delayMs);
      outcomes.push(
        ...(await Promise.all([add(id, previous, 1), late.then(() => add(id, successor, 1))])),
      );
    }
    return outcomes;
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line);
  stops = message.command === "add";
  report(await COMMANDS[message.command](message));
}
process.exit();
