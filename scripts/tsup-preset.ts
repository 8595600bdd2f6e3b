import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Plugin, transform } from "esbuild";
import type { Options } from "tsup";
import { scriptModules } from "./script-modules.ts";
import { packages, sources } from "./sources.mjs";

/** Declarations of all sources, which build.mjs has the compiler write before tsup runs. */
const declarations = join(packages, "../.cache/declarations");

/**
 * Node 20 and 22 define the symbols of `using` in their main realm only; code that runs in another one, as jest makes for each
 * file of tests, would have classes whose `[Symbol.dispose]` is a method named "undefined". esbuild's helpers for
 * `using` look for the same registered symbols.
 */
const DISPOSAL_SYMBOLS = `for (const name of ["dispose", "asyncDispose"])
  if (!Symbol[name]) Object.defineProperty(Symbol, name, { value: Symbol.for("Symbol." + name) });`;

/**
 * The second line of a program, for a shell: its comment hides it from JavaScript. systemd believes no process but the main one that a
 * service is ready (`NotifyAccess=main`, its default), and Node cannot make the socket that systemd listens to. So Perl, which systems with
 * systemd have, opens it and becomes Node.
 */
const CONNECTED_TO_SYSTEMD = [
  "eval q{use Socket; $^F = 99; my $path = $ENV{NOTIFY_SOCKET}; $path =~ s/^@/\\0/;",
  "socket(S, AF_UNIX, SOCK_DGRAM, 0) && connect(S, sockaddr_un($path)) && ($ENV{CONCLAVE_NOTIFY_FD} = fileno S)};",
  'exec @ARGV or die "$ARGV[0]: $!\\n"',
].join(" ");
/** Node resets an ignored SIGHUP, so the shell checks for `nohup`: it cannot trap a signal that was ignored when it started. */
const DETECT_NOHUP =
  'h=1; trap h= HUP; kill -HUP $$; trap - HUP; test "$h" && export CONCLAVE_NOHUP=1;';
const PROGRAM_START = `#!/usr/bin/env sh
":" /*; ${DETECT_NOHUP} test "$NOTIFY_SOCKET" && command -v perl >/dev/null && exec perl -e '${CONNECTED_TO_SYSTEMD}' node "$0" "$@"; exec node "$0" "$@" # */;`;

/** Programs begin with a line that names Node. No line is added: the source map counts them. */
const programStart: NonNullable<Options["plugins"]>[number] = {
  name: "program-start",
  renderChunk: (code) => ({ code: code.replace(/^#!.*\n/, () => PROGRAM_START) }),
};

/**
 * tsup converts chunks to CommonJS with Sucrase, which writes invalid code for a class that has both fields and `super(), …` in its
 * constructor, as jose's errors do. This plugin removes the field syntax first.
 */
const joseWithoutClassFields: Plugin = {
  name: "jose-without-class-fields",
  setup({ onLoad }) {
    onLoad({ filter: /node_modules[\\/]jose[\\/].*errors\.js$/ }, async ({ path }) => {
      const supported = { "class-field": false, "class-static-field": false };
      return { contents: (await transform(await readFile(path), { supported })).code };
    });
  },
};

export interface PublishedPackage {
  /** What can be imported, by the name of the file it is built into: its source below `packages`. */
  readonly entries: Readonly<Record<string, string>>;
  /** Programs, which nobody imports. */
  readonly programs?: Readonly<Record<string, string>>;
  /** Packages that stay imports; all other `@conclave/*` packages are bundled in, for they are not published. */
  readonly external?: RegExp;
  /** Dependencies that are ES modules only, which `require` cannot load on every Node we support. */
  readonly bundledForRequire?: readonly string[];
  readonly inject?: string[];
}

/** How a package that is published is built: as ES modules and for `require`, for Node 20, with one declaration file an entry. */
export function published(options: PublishedPackage): Options[] {
  const { entries, programs = {}, external, bundledForRequire = [], inject = [] } = options;
  const isBundled = ([name]: readonly [string, string]) => external?.test(name) !== true;
  const bundled = sources.filter(isBundled);
  const sourceOf = (file: string) => join(packages, file);
  const code: Options = {
    target: "node20.15",
    platform: "node",
    sourcemap: true,
    splitting: true,
    treeshake: false,
    removeNodeProtocol: false, // Deno needs the prefix `node:` outside node_modules
    clean: false, // build.mjs empties dist; two configurations of one package would empty each other's
    inject,
    external: external === undefined ? [] : [external],
    noExternal: bundled.map(([name]) => name),
    banner: { js: DISPOSAL_SYMBOLS },
    esbuildPlugins: [scriptModules],
    plugins: [programStart],
    esbuildOptions(esbuild) {
      esbuild.alias = Object.fromEntries(bundled.map(([name, file]) => [name, sourceOf(file)]));
    },
  };
  const types: Options = {
    entry: mapValues(entries, sourceOf), // none is built, yet tsup wants some
    format: ["esm", "cjs"],
    clean: false,
    dts: {
      only: true,
      entry: mapValues(entries, (file) => join(declarations, file.replace(/\.ts$/, ".d.ts"))),
      compilerOptions: {
        baseUrl: declarations,
        paths: Object.fromEntries(
          bundled.map(([name, file]) => [name, [file.replace(/\.ts$/, ".d.ts")]]),
        ),
      },
    },
  };
  return [
    { ...code, format: ["esm"], entry: mapValues({ ...entries, ...programs }, sourceOf) },
    {
      ...code,
      format: ["cjs"],
      define: { "import.meta.url": "__filename" }, // used only for `createRequire`, which accepts both
      entry: mapValues(entries, sourceOf),
      esbuildPlugins: [scriptModules, joseWithoutClassFields],
      noExternal: [...bundled.map(([name]) => name), ...bundledForRequire],
    },
    // `npm start` runs the code and has no use for declarations.
    ...(process.env.CONCLAVE_BUILD_TYPES === "0" ? [] : [types]),
  ];
}

function mapValues(
  record: Readonly<Record<string, string>>,
  change: (value: string) => string,
): Record<string, string> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]));
}
