// @module-tag auth
// @module-tag http
// @module-tag needs/node

import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { Status } from "@conclave/base";
import { connect } from "@conclave/client";
import { KV } from "@conclave/wire";
import { describe, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { resolveServerConfig } from "../config/resolve.ts";
import { silentLogger } from "../observe/logger.ts";
import { bytes, runningMember } from "../testing/running-member.ts";
import { ProtectedMode } from "./protected-mode.ts";

const REFUSAL = "refuses calls that a proxy has forwarded";
const KEY = { key: bytes("key") };
const RANGE = JSON.stringify({ key: btoa("key") });

async function memberWithSecret(trustNetwork = false) {
  const { server, call } = await runningMember({ trustNetwork, bcryptCost: 4 });
  await call(KV.Put, { ...KEY, value: bytes("secret") });
  return { url: server.clientUrls[0]!, call };
}

type Member = Awaited<ReturnType<typeof memberWithSecret>>;
type Read = (member: Member, headers: Record<string, string>) => Promise<string>;

const READS: Readonly<Record<string, Read>> = {
  gRPC: ({ call }, metadata) =>
    call(KV.Range, KEY, { metadata }).then(({ kvs }) => String(Buffer.from(kvs[0]!.value)), String),
  JSON: async ({ url }, headers) => {
    const response = await fetch(`${url}/v3/kv/range`, { method: "POST", body: RANGE, headers });
    return (await response.text()).replace(btoa("secret"), "secret");
  },
  "HTTP/2": async ({ url }, headers) => {
    const session = connectHttp2(url);
    onTestFinished(() => session.destroy());
    return (await session.request({ ":path": "/v3/text/keys/key", ...headers }).toArray()).join("");
  },
  WebSocket: async ({ url }, headers) => {
    const socket = new WebSocket(`${url.replace("http", "ws")}/v3/kv/range`, { headers });
    onTestFinished(() => socket.terminate());
    await once(socket, "open");
    socket.send(RANGE);
    return String(await once(socket, "message")).replace(btoa("secret"), "secret");
  },
  "the console": async ({ url }, headers) => {
    const response = await fetch(`${url}/ui/api/live?view=keys`, { headers });
    let text = "";
    for await (const part of response.body!.pipeThrough(new TextDecoderStream())) {
      text += part;
      if (text.includes("secret")) break;
    }
    return text;
  },
};

describe.each(Object.entries(READS))("a forwarded request through %s", (_name, read) => {
  test("is refused by a member without users, unless it trusts the network", async () => {
    const [closed, open] = [await memberWithSecret(), await memberWithSecret(true)];
    for (const name of ["forwarded", "x-forwarded-for", "x-real-ip"]) {
      // The proxy's client can choose the value.
      const headers = { [name]: "127.0.0.1" };
      expect(await read(closed, headers)).toContain(REFUSAL);
      expect(await read(open, headers)).toContain("secret");
    }
    expect(await read(closed, {})).toContain("secret");
  });
});

test("forwarded requests are served while there are users, and their streams end with auth disable", async () => {
  const { url, call } = await memberWithSecret();
  await using root = await connect(url, { auth: { username: "root", password: "word" } });
  await root.users.add("root", "word");
  await root.users.addRole("root");
  await root.users.grantRole("root", "root");
  await root.users.enableAuth();
  const headers = { "x-real-ip": "192.0.2.1", authorization: `Basic ${btoa("root:word")}` };
  expect((await call(KV.Range, KEY, { metadata: headers })).kvs).toHaveLength(1);
  const body = JSON.stringify({ name: "root", password: "word" });
  const session = await fetch(`${url}/ui/api/session`, { method: "POST", body, headers });
  const cookie = session.headers.get("set-cookie")!.split(";")[0]!;
  const streams = await Promise.all(
    ["/v3/text/watch?key=key", "/ui/api/events?key=key", "/ui/api/live?view=keys"].map((path) =>
      fetch(url + path, { headers: { ...headers, cookie } }),
    ),
  );
  expect(streams.map(({ status }) => status)).toEqual([200, 200, 200]);

  await root.users.disableAuth();
  await root.kv.put("key", "later");
  for (const stream of streams) expect(await stream.text()).not.toContain("later");
  await expect(call(KV.Range, KEY, { metadata: headers })).rejects.toMatchObject({
    code: Status.PERMISSION_DENIED,
  });
  expect((await fetch(`${url}/readyz`, { headers })).status).toBe(200);
});

test.each([
  ["http://0.0.0.0:2479", /; run .* with --endpoints http:..127.0.0.1:2479 /],
  ["http://[::]:2479", /; run .* with --endpoints http:..127.0.0.1:2479 /],
  ["http://192.0.2.1:2479,http://[::1]:2479", /; run .* with --endpoints http:..\[::1\]:2479 /],
  ["https://0.0.0.0:2479", /--endpoints https:..127.0.0.1:2479 --insecure-skip-tls-verify on/],
  ["http://192.0.2.1:2479", /; add http:..127.0.0.1:2479 to --listen-client-urls, .*:2479 /],
])("the remedy of a member on %s names a URL that is not refused", (urls, remedy) => {
  const { listenClientUrls } = resolveServerConfig({
    listenClientUrls: urls.split(","),
    autoTls: urls.startsWith("https"),
  });
  const mode = new ProtectedMode({
    listenClientUrls,
    trustNetwork: false,
    users: { isEnabled: false },
    catchUp: { isDone: true },
    logger: silentLogger,
  });
  const peer = { remoteAddress: "192.0.2.1", remotePort: 1, certificateName: null };
  expect(mode.reportRefusal(peer, new Map())).toMatch(remedy);
});
