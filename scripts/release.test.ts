// @module-tag packaging
// @module-tag tooling
// @module-tag needs/node

import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { root } from "./commands.ts";
import { notesOf } from "./release-texts.ts";

const VERSION = "1.2.3";
const COMMIT = "c0ffee";

/** The shell commands with which stand-ins answer questions about what is published. */
interface Views {
  readonly npm: string;
  readonly registry: string;
  readonly gh: string;
  /** Helm's answer. Default: as `registry`. */
  readonly charts?: string;
  /** The exit code of a push of the image. Default 0. */
  readonly pushCode?: number;
  /** The exit code of `npm publish`. Default 0. */
  readonly publishCode?: number;
}

const workflow = parse(readFileSync(join(root, ".github/workflows/release.yml"), "utf8"));
const COMMANDS: string = workflow.jobs.release.steps
  .map(({ run = "" }: { run?: string }) => run)
  .join("\n");
const STEPS = [...COMMANDS.matchAll(/release\.ts (.*)/g)].flatMap((match) => match[1]!.split(" "));

/** Runs the workflow's steps after the build in a copy of the scripts, with only stand-ins on the path. */
function runSteps({ publishCode = 0, pushCode = 0, ...views }: Views, version: string) {
  const folder = mkdtempSync(join(tmpdir(), "conclave-release-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(join(root, "scripts"), join(folder, "scripts"), { recursive: true });
  writeFileSync(
    join(folder, "package.json"),
    JSON.stringify({ name: "conclave", version, type: "module" }),
  );
  mkdirSync(join(folder, ".cache/release"), { recursive: true });
  writeFileSync(join(folder, `.cache/release/conclave-${version}.tgz`), "");
  const programs = {
    docker: `if [ "$2" = imagetools ]; then ${views.registry}; else
      case "$*" in *--tag=*) echo image;; *) echo untagged;; esac >> "$CALLS"; exit ${pushCode}; fi`,
    helm: `if [ "$1" = show ]; then ${views.charts ?? views.registry}; else echo chart >> "$CALLS"; fi`,
    npm: `if [ "$1" = view ]; then ${views.npm}; else echo "$1" >> "$CALLS"; exit ${publishCode}; fi`,
    gh: `if [ "$2" = view ]; then ${views.gh}; else echo "$2" >> "$CALLS"; fi`,
  };
  for (const [name, body] of Object.entries(programs)) {
    writeFileSync(join(folder, name), `#!/bin/sh\necho "$*" >> "$ARGUMENTS"\n${body}\n`, {
      mode: 0o755,
    });
  }
  const env = {
    PATH: folder,
    CALLS: join(folder, "calls"),
    ARGUMENTS: join(folder, "arguments"),
    GITHUB_REF_NAME: `v${version}`,
    GITHUB_REPOSITORY: "Owner/Name",
    GITHUB_SERVER_URL: "https://git.example",
    GITHUB_SHA: COMMIT,
    IMAGE_REGISTRY: "images.example",
  };
  writeFileSync(env.CALLS, "");
  const args = [join(folder, "scripts/release.ts"), ...STEPS.slice(STEPS.indexOf("check") + 1)];
  const { status, stderr } = spawnSync(process.execPath, args, { env, encoding: "utf8" });
  const calls = readFileSync(env.CALLS, "utf8").match(/\w+/g) ?? [];
  const tags = readFileSync(env.ARGUMENTS, "utf8").match(/--(tag=\S+|prerelease)/g);
  return { outcome: { status, stderr, calls }, tags };
}

const publish = (views: Views) => runSteps(views, VERSION).outcome;

const withShell = test.skipIf(process.platform === "win32");
const publishedFrom = (commit: string): string =>
  `echo version = ${VERSION}; echo gitHead = ${commit}`;
const PUBLISHED = publishedFrom(COMMIT);

const UNPUBLISHED = "echo E404; exit 1";
const ABSENT = "echo not found; exit 1";
const FORBIDDEN = "echo unexpected status from HEAD request: 403 Forbidden; exit 1";
const UNRELEASED = "echo release not found; exit 1";
const EVERYTHING = ["untagged", "publish", "image", "chart", "create"];

withShell.each([
  ["nothing", UNPUBLISHED, ABSENT, UNRELEASED, EVERYTHING],
  ["not even a repository of images", UNPUBLISHED, FORBIDDEN, UNRELEASED, EVERYTHING],
  ["the package", PUBLISHED, ABSENT, UNRELEASED, ["untagged", "pack", "image", "chart", "create"]],
  ["only another version", "exit 0", ABSENT, UNRELEASED, EVERYTHING],
  [
    "a package that names no commit",
    `echo ${VERSION}`,
    ABSENT,
    UNRELEASED,
    ["untagged", "pack", "image", "chart", "create"],
  ],
  ["a draft", PUBLISHED, "exit 0", "exit 0", ["pack", "upload", "edit"]],
  ["everything", PUBLISHED, "exit 0", `echo conclave-chart-${VERSION}.tgz`, ["pack"]],
])("a release publishes only the missing parts when %s exists", (_, npm, registry, gh, calls) => {
  expect(publish({ npm, registry, gh })).toEqual({ status: 0, stderr: "", calls });
});

withShell.each([
  ["the package is from another commit", publishedFrom("decade"), "move the tag back"],
  ["the registry fails", "echo E503; exit 1", "cannot tell whether"],
])("a release publishes nothing when %s", (_, npm, message) => {
  const stderr = expect.stringContaining(message);
  expect(publish({ npm, registry: ABSENT, gh: UNRELEASED })).toEqual({
    status: 1,
    stderr,
    calls: [],
  });
});

const IMAGE = "--tag=images.example/owner/name";

withShell.each([
  ["1.0.0", [`${IMAGE}:latest`, `${IMAGE}:1.0.0`]],
  ["1.0.0-rc.1", ["--tag=next", `${IMAGE}:1.0.0-rc.1`, "--prerelease"]],
])("only a final version becomes the latest: %s", (version, tags) => {
  expect(runSteps({ npm: UNPUBLISHED, registry: ABSENT, gh: UNRELEASED }, version).tags).toEqual(
    tags,
  );
});

withShell("a release stops if npm refuses the package, and says how to publish it by hand", () => {
  const views = { npm: UNPUBLISHED, publishCode: 1, registry: ABSENT, gh: UNRELEASED };
  const stderr = expect.stringContaining(`npm publish ./conclave-${VERSION}.tgz --access=public`);
  expect(publish(views)).toEqual({ status: 1, stderr, calls: ["untagged", "publish"] });
});

withShell("a release does not replace the image when the container registry fails", () => {
  const stderr = expect.stringContaining("cannot tell whether");
  const views = { npm: PUBLISHED, registry: "echo 503; exit 1", gh: UNRELEASED };
  expect(publish(views)).toEqual({ status: 1, stderr, calls: [] });
});

withShell.each([
  ["the registry of images fails", { registry: "echo 503; exit 1", charts: ABSENT }, []],
  ["the registry of charts fails", { charts: "echo 503; exit 1" }, []],
  ["GitHub refuses the token", { gh: "echo HTTP 401; exit 1" }, []],
  ["the image may not be pushed", { registry: FORBIDDEN, pushCode: 1 }, ["untagged"]],
])("a release does not publish to npm when %s", (_, failure, calls) => {
  const views = { npm: UNPUBLISHED, registry: ABSENT, gh: UNRELEASED, ...failure };
  expect(publish(views)).toMatchObject({ status: 1, calls });
});

test("the workflow keeps the package before it tries to publish it", () => {
  const steps: { uses?: string; run?: string }[] = workflow.jobs.release.steps;
  const at = (text: string): number =>
    steps.findIndex(({ uses, run }) => (uses ?? run)?.includes(text));
  expect(at("upload-artifact")).toBeGreaterThan(at("release.ts pack"));
  expect(at("upload-artifact")).toBeLessThan(at("release.ts npm"));
});

test("a commit with unreleased changes is not published under the last version", () => {
  const release = { name: "conclave", version: VERSION, commit: COMMIT, url: "", image: "" };
  const changelog = `## Unreleased\n\nA fix.\n\n## ${VERSION}\n\nA feature.\n`;
  expect(() => notesOf(changelog, release)).toThrow("give them a new version");
});

test("the workflow builds, checks and signs in before it publishes to npm", () => {
  expect(STEPS).toEqual(["pack", "check", "access", "npm", "image", "chart", "github"]);
  expect(COMMANDS.lastIndexOf(" login ")).toBeLessThan(COMMANDS.indexOf("release.ts access"));
});
