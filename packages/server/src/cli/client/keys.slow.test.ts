// @module-tag cli
// @module-tag needs/processes
// @module-tag ci

import { connect } from "@conclave/client";
import { expect, onTestFinished, test } from "vitest";
import { startServer } from "../../lifecycle/server.ts";
import { IN_MEMORY } from "../../testing/running-member.ts";
import type { Connected } from "./context.ts";
import { runGet } from "./keys.ts";

test.each([
  { count: 0, valueBytes: 1, writes: 0 },
  { count: 1_500, valueBytes: 1, writes: 3 },
  { count: 5, valueBytes: 40_000, writes: 3 },
])(
  "get prints $count values of $valueBytes bytes in order, with $writes writes",
  { timeout: 60_000 },
  async ({ count, valueBytes, writes }) => {
    const server = await startServer(IN_MEMORY);
    onTestFinished(() => server.close());
    await using client = await connect(server.clientUrls, { timeout: "1m" });
    const keys = Array.from({ length: count }, (_, at) => `k/${at}`).sort();
    const value = "v".repeat(valueBytes);
    await Promise.all(keys.map((key) => client.kv.put(key, value)));
    const printed: string[][] = [];
    const print: Connected<"get">["print"] = async (...lines) => {
      printed.push(lines.map((line) => Buffer.from(line).toString()));
    };
    const args = { target: { prefix: "k/" }, isValueOnly: false };
    await runGet({ client, args, print } as Connected<"get">);
    expect(printed.flat()).toEqual(keys.flatMap((key) => [key, value]));
    expect(printed).toHaveLength(writes);
  },
);
