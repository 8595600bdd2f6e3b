// @module-tag shards
// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

/** Runs the server of the guide to entities, unchanged, in real processes on a real PostgreSQL. */
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { request } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ShardOwners } from "@conclave/client";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { clientsOf, SHORTEST_SESSION } from "../support/client-support.ts";
import { describeEachServer } from "../support/each-server.ts";
import { freePorts } from "../support/free-ports.ts";
import { type PostgresProcess, startPostgres } from "../support/postgres-process.ts";
import { RunningCommand } from "../support/run-command.ts";
import { builtClient, postgresql } from "../support/tools.ts";
import { blocksIn, ENTITIES_GUIDE, javaScriptOf, programIn } from "./examples.ts";

const HOST = "127.0.0.1";
const GROUP = { count: 256 };
const PATIENCE = { timeout: 60_000, interval: 50 };
const TIMEOUT_MS = 180_000;

const BEFORE = `import { connect } from "conclave/client";
  const [endpoint, namespace] = process.argv.slice(2);
  const client = await connect(endpoint, { namespace, session: ${JSON.stringify(SHORTEST_SESSION)} });`;
const AFTER = `server.on("request", ({ url }) => console.log("request", url));
  await once(server, "listening");
  console.log("listening");`;

interface Server {
  readonly child: RunningCommand;
  readonly port: number;
}

let directory = "";
let postgres: PostgresProcess | undefined;
let database: pg.Pool | undefined;

beforeAll(async () => {
  if (!postgresql.present) return;
  // Inside this directory, so that the program resolves the same packages as this file.
  directory = await mkdtemp(join(import.meta.dirname, "run-"));
  const guide = programIn(ENTITIES_GUIDE);
  const source = [BEFORE, guide.source, AFTER].join("\n");
  await writeFile(join(directory, "server.mjs"), javaScriptOf({ ...guide, source }, ""));
  postgres = await startPostgres();
  // It sees PostgreSQL stop in one test, and after end(), which does not wait for its sockets.
  database = new pg.Pool({ connectionString: postgres.url }).on("error", () => {});
  await database.query(blocksIn(ENTITIES_GUIDE, "sql")[0]!);
}, TIMEOUT_MS);

afterAll(async () => {
  await database?.end();
  await postgres?.[Symbol.asyncDispose]();
  if (directory !== "") await rm(directory, { recursive: true });
});

async function textOf(id: string): Promise<string> {
  return (await database!.query("SELECT text FROM documents WHERE id = $1", [id])).rows[0].text;
}

async function post({ port }: Server, id: string, body: string): Promise<number> {
  const url = `http://${HOST}:${port}/${encodeURIComponent(id)}`;
  return (await fetch(url, { method: "POST", body })).status;
}

const isListening = ({ port }: Server): Promise<boolean> =>
  fetch(`http://${HOST}:${port}`).then(Boolean, () => false);

/** A request that the server has begun. The result sends its body, and returns the status. */
async function slowPost({ port }: Server, id: string): Promise<(body: string) => Promise<number>> {
  const options = { method: "POST", headers: { expect: "100-continue" }, agent: false };
  const slow = request(`http://${HOST}:${port}/${encodeURIComponent(id)}`, options);
  onTestFinished(() => void slow.destroy());
  await once(slow, "continue");
  return async (body) => (await once(slow.end(body), "response"))[0].resume().statusCode;
}

/** Resolves when the reader has the current text. */
async function read({ port }: Server, id: string) {
  const socket = new WebSocket(`ws://${HOST}:${port}/${encodeURIComponent(id)}`);
  onTestFinished(() => socket.close());
  const closed = once(socket, "close").then(([{ code }]) => code as number);
  const reader = { text: "", closed };
  socket.addEventListener("message", ({ data }) => (reader.text += data));
  await once(socket, "message");
  return reader;
}

const portOf = (owners: ShardOwners, id: string): unknown =>
  Object(owners.get(owners.shardOf(id))?.meta).port;

/** Waits until the server has its share, and returns ids that it owns. */
async function idsOf(owners: ShardOwners, { port }: Server, share: number): Promise<string[]> {
  const owned = () => owners.status().workers.find(({ meta }) => Object(meta).port === port);
  await expect.poll(() => owned()?.shards.length, PATIENCE).toBeOneOf([share, share + 1]);
  const ids = Array.from({ length: 100 }, (_, at) => `café #${at}`);
  return ids.filter((id) => portOf(owners, id) === port);
}

