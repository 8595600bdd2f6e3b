// @module-tag locks
// @module-tag needs/processes

import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Status } from "@conclave/base";
import { type Client, type ConnectOptions, connect } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { type CallStatus, createChannel } from "@conclave/rpc";
import { Auth, FailoverBind } from "@conclave/wire";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ALLOWED_PREFIX, AuthServer, PASSWORD, USER } from "../../support/auth-server.ts";
import { CertificateAuthority } from "../../support/certificates.ts";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RunningCommand } from "../../support/run-command.ts";
import {
  conclaveServer,
  etcdServer,
  missingOf,
  nginx,
  nginxStream,
  openssl,
} from "../../support/tools.ts";

/** No lease expires during a test, so a release can only come from fast failover. */
const FAST = { ttl: "10m", fastFailover: true } as const;
const WAIT_MS = 30_000;

const program = join(import.meta.dirname, "holder-program.ts");
let cluster: ProcessCluster;
let namespaces = 0;
beforeAll(async () => {
  cluster = await ProcessCluster.start({ kind: "conclave", members: 3 });
}, 60_000);
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

function started(file: string, args: readonly string[]): RunningCommand {
  const command = new RunningCommand(file, args, { detached: true });
  onTestFinished(() => command[Symbol.asyncDispose]());
  return command;
}

async function clientOf(endpoints: readonly string[], options: ConnectOptions): Promise<Client> {
  const client = await connect(endpoints, { timeout: WAIT_MS, ...options });
  onTestFinished(() => client.close());
  return client;
}

async function tlsMember(authority: CertificateAuthority, ...flags: string[]) {
  const { certFile, keyFile } = await authority.issue("member", "127.0.0.1");
  const [tlsPort = 0] = await freePorts(1);
  const endpoints = [`https://127.0.0.1:${tlsPort}`];
  const alone = await ProcessCluster.start({
    each: ({ clientPort }) => ({
      flags: [
        ...["--listen-client-urls", `http://127.0.0.1:${clientPort},${endpoints}`],
        ...["--cert-file", certFile, "--key-file", keyFile, ...flags],
      ],
    }),
  });
  const dispose = () => alone[Symbol.asyncDispose]();
  onTestFinished(dispose);
  return { endpoints, [Symbol.asyncDispose]: dispose };
}

interface Setup {
  readonly options?: ConnectOptions;
  /** The endpoints of the client that checks the lock. Default: the three members. */
  readonly direct?: readonly string[];
  readonly reason?: string;
  readonly place?: string;
}

async function startHolder(endpoints: readonly string[], setup: Setup = {}) {
  const { direct = cluster.endpoints, reason = "direct", place = "main" } = setup;
  namespaces += 1;
  const options = { namespace: `${ALLOWED_PREFIX}${namespaces}/`, ...setup.options };
  const json = JSON.stringify({ session: FAST, timeout: WAIT_MS, ...options });
  const args = ["--expose-gc", program, JSON.stringify(endpoints), json, place];
  const child = started(process.execPath, args);
  const reasons = () => child.stdout.split("\n").filter((line) => /^[a-z-]+$/.test(line));
  const reports = (expected: string, after = 0) =>
    child.waitForOutput(() => reasons().length > after && reasons().at(-1) === expected, WAIT_MS);
  await reports(reason);
  const observer = await clientOf(direct, { ...options, session: {} });
  const keyCount = async (prefix: string) => (await observer.kv.getAll(prefix)).items.length;
  return {
    child,
    keyCount,
    async act(action: string) {
      child.write(`${action}\n`);
      await child.waitForOutput(new RegExp(`did ${action}`), WAIT_MS);
    },
    /** Waits until the fault has broken the binding, and it is re-established. */
    async rebindsAfter(fault: () => Promise<unknown>) {
      const before = reasons().length;
      await fault();
      await reports("direct", before);
    },
    /** The pause gives a wrong release time to happen. A busy machine cannot make this fail. */
    async expectHeld() {
      await sleep(300);
      expect(await keyCount("job/")).toBe(1);
    },
    async expectReleased() {
      await observer.locks.request("job", { timeout: WAIT_MS }, async () => {});
    },
  };
}

