// @module-tag shutdown
// @module-tag membership
// @module-tag needs/node
// @module-tag slow

import { mkdtemp, mkdtempDisposable, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Status } from "@conclave/base";
import { createChannel } from "@conclave/rpc";
import { KV, PutRequest, RangeRequest, RangeResponse, Watch, WatchRequest } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ServerOptions } from "../config/options.ts";
import { type Logger, silentLogger } from "../observe/logger.ts";
import { createAuthority } from "../tls/issue-certificate.ts";
import { type RunningServer, startServer } from "./server.ts";

const FREE_PORTS = {
  listenClientUrls: ["http://127.0.0.1:0"],
  listenPeerUrls: ["http://127.0.0.1:0"],
} as const satisfies ServerOptions;

async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "conclave-server-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return join(directory, "data");
}

function channelTo(server: RunningServer) {
  const channel = createChannel({ endpoints: server.clientUrls });
  onTestFinished(() => channel.close());
  const call = (path: string, body: Uint8Array): Promise<Uint8Array> =>
    new Promise((resolve, reject) => {
      channel.unary(path, body, { timeoutMs: 30_000 }, (status, answer) => {
        if (answer === null) reject(new Error(`${status.code} ${status.message}`));
        else resolve(answer);
      });
    });
  return { channel, call };
}

const bytes = (text: string): Uint8Array => Buffer.from(text);

test("an option that depends on a missing one is a TypeError", async () => {
  const options = { ...FREE_PORTS, dataDirectory: { inMemory: true }, snapshotKeep: 3 } as const;
  await expect(startServer(options)).rejects.toThrow(TypeError);
  await expect(startServer(options)).rejects.toThrow(/^snapshotKeep has no effect: no backups/);
});

test("a CA that leaves a URL open is named in the log, or without one in a process warning", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-ca-"));
  const trustedCaFile = join(directory.path, "ca.crt");
  await writeFile(trustedCaFile, (await createAuthority({ commonName: "a CA", days: 30 })).cert);
  const options = {
    ...FREE_PORTS,
    dataDirectory: { inMemory: true },
    listenClientUrls: ["https://127.0.0.1:0", "http://127.0.0.1:0"],
    autoTls: true,
    trustedCaFile,
  } as const;
  const warning = expect.stringMatching(/^trustedCaFile has no effect on http:/);
  const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());

  const warn = vi.fn();
  await (await startServer(options, { logger: { ...silentLogger, warn } })).close();
  expect(warn).toHaveBeenCalledWith(warning);
  expect(emitWarning).not.toHaveBeenCalled();

  await (await startServer(options)).close();
  expect(emitWarning).toHaveBeenCalledExactlyOnceWith(warning, { code: "CONCLAVE_SETTING" });
});

test("a metrics URL serves health and metrics, but no keys", async () => {
  const listenMetricsUrls = ["http://127.0.0.1:0"];
  const storage = { dataDirectory: { inMemory: true } } as const;
  await using server = await startServer({ ...FREE_PORTS, ...storage, listenMetricsUrls });
  const [url = ""] = server.metricsUrls;
  expect(await (await fetch(`${url}/health`)).json()).toMatchObject({ health: "true" });
  expect(await (await fetch(`${url}/metrics`)).text()).toContain("etcd_server_has_leader 1");
  const put = PutRequest.encode({ key: bytes("a"), value: bytes("1") });
  const { call } = channelTo({ ...server, clientUrls: [url] });
  await expect(call(KV.Put.path, put)).rejects.toThrow(
    `${Status.UNIMPLEMENTED} unknown service etcdserverpb.KV: this port serves health and metrics only; clients connect to http://`,
  );
});

test("with separate HTTP URLs, those serve only HTTP and the client URLs only gRPC", async () => {
  const listenClientHttpUrls = ["http://127.0.0.1:0"];
  const storage = { dataDirectory: { inMemory: true } } as const;
  await using server = await startServer({ ...FREE_PORTS, ...storage, listenClientHttpUrls });
  const put = PutRequest.encode({ key: bytes("a"), value: bytes("1") });
  await channelTo(server).call(KV.Put.path, put);
  const [url = ""] = server.clientHttpUrls;
  const range = { method: "POST", body: JSON.stringify({ key: btoa("a") }) };
  expect(await (await fetch(`${url}/v3/kv/range`, range)).json()).toMatchObject({ count: "1" });
  expect((await fetch(`${url}/metrics`)).status).toBe(200);
  await expect(channelTo({ ...server, clientUrls: [url] }).call(KV.Put.path, put)).rejects.toThrow(
    "this port serves HTTP only; clients connect to",
  );
  const refusal = await fetch(`${server.clientUrls}/v3/kv/range`, range);
  expect([refusal.status, await refusal.text()]).toEqual([
    404,
    `this port serves gRPC only; HTTP is served at ${url}\n`,
  ]);
});

test("a client that connects to the peer port receives the client URLs", async () => {
  await using server = await startServer({ ...FREE_PORTS, dataDirectory: { inMemory: true } });
  const { call } = channelTo({ ...server, clientUrls: server.peerUrls });
  await expect(call(KV.Range.path, RangeRequest.encode({ key: bytes("a") }))).rejects.toThrow(
    `${Status.UNIMPLEMENTED} unknown service etcdserverpb.KV: this port serves members only; clients connect to ${server.clientUrls}`,
  );
});

