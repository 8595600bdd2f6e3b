/**
 * The least that a durable lock server on Node can do: lines over TCP, a queue for each name, and one synced write for all requests
 * of an event loop turn. The leader responds once it and one follower, if it has any, have synced them. No leases, fences, history
 * or elections. Arguments: `leader` or `follower`, port, file, the ports of the followers.
 */
import { constants, openSync, writeSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";

const FILE_BYTES = 16 * 1024 * 1024;
const [role, port, path = "", ...followerPorts] = process.argv.slice(2);
const file = openSync(path, constants.O_CREAT | constants.O_WRONLY | constants.O_DSYNC);
writeSync(file, Buffer.alloc(FILE_BYTES)); // So that a write changes no metadata.

const queues = new Map<string, { readonly socket: Socket; readonly id: string }[]>();
let responses = new Map<Socket, string>();
let log = "";
let position = 0;
/** The batches of requests that this process has synced, and the most that a follower has. */
let synced = 0;
let replicated = followerPorts.length === 0 ? Number.POSITIVE_INFINITY : 0;
/** Responses that wait until `end` batches are replicated, in order. */
const held: { readonly end: number; readonly responses: ReadonlyMap<Socket, string> }[] = [];

/** A follower acknowledges each batch, a line, with one byte, so the leader needs no parser. */
const followers = followerPorts.map((other) => {
  let count = 0;
  return connect({ host: "127.0.0.1", port: Number(other), noDelay: true }).on("data", (bytes) => {
    count += bytes.length;
    replicated = Math.max(replicated, count);
    sendResponses();
  });
});

function respond(socket: Socket, id: string): void {
  responses.set(socket, `${responses.get(socket) ?? ""}${id}\n`);
}

function sync(text: string): void {
  position = (position + writeSync(file, text, position)) % (FILE_BYTES / 2);
}

function flush(): void {
  for (const follower of followers) follower.write(`${log}\n`);
  sync(log);
  synced += 1;
  held.push({ end: synced, responses });
  [log, responses] = ["", new Map()];
  sendResponses();
}

function sendResponses(): void {
  while (held[0] !== undefined && held[0].end <= replicated)
    for (const [socket, text] of held.shift()!.responses) socket.write(text);
}

function onRequest(socket: Socket, line: string): void {
  if (log === "") setImmediate(flush);
  log += line;
  const [id = "", verb, name = ""] = line.split(" ");
  const queue = queues.getOrInsertComputed(name, () => []);
  if (verb === "acquire") {
    if (queue.push({ socket, id }) === 1) respond(socket, id);
    return;
  }
  queue.shift();
  if (queue[0] === undefined) queues.delete(name);
  else respond(queue[0].socket, queue[0].id);
  respond(socket, id);
}

createServer({ noDelay: true }, (socket) => {
  let rest = "";
  socket.on("error", () => {});
  socket.setEncoding("latin1").on("data", (text: string) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop()!;
    if (role === "leader") for (const line of lines) onRequest(socket, line);
    else {
      sync(text);
      socket.write(".".repeat(lines.length));
    }
  });
}).listen(Number(port), "127.0.0.1", () => console.log("ready"));
