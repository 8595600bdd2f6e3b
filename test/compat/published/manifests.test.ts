// @module-tag packaging
// @module-tag needs/cores

import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { build } from "esbuild";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { publicEntries } from "./project.ts";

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
    const entrypoints = publicEntries().map(([name]) => `.${name.slice("conclave".length)}`);
    const contents = createPackageFromTarballData(new Uint8Array(tarball));
    const analysis = await checkPackage(contents, { entrypoints });
    if (analysis.types === false) throw new Error("the package has no types");
    expect(analysis.problems).toEqual([]);
  });
});

test("require and import give the same copy of every entry point, and no chunk is one", () => {
  const names = publicEntries().map(([name]) => name);
  const program = `
    const load = async (name) => Object.entries(await import(name)).every(([key, value]) => require(name)[key] === value);
    Promise.all(${JSON.stringify(names)}.map(load)).then((same) => console.log(same.join()));`;
  const output = execFileSync(process.execPath, ["-e", program], { cwd: root, encoding: "utf8" });
  expect(output.trim()).toBe(names.map(() => true).join());
  const { resolve } = createRequire(join(root, "package.json"));
  const files = readdirSync(join(root, "packages/client/dist")).filter((it) => it.endsWith(".js"));
  const others = files
    .map((file) => `conclave/client/${file.slice(0, -".js".length)}`)
    .filter((name) => !names.includes(name));
  for (const name of others) expect(() => resolve(name), name).toThrow(/not defined by "exports"/);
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
