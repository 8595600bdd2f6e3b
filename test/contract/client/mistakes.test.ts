// @module-tag kv
// @module-tag needs/node
// @module-tag needs/servers

/** Calls that cannot do what was meant fail before they have an effect. */
import { type Client, op } from "@conclave/client";
import { expressRateLimitStore } from "@conclave/client/rate-limit";
import { expect, expectTypeOf, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

const NO_RANGE = /\{ prefix.*\{ key/s;
const job = (): void => {};
const putOne = (client: Client) => client.txn().then(op.put("data/b", "1"));

const MISTAKES: readonly (readonly [string, (client: Client) => unknown, RegExp])[] = [
  ["getAll of a string", ({ kv }) => kv.getAll("data:"), NO_RANGE],
  ["count of a string", ({ kv }) => kv.count("data:"), NO_RANGE],
  ["deleteAll of a string", ({ kv }) => kv.deleteAll("data/a"), NO_RANGE],
  ["op.deleteAll of a string", () => op.deleteAll("data/a"), NO_RANGE],
  ["a mirror of a string", (client) => client.mirror("data:"), NO_RANGE],
  ["a second then", (client) => putOne(client).then(op.put("data/c", "1")).commit(), /then/],
  ["an empty txn", (client) => client.txn().commit(), /then/],
  ["a pattern for AWS", (client) => client.schedule("a", "0 12 * * ? *", job), /AWS/],
  ["BST", (client) => client.schedule("a", "0 3 * * *", job, { timezone: "BST" }), /ambiguous/],
  ["a wildcard address", (c) => c.services.register("api", { addr: "0.0.0.0:80" }), /wildcard/],
  [
    "two Express stores without a name",
    (client) => [expressRateLimitStore(client), expressRateLimitStore(client)],
    /name: "login"/,
  ],
  [
    "a health check that returns a response",
    ({ services }) => {
      const health = () => new Response("", { status: 503 }) as never;
      return services.register("api", { addr: "10.0.0.1:80" }, { health });
    },
    /must return true or false/,
  ],
];

describeEachServer("mistakes that the SDK can see", (server) => {
  const clients = clientsOf(server);

  test.each(MISTAKES)("%s is refused", async (_, call, message) => {
    const client = await clients.connect();
    await client.kv.put("data/a", "1");
    await expect(async () => await call(client)).rejects.toThrow(message);
    const { items } = await client.kv.getAll({ prefix: "" });
    expect(items.map(({ keyText }) => keyText)).toEqual(["data/a"]);
  });

  test("a schedule's name is free again once it is closed", async () => {
    const client = await clients.connect();
    const define = () => client.schedule("report", "0 0 1 1 *", job, { timezone: "UTC" });
    const first = define();
    expect(define).toThrow(/already has a schedule/);
    await first.close();
    await define().close();
  });

  test("once declares what it returns, and refuses what JSON would lose", async () => {
    const client = await clients.connect();
    const result = await client.once("date", () => ({ at: new Date(0) }));
    expectTypeOf(result).toEqualTypeOf<{ at: string }>();
    expect(result).toEqual({ at: "1970-01-01T00:00:00.000Z" });
    const output = await client.once("command", () => Buffer.of(7));
    expectTypeOf(output).toEqualTypeOf<{ type: "Buffer"; data: number[] }>();
    await expect(client.queue("files").add(Buffer.of(7))).rejects.toThrow(/cannot represent/);
    const lossy = [new Map(), new Uint8Array(1), /a/, new Headers(), new Date(Number.NaN)];
    for (const [at, part] of lossy.entries())
      await expect(client.once(`lossy/${at}`, () => ({ part }))).rejects.toThrow(
        /cannot represent/,
      );
  });

  test("a function that returns a generator is not done", async () => {
    const client = await clients.connect();
    const lazy = function* () {
      yield 1;
    };
    await expect(client.once("job", lazy)).rejects.toThrow(/generator/);
    expect(await client.once("job", () => "ran")).toBe("ran");
  });

  test("an election knows whether this client leads, and where the leader runs", async () => {
    const [client, other] = [await clients.connect(), await clients.connect()];
    const leaders = () => [client, other].map((each) => each.election("boss").isLeader);
    const term = await client.election("boss").campaign();
    expect(leaders()).toEqual([true, false]);
    const leader = await other.election("boss").leader();
    expect(leader?.pid).toBe(server.kind === "etcd" ? null : process.pid);
    const resigning = term.resign();
    expect(leaders()).toEqual([false, false]);
    await resigning;
  });
});
