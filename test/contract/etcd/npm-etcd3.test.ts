// @module-tag compatibility
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import "../../support/exact-integers.ts";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import {
  Etcd3,
  EtcdLeaseInvalidError,
  EtcdLockFailedError,
  type IKeyValue,
  type Watcher,
} from "etcd3";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { retryOn } from "../../support/retry.ts";

describeEachServer("npm etcd3", (server) => {
  let client: Etcd3;
  beforeAll(() => {
    client = new Etcd3({ hosts: server.deployment.endpoints });
  });
  afterAll(() => client.close());

  /** Collects what a watcher sees as `key=value` and `-key`. */
  function seenBy(watcher: Watcher): string[] {
    const seen: string[] = [];
    watcher.on("put", (kv: IKeyValue) => seen.push(`${kv.key}=${kv.value}`));
    watcher.on("delete", (kv: IKeyValue) => seen.push(`-${kv.key}`));
    return seen;
  }

  describe("keys", () => {
    test("put, get and delete", async () => {
      const key = `${server.prefix("npm")}k`;
      expect(await client.get(key)).toBeNull();
      await client.put(key).value("v");
      expect(await client.get(key).string()).toBe("v");
      expect((await client.delete().key(key)).deleted).toBe("1");
      expect(await client.get(key)).toBeNull();
    });

    test("ranges sort, limit and count", async () => {
      const at = server.prefix("npm");
      for (const key of ["b", "a", "c"]) await client.put(at + key).value(key);
      expect(await client.getAll().prefix(at).sort("Key", "Descend").strings()).toEqual({
        [`${at}c`]: "c",
        [`${at}b`]: "b",
        [`${at}a`]: "a",
      });
      expect(await client.getAll().prefix(at).sort("Create", "Ascend").keys()).toEqual([
        `${at}b`,
        `${at}a`,
        `${at}c`,
      ]);
      expect(await client.getAll().prefix(at).limit(2).keys()).toEqual([`${at}a`, `${at}b`]);
      expect(await client.getAll().prefix(at).count()).toBe(3);
    });

    test("a transaction takes the branch that its compare chooses", async () => {
      const key = `${server.prefix("npm")}k`;
      const create = () =>
        client
          .if(key, "Create", "==", 0)
          .then(client.put(key).value("mine"))
          .else(client.get(key))
          .commit();
      expect((await create()).succeeded).toBe(true);
      const second = await create();
      expect(second.succeeded).toBe(false);
      expect(second.responses[0]?.response_range?.kvs[0]?.value.toString()).toBe("mine");
    });
  });

  describe("watch", () => {
    test("sees puts and deletes with the previous values", async () => {
      const at = server.prefix("npm");
      const watcher = await client.watch().prefix(at).withPreviousKV().create();
      const seen = seenBy(watcher);
      const previous: (string | undefined)[] = [];
      watcher.on("put", (_: IKeyValue, before?: IKeyValue) => {
        previous.push(before?.value.toString());
      });
      await client.put(`${at}k`).value("1");
      await client.put(`${at}k`).value("2");
      await client.delete().key(`${at}k`);
      await expect.poll(() => seen).toEqual([`${at}k=1`, `${at}k=2`, `-${at}k`]);
      expect(previous).toEqual([undefined, "1"]);
      await watcher.cancel();
    });

    test("from a revision in the past replays it", async () => {
      const at = server.prefix("npm");
      const { header } = await client.put(`${at}k`).value("1");
      await client.put(`${at}k`).value("2");
      const watcher = await client.watch().prefix(at).startRevision(header.revision).create();
      const seen = seenBy(watcher);
      await expect.poll(() => seen).toEqual([`${at}k=1`, `${at}k=2`]);
      await watcher.cancel();
    });

    test("many share one stream and receive their own events", async () => {
      const at = server.prefix("npm");
      const watchers = await Promise.all(
        ["a", "b", "c"].map((key) =>
          client
            .watch()
            .key(at + key)
            .create(),
        ),
      );
      const seen = watchers.map(seenBy);
      for (const key of ["c", "a", "b"]) await client.put(at + key).value("v");
      await expect.poll(() => seen).toEqual([[`${at}a=v`], [`${at}b=v`], [`${at}c=v`]]);
      await watchers[1]?.cancel();
      for (const key of ["b", "a"]) await client.put(at + key).value("w");
      await expect.poll(() => seen[0]).toEqual([`${at}a=v`, `${at}a=w`]);
      expect(seen[1]).toEqual([`${at}b=v`]);
      await Promise.all([watchers[0]?.cancel(), watchers[2]?.cancel()]);
    });
  });

  describe("lease", () => {
    test("is kept alive, and its keys are deleted when it is revoked", async () => {
      const key = `${server.prefix("npm")}k`;
      const lease = client.lease(6);
      const renewed = once(lease, "keepaliveSucceeded");
      await lease.put(key).value("v");
      const id = await lease.grant();
      const [answer] = (await renewed) as [{ ID: string; TTL: string }];
      expect(answer).toMatchObject({ ID: id, TTL: "6" });
      expect(
        (await client.leaseClient.leaseTimeToLive({ ID: id, keys: true })).keys.map(String),
      ).toEqual([key]);
      await lease.revoke();
      expect(await client.get(key)).toBeNull();
    });

    test("reports its loss after it is revoked elsewhere", async () => {
      const lease = client.lease(6);
      const ID = await lease.grant();
      const lost = once(lease, "lost");
      await client.leaseClient.leaseRevoke({ ID });
      const [error] = (await lost) as [unknown];
      expect(error).toBeInstanceOf(EtcdLeaseInvalidError);
    });

    test("a grant with too large a TTL is refused with the specific error", async () => {
      const lease = client.lease(9_000_000_001, { autoKeepAlive: false });
      await expect(lease.grant()).rejects.toThrow(/too large lease TTL/);
    });
  });

  test("lock: the second contender gets it when the first releases it", async () => {
    const name = `${server.prefix("npm")}lock`;
    const first = await client.lock(name).ttl(5).acquire();
    await expect(client.lock(name).acquire()).rejects.toBeInstanceOf(EtcdLockFailedError);
    await first.release();
    const ran = await client.lock(name).do(async () => {
      await expect(client.lock(name).acquire()).rejects.toBeInstanceOf(EtcdLockFailedError);
      return "ran";
    });
    expect(ran).toBe("ran");
    await expect.poll(() => client.get(name)).toBeNull();
  });

  test("stm: concurrent increments are all counted", async () => {
    const key = `${server.prefix("npm")}counter`;
    await client.put(key).value("0");
    const increment = () =>
      client.stm({ retries: 100 }).transact(async (tx) => {
        const count = Number(await tx.get(key).string());
        await tx.put(key).value(`${count + 1}`);
      });
    await Promise.all(
      Array.from({ length: 4 }, async () => {
        for (let turn = 0; turn < 5; turn++) await increment();
      }),
    );
    expect(await client.get(key).string()).toBe("20");
  });

  const clientsRace = retryOn(
    /^Test timed out/,
    "etcd3 reads its predecessor and then watches it from the current revision, so it can miss the deletion and wait forever",
  );
  test(
    "election: leadership is handed over, and an observer is notified",
    clientsRace,
    async () => {
      const election = client.election(`${server.prefix("npm")}election`, 5);
      const observer = await election.observe();
      const leaders: (string | undefined)[] = [];
      observer.on("change", (leader) => leaders.push(leader));
      const alice = election.campaign("alice");
      await alice.wait();
      expect(await election.leader()).toBe("alice");
      await alice.proclaim("alice again");
      await expect.poll(() => leaders.at(-1)).toBe("alice again");
      const bob = election.campaign("bob");
      // The client watches for the deletion of alice's key from the time that the watch is created, so it would wait forever if she resigned
      // earlier. Its watches are created in order, so ours comes after that one.
      await once(bob, "_isWaiting");
      await (await client.watch().key("barrier").create()).cancel();
      expect(await election.leader()).toBe("alice again");
      // `wait` only listens for an event, which may come before the response to the resignation.
      await Promise.all([bob.wait(), alice.resign()]);
      await expect.poll(() => leaders.at(-1)).toBe("bob");
      expect(await election.leader()).toBe("bob");
      await bob.resign();
      await observer.cancel();
    },
  );
});

describeEachServer(
  "npm etcd3 across a restart",
  (server) => {
    test("a watch resumes without gap or duplicate", async () => {
      const at = server.prefix("npm");
      const watching = new Etcd3({ hosts: server.deployment.endpoints });
      const writing = new Etcd3({ hosts: server.deployment.endpoints });
      try {
        const watcher = await watching.watch().prefix(at).create();
        const seen: string[] = [];
        watcher.on("put", (kv: IKeyValue) => seen.push(kv.value.toString()));
        const disconnected = once(watcher, "disconnected");
        await writing.put(`${at}k`).value("before");
        await expect.poll(() => seen).toEqual(["before"]);
        const [member] = server.deployment.members;
        await member?.kill();
        await disconnected;
        await member?.restart();
        await expect
          .poll(
            () =>
              writing
                .put(`${at}k`)
                .value("after")
                .then(
                  () => true,
                  () => sleep(50, false),
                ),
            { timeout: 15_000 },
          )
          .toBe(true);
        await expect.poll(() => seen, { timeout: 15_000 }).toEqual(["before", "after"]);
      } finally {
        watching.close();
        writing.close();
      }
    });
  },
  { sizes: [1], hasOwnServer: true },
);
