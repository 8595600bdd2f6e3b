/** Runs generated programs, and shuts them down. */
import { type Simulation, simulate } from "@conclave/testing";
import { durationOf, type Program, type Step } from "./deploy-generator.ts";
import { type Body, GRACE_MS, type Host, plainHost } from "./deploy-hosts.ts";
import { nestHost } from "./deploy-nest-host.ts";

const TENTH_MS = GRACE_MS / 10;
/** Requests only delay a program, so this keeps its steps clear of the start of each period. */
const DEPLOY_AFTER_MS = TENTH_MS - 10;
const NETWORK_DELAY_MS = 1;

/** The holder's callback, or the steps under a lock. Times count from the start of the shutdown. */
export interface Section {
  /** Its path in the program, such as `.0.2.`. That of the holder's callback is `.`. */
  readonly path: string;
  readonly tenths: number;
  /** Not above 0 if it began before the shutdown. */
  readonly beganMs: number;
  /** `stopped`: it has checked a signal that had aborted. */
  state: "running" | "finished" | "stopped" | "refused";
  /** When its signal aborted, if it was still running. */
  abortedMs?: number;
  endedMs?: number;
}

export interface Trace {
  /** When the program's database closed. */
  readonly atEnd: readonly Section[];
  /** When the client had closed. */
  readonly atClose: readonly Section[];
  readonly closedMs: number;
}

const STOPPED = new Error("the program has seen its signal");

async function deploy(sim: Simulation, host: Host, program: Program): Promise<Trace> {
  const { client } = host;
  const sections: Section[] = [];
  let startedMs = Number.POSITIVE_INFINITY;
  let stop: AbortSignal;

  const hold = async ({ signal }: { signal: AbortSignal }, steps: Step[], path: string) => {
    const tenths = durationOf(["each", ...steps]);
    const section: Section = { path, tenths, beganMs: sim.nowMs - startedMs, state: "running" };
    sections.push(section);
    signal.addEventListener("abort", () => {
      if (section.state === "running") section.abortedMs = sim.nowMs - startedMs;
    });
    try {
      await inOrder(steps, path);
      section.state = "finished";
    } catch (error) {
      section.state = error === STOPPED ? "stopped" : "refused";
      throw error;
    } finally {
      section.endedMs = sim.nowMs - startedMs;
    }
  };
  const inOrder = async (steps: readonly Step[], path: string): Promise<void> => {
    for (const [at, step] of steps.entries()) await run(step, `${path}${at}.`);
  };
  const run = async (step: Step, path: string): Promise<unknown> => {
    if (typeof step === "number") return sim.sleep(step * TENTH_MS);
    if (step === "check") return stop.aborted && Promise.reject(STOPPED);
    const [kind, ...steps] = step;
    if (kind === "each") return inOrder(steps, path);
    if (kind === "all") return Promise.all(steps.map((each, at) => run(each, `${path}${at}.`)));
    if (kind === "request") return client.locks.request(path, (lock) => hold(lock, steps, path));
    await using lock = await client.locks.acquire(path);
    return await hold(lock, steps, path);
  };

  const started = Promise.withResolvers<void>();
  const body: Body = (holder) => {
    stop = holder.signal;
    started.resolve();
    return hold(holder, [program.body], ".");
  };
  host.start(body).catch(started.reject);
  await started.promise;
  await sim.sleep(DEPLOY_AFTER_MS);

  startedMs = sim.nowMs;
  const atEnd = Promise.withResolvers<Section[]>();
  await host.close(() => atEnd.resolve(structuredClone(sections)));
  const [atClose, closedMs] = [structuredClone(sections), sim.nowMs - startedMs];
  return { atEnd: await atEnd.promise, atClose, closedMs };
}

/** The programs share a cluster, each in its own namespace. */
export async function tracesOf(programs: readonly Program[]): Promise<Trace[]> {
  await using sim = await simulate({ members: 1, seed: 1, networkDelay: 0, diskDelay: 0 });
  const hosts: Host[] = [];
  for (const [at, { holder, framework }] of programs.entries()) {
    const client = sim.client({ namespace: `${at}/` });
    sim.delay(client, NETWORK_DELAY_MS);
    if (framework === "none") hosts.push(plainHost(client, holder));
    else hosts.push(await nestHost(client, holder, framework === "nest with hook"));
  }
  return await sim.run(() =>
    Promise.all(hosts.map((host, at) => deploy(sim, host, programs[at]!))),
  );
}
