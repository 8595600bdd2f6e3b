/** Finds and signals the processes that a command has started. */
import { listProcesses, type ProcessStatus } from "./process-table.ts";
import {
  killWithTaskkill,
  listWindowsProcesses,
  runningTrees,
  type WindowsProcess,
} from "./windows-processes.ts";

export const isWindows: boolean = process.platform === "win32";

/** Identifies a command and the processes that it starts. It travels to the watchdog as JSON. */
export type CommandProcesses = UnixCommand | WindowsCommand;

interface UnixCommand {
  readonly system: "unix";
  /** Null while it is being started. Only `marker` identifies it then. */
  readonly pid: number | null;
  /** Whether the command leads a session and a process group. Otherwise it shares our terminal. */
  readonly isDetached: boolean;
  /** `NAME=value` of a variable that only the command and its descendants have. */
  readonly marker: string;
  /** The process that starts the command. Null if the processes cannot be listed. */
  readonly starter: Pick<ProcessStatus, "session" | "group" | "startTime"> | null;
  /** The processes found by the latest scan, which may have lost their parent since. */
  known: readonly string[];
  /** Whether a child that has started a session of its own is included. */
  isWholeTree: boolean;
}

interface WindowsCommand {
  readonly system: "windows";
  /** Null while it is being started. If this process dies then, Windows ends the command. */
  readonly pid: number | null;
  readonly starterPid: number;
  /** Since the epoch. The command has not started before this time. */
  readonly earliestStartMs: number;
  /** The processes found by the latest scan, which may have lost their parent since. */
  known: readonly WindowsProcess[];
}

/**
 * The recipients of a signal. The other sessions are those that descendants of the command lead.
 * They are out of reach until {@link includeWholeTree}.
 */
export type Sessions = "all" | "own" | "other";

/** Marks a watchdog. That of a nested `conclave` has to outlive it, and then exits by itself. */
export const WATCHDOG_VARIABLE = "CONCLAVE_WATCHDOG";

/** Windows records the start of a process by a clock that advances only every 16 ms. */
const CLOCK_TOLERANCE_MS = 50;

/** Describes a command that this process is about to start. */
export function commandToStart(
  unix: Pick<UnixCommand, "isDetached" | "marker" | "starter">,
): CommandProcesses {
  if (!isWindows) return { system: "unix", pid: null, known: [], isWholeTree: false, ...unix };
  const earliestStartMs = Date.now() - CLOCK_TOLERANCE_MS;
  return { system: "windows", pid: null, known: [], starterPid: process.pid, earliestStartMs };
}

/** From now on, signals also reach the children that have started a session of their own. */
export function includeWholeTree(command: CommandProcesses): void {
  if (command.system === "unix") command.isWholeTree = true;
}

/**
 * Sends a signal to a command and to the processes that it started, except daemons, which have
 * left its session. Signal 0 only checks for them. On Windows, every other signal kills them.
 * @returns whether any of them was running
 */
export function signalProcesses(
  command: CommandProcesses,
  signal: NodeJS.Signals | 0,
  sessions: Sessions = "all",
): boolean {
  if (command.system === "windows") {
    return sessions !== "other" && signalOnWindows(command, signal === 0 ? 0 : "SIGKILL");
  }
  const { pid, isDetached } = command;
  const all = listProcesses();
  if (all === null) {
    return sessions !== "other" && pid !== null && send(isDetached ? -pid : pid, signal);
  }
  const running = inSessions(sessions, command, scan(command, all));
  const recipients = running.filter((each) => !isWatchdog(each));
  // Programs such as `timeout` start a group of their own. Signalling a group also reaches
  // processes that were forked after the scan, but a group on a terminal may be our own.
  const targets = recipients.map((each) => (isDetached ? -each.group : each.pid));
  for (const target of new Set(targets)) send(target, signal);
  return running.length > 0;
}

function inSessions(
  sessions: Sessions,
  command: UnixCommand,
  found: readonly ProcessStatus[],
): readonly ProcessStatus[] {
  if (sessions === "all") return found;
  const leaders = found.filter(
    ({ pid, isSessionLeader }) => isSessionLeader && pid !== command.pid,
  );
  const others = new Set(leaders.map(({ session }) => session));
  return found.filter(({ session }) => others.has(session) === (sessions === "other"));
}

function isWatchdog(each: ProcessStatus): boolean {
  return each.isSessionLeader && each.hasVariable(`${WATCHDOG_VARIABLE}=1`);
}

