// @module-tag docs
// @module-tag compatibility
// @module-tag needs/processes
// @module-tag ci

import { join } from "node:path";
import { expect, test } from "vitest";
import { compiled, typeErrors } from "./examples.ts";
import { optionalProperties } from "./optional-inputs.ts";
import { entriesOf, programWith, publicEntries } from "./public-api.ts";

const TIMEOUT_MS = 120_000;

const entries = [...publicEntries(), ...entriesOf("server")];

/** The optional inputs of a module that exclude `undefined`, and the outputs that include it. */
function findingsIn(source: string): { inputs: string[]; outputs: string[] } {
  const file = join(import.meta.dirname, "entry.ts");
  const found = optionalProperties(programWith(new Map([[file, source]])), [file]);
  const pathsOf = (direction: string, allowsUndefined: boolean) =>
    found
      .filter((each) => each.direction === direction && each.allowsUndefined === allowsUndefined)
      .map(({ path }) => path);
  return { inputs: pathsOf("input", false), outputs: pathsOf("output", true) };
}

test(
  "every optional input of every entry point accepts undefined, and no output gains it",
  () => {
    const source = entries.map((entry, at) => `export * as _${at} from ${JSON.stringify(entry)};`);
    const { inputs, outputs } = findingsIn(source.join("\n"));
    const named = (paths: string[]) => paths.map((path) => path.replace(/^_\d+\./, ""));
    expect(named(inputs), "add `| undefined` to the property's type").toEqual([
      // An undefined `fallback` is a value, and becomes part of the value's type.
      "Client.prototype.live.fallback",
    ]);
    expect(named(outputs), "programs pass these on to their own types").toEqual([
      // A transport receives the `tls` option itself.
      "connect.transport.caFile",
      "connect.transport.certFile",
      "connect.transport.keyFile",
    ]);
  },
  TIMEOUT_MS,
);

test(
  "the check finds an option without undefined, also nested or returned by a callback",
  () => {
    const source = `
      export declare function plain(options: { a?: 1; b?: 1 | undefined }): void;
      export declare function nested(options: { inner?: { c?: 1 } | undefined }): void;
      export declare class Made {
        run(optionsOf: (given: { e?: 1 | undefined }) => Promise<{ f?: 1 }>): { g?: 1 };
      }`;
    expect(findingsIn(source)).toEqual({
      inputs: ["plain.a", "nested.inner.c", "Made.run.f"],
      outputs: ["Made.run.e"],
    });
  },
  TIMEOUT_MS,
);

test(
  "programs can pass on the option types, and infer from options",
  () => {
    const source = `import type { CallOptions, OnceOptions } from "conclave/client";
      import { z } from "zod";
      const get = <Options extends CallOptions>(options: Options) => client.kv.get("a", options);
      const once = <Result>(run: () => Result, options: OnceOptions<Result>) =>
        client.once("a", run, options);

      declare const maybe: number | undefined;
      const decode = (pair: { text: string }) => Number(pair.text);
      const jobs = client.queue("a", { codec: z.number(), keep: maybe });
      jobs.work(async (job) => void job.value.toFixed());
      (await client.live("a", decode, { fallback: 1, signal: undefined })).value.toFixed();
      // @ts-expect-error the value may be the fallback
      (await client.live("a", decode, { fallback: maybe })).value.toFixed();
      // @ts-expect-error a required option stays required
      client.limiter("a", { rate: maybe, per: "1s" });
      // @ts-expect-error a misspelled option is still found
      client.kv.get("a", { timeOut: 1 });`;
    expect(typeErrors(compiled([{ title: "program", subject: "", source }]))).toEqual([]);
  },
  TIMEOUT_MS,
);
