// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers
// @module-tag repeat/no-shortcuts

import type { Client, Lock } from "@conclave/client";
import { expect, test } from "vitest";
import type { FaultyCaller } from "../../../../packages/client/src/testing/faulty-caller.ts";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";

const WAITING = 12;

describeEachServer(
  "failure mode 16, the thundering herd",
  (server) => {
    const clients = clientsOf(server);

    test("a release causes a request from at most one waiter", async () => {
      const holder = await clients.connect();
      const lock = await holder.locks.acquire("job");
      const rigs: { client: Client; faults: FaultyCaller; waiting: Promise<Lock> }[] = [];
      for (let count = 1; count <= WAITING; count += 1) {
        const rig = await clients.connectFaulty();
        const waiting = rig.client.locks.acquire("job");
        rigs.push({ ...rig, waiting });
        await eventually(async () => expect(await holder.kv.count("job/")).toBe(1 + count));
      }
      const callsOf = () =>
        rigs.map(({ faults }) => [...faults.calls.values()].reduce((sum, calls) => sum + calls, 0));
      let held = lock;
      for (const [next, { waiting }] of rigs.entries()) {
        const before = callsOf();
        await held.release();
        held = await waiting;
        await holder.kv.get("anything"); // Any request caused by the release has been sent by now.
        // Current and former holders send requests of their own.
        const behind = (calls: readonly number[]) => calls.slice(next + 1);
        expect(behind(callsOf())).toEqual(behind(before));
      }
      await held.release();
    });

    test("five hundred tasks of one process use a few entries and one lease", async () => {
      const client = await clients.connect();
      const leasesBefore = (await client.leases.list()).length;
      let entriesMost = 0;
      await Promise.all(
        Array.from({ length: 500 }, (_, task) =>
          client.locks.request("job", async () => {
            if (task % 50 === 0) {
              entriesMost = Math.max(entriesMost, await client.kv.count("job/"));
            }
          }),
        ),
      );
      // etcd can apply a release after the creation that was sent along with it.
      expect(entriesMost).toBeLessThanOrEqual(server.kind === "etcd" ? 9 : 8);
      expect((await client.leases.list()).length).toBeLessThanOrEqual(leasesBefore + 1);
    });
  },
  { sizes: [1] },
);
