// @module-tag tls
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { once } from "node:events";
import { copyFile, mkdtemp, readFile, rm } from "node:fs/promises";
import { get } from "node:https";
import { type AddressInfo, createConnection, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer as createTlsServer } from "node:tls";
import { type ConnectOptions, connect, type TlsOptions } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { connectWithWording } from "../../../packages/client/src/connect.ts";
import { SDK_WORDING } from "../../../packages/client/src/support/errors/wording.ts";
import { issueCertificate } from "../../../packages/server/src/tls/issue-certificate.ts";
import { CertificateAuthority, pemOf } from "../../support/certificates.ts";
import { renewals, SHORTEST_SESSION } from "../../support/client-support.ts";
import { CuttingProxy } from "../../support/cutting-proxy.ts";
import { describeEachServer, serverKinds } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RunningCommand, runCommand } from "../../support/run-command.ts";
import { conclaveServer, etcdctl, etcdServer, missingOf, openssl } from "../../support/tools.ts";

const transports: readonly (readonly [string, ConnectOptions])[] = [
  ["our transport", {}],
  ["grpc-js", { transport: grpcTransport() }],
];
const SERVER_NAME = "etcd.test";
/** In the certificate, but not where the server listens. */
const SERVER_ADDRESS = "127.0.0.2";

function nextTlsWarning(): Promise<string> {
  return new Promise((resolve) => {
    const emit = vi.spyOn(process, "emitWarning").mockImplementation((message, options) => {
      if (options?.code === "CONCLAVE_TLS") resolve(String(message));
    });
    onTestFinished(() => emit.mockRestore());
  });
}

describe.each(serverKinds)("TLS with client certificates, against %s", (kind) => {
  const tool = { conclave: conclaveServer, etcd: etcdServer }[kind];
  const missing = missingOf([tool, openssl]);
  describe.skipIf(missing !== "")(`a member${missing}`, () => suite(kind));
});

