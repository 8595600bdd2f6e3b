import { readdirSync, readFileSync } from "node:fs";
import { microsOf } from "../process-cost.ts";

/** CPU time of a set of threads, in µs. */
export interface CpuTime {
  readonly user: number;
  readonly kernel: number;
}

/** The kernel's cumulative counters for a process. */
export interface ProcessCounters {
  readonly main: CpuTime;
  /** All other threads: disk I/O, LevelDB, garbage collection and compilation. */
  readonly others: CpuTime;
  /** System calls of the read(2) and write(2) families, on any kind of descriptor. */
  readonly readsAndWrites: number;
}

export function processCounters(pid: number): ProcessCounters {
  const times = readdirSync(`/proc/${pid}/task`).flatMap((thread) => {
    try {
      return [{ thread, ...microsOf(`/proc/${pid}/task/${thread}/stat`) }];
    } catch {
      return []; // the thread has exited
    }
  });
  const io = readFileSync(`/proc/${pid}/io`, "utf8");
  return {
    main: sumOf(times.filter(({ thread }) => Number(thread) === pid)),
    others: sumOf(times.filter(({ thread }) => Number(thread) !== pid)),
    readsAndWrites: ["syscr", "syscw"]
      .map((name) => Number(new RegExp(`^${name}: (\\d+)$`, "m").exec(io)?.[1]))
      .reduce((sum, count) => sum + count),
  };
}

export function countersSince(before: ProcessCounters, after: ProcessCounters): ProcessCounters {
  return {
    main: difference(after.main, before.main),
    others: difference(after.others, before.others),
    readsAndWrites: after.readsAndWrites - before.readsAndWrites,
  };
}

function sumOf(times: readonly CpuTime[]): CpuTime {
  return times.reduce<CpuTime>(
    (sum, { user, kernel }) => ({ user: sum.user + user, kernel: sum.kernel + kernel }),
    { user: 0, kernel: 0 },
  );
}

/** Clamped to zero, because threads that have exited are no longer counted. */
function difference(after: CpuTime, before: CpuTime): CpuTime {
  return {
    user: Math.max(0, after.user - before.user),
    kernel: Math.max(0, after.kernel - before.kernel),
  };
}
