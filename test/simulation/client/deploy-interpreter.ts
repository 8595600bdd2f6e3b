/** Runs generated programs, and shuts them down. */
import { deferred } from "@conclave/base";
import { type Simulation, simulate } from "@conclave/testing";
import type { Program, Step } from "./deploy-generator.ts";
import { type NestSdk, nestHost } from "./deploy-nest-host.ts";
import { type Body, GRACE_MS, type Host, plainHost, type Signals } from "./deploy-programs.ts";

const TENTH_MS = GRACE_MS / 10;
/** Requests only delay a program, so this keeps its steps clear of the start of each stage. */
const DEPLOY_AFTER_MS = TENTH_MS - 10;
/** Constant, or a race between two tasks of a program could end differently for each SDK. */
const NETWORK_DELAY_MS = 3;

/**
 * Steps are named by their paths in the program, such as `.0.2.`. Times count from the shutdown.
 */
export interface Trace {
  /** The payments that had begun and not ended when the program's database closed. */
  readonly cut: readonly string[];
  /** All payments that had begun by then. */
  readonly begun: ReadonlySet<string>;
  /** When lock requests were granted or rejected, until then. A grant before the shutdown has 0. */
  readonly grantedMs: ReadonlyMap<string, number>;
  readonly refusedMs: ReadonlyMap<string, number>;
  /** Whether the holder's callback, or the steps under a lock, were still running then. */
  readonly wasHolding: boolean;
  /** When each `signal` and `lost` aborted, if its section was still running. */
  readonly abortedMs: ReadonlyMap<string, number>;
  /** When the holder's callback ended. Infinity if it was still running. */
  readonly endedMs: number;
  readonly closedMs: number;
}

async function deploy(sim: Simulation, host: Host, program: Program): Promise<Trace> {
  const { client } = host;
  const [paying, holding] = [new Set<string>(), new Set<string>()];
  const begun = new Set<string>();
  const grantedMs = new Map<string, number>();
  const refusedMs = new Map<string, number>();
  const abortedMs = new Map<string, number>();
  let startedMs = Number.POSITIVE_INFINITY;
  let endedMs = Number.POSITIVE_INFINITY;
  let stop: AbortSignal;

  const hold = async (held: Signals, steps: readonly Step[], path: string): Promise<void> => {
    grantedMs.set(path, Math.max(0, sim.nowMs - startedMs));
    holding.add(path);
    for (const name of ["signal", "lost"] as const) {
      held[name].addEventListener("abort", () => {
        if (holding.has(path)) abortedMs.set(path + name, sim.nowMs - startedMs);
      });
    }
    await inOrder(steps, path).finally(() => holding.delete(path));
  };
  const inOrder = async (steps: readonly Step[], path: string): Promise<void> => {
    for (const [at, step] of steps.entries()) await run(step, `${path}${at}.`);
  };
  const run = async (step: Step, path: string): Promise<unknown> => {
    if (typeof step === "number") return sim.sleep(step * TENTH_MS);
    if (step === "check") return stop.throwIfAborted();
    const [kind, ...steps] = step;
    if (kind === "each") return inOrder(steps, path);
    if (kind === "all") return Promise.all(steps.map((each, at) => run(each, `${path}${at}.`)));
    if (kind === "allSettled")
      return Promise.allSettled(steps.map((each, at) => run(each, `${path}${at}.`)));
    if (kind === "payment") {
      begun.add(path);
      paying.add(path);
      await inOrder(steps, path);
      return paying.delete(path);
    }
    try {
      if (kind === "request")
        return await client.locks.request(path, (lock) => hold(lock, steps, path));
      await using lock = await client.locks.acquire(path);
      return await hold(lock, steps, path);
    } catch (error) {
      if (!grantedMs.has(path)) refusedMs.set(path, sim.nowMs - startedMs);
      throw error;
    }
  };

  const started = deferred<void>();
  const body: Body = (signals) => {
    stop = signals.signal;
    started.resolve();
    return hold(signals, [program.body], ".").finally(() => {
      endedMs = sim.nowMs - startedMs;
    });
  };
  host.start(body).catch(started.reject);
  await started.promise;
  await sim.sleep(DEPLOY_AFTER_MS);

  startedMs = sim.nowMs;
  const atEnd = deferred<Omit<Trace, "closedMs">>();
  const hook = async () => {
    if (program.closing) await sim.sleep(program.closing * TENTH_MS);
    if (program.host === "nest with hook") await client.close({ grace: GRACE_MS });
  };
  await host.close(hook, () => {
    const seen = {
      cut: [...paying],
      begun,
      grantedMs,
      refusedMs,
      abortedMs,
      endedMs,
      wasHolding: holding.size > 0,
    };
    atEnd.resolve(structuredClone(seen));
  });
  return { ...(await atEnd.promise), closedMs: sim.nowMs - startedMs };
}

/** The programs share a cluster, each in its own namespace. */
export async function tracesOf(sdk: NestSdk, programs: readonly Program[]): Promise<Trace[]> {
  await using sim = await simulate({ members: 1, seed: 1, networkDelay: 0, diskDelay: 0 });
  const hosts: Host[] = [];
  for (const [at, { host }] of programs.entries()) {
    const client = sim.clientOfType(sdk.Client, { namespace: `${at}/` });
    sim.delay(client, NETWORK_DELAY_MS);
    if (host === "queue" || host === "lock") hosts.push(plainHost(client, { holder: host }));
    else hosts.push(await nestHost(sdk, client, { holder: "schedule" }));
  }
  return await sim.run(() =>
    Promise.all(hosts.map((host, at) => deploy(sim, host, programs[at]!))),
  );
}