function suite(kind: ServerKind): void {
  let authority: CertificateAuthority;
  let stranger: CertificateAuthority;
  let cluster: ProcessCluster;
  let endpoint = "";
  let tls: Required<Pick<TlsOptions, "ca" | "cert" | "key" | "servername">>;

  beforeAll(async () => {
    authority = await CertificateAuthority.create();
    stranger = await CertificateAuthority.create();
    const ca = await readFile(authority.ca.certFile);
    const client = await pemOf(await authority.issue("alice"));
    tls = { ca, ...client, servername: SERVER_NAME };
    const [tlsPort = 0] = await freePorts(1);
    endpoint = `https://127.0.0.1:${tlsPort}`;
    const { certFile, keyFile } = await authority.issue(SERVER_NAME, SERVER_ADDRESS);
    cluster = await ProcessCluster.start({
      kind,
      each: ({ clientPort }) => ({
        flags: [
          ...["--listen-client-urls", `http://127.0.0.1:${clientPort},${endpoint}`],
          ...["--cert-file", certFile, "--key-file", keyFile],
          ...["--client-cert-auth", "--trusted-ca-file", authority.ca.certFile],
        ],
      }),
    });
  }, 60_000);
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    await authority[Symbol.asyncDispose]();
    await stranger[Symbol.asyncDispose]();
  });

  test("background work reports a rejected certificate, and uses the renewed files", async () => {
    const [keyFile, certFile] = ["key", "crt"].map((end) =>
      join(authority.directory, `own.${end}`),
    );
    const install = async (issuer: CertificateAuthority): Promise<void> => {
      const pair = await issuer.issue("alice");
      await copyFile(pair.keyFile, keyFile!);
      await copyFile(pair.certFile, certFile!);
    };
    await install(authority);
    await using proxy = await CuttingProxy.start(new URL(endpoint).host);
    const files = { caFile: authority.ca.certFile, keyFile: keyFile!, certFile: certFile! };
    const options = { tls: { ...files, servername: SERVER_NAME } };
    await using client = await connect(`https://${proxy.endpoint}`, options);
    const errors: unknown[] = [];
    const done: string[] = [];
    const queue = client.queue<string>("renewal");
    await using _worker = queue.work((job) => void done.push(job.value), {
      onError: (error) => void errors.push(error),
    });
    await queue.add("before");
    await using holder = await connect(`https://${proxy.endpoint}`, options);
    await holder.session.open();
    const { signal } = holder.session;

    await install(stranger);
    proxy.resetAll();
    await expect.poll(() => String(errors[0]), { timeout: 30_000 }).toMatch(/client certificate/);
    await expect
      .poll(() => String(signal.reason), { timeout: 30_000 })
      .toMatch(/client certificate/);

    await install(authority);
    await eventually(() => queue.add("after", { id: "after" }), 30_000);
    await expect.poll(() => done, { timeout: 30_000 }).toContain("after");
  }, 90_000);

  test("a file that cannot be read is named", async () => {
    await expect(connect(endpoint, { tls: { caFile: "missing.crt" } })).rejects.toThrow(
      /tls\.caFile cannot be read: ENOENT/,
    );
  });

  describe.each(transports)("%s", (_name, transport) => {
    const connectWith = (options: TlsOptions) =>
      connect(endpoint, { ...transport, tls: options, retry: { retries: 0 } });

    test("works with the CA, a client certificate, and the server's name", async () => {
      await using client = await connectWith(tls);
      const { revision } = await client.kv.put("k", "v");
      await using watch = client.watch("k", { from: revision });
      expect((await watch.next()).value?.text).toBe("v");
      await client.locks.request("job", (lock) => lock.verify());
    });

    test.each([
      ["https for a port without TLS", "https", false, "the endpoint does not use TLS"],
      [
        "http for a port with TLS",
        "http",
        true,
        "the server closed the connection immediately; if it",
      ],
    ] as const)(
      "%s is named in the error, without a wait for the timeout",
      async (_title, scheme, isTls, problem) => {
        const address = `${scheme}://${(isTls ? endpoint : cluster.member("m1").endpoint).replace(/^.*:\/\//, "")}`;
        await expect(connect(address, { ...transport, tls, timeout: "1h" })).rejects.toMatchObject({
          code: "UNAVAILABLE",
          message: expect.stringMatching(`${address}: .*${problem}`),
        });
      },
    );

    test.each([
      [
        "an untrusted CA",
        async () => ({ tls: { ...tls, ca: await readFile(stranger.ca.certFile) } }),
      ],
      [
        "is not in the server's certificate",
        async () => ({ tls: { ...tls, servername: "other" } }),
      ],
      ["an untrusted CA", async () => ({ tls: {}, auth: { username: "a", password: "b" } })],
    ])("connect warns long before its timeout: %s", async (problem, optionsOf) => {
      const [warning, stop] = [nextTlsWarning(), new AbortController()];
      const options = { ...transport, ...(await optionsOf()), signal: stop.signal };
      const connecting = connect(endpoint, { ...options, timeout: "1h" });
      expect(await Promise.race([warning, connecting])).toContain(problem);
      stop.abort();
      await expect(connecting).rejects.toThrow();
    });

    test("connect and the commands succeed if the certificate is issued after the warning", async () => {
      const placeholder = createTlsServer(await pemOf(await stranger.issue(SERVER_NAME)));
      let isIssued = false;
      void nextTlsWarning().then(() => (isIssued = true));
      const front = createServer((near) => {
        near.on("error", () => {});
        if (!isIssued) return void placeholder.emit("connection", near);
        const far = createConnection(Number(new URL(endpoint).port), "127.0.0.1");
        far.on("error", () => near.destroy());
        near.pipe(far).pipe(near);
      });
      await once(front.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void front.close());
      const address = `https://127.0.0.1:${(front.address() as AddressInfo).port}`;
      const options = { ...transport, tls, timeout: "1h" } as const;
      const forCommand = connectWithWording([address], options, SDK_WORDING);
      for (const connected of await Promise.all([forCommand, connect(address, options)])) {
        await using client = connected;
        expect(await client.kv.get("absent")).toBeNull();
      }
    }, 60_000);

    test("connect waits for a proxy without members, although another endpoint has the wrong scheme", async () => {
      const { host, port } = new URL(endpoint);
      let accepted = 0;
      const proxy = createServer((near) => {
        near.on("error", () => {});
        if (++accepted <= 4) return void near.destroy();
        const far = createConnection(Number(port), "127.0.0.1").on("error", () => near.destroy());
        near.pipe(far).pipe(near);
      });
      await once(proxy.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void proxy.close());
      const starting = `https://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
      const options = { ...transport, tls, timeout: "1h" } as const;
      await using client = await connect([`http://${host}`, starting], options);
      expect(await client.kv.get("absent")).toBeNull();
    }, 60_000);

    test("connect gets past a member with an untrusted certificate behind a load balancer", async () => {
      const untrusted = createTlsServer(await pemOf(await stranger.issue(SERVER_NAME)));
      let accepted = 0;
      const balancer = createServer((near) => {
        near.on("error", () => {});
        if (++accepted === 1) return void untrusted.emit("connection", near);
        const far = createConnection(Number(new URL(endpoint).port), "127.0.0.1");
        far.on("error", () => near.destroy());
        near.pipe(far).pipe(near);
      });
      await once(balancer.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void balancer.close());
      const address = `https://127.0.0.1:${(balancer.address() as AddressInfo).port}`;
      await using client = await connect(address, { ...transport, tls, timeout: "1h" });
      expect(await client.kv.get("absent")).toBeNull();
    });

    test("a server signed by another CA is not trusted, and the error says so", async () => {
      const ca = await readFile(stranger.ca.certFile);
      await expect(connectWith({ ...tls, ca })).rejects.toMatchObject({
        code: "UNAVAILABLE",
        outcome: "not-applied",
        message: expect.stringMatching(/certificate was issued by an untrusted CA; tls\.ca/),
      });
    });

    test("an IP address as the server name is verified against the certificate", async () => {
      await using client = await connectWith({ ...tls, servername: SERVER_ADDRESS });
      expect(await client.kv.get("missing")).toBeNull();
      await expect(connectWith({ ...tls, servername: "127.0.0.3" })).rejects.toThrow("127.0.0.3");
    });

    test("a server whose name differs from the endpoint's is not trusted, and the error names both", async () => {
      const { servername: _, ...nameless } = tls;
      await expect(connectWith(nameless)).rejects.toMatchObject({
        code: "UNAVAILABLE",
        message: expect.stringMatching(
          /127\.0\.0\.1 is not in the server's certificate.*tls\.serv/,
        ),
      });
    });

    test.each([
      ["without a certificate of ours", async () => ({}), "require a client certificate"],
      [
        "with a certificate from an unknown CA",
        async () => pemOf(await stranger.issue("mallory")),
        "not trust the issuer of the client certificate, tls.cert",
      ],
      [
        "with an expired certificate",
        async () => {
          const { cert, key } = await pemOf(authority.ca);
          const settings = { commonName: "late", hosts: [], days: -1 };
          return issueCertificate({ cert: String(cert), key: String(key) }, settings);
        },
        "the client certificate, tls.cert, expired on ",
      ],
    ] as const)("%s the server rejects the client", async (_title, own, problem) => {
      const { ca, servername } = tls;
      await expect(connectWith({ ca, servername, ...(await own()) })).rejects.toMatchObject({
        code: "UNAVAILABLE",
        message: expect.stringContaining(problem),
      });
    });
  });

  test("a keep-alive worker connects with the same certificates", async () => {
    const session = { ...SHORTEST_SESSION, keepalive: "worker", stallLimit: "10s" } as const;
    await using client = await connect(endpoint, { tls, session });
    const lock = await client.locks.acquire("worker");
    await renewals(client, 1);
    await lock.verify();
  });

  test("the standby thread connects briefly for the first of its TLS clients, after a plaintext one", async () => {
    await using proxy = await CuttingProxy.start(new URL(endpoint).host);
    const script = `
      import { connect } from "@conclave/client";
      const [plaintext, secure, tls] = JSON.parse(process.argv[1]);
      const session = { keepalive: "worker" };
      // The scheme overrides the option.
      await (await connect(plaintext, { tls, session })).session.open();
      for (let count = 0; count < 3; count += 1) {
        await (await connect(secure, { tls, session })).session.open();
      }
      console.log("opened");`;
    const texts = Object.fromEntries(Object.entries(tls).map(([name, pem]) => [name, `${pem}`]));
    const plaintext = cluster.endpoints.map((each) => `http://${each}`);
    const input = JSON.stringify([plaintext, `https://${proxy.endpoint}`, texts]);
    const args = ["-e", script, input];
    await using program = new RunningCommand(process.execPath, args, { cwd: import.meta.dirname });
    await program.waitForOutput(/opened/);
    await expect.poll(() => [proxy.accepted, proxy.open]).toEqual([4, 3]);
  });

  test("plain HTTP works on the same port for clients with a certificate", async () => {
    const { ca, cert, key, servername } = tls;
    const body = await new Promise<string>((resolve, reject) => {
      const ask = get(
        `${endpoint}/health`,
        { ca, cert, key, servername, agent: false },
        (answer) => {
          answer.setEncoding("utf8").on("data", resolve);
        },
      );
      ask.on("error", reject);
    });
    expect(body).toMatch(/"health":\s*"true"/);
  });

  const noEtcdctl = missingOf([etcdctl]);
  test.skipIf(noEtcdctl !== "")(`etcdctl connects with the same files${noEtcdctl}`, async () => {
    const { certFile, keyFile } = await authority.issue("operator");
    const files = ["--cacert", authority.ca.certFile, "--cert", certFile, "--key", keyFile];
    const byName = endpoint.replace("127.0.0.1", "localhost");
    const args = [
      "--endpoints",
      byName,
      ...files,
      "--insecure-skip-tls-verify",
      "endpoint",
      "health",
    ];
    const env = { PATH: process.env.PATH, ETCDCTL_API: "3" };
    const { code, stderr } = await runCommand(etcdctl.path, args, { env });
    expect(`${code} ${stderr}`).toMatch(/^0 /);
  });
}

describeEachServer(
  "unix sockets",
  (server) => {
    let directory = "";
    beforeAll(async () => {
      directory = await mkdtemp(join(tmpdir(), "socket-"));
    });
    afterAll(() => rm(directory, { recursive: true }));

    test.each(transports)("%s connects to unix:///path", async (_name, transport) => {
      const path = join(directory, "server.sock");
      await using network = await CuttingProxy.start(server.deployment.endpoints[0]!, path);
      expect(network.endpoint).toBe(`unix://${path}`);
      const namespace = server.prefix("unix");
      await using client = await connect(network.endpoint, { ...transport, namespace });
      await client.kv.put("k", "v");
      expect((await client.kv.get("k"))?.text).toBe("v");
    });

    test.each(transports)("%s names a missing socket", async (_name, transport) => {
      const nowhere = `unix://${join(directory, "nobody.sock")}`;
      await expect(connect(nowhere, { ...transport, retry: { retries: 0 } })).rejects.toMatchObject(
        {
          code: expect.stringMatching(/UNAVAILABLE|TIMEOUT/),
          outcome: "not-applied",
          message: expect.stringContaining("nobody.sock"),
        },
      );
    });
  },
  { sizes: [1] },
);
