// @module-tag packaging
// @module-tag needs/cores

import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { kitProgram, LOCKED, lockingProgram, SIMULATED } from "./programs.ts";
import { emptyProject, succeed } from "./project.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const packages = ["client", "server", "testing"].map((name) => join(root, "packages", name));
const { packageManager } = JSON.parse(await readFile(join(root, "package.json"), "utf8"));
const npm = ["npm"];
const pnpm = ["npx", "--yes", packageManager];

/** The installation methods: the sources, the command, and the resulting package scope. */
const WAYS: readonly {
  readonly way: string;
  readonly scope: string;
  readonly add: readonly string[];
  readonly sources: (project: string) => Promise<readonly string[]>;
}[] = [
  {
    way: "from git, at the last commit",
    scope: "conclave",
    add: [...npm, "install"],
    sources: async () => [`git+file://${root}`],
  },
  {
    way: "from local folders",
    scope: "@conclave",
    add: [...npm, "install"],
    sources: async () => packages,
  },
  {
    way: "from tarballs of npm pack",
    scope: "@conclave",
    add: [...npm, "install"],
    sources: (project) => packed(npm, project),
  },
  {
    way: "from tarballs of pnpm pack",
    scope: "@conclave",
    add: [...pnpm, "add"],
    sources: (project) => packed(pnpm, project),
  },
];

test.each(WAYS)(
  "a new project that installs Conclave $way can run a member, acquire a lock, and use the testing kit and the command",
  async ({ scope, add, sources }) => {
    const project = await emptyProject(tmpdir());
    onTestFinished(() => rm(project, { recursive: true, force: true }));
    await writeFile(join(project, "kit.mjs"), kitProgram(scope));
    await writeFile(
      join(project, "program.mjs"),
      lockingProgram(`${scope}/client`, `${scope}/server`),
    );
    await succeed(project, [...add, ...(await sources(project))]);
    expect(await succeed(project, ["node", "program.mjs"])).toMatch(LOCKED);
    expect(await succeed(project, ["node", "kit.mjs"])).toBe(SIMULATED);
    expect(await succeed(project, ["npx", "--no-install", "conclave", "version"])).toMatch(
      /^Conclave Version: /m,
    );
  },
  600_000,
);

/** Packs each package as it would be published. @returns the tarballs */
async function packed(manager: readonly string[], project: string): Promise<string[]> {
  for (const directory of packages) {
    await succeed(directory, [...manager, "pack", "--pack-destination", project]);
  }
  const files = await readdir(project);
  return files.filter((file) => file.endsWith(".tgz")).map((file) => join(project, file));
}
