// @module-tag elections
// @module-tag needs/processes

import type { Client, Term } from "@conclave/client";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { Etcdctl } from "../../support/etcdctl.ts";
import { eventually } from "../../support/eventually.ts";
import { etcdctl } from "../../support/tools.ts";

const warnings: string[] = [];
process.on("warning", ({ message }) => warnings.push(message));

describeEachServer(
  "priorities in an election",
  (server) => {
    const clients = clientsOf(server);
    const candidates = (client: Client, count: number) =>
      eventually(async () => expect(await client.election("e").candidates()).toHaveLength(count));

    /** Leads until stopped, and logs the start and the end of each body. */
    function lead(client: Client, log: string[], value: string, priority = 0) {
      const stop = new AbortController();
      const body = async (term: Term) => {
        log.push(`+${value}`);
        await term.until();
        await term.kv.put("state", value); // The term is still valid.
        log.push(`-${value}`);
      };
      const done = client
        .election("e", { value, priority })
        .lead(body, { signal: stop.signal, settle: 0 });
      return () => {
        stop.abort();
        return done;
      };
    }

    test("a preferred candidate takes over after the leader's body has ended, ahead of 45 others", async () => {
      const [client, log] = [await clients.connect(), [] as string[]];
      const stops = [lead(client, log, "first")];
      await eventually(() => expect(log).toEqual(["+first"]));
      for (let at = 0; at < 45; at++) stops.push(lead(client, log, "other"));
      await candidates(client, 46);
      const stopPreferred = lead(await clients.connect(), log, "preferred", 5);
      await eventually(() => expect(log).toEqual(["+first", "-first", "+preferred"]));
      await candidates(client, 47);
      // Other etcd clients treat the oldest key as the leader.
      const { items } = await client.kv.getAll("e/", { sort: { by: "create" }, limit: 1 });
      expect(items[0]?.text).toBe("preferred");
      expect((await client.election("e").leader())?.priority).toBe(5);
      expect(warnings).toEqual([]);
      await Promise.all(stops.map((stop) => stop()));
      await stopPreferred();
    });

    test("equal priorities do not take over, and the highest that waits is the next to run", async () => {
      const [client, log] = [await clients.connect(), [] as string[]];
      const stops = [];
      for (const [at, priority] of [9, 0, 3, 9, 9].entries()) {
        stops.push(lead(client, log, `${at}`, priority));
        await candidates(client, at + 1);
      }
      await eventually(() => expect(log).toEqual(["+0"]));
      await stops[0]!();
      await eventually(() => expect(log).toEqual(["+0", "-0", "+3"]));
      await Promise.all(stops.map((stop) => stop()));
    });

    test("the leader continues while a candidate of another client is before the preferred one", async () => {
      const [client, log] = [await clients.connect(), [] as string[]];
      const stopFirst = lead(client, log, "first");
      await eventually(() => expect(log).toEqual(["+first"]));
      const leaseId = await client.session.open();
      await client.kv.put(`e/${leaseId.toString(16)}`, "go", { leaseId });
      const stopPreferred = lead(client, log, "preferred", 1);
      await candidates(client, 3);
      await client.kv.put("later", "");
      expect(log).toEqual(["+first"]);
      await client.kv.delete(`e/${leaseId.toString(16)}`);
      await expect.poll(() => log, { timeout: 20_000 }).toEqual(["+first", "-first", "+preferred"]);
      await Promise.all([stopFirst(), stopPreferred()]);
    });

    test("a priority outside 0 to 999 is refused", async () => {
      const client = await clients.connect();
      for (const priority of [-1, 1.5, 1_000]) {
        expect(() => client.election("e", { priority })).toThrow(/priority must be .* 0 to 999/);
      }
    });
  },
  { sizes: [1] },
);

describeEachServer(
  "priorities with etcdctl",
  (server) => {
    const clients = clientsOf(server);

    test("etcdctl observes a takeover, waits for the preferred leader, and leads after it", async () => {
      const client = await clients.connect({ namespace: "" });
      const name = `${clients.namespace}elect`;
      const election = client.election(name);
      const queueIs = (...values: string[]) =>
        eventually(async () =>
          expect((await election.candidates()).map(({ text }) => text)).toEqual(values),
        );
      const stop = new AbortController();
      const [hasStarted, mayEnd] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const body = async (term: Term) => {
        hasStarted.resolve();
        await term.until();
        await mayEnd.promise;
      };
      const first = client.election(name, { value: "first" });
      const leading = first.lead(body, { signal: stop.signal, settle: "100ms" });
      await hasStarted.promise;
      await using observer = new Etcdctl(server).start("elect", "--listen", name);
      await observer.waitForOutput(/^first$/m);

      const preferred = client.election(name, { value: "preferred", priority: 5 }).campaign();
      await queueIs("first", "preferred");
      await using foreign = new Etcdctl(server).start("elect", name, "theirs");
      await queueIs("first", "preferred", "theirs");
      mayEnd.resolve();
      const term = await preferred;
      await observer.waitForOutput((output) => output.includes(`${term.key}\npreferred\n`));
      await queueIs("preferred", "theirs", "first");
      expect(foreign.stdout).toBe("");

      await term.resign();
      await foreign.waitForOutput(/^theirs$/m);
      expect(await election.leader()).toMatchObject({ text: "theirs", priority: 0 });
      stop.abort();
      await leading;
    });
  },
  { sizes: [1], needs: [etcdctl] },
);
