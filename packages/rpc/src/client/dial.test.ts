// @module-tag network
// @module-tag needs/node

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { createServer as createTlsServer } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import type { ByteLink } from "../http2/link.ts";
import { TEST_CERTIFICATE, TEST_KEY } from "../testing/certificate.ts";
import { parseTarget, socketDial } from "./dial.ts";

const SENT_BYTES = 1_000_000;

/** Connects to a server that sends `bytes` and closes the connection. */
async function linkTo(scheme: string, bytes: Buffer): Promise<ByteLink> {
  const serve = (socket: Socket) => socket.end(bytes);
  const tls = { cert: TEST_CERTIFICATE, key: TEST_KEY, ALPNProtocols: ["h2"] };
  const server = scheme === "http" ? createServer(serve) : createTlsServer(tls, serve);
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const target = parseTarget(`${scheme}://localhost:${(server.address() as AddressInfo).port}`);
  const resolved = ["::1", "127.0.0.1"]; // Node replaces the socket's handle after the first fails.
  return await new Promise((onLink, onFailed) => {
    socketDial({ ca: TEST_CERTIFICATE })({ ...target, resolved }, { onLink, onFailed });
  });
}

/** Keeps the chunks, and pauses after each. */
function received(link: ByteLink): Promise<Buffer> {
  const chunks: Buffer[] = [];
  return new Promise((resolve) => {
    link.start({
      onBytes: (chunk) => {
        chunks.push(chunk);
        link.pause();
        setImmediate(() => link.resume());
      },
      onWritten: () => {},
      onClosed: () => resolve(Buffer.concat(chunks)),
    });
  });
}

test.each(["http", "https"])(
  "concurrent %s links receive their own bytes in order, if they pause or start late",
  async (scheme) => {
    const receive = async (startMs: number) => {
      const bytes = Buffer.alloc(SENT_BYTES).map((_, at) => (at % 251) + startMs) as Buffer;
      const link = await linkTo(scheme, bytes);
      if (startMs > 0) await sleep(startMs);
      expect((await received(link)).equals(bytes)).toBe(true);
    };
    await Promise.all([receive(0), receive(1), receive(50)]);
  },
);
