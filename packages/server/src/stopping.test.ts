import { once } from "node:events";
import { connect } from "node:net";
import { expect, test } from "vitest";
import { runningMember } from "./testing/running-member.ts";

const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
/** Frames of RFC 9113, in hex. */
const SETTINGS = "000000040000000000";
const SETTINGS_ACK = "000000040100000000";
const PING_HEADER = "000008060000000000";
const GOAWAY_AFTER_NO_STREAM = "0000080700000000000000000000000000";

/** A client that completes the handshake and then never responds. `received` resolves when the member has closed the connection. */
async function silentClient(port: number): Promise<{ readonly received: Promise<string> }> {
  const socket = connect(port, "127.0.0.1").setEncoding("hex");
  socket.write(Buffer.concat([PREFACE, Buffer.from(SETTINGS, "hex")]));
  let hex = "";
  socket.on("data", (chunk) => {
    hex += chunk;
  });
  while (!hex.includes(SETTINGS_ACK)) await once(socket, "data");
  return { received: once(socket, "close").then(() => hex) };
}

test.each([
  { clients: 2, isPinged: true },
  { clients: 1_001, isPinged: false },
])(
  "a member that stops closes the connections of $clients silent clients, and reports the last accepted stream to each",
  async ({ clients, isPinged }) => {
    const { server } = await runningMember();
    const port = Number(new URL(server.clientUrls[0]!).port);
    const connected = [];
    while (connected.length < clients) connected.push(await silentClient(port));
    await server.close();
    for (const hex of await Promise.all(connected.map(({ received }) => received))) {
      expect([hex.endsWith(GOAWAY_AFTER_NO_STREAM), hex.includes(PING_HEADER)]).toEqual([
        true,
        isPinged,
      ]);
    }
  },
  60_000,
);
