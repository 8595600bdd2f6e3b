// @module-tag docs
// @module-tag compatibility
// @module-tag needs/processes
// @module-tag ci

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { compiled, typeErrors } from "./examples.ts";
import { optionalProperties } from "./optional-inputs.ts";
import { entriesOf, programWith, publicEntries, root } from "./public-api.ts";

const TIMEOUT_MS = 120_000;

const cluster = join(root, "packages/testing/src/cluster/index.ts");
const entries = [...publicEntries(), ...entriesOf("server"), cluster];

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
    expect(named(inputs), "wrap the parameter's type in Loose").toEqual([
      // `OpenTransport` receives these from the SDK.
      "grpcTransport.caFile",
      "grpcTransport.certFile",
      "grpcTransport.keyFile",
      // An undefined `fallback` is a value, and becomes part of the value's type.
      "Client.prototype.live.fallback",
    ]);
    expect(named(outputs), "programs pass these on to their own types").toEqual([]);
  },
  TIMEOUT_MS,
);

test("every entry point exports Loose, which the declarations of a program may have to name", () => {
  const exportsLoose = (entry: string) =>
    /^export type \{ Loose \}/m.test(readFileSync(entry, "utf8"));
  expect(entries.filter((entry) => !exportsLoose(entry))).toEqual([]);
});

test(
  "the check finds an option without undefined, also nested or returned by a callback",
  () => {
    const source = `import type { Loose } from "@conclave/client";
      export declare function plain(options: { a?: 1; b?: 1 | undefined }): void;
      export declare function nested(options: Loose<{ inner?: { c?: 1 }; retry?: { d?: 1 } }>): void;
      export declare class Made {
        run(optionsOf: (given: Loose<{ e?: 1 }>) => Promise<{ f?: 1 }>): { g?: 1 };
      }`;
    expect(findingsIn(source)).toEqual({
      inputs: ["plain.a", "nested.inner.c", "Made.run.f"],
      outputs: ["Made.run.e"],
    });
  },
  TIMEOUT_MS,
);

test(
  "programs can read, require, extend and pass on the option types, and infer from options",
  () => {
    const source = `import type { CallOptions, ConnectOptions, Duration, OnceOptions, RetryOptions } from "conclave/client";
      import { z } from "zod";
      declare const call: CallOptions;
      declare const settings: ConnectOptions;
      declare const retry: Required<RetryOptions>;
      const retries: number = retry.retries;
      const timeout: Duration = { timeout: 5_000, ...call }.timeout;
      const own: { signal?: AbortSignal } = call;
      const tls: { caFile?: string } | undefined = settings.tls;
      interface Both extends CallOptions, Readonly<typeof own> {}
      const get = <Options extends CallOptions>(options: Options) => client.kv.get("a", options);
      const once = <Result>(run: () => Result, options: OnceOptions<Result>): Promise<Result> =>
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
