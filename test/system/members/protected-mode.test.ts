// @module-tag auth
// @module-tag needs/processes
// @module-tag ci

import { lstatSync } from "node:fs";
import { cp, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { Network, separateHosts } from "../../support/hosts/network.ts";
import type { CommandResult, RunningCommand } from "../../support/run-command.ts";
import { conclaveServer, curl, missingOf } from "../../support/tools.ts";

const missing = missingOf([conclaveServer, curl, separateHosts]);
const REMEDY = "ETCD_TRUST_NETWORK=true";
const CONCLAVE = [process.execPath, conclaveServer.path];

/** The hosts `member` and `other`, and commands on them. */
async function twoHosts(scheme = "http") {
  const network = await Network.create("member", "other");
  onTestFinished(() => network[Symbol.asyncDispose]());
  const url = `${scheme}://${network.addressOf("member")}:2379`;
  const launch = (program: readonly string[], ...flags: readonly string[]): RunningCommand =>
    network.spawn("member", [
      ...program,
      `--data-dir=${join(network.directory, "data")}`,
      `--listen-client-urls=${scheme}://0.0.0.0:2379`,
      `--advertise-client-urls=${url}`,
      "--log-outputs=stdout",
      ...flags,
    ]);
  const serve = async (...flags: readonly string[]): Promise<RunningCommand> => {
    const member = launch([...CONCLAVE, "serve"], ...flags);
    await member.waitForOutput(/ready to serve clients/);
    return member;
  };
  const start = (...args: readonly string[]): RunningCommand =>
    network.spawn("other", [...CONCLAVE, `--endpoints=${url}`, ...args]);
  const remote = (...args: readonly string[]): Promise<CommandResult> => start(...args).result();
  const local = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await network.spawn("member", [...CONCLAVE, ...args]).result();
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const statusOf = async (path: string, ...flags: readonly string[]): Promise<string> => {
    const command = [curl.path, "-so/dev/null", "-w%{http_code}", ...flags, url + path];
    return (await network.spawn("other", command).result()).stdout;
  };
  return { network, url, launch, serve, start, remote, local, statusOf };
}

/** Adds a voter to the member with default peer settings. */
async function addSecond(
  network: Network,
  local: (...args: string[]) => Promise<string>,
): Promise<void> {
  const peerUrl = "http://127.0.0.1:2480";
  await local("member", "add", "m2", `--peer-urls=${peerUrl}`);
  const second = network.spawn("member", [
    ...[...CONCLAVE, "serve", "--name=m2", "--log-outputs=stdout"],
    `--data-dir=${join(network.directory, "m2")}`,
    ...["--listen-client-urls=http://127.0.0.1:2479", `--listen-peer-urls=${peerUrl}`],
    `--initial-cluster=default=http://127.0.0.1:2380,m2=${peerUrl}`,
    "--initial-cluster-state=existing",
  ]);
  await second.waitForOutput(/ready to serve clients/);
  await expect.poll(() => local("member", "list")).not.toMatch(/learner|true/);
}

describe.skipIf(missing !== "")(`a member on a network address${missing}`, () => {
  test("refuses other machines on every interface but health checks, and logs it", async () => {
    const { serve, remote, local, statusOf } = await twoHosts();
    const member = await serve();
    await local("put", "key", "secret");
    for (const args of [
      ["get", "key"],
      ["del", "key"],
      ["watch", "key"],
      ["locks"],
      ["user", "add", "root"],
    ]) {
      const { code, stderr } = await remote(...args);
      expect([args, code, stderr]).toEqual([args, 1, expect.stringContaining(REMEDY)]);
      expect(stderr, "no other advice follows").toMatch(/delete all keys\n$/);
    }
    expect(await statusOf("/v3/kv/range", "-d", '{"key":"a2V5"}')).toBe("403");
    const closed = [
      "/v3/text/keys/key",
      "/discovery/prometheus?service=api",
      "/ui/api/live?view=keys",
    ];
    for (const path of closed) expect([path, await statusOf(path)]).toEqual([path, "403"]);
    for (const path of ["/health", "/livez", "/readyz"]) expect(await statusOf(path)).toBe("200");
    await member.waitForOutput(/refused a call from another machine/);
    expect(await local("get", "key")).toContain("secret");
  });

  test("serves other machines while it has users, and ends their watches with auth disable", async () => {
    const { serve, start, remote, local } = await twoHosts();
    await serve();
    const [, password] =
      /password:? +"?(\S+?)"?,?$/im.exec(await local("user", "add", "root")) ?? [];
    await local("auth", "enable");
    const root = `--user=root:${password}`;
    const watch = start(root, "watch", "key");
    const isWatching = async (): Promise<boolean> => {
      expect(await remote(root, "put", "key", "before")).toMatchObject({ code: 0 });
      return watch.stdout.includes("before");
    };
    await expect.poll(isWatching).toBe(true);

    await local(root, "auth", "disable");
    await local("put", "key", "after");
    const { stdout, stderr } = await watch.result();
    expect(stderr).toContain(REMEDY);
    expect(stdout).not.toContain("after");
    expect((await remote("get", "key")).stderr).toContain(REMEDY);
  });

  test("gives a remedy that works if it listens only on its own address", async () => {
    const { network, url, serve, remote, local } = await twoHosts();
    const first = await serve(`--listen-client-urls=${url}`);
    const addRoot = ["user", "add", "root"];
    const own = network.spawn("member", [...CONCLAVE, ...addRoot, `--endpoints=${url}`]);
    const { stderr } = await own.result();
    expect(stderr).not.toContain('the role "root"');
    const [, loopback] = /add (\S+) to --listen-client-urls/.exec(stderr) ?? [];
    await first[Symbol.asyncDispose]();

    await serve(`--listen-client-urls=${url},${loopback}`);
    const added = await local(...addRoot, `--endpoints=${loopback}`);
    await local("auth", "enable", `--endpoints=${loopback}`);
    const [, password] = /password:? +"?(\S+?)"?,?$/im.exec(added) ?? [];
    expect(await remote(`--user=root:${password}`, "put", "a", "1")).toMatchObject({ code: 0 });
  });

  test("gives a remedy that works with a certificate that is not for loopback", async () => {
    const { serve, remote, local } = await twoHosts("https");
    await serve("--auto-tls");
    const { stderr } = await remote("--insecure-skip-tls-verify", "get", "key");
    const [, flags = ""] = /"conclave auth enable" with (.*?) on the member's/.exec(stderr) ?? [];
    await local("user", "add", "root", ...flags.split(" "));
    await local("auth", "enable", ...flags.split(" "));
    expect(stderr).toMatch(/or serve https .* require client certificates/);
  });

  test("serves clients with certificates, and requires them with --auto-tls too", async () => {
    const { network, serve, remote, local, statusOf } = await twoHosts("https");
    const file = (name: string): string => join(network.directory, "tls", name);
    await local("certs", file(""), "app");
    await serve("--auto-tls", `--trusted-ca-file=${file("ca.crt")}`);
    const put = ["--insecure-skip-tls-verify", "put", "key", "value"];
    const certificate = [`--cert=${file("app.crt")}`, `--key=${file("app.key")}`];
    expect(await remote(...certificate, ...put)).toMatchObject({ code: 0 });
    expect(await remote(...put)).toMatchObject({ code: 1 });
    const proxy = ["-k", "--cert", file("app.crt"), "--key", file("app.key")];
    expect(await statusOf("/v3/text/keys/key", ...proxy, "-HX-Real-IP:192.0.2.1")).toBe("200");
  });

  test("opens its peer port and serves everyone only with --trust-network", async () => {
    const { launch, serve, remote } = await twoHosts();
    const peer = "--listen-peer-urls=http://0.0.0.0:2380";
    const { code, stdout, stderr } = await launch([...CONCLAVE, "serve"], peer).result();
    expect([code, stdout + stderr]).toEqual([2, expect.stringContaining(REMEDY)]);
    await serve(peer, "--trust-network");
    expect(await remote("put", "key", "value")).toMatchObject({ code: 0 });
  });

  test("refuses peers on its default port until a member is added, but describes its cluster", async () => {
    const { network, serve, local } = await twoHosts();
    const first = await serve();
    const asClient = [...CONCLAVE, "get", "key", "--endpoints=127.0.0.1:2380"];
    expect((await network.spawn("member", asClient).result()).stderr).toContain(
      "clients connect to",
    );
    const statusOf = async (path: string): Promise<string | undefined> => {
      const empty = join(network.directory, "empty");
      await writeFile(empty, new Uint8Array(5));
      const grpc = ["--http2-prior-knowledge", "-Hcontent-type:application/grpc", "-Hte:trailers"];
      const request = [
        curl.path,
        "-sD-",
        "-o/dev/null",
        ...grpc,
        "--data-binary",
        `@${empty}`,
        `http://127.0.0.1:2380${path}`,
      ];
      const { stdout } = await network.spawn("member", request).result();
      return /grpc-status: (\d+)/.exec(stdout)?.[1];
    };
    expect(await statusOf("/conclave.Peer/DescribeCluster")).toBe("0");
    expect(await statusOf("/conclave.Peer/ReplaceMember")).toBe("14");
    await first.waitForOutput(/refused a call to the peer port.*member add/);

    await addSecond(network, local);
    await first[Symbol.asyncDispose]();
    await serve();
    await local("put", "key", "value");
  });

  test.each([
    ["a copy of an earlier start", "is an old copy: it reports start number"],
    ["a copy of its latest start", "is an old copy: it lists no other member"],
  ])("stops if it returns to its peers with default settings and %s", async (data, reason) => {
    const { network, launch, serve, local } = await twoHosts();
    const [directory, copy] = [join(network.directory, "data"), join(network.directory, "copy")];
    let first = await serve();
    await cp(directory, copy, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
    if (data.includes("earlier")) {
      await first[Symbol.asyncDispose]();
      first = await serve();
    }
    await addSecond(network, local);
    await first[Symbol.asyncDispose]();
    await rm(directory, { recursive: true });
    await rename(copy, directory);
    const { stdout, stderr } = await launch([...CONCLAVE, "serve"]).result();
    expect(stdout + stderr).toContain(`its data directory ${reason}`);
  });

  test("is open and starts at revision 1 if it is invoked as etcd", async () => {
    const { network, url, launch } = await twoHosts();
    const etcd = join(network.directory, "etcd");
    await symlink(conclaveServer.path, etcd);
    const member = launch([etcd], "--listen-peer-urls=http://0.0.0.0:2380");
    await member.waitForOutput(/ready to serve clients/);
    const put = [curl.path, "-sXPUT", "-dvalue", `${url}/v3/text/keys/key`];
    expect((await network.spawn("other", put).result()).stdout.trim()).toBe("2");
  });
});
