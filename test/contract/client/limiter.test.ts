// @module-tag rate-limits
// @module-tag needs/node
// @module-tag needs/servers

import { join } from "node:path";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { RunningCommand } from "../../support/run-command.ts";

const TXN = "/etcdserverpb.KV/Txn";
/** A stall of the machine can exceed the default. */
const timeout = "30s";

const program = join(import.meta.dirname, "limiter-program.ts");

describeEachServer(
  "a limiter",
  (server) => {
    const clients = clientsOf(server);
    /** On a real clock, a slow response makes a client reserve its permits for longer. */
    const connectTimeless = async () => (await clients.connectTimeless()).client;

    test("shares the rate among all clients, and reports the remaining permits and when to retry", async () => {
      const [a, b] = [await connectTimeless(), await connectTimeless()];
      const options = { rate: 3, per: "1m", timeout } as const;
      const startedMs = performance.now();
      const first = await a.limiter("api", options).take("ada");
      expect(first).toEqual({ allowed: true, remaining: 2, retryAfter: 0 });
      expect(await b.limiter("api", options).take("ada", { count: 2 })).toMatchObject({
        allowed: true,
        remaining: 0,
      });
      const refused = await a.limiter("api", options).take("ada");
      expect(refused).toMatchObject({ allowed: false, remaining: 0 });
      expect(refused.retryAfter).toBeGreaterThan(59_000 - (performance.now() - startedMs));
      expect(refused.retryAfter).toBeLessThan(62_000);
      expect(await a.limiter("api", options).take("bob")).toMatchObject({ remaining: 2 });
      expect(await a.limiter("web", options).take("ada")).toMatchObject({ remaining: 2 });
    });

    test("counts an empty key, and a key that ends with a slash, separately from the keys that begin with it", async () => {
      const limiter = (await clients.connect()).limiter("paths", { rate: 3, per: "1m", timeout });
      for (const remaining of [2, 1]) {
        for (const key of ["/shop/cart", "/shop/", undefined]) {
          expect(await limiter.take(key)).toMatchObject({ allowed: true, remaining });
        }
      }
    });

    test("sends one request for many calls, and none while no permit is free", async () => {
      const { client, faults } = await clients.connectTimeless();
      const limiter = client.limiter("api", { rate: 1_000, per: "1m", timeout });
      let allowed = 0;
      for (let call = 0; call < 1_500; call += 1) {
        if ((await limiter.take("ada")).allowed) allowed += 1;
      }
      expect(allowed).toBe(1_000);
      expect(faults.calls.get(TXN)).toBeLessThan(60);
    });

    test("serves many concurrent callers with one request", async () => {
      const { client, faults } = await clients.connectTimeless();
      const limiter = client.limiter("api", { rate: 100, per: "1m", timeout });
      await limiter.take("bob"); // Grants a lease.
      const before = faults.calls.get(TXN) ?? 0;
      const answers = await Promise.all(Array.from({ length: 130 }, () => limiter.take("ada")));
      expect(answers.filter((answer) => answer.allowed).length).toBe(100);
      expect((faults.calls.get(TXN) ?? 0) - before).toBeLessThanOrEqual(3);
    });

    test("rejects calls beyond the limit of waiters for one key", async () => {
      const client = await clients.connect();
      const limiter = client.limiter("api", { rate: 20_000, per: "1m", timeout });
      const calls = Array.from({ length: 10_002 }, () => limiter.take("ada"));
      const ends = await Promise.allSettled(calls);
      const refused = ends.filter(({ status }) => status === "rejected");
      const full = { status: "rejected", reason: { code: "LOCAL_QUEUE_FULL" } };
      expect(refused).toMatchObject([full, full]);
    });

    test("frees a permit after its period, and keeps its key on a lease that is not renewed", async () => {
      const { client, clock } = await clients.connectTimeless();
      const limiter = client.limiter("api", { rate: 1, per: "20s", timeout });
      expect((await limiter.take()).allowed).toBe(true);
      const { allowed, retryAfter } = await limiter.take();
      expect(allowed).toBe(false);
      expect(retryAfter).toBeLessThan(21_000);
      clock.advance(retryAfter + 1);
      expect((await limiter.take()).allowed).toBe(true);
      const [key] = (await client.kv.getAll("conclave.limits/")).items;
      expect(key?.leaseId).not.toBe(0n);
      expect((await client.leases.timeToLive(key!.leaseId))?.grantedTtl).toBeLessThanOrEqual(
        60_000,
      );
    });

    test("of a newly started process knows the age of other processes' permits", async () => {
      const options = { rate: 2, per: "20s", exact: true, timeout } as const;
      const startedMs = performance.now();
      await (await connectTimeless()).limiter("api", options).take("ada", { count: 2 });
      await new Promise((resolve) => setTimeout(resolve, 5_000)); // The server's clock cannot be moved.
      const limiter = (await clients.connect()).limiter("api", options);
      const { allowed, retryAfter } = await limiter.take("ada");
      expect(allowed).toBe(false);
      expect(retryAfter).toBeGreaterThan(19_500 - (performance.now() - startedMs));
      expect(retryAfter).toBeLessThan(19_000);
    });

    test("returns, reports and resets taken permits", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const [here, there] = [a, b].map((client) =>
        client.limiter("api", { rate: 5, per: "1m", timeout }),
      );
      await here!.take("ada", { count: 3 });
      await here!.giveBack("ada");
      expect(await there!.peek("ada")).toMatchObject({ allowed: true, remaining: 3 });
      await there!.giveBack("ada", { count: 2 });
      expect(await here!.peek("ada")).toMatchObject({ remaining: 5 });
      await here!.take("ada", { count: 5 });
      expect(await there!.take("ada")).toMatchObject({ allowed: false });
      await there!.reset("ada");
      expect(await there!.take("ada")).toMatchObject({ allowed: true, remaining: 4 });
    });

    test("counts a permit once if its response was lost", async () => {
      const { client, faults } = await clients.connectFaulty();
      const limiter = client.limiter("api", { rate: 3, per: "1m", timeout });
      await limiter.take("bob");
      faults.failNext(TXN, "drop-answer");
      expect(await limiter.take("ada")).toEqual({ allowed: true, remaining: 2, retryAfter: 0 });
    });

    test("continues when an administrator revokes the lease of a limit", async () => {
      const client = await clients.connect();
      const limiter = client.limiter("api", { rate: 2, per: "1m", timeout });
      await limiter.take("ada");
      const [key] = (await client.kv.getAll("conclave.limits/")).items;
      await client.leases.revoke(key!.leaseId);
      expect((await limiter.take("bob")).allowed).toBe(true);
    });

    test("applies its configured policy while the server is unavailable, and retries after a second", async () => {
      const { client, faults, clock } = await clients.connectTimeless({ retry: { retries: 0 } });
      const options = { rate: 2, per: "1m", timeout } as const;
      faults.faultOf = () => "drop-request";
      await expect(client.limiter("api", options).take()).rejects.toMatchObject({
        code: expect.stringMatching(/^(UNAVAILABLE|TIMEOUT)$/),
      });
      const allowing = client.limiter("api", { ...options, unavailable: "allow" });
      expect(await allowing.take()).toEqual({ allowed: true, remaining: 1, retryAfter: 0 });
      const refusing = client.limiter("api", { ...options, unavailable: "refuse" });
      expect(await refusing.take()).toEqual({ allowed: false, remaining: 0, retryAfter: 1_000 });
      const asked = new Map(faults.calls);
      await Promise.all(Array.from({ length: 50 }, () => refusing.take()));
      expect(faults.calls).toEqual(asked);
      faults.faultOf = () => undefined;
      clock.advance(1_001);
      expect(await refusing.take()).toMatchObject({ allowed: true, remaining: 1 });
    });

    test.each([
      { why: "no rate", options: {}, error: /rate must be a positive integer/ },
      {
        why: "a rate of 0",
        options: { rate: 0, per: "1s" },
        error: /rate must be a positive integer/,
      },
      { why: "no length", options: { rate: 1 }, error: /per must be/ },
      { why: "a length of 1 ms", options: { rate: 1, per: 1 }, error: /per must be at least 100/ },
      {
        why: "an unknown policy",
        options: { rate: 1, per: "1s", unavailable: "ignore" },
        error: /unavailable must be "throw" or "refuse" or "allow"/,
      },
    ])("rejects $why, and names the valid values", async ({ options, error }) => {
      const client = await clients.connect();
      const limiter = client.limiter("api", options as never);
      await expect(limiter.take()).rejects.toThrow(error);
    });

    test("rejects a request for more permits than the limit", async () => {
      const client = await clients.connect();
      const limiter = client.limiter("api", { rate: 2, per: "1s" });
      await expect(limiter.take("a", { count: 3 })).rejects.toThrow("from 1 to 2 (the rate)");
    });
  },
  { sizes: [1] },
);

