import { cpuMicrosOf } from "../process-cost.ts";

/** The server processes under load. */
export interface Servers {
  readonly endpoints: readonly string[];
  readonly members: readonly { readonly pid: number; residentBytes(): number }[];
}

/** The total CPU time of all members, in µs. */
export function serverCpuMicros({ members }: Servers): number {
  return members.map(({ pid }) => cpuMicrosOf(pid)).reduce((sum, micros) => sum + micros, 0);
}

/** Resident memory of the largest member, MiB. */
export function residentMiB({ members }: Servers): number {
  return Math.max(...members.map((member) => member.residentBytes())) / 2 ** 20;
}
