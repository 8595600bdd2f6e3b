// @module-tag auth
// @module-tag watch
// @module-tag needs/node
// @module-tag slow

import { once } from "node:events";
import { Status } from "@conclave/base";
import { type Client, connect } from "@conclave/client";
import type { CallStatus } from "@conclave/rpc";
import { Election, KV, Maintenance, Watch } from "@conclave/wire";
import { describe, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { bytes, runningMember, text } from "../testing/running-member.ts";
import { SIGN_IN_AGAIN } from "./continued-access.ts";

const RANGE = { prefix: "vault/" };
const KEY = "vault/key";
const base64 = (plain: string): string => Buffer.from(plain).toString("base64");
const JSON_WATCH = JSON.stringify({ create_request: { key: base64(KEY) } });

async function clientOf(url: string, username: string, password = () => username) {
  const client = await connect(url, { auth: { username, password } });
  onTestFinished(() => client.close());
  return client;
}

/** The user `app` may read and write {@link RANGE}. Each password is its user's name. */
async function memberWithUsers(isEnabled = true) {
  const { server, channel } = await runningMember({ bcryptCost: 4 });
  const url = server.clientUrls[0]!;
  const root = await clientOf(url, "root");
  for (const name of ["root", "app"]) {
    await root.users.add(name, name);
    await root.users.addRole(name);
    await root.users.grantRole(name, name);
  }
  await root.users.grantPermission("app", "readwrite", RANGE);
  if (isEnabled) await root.users.enableAuth();
  await root.kv.put(KEY, "first");
  const headers: Record<string, string> = isEnabled
    ? { authorization: `Basic ${base64("app:app")}` }
    : {};
  return { url, channel, root, headers };
}

type Member = Awaited<ReturnType<typeof memberWithUsers>>;

/** What a reader has received, as text, and whether it was told that nothing more will come. */
interface Received {
  text: string;
  isOver: boolean;
}

function overGrpc({ channel, headers }: Member, path: string, request: Uint8Array): Received {
  const received = { text: "", isOver: false };
  const stream = channel.stream(
    path,
    { metadata: headers },
    {
      onMessage: (message) => {
        received.text += text(message);
      },
      onEnd: () => {
        received.isOver = true;
      },
    },
  );
  onTestFinished(() => stream.cancel());
  stream.send(request);
  stream.halfClose();
  return received;
}

async function overHttp(url: string, init: RequestInit): Promise<Received> {
  const received = { text: "", isOver: false };
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const response = await fetch(url, { ...init, signal: stop.signal });
  expect(response.status).toBe(200);
  const read = async (): Promise<void> => {
    for await (const chunk of response.body!) received.text += text(chunk);
    received.isOver = true;
  };
  read().catch(() => {});
  return received;
}

async function overConsole({ url, headers }: Member, path: string): Promise<Received> {
  if (headers.authorization === undefined) return overHttp(`${url}/ui/api/${path}`, {});
  const body = JSON.stringify({ name: "app", password: "app" });
  const json = { "content-type": "application/json" };
  const session = await fetch(`${url}/ui/api/session`, { method: "POST", body, headers: json });
  const cookie = session.headers.get("set-cookie")!.split(";")[0]!;
  return overHttp(`${url}/ui/api/${path}`, { headers: { cookie } });
}

const READERS: Readonly<Record<string, (member: Member) => Received | Promise<Received>>> = {
  "a gRPC watch": (member) => {
    const request = Watch.Watch.request.encode({ createRequest: { key: bytes(KEY) } });
    return overGrpc(member, Watch.Watch.path, request);
  },
  Observe: (member) => {
    const request = Election.Observe.request.encode({ name: bytes("vault") });
    return overGrpc(member, Election.Observe.path, request);
  },
  "a JSON watch": ({ url, headers }) =>
    overHttp(`${url}/v3/watch`, { method: "POST", body: JSON_WATCH, headers }),
  "an event stream": ({ url, headers }) => overHttp(`${url}/v3/text/watch?key=${KEY}`, { headers }),
  "a WebSocket": async ({ url, headers }) => {
    const received = { text: "", isOver: false };
    const socket = new WebSocket(`${url.replace("http", "ws")}/v3/watch`, { headers });
    onTestFinished(() => socket.terminate());
    socket.on("message", (message) => {
      received.text += String(message);
    });
    socket.on("close", () => {
      received.isOver = true;
    });
    await once(socket, "open");
    socket.send(JSON_WATCH);
    return received;
  },
  "the console's events": (member) => overConsole(member, `events?key=${KEY}`),
};

const ENABLING = "authentication is enabled";

const LOSSES: Readonly<Record<string, (users: Client["users"]) => Promise<unknown>>> = {
  "its permission is revoked": (users) => users.revokePermission("app", RANGE),
  "its permission is replaced": (users) => users.grantPermission("app", "write", RANGE),
  "its role is revoked": (users) => users.revokeRole("app", "app"),
  "its role is deleted": (users) => users.removeRole("app"),
  "its user is deleted": (users) => users.remove("app"),
  "its password changes": (users) => users.changePassword("app", "new"),
  [ENABLING]: (users) => users.enableAuth(),
};

const has = ({ text }: Received, value: string): boolean =>
  text.includes(value) || text.includes(base64(value));

describe.each(Object.keys(LOSSES))("when %s", (loss) => {
  test.each(Object.keys(READERS))("%s ends after the last earlier write", async (reader) => {
    const member = await memberWithUsers(loss !== ENABLING);
    const { root } = member;
    const received = await READERS[reader]!(member);
    await expect.poll(() => received.text).not.toBe("");
    await root.kv.put(KEY, "earlier");
    await LOSSES[loss]!(root.users);
    await root.kv.put(KEY, "the secret");
    const isRefused = () => /permission denied|user name is empty/.test(received.text);
    await expect.poll(() => received.isOver || isRefused()).toBe(true);
    expect([has(received, "earlier"), has(received, "the secret")]).toEqual([true, false]);
  });

  test("the console's page of a key shows no later value", async () => {
    const member = await memberWithUsers(loss !== ENABLING);
    const query = new URLSearchParams({ view: "key", key: base64(KEY) });
    const received = await overConsole(member, `live?${query}`);
    await expect.poll(() => has(received, "first")).toBe(true);
    await LOSSES[loss]!(member.root.users);
    await member.root.kv.put(KEY, "the secret");
    await expect.poll(() => received.isOver || received.text.includes('"exists":false')).toBe(true);
    expect(has(received, "the secret")).toBe(false);
  });
});

test.each([KV.RangeStream, Election.Leader, Maintenance.Snapshot])(
  "$path cannot be opened with one password and asked after it has changed",
  async ({ path }) => {
    const { channel, root, headers } = await memberWithUsers();
    await root.users.grantRole("app", "root");
    const ended = Promise.withResolvers<CallStatus>();
    channel.stream(path, { metadata: headers }, { onMessage() {}, onEnd: ended.resolve });
    // Calls of one connection are authenticated in order, so the first is open after this one.
    const request = KV.RangeStream.request.encode({ key: bytes(KEY) });
    const later = overGrpc({ channel, headers } as Member, KV.RangeStream.path, request);
    await expect.poll(() => later.isOver).toBe(true);
    await root.users.changePassword("app", "new");
    expect(await ended.promise).toMatchObject({ ...SIGN_IN_AGAIN, code: Status.UNAVAILABLE });
  },
);

test("a watch outlives changes that leave its right to read, and those of other users", async () => {
  const member = await memberWithUsers();
  const { users, kv } = member.root;
  const received = await READERS["a gRPC watch"]!(member);
  await expect.poll(() => received.text).not.toBe("");
  await users.grantPermission("app", "read", RANGE);
  await users.add("other", "other");
  await users.changePassword("other", "new");
  await users.disableAuth();
  await users.enableAuth();
  await kv.put(KEY, "later");
  await expect.poll(() => has(received, "later")).toBe(true);
  expect(received.isOver).toBe(false);
});

test("after a new password, the SDK's watch resumes without a gap, or reports why not", async () => {
  const { url, root } = await memberWithUsers();
  let password = "app";
  const informed = (await clientOf(url, "app", () => password)).watch(KEY);
  const uninformed = (await clientOf(url, "app")).watch(KEY);
  await Promise.all([informed.started(), uninformed.started()]);
  password = "new";
  await root.users.changePassword("app", password);
  await root.kv.put(KEY, "the secret");
  expect((await informed.next()).value?.text).toBe("the secret");
  await expect(uninformed.next()).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
});

test("a watch without a token ends so that its client signs in when authentication is enabled", async () => {
  const member = await memberWithUsers(false);
  const received = await READERS["a JSON watch"]!(member);
  await expect.poll(() => received.text).not.toBe("");
  await member.root.users.enableAuth();
  await expect.poll(() => received.text).toContain(SIGN_IN_AGAIN.message);
  expect(received.text).not.toContain('"canceled":true');
});
