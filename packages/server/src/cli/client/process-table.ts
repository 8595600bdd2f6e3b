/** The processes of a Unix system, from Linux's /proc or else from `ps`. */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";

export interface ProcessStatus {
  readonly pid: number;
  /** The pid and the start time: unlike a pid, this is never reused. */
  readonly uniqueId: string;
  /** Only for comparisons with other processes. */
  readonly startTime: number;
  readonly parent: number;
  readonly isZombie: boolean;
  readonly group: number;
  /** The session's id. The `ps` of macOS omits it, so the terminal or group is used instead. */
  readonly session: string;
  readonly isSessionLeader: boolean;
  /** Whether its environment contains `NAME=value`. False if that cannot be read. */
  hasVariable(assignment: string): boolean;
}

export const hasProcFiles = (): boolean => existsSync("/proc/self/stat");

/** Null if the processes cannot be listed. */
export function listProcesses(): readonly ProcessStatus[] | null {
  if (!hasProcFiles()) return listWithPs();
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => statusOf(name) ?? []);
}

/** Null if the processes cannot be listed. */
export function ownStatus(): ProcessStatus | null {
  return statusOf("self") ?? listWithPs()?.find(({ pid }) => pid === process.pid) ?? null;
}

/** Counted from the field after the name. */
const THREADS_FIELD = 17;
const START_TIME_FIELD = 19;

/** See proc_pid_stat(5). The name in parentheses may contain any character. */
function statusOf(name: string): ProcessStatus | null {
  const text = procFile(name, "stat");
  if (text === "") return null;
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const [state, parent, group, session = ""] = fields;
  const pid = Number.parseInt(text, 10);
  return {
    pid,
    uniqueId: `${pid}@${fields[START_TIME_FIELD]}`,
    startTime: Number(fields[START_TIME_FIELD]),
    parent: Number(parent),
    // The state is that of the main thread, which may exit before the others.
    isZombie: state === "Z" && Number(fields[THREADS_FIELD]) <= 1,
    group: Number(group),
    session,
    isSessionLeader: Number(session) === pid,
    hasVariable: (assignment) => procFile(pid, "environ").split("\0").includes(assignment),
  };
}

/** Empty if the process has exited or belongs to another user. */
function procFile(pid: number | string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}

const PS_COLUMNS = ["pid", "ppid", "pgid", "stat", "tty", "lstart", "command"];
/** The start time has five words, as in `Mon Jan  5 10:00:00 2026`. */
const PS_LINE = /^ *(\d+) +(\d+) +(\d+) +(\S+) +(\S+) +((?:\S+ +){5})(.*)$/gm;
const PS_TIMEOUT_MS = 5_000;

function listWithPs(): readonly ProcessStatus[] | null {
  // In this syntax, `e` appends the environment to the command on both macOS and Linux.
  const args = ["axeww", ...PS_COLUMNS.flatMap((name) => ["-o", `${name}=`])];
  const options = {
    env: { PATH: "/bin:/usr/bin", LC_ALL: "C", TZ: "UTC0" },
    encoding: "utf8",
    maxBuffer: Number.POSITIVE_INFINITY,
    timeout: PS_TIMEOUT_MS,
    detached: true, // Otherwise Ctrl-C would end it.
  } as const;
  const { status, stdout } = spawnSync("ps", args, options);
  const processes = status === 0 ? parsePsOutput(stdout) : [];
  return processes.length > 0 ? processes : null;
}

export function parsePsOutput(output: string): readonly ProcessStatus[] {
  return [...output.matchAll(PS_LINE)].map((match) => {
    const [, pid, parent, group = "", state = "", terminal = "", started, command] = match;
    const startTime = Date.parse(`${started} UTC`);
    return {
      pid: Number(pid),
      uniqueId: `${pid}@${startTime}`,
      startTime,
      parent: Number(parent),
      isZombie: state.startsWith("Z"),
      group: Number(group),
      session: /^[?-]/.test(terminal) ? group : terminal,
      isSessionLeader: state.includes("s"),
      hasVariable: (assignment) => `${command} `.includes(` ${assignment} `),
    };
  });
}
