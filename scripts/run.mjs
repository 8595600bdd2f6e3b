// @ts-check
/** `node scripts/run.mjs NAME [ARGUMENT …]`: bundles one of the programs below from the current sources, and runs it. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { build as buildPackages } from "./build.ts";
import { CommandFailed, main, root, run } from "./commands.ts";
import { install } from "./install.ts";

/**
 * @typedef {object} Program
 * @property {Record<string, string>} files its entry points: `main` is started, and the others are written to the same folder
 * @property {readonly string[]} [built] packages that it uses in their published form
 * @property {boolean} [isSimulation] whether it is bundled with all dependencies, except LevelDB and threads
 */

/** @type {Record<string, Program>} */
const PROGRAMS = {
  sim: { files: { main: "test/simulation/main.ts" }, isSimulation: true },
  mutants: { files: { main: "test/simulation/mutants/main.ts" }, built: ["client", "server"] },
  chaos: { files: { main: "test/chaos/main.ts" }, built: ["server"] },
  endurance: {
    files: {
      main: "test/endurance/main.ts",
      client: "test/endurance/client.ts",
      "member-probe": "test/endurance/member-probe.ts",
    },
    built: ["client", "server"],
  },
  bench: {
    files: {
      main: "test/bench/main.ts",
      worker: "test/bench/sdk/worker.ts",
      "floor-server": "test/bench/locks/floor-server.ts",
      "fleet-clients": "test/bench/fleet/clients.ts",
      "fleet-sender": "test/bench/fleet/sender.ts",
      "fleet-witness": "test/bench/fleet/witness.ts",
      "takeover-holder": "test/bench/takeover/holder.ts",
      "application-route": "test/bench/application/route.ts",
      "application-holder": "test/bench/application/holder.ts",
    },
    built: ["client", "server", "testing"],
  },
};

await main(async () => {
  const [name = "", ...args] = process.argv.slice(2);
  const program = PROGRAMS[name];
  if (program === undefined) {
    throw new CommandFailed(
      `unknown program "${name}"; expected ${Object.keys(PROGRAMS).join(", ")}`,
    );
  }
  await install();
  if (program.built !== undefined) await buildPackages(program.built, { hasTypes: false });
  // At the same depth as `test/bench`, because the programs locate repository files by relative paths.
  const folder = join(root, `test/dist-${name}-${process.pid}`);
  try {
    await bundle(program, folder);
    const { code } = await run(process.execPath, [
      "--enable-source-maps",
      join(folder, "main.mjs"),
      ...args,
    ]);
    process.exitCode = code;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

/** @param {Program} program @param {string} folder */
async function bundle({ files, isSimulation = false }, folder) {
  const { build } = await import("esbuild"); // installed by now
  const { simulationBuild } = await import("./simulation-build.mjs");
  await build({
    ...(isSimulation
      ? simulationBuild(root)
      : {
          bundle: true,
          platform: "node",
          format: "esm",
          target: "node26",
          packages: "external",
          // Not published, so not built.
          alias: Object.fromEntries(
            ["base", "rpc", "wire"].map((name) => [
              `@conclave/${name}`,
              `./packages/${name}/src/index.ts`,
            ]),
          ),
        }),
    absWorkingDir: root,
    entryPoints: files,
    outdir: folder,
    outExtension: { ".js": ".mjs" },
    sourcemap: "inline",
    sourcesContent: false, // every process parses the map when it starts
  });
}
