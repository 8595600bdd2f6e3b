// @module-tag limits
// @module-tag network
// @module-tag needs/node
// @module-tag slow

import { expect, test } from "vitest";
import { Flag, FrameType, Setting } from "../http2/frame.ts";
import {
  frame,
  greetedClient,
  message,
  type RawClient,
  type RawPeer,
  requestFields,
  settings,
  uint32,
} from "../testing/raw-peer.ts";
import type { UnaryCall } from "./call.ts";

const { END_HEADERS, END_STREAM } = Flag;
const KIB = 1024;
const MIB = 1024 * KIB;

function ask(client: RawClient, id: number, path: string, body = message("x")): void {
  client.say(
    client.peer.headers(id, END_HEADERS, requestFields(path)),
    frame(FrameType.DATA, END_STREAM, id, body),
  );
}

/** Requests a response of the given size. */
const askFor = (client: RawClient, id: number, octets: number): void =>
  ask(client, id, "/t.S/Large", message(String(octets)));

/** A client with unlimited windows, so that unread output waits on its socket. */
function openClient(options: Parameters<typeof greetedClient>[0] = {}): RawClient {
  const client = greetedClient(options);
  client.server.unary("/t.S/Large", (call, body) => {
    call.reply(Buffer.alloc(Number(Buffer.from(body).toString())));
  });
  client.say(settings([Setting.INITIAL_WINDOW_SIZE, 2 ** 31 - 1]));
  client.say(frame(FrameType.WINDOW_UPDATE, 0, 0, uint32(2 ** 31 - 70_000)));
  return client;
}

/** The peer reads only the pending input. */
function readSome({ peer, say }: RawClient): void {
  peer.readOnce();
  say();
}

const octetsOf = (peer: RawPeer, id: number): number =>
  peer.of(FrameType.DATA, id).reduce((sum, { payload }) => sum + payload.length, 0);

test("concurrent large responses arrive intact once the client reads", () => {
  const client = openClient();
  client.peer.stopReading();
  for (const id of [1, 3]) askFor(client, id, 40 * MIB);
  client.peer.goOnReading();
  client.say();
  for (const id of [1, 3]) expect(octetsOf(client.peer, id)).toBe(40 * MIB + 5);
  expect(client.server.outputBudget.bytes).toBe(0);
});

test("an open stream is served while the client slowly reads a large response", () => {
  const client = openClient();
  client.say(client.peer.headers(1, END_HEADERS, requestFields("/t.S/Chat")));
  client.peer.stopReading();
  askFor(client, 3, 60 * MIB);
  for (let count = 1; count <= 20; count += 1) {
    client.say(frame(FrameType.DATA, 0, 1, message("renew")));
    for (let reads = 0; reads < 4; reads += 1) readSome(client);
    expect(octetsOf(client.peer, 1)).toBe(count * message("renew").length);
  }
  expect(octetsOf(client.peer, 3)).toBeLessThan(60 * MIB);
});

test("a blocked stream resumes in its turn, without waiting for a large response to end", () => {
  const client = openClient();
  let sent = 0;
  client.server.stream("/t.S/Watch", (stream) => {
    const send = (): void => {
      do sent += 1;
      while (stream.send(Buffer.alloc(10 * KIB)));
    };
    return { onMessage: send, onHalfClose: () => {}, onCancel: () => {}, onDrain: send };
  });
  client.peer.stopReading();
  askFor(client, 1, 60 * MIB);
  client.say(client.peer.headers(3, END_HEADERS, requestFields("/t.S/Watch")));
  client.say(frame(FrameType.DATA, 0, 3, message("go")));
  expect(sent).toBe(1);
  for (let reads = 0; reads < 40; reads += 1) readSome(client);
  expect(sent).toBeGreaterThan(30);
  expect(octetsOf(client.peer, 1)).toBeLessThan(60 * MIB);
});