function signalOnWindows(command: WindowsCommand, signal: "SIGKILL" | 0): boolean {
  const { pid, starterPid, earliestStartMs } = command;
  if (pid === null) return false;
  const all = listWindowsProcesses();
  if (all === null) {
    if (signal !== 0 && send(pid, 0)) killWithTaskkill(pid);
    return send(pid, signal);
  }
  const root = { pid, parent: starterPid, startedAtMs: earliestStartMs };
  command.known = runningTrees([root, ...command.known], all);
  for (const each of command.known) send(each.pid, signal);
  return command.known.length > 0;
}

/** Finds the running processes of a command, and records them in `command.known`. */
function scan(command: UnixCommand, processes: readonly ProcessStatus[]): ProcessStatus[] {
  const all = processes.filter((each) => !each.isZombie);
  const mayBelong = (each: ProcessStatus): boolean => command.isWholeTree || !each.isSessionLeader;
  const isKnown = (each: ProcessStatus): boolean => command.known.includes(each.uniqueId);
  const found = new Set(
    all.filter((each) => belongsTo(command, each) || (isKnown(each) && mayBelong(each))),
  );
  // Children may have a cleared environment. The loop also visits the entries that it adds.
  for (const parent of found) {
    if (isWatchdog(parent)) continue; // Its child is the `ps` that it depends on.
    const { pid, session, isSessionLeader } = parent;
    for (const each of all) {
      const isChild = each.parent === pid && mayBelong(each);
      if (isChild || (isSessionLeader && each.session === session)) found.add(each);
    }
  }
  command.known = [...found].map(({ uniqueId }) => uniqueId);
  return [...found];
}

/** The parent's id alone would not do: it is lost when a shell exits before its children. */
function belongsTo(command: UnixCommand, each: ProcessStatus): boolean {
  const { pid, isDetached, marker, starter } = command;
  if (pid === null) return each.hasVariable(marker);
  if (isDetached) return each.session === String(pid);
  if (each.pid === pid) return true;
  // `ps` cannot tell the session after the terminal has been closed.
  const isInSession = each.session === starter?.session || each.group === starter?.group;
  return isInSession && each.hasVariable(marker);
}

/**
 * The running processes that a command has or may have started, including those that signals do
 * not reach. Null if the system cannot show that there are none.
 */
export function remainingProcesses(command: CommandProcesses): readonly number[] | null {
  if (command.system === "windows") {
    const isRunning = signalProcesses(command, 0) && command.known.length > 0;
    return isRunning ? command.known.map(({ pid }) => pid) : null;
  }
  const all = listProcesses();
  if (all === null) return null;
  const found = scan(command, all);
  const remains = (each: ProcessStatus): boolean =>
    found.includes(each) || each.hasVariable(command.marker) || isOrphanOfGroup(command, each, all);
  const remaining = all.filter((each) => !each.isZombie && remains(each)).map(({ pid }) => pid);
  // With the mount option `hidepid`, /proc omits the processes of other users, such as the first.
  const isListComplete = all.some(({ pid }) => pid === 1);
  return remaining.length > 0 || isListComplete ? remaining : null;
}

/** On a terminal, other programs may share the command's group, so these are never signalled. */
function isOrphanOfGroup(
  { isDetached, starter }: UnixCommand,
  each: ProcessStatus,
  all: readonly ProcessStatus[],
): boolean {
  if (isDetached || each.group !== starter?.group || each.pid === process.pid) return false;
  const parent = all.find(({ pid }) => pid === each.parent);
  const isOrphan = each.parent === 1 || parent?.session !== each.session;
  return isOrphan && !each.isSessionLeader && each.startTime >= starter.startTime;
}

export function send(target: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(target, signal);
  } catch {
    return false;
  }
}

/** Of the processes in the session of `leader`, those without children. Killing only these leaves no orphans. */
export function childlessInSession(leader: number): readonly number[] {
  const all = (listProcesses() ?? []).filter(({ session }) => session === String(leader));
  const parents = new Set(all.map(({ parent }) => parent));
  return all.filter(({ pid, isZombie }) => !isZombie && !parents.has(pid)).map(({ pid }) => pid);
}

/** A process may fork between a scan and its signal, so the scan is repeated up to this often. */
const KILL_ROUNDS_MAX = 20;

/** Sends SIGKILL to a command and to the processes that it started. */
export function killProcesses(command: CommandProcesses): void {
  for (let round = 0; round < KILL_ROUNDS_MAX; round += 1) {
    if (!signalProcesses(command, "SIGKILL")) return;
  }
}
