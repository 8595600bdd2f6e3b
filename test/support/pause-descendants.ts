/**
 * `node pause-descendants.ts PID PAUSE_MS PERIOD_MS` stops the descendants of a process
 * periodically, until its standard input ends.
 *
 * Tests also stop and continue their own children. Parents are therefore stopped first and
 * continued last: while a child is paused, its parent cannot signal it, or see that it is stopped.
 */
import { readdirSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

const [root = 0, pauseMs = 0, periodMs = 0] = process.argv.slice(2).map(Number);
/**
 * A process that waits for the disk, or for a child of vfork(2), does not stop until the wait ends.
 */
const STOP_TIMEOUT_MS = 200;
const SIGSTOP_BIT = 1n << BigInt(constants.signals.SIGSTOP - 1);

/** The processes that this program has stopped, parents first. */
const stopped: number[] = [];

/** Empty if the process has ended. */
function read(pid: number, file: string) {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1");
  } catch {
    return "";
  }
}

/** Fields 3 and 4 of proc_pid_stat(5). */
function statOf(pid: number) {
  const [state, parent] = read(pid, "stat").split(") ").at(-1)?.split(" ") ?? [];
  return { state: state || "X", parent: Number(parent) };
}

/** Neither stopped nor ended. */
const isRunning = (pid: number) => !"TtZX".includes(statOf(pid).state);

function isStopPending(pid: number) {
  const pending = /^ShdPnd:\s+(\w+)$/m.exec(read(pid, "status"))?.[1] ?? "0";
  return (BigInt(`0x${pending}`) & SIGSTOP_BIT) !== 0n;
}

/** script(1) stops itself when its child has stopped, and waits for a shell to continue it. */
const isTerminal = (pid: number) => read(pid, "comm") === "script\n";

/** Leaves out terminals, and so their descendants. */
function childrenOf(parents: readonly number[]) {
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return pids.filter(
    (pid) => parents.includes(statOf(pid).parent) && pid !== process.pid && !isTerminal(pid),
  );
}

function signal(pid: number, name: NodeJS.Signals) {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}

async function stop() {
  for (let level = childrenOf([root]); level.length > 0; level = childrenOf(level)) {
    const running = level.filter((pid) => !isStopPending(pid) && isRunning(pid));
    stopped.push(...running);
    for (const pid of running) signal(pid, "SIGSTOP");
    const deadline = performance.now() + STOP_TIMEOUT_MS;
    while (running.some(isRunning) && performance.now() < deadline) await sleep(1);
  }
}

function resume() {
  for (const pid of stopped.splice(0).reverse()) signal(pid, "SIGCONT");
}

process.on("exit", resume);
for (const name of ["SIGHUP", "SIGINT", "SIGTERM"]) process.on(name, () => process.exit(1));
process.stdin.on("close", () => process.exit(0)).resume();

for (;;) {
  await sleep(periodMs - pauseMs);
  await stop();
  await sleep(pauseMs);
  resume();
}
