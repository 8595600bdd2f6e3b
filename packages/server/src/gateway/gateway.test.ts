// @module-tag http
// @module-tag needs/node
// @module-tag slow

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { request as requestTls } from "node:https";
import { connect, type Socket } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type RunningServer, startServer } from "../lifecycle/server.ts";

let server: RunningServer;
let url: string;
beforeAll(async () => {
  server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
    corsOrigins: ["https://console.example"],
  });
  url = server.clientUrls[0]!;
});
afterAll(() => server.close());

const base64 = (text: string): string => Buffer.from(text).toString("base64");

async function post(path: string, body: unknown, headers: Record<string, string> = {}) {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  const answer = await fetch(url + path, { method: "POST", body: text, headers });
  const answered = await answer.text();
  return { status: answer.status, headers: answer.headers, text: answered };
}

/** The JSON body of the response. */
async function call(path: string, body: unknown): Promise<Record<string, unknown>> {
  const { text } = await post(path, body);
  return JSON.parse(text) as Record<string, unknown>;
}

/** Sends bytes as they are and reads until the server ends the connection. */
async function exchange(...parts: string[]): Promise<string> {
  const socket: Socket = connect(Number(new URL(url).port), "127.0.0.1");
  let answer = "";
  socket.on("data", (chunk) => {
    answer += chunk.toString("latin1");
  });
  for (const part of parts) socket.write(part);
  await once(socket, "close");
  return answer;
}

/** Yields the lines of a stream as they arrive. */
async function* linesOf(
  path: string,
  body: string | ReadableStream<Uint8Array>,
  signal?: AbortSignal,
) {
  const init = { method: "POST", body, duplex: "half", signal: signal ?? null } as RequestInit;
  const answer = await fetch(url + path, init);
  let rest = "";
  for await (const chunk of answer.body!) {
    rest += Buffer.from(chunk as Uint8Array).toString();
    const lines = rest.split("\n");
    rest = lines.pop()!;
    yield* lines.map((line) => JSON.parse(line) as { result: Record<string, unknown> });
  }
}

