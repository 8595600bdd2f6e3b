// @module-tag backup
// @module-tag needs/processes

import { hash } from "node:crypto";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { Auth, Cluster, type KeyValue, KV, Lease } from "@conclave/wire";
import { expect, test } from "vitest";
import { freePorts } from "../../../../test/support/free-ports.ts";
import { type Logger, silentLogger } from "../observe/logger.ts";
import { clusterOf, KEY } from "../testing/restorable-cluster.ts";
import { runConclave } from "../testing/run-conclave.ts";
import { bytes } from "../testing/running-member.ts";

const TIMEOUT_MS = 120_000;

/** Resolves `logged` when the member logs a warning with this text in its fields. */
function warningWith(text: string): { logger: Logger; logged: Promise<void> } {
  const { promise: logged, resolve } = Promise.withResolvers<void>();
  const warn: Logger["warn"] = (_message, fields) => {
    if (Object.values(fields ?? {}).some((value) => String(value).includes(text))) resolve();
  };
  const logger: Logger = { ...silentLogger, warn, with: () => logger };
  return { logger, logged };
}

test(
  "fences increase across repeated restores and a recovery, and all members agree on the revision",
  async () => {
    const { pathOf, start, stop, conclave, save, restore, callAt, fence } = await clusterOf(3);
    const fences = [await fence()];
    await save();
    await restore();
    await start();
    fences.push(await fence(), await fence());

    await restore();
    await start([0, 1]);
    fences.push(await fence());
    await start([2]); // restored last, so its own proposal is the highest
    await stop([1]);
    await start([1]);
    for (const at of [0, 1, 2]) {
      const { header, kvs } = await callAt(at)(KV.Range, KEY);
      expect([header!.revision, kvs[0]!.modRevision]).toEqual([fences.at(-1), fences.at(-1)]);
      await expect(callAt(at)(KV.Range, { ...KEY, revision: fences[0]! })).rejects.toThrow(
        "compacted",
      );
    }

    await stop();
    await conclave("recover", "--data-dir", pathOf(0));
    await start([0]);
    fences.push(await fence());
    await restore();
    await start();
    fences.push(await fence());
    expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));
  },
  TIMEOUT_MS,
);

test(
  "a restored member leads in a later term than the backup's, because its leases start again",
  async () => {
    const { start, stop, save, restore, callAt } = await clusterOf(1);
    const term = async () => (await callAt(0)(KV.Put, KEY)).header!.raftTerm;
    await stop();
    await start();
    const before = await term();
    await save();
    await restore();
    await start();
    expect(await term()).toBeGreaterThan(before);
  },
  TIMEOUT_MS,
);

test(
  "members of a restored cluster that start without data are refused, or replaced if they ask for it",
  async () => {
    const { launch, start, stop, erase, save, restore, callAt, fence } = await clusterOf(3);
    await fence();
    await save();
    await restore();
    await start([0, 1]);

    const expectRefused = async (at: number): Promise<void> => {
      expect((await (await launch(at)).failed).message).toContain(
        "its data directory was replaced",
      );
      await stop([at]);
    };
    // This member never ran in the restored cluster. A supervisor would start it again.
    await erase(2);
    await expectRefused(2);
    await expectRefused(2);
    await start([2], { rejoinWithoutData: true });
    expect((await callAt(2)(KV.Range, KEY)).kvs).toHaveLength(1);

    await stop([1, 2]);
    await Promise.all([1, 2].map(erase));
    await Promise.all([1, 2].map(expectRefused));
  },
  TIMEOUT_MS,
);

test(
  "added members that lose their data do not form a second cluster",
  async () => {
    const { launch, start, stop, erase, peerUrl, callAt } = await clusterOf(3, {
      strictReconfigCheck: false,
    });
    await stop();
    await Promise.all([0, 1, 2].map(erase));
    const upTo = (last: number) =>
      [0, 1, 2].slice(0, last + 1).map((at) => `m${at}=${peerUrl(at)}`);
    await start([0], { initialCluster: upTo(0).join() });
    for (const at of [1, 2]) {
      await callAt(0)(Cluster.MemberAdd, { peerURLs: [peerUrl(at)] });
      await start([at], { initialCluster: upTo(at).join(), initialClusterState: "existing" });
    }
    await stop([1]);
    await erase(1);
    expect((await (await launch(1)).failed).message).toContain("its data directory was replaced");
  },
  TIMEOUT_MS,
);

