import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from "node:fs";
import { join } from "node:path";

const CONTROLLER = "/sys/fs/cgroup/cpu";
/** The default period of the kernel, Docker and Kubernetes. */
const PERIOD_MICROS = 100_000;

/** Limits the CPU time of each process separately, as a container does. */
export interface CpuLimit extends Disposable {
  /** Precedes a command, which keeps the process ID. */
  readonly prefix: readonly string[];
}

/** Limits need root and the CPU controller of cgroup v1. */
export const canLimitCpu: boolean =
  process.getuid?.() === 0 && existsSync(join(CONTROLLER, "cpu.cfs_quota_us"));

/** Dispose of it after its processes have ended. Requires: {@link canLimitCpu}. */
export function cpuLimit(millicores: number): CpuLimit {
  const own = /[:,]cpu(?:,\w+)*:(.*)/.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1] ?? "/";
  const parent = join(CONTROLLER, own, `conclave-limit-${process.pid}`);
  mkdirSync(parent);
  const script = `group=$0/$$; mkdir "$group"
    echo ${(millicores * PERIOD_MICROS) / 1000} > "$group/cpu.cfs_quota_us"
    echo $$ > "$group/cgroup.procs"
    exec "$@"`;
  return {
    prefix: ["sh", "-ec", script, parent],
    [Symbol.dispose]() {
      const groups = readdirSync(parent).filter((name) => /^\d+$/.test(name));
      for (const name of groups) rmdirSync(join(parent, name));
      rmdirSync(parent);
    },
  };
}