test("a response in pieces is produced as the client reads it", () => {
  const client = openClient();
  const PIECE = 100 * KIB;
  let made = 0;
  client.server.unary("/t.S/Pieces", (call) => {
    const send = (): void => {
      do made += 1;
      while (call.sendPiece(Buffer.alloc(PIECE, made)) && made < 50);
    };
    call.onDrain = () => made < 50 && send();
    call.replyInPieces(50 * PIECE);
    send();
  });
  client.peer.stopReading();
  ask(client, 1, "/t.S/Pieces");
  expect(made).toBeLessThan(10);
  readSome(client);
  expect(made).toBeLessThan(20);
  client.peer.goOnReading();
  for (let turns = 0; turns < 50; turns += 1) client.say();
  expect(made).toBe(50);
  const body = client.peer.body(1);
  expect(body.readUInt32BE(1)).toBe(50 * PIECE);
  expect(body).toHaveLength(5 + 50 * PIECE);
  expect(body.at(-1)).toBe(50);
  expect(client.peer.fieldsOf(1)).toContain("grpc-status: 0");
});

test("a response in pieces that fails ends with its status immediately", () => {
  const client = openClient();
  client.server.unary("/t.S/Pieces", (call) => {
    call.replyInPieces(10 * MIB);
    call.sendPiece(Buffer.alloc(5 * MIB));
    call.fail(14, "gone");
  });
  client.peer.stopReading();
  ask(client, 1, "/t.S/Pieces");
  client.peer.goOnReading();
  client.say();
  expect(octetsOf(client.peer, 1)).toBeLessThan(MIB);
  expect(client.peer.fieldsOf(1)).toContain("grpc-status: 14");
  ask(client, 3, "/t.S/Echo");
  expect(client.peer.body(3)).toEqual(message("x"));
});

test("many concurrent large responses are produced as the client reads them", () => {
  const client = openClient();
  let made = 0;
  const answer = (call: UnaryCall): void => {
    if (!call.hasRoom) {
      call.whenRoom(() => answer(call));
      return;
    }
    made += 1;
    call.reply(Buffer.alloc(100 * KIB));
  };
  client.server.unary("/t.S/Get", answer);
  client.peer.stopReading();
  const ids = Array.from({ length: 500 }, (_, at) => 2 * at + 1);
  for (const id of ids) ask(client, id, "/t.S/Get");
  expect(made).toBeLessThan(25);
  client.peer.goOnReading();
  client.say();
  expect(made).toBe(500);
  for (const id of ids) expect(octetsOf(client.peer, id)).toBe(100 * KIB + 5);
});

test("a call that waits for room is notified when it is cancelled", () => {
  const client = openClient();
  const ended: boolean[] = [];
  client.server.unary("/t.S/Get", (call) => {
    call.whenRoom(() => {
      ended.push(call.cancelled);
      call.fail(1, "cancelled");
    });
  });
  client.peer.stopReading();
  for (let count = 0; count < 20; count += 1) askFor(client, 2 * count + 1, MIB);
  for (const id of [101, 103, 105]) ask(client, id, "/t.S/Get");
  expect(ended).toEqual([]);
  client.say(frame(FrameType.RST_STREAM, 0, 103, uint32(8)));
  expect(ended).toEqual([true]);
  client.peer.disconnect();
  client.say();
  expect(ended).toEqual([true, true, true]);
});

test("a client that sends requests without reading is paused, and eventually disconnected", () => {
  const client = openClient({ limits: { outputFullBytes: 300_000, concurrentStreamsMax: 1e6 } });
  let asked = 0;
  client.server.unary("/t.S/Ask", (call) => {
    asked += 1;
    call.reply(Buffer.alloc(0));
  });
  client.peer.stopReading();
  for (let count = 0; count < 30_000; count += 1) ask(client, 2 * count + 1, "/t.S/Ask");
  expect(asked).toBeGreaterThan(5_000);
  expect(asked).toBeLessThan(20_000);
  client.clock.advance(59_000);
  expect(client.server.connectionCount).toBe(1);
  client.clock.advance(2_000); // outputStallTimeoutMs
  expect(client.server.connectionCount).toBe(0);
});
