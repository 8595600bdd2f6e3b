import { setTimeout as sleep } from "node:timers/promises";
import { methodOf } from "../../../support/etcd-protocol.ts";
import type { RawClient } from "../../../support/raw-client.ts";

/** Time for the server to write applied entries to its database. */
const STATE_WRITTEN_AFTER_MS = 400;

/** Creates one of everything that a data directory can hold. */
export async function fill(client: RawClient): Promise<void> {
  await keysWithHistory(client);
  await compact(client, 25);
  await keysOfOddBytes(client);
  await compact(client, 15);
  await largeValues(client);
  await transactions(client);
  await leases(client);
  await queues(client);
  await users(client);
  await alarms(client);
  for (const action of ["ENABLE", "CANCEL", "ENABLE"] as const) {
    await client.call("Maintenance.Downgrade", { action, version: "3.5.0" });
  }
}

async function keysWithHistory(client: RawClient): Promise<void> {
  for (let count = 1; count <= 5; count += 1) {
    await client.call("KV.Put", { key: "history/changed", value: `value ${count}` });
  }
  await client.call("KV.Put", { key: "history/deleted", value: "soon gone" });
  await client.call("KV.DeleteRange", { key: "history/deleted" });
  for (const value of ["first life", "still the first"]) {
    await client.call("KV.Put", { key: "history/reborn", value });
  }
  await client.call("KV.DeleteRange", { key: "history/reborn" });
  await client.call("KV.Put", { key: "history/reborn", value: "second life" });
  await client.call("KV.Put", { key: "history/reborn", ignore_value: true });
  const many = Array.from({ length: 20 }, (_, at) => `many/${at}`);
  // Concurrent puts share log entries.
  await Promise.all(many.map((key) => client.call("KV.Put", { key, value: key })));
  await client.call("KV.DeleteRange", { key: "many/1", range_end: "many/2" });
}

async function keysOfOddBytes(client: RawClient): Promise<void> {
  const everyByte = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte)).join("");
  const utf8 = Buffer.from("schlüssel/🔑").toString("latin1");
  for (const key of ["\0", "\0\0", "\x01", "\xff", "\xff\xff", everyByte, utf8, "k", "a", " "]) {
    await client.call("KV.Put", { key, value: everyByte });
  }
  await client.call("KV.Put", { key: "empty value" });
}

/** Each value gets its own database write, and is large enough to leave a milestone there. */
async function largeValues(client: RawClient): Promise<void> {
  for (const [at, bytes] of [40_000, 70_000, 300_000, 100_000].entries()) {
    const value = `line of a large value ${at}\n`.repeat(bytes).slice(0, bytes);
    await client.call("KV.Put", { key: `large/${at % 3}`, value });
    await sleep(STATE_WRITTEN_AFTER_MS);
  }
}

async function transactions(client: RawClient): Promise<void> {
  await client.call("KV.Txn", {
    compare: [{ key: "txn/a", target: "VERSION", result: "EQUAL", version: 0 }],
    success: [
      { request_put: { key: "txn/a", value: "1" } },
      { request_put: { key: "txn/b", value: "1" } },
      { request_range: { key: "txn/", range_end: "txn0" } },
      {
        request_txn: {
          compare: [{ key: "txn/a", target: "VALUE", result: "EQUAL", value: "1" }],
          success: [
            { request_put: { key: "txn/c", value: "from the nested one" } },
            { request_delete_range: { key: "history/changed" } },
          ],
          failure: [{ request_put: { key: "txn/never", value: "" } }],
        },
      },
    ],
  });
  await client.call("KV.Txn", {
    compare: [
      { key: "txn/a", range_end: "txn/c", target: "MOD", result: "GREATER", mod_revision: 1 },
      { key: "txn/a", target: "VALUE", result: "GREATER", value: "1" },
    ],
    success: [{ request_put: { key: "txn/never", value: "" } }],
    failure: [
      { request_delete_range: { key: "txn/a", range_end: "txn/c", prev_kv: true } },
      { request_put: { key: "txn/d", value: "after the deletions" } },
    ],
  });
}

async function leases(client: RawClient): Promise<void> {
  for (const [ID, TTL] of [
    [0x10n, 1_000_000],
    [0x20n, 9_000_000_000],
    [-5n, 600],
    [0x30n, 600],
    [0x40n, 2],
  ] as const) {
    await client.call("Lease.LeaseGrant", { ID, TTL });
  }
  await client.call("KV.Put", { key: "leased/a", value: "1", lease: 0x10n });
  await client.call("KV.Put", { key: "leased/b", value: "1", lease: 0x10n });
  await client.call("KV.Put", { key: "leased/b", value: "2", ignore_lease: true });
  await client.call("KV.Put", { key: "leased/negative", value: "1", lease: -5n });
  await client.call("KV.Put", { key: "leased/moved", value: "1", lease: 0x10n });
  await client.call("KV.Put", { key: "leased/moved", value: "2", lease: -5n });
  await client.call("KV.Put", { key: "leased/free", value: "1", lease: -5n });
  await client.call("KV.Put", { key: "leased/free", value: "2" });
  await client.call("KV.Put", { key: "leased/revoked", value: "1", lease: 0x30n });
  await client.call("Lease.LeaseRevoke", { ID: 0x30n });
  await client.call("KV.Put", { key: "leased/expired", value: "1", lease: 0x40n });
  while ((await client.call("KV.Range", { key: "leased/expired" })).count > 0) await sleep(100);
}

/** Creates the keys of the lock and election services. */
async function queues(client: RawClient): Promise<void> {
  await client.call("Lock.Lock", { name: "locks/held", lease: 0x10n });
  const { key } = await client.call("Lock.Lock", { name: "locks/released", lease: 0x10n });
  await client.call("Lock.Unlock", { key });
  await client.call("Election.Campaign", { name: "elections/won", lease: 0x10n, value: "me" });
}

