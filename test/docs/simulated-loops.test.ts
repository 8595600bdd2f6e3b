// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

/** The work loops of the guides run in `simulate` as they do in production. */
import type { Client } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { blocksIn, guideExamples } from "./examples.ts";
import { type Program, programOf } from "./guide-program.ts";

/** Runs `program` in a new simulated process, until the simulation ends. */
function start(sim: Simulation, program: Program): Client {
  const client = sim.client();
  program(client, { once() {} }).catch((error) => expect(error.code).toBe("CLOSED"));
  return client;
}

test("the shard guide's loop keeps its pace, stops while paused, and repeats with the seed", async () => {
  const program = await programOf("spread-work.md", "while (");
  const warn = vi.spyOn(process, "emitWarning");
  onTestFinished(() => warn.mockRestore());
  const run = () =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      const worker = start(sim, program);
      const reader = sim.client();
      const offset = async () => Number((await reader.kv.get("offsets/0"))?.text);
      await sim.advance("5s");
      await sim.pause(worker);
      await sim.advance("100ms"); // for a write in flight
      const before = await offset();
      expect(before).toBeGreaterThan(35); // a round takes 100 ms and one write
      expect(before).toBeLessThanOrEqual(50);
      await sim.advance("2s");
      expect(await offset()).toBe(before);
      sim.resume(worker);
      await sim.advance("1s");
      return [before, await offset(), sim.history.hash];
    });
  const first = await run();
  expect(first[1]).toBeGreaterThan(first[0]!);
  expect(await run()).toEqual(first);
  expect(warn).not.toHaveBeenCalled();
});

const PARTS = ["europe", "america", "asia"];
const STEPS = ["load", "match", "report"];

// The first party computes a step for 1 s and the others for 2 s, so it dies in turn at both.
test.each(
  [500, 1_500, 2_500, 3_500, 4_500, 5_500].flatMap((atMs) => [
    [atMs, 1_000],
    [atMs, 15_000],
  ]),
)(
  "the barrier guide's steps stay in order if a party dies at %i ms and restarts %i ms later",
  async (atMs, downMs) => {
    const program = await programOf("barriers-and-latches.md", "countDown", (source) =>
      source
        .replace(/\/\/ … compute.*/, "await process.compute(step);")
        .replace(/^await Promise.all.*/m, 'await work("run", process.part);'),
    );
    await simulate({ members: 1 }, async (sim) => {
      const finished = new Set<string>();
      const early: string[] = [];
      const run = (part: string, client = sim.client()) => {
        const compute = async (step: string) => {
          const before = STEPS[STEPS.indexOf(step) - 1];
          if (before && PARTS.some((each) => !finished.has(before + each))) early.push(step + part);
          await sim.sleep(part === "europe" ? "1s" : "2s", client);
          finished.add(step + part);
        };
        return program(client, { part, compute });
      };
      const victim = sim.client();
      run("europe", victim).catch(() => {});
      const others = [run("america"), run("asia")];
      await sim.advance(atMs);
      sim.crash(victim);
      await sim.advance(downMs);
      await Promise.all([...others, run("europe")]);
      expect({ early, finished: finished.size }).toEqual({ early: [], finished: 9 });
    });
  },
);

test("no loop in a guide waits on a real timer", () => {
  const looping = guideExamples().filter(({ source }) => source.includes("while ("));
  const real = looping.filter(({ source }) => /node:timers|set(Timeout|Interval)\(/.test(source));
  expect(real.map(({ title }) => title)).toEqual([]);
});

test("the renewWhile example keeps its session while it waits for the lock, and when idle", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const source = blocksIn("docs/guides/long-computations.md", "ts")
      .find((block) => block.includes("renewWhile"))!
      .replace(/^import .*/m, "")
      .replace("await importer.close()", "return importer");
    const run = new Function(
      "createClient",
      "performance",
      "console",
      `return (async () => {${source}})()`,
    );
    const held = await sim.client().locks.acquire("import");
    const [importer] = await Promise.all([
      run(
        (_: string, options: object) => sim.client(options),
        { now: () => sim.nowMs },
        { log() {} },
      ),
      sim.advance("1m").then(() => held.release()),
    ]);
    const { signal } = importer.session;
    await sim.advance("1m");
    expect(signal.aborted).toBe(false);
  }));
