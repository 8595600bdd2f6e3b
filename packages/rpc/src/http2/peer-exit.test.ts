// @module-tag shutdown
// @module-tag network
// @module-tag needs/node

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { systemClock, VirtualClock } from "@conclave/base";
import { expect, onTestFinished, test } from "vitest";
import { announceClose, GOODBYE, watchPeerExit } from "./peer-exit.ts";
import { routeOf, routeText } from "./route.ts";

async function socketPair(): Promise<{ client: Socket; server: Socket }> {
  const listener = createServer().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const client = connect((listener.address() as AddressInfo).port, "127.0.0.1");
  const [[server]] = await Promise.all([once(listener, "connection"), once(client, "connect")]);
  listener.close();
  for (const socket of [client, server as Socket]) {
    socket.on("error", () => {});
    onTestFinished(() => void socket.destroy());
  }
  return { client: client.resume(), server };
}

const closeOf = (socket: Socket) => new Promise((resolve) => socket.once("close", resolve));

test.each<[string, boolean, (client: Socket) => void]>([
  ["a close", true, (client) => client.destroy()],
  ["a reset", false, (client) => client.resetAndDestroy()],
  ["a reset that follows data", false, (client) => client.write("x") && client.resetAndDestroy()],
])("%s counts as an exit: %s", async (_, expected, act) => {
  const { client, server } = await socketPair();
  let hasExited = false;
  watchPeerExit(server.resume(), systemClock(), () => {
    hasExited = true;
  });
  act(client);
  await closeOf(server);
  expect(hasExited).toBe(expected);
});

test("a close of one direction does not count as an exit", async () => {
  const { client, server } = await socketPair();
  const clock = new VirtualClock();
  let hasExited = false;
  watchPeerExit(server.resume(), clock, () => {
    hasExited = true;
  });
  client.end();
  while (!server.destroyed) {
    await new Promise(setImmediate);
    clock.advance(1_000);
  }
  expect(hasExited).toBe(false);
});

test.each<[string, (client: Socket, server: Socket) => void]>([
  ["destroyed", (client) => client.destroy()],
  ["destroyed with an error", (client) => client.destroy(new Error("a bug"))],
  ["ended", (client) => client.end()],
  ["ended by its peer", (_, server) => server.end()],
])("a socket that announces its close sends GOAWAY when it is %s", async (_, act) => {
  const { client, server } = await socketPair();
  announceClose(client);
  const chunks: Buffer[] = [];
  server.on("data", (chunk: Buffer) => chunks.push(chunk));
  act(client, server);
  await Promise.all([closeOf(server), closeOf(client)]);
  expect(Buffer.concat(chunks)).toEqual(GOODBYE);
});

test("both ends describe a direct connection alike, also on a dual-stack listener", () => {
  const ends = { localPort: 2379, remotePort: 50_000 };
  const mapped = { ...ends, localAddress: "::ffff:10.0.0.1", remoteAddress: "::ffff:10.0.0.2" };
  expect(routeOf(mapped as Socket)).toEqual({ local: "10.0.0.1:2379", remote: "10.0.0.2:50000" });
  expect(routeOf({} as Socket)).toBeNull();
  expect(routeText("10.0.0.2:1", "10.0.0.1:2")).toBe("10.0.0.2:1 10.0.0.1:2");
  expect(routeText("127.0.0.1:1", "127.0.0.1:2")).toMatch(/^127.0.0.1:1 127.0.0.1:2 \S/);
});
