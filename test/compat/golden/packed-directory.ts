import { mkdir, mkdtemp, readdir, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { dataPlace } from "../../support/data-place.ts";

/** A file of a packed directory. Trailing zeros are omitted, because the log preallocates megabytes of them. */
interface PackedFile {
  readonly sizeBytes: number;
  readonly base64: string;
}

/** Packs a data directory into one file of compressed JSON, which can be read without external tools. */
export async function pack(directory: string, file: string): Promise<void> {
  const found = await readdir(directory, { recursive: true, withFileTypes: true });
  const paths = found
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const packed: Record<string, PackedFile> = {};
  for (const path of paths.sort()) {
    const bytes = await readFile(path);
    const end = bytes.findLastIndex((byte) => byte !== 0) + 1;
    const base64 = bytes.toString("base64", 0, end);
    packed[relative(directory, path)] = { sizeBytes: bytes.length, base64 };
  }
  await writeFile(file, gzipSync(JSON.stringify(packed), { level: 9 }));
}

/** A copy of a packed data directory, removed when it is disposed of. */
export async function unpacked(file: string): Promise<{ readonly path: string } & AsyncDisposable> {
  const path = await mkdtemp(join(await dataPlace(), "golden-"));
  const packed: Readonly<Record<string, PackedFile>> = JSON.parse(
    gunzipSync(await readFile(file)).toString(),
  );
  for (const [name, { sizeBytes, base64 }] of Object.entries(packed)) {
    const target = join(path, name);
    await mkdir(dirname(target), { recursive: true, mode: 0o700 });
    await writeFile(target, base64, { encoding: "base64", mode: 0o600 });
    await truncate(target, sizeBytes);
  }
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }) };
}
