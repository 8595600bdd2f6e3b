import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { quoted } from "../started-process.ts";
import { arm64Node, qemuArm64 } from "../tools.ts";
import type { Launcher } from "./platform.ts";

/**
 * Node's arm64 build under qemu, which is ten or more times slower and does not imitate Arm's
 * memory ordering. Other programs, such as the shell, are those of the host.
 */
export const arm64: Launcher = {
  name: "Linux arm64 under qemu",
  tools: [qemuArm64, arm64Node],
  async prepare(directory) {
    const bin = join(directory, "bin");
    const node = join(bin, "node");
    const libraries = resolve(arm64Node.path, "../../..");
    const command = quoted([qemuArm64.path, "-L", libraries, arm64Node.path]);
    await mkdir(bin);
    await writeFile(node, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
    // The kernel cannot execute the binary itself, so child processes need the script too.
    const preload = join(directory, "preload.cjs");
    await writeFile(preload, `process.execPath = ${JSON.stringify(node)};\n`);
    return {
      drive: directory,
      node: [node],
      env: {
        PATH: `${bin}:${process.env.PATH}`,
        NODE_OPTIONS: [preload, join(import.meta.dirname, "older-node.cjs")]
          .map((file) => `--require ${JSON.stringify(file)}`)
          .join(" "),
      },
    };
  },
};
