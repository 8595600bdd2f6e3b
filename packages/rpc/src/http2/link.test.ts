// @module-tag network
// @module-tag needs/node

import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { TEST_CERTIFICATE, TEST_KEY } from "../testing/certificate.ts";
import { SocketLink } from "./link.ts";

const PASSED_BYTES = 8_000;

// This relies on a private field of Node.js.
test("a TLS link counts the bytes of a record that is still incomplete", async () => {
  const server = createTlsServer({ cert: TEST_CERTIFICATE, key: TEST_KEY }, (peer) => {
    peer.on("error", () => {}).write(Buffer.alloc(16_000));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const proxy = createServer((near) => {
    const far = connect((server.address() as AddressInfo).port, "127.0.0.1");
    let leftBytes = PASSED_BYTES;
    near.on("error", () => {}).pipe(far);
    far.on("error", () => {});
    far.on("data", (chunk: Buffer) => {
      near.write(chunk.subarray(0, leftBytes));
      leftBytes = Math.max(0, leftBytes - chunk.length);
    });
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const { port } = proxy.address() as AddressInfo;
  const socket = connectTls({ host: "127.0.0.1", port, ca: TEST_CERTIFICATE });
  onTestFinished(() => {
    socket.destroy();
    server.close();
    proxy.close();
  });
  await once(socket, "secureConnect");
  const [link, onBytes] = [new SocketLink(socket), vi.fn()];
  link.start({ onBytes, onWritten() {}, onClosed() {} });
  await expect.poll(() => link.encryptedBytes, { timeout: 10_000 }).toBe(PASSED_BYTES);
  expect(onBytes).not.toHaveBeenCalled();
});
