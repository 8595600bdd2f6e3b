#!/usr/bin/env node
import { whyUnsupported } from "@conclave/base";
import { CLIENT_COMMAND_NAMES } from "./cli/client/names.ts";
import { maybeCacheCompiledCode } from "./process/compile-cache.ts";

const unsupported = whyUnsupported();
if (unsupported !== null) {
  process.stderr.write(`conclave: ${unsupported}\n`);
  process.exit(1);
}
// Only the speed depends on this guess: either program finds the command itself.
const args = process.argv.slice(2);
const words = args[0]?.startsWith("-") ? args : args.slice(0, 1);
if (CLIENT_COMMAND_NAMES.some((name) => words.includes(name))) {
  maybeCacheCompiledCode(process.env);
  await import("./cli/client-program.ts");
}
await import("./cli/program.ts");
