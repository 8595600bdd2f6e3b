import { readFileSync } from "node:fs";

/** The kernel's unit of `utime` and `stime` is 1/100 s wherever Node runs on Linux. */
const MICROS_PER_TICK = 10_000;

/** The user and system CPU time of all threads of a process, in µs. */
export function cpuMicrosOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) * MICROS_PER_TICK;
}

/** The resident memory of a process, without mapped files. */
export function anonymousBytesOf(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/^RssAnon:\s+(\d+) kB$/m.exec(status)?.[1]) * 1024;
}
