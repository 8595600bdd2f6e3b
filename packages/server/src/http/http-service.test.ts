// @module-tag http
// @module-tag needs/node
// @module-tag slow

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { systemClock } from "@conclave/base";
import { createRpcServer } from "@conclave/rpc";
import { afterEach, describe, expect, test, vi } from "vitest";
import { WebSocket } from "ws";
import { CertificateAuthority, pemOf } from "../../../../test/support/certificates.ts";
import { parseEtcdVersion } from "../config/values.ts";
import { silentLogger } from "../observe/logger.ts";
import { MetricsRegistry } from "../observe/metrics.ts";
import { Boundary } from "../reporting/boundary.ts";
import type { GuardedRequest } from "./guarded-request.ts";
import { type AlarmName, type HealthSource, textAnswer } from "./health.ts";
import {
  defaultHttpLimits,
  type HttpGateway,
  HttpService,
  type HttpServiceOptions,
} from "./http-service.ts";

interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly body: string;
}

interface Fixture {
  readonly service: HttpService;
  readonly port: number;
  get(path: string, init?: RequestInit): Promise<Answer>;
}

const opened: (() => void)[] = [];
afterEach(() => {
  for (const close of opened.splice(0)) close();
});

const healthy: HealthSource = {
  hasLeader: () => true,
  isLearner: () => false,
  activeAlarms: () => [],
  linearizableRead: () => Promise.resolve(),
  serializableRead: () => Promise.resolve(),
};

/** A port that, like the member's own, reads the first bytes itself and then hands the socket over. */
async function serve(options: Partial<HttpServiceOptions> = {}): Promise<Fixture> {
  const service = new HttpService({
    health: healthy,
    version: parseEtcdVersion("3.6.14", "emulateVersion"),
    clusterVersion: () => "3.6.0",
    metrics: new MetricsRegistry(),
    logger: silentLogger,
    boundary: new Boundary(systemClock(), silentLogger),
    hostNames: ["etcd-1.example"],
    messageLimits: {
      bytesMax: 1_000_000,
      budget: createRpcServer({ clock: systemClock() }).inputBudget,
    },
    ...options,
  });
  const listener: Server = createServer((socket) => {
    socket.on("error", () => {});
    socket.once("data", (received) => {
      socket.pause();
      service.accept(socket, received as Buffer);
      socket.resume();
    });
  });
  listener.listen(0, "127.0.0.1");
  await once(listener, "listening");
  opened.push(() => {
    listener.close();
    service.close();
  });
  const { port } = listener.address() as AddressInfo;
  const get = async (path: string, init?: RequestInit): Promise<Answer> => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, init);
    return { status: response.status, headers: response.headers, body: await response.text() };
  };
  return { service, port, get };
}

/** Sends bytes as they are and reads until the server ends the connection. */
async function exchange(port: number, ...parts: string[]): Promise<string> {
  const socket: Socket = connect(port, "127.0.0.1");
  let answer = "";
  socket.on("data", (chunk) => {
    answer += chunk.toString("latin1");
  });
  for (const part of parts) socket.write(part);
  await once(socket, "close");
  return answer;
}

