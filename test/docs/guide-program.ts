import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Client } from "@conclave/client";
import { onTestFinished } from "vitest";
import { guideExamples, javaScriptOf } from "./examples.ts";

export type Program<Result = void> = (client: Client, process: object) => Promise<Result>;

/** The first example of a guide that contains `text`, as a function, without the line that ends it early. */
export async function programOf<Result = void>(
  guide: string,
  text: string,
  edit = (source: string) => source,
): Promise<Program<Result>> {
  const example = guideExamples().find(
    ({ subject, source }) => subject === `docs/guides/${guide}` && source.includes(text),
  )!;
  const source = edit(example.source).replace(/^.*\/\/ ends this example$/m, "");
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
