// @module-tag limits
// @module-tag needs/processes

import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import * as sdk from "@conclave/client";
import { Watch, WatchRequest } from "@conclave/wire";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../support/free-ports.ts";
import { hasMemoryCgroups, startLimited } from "../support/limited-cluster.ts";
import { ProcessCluster } from "../support/process-cluster.ts";
import { conclaveServer } from "../support/tools.ts";
import { RawConnection } from "./overload/raw-connection.ts";

const PATIENT = { timeout: "60s" } as const;
const LONG = { timeout: 180_000 };

/** Starts a member after a shell command that limits its process. */
function startAfter(limit: string, flags: readonly string[] = []): Promise<ProcessCluster> {
  const command = [
    "sh",
    "-c",
    `${limit} && exec "$@"`,
    "sh",
    process.execPath,
    conclaveServer.path,
    "serve",
  ];
  // Files in memory would count toward a memory limit.
  return ProcessCluster.start({ kind: "conclave", command, flags, dataPlace: tmpdir() });
}

async function leak(port: number, count: number): Promise<Socket[]> {
  const sockets: Socket[] = [];
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
  });
  while (sockets.length < count) {
    const socket = connect(port, "127.0.0.1").on("error", () => {});
    sockets.push(socket.resume());
    await once(socket, "connect");
  }
  return sockets;
}

function get(socket: Socket, path: string): Promise<string> {
  socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`);
  return text(socket);
}

test.skipIf(!existsSync("/proc/self/limits"))(
  "with 256 open files and more clients than that, a member serves its storage, peers and health checks",
  LONG,
  async () => {
    const [tlsPort = 0] = await freePorts(1);
    const tls = ["--auto-tls", `--listen-metrics-urls=https://127.0.0.1:${tlsPort}`];
    await using deployment = await startAfter("ulimit -n 256", tls);
    const member = deployment.members[0]!;
    const { clientPort, peerPort } = member.settings;
    await using client = await sdk.connect(deployment.endpoints, PATIENT);
    const leaked = await leak(clientPort, 400);

    expect(await get(connect(clientPort), "/readyz")).toMatch(/^HTTP\S+ 200/);
    expect(await get(connect(clientPort), "/v3/text/keys/k")).toMatch(
      / 503 .*too many connections/s,
    );
    expect(await get(connect(clientPort), "/metrics")).toMatch(
      /refusals_total\{resource="connections"\} 27\d/,
    );
    expect(member.logTail()).toContain("the limit of open files is reached");
    await expect(sdk.connect(deployment.endpoints, { timeout: "300ms" })).rejects.toThrow();
    const offering = (...ALPNProtocols: string[]) =>
      connectTls({ port: tlsPort, host: "127.0.0.1", rejectUnauthorized: false, ALPNProtocols });
    expect(await get(offering("h2", "http/1.1"), "/readyz")).toMatch(/^HTTP\S+ 200/);
    await expect(once(offering("h2"), "secureConnect")).rejects.toThrow("application protocol");
    const peer = connectHttp2(`http://127.0.0.1:${peerPort}`);
    await once(peer, "remoteSettings");
    peer.close();
    // Enough for new files in the log and the store.
    for (let n = 0; n < 40; n += 1) await client.kv.put("k", Buffer.alloc(1_000_000, n));

    for (const socket of leaked) socket.destroy();
    await using _ = await vi.waitFor(() => sdk.connect(deployment.endpoints), 30_000);
  },
);

const BODY = Buffer.alloc(1_000_000);
const HEAD = `PUT /v3/text/keys/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${BODY.length + 1}\r\n\r\n`;

const statusOf = (socket: Socket): Promise<string> =>
  new Promise((resolve) => {
    socket.once("data", (response) => resolve(String(response).slice(9, 12)));
    socket.once("close", () => resolve("closed"));
  });

describe.skipIf(!hasMemoryCgroups)("a member with 512 MiB", LONG, () => {
  test("survives 600 concurrent uploads of 1 MB", async () => {
    await using deployment = await startLimited(512);
    const { clientPort } = deployment.members[0]!.settings;
    const sockets = await leak(clientPort, 600);
    await get(connect(clientPort), "/version"); // The member has now accepted the others.
    const statuses = sockets.map(statusOf);
    // No request is complete until all have sent their megabyte.
    for (const socket of sockets) socket.write(HEAD);
    await Promise.all(sockets.map((socket) => new Promise((sent) => socket.write(BODY, sent))));
    for (const socket of sockets) socket.write("x");
    expect(await Promise.all(statuses)).toContain("200");
    const metrics = await get(connect(clientPort), "/metrics");
    expect(metrics).toContain(`conclave_memory_limit_bytes ${512 * 2 ** 20}`);
    expect(metrics).toMatch(/refusals_total\{resource="request_bytes"\} [1-9]/);
  });

  test("survives 500 uploads of 1 MB that arrive one by one, faster than it stores them", async () => {
    await using deployment = await startLimited(512);
    const member = deployment.members[0]!;
    const { clientPort } = member.settings;
    // The kernel queues the connections and their data, and the member then takes one in each turn.
    process.kill(member.pid, "SIGSTOP");
    const sockets = await leak(clientPort, 500);
    const statuses = sockets.map(statusOf);
    for (const socket of sockets) for (const part of [HEAD, BODY, "x"]) socket.write(part);
    await sleep(1_500);
    process.kill(member.pid, "SIGCONT");
    expect(await Promise.all(statuses)).toContain("200");
    await using client = await sdk.connect(deployment.endpoints, PATIENT);
    await client.kv.put("k", BODY, PATIENT);
  });
});

test(
  "a client that leaks watch streams is refused before the heap is full, and others are served",
  LONG,
  async () => {
    await using deployment = await startAfter(
      'export NODE_OPTIONS="--max-old-space-size=64 --max-semi-space-size=1"',
    );
    const { clientPort } = deployment.members[0]!.settings;
    const refusals = new Set<string>();
    const onEnd = (_id: number, _status: number, message: string) => void refusals.add(message);
    const create = WatchRequest.encode({ createRequest: { key: Buffer.from("k") } });
    for (let count = 0; count < 80; count += 1) {
      const connection = await RawConnection.open(clientPort, { onEnd });
      onTestFinished(() => connection[Symbol.dispose]());
      connection.socket.cork();
      for (let n = 0; n < 1_000; n += 1)
        connection.sendMessages(connection.open(Watch.Watch.path), create);
      connection.socket.uncork();
    }
    await expect
      .poll(() => [...refusals], { timeout: 60_000 })
      .toContain("etcdserver: too many requests");
    await using client = await sdk.connect(deployment.endpoints, PATIENT);
    await client.kv.put("other", "served");
    expect(deployment.members[0]!.log()).toMatch(
      /memory is short.*"resource":"(calls|watches)","client":"127\.0\.0\.1:\d+","held":\d+/,
    );
  },
);