describe("/health", () => {
  test("responds with etcd's exact body when the member is healthy", async () => {
    const { get } = await serve();
    const answer = await get("/health");
    expect(answer.status).toBe(200);
    expect(answer.body).toBe('{"health":"true","reason":""}');
  });

  const failing = (parts: Partial<HealthSource>): HealthSource => ({ ...healthy, ...parts });
  const alarmed = (...names: AlarmName[]) => failing({ activeAlarms: () => names });
  const noQuorum = failing({
    linearizableRead: () => Promise.reject(new Error("etcdserver: request timed out")),
  });
  const noStore = failing({ serializableRead: () => Promise.reject(new Error("closed")) });

  test.each([
    { why: "space ran out", health: alarmed("NOSPACE"), reason: "ALARM NOSPACE" },
    { why: "data is corrupt", health: alarmed("CORRUPT"), reason: "ALARM CORRUPT" },
    { why: "nobody leads", health: failing({ hasLeader: () => false }), reason: "RAFT NO LEADER" },
    {
      why: "a read finds no quorum",
      health: noQuorum,
      reason: "RANGE ERROR:etcdserver: request timed out",
    },
  ])("is 503 with the reason when $why", async ({ health, reason }) => {
    const { get } = await serve({ health });
    const answer = await get("/health");
    expect(answer.status).toBe(503);
    expect(answer.body).toBe(`{"health":"false","reason":"${reason}"}\n`);
  });

  test("?exclude= ignores one or more alarms", async () => {
    const { get } = await serve({ health: alarmed("NOSPACE", "CORRUPT") });
    expect((await get("/health?exclude=NOSPACE")).body).toContain("ALARM CORRUPT");
    expect((await get("/health?exclude=NOSPACE&exclude=CORRUPT")).status).toBe(200);
  });

  test("?serializable=true checks only this member", async () => {
    const alone = { ...noQuorum, hasLeader: () => false };
    expect((await (await serve({ health: alone })).get("/health?serializable=true")).status).toBe(
      200,
    );
    const broken = await (await serve({ health: noStore })).get("/health?serializable=true");
    expect(broken.status).toBe(503);
  });

  test("fails in time when a read never ends", async () => {
    const health = failing({ linearizableRead: () => new Promise(() => {}) });
    const limits = { ...defaultHttpLimits, answerTimeoutMs: 20 };
    const { get } = await serve({ health, limits });
    expect((await get("/health")).body).toContain("RANGE ERROR:context deadline exceeded");
  });

  test("the read is aborted when the client disconnects", async () => {
    const told = new Promise<void>((resolve) => {
      const health = failing({
        linearizableRead: (signal) => {
          signal.addEventListener("abort", () => resolve());
          return new Promise(() => {});
        },
      });
      void serve({ health }).then(({ port }) => {
        const socket = connect(port, "127.0.0.1");
        socket.write("GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n");
        setImmediate(() => socket.end());
      });
    });
    await told;
  });
});

describe("/livez and /readyz", () => {
  test("answer ok, and list their checks when asked to be verbose", async () => {
    const { get } = await serve();
    expect(await get("/livez")).toMatchObject({ status: 200, body: "ok\n" });
    expect((await get("/livez?verbose")).body).toBe("[+]serializable_read ok\nok\n");
    expect((await get("/readyz?verbose")).body).toBe(
      "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n",
    );
  });

  test("a member without a quorum is alive but not ready", async () => {
    const health = { ...healthy, linearizableRead: () => Promise.reject(new Error("no leader")) };
    const { get } = await serve({ health });
    expect((await get("/livez")).status).toBe(200);
    const ready = await get("/readyz");
    expect(ready.status).toBe(503);
    expect(ready.body).toContain("[-]linearizable_read failed: no leader\n");
    expect(ready.body).toContain("[+]serializable_read ok\n");
  });

  test("a learner or corrupt data is not ready, but lack of space is ignored", async () => {
    const bad = { ...healthy, isLearner: () => true, activeAlarms: () => ["CORRUPT"] as const };
    const body = (await (await serve({ health: bad })).get("/readyz")).body;
    expect(body).toContain("[-]data_corruption failed: alarm activated: CORRUPT");
    expect(body).toContain("[-]non_learner failed: not supported for learner");
    const full = { ...healthy, activeAlarms: () => ["NOSPACE"] as const };
    expect((await (await serve({ health: full })).get("/readyz")).status).toBe(200);
  });

  test("?exclude= skips a check, and each check has its own path", async () => {
    const health = { ...healthy, linearizableRead: () => Promise.reject(new Error("no leader")) };
    const { get } = await serve({ health });
    expect((await get("/readyz?exclude=linearizable_read&exclude=unheard_of")).status).toBe(200);
    expect((await get("/readyz/linearizable_read")).status).toBe(503);
    expect((await get("/readyz/serializable_read")).status).toBe(200);
    expect((await get("/livez/linearizable_read")).status).toBe(404);
  });
});

test("/readyz without a quorum answers in time, and only the read that needs it fails", async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  const health = { ...healthy, linearizableRead: () => new Promise<void>(() => {}) };
  const limits = { ...defaultHttpLimits, answerTimeoutMs: 300 };
  const { get } = await serve({ health, limits });
  const collecting = setInterval(collectGarbage, 50);
  const { status, body } = await get("/readyz").finally(() => clearInterval(collecting));
  expect(status).toBe(503);
  expect(body.match(/^\[-\].*/gm)).toEqual([
    "[-]linearizable_read failed: context deadline exceeded",
  ]);
});

