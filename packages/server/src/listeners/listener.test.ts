// @module-tag network
// @module-tag needs/node

import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, mkdtempDisposable, readFile, rm, writeFile } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { systemClock } from "@conclave/base";
import { expect, onTestFinished, test } from "vitest";
import { resolveServerConfig } from "../config/resolve.ts";
import { silentLogger } from "../observe/logger.ts";
import { MetricsRegistry } from "../observe/metrics.ts";
import { registerCertificateMetrics } from "../tls/certificate-metrics.ts";
import { createAuthority, issueCertificate } from "../tls/issue-certificate.ts";
import { TlsCertificate } from "../tls/tls-certificate.ts";
import { Listener } from "./listener.ts";

const url = { scheme: "http", host: "127.0.0.1", port: 0, text: "http://127.0.0.1:0" } as const;
const HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

/** Reads from a socket until `bytes` bytes have arrived. */
async function received(socket: Socket, bytes: number): Promise<string> {
  let text = "";
  while (text.length < bytes) text += String((await once(socket, "data"))[0]);
  return text;
}

async function connection(listener: Listener): Promise<Socket> {
  const client = connect(listener.port, "127.0.0.1");
  await once(client, "connect");
  return client;
}

test.each([
  { when: "before", isEarly: true },
  { when: "after", isEarly: false },
])("data that a client sends $when the member is ready arrives completely", async ({ isEarly }) => {
  const listener = await Listener.listen(url, systemClock());
  const http1 = Promise.withResolvers<string>();
  const http2 = Promise.withResolvers<string>();
  const serve = (): void => {
    listener.serve({
      onHttp1: (socket) => void received(socket, 18).then(http1.resolve),
      onHttp2: (_socket, firstBytes) => http2.resolve(firstBytes.toString("latin1")),
    });
  };
  if (!isEarly) serve();
  const clients = [await connection(listener), await connection(listener)];
  clients[0]?.write("GET / HTTP/1.1\r\n\r\n");
  clients[1]?.write(HTTP2_PREFACE);
  if (isEarly) {
    await new Promise((resolve) => setTimeout(resolve, 20)); // the bytes are at the listener's sockets by now
    serve();
  }
  expect(await http1.promise).toBe("GET / HTTP/1.1\r\n\r\n");
  expect(await http2.promise).toBe(HTTP2_PREFACE);
  for (const client of clients) client.destroy();
  listener.close();
});

test("a socket file left by a killed member does not prevent the next start", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-listener-"));
  const host = join(directory.path, "member");
  const unix = { scheme: "unix", host, port: 1, text: `unix://${host}:1` } as const;
  const listen = `require("node:net").createServer().listen("${host}:1", () => process.kill(process.pid, "SIGKILL"))`;
  spawnSync(process.execPath, ["-e", listen]);
  expect(existsSync(`${host}:1`)).toBe(true);
  const listener = await Listener.listen(unix, systemClock());
  await expect(Listener.listen(unix, systemClock())).rejects.toThrow("EADDRINUSE");
  listener.close();
});

test("a listener that closes before serving ends the held connections", async () => {
  const listener = await Listener.listen(url, systemClock());
  const client = await connection(listener);
  client.on("error", () => {});
  await new Promise((resolve) => setTimeout(resolve, 20));
  listener.close();
  await once(client, "close");
});

test("localhost is 127.0.0.1, regardless of the hosts file", async () => {
  const localhost = { ...url, host: "localhost", text: "http://localhost:0" };
  const listener = await Listener.listen(localhost, systemClock());
  onTestFinished(() => listener.close());
  (await connection(listener)).destroy(); // connects to 127.0.0.1
});

test.skipIf(!existsSync("/proc/net/tcp"))(
  "a connection is kept alive by TCP: a client that lost power is noticed (needs Linux)",
  async () => {
    const listener = await Listener.listen(url, systemClock());
    onTestFinished(() => listener.close());
    listener.serve({ onHttp1: () => {}, onHttp2: () => {} });
    const client = await connection(listener);
    onTestFinished(() => void client.destroy());
    const local = `0100007F:${listener.port.toString(16).toUpperCase().padStart(4, "0")}`;
    /** Field `tr` of the connection: 02 is the timer of keep-alive (proc(5)). */
    const timer = async (): Promise<string | undefined> => {
      const lines = (await readFile("/proc/net/tcp", "utf8")).split("\n");
      const fields = lines.map((line) => line.trim().split(/\s+/));
      const ESTABLISHED = "01";
      return fields.find((line) => line[1] === local && line[3] === ESTABLISHED)?.[5]?.slice(0, 2);
    };
    await expect.poll(timer).toBe("02");
  },
);