test(
  "a member that is restored alone does not stop the cluster that the backup came from",
  async () => {
    const { launch, start, stop, save, restore, fence } = await clusterOf(3);
    await stop(); // during their first start, members look like empty ones
    await start();
    const before = await fence();
    await save();
    await restore([2]);
    const { logger, logged } = warningWith("cluster ID mismatch");
    await launch(2, {}, logger);
    await logged;
    await stop([1]);
    await start([1]);
    expect(await fence()).toBe(before + 1);
  },
  TIMEOUT_MS,
);

test(
  "a new member writes its first scheduled backup only when it has the cluster's keys",
  async () => {
    const { directory, launch, start, stop, erase, callAt, fence } = await clusterOf(3);
    await fence();
    await stop();
    await erase(2);
    const snapshotDirectory = join(directory, "backups");
    await launch(2, { rejoinWithoutData: true, snapshotScheduleMs: 86_400_000, snapshotDirectory });
    const read = callAt(2)(
      KV.Range,
      { ...KEY, serializable: true },
      { metadata: { hasleader: "true" } },
    );
    await expect(read).rejects.toThrow("no leader");
    await start([0, 1]);
    const backups = async () =>
      (await readdir(snapshotDirectory)).filter((name) => name.endsWith(".db"));
    await expect.poll(backups, { timeout: TIMEOUT_MS }).toHaveLength(1);
    const [name = ""] = await backups();
    const { output } = await runConclave(
      "snapshot",
      "status",
      join(snapshotDirectory, name),
      "-w",
      "json",
    );
    expect(JSON.parse(output)).toMatchObject({ totalKey: 1 });
  },
  TIMEOUT_MS,
);

test(
  "a member with data starts when --initial-cluster names only its new peer URL",
  async () => {
    const { start, stop, callAt, fence } = await clusterOf(2);
    const before = await fence();
    const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
    const { members } = await callAt(0)(Cluster.MemberList, { linearizable: true });
    await callAt(0)(Cluster.MemberUpdate, {
      ID: members.find(({ name }) => name === "m1")!.ID,
      peerURLs: [url],
    });
    await stop([1]);
    await start([1], { listenPeerUrls: [url], initialCluster: `m1=${url}` });
    expect((await callAt(1)(KV.Put, KEY)).header!.revision).toBe(before + 1);
  },
  TIMEOUT_MS,
);

test(
  "after a restore, keys stay for the TTL of their lease, which its client can no longer find",
  async () => {
    const { start, save, restore, callAt } = await clusterOf(1);
    await callAt(0)(Lease.LeaseGrant, { ID: 7n, TTL: 500 });
    await callAt(0)(KV.Put, { ...KEY, lease: 7n });
    const [before] = (await callAt(0)(KV.Range, KEY)).kvs;
    await save();
    await restore();
    await start();
    const call = callAt(0);
    const [after] = (await call(KV.Range, KEY)).kvs;
    expect({ ...after, lease: 7n }).toEqual(before);
    expect(await call(Lease.LeaseTimeToLive, { ID: 7n })).toMatchObject({ TTL: -1 });
    expect(await call(Lease.LeaseTimeToLive, { ID: after!.lease })).toMatchObject({
      grantedTTL: 500,
    });
    await call(Lease.LeaseRevoke, { ID: after!.lease });
    expect((await call(KV.Range, KEY)).kvs).toEqual([]);
  },
  TIMEOUT_MS,
);

