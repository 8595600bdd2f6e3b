// @module-tag network
// @module-tag needs/node
// @module-tag needs/servers

import { inspect } from "node:util";
import { Status } from "@conclave/base";
import { connect, createClient, FOREVER, type OpenTransport } from "@conclave/client";
import { createChannel } from "@conclave/rpc";
import { expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { freePorts } from "../../support/free-ports.ts";

/** A transport that refuses every call until `isUp` is set, as while no member runs. */
function absentCluster() {
  const cluster = { isUp: false, answersLocalReads: false, refused: 0 };
  const refusal = {
    code: Status.UNAVAILABLE,
    message: "connect ECONNREFUSED",
    trailers: new Map<string, string>(),
    mayHaveReachedServer: false,
    endpoint: null,
  };
  const transport: OpenTransport = (endpoints) => {
    const channel = createChannel({ endpoints });
    return {
      unary(path, request, options, callback) {
        const isLocalRead = options.destination === "near" && !options.metadata?.hasleader;
        const isAnswered = cluster.isUp || (cluster.answersLocalReads && isLocalRead);
        if (isAnswered) return channel.unary(path, request, options, callback);
        cluster.refused += 1;
        setImmediate(() => callback(refusal, null));
      },
      stream: (path, options, handler) =>
        channel.stream(path, cluster.isUp ? options : { endpoint: "absent:1" }, handler),
      close: () => channel.close(),
    };
  };
  return { cluster, options: { transport, retry: { delay: 1, maxDelay: 1 } } };
}

test("createClient throws at once for an invalid argument", () => {
  expect(() => createClient(undefined as never)).toThrow(/endpoints must be/);
  expect(() => createClient("not an endpoint")).toThrow(TypeError);
  expect(() => createClient("127.0.0.1:1", { timeout: FOREVER })).toThrow(RangeError);
});

const [port] = await freePorts(1);

test("a TLS file is read at the first use, which names a missing one", async () => {
  const options = { tls: { caFile: "missing/ca.crt" }, retry: { retries: 0 } };
  await using client = createClient(`https://127.0.0.1:${port}`, options);
  const cause = "tls.caFile cannot be read: ENOENT";
  await expect(client.kv.get("key")).rejects.toThrow(cause);
  await expect(client.mirror("flags/")).rejects.toThrow(cause);
  await expect(connect(`https://127.0.0.1:${port}`, options)).rejects.toThrow(TypeError);
});

test("a wait for the cluster ends with its limit, its signal or the client", async () => {
  const client = createClient(`127.0.0.1:${port}`, absentCluster().options);
  const codeOf = (work: Promise<unknown>) => work.catch(({ code }) => code);
  const stop = new AbortController();
  const cancelled = codeOf(client.mirror({ key: "a" }, undefined, { signal: stop.signal }));
  const closed = codeOf(client.services.use("web"));
  expect((await client.live("a", String, { fallback: "none" })).value).toBe("none");
  expect(await codeOf(client.services.use("web", { wait: 50 }))).toBe("UNAVAILABLE");
  expect(await codeOf(client.services.register("web", { addr: "a:1" }, { timeout: 50 }))).toBe(
    "TIMEOUT",
  );
  stop.abort();
  expect(await cancelled).toBe("CANCELLED");
  await client.close();
  expect(await closed).toBe("CLOSED");
});

test("the first attempt to load a view counts towards its wait", async () => {
  const { cluster, options } = absentCluster();
  await using client = createClient(`127.0.0.1:${port}`, { ...options, retry: { retries: 0 } });
  await expect(client.services.use("web", { wait: 0 })).rejects.toThrow("ECONNREFUSED");
  expect(cluster.refused).toBe(1);
});

test("the password of an endpoint appears in no error, state or warning", async () => {
  const options = { retry: { retries: 0 }, session: { ttl: "1s" } } as const;
  await using client = createClient(`http://:secret@127.0.0.1:${port}`, options);
  const warned = new Promise<Error>((resolve) => {
    process.on("warning", function onWarning(warning) {
      if (!warning.message.includes(`:${port}`)) return;
      process.off("warning", onWarning);
      resolve(warning);
    });
  });
  const error = await client.kv.get("key").catch((thrown) => thrown);
  for (const shown of [error, await warned, client.connection.cause]) {
    expect(shown.message).toContain(`http://127.0.0.1:${port}`);
    expect(inspect(shown)).not.toContain("secret");
  }
});

describeEachServer(
  "a client without a running cluster",
  (server) => {
    const auth = { username: "alice", password: "secret" };

    test("makes no call, and asks for no password, until its first use", async () => {
      const { cluster, options } = absentCluster();
      let asked = 0;
      const password = () => `secret ${++asked}`;
      const { endpoints } = server.deployment;
      await createClient(endpoints, { ...options, auth: { ...auth, password } }).close();
      expect([cluster.refused, asked]).toEqual([0, 0]);
    });

    test.each([
      ["without", {}],
      ["with", { auth }],
    ])(
      "starts its background work when the cluster appears, %s credentials",
      async (_, given) => {
        const { cluster, options } = absentCluster();
        const namespace = server.prefix("late");
        const { endpoints } = server.deployment;
        await using other = await connect(endpoints, { namespace });
        await other.queue<string>("mails").add("hello");
        const { revision } = await other.kv.put("greeting", "hello");

        await using client = createClient(endpoints, { ...options, ...given, namespace });
        const started = new Set<string>();
        const runUntilEnd = (what: string, hold: { until(): Promise<void> }) => {
          started.add(what);
          return hold.until();
        };
        void client.election("relay").lead((term) => runUntilEnd("leader", term));
        void client.shards("feeds", { count: 1 }).run((shard) => runUntilEnd("shard", shard));
        client.queue<string>("mails").work(() => void started.add("worker"));
        client.schedule("tick", "* * * * * *", () => void started.add("schedule"));
        void client
          .watch("greeting", { from: revision })
          .next()
          .then(() => started.add("watch"));
        void client.services
          .register("web", { addr: "127.0.0.1:80" }, { drain: 0 })
          .then(() => started.add("registration"));
        void client.mirror({ key: "greeting" }).then(() => started.add("mirror"));
        void client
          .shards("feeds")
          .owners()
          .then(() => started.add("owners"));
        void client.services.use("web").then(() => started.add("view"));
        await expect(client.kv.get("greeting")).rejects.toMatchObject({ code: "UNAVAILABLE" });
        expect(started.size).toBe(0);

        cluster.isUp = true;
        await expect
          .poll(() => [...started].sort(), { timeout: 50_000 })
          .toEqual([
            "leader",
            "mirror",
            "owners",
            "registration",
            "schedule",
            "shard",
            "view",
            "watch",
            "worker",
          ]);
      },
      60_000,
    );

    test("keeps waiting after a member without a leader has answered a serializable read", async () => {
      const { cluster, options } = absentCluster();
      cluster.answersLocalReads = true;
      const withoutRetries = { ...options, retry: { retries: 0 } };
      await using client = createClient(server.deployment.endpoints, withoutRetries);
      await client.kv.get("clock", { serializable: true }); // as a schedule does
      const opening = client.mirror(server.prefix("config"));
      await expect.poll(() => cluster.refused).toBeGreaterThan(2);
      cluster.isUp = true;
      expect((await opening).size).toBe(0);
    });

    test.each([
      ["without", {}],
      ["with", { auth }],
    ])(
      "connect retries for as long as an explicit timeout allows, %s credentials",
      async (_, given) => {
        const { cluster, options } = absentCluster();
        const { endpoints } = server.deployment;
        await expect(connect(endpoints, { ...options, ...given })).rejects.toMatchObject({
          code: "UNAVAILABLE",
        });
        expect(cluster.refused).toBe(11);

        const connecting = connect(endpoints, { ...options, ...given, timeout: "1m" });
        await expect.poll(() => cluster.refused, { timeout: 10_000 }).toBeGreaterThan(40);
        cluster.isUp = true;
        await (await connecting).close();
      },
    );
  },
  { sizes: [1] },
);
