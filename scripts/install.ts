/**
 * Installs dependencies with the pnpm version that package.json pins, if they have changed since
 * the last installation.
 */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailed, main, readJson, root, runNpm } from "./commands.ts";
import { fingerprintOf, isStamped, writeStamp } from "./fingerprint.ts";
import { withLock } from "./lock.ts";

/** Covers every file that determines the contents of node_modules. */
function installFingerprint(folder: string) {
  if (folder !== ".") {
    const files = ["package.json", "pnpm-lock.yaml", "pnpm-workspace.yaml"];
    return fingerprintOf(files.map((file) => `${folder}/${file}`));
  }
  const packages = readdirSync(join(root, "packages")).map((name) => `packages/${name}`);
  const manifests = [".", "test", ...packages].map((name) => `${name}/package.json`);
  return fingerprintOf([...manifests, "pnpm-lock.yaml", "pnpm-workspace.yaml", ".npmrc"]);
}

/**
 * Removes `NODE_EXTRA_CA_CERTS` from the environment of child processes, except package managers,
 * whose registry may need it. With that variable, Node parses all root certificates at startup,
 * which takes a tenth of a second of CPU time.
 */
export function keepExtraCertificatesForPackageManagers() {
  const { NODE_EXTRA_CA_CERTS } = process.env;
  if (NODE_EXTRA_CA_CERTS === undefined) return;
  process.env.PACKAGE_MANAGER_CA_CERTS = NODE_EXTRA_CA_CERTS;
  delete process.env.NODE_EXTRA_CA_CERTS;
}

/**
 * The environment for a package manager that runs under npm, without the variables in which npm
 * passes on its own settings. CI keeps pnpm from prompting and from redrawing lines.
 */
export function packageManagerEnvironment(): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(
    ([name]) => !/^npm_(config|package|lifecycle)_/i.test(name),
  );
  const { PACKAGE_MANAGER_CA_CERTS: certificates } = process.env;
  return {
    ...(certificates !== undefined && { NODE_EXTRA_CA_CERTS: certificates }),
    ...Object.fromEntries(own),
    CI: "true",
  };
}

/**
 * pnpm is run through npx, so that only Node and git are required.
 * @param folder all but the first are workspaces of their own, installed only by their users
 */
export async function install(
  folder:
    | "."
    | "site"
    | `test/compat/${"hosts" | "postgresql" | "stores"}/programs`
    | "examples/ticket-shop" = ".",
) {
  const stamp = join(root, folder, "node_modules/.conclave-installed");
  if (isStamped(stamp, installFingerprint(folder))) return;
  await withLock("install", async () => {
    const fingerprint = installFingerprint(folder);
    if (isStamped(stamp, fingerprint)) return;
    const { packageManager } = readJson(join(root, "package.json"));
    process.stderr.write(`installing dependencies with ${packageManager} ...\n`);
    const args = ["--yes", packageManager, "install", "--frozen-lockfile", "--ignore-scripts"];
    const { code, output } = await runNpm("npx", args, {
      cwd: join(root, folder),
      env: packageManagerEnvironment(),
      isQuiet: true,
    });
    if (code !== 0) throw new CommandFailed("installing dependencies failed", output);
    if (process.platform === "win32" && folder === ".") provideExec();
    writeStamp(stamp, fingerprint);
  });
}

/**
 * `npm start` begins with `exec`, because npm forwards a signal only to its shell, which the member
 * must therefore replace. cmd has no such command, so this one just runs its arguments.
 */
function provideExec() {
  writeFileSync(join(root, "node_modules/.bin/exec.cmd"), "@%*\r\n");
}

if (import.meta.main) await main(install);