describe("/version", () => {
  test("reports server, cluster and storage versions in etcd's format", async () => {
    const { get } = await serve();
    const answer = await get("/version");
    expect(answer.body).toBe('{"etcdserver":"3.6.14","etcdcluster":"3.6.0","storage":"3.6.0"}');
    expect(answer.headers.get("content-type")).toBe("application/json");
  });

  test("reports that the cluster has not agreed on a version", async () => {
    const { get } = await serve({ clusterVersion: () => null });
    expect((await get("/version")).body).toBe(
      '{"etcdserver":"3.6.14","etcdcluster":"not_decided","storage":"unknown"}',
    );
  });

  test("has no storage version before 3.6", async () => {
    const version = parseEtcdVersion("3.5.21", "emulateVersion");
    const { get } = await serve({ version, clusterVersion: () => "3.5.0" });
    expect((await get("/version")).body).toBe('{"etcdserver":"3.5.21","etcdcluster":"3.5.0"}');
  });
});

describe("the port", () => {
  test("/metrics renders the registry", async () => {
    const metrics = new MetricsRegistry();
    metrics.add({ name: "seen_total", type: "counter", help: "Seen." }, () => 3);
    const { get } = await serve({ metrics });
    const answer = await get("/metrics");
    expect(answer.headers.get("content-type")).toBe("text/plain; version=0.0.4; charset=utf-8");
    expect(answer.body).toContain(
      "# HELP seen_total Seen.\n# TYPE seen_total counter\nseen_total 3\n",
    );
  });

  test("only GET is answered: 405 names it, as in etcd", async () => {
    const { get } = await serve();
    for (const method of ["POST", "PUT", "DELETE", "HEAD"]) {
      const answer = await get("/health", { method });
      expect(answer.status).toBe(405);
      expect(answer.headers.get("allow")).toBe("GET");
    }
  });

  test("anything else is 404", async () => {
    const { get } = await serve();
    for (const path of ["/", "/healthz", "/health/", "/v3/kv/put", "/debug/vars", "//health"]) {
      expect((await get(path)).status).toBe(404);
    }
  });

  test("serves several requests on one connection, also pipelined ones", async () => {
    const { port } = await serve();
    const request = "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n";
    const last = "GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    const answer = await exchange(port, request + request, last);
    expect(answer.match(/HTTP\/1\.1 200 OK/g)).toHaveLength(3);
  });

  test("a request with a body is answered and its connection closed", async () => {
    const { port } = await serve();
    const answer = await exchange(
      port,
      "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}",
    );
    expect(answer).toMatch(/^HTTP\/1\.1 404 /);
  });

  test("close() ends the connections that are open", async () => {
    const { port, service } = await serve();
    const socket = connect(port, "127.0.0.1");
    socket.write("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n");
    await once(socket, "data");
    expect(service.connectionCount).toBe(1);
    service.close();
    await once(socket, "close");
    expect(service.connectionCount).toBe(0);
  });
});

