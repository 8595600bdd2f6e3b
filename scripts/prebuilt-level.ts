/**
 * Copies `level` and its prebuilt binaries into the built server. As a dependency it would bring an
 * install script, which pnpm refuses to install without an allowlist, although the script only
 * checks that a prebuilt binary exists.
 */
import { cpSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { root } from "./commands.ts";
import { writeLicenses } from "./licenses.ts";

/** @param target the folder to create; `index.cjs` in it exports `Level` */
export async function copyLevel(target: string) {
  const { build } = await import("esbuild"); // installed by now
  const level = createRequire(import.meta.url).resolve("level");
  const native = dirname(createRequire(level).resolve("classic-level"));
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [level],
    outfile: join(target, "index.cjs"),
    bundle: true,
    platform: "node",
    target: "node26",
    minifyWhitespace: true,
    metafile: true,
  });
  cpSync(join(native, "prebuilds"), join(target, "prebuilds"), { recursive: true });

  const bundled = Object.keys(metafile.inputs).map((file) => join(root, file));
  const linked = ["deps/leveldb/leveldb-1.20", "deps/snappy/snappy"].map((path) =>
    join(native, path),
  );
  writeLicenses(target, bundled, linked);
}
