// @module-tag packaging
// @module-tag needs/cores
// @module-tag ci
// @module-tag repeat/full

import { existsSync } from "node:fs";
import {
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  realpath,
  rm,
  symlink,
  writeFile,
} from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readJson, root, run } from "../../../scripts/commands.ts";
import { EXAMPLE_ADDRESS, guideExamples, SCOPE } from "../../docs/examples.ts";
import { isFullSuite } from "../../support/full.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { bun, deno, missingOf, npm, type Tool } from "../../support/tools.ts";
import {
  COMPUTING_HOLDER,
  CREDENTIALS_PROGRAM,
  kitProgram,
  LIBRARY,
  LOCKED,
  lockingProgram,
  SELF_DEADLOCK,
  SIMULATED,
  TURN_TAKER,
  VITEST_TEST,
} from "./programs.ts";
import { emptyProject, packRoot, succeed } from "./project.ts";

const timeout = 120_000;
const FILES = {
  "member.mjs": lockingProgram("conclave/client", "conclave/server"),
  "kit.mjs": kitProgram(),
  "kit.cjs": kitProgram("require"),
  "self-deadlock.mjs": SELF_DEADLOCK,
  "computing-holder.mjs": COMPUTING_HOLDER,
  "turn-taker.mjs": TURN_TAKER,
  "kit.test.js": VITEST_TEST,
};

let folder = "";
let tarball = "";
/** A project in which npm has installed only the tarball. */
let project = "";
let server: ProcessCluster;
let endpoint = "";

async function newProject(): Promise<string> {
  const created = await emptyProject(folder);
  for (const [name, text] of Object.entries(FILES)) await writeFile(join(created, name), text);
  return created;
}

/** Makes a package that this repository has installed visible from `directory`. */
async function link(directory: string, name: string, from = root): Promise<void> {
  const path = join(directory, "node_modules", name);
  await mkdir(dirname(path), { recursive: true });
  await symlink(await realpath(join(from, "node_modules", name)), path);
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "conclave-package-"));
  tarball = await packRoot(folder);
  project = await newProject();
  await succeed(project, ["npm", "install", "--no-audit", tarball]);
  server = await ProcessCluster.start({ kind: "conclave" });
  endpoint = server.endpoints[0]!;
}, timeout);

