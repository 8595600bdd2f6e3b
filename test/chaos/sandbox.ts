import { spawnSync } from "node:child_process";
import { findFaketime } from "./clock-shift.ts";

/**
 * Each run gets its own network, process and mount namespaces, so everything that it creates ends with it, even if it is killed.
 * Other users become root inside, if the kernel allows it.
 */
const ISOLATION = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const AS_ROOT = ["--user", "--map-root-user"];
const TOOLS = ["ip", "nft", "tc", "nsenter"];

export interface Sandbox {
  /** The prefix that runs a command in a new sandbox. */
  readonly command: readonly string[];
  /** Describes the missing prerequisite; null if there is none. */
  readonly missing: string | null;
}

let known: Sandbox | undefined;

export function sandbox(): Sandbox {
  known ??= detectSandbox();
  return known;
}

function detectSandbox(): Sandbox {
  const isRoot = process.getuid?.() === 0;
  const command = ["unshare", ...(isRoot ? [] : AS_ROOT), ...ISOLATION];
  const absent = TOOLS.filter((tool) => !succeeds(["which", tool]));
  if (absent.length > 0) return { command, missing: `${absent.join(", ")}: not installed` };
  // The first steps of a run, which some containers forbid.
  const probe = "ip link add probe type bridge && nft add table inet probe";
  if (!succeeds([...command, "sh", "-c", probe])) {
    return { command, missing: "network namespaces: not allowed here" };
  }
  return { command, missing: null };
}

/** Without libfaketime, the runs contain no clock steps. */
export const hasFaketime = (): boolean => findFaketime() !== null;

function succeeds([file = "", ...args]: readonly string[]): boolean {
  return spawnSync(file, args, { stdio: "ignore", timeout: 20_000 }).status === 0;
}
