// @module-tag elections
// @module-tag needs/processes

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { join } from "node:path";
import { ConclaveError } from "@conclave/client";
import { expect, test } from "vitest";
import { HeldCaller } from "../../contract/client/failure-modes/held-caller.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { RunningCommand } from "../../support/run-command.ts";

const TXN = "/etcdserverpb.KV/Txn";

const program = join(import.meta.dirname, "leader-program.ts");

describeEachServer(
  "SDK leaders under faults",
  (server) => {
    const clients = clientsOf(server);

    test("a signal that aborts just as the election is won resigns without running the body", async () => {
      const [client, other] = [await clients.connect(), await clients.connect()];
      const stop = new AbortController();
      const abort = (): void => stop.abort();
      subscribe("conclave.hold.begin", abort);
      try {
        await client
          .election("e")
          .lead(() => expect.unreachable("it was stopped"), { signal: stop.signal });
      } finally {
        unsubscribe("conclave.hold.begin", abort);
      }
      expect(await other.election("e").leader()).toBeNull();
    });

    test("a signal that aborts before the winning response arrives deletes the entry", async () => {
      const wrap = (channel: ConstructorParameters<typeof HeldCaller>[0]) =>
        new HeldCaller(channel);
      const { client, caller } = await clients.connectThrough(wrap);
      const other = await clients.connect();
      const stop = new AbortController();
      await client.session.open();
      caller.hold("answers", TXN);
      const leading = client
        .election("e")
        .lead(() => expect.unreachable("nobody wants it any more"), { signal: stop.signal });
      await eventually(() => expect(caller.heldCount).toBe(1), 5_000, 1);
      await eventually(async () => expect(await other.election("e").leader()).not.toBeNull());
      stop.abort();
      await leading;
      caller.letGo();
      await eventually(async () => expect(await other.election("e").leader()).toBeNull());
    });

    test("an error of the body during an outage ends at most the term", async () => {
      const client = await clients.connect({ session: { ttl: "15s" } });
      const [member] = server.deployment.members;
      const stop = new AbortController();
      const failures: unknown[] = [];
      let writes = 0;
      const leading = client.election("e").lead(
        async (term) => {
          while (!term.signal.aborted) {
            await term.kv.put("count", `${writes}`).catch((error: unknown) => {
              failures.push(error);
              throw error;
            });
            writes += 1;
          }
        },
        { signal: stop.signal },
      );
      await eventually(() => expect(writes).toBeGreaterThan(3));
      await member!.kill();
      await eventually(() => expect(failures).not.toHaveLength(0), 20_000);
      await member!.restart();
      const before = writes;
      await eventually(() => expect(writes).toBeGreaterThan(before + 3), 20_000);
      stop.abort();
      await leading;
    }, 60_000);

    test("onError decides whether a failed body ends lead()", async () => {
      const client = await clients.connect();
      const outage = new ConclaveError("UNAVAILABLE", "unknown", "no member answers");
      const fail = () => {
        throw outage;
      };
      await expect(client.election("e").lead(fail, { onError: "throw" })).rejects.toBe(outage);
      const told: unknown[] = [];
      const own = new Error("the body's own");
      const stop = new AbortController();
      const leading = client.election("e").lead(
        () => {
          throw own;
        },
        {
          signal: stop.signal,
          onError: (error) => told.push(error) === 3 && stop.abort(),
        },
      );
      await leading;
      expect(told).toEqual([own, own, own]);
      expect(await client.election("e").leader()).toBeNull();
    });

    test("lead() ends without an error when its client closes, and rejects if it was already closed", async () => {
      for (const grace of [0, "5s"] as const) {
        const client = await clients.connect();
        let isLeading = false;
        const leading = client.election("e").lead(async (term) => {
          isLeading = true;
          await term.until();
        });
        await eventually(() => expect(isLeading).toBe(true));
        await client.close({ grace });
        await leading;
        await expect(client.election("e").lead(() => {})).rejects.toMatchObject({ code: "CLOSED" });
      }
    });

    test.each(["leads", "waits"])(
      "a process that %s exits without an error when it is signalled",
      async (state) => {
        const [endpoint = ""] = server.deployment.endpoints;
        const blocker = await clients.connect();
        const term = state === "waits" ? await blocker.election("e").campaign() : null;
        await using leader = new RunningCommand(process.execPath, [
          program,
          endpoint,
          clients.namespace,
        ]);
        const candidates = state === "waits" ? 2 : 1;
        await eventually(async () =>
          expect(await blocker.election("e").candidates()).toHaveLength(candidates),
        );
        await leader.waitForOutput(state === "waits" ? /stands/ : /leads/);
        leader.kill("SIGTERM");
        const { stdout, stderr, signal } = await leader.result();
        expect({ stderr, signal }).toEqual({ stderr: "", signal: "SIGTERM" });
        expect(stdout).toMatch(/ended\n$/);
        await term?.resign();
      },
    );
  },
  { sizes: [1], hasOwnServer: true },
);
