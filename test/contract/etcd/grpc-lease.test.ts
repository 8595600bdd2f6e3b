// @module-tag leases
// @module-tag compatibility
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { describe, expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { MemberClients, prefixEnd } from "../../support/member-clients.ts";
import { refusalOf } from "../../support/raw-client.ts";

const notFound = { code: "NOT_FOUND", text: "etcdserver: requested lease not found" };

describeEachServer("gRPC Lease", (server) => {
  const clients = new MemberClients(server);
  const grant = (TTL: number, ID = 0n) => clients.call("Lease.LeaseGrant", { TTL, ID });
  const revoke = (ID: bigint) => clients.call("Lease.LeaseRevoke", { ID });
  const timeToLive = (ID: bigint, keys = false) =>
    clients.call("Lease.LeaseTimeToLive", { ID, keys });

  describe("grant", () => {
    test("picks a positive id, and creates no revision", async () => {
      const before = await clients.revision();
      const [one, two] = [await grant(60), await grant(60)];
      expect(one.ID).toBeGreaterThan(0n);
      expect(two.ID).toBeGreaterThan(0n);
      expect(one.ID).not.toBe(two.ID);
      expect(one).toMatchObject({ TTL: 60, error: "" });
      expect(await clients.revision()).toBe(before);
    });

    test.each([1n, 0x7fff_ffff_ffff_ffffn, -1n, -0x8000_0000_0000_0000n])(
      "accepts the requested id %s, refuses it while it is in use, and accepts it again afterwards",
      async (ID) => {
        expect(await grant(60, ID)).toMatchObject({ ID, TTL: 60 });
        expect(await refusalOf(grant(60, ID))).toEqual({
          code: "FAILED_PRECONDITION",
          text: "etcdserver: lease already exists",
        });
        expect(await timeToLive(ID)).toMatchObject({ ID, grantedTTL: 60 });
        await revoke(ID);
        expect(await grant(60, ID)).toMatchObject({ ID });
        await revoke(ID);
      },
    );

    // ceil(1.5 x election timeout): 2 s at the default of 1000 ms.
    test.each([0, 1, -5])("raises a TTL of %s to the minimum of 2 s", async (TTL) => {
      expect(await grant(TTL)).toMatchObject({ TTL: 2 });
    });

    test("accepts at most 9,000,000,000 s", async () => {
      const longest = await grant(9_000_000_000);
      expect(longest).toMatchObject({ TTL: 9_000_000_000 });
      await revoke(longest.ID);
      expect(await refusalOf(grant(9_000_000_001))).toEqual({
        code: "OUT_OF_RANGE",
        text: "etcdserver: too large lease TTL",
      });
    });
  });

  describe("revoke", () => {
    test("deletes the attached keys in one revision", async () => {
      const at = server.prefix("lease");
      const { ID: lease } = await grant(60);
      for (const key of ["b", "a"]) await clients.call("KV.Put", { key: at + key, lease });
      const before = await clients.revision();
      expect((await revoke(lease)).header.revision).toBe(before + 1);
      const range = { key: at, range_end: prefixEnd(at) };
      expect(await clients.call("KV.Range", range)).toMatchObject({ count: 0 });
    });

    test("without attached keys creates no revision", async () => {
      const { ID } = await grant(60);
      const before = await clients.revision();
      expect((await revoke(ID)).header.revision).toBe(before);
    });

    test("of an unknown lease is refused", async () => {
      expect(await refusalOf(revoke(0x7abcn))).toEqual(notFound);
      expect(await refusalOf(revoke(0n))).toEqual(notFound);
    });
  });

  describe("time to live", () => {
    test("is the remaining whole seconds, with the keys if requested", async () => {
      const requestedMs = performance.now();
      const at = server.prefix("lease");
      const { ID: lease } = await grant(60);
      for (const key of ["a", "b"]) await clients.call("KV.Put", { key: at + key, lease });
      const answer = await timeToLive(lease, true);
      expect(answer).toMatchObject({ ID: lease, grantedTTL: 60 });
      const elapsedSeconds = (performance.now() - requestedMs) / 1_000;
      expect(answer.TTL).toBeGreaterThanOrEqual(Math.floor(60 - elapsedSeconds));
      expect(answer.TTL).toBeLessThanOrEqual(60);
      expect(answer.keys.toSorted()).toEqual([`${at}a`, `${at}b`]);
      expect((await timeToLive(lease)).keys).toEqual([]);
    });

    test("a key that was deleted, or put without the lease, is not attached", async () => {
      const at = server.prefix("lease");
      const { ID: lease } = await grant(60);
      for (const key of ["a", "b", "c"]) await clients.call("KV.Put", { key: at + key, lease });
      await clients.call("KV.DeleteRange", { key: `${at}a` });
      await clients.call("KV.Put", { key: `${at}b` });
      expect((await timeToLive(lease, true)).keys).toEqual([`${at}c`]);
    });

    test("lists the key of the latest write, whichever member has acknowledged it", async () => {
      const at = server.prefix("lease");
      const { ID: lease } = await grant(600);
      for (let count = 1; count <= 60; count += 1) {
        await clients.call("KV.Put", { key: at + count, lease });
        expect((await timeToLive(lease, true)).keys).toHaveLength(count);
      }
    });

    test("of an unknown lease is -1, without an error", async () => {
      const answer = await timeToLive(0x7abcn, true);
      expect(answer).toMatchObject({ ID: 0x7abcn, TTL: -1, grantedTTL: 0, keys: [] });
    });
  });

  test("the list contains every live lease, on every member", async () => {
    const { ID } = await grant(60);
    const listed = () =>
      Promise.all(
        clients.all().map(async (client) => {
          const { leases } = await client.call("Lease.LeaseLeases", {});
          return leases.some((lease) => lease.ID === ID);
        }),
      );
    await expect.poll(listed).toEqual(clients.all().map(() => true));
    await revoke(ID);
    await expect.poll(listed).toEqual(clients.all().map(() => false));
  });

  describe("keep-alive", () => {
    test("responds in order on one stream, with 0 for an unknown lease", async () => {
      const { ID } = await grant(60);
      using stream = clients.next().stream("Lease.LeaseKeepAlive");
      for (const id of [ID, 0x7abcn, 0n, ID]) stream.send({ ID: id });
      const answers = [];
      for (let index = 0; index < 4; index++) answers.push(await stream.next());
      expect(answers.map((answer) => ({ ID: answer.ID, TTL: answer.TTL }))).toEqual([
        { ID, TTL: 60 },
        { ID: 0x7abcn, TTL: 0 },
        { ID: 0n, TTL: 0 },
        { ID, TTL: 60 },
      ]);
      expect(answers[0]?.header.revision).toBeGreaterThan(0);
    });

    test("ends with OK when the client half-closes", async () => {
      using stream = clients.next().stream("Lease.LeaseKeepAlive");
      stream.send({ ID: 1n });
      await stream.next();
      stream.halfClose();
      expect(await stream.ended).toMatchObject({ code: "OK" });
    });

    test("of a lease granted through another member works immediately", async () => {
      for (const granting of clients.all()) {
        const { ID } = await granting.call("Lease.LeaseGrant", { TTL: 60 });
        for (const client of clients.all()) {
          using stream = client.stream("Lease.LeaseKeepAlive");
          stream.send({ ID });
          expect(await stream.next()).toMatchObject({ ID, TTL: 60 });
        }
      }
    });

    test("resets the time to live", async () => {
      const { ID } = await grant(60);
      using stream = clients.next().stream("Lease.LeaseKeepAlive");
      await expect
        .poll(async () => (await timeToLive(ID)).TTL, { timeout: 30_000 })
        .toBeLessThan(58);
      const renewedMs = performance.now();
      stream.send({ ID });
      expect(await stream.next()).toMatchObject({ TTL: 60 });
      const { TTL } = await timeToLive(ID);
      expect(TTL).toBeGreaterThanOrEqual(59 - (performance.now() - renewedMs) / 1_000);
    });
  });

  test("an expired lease deletes its keys in one revision, and not before its TTL", async () => {
    const at = server.prefix("expiry");
    const requestedMs = performance.now();
    const { ID: lease, TTL } = await grant(5);
    for (const key of ["a", "b"]) await clients.call("KV.Put", { key: at + key, lease });
    const before = await clients.revision();
    const range = { key: at, range_end: prefixEnd(at) };
    await expect
      .poll(() => clients.call("KV.Range", range), { timeout: 30_000 })
      .toMatchObject({ count: 0, header: { revision: before + 1 } });
    expect(performance.now() - requestedMs).toBeGreaterThan(TTL * 1000);
    expect(await timeToLive(lease)).toMatchObject({ TTL: -1 });
    expect(await refusalOf(clients.call("KV.Put", { key: at, lease }))).toEqual(notFound);
  });
});
