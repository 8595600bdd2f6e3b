// @module-tag packaging
// @module-tag needs/processes

import { join } from "node:path";
import { expect, test } from "vitest";
import { readJson, root, run } from "../../../scripts/commands.ts";

const { scripts } = readJson(join(root, "package.json"));

const AS_OLDER_NODE = `
  delete Map.prototype.getOrInsertComputed;
  Object.defineProperty(process.versions, "node", { value: "24.1.0" });`;

test.each([
  // Node 20 does not run TypeScript.
  ["npm start", ["--no-strip-types", ...scripts.prestart.split(" ").slice(1)]],
  ["npm test", ["--no-strip-types", ...scripts.test.split(" ").slice(1)]],
  ["the command", [join(root, "packages/server/dist/cli.js"), "version"]],
  ["the SDK", ["-e", 'require("conclave/client").createClient("127.0.0.1:1")']],
  ["startServer", ["-e", 'require("conclave/server").startServer()']],
])("on an older Node, %s names the version that it needs", async (_, args) => {
  const preload = `--import=data:text/javascript,${encodeURIComponent(AS_OLDER_NODE)}`;
  const { code, output } = await run(process.execPath, [preload, ...args], { isQuiet: true });
  expect([code, output]).toEqual([1, expect.stringContaining("needs Node.js 26 or later")]);
});
