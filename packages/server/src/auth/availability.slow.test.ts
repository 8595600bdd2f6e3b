// @module-tag auth
// @module-tag needs/processes
// @module-tag ci

/** A cluster with users is as available as one without. */
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { Auth, Cluster, KV, Maintenance } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { eventually } from "../../../../test/support/eventually.ts";
import { clusterOf, KEY, type RestorableCluster } from "../testing/restorable-cluster.ts";

vi.setConfig({ testTimeout: 120_000 });

const ROOT = { name: "root", password: "secret" };
const AS_ROOT = ["--user", "root:secret"];
const OPTIONS = { bcryptCost: 4 };

async function enableUsers({ callAt }: RestorableCluster): Promise<void> {
  const call = callAt(0);
  await eventually(() => call(Auth.UserAdd, ROOT)); // refused until all members have connected
  await call(Auth.UserGrantRole, { user: "root", role: "root" });
  await call(Auth.AuthEnable, {});
}

/** @returns the options of a call as root */
async function signIn({ callAt }: RestorableCluster) {
  const { token } = await callAt(0)(Auth.Authenticate, ROOT);
  return { metadata: { token } };
}

/** A cluster with users, all of whose members have saved one token. */
async function withSavedToken(size: number) {
  const cluster = await clusterOf(size, OPTIONS);
  await enableUsers(cluster);
  const signedIn = await signIn(cluster);
  for (let at = 0; at < size; at += 1) {
    await eventually(() => expect(existsSync(`${cluster.pathOf(at)}/member/tokens`)).toBe(true));
  }
  return { cluster, signedIn };
}

test.each(["the backup", "the restore", "the first start"])(
  "two restored members of three serve users that come from %s",
  async (source) => {
    const cluster = await clusterOf(3, OPTIONS);
    const initialUsers = join(cluster.directory, "users");
    await writeFile(join(cluster.directory, "password"), ROOT.password);
    await writeFile(initialUsers, "root,password-file=password\n");
    if (source === "the backup") await enableUsers(cluster);
    await cluster.save(...(source === "the backup" ? AS_ROOT : []));
    await cluster.stop();
    const flags = source === "the restore" ? ["--initial-users", initialUsers] : [];
    await cluster.restore([0, 1], ...flags);
    await cluster.start([0, 1], { initialUsers });
    await cluster.callAt(1)(KV.Put, KEY, await signIn(cluster));
    await expect(cluster.callAt(1)(KV.Put, KEY)).rejects.toThrow("user name is empty");
  },
);

test.each(["recover", "--force-new-cluster"])(
  "after %s, users sign in again, because the lost entries may have revoked their tokens",
  async (way) => {
    const { cluster, signedIn } = await withSavedToken(3);
    await cluster.stop();
    if (way === "recover") await cluster.conclave("recover", "--data-dir", cluster.pathOf(0));
    await cluster.start([0], { forceNewCluster: way !== "recover" });
    await expect(cluster.callAt(0)(KV.Put, KEY, signedIn)).rejects.toThrow("invalid auth token");
    await cluster.callAt(0)(KV.Put, KEY, await signIn(cluster));
  },
);

test("a token survives a restart of all members, even in a call that waits for the start", async () => {
  const { cluster, signedIn } = await withSavedToken(3);
  await cluster.stop();
  await cluster.launch(0, { electionTimeoutMs: 20_000 }); // holds calls for longer
  const waiting = cluster.callAt(0)(KV.Range, KEY, { ...signedIn, timeoutMs: 100_000 });
  await cluster.start([1, 2]);
  await expect(waiting).resolves.toMatchObject({ count: 0 });
});

test.each(["a new password", "auth disable"])(
  "a member that was down during %s never accepts the revoked token",
  async (cause) => {
    const { cluster, signedIn } = await withSavedToken(3);
    await cluster.stop([2]);
    const call = cluster.callAt(0);
    if (cause === "a new password") await call(Auth.UserChangePassword, ROOT, signedIn);
    else {
      await call(Auth.AuthDisable, {}, signedIn);
      await call(Auth.AuthEnable, {});
    }
    await cluster.stop();
    const read = () => cluster.callAt(2)(KV.Range, { ...KEY, serializable: true }, signedIn);
    const outdated = await cluster.launch(2);
    await expect(read()).rejects.toThrow("invalid auth token");
    await Promise.all([cluster.start([0, 1]), outdated.ready]);
    await expect(read()).rejects.toThrow("invalid auth token");
  },
);

test("an idle client replaces its token according to the member's TTL", async () => {
  const cluster = await clusterOf(1, { ...OPTIONS, authTokenTtlSeconds: 10 });
  await enableUsers(cluster);
  const password = vi.fn(() => ROOT.password);
  const auth = { username: ROOT.name, password };
  await using _client = await connect(cluster.clientUrl(0), { auth, timeout: "60s" });
  // Without the TTL, it would wait for four minutes.
  await eventually(() => expect(password).toHaveBeenCalledTimes(2), 60_000);
});

test("without a leader, only the probe of a client that cannot sign in is told so", async () => {
  const cluster = await clusterOf(2, OPTIONS);
  await enableUsers(cluster);
  await cluster.stop([1]);
  const call = cluster.callAt(0);
  const options = { metadata: { hasleader: "true" } };
  await eventually(() =>
    expect(call(Cluster.MemberList, {}, options)).rejects.toThrow("no leader"),
  );
  await expect(call(Cluster.MemberList, {})).rejects.toThrow("user name is empty");
  await expect(call(Maintenance.Status, {}, options)).rejects.toThrow("user name is empty");
});
