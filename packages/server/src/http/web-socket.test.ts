// @module-tag http
// @module-tag needs/node
// @module-tag slow

import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { WebSocket } from "ws";
import { InputBudget } from "../../../rpc/src/server/input-budget.ts";
import { type RunningServer, startServer } from "../lifecycle/server.ts";

let server: RunningServer;
let host: string;
beforeAll(async () => {
  server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
  });
  host = new URL(server.clientUrls[0]!).host;
});
afterAll(() => server.close());

/** Runs this code with Node's built-in WebSocket, which has the browser's API, and returns its output. */
async function printedBy(script: string): Promise<unknown[]> {
  const source = `const open = (path, ...more) => new WebSocket("ws://${host}" + path, ...more);${script}`;
  const node = spawn(process.execPath, ["--experimental-websocket", "-e", source]);
  node.stderr.on("data", (text) => process.stderr.write(String(text)));
  let output = "";
  node.stdout.on("data", (text) => {
    output += String(text);
  });
  await once(node, "close");
  return output
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as unknown);
}

function requestUpgrade(path: string, header: string): Socket {
  const socket = connect(Number(host.split(":")[1]), "127.0.0.1");
  const key = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13";
  const upgrade = `Connection: Upgrade\r\nUpgrade: websocket\r\n${key}\r\n${header}`;
  socket.write(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\n${upgrade}\r\n\r\n`);
  return socket;
}

describe("a WebSocket", () => {
  test("carries a bidirectional stream, with one message per response", async () => {
    const printed = await printedBy(`
      const watch = open("/v3/watch");
      const create = (key) => watch.send(JSON.stringify({ create_request: { key } }));
      let answers = 0;
      watch.onopen = () => create("YQ==");
      watch.onmessage = ({ data }) => {
        console.log(data);
        answers += 1;
        if (answers === 1) create("Yg==");
        if (answers === 2) open("/v3/kv/put").onopen = ({ target }) => target.send('{"key":"Yg=="}');
        if (answers === 3) watch.close(1000);
      };
      watch.onclose = ({ code }) => { console.log(code); process.exit(); };
    `);
    expect(printed).toMatchObject([
      { result: { created: true } },
      { result: { created: true, watch_id: "1" } },
      { result: { watch_id: "1", events: [{ kv: { key: "Yg==" } }] } },
      1000,
    ]);
  });

  test("that sends something other than an object gets an error and is closed", async () => {
    const printed = await printedBy(`
      const watch = open("/v3/watch");
      watch.onopen = () => watch.send("garbage");
      watch.onmessage = ({ data }) => console.log(data);
      watch.onclose = ({ code }) => console.log(code);
    `);
    const message = "the body must contain only JSON objects";
    expect(printed).toMatchObject([{ error: { code: 3, message } }, 1000]);
  });

  test("takes one message for a single-request method, and closes after the response", async () => {
    const printed = await printedBy(`
      const range = open("/v3/kv/range", ["Bearer", "token"]);
      range.onopen = () => range.send(JSON.stringify({ key: "A".repeat(200_000) }));
      range.onmessage = ({ data }) => console.log(data);
      range.onclose = ({ code }) => console.log(code);
    `);
    expect(printed).toMatchObject([{ header: {} }, 1000]);
  });

  test("serves each request in a message, and closes with 1009 if one is too large", async () => {
    const printed = await printedBy(`
      const watch = open("/v3/watch");
      const create = (length) => JSON.stringify({ create_request: { key: "A".repeat(length) } });
      let answers = 0;
      watch.onopen = () => watch.send(create(1_000_000).repeat(4));
      watch.onmessage = ({ data }) => {
        console.log(data);
        answers += 1;
        if (answers === 4) watch.send(create(4 * 2 ** 20));
      };
      watch.onclose = ({ code }) => console.log(code);
    `);
    const created = Array.from({ length: 4 }, () => ({ result: { created: true } }));
    expect(printed).toMatchObject([...created, 1009]);
  });

  test("counts an incomplete message as an arriving request, until it is shed", async () => {
    using reserve = vi.spyOn(InputBudget.prototype, "reserve");
    using release = vi.spyOn(InputBudget.prototype, "release");
    const client = new WebSocket(`ws://${host}/v3/watch`);
    await once(client, "open");
    client.ping("not counted");
    client.send(Buffer.alloc(100_000), { fin: false });
    await expect.poll(() => reserve.mock.lastCall?.[1]).toBe(100_000 + 14); // with its header
    const [arriving] = reserve.mock.lastCall!;
    arriving.shed();
    expect((await once(client, "close"))[0]).toBe(1013);
    await expect.poll(() => release.mock.calls.some(([each]) => each === arriving)).toBe(true);
  });

  test.each([
    ["Origin: https://evil.example", "/v3/watch", 403],
    ["Origin: http://evil.example", "/v3/nope", 403],
    ["X: y", "/v3/nope", 404],
    ["X: y", "/health", 405],
    ["Sec-WebSocket-Version: 1", "/v3/watch", 400],
  ])("with %s at %s is refused with %d before the upgrade", async (header, path, status) => {
    const socket = requestUpgrade(path, header);
    const [answer] = (await once(socket, "data")) as [Buffer];
    expect(answer.toString()).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
    await once(socket, "close");
  });
});

test("a request to upgrade to HTTP/2 is served over HTTP/1, including its body", async () => {
  const socket = connect(Number(host.split(":")[1]), "127.0.0.1");
  const upgrade = "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk";
  const body = '{"key":"YQ=="}';
  const head = `POST /v3/kv/range HTTP/1.1\r\nHost: ${host}\r\n${upgrade}\r\nContent-Length: ${body.length}`;
  socket.write(`${head}\r\n\r\n${body}`);
  const [answer] = (await once(socket, "data")) as [Buffer];
  expect(answer.toString()).toMatch(/^HTTP\/1.1 200 /);
  socket.destroy();
});