describe("a process that has exited", { timeout: 60_000 }, () => {
  test("loses its lock after SIGKILL although its child lives, and the log says why", async () => {
    const holder = await startHolder(cluster.endpoints);
    await holder.act("spawn");
    const childPid = Number(/child (\d+)/.exec(holder.child.stdout)?.[1]);
    onTestFinished(() => void process.kill(childPid));
    holder.child.kill("SIGKILL");
    await holder.expectReleased();
    await eventually(() => expect(cluster.logTail()).toMatch(/process exited: revoked its lease/));
  });

  test.each(["exit", "throw"])("loses its lock after %s", async (action) => {
    const holder = await startHolder(cluster.endpoints);
    holder.child.write(`${action}\n`);
    await holder.expectReleased();
  });

  test("loses its registration by default, and keeps its lock", async () => {
    const options = { session: { ttl: "10m" } } as const;
    const holder = await startHolder(cluster.endpoints, { options, reason: "disabled" });
    await holder.act("register");
    expect(await holder.keyCount("api/")).toBe(1);
    holder.child.kill("SIGKILL");
    await eventually(async () => expect(await holder.keyCount("api/")).toBe(0), WAIT_MS);
    await holder.expectHeld();
  });

  test("loses its lock with users enabled, and only a user who may revoke a lease can bind it", async () => {
    await using server = await AuthServer.start("conclave", { tokens: "simple" });
    const { endpoints } = server;
    const auth = { username: USER, password: PASSWORD };
    const holder = await startHolder(endpoints, { options: { auth }, direct: endpoints });
    holder.child.kill("SIGKILL");
    await holder.expectReleased();

    const lease = await server.asRoot(async ({ leases, kv }) => {
      const { leaseId } = await leases.grant("10m");
      await kv.put("secret", "", { leaseId });
      return leaseId;
    });
    const channel = createChannel({ endpoints });
    onTestFinished(() => channel.close());
    const token = await new Promise<string>((resolve) => {
      const request = Auth.Authenticate.request.encode({ name: USER, password: PASSWORD });
      channel.unary(Auth.Authenticate.path, request, {}, (_, response) =>
        resolve(Auth.Authenticate.response.decode(response!).token),
      );
    });
    const bind = (metadata: Record<string, string>, request: Uint8Array) =>
      new Promise<CallStatus>((onEnd) => {
        channel.stream(FailoverBind.path, { metadata }, { onMessage() {}, onEnd }).send(request);
      });
    const request = FailoverBind.request.encode({ lease });
    expect((await bind({ token }, request)).code).toBe(Status.PERMISSION_DENIED);
    expect((await bind({}, request)).message).toMatch(/user name is empty/);
    expect((await bind({ token }, Uint8Array.of(0xff))).code).toBe(Status.INVALID_ARGUMENT);
  });

  test.skipIf(!openssl.present).each(["TLSv1.2", "TLSv1.3"])(
    `loses its lock over %s, and not before${missingOf([openssl])}`,
    async (version) => {
      await using authority = await CertificateAuthority.create();
      await using member = await tlsMember(
        authority,
        "--tls-max-version",
        version.replace("v", ""),
      );
      const { endpoints } = member;
      const tls = { ca: await readFile(authority.ca.certFile, "utf8") };
      const holder = await startHolder(endpoints, { options: { tls }, direct: endpoints });
      await holder.rebindsAfter(() => holder.act("destroy"));
      await holder.expectHeld();
      holder.child.kill("SIGKILL");
      await holder.expectReleased();
    },
  );
});

