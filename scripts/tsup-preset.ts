import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Plugin, transform } from "esbuild";
import type { Options } from "tsup";
import { requiredBuiltins } from "./required-builtins.ts";
import { scriptModules } from "./script-modules.ts";
import { packages, sources } from "./sources.mjs";

/** The declaration files that build.mjs generates before it runs tsup. */
const declarations = join(packages, "../.cache/declarations");

/**
 * Node 20 and 22 define the `using` symbols only in the main realm. In another realm, such as the one that Jest creates for each
 * test file, `[Symbol.dispose]` would define a method named "undefined". esbuild's `using` helpers look for the same registered
 * symbols.
 */
const DISPOSAL_SYMBOLS = `for (const name of ["dispose", "asyncDispose"])
  if (!Symbol[name]) Object.defineProperty(Symbol, name, { value: Symbol.for("Symbol." + name) });`;

/**
 * Perl code for the shell line of a program, which a comment hides from JavaScript. By default (`NotifyAccess=main`), systemd accepts
 * a readiness notification only from the main process, and Node cannot create the datagram socket for it. Perl, which is usually
 * installed alongside systemd, opens the socket and then executes Node.
 */
const CONNECTED_TO_SYSTEMD = [
  "eval q{use Socket; $^F = 99; my $path = $ENV{NOTIFY_SOCKET}; $path =~ s/^@/\\0/;",
  "socket(S, AF_UNIX, SOCK_DGRAM, 0) && connect(S, sockaddr_un($path)) && ($ENV{CONCLAVE_NOTIFY_FD} = fileno S)};",
  'exec @ARGV or die "$ARGV[0]: $!\\n"',
].join(" ");
/** Node resets an ignored SIGHUP, so the shell checks for `nohup`: it cannot trap a signal that was ignored when it started. */
const DETECT_NOHUP =
  'h=1; trap h= HUP; kill -HUP $$; trap - HUP; test "$h" && export CONCLAVE_NOHUP=1;';
/**
 * The first process of a container has to collect orphans, which Node cannot do. For `conclave register`, the shell stays in that role and
 * forwards signals. A trap interrupts `wait`, and a background command loses its standard input unless that is passed explicitly.
 */
const STAY_AS_INIT = [
  'case "$$ $* " in "1 register "* | "1 "*" register "*) exec 3<&0; node "$0" "$@" <&3 3<&- & p=$!;',
  'for s in HUP INT QUIT TERM USR1 USR2; do trap "w=1; kill -$s $p" $s; done;',
  'w=1; while test "$w"; do w=; wait $p; c=$?; done; exit $c;; esac;',
].join(" ");
const PROGRAM_START = `#!/usr/bin/env sh
":" /*; ${DETECT_NOHUP} ${STAY_AS_INIT} test "$NOTIFY_SOCKET" && command -v perl >/dev/null && exec perl -e '${CONNECTED_TO_SYSTEMD}' node "$0" "$@"; exec node "$0" "$@" # */;`;

/** Replaces the shebang line of a program. The number of lines must not change, or the source map would be wrong. */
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
  /** Maps the output file of each entry point to its source, relative to `packages`. */
  readonly entries: Readonly<Record<string, string>>;
  /** Executables, which cannot be imported. */
  readonly programs?: Readonly<Record<string, string>>;
  /** Packages that remain imports. All other `@conclave/*` packages are bundled, because they are not published. */
  readonly external?: RegExp;
  /** Dependencies that are ES modules only, which `require` cannot load on every Node we support. */
  readonly bundledForRequire?: readonly string[];
  readonly inject?: string[];
}

/** The tsup configuration of a published package: ES modules and CommonJS for Node 20, with one declaration file per entry point. */
export function published(options: PublishedPackage): Options[] {
  const { entries, programs = {}, external, bundledForRequire = [], inject = [] } = options;
  const isBundled = ([name]: readonly [string, string]) => external?.test(name) !== true;
  const bundled = sources.filter(isBundled);
  const sourceOf = (file: string) => join(packages, file);
  const code: Options = {
    target: "node20.15",
    platform: "node",
    sourcemap: true,
    metafile: true, // for the list of licenses
    splitting: true,
    treeshake: false,
    removeNodeProtocol: false, // Deno needs the prefix `node:` outside node_modules
    clean: false, // build.mjs empties dist; the configurations of a package would delete each other's output
    inject: [join(packages, "../scripts/real-globals.ts"), ...inject],
    external: external === undefined ? [] : [external],
    noExternal: bundled.map(([name]) => name),
    banner: { js: DISPOSAL_SYMBOLS },
    esbuildPlugins: [scriptModules, requiredBuiltins],
    plugins: [programStart],
    esbuildOptions(esbuild) {
      esbuild.alias = Object.fromEntries(bundled.map(([name, file]) => [name, sourceOf(file)]));
    },
  };
  const types: Options = {
    entry: mapValues(entries, sourceOf), // required by tsup, although no code is built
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
    // `npm start` does not need declarations.
    ...(process.env.CONCLAVE_BUILD_TYPES === "0" ? [] : [types]),
  ];
}

function mapValues(
  record: Readonly<Record<string, string>>,
  change: (value: string) => string,
): Record<string, string> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]));
}