/** Posts numbered edits, each once, until it is stopped. */
function edit(entrance: Server, id: string) {
  const results: { readonly edit: string; readonly status: number }[] = [];
  let isStopped = false;
  const running = (async () => {
    for (let nth = 0; !isStopped; nth += 1) {
      const edit = `<${entrance.port} ${nth}>`;
      results.push({ edit, status: await post(entrance, id, edit) });
      await sleep(10);
    }
  })();
  return {
    id,
    results,
    /** Resolves when three more edits have been answered, and the last of them with success. */
    async untilServed(): Promise<void> {
      const count = results.length + 3;
      const isServed = () => results.length >= count && results.at(-1)!.status === 200;
      await expect.poll(isServed, PATIENCE).toBe(true);
    },
    /** Expects every acknowledged edit once and in order, and any other at most once. */
    async stop(): Promise<void> {
      isStopped = true;
      await running;
      const text = await textOf(id);
      const applied = results.filter(({ edit, status }) => status === 200 || text.includes(edit));
      expect(text).toBe(applied.map(({ edit }) => edit).join(""));
    },
  };
}

describeEachServer(
  "the server of the guide to entities",
  (server) => {
    const clients = clientsOf(server);
    beforeEach(() => database!.query("TRUNCATE documents").then(() => {}));

    async function start(given?: number): Promise<Server> {
      const port = given ?? (await freePorts(1))[0]!;
      const args = [server.deployment.endpoints[0]!, clients.namespace];
      const env = { ...process.env, DATABASE_URL: postgres!.url, POD_IP: HOST, PORT: `${port}` };
      const file = join(directory, "server.mjs");
      const child = new RunningCommand(process.execPath, [file, ...args], { env });
      onTestFinished(() => child[Symbol.asyncDispose]());
      await child.waitForOutput(/^listening$/m, PATIENCE.timeout);
      return { child, port };
    }

    test("loses no edit in a deploy, a kill and a pause", { timeout: TIMEOUT_MS }, async () => {
      const owners = await (await clients.connect()).shards("docs", GROUP).owners();
      const fleet = await Promise.all([start(), start(), start(), start()]);
      const [entrance, stopped, killed, paused] = fleet;
      await idsOf(owners, entrance, 64);
      const [ofStopped, ofKilled, ofPaused] = await Promise.all([
        idsOf(owners, stopped, 64),
        idsOf(owners, killed, 64),
        idsOf(owners, paused, 64),
      ]);
      const ids = [...ofStopped.slice(0, 3), ofKilled[0]!, ofPaused[0]!];
      const editors = ids.map((id) => edit(entrance, id));
      const untilServed = () => Promise.all(editors.map((each) => each.untilServed()));
      await untilServed();

      // The shards have to move while a request keeps their owner from exiting.
      const direct = await read(stopped, ids[0]!);
      const piped = await read(entrance, ids[0]!);
      const finishSlow = await slowPost(stopped, ofStopped[3]!);
      stopped.child.kill("SIGTERM");
      expect(await direct.closed).toBe(1012);
      await piped.closed;
      await untilServed();
      expect(await finishSlow("slow")).toBe(200);
      expect(await textOf(ofStopped[3]!)).toBe("slow");
      const again = await read(entrance, ids[0]!);
      expect(await stopped.child.result(PATIENCE.timeout)).toMatchObject({
        signal: "SIGTERM",
        stderr: "",
      });
      await untilServed();
      const results = editors.flatMap((each) => each.results);
      expect(results.filter(({ status }) => status !== 200)).toEqual([]);

      // Only `moved` can end the pipe to the paused process.
      const stuck = await read(entrance, ofPaused[0]!);
      paused.child.kill("SIGSTOP");
      killed.child.kill("SIGKILL");
      await stuck.closed;
      expect(await post(entrance, ofKilled[1]!, "after the kill")).toBe(200);
      expect(await post(entrance, ofPaused[1]!, "after the pause")).toBe(200);
      paused.child.kill("SIGCONT");
      expect(await post(paused, ofPaused[1]!, ", and through it")).toBe(200);
      expect(await textOf(ofPaused[1]!)).toBe("after the pause, and through it");
      await untilServed();
      await Promise.all(editors.map((each) => each.stop()));
      // That reader has every edit up to the last move of its document.
      expect(again.text).not.toBe("");
      expect((await textOf(ids[0]!)).startsWith(again.text)).toBe(true);
    });

    // The rest depends on the program, and not on the kind of server.
    if (server.kind !== "conclave") return;

    test("sends no request in a circle on a stale view", { timeout: TIMEOUT_MS }, async () => {
      const [port] = await freePorts(1);
      const docs = (await clients.connect()).shards("docs", GROUP);
      // What a crashed process at the same address leaves until its session expires.
      const [expiry, expired] = [new AbortController(), Promise.withResolvers<void>()];
      const meta = { host: HOST, port: port! };
      void docs.run(() => expired.promise, { meta, signal: expiry.signal });
      await expect.poll(async () => (await docs.status()).total, PATIENCE).toBe(GROUP.count);
      await expect.poll(async () => (await docs.status()).unowned, PATIENCE).toEqual([]);
      const restarted = await start(port);
      const arrivals = () => restarted.child.stdout.match(/^request \/a$/gm)?.length;
      const status = post(restarted, "a", "once");
      await expect.poll(arrivals, PATIENCE).toBe(2);
      expiry.abort();
      expired.resolve();
      expect([await status, arrivals(), await textOf("a")]).toEqual([200, 2, "once"]);
    });

    test("is fenced off from a row that a later owner has", { timeout: TIMEOUT_MS }, async () => {
      const sole = await start();
      expect(await post(sole, "a", "mine")).toBe(200);
      await database!.query("UPDATE documents SET text = 'theirs', fence = fence + 1");
      expect([await post(sole, "a", "late"), await textOf("a")]).toEqual([503, "theirs"]);
    });

    test("recovers from an outage of its database", { timeout: TIMEOUT_MS }, async () => {
      const owners = await (await clients.connect()).shards("docs", GROUP).owners();
      const fleet = await Promise.all([start(), start()]);
      const ids = await Promise.all(fleet.map((each) => idsOf(owners, each, 128)));
      const editors = ids.map(([id]) => edit(fleet[0], id!));
      const untilServed = () => Promise.all(editors.map((each) => each.untilServed()));
      const openOthers = () => Promise.all(ids.map(([, id]) => post(fleet[0], id!, "x")));
      await untilServed();
      await postgres!.restart(async () => {
        expect(await openOthers()).toEqual([503, 503]);
        await sleep(5_000);
      });
      await untilServed();
      expect(await openOthers()).toEqual([200, 200]);
      await Promise.all(editors.map((each) => each.stop()));
      for (const { child } of fleet) child.kill("SIGTERM");
      for (const { child } of fleet) {
        const { signal, stderr } = await child.result(PATIENCE.timeout);
        expect(signal).toBe("SIGTERM");
        expect(stderr).not.toContain("CONCLAVE_");
      }
    });

    test("ends its process if its worker fails", { timeout: TIMEOUT_MS }, async () => {
      const sole = await start();
      await (await clients.connect()).shards("docs").resize(7);
      const stderr = expect.stringContaining("has count 7, but this client has count 256");
      expect(await sole.child.result(PATIENCE.timeout)).toMatchObject({ code: 1, stderr });
    });

    test("finishes its requests when all processes stop", { timeout: TIMEOUT_MS }, async () => {
      const owners = await (await clients.connect()).shards("docs", GROUP).owners();
      const fleet = await Promise.all([start(), start(), start()]);
      const ids = await Promise.all(fleet.map(async (each) => (await idsOf(owners, each, 85))[0]!));
      const slow = await Promise.all(fleet.flatMap((each) => ids.map((id) => slowPost(each, id))));
      for (const { child } of fleet) child.kill("SIGTERM");
      for (const each of fleet) await expect.poll(() => isListening(each), PATIENCE).toBe(false);
      expect(await Promise.all(slow.map((finish) => finish("x")))).toEqual(Array(9).fill(200));
      expect(await Promise.all(ids.map(textOf))).toEqual(["xxx", "xxx", "xxx"]);
      const results = await Promise.all(fleet.map(({ child }) => child.result(PATIENCE.timeout)));
      expect(results).toMatchObject(Array(3).fill({ signal: "SIGTERM", stderr: "" }));
    });

    test("finishes its requests as the sole worker", { timeout: TIMEOUT_MS }, async () => {
      const sole = await start();
      const reader = await read(sole, "a");
      const finishSlow = await slowPost(sole, "a");
      sole.child.kill("SIGTERM");
      await expect.poll(() => isListening(sole), PATIENCE).toBe(false);
      expect(await finishSlow("last")).toBe(200);
      expect([await reader.closed, reader.text]).toEqual([1012, "last"]);
      expect(await sole.child.result(PATIENCE.timeout)).toMatchObject({
        signal: "SIGTERM",
        stderr: "",
      });
    });
  },
  { sizes: [1], needs: [builtClient, postgresql] },
);
