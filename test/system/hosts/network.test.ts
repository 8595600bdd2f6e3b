// @module-tag tooling
// @module-tag needs/processes

import { existsSync, readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { Network, separateHosts } from "../../support/hosts/network.ts";
import { RunningCommand } from "../../support/run-command.ts";
import { missingOf, python } from "../../support/tools.ts";

/** Answers each message with the host's name. */
const SERVER = `require("node:net")
  .createServer((socket) => socket.on("data", () => socket.write(process.argv[1])).on("error", () => {}))
  .listen(7, () => console.log("listening"));`;

/** For each line `CONNECTION NAME TIMEOUT`, sends a message and prints the answer with its round trip. Connections are opened once. */
const CLIENT = `const open = {};
require("node:readline").createInterface(process.stdin).on("line", async (line) => {
  const [id, name, timeoutMs] = line.split(" ");
  const socket = (open[id] ??= require("node:net").connect(7, name)), startMs = performance.now();
  socket.write("?");
  const answer = await require("node:events").once(socket, "data", { signal: AbortSignal.timeout(+timeoutMs) })
    .catch(({ code }) => (socket.destroy(), code === "ABORT_ERR" ? "silence" : code));
  console.log(answer + " " + (performance.now() - startMs));
});`;

const SILENCE_MS = 300;
const missing = missingOf([separateHosts]);

describe.skipIf(missing !== "")(`separate hosts${missing}`, { timeout: 60_000 }, () => {
  let network: Network;
  let client: RunningCommand;
  let count = 0;

  async function exchange(connection: string, name: string, timeoutMs = 20_000) {
    const { length } = client.stdout;
    client.write(`${connection} ${name} ${timeoutMs}\n`);
    const output = await client.waitForOutput((all) => all.includes("\n", length), 30_000);
    const [answer, ms] = output.slice(length).split(" ");
    return { answer, ms: Number(ms) };
  }
  const ask = async (name: string, connection = `${count++}`) =>
    (await exchange(connection, name)).answer;
  const isSilent = async (name: string, connection = `${count++}`) =>
    (await exchange(connection, name, SILENCE_MS)).answer === "silence";
  const output = async (host: string, ...command: string[]) =>
    (await network.spawn(host, command).result()).stdout;

  beforeAll(async () => {
    network = await Network.create("a", "b", "app");
    client = network.spawn("app", [process.execPath, "-e", CLIENT]);
    const servers = ["a", "b"].map((host) =>
      network.spawn(host, [process.execPath, "-e", SERVER, host]),
    );
    await Promise.all(servers.map((server) => server.waitForOutput(/listening/, 30_000)));
  }, 60_000);
  afterEach(() => network.heal());
  afterAll(() => network[Symbol.asyncDispose]());

  test("a host has no route out of its network, and the machine is unchanged", async () => {
    expect(await output("a", "ip", "route")).toMatch(/^10\.99\.0\.0\/16 via [^\n]*\n$/);
    expect(JSON.stringify(networkInterfaces())).not.toContain(network.addressOf("a"));
    expect(await output("a", "cat", "/etc/resolv.conf")).not.toBe(
      readFileSync("/etc/resolv.conf", "utf8"),
    );
  });

  test("a partition drops packets silently until it is healed", async () => {
    await network.partition(["app"], ["a"]);
    expect([await isSilent("a"), await ask("b")]).toEqual([true, "b"]);
    await network.heal();
    expect(await ask("a")).toBe("a");
  });

  test("forgotten connections go silent, and new ones work", async () => {
    expect([await ask("a", "first"), await ask("b", "other")]).toEqual(["a", "b"]);
    await network.forgetConnections({ host: "a" });
    expect([await isSilent("a", "first"), await ask("b", "other")]).toEqual([true, "b"]);
    expect(await ask("a", "second")).toBe("a");
    await network.forgetConnections();
    expect([await isSilent("a", "second"), await ask("a")]).toEqual([true, "a"]);
  });

  test("a virtual address spreads new connections, and open ones stay", async () => {
    await network.balance("service", ["a", "b"]);
    expect([await ask("service", "kept"), await ask("service")]).toEqual(["a", "b"]);
    await network.balance("service", ["b"]);
    expect([await ask("service", "kept"), await ask("service")]).toEqual(["a", "b"]);
  });

  test.skipIf(!python.present)(
    `a delay applies to each direction${missingOf([python])}`,
    async () => {
      await network.balance("far", ["a"]);
      await ask("far", "delayed");
      await network.impose({ kind: "delay", delayMs: 100 });
      const { answer, ms } = await exchange("delayed", "far");
      expect([answer, await ask("far")]).toEqual(["a", "a"]);
      expect(ms).toBeGreaterThanOrEqual(200);
    },
  );

  test("names follow a host to its new address, and the old address is silent", async () => {
    const old = network.addressOf("a");
    network.publish("both", ["a", "b"]);
    const moved = await network.move("a");
    expect([await isSilent(old), await ask("a")]).toEqual([true, "a"]);
    const listed = await output("app", "getent", "hosts", "both");
    expect(listed.match(/^\S+/gm)?.sort()).toEqual([moved, network.addressOf("b")].sort());
  });

  test("a killed test leaves no process and no file behind", async () => {
    const program = join(import.meta.dirname, "abandoning-program.ts");
    await using owner = new RunningCommand(process.execPath, [program]);
    const [pid, directory = ""] = (await owner.waitForOutput(/\n/, 30_000)).trim().split(" ");
    const isAlive = () => existsSync(`/proc/${pid}/ns/net`);
    expect([isAlive(), existsSync(directory)]).toEqual([true, true]);
    owner.kill("SIGKILL");
    await expect
      .poll(() => [isAlive(), existsSync(directory)], { timeout: 20_000 })
      .toEqual([false, false]);
  });
});
