// @module-tag fencing
// @module-tag docs
// @module-tag needs/cores

import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTestServer, type TestServer } from "@conclave/testing";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { blocksIn, onSources, SCOPE } from "../../docs/examples.ts";
import { CuttingProxy } from "../../support/cutting-proxy.ts";
import { installedIn } from "../../support/installed-packages.ts";
import { runCommand } from "../../support/run-command.ts";
import { builtClient, missingOf } from "../../support/tools.ts";
import { Holder } from "./holder.ts";
import { PATIENCE_MS, type RunningStore, STORES, type Store } from "./stores.ts";

const GUIDE = "docs/guides/fence-other-stores.md";
const PROGRAMS = "test/compat/stores/programs";
const tools = [await installedIn(PROGRAMS, "the stores' drivers"), builtClient];
const page = await readFile(join(root, GUIDE), "utf8");
const table = blocksIn(GUIDE, "sql")[0]!
  .replace("TABLE", "TABLE IF NOT EXISTS")
  .replace("fence", "note text, fence");
let orderCount = 0;

type Edit = readonly [from: string, to: string];

/** Writes `changePrice` and the store's `update` beside the drivers. @returns the file */
async function writeRecipe(
  { heading, connection }: Store,
  [from, to]: Edit = ["", ""],
): Promise<string> {
  const [caller, ...recipes] = blocksIn(GUIDE, "typescript");
  const section = page.split("\n## ").find((text) => text.startsWith(`${heading}\n`))!;
  const source = `${caller}${recipes.find((recipe) => section.includes(recipe))}`;
  expect(source).toContain(from);
  const cache = join(root, PROGRAMS, ".cache");
  await mkdir(cache, { recursive: true });
  const directory = await mkdtemp(join(cache, "recipe-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, "recipe.mts");
  const exported = `export { ${connection} as connection, update };`;
  await writeFile(file, onSources(`${SCOPE}${source.replace(from, to)}${exported}`));
  return file;
}

/**
 * Lets two holders raise the price of an order, once for every interleaving of their statements.
 * The test fails at the first one that loses an update.
 * @returns the outcomes of the previous holder
 */
async function checkInterleavings(previous: Holder, successor: Holder): Promise<Set<unknown>> {
  const outcomes = new Set<unknown>();
  const prefixes: Holder[][] = [[]];
  for (const prefix of prefixes) {
    const id = ++orderCount;
    await successor.ask({ command: "create", id });
    await previous.ask({ command: "add", id, cents: 1 });
    await successor.ask({ command: "add", id, cents: 10 });
    const turns: Holder[] = [];
    while (previous.isStopped || successor.isStopped) {
      const hasChoice = turns.length >= prefix.length && previous.isStopped && successor.isStopped;
      if (hasChoice) prefixes.push([...turns, previous]);
      const holder = prefix[turns.length] ?? (successor.isStopped ? successor : previous);
      turns.push(holder);
      await holder.step();
    }
    const order = turns.map((holder) => (holder === previous ? "previous" : "successor")).join();
    expect(successor.outcome, order).toBe("acknowledged");
    expect(previous.outcome, order).toMatch(/^(acknowledged|rejected)$/);
    const cents = await successor.ask({ command: "read", id });
    expect(cents, `lost update: ${order}`).toBe(previous.outcome === "acknowledged" ? 11 : 10);
    outcomes.add(previous.outcome);
  }
  return outcomes;
}

for (const store of STORES) {
  const missing = missingOf([...tools, ...store.tools]);

  describe.skipIf(missing !== "")(
    `the recipe for ${store.name}${missing}`,
    { timeout: PATIENCE_MS },
    () => {
      let conclave: TestServer;
      let directory: string;
      let running: RunningStore;

      beforeAll(async () => {
        directory = await mkdtemp(join(tmpdir(), "conclave-store-"));
        conclave = await startTestServer();
        running = await store.start(directory);
      }, PATIENCE_MS);

      afterAll(async () => {
        await running?.server?.[Symbol.asyncDispose]();
        await conclave?.close();
        await rm(directory, { recursive: true, force: true });
      });

      test.runIf(store.name === "S3")("gives a new version the default retention", async () => {
        const script = `
          const { connection: s3, update } = await import(${JSON.stringify(await writeRecipe(store))});
          const object = { Bucket: "locked", Key: "orders/1.json" };
          const Rule = { DefaultRetention: { Mode: "GOVERNANCE", Days: 2 } };
          await s3.createBucket({ Bucket: "locked", ObjectLockEnabledForBucket: true });
          await s3.putObjectLockConfiguration({ Bucket: "locked", ObjectLockConfiguration: { ObjectLockEnabled: "Enabled", Rule } });
          await s3.putObject({ ...object, Body: "{}", ObjectLockMode: "GOVERNANCE", ObjectLockRetainUntilDate: new Date(Date.now() + 3_600_000) });
          await update(1, { revision: 5 }, { cents: 2 });
          console.log(Math.round(((await s3.headObject(object)).ObjectLockRetainUntilDate - Date.now()) / 86_400_000));`;
        const env = { PATH: process.env.PATH, ...running.env, BUCKET: "locked" };
        const args = ["--input-type=module", "-e", script];
        const options = { env, timeoutMs: PATIENCE_MS };
        const { stdout, stderr } = await runCommand(process.execPath, args, options);
        expect(stdout, stderr).toBe("2\n");
      });

      async function startHolder(edit?: Edit, storeEnv = running.env): Promise<Holder> {
        const args = [await writeRecipe(store, edit), store.heading, conclave.endpoint, table];
        const env = { PATH: process.env.PATH, ...storeEnv };
        const holder = new Holder(process.execPath, [join(root, PROGRAMS, "holder.mjs"), ...args], {
          env,
        });
        onTestFinished(() => holder[Symbol.asyncDispose]());
        return holder;
      }

      const check = async (edit?: Edit) =>
        checkInterleavings(await startHolder(edit), await startHolder(edit));

      test("loses no acknowledged update, wherever the holders are stopped", async () => {
        expect(await check()).toEqual(new Set(["acknowledged", "rejected"]));
      });

      test("loses an update without the lock's fence", async () => {
        const constant: Edit = ["({ fence }) =>", "(_, fence = { revision: 1 }) =>"];
        await expect(check(constant)).rejects.toThrow("lost update");
      });

      if (store.name === "S3") {
        test("loses an update without the fence in the body", async () => {
          await expect(check([", fence: fence.revision", ""])).rejects.toThrow("lost update");
        });
      }

      test("accepts a write that changes nothing, with a fence as large as those after a restore", async () => {
        const holder = await startHolder([
          "({ fence }) =>",
          "(_, fence = { revision: 2 ** 53 - 1 }) =>",
        ]);
        const id = ++orderCount;
        await holder.ask({ command: "create", id });
        await holder.ask({ command: "add", id, cents: 0 });
        for (let count = 0; count < store.statementCount; count += 1) {
          expect(holder.outcome).toBe("stopped");
          await holder.step();
        }
        expect(holder.outcome).toBe("acknowledged");
      });

      test("changes only the price and the fence, whatever the changes contain", async () => {
        const holder = await startHolder();
        const id = ++orderCount;
        await holder.ask({ command: "create", id });
        const before = (await holder.ask({ command: "decorate", id })) as object;
        expect(before).toMatchObject({ note: "żółć" });
        const update = (change: string) =>
          holder.ask({ command: "update", id, revision: 9, change });
        const storedWith = (cents: number) => ({ ...before, cents, fence: 9 });
        for (const [change, cents] of Object.entries({
          negative: -7,
          none: -7,
          undefined: -7,
          wider: 5,
          zero: 0,
        })) {
          expect(await update(change), change).toEqual({
            result: cents,
            stored: storedWith(cents),
          });
        }
        for (const change of ["fraction", "nan", "infinite"]) {
          expect(await update(change), change).toEqual({
            result: "RangeError",
            stored: storedWith(0),
          });
        }
      });

      // SQLite runs in the process, so it has no response to lose.
      if (store.name !== "SQLite") {
        test("does not report a stored write as rejected after losing its response", async () => {
          const env = JSON.stringify(running.env);
          const [address] = /127\.0\.0\.1:\d+/.exec(env)!;
          await using proxy = await CuttingProxy.start(address);
          const previous = await startHolder(
            undefined,
            JSON.parse(env.replace(address, proxy.endpoint)),
          );
          const successor = await startHolder();
          const id = ++orderCount;
          await successor.ask({ command: "create", id });
          await previous.ask({ command: "add", id, cents: 1 });
          for (let count = 0; count < store.writeIndex; count += 1) await previous.step();
          proxy.arm({ direction: "down", afterBytes: 0, kind: "black-hole" });
          const writing = previous.step();
          await expect.poll(() => successor.ask({ command: "read", id })).toBe(1);
          await successor.ask({ command: "update", id, revision: 2 ** 40, change: "none" });
          proxy.resetAll();
          await writing;
          expect(previous.outcome).toMatch(
            /ECONNRESET|MaxRetriesPerRequestError|Connection lost|MongoNetworkError/,
          );
        });
      }

      test("throws for a missing record", async () => {
        const holder = await startHolder();
        await holder.ask({ command: "create", id: ++orderCount });
        await holder.ask({ command: "add", id: ++orderCount, cents: 1 });
        await holder.step();
        expect(holder.outcome).toMatch(/^(rejected|NoSuchKey)/);
      });

      test("loses no acknowledged update when the statements of holders run concurrently", async () => {
        const holder = await startHolder();
        const id = ++orderCount;
        await holder.ask({ command: "create", id });
        const outcomes = (await holder.ask({ command: "race", id, count: 24 })) as string[];
        expect(new Set(outcomes)).toEqual(new Set(["acknowledged", "rejected"]));
        const acknowledged = outcomes.filter((outcome) => outcome === "acknowledged");
        expect(await holder.ask({ command: "read", id })).toBe(acknowledged.length);
      });

      test("compiles with the types of its driver", async () => {
        const compiler = join(root, "node_modules/typescript-native/bin/tsc");
        const options =
          "--ignoreConfig --noEmit --strict --skipLibCheck --module nodenext --target esnext --types node";
        const args = [compiler, ...options.split(" "), await writeRecipe(store)];
        const { code, stdout, stderr } = await runCommand(process.execPath, args, {
          timeoutMs: PATIENCE_MS,
        });
        expect(code, stdout + stderr).toBe(0);
      });
    },
  );
}