test("new connections get a replaced certificate once it is usable", async () => {
  const directory = await mkdtemp(join(tmpdir(), "certificates-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const own = { certFile: join(directory, "own.crt"), keyFile: join(directory, "own.key") };
  const authority = await createAuthority({ commonName: "an authority", days: 30 });
  const issue = async (commonName: string): Promise<void> => {
    const { cert, key } = await issueCertificate(authority, { commonName, hosts: [], days: 30 });
    await writeFile(own.keyFile, key);
    await writeFile(own.certFile, cert);
  };
  await issue("first");
  const settings = resolveServerConfig({ ...own, listenClientUrls: ["https://127.0.0.1:0"] });
  const certificate = await TlsCertificate.open(settings.clientTls!, silentLogger);
  const metrics = new MetricsRegistry();
  registerCertificateMetrics(metrics, [certificate]);
  const unusable = async (): Promise<string | undefined> =>
    /_unusable\{to="clients"\} (\d)/.exec(await metrics.scrape())?.[1];
  const listener = await Listener.listen(url, systemClock(), certificate);
  onTestFinished(() => listener.close());
  listener.serve({ onHttp1: () => {}, onHttp2: () => {} });
  const nameServed = async (): Promise<unknown> => {
    const place = { port: listener.port, host: "127.0.0.1" };
    const client = connectTls({ ...place, rejectUnauthorized: false });
    await once(client, "secureConnect");
    const { subject } = client.getPeerCertificate();
    client.destroy();
    return subject.CN;
  };
  expect([await nameServed(), await unusable()]).toEqual(["first", "0"]);
  await writeFile(own.certFile, "half a certificate");
  expect([await nameServed(), await unusable()]).toEqual(["first", "1"]);
  await issue("second");
  expect([await nameServed(), await unusable()]).toEqual(["second", "0"]);
});

test("a rejected certificate is logged with the client's address and the reason", async () => {
  const directory = await mkdtemp(join(tmpdir(), "certificates-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const authority = await createAuthority({ commonName: "an authority", days: 30 });
  const { cert, key } = await issueCertificate(authority, {
    commonName: "m1",
    hosts: [],
    days: 30,
  });
  const paths = ["own.crt", "own.key", "ca.crt"].map((name) => join(directory, name));
  const [certFile, keyFile, trustedCaFile] = paths;
  for (const [at, text] of [cert, key, authority.cert].entries()) await writeFile(paths[at]!, text);
  const files = { certFile, keyFile, trustedCaFile };
  const settings = resolveServerConfig({ ...files, listenClientUrls: ["https://127.0.0.1:0"] });
  const reasons: unknown[] = [];
  const remotes = new Set<unknown>();
  const warn: typeof silentLogger.warn = (_message, fields) => {
    if (fields?.port !== "client") return;
    reasons.push(fields?.reason);
    remotes.add(fields?.remote);
  };
  const certificate = await TlsCertificate.open(settings.clientTls!, { ...silentLogger, warn });
  const listener = await Listener.listen(url, systemClock(), certificate);
  onTestFinished(() => listener.close());
  listener.serve({ onHttp1: () => {}, onHttp2: () => {} });
  const other = await createAuthority({ commonName: "another authority", days: 30 });
  const untrusted = await issueCertificate(other, { commonName: "m1", hosts: [], days: 30 });
  for (const shown of [{}, untrusted]) {
    const place = { port: listener.port, host: "127.0.0.1", rejectUnauthorized: false };
    const client = connectTls({ ...place, ...shown });
    client.on("error", () => {});
    await new Promise((resolve) => client.once("close", resolve)); // An error may precede it.
  }
  await expect.poll(() => reasons).toHaveLength(2);
  expect(reasons).toEqual([
    "peer did not return a certificate",
    expect.stringMatching(/^UNABLE_TO_.*not issued by a CA in .*ca\.crt$/),
  ]);
  expect([...remotes]).toEqual(["127.0.0.1"]);
});