describe("limits", () => {
  test("headers that trickle in are cut off, even byte by byte", async () => {
    const limits = { ...defaultHttpLimits, headersTimeoutMs: 100, requestTimeoutMs: 200 };
    const { port } = await serve({ limits });
    const socket = connect(port, "127.0.0.1");
    socket.on("error", () => {});
    socket.write("GET /health HTTP/1.1\r\n");
    const drip = setInterval(() => socket.write("x"), 20);
    const [chunk] = (await once(socket, "data")) as [Buffer];
    clearInterval(drip);
    socket.destroy();
    expect(chunk.toString()).toMatch(/^HTTP\/1\.1 408 /);
  });

  test("a body that trickles in is cut off, but not that of a stream", async () => {
    const limits = { ...defaultHttpLimits, requestTimeoutMs: 50 };
    const gateway: HttpGateway = {
      answer(request) {
        const body = { onBody() {}, onBodyEnd: () => request.answer(whole) };
        const whole = { status: 200, headers: [], body: "whole" };
        request.readBody(body, request.path === "/stream");
        return true;
      },
    };
    const { port } = await serve({ limits, gateway });
    const drip = async (path: string, pieces: number): Promise<string> => {
      const socket = connect(port, "127.0.0.1");
      socket.on("error", () => {});
      socket.write(`POST ${path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${pieces}\r\n\r\n`);
      const writing = setInterval(() => socket.write("x"), 10);
      const [answer] = (await once(socket, "data")) as [Buffer];
      clearInterval(writing);
      socket.destroy();
      return answer.toString().split("\r\n")[0]!;
    };
    expect(await drip("/call", 1_000_000)).toBe("HTTP/1.1 408 Request Timeout");
    expect(await drip("/stream", 30)).toBe("HTTP/1.1 200 OK");
  });

  test("a long-idle response such as a watch continues, but an idle connection is closed", async () => {
    const limits = { ...defaultHttpLimits, idleTimeoutMs: 50 };
    const gateway: HttpGateway = {
      answer(request) {
        request.readBody({ onBody() {}, onBodyEnd() {} });
        request.begin({ status: 200, headers: [] });
        request.write(Buffer.from("first"));
        setTimeout(() => request.write(Buffer.from("second")), 300);
        setTimeout(() => request.end(), 500);
        return true;
      },
    };
    const { port } = await serve({ limits, gateway });
    const answer = await exchange(port, "POST / HTTP/1.1\r\nHost: localhost\r\n\r\n");
    expect(answer).toMatch(/first\r\n.*second\r\n0\r\n\r\n$/s);
    const key = `Sec-WebSocket-Key: ${btoa("a 16-octet nonce")}\r\nSec-WebSocket-Version: 13`;
    const upgrade = `Connection: Upgrade\r\nUpgrade: websocket\r\n${key}`;
    const socket = await exchange(port, `GET / HTTP/1.1\r\nHost: localhost\r\n${upgrade}\r\n\r\n`);
    expect(socket).toMatch(/^HTTP\/1.1 101 .*first.*second/s);
  });

  test("headers beyond the limit are 431", async () => {
    const { port } = await serve();
    const answer = await exchange(
      port,
      `GET /health HTTP/1.1\r\nHost: localhost\r\nX: ${"x".repeat(20_000)}\r\n\r\n`,
    );
    expect(answer).toMatch(/^HTTP\/1\.1 431 /);
  });
});

test.each(["/health", "/readyz", "/version", "/metrics"])(
  "%s answers to any host name, such as that of a service",
  async (path) => {
    const { port } = await serve();
    const request = `GET ${path} HTTP/1.1\r\nHost: etcd.default.svc\r\nConnection: close\r\n\r\n`;
    expect(await exchange(port, request)).toMatch(/^HTTP\/1\.1 200 /);
  },
);

describe("a WebSocket", () => {
  /** Serves one WebSocket, whose request is passed to `answer`. */
  async function open(
    answer: (request: GuardedRequest) => void,
    limits = defaultHttpLimits,
    protocols: string[] = [],
  ) {
    const gateway: HttpGateway = {
      answer(request) {
        answer(request);
        return true;
      },
    };
    const { port, service } = await serve({ gateway, limits });
    const client = new WebSocket(`ws://127.0.0.1:${port}`, protocols);
    opened.push(() => client.terminate());
    await once(client, "open");
    return { client, service };
  }

  // Unlike a browser, `ws` writes no space after the comma.
  test("takes a token from its subprotocols, and answers with the first", async () => {
    let authorization: string | undefined;
    const answer = (request: GuardedRequest): void => {
      authorization = request.headers.get("authorization");
      request.begin({ status: 200, headers: [] });
    };
    const { client } = await open(answer, defaultHttpLimits, ["Bearer", "abc.1"]);
    expect([authorization, client.protocol]).toEqual(["Bearer abc.1", "Bearer"]);
  });

  test("passes on no more of a message while its stream is paused", async () => {
    const parts: number[] = [];
    let resume = (): void => {};
    const { client } = await open((request) => {
      const onBody = (part: Buffer): void => {
        if (parts.push(part.length) === 1) request.pause();
      };
      resume = () => request.resume();
      request.readBody({ onBody, onBodyEnd() {} }, true);
    });
    for (const bytes of [900_000, 900_000, 1]) client.send(Buffer.alloc(bytes));
    await expect.poll(() => parts).toEqual([65_536]);
    resume();
    await expect.poll(() => parts.reduce((sum, bytes) => sum + bytes)).toBe(1_800_001);
  });

  test("is closed if its client stops reading", async () => {
    const limits = { ...defaultHttpLimits, idleTimeoutMs: 200 };
    const { client, service } = await open((request) => {
      const onBody = () => {
        request.onDrain = () => {
          while (request.write(Buffer.alloc(1_000_000, "x")));
        };
        request.write(Buffer.alloc(16_000_000, "x"));
      };
      request.readBody({ onBody, onBodyEnd() {} }, true);
    }, limits);
    client.pause();
    client.send("start");
    await expect.poll(() => service.connectionCount, { timeout: 20_000 }).toBe(0);
  });
});

