/** An application that has installed the built package, and whose files are the recipes of docs/guides/hosts.md. */

import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { connect } from "node:net";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { readJson, root } from "../../../scripts/commands.ts";
import { install } from "../../../scripts/install.ts";
import { killGroup } from "../../support/kill-group.ts";
import { RunningCommand } from "../../support/run-command.ts";
import type { Tool } from "../../support/tools.ts";

const PROGRAMS = "test/compat/hosts/programs";
const GUIDE = readFileSync(join(root, "docs/guides/hosts.md"), "utf8");

/** Only detects a hang. */
export const PATIENCE_MS = 300_000;
export const PATIENTLY = { timeout: PATIENCE_MS / 2 } as const;

/** No telemetry and no update checks. */
const OFFLINE = {
  NEXT_TELEMETRY_DISABLED: "1",
  NEXT_IGNORE_INCORRECT_LOCKFILE: "1",
  NO_UPDATE_NOTIFIER: "1",
  PM2_DISABLE_VERSION_CHECK: "true",
  PM2_DISCRETE_MODE: "true",
  PM2_NO_INTERACTION: "true",
} as const;

/** Installs the packages of `programs/package.json`, unless that has been done. */
export async function installed(name: string): Promise<Tool> {
  const present = await install(PROGRAMS).then(
    () => true,
    (error: unknown) => {
      console.warn(error);
      return false;
    },
  );
  return { name, path: join(root, PROGRAMS, "node_modules", name), present };
}

/** The first code block or inline code of a guide that contains `text`. */
export function codeOf(guide: string, text: string): string {
  const page = readFileSync(join(root, `docs/guides/${guide}.md`), "utf8");
  for (const [, block, inline = ""] of page.matchAll(/```\w*\n(.*?)```|`(.*?)`/gs)) {
    if ((block ?? inline).includes(text)) return block ?? inline;
  }
  throw new Error(`${guide}.md has no code with ${text}`);
}

export function isListening(port: number): Promise<boolean> {
  const socket = connect(port, "127.0.0.1");
  return new Promise<boolean>((resolve) => {
    socket.on("connect", () => resolve(true)).on("error", () => resolve(false));
  }).finally(() => socket.destroy());
}

export class Application implements Disposable {
  readonly directory: string;
  readonly #endpoint: string;
  readonly #started: RunningCommand[] = [];

  /** @param endpoint replaces the address in the recipes */
  constructor(endpoint: string) {
    this.#endpoint = endpoint;
    // Below the programs, so that the application finds them.
    const parent = join(root, PROGRAMS, ".cache");
    mkdirSync(parent, { recursive: true });
    this.directory = mkdtempSync(join(parent, "application-"));
    this.write("package.json", '{ "name": "application", "private": true }');
    const built = ["client", "server", "testing"].map((name) => `packages/${name}/dist`);
    for (const path of ["package.json", ...built]) {
      cpSync(join(root, path), this.path("node_modules/conclave", path), { recursive: true });
    }
    this.#copyDependencies(root, join(root, "node_modules"));
  }

  #copyDependencies(ofPackage: string, from: string): void {
    for (const name of Object.keys(readJson(join(ofPackage, "package.json")).dependencies ?? {})) {
      const source = realpathSync(join(from, name));
      cpSync(source, this.path("node_modules", name), { recursive: true, dereference: true });
      this.#copyDependencies(source, dirname(source));
    }
  }

  path(...names: readonly string[]): string {
    return join(this.directory, ...names);
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), text.replaceAll("127.0.0.1:2379", this.#endpoint));
  }

  /** Writes the code block of the guide that starts with this file name to `path`. */
  writeRecipe(name: string, edit = (text: string): string => text, path: string = name): void {
    const block = GUIDE.split("```").find((each) => each.split("\n")[1] === `// ${name}`);
    if (block === undefined) throw new Error(`the guide has no file ${name}`);
    this.write(path, edit(block.slice(block.indexOf("\n") + 1)));
  }

  /** Bundles and minifies a file with its imports, as deployment tools do. */
  async bundle(entry: string, output: string, format: "cjs" | "esm"): Promise<void> {
    await build({
      entryPoints: [this.path(entry)],
      outfile: this.path(output),
      format,
      bundle: true,
      minify: true,
      platform: "node",
      target: "node26",
      tsconfigRaw: {},
    });
  }

  /** Starts a command in the application's directory, in a process group of its own. */
  start(command: readonly string[], variables: NodeJS.ProcessEnv = {}): RunningCommand {
    const env = {
      PATH: process.env.PATH,
      HOME: this.directory,
      NO_COLOR: "1",
      ...OFFLINE,
      ...variables,
    };
    const args = ["-c", 'cd "$0" && exec "$@"', this.directory, ...command];
    const running = new RunningCommand("sh", args, { env, detached: true });
    this.#started.push(running);
    return running;
  }

  /** Runs a command to its end. @returns its stdout and stderr @throws if it fails */
  async run(command: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<string> {
    const { code, stdout, stderr } = await this.start(command, variables).result(PATIENCE_MS);
    if (code !== 0) throw new Error(`${command.join(" ")}: exit code ${code}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  [Symbol.dispose](): void {
    for (const { pid, running } of this.#started) if (running) killGroup(pid);
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}
