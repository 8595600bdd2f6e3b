/** A minimal durable server for the benchmark workloads; see floor.ts. Arguments: port, directory, number of files. */
import { constants, fdatasyncSync, openSync, writeSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { eventLoopTurn, RpcServer, type ServerStream, type UnaryCall } from "@conclave/rpc";
import {
  KV,
  PutRequest,
  PutResponse,
  RangeResponse,
  TxnResponse,
  Watch,
  WatchResponse,
} from "@conclave/wire";

const FILE_BYTES = 32 * 1024 * 1024;
/** Matches how long Conclave batches events for 1,000 watchers. */
const GATHER_MS = 20;
const PAGE = new Uint8Array(4096);

const [port, directory = "", fileCount] = process.argv.slice(2);
const files = Array.from({ length: Number(fileCount) }, (_, at) => {
  const path = join(directory, `log-${at}`);
  const filled = openSync(path, "w");
  for (let size = 0; size < FILE_BYTES; size += PAGE.length) writeSync(filled, PAGE);
  fdatasyncSync(filled);
  return openSync(path, constants.O_WRONLY | constants.O_DSYNC);
});

const atTurnEnd = eventLoopTurn();
const group = Buffer.alloc(FILE_BYTES / 8);
let groupBytes = 0;
let offset = 0;
const waiting: (readonly [UnaryCall, Uint8Array])[] = [];

function writeGroup(): void {
  if (offset + groupBytes > FILE_BYTES) offset = 0;
  for (const file of files) writeSync(file, group, 0, groupBytes, offset);
  offset += groupBytes;
  groupBytes = 0;
  for (const [call, answer] of waiting.splice(0)) call.reply(answer);
}

const logged =
  (answer: Uint8Array) =>
  (call: UnaryCall, body: Uint8Array): void => {
    group.set(body, groupBytes);
    groupBytes += body.length;
    if (waiting.push([call, answer]) === 1) atTurnEnd(writeGroup);
  };

const header = { clusterId: 2n ** 63n, memberId: 2n ** 63n, revision: 1_000_000, raftTerm: 1 };
const found = { header, kvs: [{ key: new Uint8Array(16), value: new Uint8Array(256) }], count: 1 };
const responses = [{ responsePut: { header } }, { responseRange: found }];
const rangeAnswer = RangeResponse.encode(found);

/** Every watcher receives every put. */
const watchers = new Set<{ readonly stream: ServerStream; readonly head: Uint8Array }>();
const gathered: Uint8Array[] = [];
let revision = header.revision;

function gather(body: Uint8Array): void {
  const { key, value } = PutRequest.decode(body);
  revision += 1;
  const kv = { key, value, createRevision: header.revision, modRevision: revision, version: 1 };
  if (gathered.push(WatchResponse.encode({ events: [{ kv }] })) === 1)
    setTimeout(sendEvents, GATHER_MS);
}

function sendEvents(): void {
  const events = Buffer.concat(gathered.splice(0));
  for (const { stream, head } of watchers) stream.send(head, events);
}

const server = new RpcServer({ atTurnEnd });
server.unary(KV.Range.path, (call) => call.reply(rangeAnswer));
const put = logged(PutResponse.encode({ header }));
server.unary(KV.Put.path, (call, body) => {
  if (watchers.size > 0) gather(body);
  put(call, body);
});
server.stream(Watch.Watch.path, (stream) => {
  let watchId = 0;
  return {
    onMessage() {
      watchers.add({ stream, head: WatchResponse.encode({ header, watchId }) });
      stream.send(
        WatchResponse.encode({ header: { ...header, revision }, watchId, created: true }),
      );
      watchId += 1;
    },
    onCancel() {
      for (const watcher of watchers) if (watcher.stream === stream) watchers.delete(watcher);
    },
    onHalfClose() {},
    onDrain() {},
  };
});
server.unary(KV.Txn.path, logged(TxnResponse.encode({ header, succeeded: true, responses })));
createServer((socket) => server.acceptSocket(socket)).listen(Number(port), "127.0.0.1");