describe("a living holder keeps its lock", { timeout: 120_000 }, () => {
  test("while it is paused, and when its socket is destroyed, ended, reset or unreferenced", async () => {
    const holder = await startHolder(cluster.endpoints);
    holder.child.kill("SIGSTOP");
    await holder.expectHeld();
    holder.child.kill("SIGCONT");
    await holder.act("collect");
    for (const action of ["destroy", "end", "reset"]) {
      await holder.rebindsAfter(() => holder.act(action));
      await holder.expectHeld();
    }
    holder.child.kill("SIGKILL");
    await holder.expectReleased();
  });

  test("when its thread is terminated", async () => {
    const setup = { place: "thread", reason: "worker-thread" };
    const holder = await startHolder(cluster.endpoints, setup);
    await holder.act("terminate");
    await holder.expectHeld();
  });

  test("when its member stops or is killed, and is then bound again", async () => {
    const [member] = cluster.members;
    const holder = await startHolder([member!.endpoint]);
    for (const signal of ["SIGTERM", "SIGKILL"] as const) {
      await holder.rebindsAfter(() => member!.signal(signal).then(() => member!.restart()));
      await holder.expectHeld();
    }
    holder.child.kill("SIGKILL");
    await holder.expectReleased();
  });

  test("when a TCP proxy stops forwarding, closes one side, or closes both", async () => {
    const pairs: (readonly [front: Socket, back: Socket])[] = [];
    const proxy = createServer({ allowHalfOpen: true }, (front) => {
      const back = connectTcp(cluster.members[0]!.settings.clientPort, "127.0.0.1");
      for (const socket of [front, back]) socket.on("error", () => {});
      front.pipe(back).pipe(front);
      pairs.push([front, back]);
    }).listen(0, "127.0.0.1");
    await once(proxy, "listening");
    const closeAll = () => {
      for (const socket of pairs.flat()) socket.destroy();
    };
    onTestFinished(() => {
      proxy.close();
      closeAll();
    });
    const { port } = proxy.address() as AddressInfo;
    const holder = await startHolder([`127.0.0.1:${port}`], { reason: "proxy" });
    for (const socket of pairs.flat()) socket.unpipe();
    await holder.expectHeld();
    for (const [, back] of pairs) back.end();
    await holder.expectHeld();
    closeAll();
    await holder.expectHeld();
  });

  for (const [block, tool] of [
    ["http", nginx],
    ["stream", nginxStream],
  ] as const) {
    test.skipIf(!tool.present)(
      `when nginx (${block}) restarts, and binds to a member that is listed beside it${missingOf([tool])}`,
      async () => {
        const directory = await mkdtemp(join(tmpdir(), "nginx-"));
        onTestFinished(() => rm(directory, { recursive: true, force: true }));
        const [port] = await freePorts(1);
        const [endpoint, member] = [`127.0.0.1:${port}`, cluster.endpoints[0]!];
        const file = join(directory, "nginx.conf");
        const places = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
          .map((name) => `${name}_temp_path ${join(directory, name)};`)
          .join(" ");
        const main = `daemon off; master_process off; pid ${join(directory, "pid")}; events {}`;
        const configurations = {
          http: `${main} http { access_log off; ${places}
          server { listen ${endpoint} http2; location / { grpc_pass grpc://${member}; } } }`,
          stream: `load_module ${nginxStream.path}; ${main}
          stream { server { listen ${endpoint}; proxy_pass ${member}; } }`,
        };
        await writeFile(file, configurations[block]);
        const startNginx = async () => {
          const running = started(nginx.path, ["-e", join(directory, "log"), "-c", file]);
          await (await eventually(() => connect(endpoint), WAIT_MS)).close();
          return running;
        };
        let proxy = await startNginx();
        const proxied = await startHolder([endpoint], { reason: "proxy" });
        const both = await startHolder([endpoint, member]);
        for (const signal of ["SIGTERM", "SIGKILL"] as const) {
          proxy.kill(signal);
          await proxy.result();
          await Promise.all([proxied.expectHeld(), both.expectHeld()]);
          proxy = await startNginx();
        }
        both.child.kill("SIGKILL");
        await both.expectReleased();
      },
    );
  }
});

describe("a session falls back to its lease", { timeout: 60_000 }, () => {
  test.skipIf(!etcdServer.present)(`on etcd${missingOf([etcdServer])}`, async () => {
    await using etcd = await ProcessCluster.start({ kind: "etcd" });
    const setup = { direct: etcd.endpoints, reason: "unsupported" };
    await (await startHolder(etcd.endpoints, setup)).expectHeld();
  });

  test("with a custom transport", async () => {
    const client = await clientOf(cluster.endpoints, { session: FAST, transport: grpcTransport() });
    await client.session.open();
    expect(client.session.failover).toMatchObject({ mode: "lease", reason: "custom-transport" });
  });
});

describe("--fast-failover releases after conclave was killed, once its command has ended", {
  timeout: 60_000,
}, () => {
  async function expectHandover(name: string, endpoints: readonly string[], ...flags: string[]) {
    const cli = (...command: string[]) =>
      started(process.execPath, [
        ...[conclaveServer.path, name, "--endpoints", endpoints.join(), "--ttl", "10m", ...flags],
        ...["--fast-failover", `${ALLOWED_PREFIX}cli-${name}`, "--", ...command],
      ]);
    // The watchdog learns the command's id before `conclave` handles a signal.
    const script = "trap 'echo forwarded' USR2; echo $$; while :; do sleep 0.05; done";
    const first = cli("sh", "-c", script);
    const pid = Number(await first.waitForOutput(/\d\n/, WAIT_MS));
    first.kill("SIGUSR2");
    await first.waitForOutput(/forwarded/, WAIT_MS);
    const second = cli("sh", "-c", `echo state: $(cut -d' ' -f3 /proc/${pid}/stat 2>/dev/null)`);
    first.kill("SIGKILL");
    expect(await second.result(WAIT_MS)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^state: ?Z?\n$/),
    });
  }

  test.each(["lock", "elect", "run-once"])("%s", (name) => expectHandover(name, cluster.endpoints));

  test("with users", async () => {
    await using server = await AuthServer.start("conclave", { tokens: "simple" });
    await expectHandover("lock", server.endpoints, "--user", `${USER}:${PASSWORD}`);
  });

  test.skipIf(!openssl.present)(
    `with a client certificate, trusting only an intermediate CA${missingOf([openssl])}`,
    async () => {
      await using root = await CertificateAuthority.create();
      await using authority = await root.intermediate();
      const { certFile, keyFile } = await root.issue("client");
      await using member = await tlsMember(
        authority,
        "--client-cert-auth",
        "--trusted-ca-file",
        root.ca.certFile,
      );
      const flags = ["--cacert", authority.ca.certFile, "--cert", certFile, "--key", keyFile];
      await expectHandover("lock", member.endpoints, ...flags);
    },
  );
});
