// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

const BLOCKED = {
  code: "FAILED_PRECONDITION",
  message: expect.stringContaining('"jobs" is blocked by "jobs/cleanup"'),
};

describeEachServer("a name beside a longer name", (server) => {
  const clients = clientsOf(server);

  test("an election does not report the other's leader, and its campaign names both", async () => {
    const [client, other] = [await clients.connect(), await clients.connect()];
    await using _term = await other.election("jobs/cleanup").campaign();
    const election = client.election("jobs");
    expect([await election.leader(), await election.candidates()]).toEqual([null, []]);
    for await (const leader of election.observe()) {
      expect(leader).toBeNull();
      break;
    }
    await expect(election.campaign()).rejects.toMatchObject(BLOCKED);
    await expect(election.lead((term) => term.until())).rejects.toMatchObject(BLOCKED);
    await eventually(async () => expect(await client.kv.count("jobs/")).toBe(1));
  });

  test("a candidate behind both kinds fails only when its own election has none ahead", async () => {
    const [client, other] = [await clients.connect(), await clients.connect()];
    const first = await other.election("jobs").campaign();
    await using _term = await other.election("jobs/cleanup").campaign();
    const second = client.election("jobs").campaign();
    const refused = expect(second).rejects.toMatchObject(BLOCKED);
    await eventually(async () =>
      expect(await client.election("jobs").candidates()).toHaveLength(2),
    );
    await first.resign();
    await refused;
  });

  test("try and steal fail, and the other's holder keeps its lock", async () => {
    const [client, other] = [await clients.connect(), await clients.connect()];
    await using held = await other.locks.acquire("jobs/cleanup");
    await expect(client.locks.try("jobs")).rejects.toMatchObject(BLOCKED);
    await expect(client.locks.tryFor("jobs", "1m")).rejects.toMatchObject(BLOCKED);
    await expect(client.locks.acquire("jobs", { steal: true })).rejects.toMatchObject(BLOCKED);
    await held.verify();
  });

  test("a lock waits for the other's holder", async () => {
    const [client, other] = [await clients.connect(), await clients.connect()];
    const held = await other.locks.acquire("jobs/cleanup");
    const waiting = client.locks.request("jobs", () => held.signal.aborted);
    await eventually(async () => expect(await client.kv.count("jobs/")).toBe(2));
    await held.release();
    expect(await waiting).toBe(true);
  });
});
