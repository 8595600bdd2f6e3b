// @module-tag packaging
// @module-tag needs/processes
// @module-tag ci

import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempDisposableSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startConsole } from "../../support/open-console.ts";
import { runCommand } from "../../support/run-command.ts";

const PACKAGES = join(import.meta.dirname, "../../../packages");
const CLI = join(PACKAGES, "server/dist/cli.js");
const RARE_MODULES = ["crypto", "dns", "http", "tls", "v8", "internal/deps/undici/undici"];

const PROBE = `
  const sources = [];
  process.getBuiltinModule("node:module").registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      if (url.startsWith("file:")) sources.push(String(loaded.source));
      return loaded;
    },
  });
  process.on("exit", () => process.getBuiltinModule("node:fs").writeSync(2, JSON.stringify({
    fileCount: sources.length,
    hasRaft: sources.some((text) => text.includes("two leaders in one term")),
    isAscii: sources.every((text) => Buffer.byteLength(text) === text.length || text.length < 1e5),
    builtins: process.moduleLoadList.map((name) => name.replace("NativeModule ", "")),
  })));`;

async function loadedBy(...args: string[]) {
  const probe = `--import=data:text/javascript,${encodeURIComponent(PROBE)}`;
  const { stderr } = await runCommand(process.execPath, [probe, ...args]);
  const { builtins, ...loaded } = JSON.parse(stderr);
  return { ...loaded, rare: RARE_MODULES.filter((name) => builtins.includes(name)) };
}

test("importing the SDK loads none of Node's modules that a program may not need", async () => {
  const loaded = await loadedBy(join(PACKAGES, "client/dist/index.js"));
  expect(loaded).toMatchObject({ rare: [], isAscii: true });
});

test("conclave get loads a few files, without Raft or TLS", async () => {
  const { server } = await startConsole();
  const loaded = await loadedBy(CLI, `--endpoints=${server.clientUrls[0]}`, "get", "nothing");
  expect(loaded).toMatchObject({ rare: [], hasRaft: false, isAscii: true });
  expect(loaded.fileCount).toBeLessThanOrEqual(6);
});

test("conclave version does not load Raft", async () => {
  expect(await loadedBy(CLI, "version")).toMatchObject({ hasRaft: false });
});

test.skipIf(process.platform === "win32")(
  "a command caches its code only where no other user can write, and survives a damaged cache",
  async () => {
    const { server } = await startConsole();
    using home = mkdtempDisposableSync(join(tmpdir(), "conclave-home-"));
    const args = [CLI, "put", "greeting", "hello", `--endpoints=${server.clientUrls[0]}`];
    const env = { HOME: home.path, XDG_CACHE_HOME: "", NODE_COMPILE_CACHE: undefined };
    const put = async () => (await runCommand(process.execPath, args, { env })).stdout;
    const cached = () => globSync(join(home.path, ".cache/conclave/*/*"));

    chmodSync(home.path, 0o777);
    expect([await put(), cached()]).toEqual(["OK\n", []]);
    chmodSync(home.path, 0o755);
    expect([await put(), cached().length]).toEqual(["OK\n", 1]);
    writeFileSync(cached()[0]!, "damaged");
    expect(await put()).toBe("OK\n");

    for (const name of [".cache", ".cache/conclave"]) {
      const directory = join(home.path, name);
      // Whatever the umask is, others cannot reach the directories that Node creates below.
      expect(statSync(directory).mode & 0o777).toBe(0o700);
      for (const file of cached()) rmSync(file);
      chmodSync(directory, 0o777);
      expect([await put(), cached()]).toEqual(["OK\n", []]);
      chmodSync(directory, 0o700);
    }
  },
);

test.skipIf(process.platform === "win32")(
  "a command empties a cache with more than 16 copies, and leaves other files alone",
  async () => {
    const { server } = await startConsole();
    using home = mkdtempDisposableSync(join(tmpdir(), "conclave-home-"));
    const args = [CLI, "put", "greeting", "hello", `--endpoints=${server.clientUrls[0]}`];
    const env = { XDG_CACHE_HOME: home.path, NODE_COMPILE_CACHE: undefined };
    const copiesAfterPut = async () => {
      await runCommand(process.execPath, args, { env });
      return globSync(join(home.path, "conclave/v2*/*")).length;
    };
    const older = join(home.path, "conclave/v26.0.0-x64-0123abcd-0");
    mkdirSync(older, { recursive: true, mode: 0o700 });
    for (let copy = 0; copy < 16; copy++) writeFileSync(join(older, `${copy}`), "");
    const other = join(home.path, "conclave/values.yaml");
    writeFileSync(other, "");

    expect([await copiesAfterPut(), await copiesAfterPut()]).toEqual([17, 1]);
    expect(existsSync(other)).toBe(true);
  },
);

test("a command caches nothing with NODE_DISABLE_COMPILE_CACHE", async () => {
  const { server } = await startConsole();
  using home = mkdtempDisposableSync(join(tmpdir(), "conclave-home-"));
  const args = [CLI, "put", "greeting", "hello", `--endpoints=${server.clientUrls[0]}`];
  const env = { HOME: home.path, XDG_CACHE_HOME: "", NODE_DISABLE_COMPILE_CACHE: "1" };
  const { stdout } = await runCommand(process.execPath, args, { env });
  expect([stdout, globSync(join(home.path, ".cache/conclave/*/*"))]).toEqual(["OK\n", []]);
});
