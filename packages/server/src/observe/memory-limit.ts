import { readFileSync } from "node:fs";
import { totalmem } from "node:os";

const CGROUPS = "/sys/fs/cgroup";

/** The lowest limit of this process's control group and its parents, or the machine's memory. */
export function memoryLimitBytes(): number {
  return Math.min(totalmem(), enforcedLimitBytes(memoryKnownToNodeBytes(), readOrEmpty));
}

/**
 * Node takes the soft limit of cgroup v1 for a limit, but it is a reservation, which the kernel
 * does not enforce.
 * @param read returns "" for a file that does not exist
 */
export function enforcedLimitBytes(
  knownToNodeBytes: number,
  read: (path: string) => string,
): number {
  const isReservation = v1GroupsIn(read("/proc/self/cgroup")).some(
    (group) =>
      Number(read(`${CGROUPS}/memory${group}/memory.soft_limit_in_bytes`)) === knownToNodeBytes,
  );
  return Math.min(isReservation ? Infinity : knownToNodeBytes, inheritedLimitBytes(read));
}

/** The memory for which Node has sized V8's heap. */
export function memoryKnownToNodeBytes(): number {
  // Without a limit, Node reports 0 or nearly 2^64.
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

/**
 * The lowest limit on the way to the root group, of which Node reads only the first. A container
 * may have its own group mounted as the root, so the missing paths below it are skipped.
 * @param read returns "" for a file that does not exist
 * @returns Infinity if there is none
 */
export function inheritedLimitBytes(read: (path: string) => string): number {
  const groups = read("/proc/self/cgroup");
  const v1 = v1GroupsIn(groups);
  const v2 = lineageOf(/^0::(.*)$/m.exec(groups)?.[1]);
  // Version 1 also reports the limits of parents that a container cannot see.
  const inStatistics = (group: string): string =>
    /^hierarchical_memory_limit (\d+)$/m.exec(read(`${CGROUPS}/memory${group}/memory.stat`))?.[1] ??
    "";
  const limits = [
    ...v1.map(inStatistics),
    ...v1.map((group) => read(`${CGROUPS}/memory${group}/memory.limit_in_bytes`)),
    ...v2.map((group) => read(`${CGROUPS}${group}/memory.max`)),
    ...v2.map((group) => read(`${CGROUPS}${group}/memory.high`)),
  ];
  return Math.min(...limits.map((text) => Number(text) || Number.POSITIVE_INFINITY));
}

function v1GroupsIn(groups: string): string[] {
  return lineageOf(/^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m.exec(groups)?.[1]);
}

/** For "/a/b": "", "/a" and "/a/b". */
function lineageOf(group: string | undefined): string[] {
  const names = group?.split("/") ?? [];
  return names.map((_, at) => names.slice(0, at + 1).join("/"));
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
