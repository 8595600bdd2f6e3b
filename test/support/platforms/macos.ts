import { fileURLToPath } from "node:url";
import { mountNamespaces } from "../tools.ts";
import type { Launcher } from "./platform.ts";

const script = fileURLToPath(new URL("macos.sh", import.meta.url));

function imitation(name: string, platform: NodeJS.Platform): Launcher {
  return {
    name,
    tools: [mountNamespaces],
    prepare: async (directory) => ({
      drive: directory,
      node: [script, process.execPath],
      env: { IMITATED_PLATFORM: platform },
    }),
  };
}

/** An imitation of macOS on Linux's kernel. `macos.sh` lists what it imitates. */
export const macos: Launcher = imitation("an imitation of macOS", "darwin");

/** The same, except that `process.platform` stays `linux`, so that native build tools run. */
export const macosForBuilds: Launcher = imitation("an imitation of macOS for builds", "linux");
