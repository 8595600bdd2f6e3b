// @module-tag discovery
// @module-tag needs/node

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { sendOnce } from "./send-once.ts";

const reset = (socket: Socket) => socket.resetAndDestroy();
const refuse = (socket: Socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n");

test.each([
  ["a reset during the TLS handshake", false, "https://", reset],
  ["a server without TLS", false, "https://", refuse],
  ["an unknown scheme", false, "grpc://", reset],
  ["an address with credentials", false, "http://user:secret@", reset],
  ["a malformed address", false, "http://[", reset],
  ["a reset after the request", true, "http://", reset],
])("after %s, a POST may have arrived: %s", async (_, mayHaveArrived, prefix, respond) => {
  const server = createServer((socket) => {
    socket.on("error", () => {}).once("data", () => respond(socket));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = `${prefix}127.0.0.1:${(server.address() as AddressInfo).port}/`;
  expect(await sendOnce(url, { method: "POST" })).toMatchObject({ mayHaveArrived });
});
