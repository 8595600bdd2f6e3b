/**
 * `npm run record -- [--format KIND=NAME …]`: records the data, messages and interfaces of the
 * current commit as the release that package.json names, and adds it to releases/index.json. Each
 * `--format` names a format that is new, such as `data="command batch 7"`.
 *
 * `--label LABEL [PART …]` records a commit between two releases instead, such as one that adds a
 * stored format: all its parts, or the named ones. `--checkout DIRECTORY` records another checkout,
 * which must be built.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { CommandFailed, main, readJson, root } from "../../../scripts/commands.ts";
import { FORMAT_KINDS, releaseIndex } from "../../support/releases.ts";
import { addRecording } from "./recorder/add-recording.ts";
import { PARTS, recordParts } from "./recorder/parts.ts";

function parseOptions() {
  try {
    const { values, positionals: parts } = parseArgs({
      allowPositionals: true,
      options: {
        format: { type: "string", multiple: true, default: [] },
        label: { type: "string" },
        checkout: { type: "string", default: root },
      },
    });
    const { format, label, checkout } = values;
    if (label !== undefined && !/^[a-z][a-z-]*$/.test(label)) {
      throw new Error(`--label must consist of lowercase letters and hyphens; received "${label}"`);
    }
    const unknown = parts.find((part) => !PARTS.includes(part));
    if (unknown) throw new Error(`unknown part "${unknown}"; expected ${PARTS.join(", ")}`);
    if (parts.length > 0 && label === undefined) {
      throw new Error("a release needs all parts; to record only some, add --label");
    }
    return {
      checkout: resolve(checkout),
      label,
      newFormats: formatsOf(format),
      parts: parts.length > 0 ? parts : PARTS,
    };
  } catch (error) {
    throw new CommandFailed(error instanceof Error ? error.message : String(error));
  }
}

/** @param options the values of `--format` */
function formatsOf(options: readonly string[]) {
  const formats: Record<string, string[]> = {};
  for (const option of options) {
    const kind = FORMAT_KINDS.find((each) => option.startsWith(`${each}=`));
    const name = option.slice(`${kind}=`.length);
    if (kind === undefined || name === "") {
      const kinds = FORMAT_KINDS.join(", ");
      throw new Error(`--format must be KIND=NAME, with one of ${kinds}; received "${option}"`);
    }
    formats[kind] = [...(formats[kind] ?? []), name];
  }
  return formats;
}

function commitOf(checkout: string) {
  const git = (...args: string[]) =>
    execFileSync("git", args, { cwd: checkout, encoding: "utf8" }).trim();
  const changes = git("status", "--porcelain", "--", "packages", "package.json");
  if (changes !== "") throw new CommandFailed(`commit these changes first:\n${changes}`);
  return git("rev-parse", "--short=7", "HEAD");
}

await main(async () => {
  const { checkout, label, newFormats, parts } = parseOptions();
  const number = readJson(join(checkout, "package.json")).version;
  const version = label === undefined ? number : `${number}+${label}`;
  if (releaseIndex.recordings.some((recording) => recording.version === version)) {
    throw new CommandFailed(`${version} is recorded already; set a new version, or a new --label`);
  }
  const recording = { version, commit: commitOf(checkout), isRelease: !label, newFormats };
  const recorded = mkdtempSync(join(tmpdir(), "conclave-recording-"));
  try {
    await recordParts(checkout, recorded, parts);
    addRecording(releaseIndex, recording, recorded);
  } finally {
    rmSync(recorded, { recursive: true, force: true });
  }
  console.log(`added ${version} to ${relative(root, releaseIndex.file)}`);
});
