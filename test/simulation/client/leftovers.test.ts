// @module-tag shutdown
// @module-tag locks
// @module-tag needs/cpu

import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { QueueKeys } from "../../../packages/client/src/fleets/queue/format.ts";
import { SharedWriters } from "../../../packages/client/src/fleets/queue/parts.ts";

test("a client drops the writers of a queue that it no longer uses, and can still use it", async () => {
  await using sim = await simulate({ members: 1 });
  await sim.run(async () => {
    const client = sim.client();
    const writersOf = (name: string) =>
      client.context.singleton(SharedWriters).of(new QueueKeys(name));
    const [idle, busy] = [client.queue("idle"), client.queue("busy")];
    await idle.add(0);
    const before = { idle: writersOf("idle"), busy: writersOf("busy") };
    for (let minute = 0; minute < 7; minute += 1) {
      await busy.add(minute);
      await client.sleep("1m");
    }
    expect(writersOf("busy")).toBe(before.busy);
    expect(writersOf("idle")).not.toBe(before.idle);
    await idle.add(1);
    expect((await idle.counts()).waiting).toBe(2);
  });
});

test("transactions that are cancelled during their commit do not leave a key each", async () => {
  await using sim = await simulate();
  await sim.run(async () => {
    const client = sim.client();
    await client.session.open();
    let unknownCount = 0;
    for (let nth = 0; nth < 40; nth += 1) {
      await client
        .transact((tx) => tx.put("value", `${nth}`), { timeout: 1 + (nth % 4) })
        .catch(({ outcome }) => {
          if (outcome === "unknown") unknownCount += 1;
        });
      await client.sleep("200ms");
    }
    expect(unknownCount).toBeGreaterThan(5);
    expect(await client.kv.count({ prefix: "conclave.transact/" })).toBe(1);
  });
});

test("the record of a cancelled once expires after its keep", async () => {
  await using sim = await simulate({ members: 1 });
  await sim.run(async () => {
    const client = sim.client();
    const cancel = new AbortController();
    const job = (run: { readonly signal: AbortSignal }): void => {
      cancel.abort();
      run.signal.throwIfAborted();
    };
    await expect(
      client.once("webhook/1", job, { keep: "5s", signal: cancel.signal }),
    ).rejects.toThrow();
    expect(await client.kv.count({ prefix: "conclave.jobs/once/" })).toBe(1);
    await client.sleep("10s");
    expect(await client.kv.count({ prefix: "conclave.jobs/" })).toBe(0);
  });
});
