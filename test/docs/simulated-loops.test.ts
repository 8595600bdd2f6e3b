// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

/** The work loops of the guides run in `simulate` as they do in production. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Client } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { guideExamples, javaScriptOf } from "./examples.ts";

type Program = (client: Client, process: object) => Promise<void>;

/** The first example of a guide that contains `text`, as a function, without the line that ends it early. */
async function programOf(guide: string, text: string): Promise<Program> {
  const example = guideExamples().find(
    ({ subject, source }) => subject === `docs/guides/${guide}` && source.includes(text),
  )!;
  const source = example.source.replace(/^.*\/\/ ends this example$/m, "");
  const lines = javaScriptOf({ ...example, source }, "").split("\n");
  const imports = lines.filter((line) => line.startsWith("import "));
  const body = lines.filter((line) => !/^(import|export) /.test(line));
  const directory = await mkdtemp(join(import.meta.dirname, "run-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const file = join(directory, "program.mjs");
  const head = "export default async (client, process) => {";
  await writeFile(file, [...imports, head, ...body, "};"].join("\n"));
  return (await import(file)).default;
}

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

test("no loop in a guide waits on a real timer", () => {
  const looping = guideExamples().filter(({ source }) => source.includes("while ("));
  const real = looping.filter(({ source }) => /node:timers|set(Timeout|Interval)\(/.test(source));
  expect(real.map(({ title }) => title)).toEqual([]);
});
