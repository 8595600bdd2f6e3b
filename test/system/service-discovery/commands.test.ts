// @module-tag shutdown
// @module-tag discovery
// @module-tag cli
// @module-tag needs/processes

import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import { type AddressInfo, connect as connectTcp, createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { connect, op } from "@conclave/client";
import { startServer } from "@conclave/server";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../support/free-ports.ts";
import {
  isAlive,
  missing,
  quoted,
  Started,
  TEST_MS,
  until,
} from "../../support/started-process.ts";
import { conclaveServer } from "../../support/tools.ts";
import { serve, startRegistry, statusOf } from "./support.ts";

const ADDR = "127.0.0.1:8080";
const KEY = `web/${ADDR}`;
/** Prints its pid, reports SIGHUP, and exits with 7 on SIGTERM. */
const PROGRAM = [
  "--",
  "sh",
  "-c",
  'trap "exit 7" TERM; trap "echo reloaded" HUP; echo "pid $$"; while :; do sleep 0.1; done 2>/dev/null',
];

async function setUp() {
  const registry = await startRegistry();
  const conclave = (...args: readonly string[]): Started =>
    new Started([conclaveServer.path, ...args], { env: { ETCDCTL_ENDPOINTS: registry.url } });
  const run = async (...args: readonly string[]) => {
    await using started = conclave(...args);
    return { status: await started.status, output: started.output, errors: started.errors };
  };
  const register = (...args: readonly string[]): Started =>
    conclave("register", "--ttl", "10m", "web", ...args);
  const untilStatus = (status: string | undefined, key = KEY) =>
    until(async () => expect(await statusOf(registry.client, key)).toBe(status));
  return { ...registry, conclave, run, register, untilStatus };
}

async function newFile(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "conclave-register-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return join(directory, "file");
}

describe.skipIf(missing !== "")(`conclave register${missing}`, { timeout: TEST_MS }, () => {
  test("drains on SIGTERM, and only then signals the command", async () => {
    const { client, register } = await setUp();
    const events = client.watch(KEY, { from: 1 });
    const report = `trap '${conclaveServer.path} services web --json; exit 7' TERM; echo ready; while :; do sleep 0.1; done`;
    await using instance = register(ADDR, "--drain", "4s", "--", "sh", "-c", report);
    await instance.printed(/ready/);
    instance.child.kill("SIGTERM");
    expect([await instance.status, instance.output]).toEqual([7, "ready\n[]\n"]);
    const seen: string[] = [];
    for await (const { type, kv } of events) {
      if (type !== "put") break;
      seen.push(JSON.parse(kv.text).Metadata.status);
    }
    expect(seen).toEqual(["up", "draining"]);
  });

  test("names a certificate that the member no longer accepts", async () => {
    const directory = dirname(await newFile());
    const at = (path: string): string => join(directory, path);
    for (const ca of ["old", "new"]) execFileSync(conclaveServer.path, ["certs", at(ca), "m1"]);
    const [client, peer] = await freePorts(2);
    const start = (ca: string) =>
      startServer({
        dataDirectory: at("data"),
        listenClientUrls: [`https://127.0.0.1:${client}`],
        listenPeerUrls: [`http://127.0.0.1:${peer}`],
        certFile: at("old/m1.crt"),
        keyFile: at("old/m1.key"),
        trustedCaFile: at(`${ca}/ca.crt`),
      });
    await using trusting = await start("old");
    const env = {
      ETCDCTL_ENDPOINTS: `127.0.0.1:${client}`,
      ETCDCTL_CACERT: at("old/ca.crt"),
      ETCDCTL_CERT: at("old/m1.crt"),
      ETCDCTL_KEY: at("old/m1.key"),
    };
    await using instance = new Started(
      [conclaveServer.path, "register", "--ttl", "10", "web", ADDR],
      { env },
    );
    await instance.printed(/web/);
    await trusting.close();
    await using _distrusting = await start("new");
    await until(() => expect(instance.errors).toMatch(/(cannot connect|retrying): .*certificate/));
  });

  test("forwards SIGHUP at once, and a second SIGTERM ends the drain", async () => {
    const { client, register, untilStatus } = await setUp();
    await using instance = register(ADDR, "--drain", "1h", ...PROGRAM);
    const [, pid] = await instance.printed(/pid (\d+)/);
    instance.child.kill("SIGHUP");
    await instance.printed(/reloaded/);
    expect(await statusOf(client, KEY)).toBe("up");
    instance.child.kill("SIGTERM");
    await untilStatus("draining");
    expect(isAlive(Number(pid))).toBe(true);
    instance.child.kill("SIGTERM");
    expect([await instance.status, await statusOf(client, KEY)]).toEqual([7, undefined]);
  });

  test("sends a reload signal only to the main process, and kills the command after --grace", async () => {
    const { register } = await setUp();
    const program = `sleep 600 & echo "worker $!"; trap "" TERM; trap "echo reloaded" HUP; echo ready; while :; do sleep 0.1; done`;
    await using instance = register(
      ADDR,
      "--drain",
      "0",
      "--grace",
      "300ms",
      "--",
      "sh",
      "-c",
      program,
    );
    const [, worker] = await instance.printed(/worker (\d+)\nready/);
    instance.child.kill("SIGHUP");
    await instance.printed(/reloaded/);
    expect(isAlive(Number(worker))).toBe(true);
    instance.child.kill("SIGTERM");
    expect(await instance.status).toBe(137);
  });

  test.for([
    ["conclave", "cli.js"],
    ["conclave-node", "cli-node.js"],
  ] as const)("drains and stops when npx %s receives SIGTERM", async ([name, file]) => {
    const { url, client } = await setUp();
    const project = dirname(await newFile());
    await mkdir(join(project, "node_modules/.bin"), { recursive: true });
    const executable = join(dirname(conclaveServer.path), file);
    await symlink(executable, join(project, "node_modules/.bin", name));
    await writeFile(join(project, "package.json"), "{}");
    const line = quoted([
      "npx",
      "--offline",
      "--no",
      name,
      "register",
      "web",
      ADDR,
      "--drain",
      "0",
      ...PROGRAM,
    ]);
    const env = { ETCDCTL_ENDPOINTS: url, npm_config_local_prefix: project };
    await using npx = new Started(["sh", "-c", `cd ${quoted([project])} && exec ${line}`], { env });
    const [, pid] = await npx.printed(/pid (\d+)/);
    npx.child.kill("SIGTERM");
    await npx.status; // Its output is closed when the last process has exited.
    expect([isAlive(Number(pid)), await statusOf(client, KEY)]).toEqual([false, undefined]);
  });

  test("drains in full when one signal also ends the shell that npm started it with", async () => {
    const { url } = await setUp();
    const line = quoted([
      conclaveServer.path,
      "register",
      "web",
      ADDR,
      "--drain",
      "2s",
      ...PROGRAM,
    ]);
    const env = { ETCDCTL_ENDPOINTS: url, npm_lifecycle_script: "conclave" };
    await using shell = new Started(["sh", "-c", `${line}; true`], { env });
    await shell.printed(/pid/);
    const startMs = performance.now();
    shell.signalGroup("SIGTERM");
    await shell.status;
    expect(performance.now() - startMs).toBeGreaterThanOrEqual(2_000);
  });

  test("signals the command soon after the drain, although the cluster does not respond", async () => {
    const { url } = await setUp();
    let isSilent = false;
    const proxy = createTcpServer((near) => {
      const far = connectTcp(Number(new URL(url).port), "127.0.0.1");
      for (const socket of [near, far]) socket.on("error", () => {});
      near.on("data", (bytes) => isSilent || far.write(bytes)).on("close", () => far.destroy());
      far.pipe(near);
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    // After the signal, no request times out and the session lasts, so waiting for the cluster would never end.
    const stopTimeouts = `import timers from "node:timers";
      const set = timers.setTimeout;
      let isStopped = false;
      process.on("SIGTERM", () => (isStopped = true));
      globalThis.setTimeout = timers.setTimeout = (callback, ms) => set(callback, isStopped && ms > 0 ? 1e9 : ms);`;
    const env = {
      ETCDCTL_ENDPOINTS: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(stopTimeouts)}`,
    };
    const program = 'trap "echo stopped; exit" TERM; echo ready; while :; do sleep 0.1; done';
    const options = ["--drain", "0", "--ttl", "10m"];
    const args = ["register", "web", ADDR, ...options, "--", "sh", "-c", program];
    await using instance = new Started([conclaveServer.path, ...args], { env });
    await instance.printed(/ready/);
    isSilent = true;
    instance.child.kill("SIGTERM");
    await instance.printed(/stopped/);
  });

  test("with --no-wait, starts the command while the cluster is down, and registers it later", async () => {
    const [port] = await freePorts(1);
    const url = `http://127.0.0.1:${port}`;
    const args = [
      "register",
      "--endpoints",
      url,
      "--no-wait",
      "--check-command",
      "true",
      "web",
      ADDR,
    ];
    await using instance = new Started([conclaveServer.path, ...args, "--drain", "0", ...PROGRAM]);
    await instance.printed(/pid/);
    await until(() =>
      expect(instance.errors).toContain("is not registered yet: no server answers"),
    );
    await using _server = await startServer({
      dataDirectory: { inMemory: true },
      listenClientUrls: [url],
      listenPeerUrls: ["http://127.0.0.1:0"],
      logLevel: "error",
    });
    await using client = await connect(url);
    await until(async () => expect(await statusOf(client, KEY)).toBe("up"));
    instance.child.kill("SIGTERM");
    expect([await instance.status, await statusOf(client, KEY)]).toEqual([7, undefined]);
  });

  test.for([
    { by: "its executable", start: [], program: "(sleep 0.1 &); " },
    { by: "node", start: [process.execPath], program: "" },
  ])(
    "started by $by as a container's first process, leaves no zombies and forwards signals",
    async ({ start, program }, { skip }) => {
      const container = ["unshare", "--pid", "--fork", "--mount-proc", "--kill-child"];
      if (spawnSync(container[0]!, [...container.slice(1), "true"]).status !== 0)
        skip("needs PID namespaces");
      const { url } = await setUp();
      const file = await newFile();
      const check = [
        "--check-command",
        `echo >> '${file}'; sleep 600 | cat`,
        "--check-timeout",
        "200ms",
        "--check-interval",
        "10ms",
      ];
      const script = `${program}read line; echo "read $line"; ${PROGRAM[3]}`;
      const args = [
        "register",
        "--endpoints",
        url,
        "web",
        ADDR,
        ...check,
        "--",
        "sh",
        "-c",
        script,
      ];
      await using outer = new Started([...container, ...start, conclaveServer.path, ...args]);
      outer.child.stdin!.write("input\n");
      await outer.printed(/read input\npid/);
      await until(async () => expect((await readFile(file)).length).toBeGreaterThan(4));
      const childrenOf = async (pid: unknown) =>
        (await readFile(`/proc/${pid}/task/${pid}/children`, "utf8")).trim().split(" ").map(Number);
      const [first] = await childrenOf(outer.child.pid);
      await until(async () =>
        expect((await childrenOf(first)).filter((pid) => !isAlive(pid))).toEqual([]),
      );
      process.kill(first!, "SIGTERM");
      expect(await outer.status).toBe(7);
    },
  );

  test("checks HTTPS with a CA and a server name, or without verification", async () => {
    const { register, untilStatus } = await setUp();
    const [certFile, keyFile] = [await newFile(), await newFile()];
    const subject = ["-subj", "/CN=web.internal", "-addext", "subjectAltName=DNS:web.internal"];
    const request = ["req", "-x509", "-newkey", "ed25519", "-nodes", ...subject];
    execFileSync("openssl", [...request, "-out", certFile, "-keyout", keyFile], {
      stdio: "ignore",
    });
    const server = createServer(
      { cert: await readFile(certFile), key: await readFile(keyFile) },
      (_, response) => response.end(),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    const check = ["--check-http", `https://127.0.0.1:${(server.address() as AddressInfo).port}/`];
    await using _named = register(
      "a:1",
      ...check,
      "--check-cacert",
      certFile,
      "--check-server-name",
      "web.internal",
    );
    await using _insecure = register("b:1", ...check, "--check-insecure");
    await using unnamed = register("c:1", ...check, "--check-cacert", certFile);
    await untilStatus("up", "web/a:1");
    await untilStatus("up", "web/b:1");
    await until(() => expect(unnamed.errors).toMatch(/is unhealthy: .*does not match/));
  });

  test("removes the instance at once when the command exits or cannot start", async () => {
    const { client, register } = await setUp();
    for (const [command, status] of [
      [["sh", "-c", "exit 3"], 3],
      [["/no/such/program"], 127],
    ] as const) {
      await using instance = register(ADDR, "--drain", "1h", "--traefik", "--", ...command);
      expect([await instance.status, await client.kv.count({ prefix: "" })]).toEqual([status, 0]);
    }
  });

  test("keeps the command running through a lost lease, and ends it when it is killed itself", async () => {
    const { client, conclave, untilStatus } = await setUp();
    await using instance = conclave("register", "web", ADDR, "--ttl", "10", ...PROGRAM);
    const [, pid] = await instance.printed(/pid (\d+)/);
    await until(async () => client.leases.revoke((await client.kv.get(KEY))!.leaseId));
    await untilStatus("up");
    expect(isAlive(Number(pid))).toBe(true);
    instance.signalGroup("SIGKILL");
    await until(() => expect(isAlive(Number(pid))).toBe(false));
  });

  test("does not start the command if the address is taken", async () => {
    const { client, register } = await setUp();
    await client.services.register("web", { addr: ADDR });
    await using instance = register(ADDR, "--timeout", "3s", ...PROGRAM);
    expect([await instance.status, instance.output]).toEqual([1, ""]);
  });

  test("does not start a command that has a check if a key may not be written", async () => {
    const { client, run } = await setUp();
    for (const name of ["root", "web"]) {
      await client.users.add(name, "secret");
      await client.users.addRole(name);
      await client.users.grantRole(name, name);
    }
    await client.users.grantPermission("web", "readwrite", "web/");
    await client.users.enableAuth();
    const args = ["--user", "web:secret", "register", "web", ADDR, "--check-command", "false"];
    expect(await run(...args, "--traefik", "--", "echo", "started")).toEqual({
      status: 1,
      output: "",
      errors: expect.stringContaining("permission denied"),
    });
    expect(await run(...args, "--", "echo", "started")).toMatchObject({
      status: 0,
      output: "started\n",
    });
  });

  test("lists the instance only while its HTTP and command checks pass, and logs why not", async () => {
    const { register, untilStatus } = await setUp();
    let status = 503;
    const addr = await serve((request, response) =>
      response.writeHead(request.url === "/ok" ? status : 404).end(),
    );
    const file = await newFile();
    const checks = ["--check-tcp", "--check-http", "/ok", "--check-command", `test -e '${file}'`];
    await using instance = register(
      addr,
      ...checks,
      "--check-interval",
      "50ms",
      "--when-unhealthy",
      "mark",
    );
    const untilLogged = (text: string) => until(() => expect(instance.errors).toContain(text));
    await untilLogged(`web at ${addr} is unhealthy: GET http://${addr}/ok returned 503`);
    status = 200;
    await untilLogged("is unhealthy: the check command ended with exit code 1");
    await untilStatus("unhealthy", `web/${addr}`);
    await writeFile(file, "");
    await untilStatus("up", `web/${addr}`);
    status = 500;
    await untilStatus("unhealthy", `web/${addr}`);
  });

  test("fails a TCP check of a closed port, and kills a check command that hangs", async () => {
    const { client, register } = await setUp();
    const [port] = await freePorts(1);
    await using closed = register(`127.0.0.1:${port}`, "--check-tcp", "--check-timeout", "1m");
    const file = await newFile();
    const hang = `sleep 600 & echo $! > '${file}.new'; mv -n '${file}.new' '${file}'; wait`;
    await using hanging = register(ADDR, "--check-command", hang, "--check-timeout", "500ms");
    await until(() => expect(closed.errors).toContain("ECONNREFUSED"));
    await until(() => expect(hanging.errors).toContain("the health check took longer than 500 ms"));
    await until(async () => expect(isAlive(Number(await readFile(file, "utf8")))).toBe(false));
    expect(await client.kv.count("web/")).toBe(0);
    await hanging.printed(/web/);
    hanging.child.kill("SIGTERM");
    expect(await hanging.status).toBe(0);
  });

  test("refuses invalid arguments with exit code 2, before it starts the command", async () => {
    const { run } = await setUp();
    for (const [args, message] of [
      [[], "an address is missing"],
      [["a b"], "ADDRESS must be HOST:PORT"],
      [["8080"], "ADDRESS must be HOST:PORT"],
      [[ADDR, "--meta", "version"], "--meta must be NAME=VALUE"],
      [[ADDR, "--weight", "heavy"], "--weight must be a number"],
      [[ADDR, "--weight", "0.5", "--traefik"], "must be an integer"],
      [[ADDR, "--coredns", "a/b"], "the DNS zone"],
      [[ADDR, "--coredns-ttl", "5"], "--coredns-ttl requires --coredns"],
      [[ADDR, "--check-http", "health"], "--check-http must be a path"],
      [[ADDR, "--check-command", ""], "--check-command is empty"],
      [[ADDR, "--check-tcp", "--check-failures", "0"], "--check-failures must be a whole number"],
      [[ADDR, "--check-http", "/", "--check-cacert", "/no/such/file"], "PEM certificates"],
      [[ADDR, "--no-wait", "--coredns", "a/b"], "the DNS zone"],
    ] as const) {
      const result = await run("register", "web", ...args, "--", "echo", "started");
      expect(result).toEqual({ status: 2, output: "", errors: expect.stringContaining(message) });
    }
  });
});

describe.skipIf(missing !== "")(`the list commands${missing}`, { timeout: TEST_MS }, () => {
  test("services prints the instances among many keys, with control characters escaped", async () => {
    const { client, run, register } = await setUp();
    for (let page = 0; page < 11; page += 1) {
      const puts = Array.from({ length: 100 }, (_, at) => op.put(`web/-${page}-${at}`, "{}"));
      await client
        .txn()
        .then(...puts)
        .commit();
    }
    await client.services.register("web/v2", { addr: "http://b:1", zone: "\u001b[2J\n" });
    await using instance = register(
      ADDR,
      "--zone",
      "a",
      "--weight",
      "2",
      "--meta",
      "v=1=2",
      "--meta",
      "w=",
    );
    await instance.printed(/web/);
    expect((await run("services")).output.split("\n")).toEqual([
      "SERVICE  ADDRESS         STATUS  WEIGHT  ZONE             METADATA",
      'web      127.0.0.1:8080  up      2       a                {"v":"1=2","w":""}',
      "web/v2   http://b:1      up      1       \\u001b[2J\\u000a  -",
      "",
    ]);
    const lease = (await client.kv.get(KEY))!.leaseId.toString(16);
    const meta = { v: "1=2", w: "" };
    expect(JSON.parse((await run("services", "web", "--json")).output)).toEqual([
      { service: "web", addr: ADDR, status: "up", weight: 2, zone: "a", meta, key: KEY, lease },
    ]);
  });

  test("services shows why an instance is unhealthy, and drains and undrains another", async () => {
    const { client, run, untilStatus } = await setUp();
    await client.services.register("web", { addr: ADDR }, { publish: { traefik: true } });
    await client.services.register("web", { addr: "sick:1" }, { health: () => false });
    await until(async () => expect(await client.kv.count("conclave.health/")).toBe(1));
    for (const args of [[], ["web"]]) {
      expect((await run("services", "--all", ...args)).output.split("\n")).toEqual([
        expect.stringMatching(/METADATA +SINCE +REASON$/),
        expect.stringMatching(/^web +127.0.0.1:8080 +up +1 +- +- +- +-$/),
        expect.stringMatching(/^web +sick:1 +unhealthy .* \S+Z +the health check returned false$/),
        "",
      ]);
    }
    for (const [action, status, published] of [
      ["drain", "draining", 0],
      ["undrain", "up", 1],
    ] as const) {
      expect(await run("services", action, "web", ADDR)).toMatchObject({ status: 0 });
      await untilStatus(status);
      await until(async () => expect(await client.kv.count("traefik/")).toBe(published));
    }
    expect(await run("services", "drain", "web", "sick:1")).toMatchObject({
      status: 1,
      errors: expect.stringContaining("is removed while it is unhealthy"),
    });
    expect(await run("services", "web", "other")).toMatchObject({ status: 2 });
  });

  test("locks omits the SDK's own entries unless they are asked for, and an unknown pid", async () => {
    const { client, run } = await setUp();
    await client.election("conclave.shards/orders/planner").campaign();
    await client.election("billing", { value: '{"host":"h1"}' }).campaign();
    expect((await run("locks")).output).toMatch(/^NAME.*\nbilling +exclusive +h1 +- .*\n$/);
    expect((await run("locks", "conclave.shards/")).output).toContain("orders/planner");
  });

  test("locks prints holders and waiters, and no registrations", async () => {
    const { client, newClient, run } = await setUp();
    await client.services.register("job", { addr: ADDR });
    await client.locks.acquire("gpu", { permits: 2, of: 8 });
    const { key, fence } = await client.locks.acquire("job", { label: "nightly" });
    (await newClient()).locks.acquire("job").catch(() => {});
    await until(async () => expect((await client.locks.query("job")).pending).toHaveLength(1));
    expect((await run("locks")).output.split("\n")).toEqual([
      expect.stringMatching(/^NAME +MODE +HOLDER +REQUESTED +FENCE +WAITERS$/),
      expect.stringMatching(/^gpu +2 of 8 .* 0$/),
      expect.stringMatching(
        `^job +exclusive +nightly@.* \\(pid ${process.pid}\\) +\\S+Z +${fence.revision} +1$`,
      ),
      "",
    ]);
    expect(JSON.parse((await run("locks", "j", "--json")).output)).toMatchObject([
      { name: "job", holders: [{ key, fence: fence.revision }], waiters: [{ mode: "exclusive" }] },
    ]);
  });
});