describe("unary calls", () => {
  test("a put and a get, in etcd's JSON", async () => {
    const put = await post("/v3/kv/put", { key: base64("a"), value: base64("1") });
    expect(put.status).toBe(200);
    expect(put.headers.get("content-type")).toBe("application/json");
    expect(put.text).toMatch(/^\{"header":\{"cluster_id":"\d+","member_id":"\d+","revision":"\d+"/);
    expect(put.text).toMatch(/\}\n$/);
    const { kvs, count } = await call("/v3/kv/range", { key: base64("a") });
    expect(kvs).toEqual([
      {
        key: base64("a"),
        value: base64("1"),
        version: "1",
        create_revision: expect.stringMatching(/^\d+$/),
        mod_revision: expect.stringMatching(/^\d+$/),
      },
    ]);
    expect(count).toBe("1");
  });

  test.each(["/v3beta/kv/range", "/v3alpha/kv/range", "/v3/kv/range?x=1"])(
    "%s is the same path",
    async (path) => {
      expect((await post(path, { key: base64("nobody") })).status).toBe(200);
    },
  );

  test("an error has its gRPC code, its text under both names, and the HTTP status of that code", async () => {
    const { status, text } = await post("/v3/kv/range", "");
    expect(status).toBe(400);
    const message = "etcdserver: key is not provided";
    expect(JSON.parse(text)).toEqual({ error: message, message, code: 3, details: [] });
    expect((await post("/v3/lease/revoke", { ID: 5 })).status).toBe(404);
  });

  test.each([
    ["{", 400],
    ["[]", 400],
    ['{"key":5}', 400],
    ['{"key":"YQ=="} more', 200],
    ["null", 400],
  ])("%s is answered with %d", async (body, status) => {
    expect((await post("/v3/kv/range", body)).status).toBe(status);
  });

  test("an oversized body is rejected before it has fully arrived", async () => {
    const body = `{"key":"YQ==","value":"${"A".repeat(5_000_000)}"}`;
    const { status, text } = await post("/v3/kv/put", body);
    expect(status).toBe(429);
    expect(JSON.parse(text)).toMatchObject({ code: 8 });
  });

  test("a message above the gRPC limit gets gRPC's error, and one above the log's limit gets etcd's", async () => {
    const put = (bytes: number) =>
      call("/v3/kv/put", { key: "YQ==", value: Buffer.alloc(bytes).toString("base64") });
    expect(await put(2_200_000)).toMatchObject({
      code: 8,
      message: expect.stringMatching(
        /^grpc: received message larger than max \(22\d+ vs\. 2097152\)$/,
      ),
    });
    expect(await put(1_600_000)).toMatchObject({
      code: 3,
      message: "etcdserver: request is too large",
    });
  });

  test("Grpc-Timeout ends a call that waits", async () => {
    const { ID } = await call("/v3/lease/grant", { TTL: 60 });
    await call("/v3/lock/lock", { name: base64("l"), lease: ID });
    const other = await call("/v3/lease/grant", { TTL: 60 });
    const body = { name: base64("l"), lease: other.ID };
    const { status, text } = await post("/v3/lock/lock", body, { "grpc-timeout": "50m" });
    expect(status).toBe(504);
    expect(JSON.parse(text)).toMatchObject({ code: 4, error: "context deadline exceeded" });
    expect((await post("/v3/kv/range", {}, { "grpc-timeout": "zz" })).text).toContain(
      "invalid grpc-timeout: zz",
    );
  });

  test("a timeout of zero does not drop a put, as with etcd's gateway", async () => {
    const key = base64("zero");
    await post("/v3/kv/put", { key }, { "grpc-timeout": "0n" });
    await call("/v3/kv/put", { key: base64("later") });
    expect((await call("/v3/kv/range", { key })).kvs).toHaveLength(1);
  });

  test("a client that disconnects leaves the queue of a lock", async () => {
    const [holder, waiter] = [
      await call("/v3/lease/grant", { TTL: 60 }),
      await call("/v3/lease/grant", { TTL: 60 }),
    ];
    await call("/v3/lock/lock", { name: base64("gone"), lease: holder.ID });
    const leaving = new AbortController();
    const body = JSON.stringify({ name: base64("gone"), lease: waiter.ID });
    const lock = fetch(`${url}/v3/lock/lock`, { method: "POST", body, signal: leaving.signal });
    const queue = async () => {
      const range = { key: base64("gone/"), range_end: base64("gone0"), count_only: true };
      return (await call("/v3/kv/range", range)).count;
    };
    await expect.poll(queue).toBe("2");
    leaving.abort();
    await expect(lock).rejects.toThrow();
    await expect.poll(queue).toBe("1");
  });

  test("a range over many keys is returned completely", async () => {
    for (let batch = 0; batch < 15; batch += 1) {
      const success = Array.from({ length: 100 }, (_, at) => ({
        request_put: { key: base64(`many/${batch}/${at}`), value: base64("x".repeat(500)) },
      }));
      await call("/v3/kv/txn", { success });
    }
    const range = { key: base64("many/"), range_end: base64("many0") };
    const { kvs, count } = await call("/v3/kv/range", range);
    expect(count).toBe("1500");
    expect(kvs).toHaveLength(1_500);
  });
});

test("/openapi.json describes each path, and every type that it refers to", async () => {
  const text = await (await fetch(`${url}/openapi.json`)).text();
  const { paths, components } = JSON.parse(text) as {
    paths: Record<string, Record<string, unknown>>;
    components: { schemas: Record<string, unknown> };
  };
  expect(Object.keys(paths)).toEqual(
    expect.arrayContaining(["/v3/kv/range", "/v3/watch", "/v3/text/keys/{key}"]),
  );
  const references = [...text.matchAll(/"#\/components\/schemas\/(\w+)"/g)].map(
    ([, name]) => name!,
  );
  expect(new Set(references)).toEqual(new Set(Object.keys(components.schemas)));
  const ids = [...text.matchAll(/"operationId":"(\w+)"/g)].map(([, id]) => id);
  expect(new Set(ids).size).toBe(ids.length);
  const posts = Object.keys(paths).filter((path) => paths[path]!.post !== undefined);
  const statuses = await Promise.all(posts.map(async (path) => (await fetch(url + path)).status));
  expect(new Set(statuses)).toEqual(new Set([405]));
});

test("/openapi.json names the headers of conditions and resumption, booleans, and how to sign in", async () => {
  const { paths, components } = (await (await fetch(`${url}/openapi.json`)).json()) as {
    paths: Record<string, Record<string, { parameters: { name: string; schema: object }[] }>>;
    components: { securitySchemes: object };
  };
  const namesOf = (path: string, method: string) =>
    paths[path]![method]!.parameters.map(({ name }) => name);
  expect(namesOf("/v3/text/keys/{key}", "put")).toEqual(["lease", "If-Match", "If-None-Match"]);
  expect(namesOf("/v3/text/watch", "get")).toContain("Last-Event-ID");
  const [prefix] = paths["/v3/text/keys/{key}"]!.delete!.parameters;
  expect(prefix).toMatchObject({ name: "prefix", schema: { type: "boolean" } });
  expect(Object.keys(components.securitySchemes)).toEqual(["password", "token"]);
});

describe("methods and paths", () => {
  test.each([
    ["GET", "/v3/kv/range", 405],
    ["PUT", "/v3/kv/range", 405],
    ["HEAD", "/v3/kv/range", 405],
    ["OPTIONS", "/v3/kv/range", 200],
    ["POST", "/v3/kv/nope", 404],
    ["POST", "/v3/kv/range/", 404],
    ["POST", "/v3", 404],
  ])("%s %s is %d", async (method, path, status) => {
    expect((await fetch(url + path, { method })).status).toBe(status);
  });

  test("a connection carries one request after another, also pipelined", async () => {
    const body = '{"key":"YQ=="}';
    const request = `POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n`;
    const answer = await exchange(
      `${request}\r\n${body}${request}\r\n${body}`,
      `${request}Connection: close\r\n\r\n${body}`,
    );
    expect(answer.match(/HTTP\/1\.1 200 OK/g)).toHaveLength(3);
  });

  test("a chunked body, and one that is announced with Expect: 100-continue", async () => {
    const head = "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
    const chunked = await exchange(
      `${head}Transfer-Encoding: chunked\r\n\r\n`,
      '7\r\n{"key":\r\n',
      '7\r\n"YQ=="}\r\n0\r\n\r\n',
    );
    expect(chunked).toMatch(/^HTTP\/1\.1 200 /);
    const expecting = await exchange(
      `${head}Expect: 100-continue\r\nContent-Length: 14\r\n\r\n`,
      '{"key":"YQ=="}',
    );
    expect(expecting).toMatch(/^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 200 /);
  });

  test("HTTP/2 with prior knowledge is served on the same port", async () => {
    const client = connectHttp2(url);
    const ask = async (path: string, body: string) => {
      const stream = client.request({ ":method": "POST", ":path": path });
      stream.end(body);
      const [headers] = (await once(stream, "response")) as [Record<string, unknown>];
      const chunks: Buffer[] = [];
      for await (const chunk of stream) chunks.push(chunk as Buffer);
      return { status: headers[":status"], text: Buffer.concat(chunks).toString() };
    };
    expect(await ask("/v3/kv/range", '{"key":"YQ=="}')).toMatchObject({ status: 200 });
    expect(await ask("/v3/kv/nope", "{}")).toMatchObject({ status: 404, text: "Not Found\n" });
    expect(await ask("/v3/lease/keepalive", '{"ID":5')).toMatchObject({ status: 400 });
    const keepAlive = await ask("/v3/lease/keepalive", '{"ID":5}{"ID":6}');
    expect(keepAlive.text.match(/"ID"/g)).toHaveLength(2);
    client.close();
  });
});

test("TLS: both HTTP versions are served, as the client prefers", async () => {
  await using secure = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["https://127.0.0.1:0"],
    advertiseClientUrls: ["https://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
    autoTls: true,
  });
  const [secureUrl = ""] = secure.clientUrls;
  const [method, path, body] = ["POST", "/v3/kv/range", '{"key":"YQ=="}'];
  const options = { method, rejectUnauthorized: false, agent: false } as const;
  const overHttp1 = requestTls(secureUrl + path, options).end(body);
  const [answer] = (await once(overHttp1, "response")) as [IncomingMessage];
  expect(answer.statusCode).toBe(200);
  answer.resume();
  const client = connectHttp2(secureUrl, { rejectUnauthorized: false });
  const stream = client.request({ ":method": method, ":path": path }).end(body);
  const [headers] = (await once(stream, "response")) as [Record<string, unknown>];
  expect(headers[":status"]).toBe(200);
  client.destroy();
});