test.each(["recover", "--force-new-cluster"])(
  "after %s, keys stay for the TTL of their lease, which its client can no longer find",
  async (way) => {
    const { pathOf, start, stop, conclave, callAt } = await clusterOf(2);
    const range = { key: Buffer.from("leased/"), rangeEnd: Buffer.from("leased0") };
    for (const ID of [7n, 8n]) await callAt(0)(Lease.LeaseGrant, { ID, TTL: 500 });
    for (let at = 0; at < 40; at += 1) {
      const value = Buffer.alloc(at * 5_000, at);
      await callAt(0)(KV.Put, { key: Buffer.from(`leased/${at}`), value, lease: 7n });
    }
    const contentOf = ({ key, value, createRevision, version }: KeyValue) =>
      `${Buffer.from(key)} ${createRevision} ${version} ${hash("sha1", value)}`;
    const before = (await callAt(0)(KV.Range, range)).kvs;
    await stop();
    if (way === "recover") await conclave("recover", "--data-dir", pathOf(0));
    await start([0], { forceNewCluster: way !== "recover" });
    // A start compares the stored state with its digest.
    await stop([0]);
    await start([0]);
    const call = callAt(0);
    const after = (await call(KV.Range, range)).kvs;
    expect(after.map(contentOf)).toEqual(before.map(contentOf));
    for (const ID of [7n, 8n]) {
      expect(await call(Lease.LeaseTimeToLive, { ID })).toMatchObject({ TTL: -1 });
    }
    const ID = after[0]!.lease;
    expect(await call(Lease.LeaseTimeToLive, { ID })).toMatchObject({ grantedTTL: 500 });
    await call(Lease.LeaseRevoke, { ID });
    expect((await call(KV.Range, range)).kvs).toEqual([]);
  },
  TIMEOUT_MS,
);

test.each([1, 2])(
  "a JWT survives restores of %i members until its user gets a new password",
  async (size) => {
    // Any file serves as an HMAC key.
    const authToken = `jwt,sign-method=HS256,priv-key=${import.meta.filename},ttl=1h`;
    const { start, save, restore, callAt } = await clusterOf(size, { authToken, bcryptCost: 4 });
    const root = { name: "root", password: "old" };
    await callAt(0)(Auth.UserAdd, root);
    await callAt(0)(Auth.UserGrantRole, { user: "root", role: "root" });
    await callAt(0)(Auth.AuthEnable, {});
    await save("--user", "root:old");
    const tokens: { metadata: { token: string } }[] = [];
    for (let restores = 0; restores < 2; restores += 1) {
      // Raises the auth revision above that of the restored cluster.
      const signIn = async () => ({
        metadata: { token: (await callAt(0)(Auth.Authenticate, root)).token },
      });
      for (const name of ["a", "b", "c"]) await callAt(0)(Auth.RoleAdd, { name }, await signIn());
      tokens.push(await signIn());
      await restore();
      await start();
    }
    for (const token of tokens) await callAt(0)(KV.Put, KEY, token);
    await callAt(0)(Auth.UserChangePassword, { name: "root", password: "new" }, tokens[0]);
    for (const token of tokens) {
      await expect(callAt(0)(KV.Put, KEY, token)).rejects.toThrow("invalid auth token");
    }
  },
  TIMEOUT_MS,
);

test(
  "a lease can be revoked by its old ID after restores, but not renewed",
  async () => {
    const { start, save, restore, callAt, clientUrl } = await clusterOf(1);
    for (const ID of [7n, 8n]) {
      await callAt(0)(Lease.LeaseGrant, { ID, TTL: 3_600 });
      await callAt(0)(KV.Put, { key: bytes(`${ID}`), lease: ID });
    }
    const exists = async (key: string) =>
      (await callAt(0)(KV.Range, { key: bytes(key) })).count === 1;
    for (const ID of [7n, 8n]) {
      await save();
      await restore();
      await start();
      const body = JSON.stringify({ ID: `${ID}` });
      const renewal = await fetch(`${clientUrl(0)}/v3/lease/keepalive`, { method: "POST", body });
      expect(await renewal.text()).toMatch(/^(?!.*"TTL").*"ID"/);
      // A new lease with the old ID is another lease.
      await callAt(0)(Lease.LeaseGrant, { ID, TTL: 3_600 });
      await callAt(0)(Lease.LeaseRevoke, { ID });
      expect(await exists(`${ID}`)).toBe(true);

      await callAt(0)(Lease.LeaseRevoke, { ID });
      expect(await exists(`${ID}`)).toBe(false);
      await expect(callAt(0)(Lease.LeaseRevoke, { ID })).rejects.toThrow("lease not found");
    }
  },
  TIMEOUT_MS,
);
