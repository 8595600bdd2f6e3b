import { nextBelow, type Prng } from "@conclave/base";
import type { Client, Schedule, ScheduledRun, ScheduleOptions } from "@conclave/client";
import type { Simulation } from "@conclave/testing";

/** One attempt at a job, as recorded by the test. */
export interface Attempt {
  readonly moment: string;
  readonly attempt: number;
  readonly fence: number;
  readonly client: Client;
  readonly beganMs: number;
  /** Null while its process is paused. */
  endedMs: number | null;
  end?: "returned" | "threw" | "stopped";
  readonly signal: AbortSignal;
}

/** Simulated processes that schedule one job, and their runs. */
export class JobBook {
  readonly attempts: Attempt[] = [];
  readonly #sim: Simulation;
  readonly #cron: string;
  readonly #options: ScheduleOptions;
  /** How long a run takes, ms. */
  workMs = 5;
  /** Whether a run throws if its signal aborted while it worked. */
  obeysSignal = false;
  /** Attempts that started while another one was running and had not been aborted. */
  readonly overlaps: Attempt[] = [];
  /** Whether a run reads its signal. One that does is not done if the signal aborts. */
  takesSignal = true;
  /** Makes a run throw. */
  failure: (run: ScheduledRun) => unknown = () => null;

  constructor(sim: Simulation, cron: string, options: ScheduleOptions = {}) {
    this.#sim = sim;
    this.#cron = cron;
    this.#options = options;
  }

  /** Starts a participating process. */
  start(time?: Date): { readonly client: Client; readonly schedule: Schedule } {
    const client = this.#sim.client();
    if (time !== undefined) this.#sim.setTime(client, time);
    const schedule = client.schedule(
      "job",
      this.#cron,
      (run) => this.#run(client, run),
      this.#options,
    );
    return { client, schedule };
  }

  /** Scheduled times in the order in which they ran, without restarted runs. */
  get moments(): readonly string[] {
    return this.attempts.filter(({ attempt }) => attempt === 1).map(({ moment }) => moment);
  }

  async #run(client: Client, run: ScheduledRun): Promise<string> {
    const { attempt, fence } = run;
    const entry: Attempt = {
      moment: run.moment.toISOString().slice(0, 19),
      attempt,
      fence: fence.revision,
      client,
      beganMs: this.#sim.nowMs,
      endedMs: null,
      signal: this.takesSignal ? run.signal : new AbortController().signal,
    };
    const isActive = ({ endedMs, signal }: Attempt) => endedMs === null && !signal.aborted;
    if (this.attempts.some(isActive)) this.overlaps.push(entry);
    this.attempts.push(entry);
    await this.#sim.sleep(this.workMs, client);
    entry.endedMs = this.#sim.nowMs;
    entry.end = "stopped";
    if (this.obeysSignal) run.signal.throwIfAborted();
    const failure = this.failure(run);
    entry.end = failure === null ? "returned" : "threw";
    if (failure !== null) throw failure;
    return "done";
  }
}

/** Injects a random fault into a cluster of three or into `client`. @returns false if it closed the client */
export async function injectFault(sim: Simulation, prng: Prng, client: Client): Promise<boolean> {
  const close = () => client.close();
  const faults: readonly (() => unknown)[] = [
    () => sim.pause(client, 100 + nextBelow(prng, 15_000)),
    () => sim.partition(client, "all"),
    () => sim.dropAcks(client),
    close,
    () => sim.changeLeader(),
    () => sim.kill(sim.leader ?? 0),
    () => sim.expire(client).catch(() => {}), // The client may already be closed.
  ];
  const fault = faults[nextBelow(prng, faults.length)]!;
  await fault();
  return fault !== close;
}

/** Ends the effects of {@link injectFault}. */
export async function repair(sim: Simulation): Promise<void> {
  sim.heal();
  for (const member of [0, 1, 2]) await sim.restart(member);
}