describe("streams", () => {
  test("a watch sends each response immediately as one line, and ends when its client disconnects", async () => {
    const leaving = new AbortController();
    const body = JSON.stringify({ create_request: { key: base64("w") } });
    const lines = linesOf("/v3/watch", body, leaving.signal);
    expect((await lines.next()).value).toMatchObject({ result: { created: true } });
    await call("/v3/kv/put", { key: base64("w"), value: base64("1") });
    const { value } = await lines.next();
    expect(value).toMatchObject({ result: { events: [{ kv: { key: base64("w") } }] } });
    leaving.abort();
    await expect(lines.next()).rejects.toThrow();
  });

  test("further requests in the same body create and cancel a second watch", async () => {
    const encoder = new TextEncoder();
    let send!: (value: unknown) => void;
    const requests = new ReadableStream<Uint8Array>({
      start: (controller) => {
        send = (value) => controller.enqueue(encoder.encode(JSON.stringify(value)));
      },
    });
    const leaving = new AbortController();
    const lines = linesOf("/v3/watch", requests, leaving.signal);
    send({ create_request: { key: base64("x") } });
    expect((await lines.next()).value).toMatchObject({ result: { created: true } });
    send({ create_request: { key: base64("y") } });
    expect((await lines.next()).value).toMatchObject({ result: { watch_id: "1", created: true } });
    send({ cancel_request: { watch_id: 1 } });
    expect((await lines.next()).value).toMatchObject({ result: { watch_id: "1", canceled: true } });
    leaving.abort();
  });

  test("a watcher that reads late gets every event, in order", async () => {
    const body = JSON.stringify({ create_request: { key: base64("late") } });
    const socket = connect(Number(new URL(url).port), "127.0.0.1");
    const head = `POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}`;
    socket.write(`${head}\r\n\r\n${body}`);
    await once(socket, "readable"); // created; nothing is read from here on
    const value = Buffer.alloc(200_000).toString("base64");
    for (let count = 0; count < 100; count += 1) {
      await call("/v3/kv/put", { key: base64("late"), value });
    }
    await call("/v3/kv/put", { key: base64("late"), value: base64("last") });
    const versions: number[] = [];
    let rest = "";
    for await (const chunk of socket) {
      const lines = (rest + String(chunk)).split("\n");
      rest = lines.pop()!;
      for (const line of lines) {
        const [, version] = /"version":"(\d+)"/.exec(line) ?? [];
        if (version !== undefined) versions.push(Number(version));
      }
      if (versions.at(-1) === 101) break;
    }
    expect(versions).toEqual(Array.from({ length: 101 }, (_, at) => at + 1));
  });

  test("a keep-alive ends with its body, and reports no TTL for a missing lease", async () => {
    const { ID } = await call("/v3/lease/grant", { TTL: 60 });
    const { text } = await post("/v3/lease/keepalive", `{"ID":${String(ID)}}{"ID":5}`);
    const [living, gone] = text.trimEnd().split("\n");
    expect(JSON.parse(living!)).toMatchObject({ result: { ID, TTL: "60" } });
    expect(JSON.parse(gone!).result).not.toHaveProperty("TTL");
  });

  test("a body that is truncated after a complete request gets its response, then an error", async () => {
    const { ID } = await call("/v3/lease/grant", { TTL: 60 });
    const { status, text } = await post("/v3/lease/keepalive", `{"ID":${String(ID)}}{"ID`);
    const [answered, refused] = text.trimEnd().split("\n");
    expect(status).toBe(200);
    expect(JSON.parse(answered!)).toMatchObject({ result: { ID, TTL: "60" } });
    expect(JSON.parse(refused!).error.message).toContain("ends within a JSON object");
  });

  describe.each(["/v3/lease/keepalive", "/v3/watch", "/v3/election/observe"])("%s", (path) => {
    test.each([
      ['{"ID":"5"', /ends within a JSON object/],
      ["garbage", /must contain only JSON objects/],
      ["5", /must contain only JSON objects/],
      ["[]", /must be an object/],
    ])("refuses the body %s at once, with the reason", async (body, reason) => {
      const { status, text } = await post(path, body);
      expect(status).toBe(400);
      expect(JSON.parse(text).error).toMatchObject({
        code: 3,
        message: expect.stringMatching(reason),
      });
    });
  });

  test("an error before the first response sets the HTTP status, and has both error formats", async () => {
    const { status, text } = await post("/v3/lease/keepalive", '{"ID":true}');
    expect(status).toBe(400);
    expect(JSON.parse(text)).toMatchObject({
      error: { grpc_code: 3, http_code: 400, http_status: "Bad Request", code: 3 },
    });
  });
});

