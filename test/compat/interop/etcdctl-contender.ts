import { setTimeout as sleep } from "node:timers/promises";
import { RawClient } from "../../support/raw-client.ts";
import { RunningCommand } from "../../support/run-command.ts";
import { etcdctl } from "../../support/tools.ts";
import { monotonicMs } from "./clock.ts";
import { type Contender, Reports } from "./contender-process.ts";
import type { QueueSettings } from "./queue-settings.ts";

/** Runs `etcdctl lock` or `etcdctl elect` repeatedly. While etcdctl is the holder, this process appends to the register. */
export class EtcdctlContender implements Contender {
  readonly reports: Reports;
  /** `etcdctl elect` always uses a 60 s lease, so killing it would stall the run. */
  readonly mayBeKilled: boolean;
  readonly #settings: QueueSettings;
  #command: RunningCommand | null = null;
  #failure: unknown = null;
  #running: { readonly stop: AbortController; readonly ended: Promise<void> } | null = null;

  constructor(who: string, settings: QueueSettings) {
    this.reports = new Reports(who);
    this.#settings = settings;
    this.mayBeKilled = settings.recipe === "lock";
  }

  start(): void {
    const stop = new AbortController();
    const ended = this.#contend(stop.signal).catch((error: unknown) => {
      if (!stop.signal.aborted) this.#failure = error;
    });
    this.#running = { stop, ended };
  }

  /** Kills the current etcdctl process. */
  async kill(): Promise<void> {
    this.#running?.stop.abort();
    this.#command?.kill("SIGKILL");
    await this.#command?.result();
    await this.#running?.ended;
    this.#running = null;
  }

  failure(): string | null {
    return this.#failure === null ? null : `${this.reports.who}: ${this.#failure}`;
  }

  async #contend(stopped: AbortSignal): Promise<void> {
    using client = new RawClient(this.#settings.endpoint);
    while (!stopped.aborted) {
      const command = this.#spawn();
      this.#command = command;
      const output = await command.waitForOutput(/\n/, this.#settings.waitMsMax);
      const key = output.slice(0, output.indexOf("\n"));
      await this.#section(client, key);
      command.kill("SIGTERM");
      const { code, stderr } = await command.result();
      if (!stopped.aborted && code !== 0) throw new Error(`exit ${code}: ${stderr}`);
    }
  }

  #spawn(): RunningCommand {
    const { recipe, endpoint, name, ttlSeconds } = this.#settings;
    const args =
      recipe === "lock" ? ["lock", name, `--ttl=${ttlSeconds}`] : ["elect", name, this.reports.who];
    const env = { PATH: process.env.PATH, ETCDCTL_API: "3" };
    return new RunningCommand(etcdctl.path, ["--endpoints", endpoint, ...args], { env });
  }

  /** The critical section: read, wait, write. Only the fence guards the write, not the value that was read. */
  async #section(client: RawClient, key: string): Promise<void> {
    const { register, holdMs } = this.#settings;
    const own = await client.call("KV.Range", { key });
    const fence = own.kvs[0]?.create_revision ?? 0;
    this.reports.acquired(key, fence, monotonicMs());
    const before = await client.call("KV.Range", { key: register });
    const text = before.kvs[0]?.value ?? "";
    await sleep(holdMs);
    const value = `${text}${fence} ${this.reports.who}\n`;
    const { succeeded } = await client.call("KV.Txn", {
      compare: [{ key, target: "CREATE", create_revision: fence }],
      success: [{ request_put: { key: register, value } }],
    });
    if (succeeded) this.reports.released(fence, monotonicMs());
    else this.reports.lost("refused by the fence");
  }
}
