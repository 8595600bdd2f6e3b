// @module-tag cli
// @module-tag needs/node

import { expect, test } from "vitest";
import { clientCommands } from "./usage.ts";

test.each([
  ["db ./worker", "put -- before a command"],
  ["db worker.mjs", "put -- before a command"],
  ["--listen db -- worker", "--listen takes no command"],
])("conclave elect %s is refused: %s", (line, message) => {
  expect(() => clientCommands.elect.parse(line.split(" "), {})).toThrow(message);
});

test.each([
  ["elect", "db /usr/bin/worker", "put -- before a command"],
  ["register", "api a:1 --meta a=1,b=2", "repeat --meta"],
] as const)("conclave %s %s warns: %s", (name, line, warning) => {
  const { warnings } = clientCommands[name].parse(line.split(" "), {});
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

test.each([
  ["elect", "db host-1"],
  ["elect", "db api.example.sh"],
  ["elect", "db http://10.0.0.1:8080/index.js"],
  ["elect", "db /run/db.sock -- ./worker.sh"],
  ["register", "api a:1 --meta tags=a,b --meta query=a=1"],
] as const)("conclave %s %s causes no warning", (name, line) => {
  expect(clientCommands[name].parse(line.split(" "), {}).warnings).toEqual([]);
});