/** Ends with authentication disabled, so that the recording can be read without a password. */
async function users(client: RawClient): Promise<void> {
  let token = "";
  const ask = async (name: string, request: object): Promise<unknown> => {
    const { path, encode, decode } = methodOf(name.includes(".") ? name : `Auth.${name}`);
    const metadata: Record<string, string> = token === "" ? {} : { token };
    return decode(await client.callPath(path, encode(request), { metadata }));
  };
  for (const name of ["shop", "schlüssel", "deleted"]) await ask("RoleAdd", { name });
  for (const perm of [
    { permType: "READWRITE", key: "shop/", range_end: "shop0" },
    { permType: "READ", key: "prices" },
    { permType: "WRITE", key: "orders/", range_end: "\0" },
  ]) {
    await ask("RoleGrantPermission", { name: "shop", perm });
  }
  await ask("RoleRevokePermission", { role: "shop", key: "prices" });
  for (const name of ["root", "shop", "deleted"]) await ask("UserAdd", { name, password: name });
  await ask("UserAdd", { name: "by certificate", options: { no_password: true } });
  await ask("UserGrantRole", { user: "root", role: "root" });
  for (const role of ["shop", "schlüssel", "deleted"]) {
    await ask("UserGrantRole", { user: "shop", role });
  }
  await ask("UserRevokeRole", { name: "shop", role: "schlüssel" });
  await ask("AuthEnable", {});
  const signedIn = await ask("Authenticate", { name: "root", password: "root" });
  token = (signedIn as { readonly token: string }).token;
  await client.call("KV.Put", { key: "shop/by root", value: "1" }, { metadata: { token } });
  await ask("UserChangePassword", { name: "shop", password: "another" });
  const limits = { stored_bytes: 5_000_000, leases: 20, watches: 30, requests_per_second: 400 };
  for (const user of ["shop", "deleted"]) await ask("Limits.SetLimits", { user, limits });
  await ask("Limits.SetLimits", { user: "shop", limits: { leases: 25, watches: -1 } });
  await ask("UserDelete", { name: "deleted" });
  await ask("RoleDelete", { role: "deleted" });
  await ask("AuthDisable", {});
}

/** Compacts up to `behind` revisions before the current one. */
async function compact(client: RawClient, behind: number): Promise<void> {
  const { header } = await client.call("KV.Range", { key: "\0" });
  await client.call("KV.Compact", { revision: header.revision - behind, physical: true });
}

async function alarms(client: RawClient): Promise<void> {
  const { header } = await client.call("KV.Range", { key: "\0" });
  const memberID = header.member_id;
  await client.call("Maintenance.Alarm", { action: "ACTIVATE", alarm: "NOSPACE", memberID });
  await client.call("Maintenance.Alarm", { action: "DEACTIVATE", alarm: "NOSPACE", memberID });
  const nobody = { alarm: "CORRUPT", memberID: 0xdeadn };
  await client.call("Maintenance.Alarm", { action: "ACTIVATE", ...nobody });
}

/** Overwrites keys that are already in LevelDB tables, and waits until the database has the changes. */
export async function fillAgain(client: RawClient): Promise<void> {
  await client.call("KV.Put", { key: "history/reborn", value: "third value of it" });
  await client.call("KV.DeleteRange", { key: "large/0" });
  await client.call("KV.Put", { key: "large/1", value: "small now" });
  await sleep(STATE_WRITTEN_AFTER_MS);
}

/** Makes writes that are acknowledged and in the log, but not yet in the database. The caller must kill the server immediately. */
export async function fillBeyondState(client: RawClient): Promise<void> {
  const { header } = await client.call("KV.Range", { key: "\0" });
  const memberID = header.member_id;
  await Promise.all([
    client.call("KV.Put", { key: "beyond/a", value: "1" }),
    client.call("KV.DeleteRange", { key: "many/0" }),
    client.call("KV.Put", { key: "beyond/b", value: "1" }),
    client.call("Lease.LeaseGrant", { ID: 0x50n, TTL: 600 }),
  ]);
  await client.call("KV.Put", { key: "beyond/leased", value: "1", lease: 0x50n });
  const { path, encode } = methodOf("Limits.SetLimits");
  await client.callPath(path, encode({ user: "by certificate", limits: { watches: 7 } }));
  await compact(client, 30);
  await client.call("Maintenance.Alarm", { action: "ACTIVATE", alarm: "NOSPACE", memberID });
  await client.call("KV.DeleteRange", { key: "beyond/a" });
  await client.call("KV.Txn", {
    compare: [{ key: "beyond/outcome", target: "VERSION", result: "NOT_EQUAL", version: -103 }],
    success: [{ request_put: { key: "beyond/outcome", value: "1" } }],
  });
}

/** Adds a member that never starts, and removes it. Its ID is remembered permanently. */
export async function addAndRemoveMember(client: RawClient, peerUrl: string): Promise<void> {
  const id = await addMember(client, peerUrl, true);
  await client.call("Cluster.MemberRemove", { ID: id });
}

/** @returns its id */
export async function addMember(
  client: RawClient,
  peerUrl: string,
  isLearner: boolean,
): Promise<bigint> {
  const request = { peerURLs: [peerUrl], isLearner };
  const answer = await changeMember(client, "Cluster.MemberAdd", request);
  return (answer as { readonly member: { readonly ID: bigint } }).member.ID;
}

export async function changeMember(
  client: RawClient,
  name: `Cluster.Member${"Add" | "Update" | "Promote"}`,
  request: object,
): Promise<unknown> {
  const { path, encode, decode } = methodOf(name);
  return decode(await client.callPath(path, encode(request)));
}
