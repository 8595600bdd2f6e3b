/**
 * The processes of Windows, which has no sessions or groups that a program could signal. A process
 * keeps the id of its parent after that has exited, and ids are reused quickly.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface WindowsProcess {
  readonly pid: number;
  readonly parent: number;
  /** Since the epoch. Null if the system does not report it. */
  readonly startedAtMs: number | null;
}

/** For Windows Script Host. Windows 11 lacks `wmic`, and PowerShell is slow to start. */
const LIST_SCRIPT = String.raw`
var service = new ActiveXObject("WbemScripting.SWbemLocator").ConnectServer(".", "root\\cimv2");
var rows = service.ExecQuery("SELECT * FROM Win32_Process");
for (var index = 0, count = rows.Count; index < count; index++) {
  var row = rows.ItemIndex(index).Properties_;
  var created = "";
  try { created = row.Item("CreationDate").Value; } catch (unsupported) {}
  WScript.Echo([row.Item("ProcessId").Value, row.Item("ParentProcessId").Value, created].join(" "));
}`;
const TOOL_TIMEOUT_MS = 5_000;

/** The full path is used because Windows searches the working directory first. */
function runSystemTool(name: string, args: readonly string[]) {
  const file = join(process.env.SystemRoot ?? "C:\\Windows", "System32", name);
  return spawnSync(file, args, { encoding: "latin1", timeout: TOOL_TIMEOUT_MS, windowsHide: true });
}

/** Null if the processes cannot be listed, for example because a policy forbids scripts. */
export function listWindowsProcesses(): readonly WindowsProcess[] | null {
  try {
    const directory = mkdtempSync(join(tmpdir(), "conclave-"));
    try {
      return listWithScriptAt(join(directory, "processes.js"));
    } finally {
      rmSync(directory, { recursive: true, maxRetries: 3 });
    }
  } catch {
    return null;
  }
}

function listWithScriptAt(path: string): readonly WindowsProcess[] | null {
  writeFileSync(path, LIST_SCRIPT);
  const host = runSystemTool("cscript.exe", ["//Nologo", path]);
  const all = host.status === 0 ? parseProcessList(host.stdout) : [];
  const others = all.filter(({ pid, parent }) => pid !== host.pid && parent !== host.pid);
  return others.length > 0 ? others : null;
}

export function parseProcessList(output: string): readonly WindowsProcess[] {
  return [...output.matchAll(/^(\d+) (\d+) (\S*)/gm)].map(([, pid, parent, created = ""]) => ({
    pid: Number(pid),
    parent: Number(parent),
    startedAtMs: parseCimTime(created),
  }));
}

/** `yyyymmddHHMMSS.mmmmmm` in local time, followed by the offset from UTC in minutes. */
const CIM_TIME = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d\.\d{3})\d{3}([+-]\d{3})$/;

function parseCimTime(text: string): number | null {
  const match = CIM_TIME.exec(text);
  if (match === null) return null;
  const [, year, month, day, hour, minute, second, offsetMinutes] = match;
  const localMs = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return localMs - Number(offsetMinutes) * 60_000;
}

/**
 * The running members of the trees under `roots`, parents first.
 * @param roots need not be running any more. Their `startedAtMs` may be too early.
 */
export function runningTrees(
  roots: readonly WindowsProcess[],
  all: readonly WindowsProcess[],
): readonly WindowsProcess[] {
  const found = new Set<WindowsProcess>();
  for (const root of roots) {
    const holder = all.find(({ pid }) => pid === root.pid);
    if (holder?.parent === root.parent) {
      found.add(holder);
      continue;
    }
    // The root has exited. If its id has been reused, later children are not its own.
    const orphans = childrenOf(root, all).filter(
      (each) => holder === undefined || isOlder(each, holder),
    );
    for (const each of orphans) found.add(each);
  }
  // The loop also visits the entries that it adds.
  for (const parent of found) for (const each of childrenOf(parent, all)) found.add(each);
  return [...found];
}

/** An older process is the child of an earlier process with the same id. */
function childrenOf(parent: WindowsProcess, all: readonly WindowsProcess[]): WindowsProcess[] {
  return all.filter((each) => each.parent === parent.pid && !isOlder(each, parent));
}

function isOlder({ startedAtMs }: WindowsProcess, other: WindowsProcess): boolean {
  return startedAtMs !== null && other.startedAtMs !== null && startedAtMs < other.startedAtMs;
}

/** Needs no list of processes, but finds descendants only while `pid` is running. */
export function killWithTaskkill(pid: number): void {
  runSystemTool("taskkill.exe", ["/T", "/F", "/PID", String(pid)]);
}
