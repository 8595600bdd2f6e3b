// @module-tag packaging
// @module-tag needs/cores

import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { build } from "esbuild";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { PUBLISHED } from "../../../scripts/entries.mjs";

const root = fileURLToPath(new URL("../../..", import.meta.url));

/** `npm test` has built them, with types. */
describe("the package as it is published", { timeout: 120_000 }, () => {
  let tarballs = "";
  beforeAll(() => {
    tarballs = mkdtempSync(join(tmpdir(), "conclave-pack-"));
  });
  afterAll(() => rmSync(tarballs, { recursive: true, force: true }));

  test("publint reports no problems", async () => {
    const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    const { messages } = await publint({ pkgDir: root, strict: true, pack: "npm" });
    expect(messages.map((message) => formatMessage(message, manifest))).toEqual([]);
  });

  test("it has the license, and every entry point has correct types for import, require and older compilers", async () => {
    const args = ["pack", "--json", "--ignore-scripts", "--pack-destination", tarballs];
    const packed = JSON.parse(execFileSync("npm", args, { cwd: root, encoding: "utf8" }));
    const files = packed[0].files.map(({ path }: { path: string }) => path);
    expect(files).toContain("LICENSE");
    const tarball = readFileSync(join(tarballs, packed[0].filename));
    const analysis = await checkPackage(createPackageFromTarballData(new Uint8Array(tarball)));
    if (analysis.types === false) throw new Error("the package has no types");
    expect(analysis.problems).toEqual([]);
  });
});

test("every entry point can be imported from the build, and from the root package", async () => {
  const script = join(root, "scripts/entries.mjs");
  expect(execFileSync(process.execPath, [script], { encoding: "utf8" })).toBe("");
});

test.each(readdirSync(join(root, "packages")))("packages/%s cannot be published", (folder) => {
  const manifest = readFileSync(join(root, "packages", folder, "package.json"), "utf8");
  expect(JSON.parse(manifest).private).toBe(true);
});

test("the root package lists all dependencies of its packages", () => {
  const dependenciesOf = (folder: string): Record<string, string> =>
    JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")).dependencies;
  expect(dependenciesOf(".")).toMatchObject({
    ...dependenciesOf("packages/client"),
    ...dependenciesOf("packages/server"),
  });
});

// An installation from git builds with the dependencies of the root package alone.
test("the root package lists the third-party packages that the server bundles", () => {
  const developmentOf = (folder: string): Record<string, string> =>
    JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")).devDependencies;
  const bundled = Object.entries(developmentOf("packages/server")).filter(
    ([name]) => !name.startsWith("@conclave/"),
  );
  expect(developmentOf(".")).toMatchObject(Object.fromEntries(bundled));
});

// tsup converts chunks to CommonJS with Sucrase, which takes `#name = …` for an assignment to the export `name`.
test("no private field in a CommonJS chunk overwrites an export of the same name", () => {
  const overwriting = PUBLISHED.flatMap((folder) => {
    const dist = join(root, "packages", folder, "dist");
    const chunks = readdirSync(dist).filter((name) => name.endsWith(".cjs"));
    return chunks.flatMap(
      (name) => readFileSync(join(dist, name), "utf8").match(/#\w+ = exports\.\w+/g) ?? [],
    );
  });
  expect(overwriting).toEqual([]);
});

describe("the fencing entry of the SDK", () => {
  test.each(["js", "cjs"])("depends on nothing, not even on Node, as .%s", async (extension) => {
    const { metafile } = await build({
      absWorkingDir: root,
      entryPoints: [`packages/client/dist/fencing.${extension}`],
      bundle: true,
      write: false,
      metafile: true,
      platform: "node",
    });
    const imports = Object.values(metafile.inputs).flatMap((input) => input.imports);
    expect(imports.filter(({ external }) => external).map(({ path }) => path)).toEqual([]);
  });
});