describe("web pages", () => {
  const put = { key: base64("p"), value: base64("1") };
  const host = () => new URL(url).host;

  test("the page of another site is refused, and nothing is written", async () => {
    const text = await post("/v3/kv/put", put, { origin: "https://evil.example" });
    expect(text.status).toBe(403);
    expect(await call("/v3/kv/range", { key: put.key })).not.toHaveProperty("kvs");
  });

  test.each([
    ["Origin: null", 403],
    ["Origin: http://localhost:3000", 403],
    ["Sec-Fetch-Site: cross-site", 403],
    ["Sec-Fetch-Site: same-site", 403],
    ["Sec-Fetch-Site: same-origin", 200],
    ["Origin: https://console.example\r\nSec-Fetch-Site: cross-site", 200],
  ])("%s is answered with %d", async (header, status) => {
    const request = `POST /v3/kv/range HTTP/1.1\r\nHost: ${host()}\r\n${header}\r\nConnection: close\r\n`;
    const answer = await exchange(`${request}Content-Length: 14\r\n\r\n{"key":"YQ=="}`);
    expect(answer).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `));
  });

  test("DNS rebinding: a page under an unknown host name is refused, and other clients are not", async () => {
    const ask = (more: string) =>
      exchange(
        `POST /v3/kv/range HTTP/1.1\r\nHost: evil.example:2379\r\n${more}Connection: close\r\nContent-Length: 14\r\n\r\n{"key":"YQ=="}`,
      );
    expect(await ask("Origin: http://evil.example:2379\r\n")).toMatch(/^HTTP\/1\.1 421 /);
    expect(await ask("")).toMatch(/^HTTP\/1\.1 200 /);
  });

  test("a GET under an unknown host name is refused for possible browsers, and served for curl and Python", async () => {
    const ask = (more: string) =>
      exchange(
        `GET /v3/text/keys/none HTTP/1.1\r\nHost: conclave.svc:2379\r\n${more}Connection: close\r\n\r\n`,
      );
    expect(await ask("Accept-Encoding: gzip, deflate\r\n")).toMatch(/^HTTP\/1\.1 421 /);
    const identity = "Accept-Encoding: identity\r\n";
    expect(await ask(`${identity}Range: bytes=0-\r\n`)).toMatch(/^HTTP\/1\.1 421 /);
    expect(await ask(`${identity}User-Agent: Mozilla/5.0\r\n`)).toMatch(/^HTTP\/1\.1 421 /);
    expect(await ask(`${identity}Accept-Language: \r\n`)).toMatch(/^HTTP\/1\.1 421 /);
    expect(await ask(`${identity}User-Agent: Python-urllib/3.11\r\n`)).toMatch(/^HTTP\/1\.1 404 /);
    expect(await ask("User-Agent: curl/7.88.1\r\nAccept: */*\r\n")).toMatch(/^HTTP\/1\.1 404 /);
  });

  test("a page that --cors lists may read responses and send preflight requests", async () => {
    const origin = "https://console.example";
    const answer = await post("/v3/kv/range", { key: put.key }, { origin });
    expect(answer.headers.get("access-control-allow-origin")).toBe(origin);
    const asked = await fetch(`${url}/v3/kv/range`, { method: "OPTIONS", headers: { origin } });
    expect(asked.headers.get("access-control-allow-methods")).toContain("POST");
  });
});
