/**
 * Kills the process group of a detached child, if it still exists. Node collects all children that
 * have ended before it reports the first, so one can be gone although it still seems to run.
 */
export function killGroup(pid: number): void {
  try {
    process.kill(-pid, "SIGKILL");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
