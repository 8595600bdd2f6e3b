import { spawn } from "node:child_process";
import { once } from "node:events";
import { dirname, join } from "node:path";
import { windowsNode, wine } from "../tools.ts";
import type { Launcher } from "./platform.ts";

/**
 * Node's Windows build under Wine, in a new prefix. It proves nothing about NTFS, virus scanners,
 * consoles or the TCP stack of Windows. Wine 8 also has these defects:
 *
 * - `symlink` succeeds, but creates nothing.
 * - `taskkill` ignores `/T`.
 * - The `.cmd` files that npm writes for executables do nothing.
 * - `fetch` cannot connect.
 */
export const windows: Launcher = {
  name: "Windows x64 under Wine",
  tools: [wine, windowsNode],
  async prepare(directory) {
    const prefix = join(directory, "wine");
    const env = {
      WINEPREFIX: prefix,
      WINEDEBUG: "-all",
      WINEDLLOVERRIDES: "mscoree,mshtml=", // otherwise Wine offers to download .NET and a browser
      NODE_OPTIONS: `--require ${JSON.stringify(`Z:${join(import.meta.dirname, "older-node.cjs")}`)}`,
      WINEPATH: `Z:${dirname(windowsNode.path).replaceAll("/", "\\")}`,
    };
    const run = (file: string, ...args: string[]) =>
      once(spawn(file, args, { env: { ...process.env, ...env }, stdio: "ignore" }), "exit");
    // Node refuses to start on the version that a new prefix reports.
    const [code] = await run(wine.path, "winecfg", "-v", "win10");
    if (code !== 0) throw new Error(`winecfg exited with ${code}`);
    return {
      // On drive Z, a program would find Linux's /proc.
      drive: join(prefix, "drive_c"),
      node: [wine.path, windowsNode.path],
      env,
      async stop() {
        await run("wineserver", "--kill"); // the server of this prefix, and its processes
        await run("wineserver", "--wait");
      },
    };
  },
};