test("a separate log directory is found again without the setting", async () => {
  const dataDirectory = await temporaryDirectory();
  const walDirectory = `${dataDirectory}-log`;
  const put = PutRequest.encode({ key: bytes("a"), value: bytes("1") });
  {
    await using server = await startServer({ ...FREE_PORTS, dataDirectory, walDirectory });
    await channelTo(server).call(KV.Put.path, put);
  }
  expect((await readdir(walDirectory)).some((name) => name.endsWith(".wal"))).toBe(true);
  await using again = await startServer({ ...FREE_PORTS, dataDirectory });
  const range = RangeRequest.encode({ key: bytes("a") });
  const answer = await channelTo(again).call(KV.Range.path, range);
  expect(RangeResponse.decode(answer).kvs).toHaveLength(1);
});

test("a member restarts with its data without the initial cluster settings", async () => {
  const dataDirectory = await temporaryDirectory();
  const named = {
    name: "m1",
    initialCluster: "m1=http://127.0.0.1:41001",
    initialAdvertisePeerUrls: ["http://127.0.0.1:41001"],
  };
  {
    await using server = await startServer({ ...FREE_PORTS, ...named, dataDirectory });
    await channelTo(server).call(
      KV.Put.path,
      PutRequest.encode({ key: bytes("a"), value: bytes("1") }),
    );
  }
  await using again = await startServer({ ...FREE_PORTS, dataDirectory });
  const answer = await channelTo(again).call(
    KV.Range.path,
    RangeRequest.encode({ key: bytes("a") }),
  );
  const { kvs, header } = RangeResponse.decode(answer);
  expect(kvs.map(({ value }) => Buffer.from(value).toString())).toEqual(["1"]);
  expect(header?.revision).toBe(kvs[0]!.modRevision);
});

test("an embedded member logs only if an output is configured", async () => {
  const dataDirectory = await temporaryDirectory();
  const file = `${dataDirectory}.log`;
  const printed = vi.spyOn(process.stderr, "write");
  onTestFinished(() => printed.mockRestore());
  await (await startServer({ ...FREE_PORTS, dataDirectory })).close();
  expect(printed).not.toHaveBeenCalled();
  await (await startServer({ ...FREE_PORTS, dataDirectory, logOutputs: [file] })).close();
  expect(await readFile(file, "utf8")).toContain('"msg":"became leader"');
});

// As in etcd: start scripts keep passing the initial cluster, and are edited for the next cluster.
test("a member with data ignores a different initial cluster with a warning", async () => {
  const dataDirectory = await temporaryDirectory();
  await (await startServer({ ...FREE_PORTS, dataDirectory })).close();
  const other = {
    initialCluster: "default=http://127.0.0.1:41002",
    initialAdvertisePeerUrls: ["http://127.0.0.1:41002"],
    initialClusterToken: "another",
  };
  const warn = vi.fn();
  const logger: Logger = { ...silentLogger, warn, with: () => logger };
  await (await startServer({ ...FREE_PORTS, ...other, dataDirectory }, { logger })).close();
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("were ignored"), expect.anything());
  warn.mockClear();
  const token = { initialCluster: "default=http://127.0.0.1:0", initialClusterToken: "another" };
  await (await startServer({ ...FREE_PORTS, ...token, dataDirectory }, { logger })).close();
  expect(warn).toHaveBeenCalledWith(expect.any(String), { setting: "initialClusterToken" });
});

test("a member that is started on another member's directory is refused", async () => {
  const dataDirectory = await temporaryDirectory();
  await (await startServer({ ...FREE_PORTS, dataDirectory })).close();
  const other = {
    name: "m2",
    initialCluster: "m2=http://127.0.0.1:41002",
    initialAdvertisePeerUrls: ["http://127.0.0.1:41002"],
  };
  await expect(startServer({ ...FREE_PORTS, ...other, dataDirectory })).rejects.toMatchObject({
    name: "DataDirectoryError",
    code: "OTHER_CLUSTER",
  });
  await (await startServer({ ...FREE_PORTS, dataDirectory })).close();
});

// A member that lost its data must not vote again under its old name.
test("a member without data can join only if other members are listed; with data it returns to its cluster", async () => {
  const dataDirectory = await temporaryDirectory();
  const joining = { ...FREE_PORTS, dataDirectory, initialClusterState: "existing" } as const;
  await expect(startServer(joining)).rejects.toMatchObject({
    name: "ConfigError",
    setting: "initialCluster",
  });
  await (await startServer({ ...FREE_PORTS, dataDirectory })).close();
  await (await startServer(joining)).close();
});

test("a server that stops ends its watches with `server stopped`, at once", async () => {
  const server = await startServer({ ...FREE_PORTS, dataDirectory: { inMemory: true } });
  const { channel } = channelTo(server);
  const created = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<{ code: number; message: string }>();
  const stream = channel.stream(
    Watch.Watch.path,
    { waitForReady: true },
    { onMessage: () => created.resolve(), onEnd: ended.resolve },
  );
  stream.send(WatchRequest.encode({ createRequest: { key: bytes("a") } }));
  await created.promise;
  // No timer fires, so the server cannot end the stream by waiting for its drain timeout.
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  await server.close();
  expect(await ended.promise).toMatchObject({
    code: Status.UNAVAILABLE,
    message: "etcdserver: server stopped",
  });
});
