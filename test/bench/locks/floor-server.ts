/**
 * The least that a durable lock server on Node can do: lines over TCP, a queue for each name, and one synced write for all requests
 * of an event loop turn. No leases, fences, history or replication. Arguments: port, file.
 */
import { constants, openSync, writeSync } from "node:fs";
import { createServer, type Socket } from "node:net";

const FILE_BYTES = 16 * 1024 * 1024;
const [port, path = ""] = process.argv.slice(2);
const file = openSync(path, constants.O_CREAT | constants.O_WRONLY | constants.O_DSYNC);
writeSync(file, Buffer.alloc(FILE_BYTES)); // So that a write changes no metadata.

const queues = new Map<string, { readonly socket: Socket; readonly id: string }[]>();
const responses = new Map<Socket, string>();
let log = "";
let position = 0;

function respond(socket: Socket, id: string): void {
  responses.set(socket, `${responses.get(socket) ?? ""}${id}\n`);
}

function flush(): void {
  position = (position + writeSync(file, log, position)) % (FILE_BYTES / 2);
  log = "";
  for (const [socket, text] of responses) socket.write(text);
  responses.clear();
}

function onRequest(socket: Socket, line: string): void {
  if (log === "") setImmediate(flush);
  log += line;
  const [id = "", verb, name = ""] = line.split(" ");
  const queue = queues.get(name) ?? [];
  if (verb === "acquire") {
    queues.set(name, queue);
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
    for (const line of lines) onRequest(socket, line);
  });
}).listen(Number(port), "127.0.0.1", () => console.log("ready"));
