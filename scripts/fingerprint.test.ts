// @module-tag tooling
// @module-tag needs/node

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { fingerprintOf } from "./fingerprint.ts";

const PATHS = ["src", "package.json", "not-there-yet"];
let root = "";

function write(path: string, content: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conclave-fingerprint-"));
  write("src/index.ts", "1");
  write("package.json", "{}");
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

describe("a step is repeated", () => {
  test.each([
    { why: "a source changed", path: "src/index.ts" },
    { why: "a source was added", path: "src/deep/er.ts" },
    { why: "an individually listed file changed", path: "package.json" },
    { why: "a missing path was created", path: "not-there-yet" },
  ])("when $why", ({ path }) => {
    const before = fingerprintOf(PATHS, root);
    write(path, "// changed");
    expect(fingerprintOf(PATHS, root)).not.toBe(before);
  });

  test("when a source was renamed", () => {
    const before = fingerprintOf(PATHS, root);
    rmSync(join(root, "src/index.ts"));
    write("src/main.ts", "1");
    expect(fingerprintOf(PATHS, root)).not.toBe(before);
  });
});

describe("a step is not repeated", () => {
  test.each([
    { why: "only a test changed", path: "src/index.test.ts", content: "2" },
    { why: "an unrelated file changed", path: "dist/index.js", content: "2" },
    { why: "a file was only touched", path: "src/index.ts", content: "1" },
  ])("when $why", ({ path, content }) => {
    const before = fingerprintOf(PATHS, root);
    write(path, content);
    expect(fingerprintOf(PATHS, root)).toBe(before);
  });
});

const scripts = readdirSync(import.meta.dirname).filter((name) => name.endsWith(".mjs"));

test.each(scripts)("%s starts in a fresh clone, where nothing is installed yet", (name) => {
  const source = readFileSync(join(import.meta.dirname, name), "utf8");
  const imports = source.matchAll(/^(?:import|export)\b[^;]*?from "([^"]+)";/gm);
  const packages = [...imports].filter(([, from = ""]) => !/^(node:|\.\/)/.test(from));
  expect(packages).toEqual([]);
});
