// @module-tag packaging
// @module-tag needs/processes
// @module-tag ci

import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { expectNoWorse } from "../../support/figures.ts";

test("the bundle of a program that uses the SDK is no larger than with the last release", async () => {
  const { outputFiles } = await build({
    stdin: { contents: 'export { createClient } from "conclave/client";', resolveDir: root },
    bundle: true,
    minify: true,
    write: false,
    platform: "node",
    format: "esm",
  });
  const { contents } = outputFiles[0]!;
  await expectNoWorse("bundle", "createClient, minified", contents.length);
  await expectNoWorse("bundle", "createClient, minified and gzipped", gzipSync(contents).length);
});
