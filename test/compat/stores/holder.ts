import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { RunningCommand } from "../../support/run-command.ts";
import { PATIENCE_MS } from "./stores.ts";

/** The process of programs/holder.mjs. */
export class Holder extends RunningCommand {
  /** The result of the last command, or "stopped" before one of its statements. */
  outcome: unknown;

  get isStopped(): boolean {
    return this.outcome === "stopped";
  }

  /** Resolves with the outcome, when the command has ended or the process has stopped. */
  ask(message: object): Promise<unknown> {
    this.write(`${JSON.stringify(message)}\n`);
    return this.#nextOutcome();
  }

  /** Lets the stopped process run one statement. */
  async step(): Promise<void> {
    // The process reports first, and would miss a signal that arrives before it has stopped.
    const state = () => readFileSync(`/proc/${this.pid}/stat`, "utf8");
    await expect.poll(state, { timeout: PATIENCE_MS, interval: 1 }).toMatch(/\) T /);
    this.kill("SIGCONT");
    await this.#nextOutcome();
  }

  async #nextOutcome(): Promise<unknown> {
    const { length } = this.stdout;
    const output = await this.waitForOutput((text) => text.includes("\n", length), PATIENCE_MS);
    this.outcome = JSON.parse(output.slice(length));
    return this.outcome;
  }
}