describeEachServer(
  "a limiter",
  (server) => {
    const clients = clientsOf(server);

    test("processes whose clocks differ by hours, of which some are killed, never exceed the rate together, and never stop", async () => {
      const rate = 50;
      const perMs = 1_000;
      const [endpoint = ""] = server.deployment.endpoints;
      const start = (wrongByMs: number) =>
        new RunningCommand(process.execPath, [
          program,
          ...[endpoint, clients.namespace, rate, perMs, wrongByMs].map(String),
        ]);
      const processes = [0, 3_600_000, -7_200_000, 86_400_000].map(start);
      const taken = () =>
        processes
          .map(({ stdout }) => stdout)
          .join("")
          .split("\n").length - 1;
      const untilTaken = (count: number) =>
        eventually(() => expect(taken()).toBeGreaterThan(count), 40_000);
      try {
        await Promise.all(processes.slice(0, 2).map((each) => each.waitForOutput(/\n/, 40_000)));
        await untilTaken(taken() + rate);
        for (const killed of processes.slice(0, 2)) killed.kill("SIGKILL");
        processes.push(start(-60_000));
        await untilTaken(taken() + 3 * rate);
      } finally {
        for (const each of processes) each.kill("SIGKILL");
      }
      const takes = processes
        .flatMap(({ stdout }) => stdout.split("\n").slice(0, -1))
        .map((line) => line.split(" ").map(Number) as [calledMs: number, returnedMs: number]);
      // A process can be descheduled between a grant and its timestamp, so a window counts the calls that lie entirely within it.
      const countFrom = (startMs: number) =>
        takes.filter(([from, to]) => from >= startMs && to < startMs + perMs).length;
      expect(Math.max(...takes.map(([from]) => countFrom(from)))).toBeLessThanOrEqual(rate);
    }, 120_000);
  },
  { sizes: [1], isLong: true },
);