test("pipelined requests are cancelled when their connection closes", async () => {
  let open = 0;
  const answer: HttpGateway["answer"] = (request) => {
    open += 1;
    request.onCancel = () => (open -= 1);
    return true;
  };
  const { port } = await serve({ gateway: { answer } });
  const socket = connect(port, "127.0.0.1");
  socket.write("GET /v3/text/watch HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(20));
  await expect.poll(() => open, { timeout: 10_000 }).toBe(20);
  socket.destroy();
  await expect.poll(() => open, { timeout: 10_000 }).toBe(0);
}, 30_000);

test("requests other than health checks are rejected for unknown host names", async () => {
  const { port } = await serve();
  const request = "GET /v3/kv/range HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n";
  expect(await exchange(port, request)).toMatch(/^HTTP\/1\.1 421 /);
});

describe("DNS rebinding: with a list of hosts the name must be known (CVE-2018-1099)", () => {
  const asked = async (host: string): Promise<number> => {
    const { port } = await serve({ isLimitedToHosts: true });
    const answer = await exchange(
      port,
      `GET /version HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`,
    );
    return Number(answer.split(" ")[1]);
  };

  test.each([
    "localhost",
    "LOCALHOST:2379",
    "localhost.",
    "127.0.0.1:2379",
    "[::1]:2379",
    "10.1.2.3",
    "etcd-1.example:2379",
  ])("%s is answered", async (host) => {
    expect(await asked(host)).toBe(200);
  });

  test.each([
    "evil.example",
    "localhost.evil.example",
    "127.0.0.1.evil.example",
    "etcd-1.example.evil:2379",
    "[evil]",
    "",
  ])("%j is 421", async (host) => {
    expect(await asked(host)).toBe(421);
  });

  test("* allows every name", async () => {
    const { port } = await serve({ hostNames: ["*"], isLimitedToHosts: true });
    const request = "GET /version HTTP/1.1\r\nHost: any.example\r\nConnection: close\r\n\r\n";
    expect(await exchange(port, request)).toMatch(/^HTTP\/1\.1 200 /);
  });
});

test("a body that arrives over TLS while a large response is being sent does not end the connection", async () => {
  const answer = (request: GuardedRequest): boolean => {
    const onBodyEnd = () => request.answer({ status: 200, headers: [], body: "" });
    if (request.method === "POST") request.readBody({ onBody() {}, onBodyEnd });
    return request.method === "POST";
  };
  const otherwise = textAnswer(200, "x".repeat(32 * 1024 ** 2));
  const { service } = await serve({ gateway: { answer }, otherwise });
  await using authority = await CertificateAuthority.create();
  const listener = createTlsServer(await pemOf(await authority.issue("localhost")));
  opened.push(() => listener.close());
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const { port } = listener.address() as AddressInfo;
  const client = connectTls({ host: "127.0.0.1", port, rejectUnauthorized: false });
  const [accepted] = (await once(listener, "secureConnection")) as [Socket];
  service.accept(accepted);
  client.write("GET /large HTTP/1.1\r\nHost: localhost\r\n\r\n");
  await vi.waitUntil(() => accepted.writableNeedDrain, 10_000);
  const { bytesRead } = accepted;
  const head =
    "POST / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 40000\r\n\r\n";
  client.write(head + "x".repeat(40_000));
  await vi.waitUntil(() => accepted.bytesRead > bytesRead, 10_000);
  const received = Buffer.concat(await client.toArray()).toString("latin1");
  expect(received.match(/HTTP\/1.1 200/g)).toHaveLength(2);
}, 60_000);