afterAll(async () => {
  await server?.[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
}, timeout);

describe("a project that installed the tarball", { timeout }, () => {
  test("has no install script among its dependencies", async () => {
    const lock = await readFile(join(project, "package-lock.json"), "utf8");
    expect(lock).toContain("node_modules/conclave");
    expect(lock).not.toContain("hasInstallScript");
  });

  test.each([
    ["client/dist", ["is-network-error", "p-retry"]],
    ["server/dist", ["bcryptjs", "croner", "jose", "p-retry", "preact", "x509"]],
    ["server/dist/level", ["classic-level", "leveldb-1.20", "snappy"]],
  ])("has the licenses of the third-party code in %s", async (path, names) => {
    const file = join(project, "node_modules/conclave/packages", path, "LICENSES");
    const text = await readFile(file, "utf8");
    for (const name of names) expect(text).toContain(`# ${name}\n`);
  });

  test("bundles only libraries that SECURITY.md names, and their dependencies", async () => {
    const read = (...path: string[]) => readFile(join(...path), "utf8");
    const { dependencies, devDependencies } = JSON.parse(await read(root, "package.json"));
    const folders = ["client/dist", "server/dist", "server/dist/level"];
    const licenses = await Promise.all(
      folders.map((path) => read(project, "node_modules/conclave/packages", path, "LICENSES")),
    );
    const bundled = Object.keys({ ...dependencies, ...devDependencies }).filter((name) =>
      licenses.some((text) => text.includes(`# ${name.split("/").at(-1)}\n`)),
    );
    expect(bundled).toContain("level");
    const policy = await read(root, "SECURITY.md");
    expect(bundled.filter((name) => !policy.includes(`\`${name}\``))).toEqual([]);
  });

  test("has every page, image and file that its pages link to", async () => {
    const installed = join(project, "node_modules/conclave");
    const targets: string[] = [];
    for (const page of await readdir(installed, { recursive: true })) {
      if (!page.endsWith(".md") || page.includes("node_modules")) continue;
      const text = await readFile(join(installed, page), "utf8");
      const links = text
        .replaceAll(/^ *```[\s\S]*?^ *```$/gm, "")
        .matchAll(/\]\((?!\w+:)([^)#\s]+)/g);
      targets.push(...[...links].map(([, link = ""]) => join(dirname(page), link)));
    }
    expect(targets).toContain("docs/console.png");
    expect(targets.filter((target) => !existsSync(join(installed, target)))).toEqual([]);
  });

  test("has no source maps, and no file that refers to one", async () => {
    const installed = join(project, "node_modules/conclave");
    const files = await readdir(installed, { recursive: true });
    expect(files.filter((file) => file.endsWith(".map"))).toEqual([]);
    for (const file of files.filter((name) => /\.c?[jt]s$/.test(name))) {
      const text = await readFile(join(installed, file), "utf8");
      expect(text.includes("//# sourceMappingURL"), file).toBe(false);
    }
  });

  test("shares one SDK between the kit and conclave/client under require", async () => {
    expect(await succeed(project, ["node", "kit.cjs"])).toBe(SIMULATED);
  });

  test.each(["mjs", "cjs"])(
    "loads its credential libraries on demand in .%s",
    async (extension) => {
      const fixture = join(root, "packages/server/src/testing/released-credentials.json");
      const { authority, emptyCrl } = readJson(fixture);
      const program = `credentials.${extension}`;
      const files = { "ca.crt": authority.cert, "ca.key": authority.key, "ca.crl": emptyCrl };
      for (const [name, text] of Object.entries({ ...files, [program]: CREDENTIALS_PROGRAM })) {
        await writeFile(join(project, name), text);
      }
      const output = await succeed(project, ["node", program]);
      expect(output.trim()).toBe("loaded: false\nloaded: true\nsigned in");
    },
  );

  test("runs a Vitest test that uses the kit", async () => {
    const vitest = join(root, "node_modules/vitest/vitest.mjs");
    const args = ["run", "--globals", `--testTimeout=${timeout}`, "kit.test.js"];
    const output = await succeed(project, ["node", vitest, ...args]);
    expect(output).toMatch(/Tests +1 passed \(1\)/);
  });

  test("lets two processes take turns on a lock", async () => {
    const take = (name: string) =>
      succeed(project, ["node", "turn-taker.mjs", name], { ENDPOINT: endpoint });
    await Promise.all([take("a"), take("b")]);
    expect(await readFile(join(project, "turns.log"), "utf8")).toMatch(
      /^(enter (\w)\nleave \2\nenter (?!\2)(\w)\nleave \3\n)\1{4}$/,
    );
  });

  test("emits the declarations of a library whose types are inferred from the SDK", async () => {
    const library = join(project, "library");
    await link(library, "@types/node");
    for (const name of ["index.mts", "index.cts"]) await writeFile(join(library, name), LIBRARY);
    const compilerOptions = {
      module: "nodenext",
      types: ["node"],
      declaration: true,
      skipLibCheck: true,
    };
    await writeFile(join(library, "tsconfig.json"), JSON.stringify({ compilerOptions }));
    await succeed(library, ["node", join(root, "node_modules/typescript-native/bin/tsc")]);
    for (const name of ["index.d.mts", "index.d.cts"]) {
      expect(await readFile(join(library, name), "utf8")).toContain('import("conclave/client")');
    }
  });

  test("compiles and runs the examples of the README and the guides", async () => {
    const examples = guideExamples();
    const guides = join(project, "guides");
    await mkdir(guides);
    // The frameworks that examples name are the user's own dependencies.
    const imports = examples.flatMap(({ source }) => [
      ...source.matchAll(/^import [^"]*"((?:@[^/"]+\/)?[^/":]+)[/"]/gm),
    ]);
    const peers = Object.keys(readJson(join(root, "package.json")).peerDependencies);
    const frameworks = new Set([...imports.map(([, name]) => name!), ...peers]);
    frameworks.delete("conclave");
    for (const name of frameworks) await link(project, name, join(root, "test"));
    await link(project, "@types/express", join(root, "test"));
    await link(project, "@types/node");

    await writeFile(join(guides, "scope.d.ts"), SCOPE);
    for (const [index, { source }] of examples.entries()) {
      await writeFile(join(guides, `${index}.ts`), source.replaceAll(EXAMPLE_ADDRESS, endpoint));
    }
    const compilerOptions = {
      module: "nodenext",
      target: "es2022",
      lib: ["esnext"],
      types: ["node"],
      strict: true,
      skipLibCheck: true,
    };
    await writeFile(join(guides, "tsconfig.json"), JSON.stringify({ compilerOptions }));
    await succeed(guides, ["node", join(root, "node_modules/typescript-native/bin/tsc")]);

    const main = `
      import { connect } from "conclave/client";
      for (const [index, title] of ${JSON.stringify(examples.map(({ title }) => title))}.entries()) {
        console.log("==", title);
        globalThis.client = await connect(process.env.ENDPOINT, { namespace: "example-" + index + "/" });
        await import("./" + index + ".js");
        await client.close();
      }
      process.stdout.write("== done\\n", () => process.exit(0)); // Some examples leave a server running.`;
    await writeFile(join(guides, "main.js"), main);
    expect(await succeed(guides, ["node", "main.js"], { ENDPOINT: endpoint })).toContain("== done");
  });

  test("can bundle a member, which then needs level installed beside it", async () => {
    const elsewhere = await emptyProject(folder);
    await build({
      entryPoints: [join(project, "member.mjs")],
      outfile: join(elsewhere, "bundle.mjs"),
      bundle: true,
      platform: "node",
      format: "esm",
      external: ["level"],
      banner: {
        js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);',
      },
    });
    const env = { PATH: process.env.PATH, DATA: "data" };
    const start = () => run("node", ["bundle.mjs"], { cwd: elsewhere, env, isQuiet: true });
    expect((await start()).output).toMatch(/cannot load LevelDB .*; run "npm install level@10"/);
    await link(elsewhere, "level");
    expect((await start()).output).toMatch(LOCKED);
  });
});

/** npx downloads a package manager once. */
const viaNpx = (name: string, command: string) => [
  "npx",
  "--yes",
  "--prefer-offline",
  "--package",
  name,
  "--",
  command,
];
const { packageManager } = readJson(join(root, "package.json"));

/** `isPnp`: the project has no node_modules, so programs are started through the manager. */
const MANAGERS: readonly { name: string; tool: Tool; command: string[]; isPnp?: boolean }[] = [
  { name: "pnpm 10", tool: npm, command: viaNpx("pnpm@10.34.9", "pnpm") },
  { name: "pnpm 12", tool: npm, command: viaNpx(packageManager, "pnpm") },
  { name: "Yarn 1", tool: npm, command: viaNpx("yarn@1.22.22", "yarn") },
  { name: "Yarn 4", tool: npm, command: viaNpx("@yarnpkg/cli-dist@4.19.0", "yarn"), isPnp: true },
  { name: "Bun", tool: bun, command: [bun.path] },
];

for (const { name, tool, command, isPnp = false } of isFullSuite ? MANAGERS : []) {
  test.skipIf(!tool.present)(
    `${name} installs the tarball without build scripts; a member on disk, the kit and the command work${missingOf([tool])}`,
    { timeout },
    async () => {
      const own = await newProject();
      const registry = (
        await succeed(own, ["npm", "config", "get", "registry", "--silent"])
      ).trim();
      const variables = {
        npm_config_registry: registry,
        YARN_REGISTRY: isPnp ? undefined : registry,
        YARN_NPM_REGISTRY_SERVER: isPnp ? registry : undefined,
        // Yarn would keep every tarball that it has seen in the user's home.
        YARN_CACHE_FOLDER: join(own, ".cache"),
        YARN_ENABLE_GLOBAL_CACHE: "false",
        DATA: "data",
      };
      const output = await succeed(own, [...command, "add", `conclave@file:${tarball}`], variables);
      expect(output).not.toMatch(/build script|postinstall|must be built/i);
      const node = isPnp ? [...command, "node", "--no-warnings"] : ["node"];
      const bin = isPnp ? [...command, "conclave"] : ["node_modules/.bin/conclave"];
      expect(await succeed(own, [...node, "member.mjs"], variables)).toMatch(/^held with fence/m);
      expect(await succeed(own, [...node, "kit.mjs"], variables)).toContain(SIMULATED);
      expect(await succeed(own, [...bin, "version"], variables)).toMatch(/^Conclave Version: /m);
    },
  );
}

const node: Tool = { name: "this Node", path: process.execPath, present: true };

const RUNTIMES = isFullSuite ? [node, deno, bun] : [node];

function outputOf(tool: Tool, file: string, variables: NodeJS.ProcessEnv = {}): Promise<string> {
  const start = tool === deno ? [tool.path, "run", "--allow-all"] : [tool.path];
  return succeed(project, [...start, file], { ENDPOINT: endpoint, ...variables });
}

// These mostly wait, so they run together.
for (const tool of RUNTIMES) {
  test
    .skipIf(!tool.present)
    .concurrent(
      `on ${tool.name}, a keep-alive worker keeps a lock while the main thread is blocked${missingOf([tool])}`,
      { timeout },
      async () => expect(await outputOf(tool, "computing-holder.mjs")).toBe("still held\n"),
    );
}

for (const tool of RUNTIMES) {
  describe.skipIf(!tool.present)(`on ${tool.name}${missingOf([tool])}`, { timeout }, () => {
    test.concurrent("a request for a lock that its own task holds fails with DEADLOCK", async () => {
      expect(await outputOf(tool, "self-deadlock.mjs")).toBe("DEADLOCK DEADLOCK DEADLOCK\n");
    });

    test.concurrent("the kit simulates a cluster", async () => {
      expect(await outputOf(tool, "kit.mjs")).toBe(SIMULATED);
    });

    if (tool === bun) {
      test.concurrent("a member refuses to start, and explains how to run one", async () => {
        const { code, output } = await run(tool.path, ["member.mjs"], {
          cwd: project,
          isQuiet: true,
        });
        expect(output).toMatch(/error: a Conclave server cannot run on Bun.*"conclave serve/);
        expect(code).toBe(1);
      });

      test.concurrent("conclave serve refuses to start", async () => {
        const args = ["node_modules/conclave/packages/server/dist/cli.js", "serve"];
        const { code, output } = await run(tool.path, args, { cwd: project, isQuiet: true });
        expect(output).toContain("a Conclave server cannot run on Bun");
        expect(code).toBe(1);
      });
    } else {
      test.concurrent("a member on disk serves gRPC and HTTP", async () => {
        const DATA = await mkdtemp(join(folder, "data-"));
        expect(await outputOf(tool, "member.mjs", { DATA })).toMatch(LOCKED);
      });
    }
  });
}
