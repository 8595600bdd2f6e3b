// @module-tag cli
// @module-tag needs/node

import { expect, test } from "vitest";
import { clientCommands } from "./usage.ts";

test.each([
  ["elect", "db ./worker.sh", "put -- before a command"],
  ["elect", "db /usr/bin/worker", "put -- before a command"],
  ["elect", "db worker.mjs", "put -- before a command"],
  ["elect", "--listen db -- worker", "not run with --listen"],
  ["register", "api a:1 --meta a=1,b=2", "repeat --meta"],
] as const)("conclave %s %s warns: %s", (name, line, warning) => {
  const { warnings } = clientCommands[name].parse(line.split(" "), {});
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

test.each([
  ["elect", "db host-1"],
  ["elect", "db http://10.0.0.1:8080/index.js"],
  ["elect", "db /run/db.sock -- ./worker.sh"],
  ["register", "api a:1 --meta tags=a,b --meta query=a=1"],
] as const)("conclave %s %s causes no warning", (name, line) => {
  expect(clientCommands[name].parse(line.split(" "), {}).warnings).toEqual([]);
});
