import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import { KV } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { PROBE_SLOTS } from "./connection-slots.ts";
import { UNLIMITED_HOST } from "./member/capacity.ts";
import { startServer } from "./server.ts";
import { bytes, clientOf, IN_MEMORY, runningMember } from "./testing/running-member.ts";

/** Half of the files are reserved, which leaves four for clients. */
vi.mock("./observe/host-resources.ts", async (original) => ({
  ...(await original<object>()),
  hostResources: () => ({ ...UNLIMITED_HOST, openFilesMax: 8 }),
}));

const portOf = (urls: readonly string[]): number => Number(new URL(urls[0]!).port);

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

test("at its limit of connections, a member serves its clients, its peers and health checks", async () => {
  const { server, call } = await runningMember();
  const put = { key: bytes("k") };
  await call(KV.Put, put);
  const port = portOf(server.clientUrls);
  const leaked = await leak(port, 3 + PROBE_SLOTS + 10);
  await expect.poll(() => leaked.filter(({ closed }) => closed).length).toBe(10);

  await call(KV.Put, put);
  expect(await get(connect(port), "/readyz")).toMatch(/^HTTP\S+ 200/);
  expect(await get(connect(port), "/v3/text/keys/k")).toMatch(/ 503 .*too many connections/s);
  expect(await get(connect(port), "/metrics")).toMatch(
    /refusals_total\{resource="connections"\} 37/,
  );
  await expect(clientOf(server).call(KV.Put, put, { timeoutMs: 200 })).rejects.toThrow();
  const peer = connectHttp2(server.peerUrls[0]!);
  await once(peer, "remoteSettings");
  peer.close();

  for (const socket of leaked) socket.destroy();
  await vi.waitFor(() => clientOf(server).call(KV.Put, put), 5_000);
});

test("at the limit, a TLS handshake succeeds for a health check and fails for gRPC", async () => {
  const listenClientUrls = ["https://127.0.0.1:0"];
  await using server = await startServer({ ...IN_MEMORY, listenClientUrls, autoTls: true });
  const port = portOf(server.clientUrls);
  await leak(port, 4);
  const offering = (...ALPNProtocols: string[]) =>
    connectTls({ port, host: "127.0.0.1", rejectUnauthorized: false, ALPNProtocols });
  expect(await get(offering("h2", "http/1.1"), "/readyz")).toMatch(/^HTTP\S+ 200/);
  await expect(once(offering("h2"), "secureConnect")).rejects.toThrow("application protocol");
});
