import { isError } from "@conclave/base";
import { checkSurplus } from "@conclave/client/simulation";
import { replayOf, type SimulateOptions, Simulation } from "./simulation.ts";

/**
 * A simulated run failed. `cause` is the original error, and the message explains how to reproduce the run.
 *
 * @example
 * ```ts
 * import { SimulationError, simulate } from "conclave/testing";
 *
 * const failing = simulate({ members: 1, seed: 1 }, async () => {
 *   throw new Error("a failed assertion");
 * });
 * await failing.catch((error) => console.log(error instanceof SimulationError, error.message));
 * ```
 */
export class SimulationError extends Error {
  override readonly name = "SimulationError";
}

/**
 * Starts a simulated cluster in this thread, in virtual time. With a `body`, runs it while advancing time and then shuts the simulation down.
 * Without one, returns the simulation, which the caller must dispose of.
 *
 * @throws RangeError for an invalid option; SimulationError if `body` throws, with that error as its `cause`
 * @example
 * ```ts
 * import { simulate } from "conclave/testing";
 *
 * await using sim = await simulate({ members: 1 });
 * const a = sim.client();
 * await sim.run(async () => {
 *   await a.kv.put("greeting", "hello");
 * });
 * await sim.advance("1h"); // does not wait in real time
 * ```
 */
export function simulate(options?: SimulateOptions): Promise<Simulation>;
export function simulate<Result>(
  options: SimulateOptions,
  body: (sim: Simulation) => Promise<Result>,
): Promise<Result>;
export async function simulate<Result>(
  options: SimulateOptions = {},
  body?: (sim: Simulation) => Promise<Result>,
): Promise<Simulation | Result> {
  checkSurplus(arguments, 2);
  const sim = new Simulation(options);
  await sim.formed();
  if (body === undefined) return sim;
  try {
    return await sim.run(() => body(sim));
  } catch (cause) {
    const message = isError(cause) ? cause.message : String(cause);
    const replay = replayOf(sim.seed);
    const withSeed = message.includes(replay) ? message : `${message}\n${replay}`;
    const hint = message.includes(sim.realIoHint) ? "" : sim.realIoHint;
    throw new SimulationError(withSeed + hint, { cause });
  } finally {
    await sim[Symbol.asyncDispose]();
  }
}
