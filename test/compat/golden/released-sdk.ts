import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import { gunzipSync } from "node:zlib";
import type * as client from "@conclave/client";

/** Typed as the current SDK. Tests call only what the release had. */
export type Sdk = Pick<typeof client, "connect" | "op">;

/**
 * Loads the SDK that `recorder/sdk.ts` bundled. It shares no code with the current one.
 * @param peers the packages that it loads besides Node's modules, by name
 */
export function loadSdk(file: string, peers: Readonly<Record<string, unknown>> = {}): Sdk {
  const load = (name: string): unknown => peers[name] ?? createRequire(file)(name);
  const source = gunzipSync(readFileSync(file)).toString();
  const module = { exports: {} };
  compileFunction(source, ["module", "require"], { filename: file })(module, load);
  return module.exports as Sdk;
}
