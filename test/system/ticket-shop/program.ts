import { join } from "node:path";
import { expect, onTestFailed } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { RunningCommand } from "../../support/run-command.ts";

export const SHOP = "examples/ticket-shop";

/** Only detects a hang. */
export const PATIENCE_MS = 120_000;
export const PATIENTLY = { timeout: PATIENCE_MS, interval: 100 } as const;

/** A process of the example. */
export class Program extends RunningCommand {
  constructor(name: "development" | "shop" | "pricing", variables: NodeJS.ProcessEnv) {
    const command = [process.execPath, `${name}.ts`];
    const env = { PATH: process.env.PATH, PORT: "0", ...variables };
    super("sh", ["-c", 'cd "$0" && exec "$@"', join(root, SHOP), ...command], { env });
    onTestFailed(async () => console.error(name, this.pid, await this.result()));
  }

  async printed(text: string): Promise<void> {
    await this.waitForOutput((stdout) => stdout.includes(text), PATIENCE_MS);
  }

  async urlOf(service: "shop" | "pricing" | "console"): Promise<string> {
    const line = new RegExp(`^${service}: (\\S+)\n`, "m");
    return line.exec(await this.waitForOutput(line, PATIENCE_MS))![1]!;
  }

  /** Sends SIGTERM, and checks that the process ends without having printed a warning or error. */
  async stop(meanwhile?: () => Promise<unknown>): Promise<void> {
    this.kill("SIGTERM");
    await meanwhile?.();
    const { stderr, signal } = await this.result(PATIENCE_MS);
    expect.soft(stderr).toBe("");
    expect.soft(signal).toBe("SIGTERM");
  }
}
