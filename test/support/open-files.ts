import { execFileSync } from "node:child_process";
import type { TestContext } from "vitest";

/** Skips a test unless this process may open that many files and sockets. */
export function requireOpenFiles({ skip }: Pick<TestContext, "skip">, count: number): void {
  // The shell inherits the limit, which Node has raised as far as it may.
  const limit = execFileSync("sh", ["-c", "ulimit -n"], { encoding: "utf8" }).trim();
  skip(limit !== "unlimited" && Number(limit) < count, `needs ${count} open files`);
}
