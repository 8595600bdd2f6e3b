/**
 * `node scripts/release.ts STEP …`: turns a version tag into a release. See
 * docs/inside/releasing.md. Names and URLs come from the variables of GitHub Actions. After a
 * failure, all steps can be run again.
 */
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { CommandFailed, main, readJson, root, run } from "./commands.ts";
import type { Release } from "./release-texts.ts";
import {
  checkReadme,
  isPrerelease,
  notesOf,
  refusalOf,
  releaseOf,
  withImage,
} from "./release-texts.ts";

const FOLDER = join(root, ".cache/release");
const NOTES = join(FOLDER, "notes.md");
const MANIFEST = join(root, "package.json");
/** Takes the place of the Dockerfile's stage `build`, which would pack the sources again. */
const BUILD_STAGE = join(FOLDER, "build-stage");
const PLATFORMS = ["linux/amd64", "linux/arm64"];
/** For a repository that does not exist yet, ghcr.io answers "denied" or "403 Forbidden". */
const ABSENT = /not found|(name|manifest) unknown|denied|403 Forbidden/i;

const packageOf = ({ name, version }: Release) =>
  join(FOLDER, `${name.replace("@", "").replace("/", "-")}-${version}.tgz`);
/** Helm's own name for it is also that of the npm tarball. */
const chartOf = ({ version }: Release) => join(FOLDER, `conclave-chart-${version}.tgz`);

const chartsOf = ({ image }: Release) => `oci://${image}/charts`;

async function succeed(command: string, ...args: readonly string[]) {
  const { code } = await run(command, args);
  if (code !== 0) throw new CommandFailed(`${command} ${args[0]} exited with ${code}`);
}

/**
 * A published package cannot be replaced, so it ties the version to its commit. One that names no
 * commit is accepted, or its version could never get an image, a chart or notes.
 * @throws if it is from another commit, or the registry does not answer
 */
async function isPublished({ name, version, commit }: Release) {
  const spec = `${name}@${version}`;
  const { code, output } = await run("npm", ["view", spec, "version", "gitHead"], {
    isQuiet: true,
  });
  if (code !== 0) {
    if (output.includes("E404")) return false;
    throw new CommandFailed(`cannot tell whether ${spec} is published`, output);
  }
  if (!output.includes(version)) return false;
  if (!output.includes("gitHead")) console.log(`warning: ${spec} does not name its commit`);
  else if (!output.includes(commit)) {
    throw new CommandFailed(
      `${spec} was not published from ${commit}; move the tag back, or release a new version`,
      output,
    );
  }
  console.log(`${spec} is already published`);
  return true;
}

/**
 * A version in the container registry may be in use, so it is never replaced.
 * @param args of a command that fails unless it exists
 * @throws if the registry does not answer
 */
async function isInRegistry(name: string, command: string, ...args: readonly string[]) {
  const { code, output } = await run(command, args, { isQuiet: true });
  if (code === 0) console.log(`${name} is already published`);
  else if (!ABSENT.test(output)) {
    throw new CommandFailed(`cannot tell whether ${name} is published`, output);
  }
  return code === 0;
}

function hasImage({ image, version }: Release) {
  const tag = `${image}:${version}`;
  return isInRegistry(tag, "docker", "buildx", "imagetools", "inspect", tag);
}

function hasChart(release: Release) {
  const chart = `${chartsOf(release)}/conclave`;
  return isInRegistry(chart, "helm", "show", "chart", chart, `--version=${release.version}`);
}

/**
 * @returns the public files of its GitHub release, or null if there is none
 * @throws if GitHub does not answer
 */
async function assetsOf({ version }: Release) {
  const publicAssets = ["--json=isDraft,assets", "--jq=select(.isDraft | not) | .assets[].name"];
  const args = ["release", "view", `v${version}`, ...publicAssets];
  const { code, output } = await run("gh", args, { isQuiet: true });
  if (code === 0) return output;
  if (output.includes("release not found")) return null;
  throw new CommandFailed(`cannot tell whether v${version} is released on GitHub`, output);
}

/** Builds the image from the package's tarball. */
async function buildImage(release: Release, ...args: readonly string[]) {
  const tarball = packageOf(release);
  rmSync(BUILD_STAGE, { recursive: true, force: true });
  cpSync(tarball, join(BUILD_STAGE, "tmp", basename(tarball)));
  const inputs = ["--file=examples/deploy/Dockerfile", `--build-context=build=${BUILD_STAGE}`];
  const source = `--label=org.opencontainers.image.source=${release.url}`;
  await succeed("docker", "buildx", "build", ...inputs, source, ...args, ".");
}

/** npm verifies the provenance against `repository`, and resolves the README's links with it. */
async function packPackage({ url, commit }: Release) {
  const original = readFileSync(MANIFEST, "utf8");
  const origin = {
    repository: { type: "git", url: `git+${url}.git` },
    homepage: `${url}#readme`,
    bugs: `${url}/issues`,
    gitHead: commit,
  };
  writeFileSync(MANIFEST, `${JSON.stringify({ ...JSON.parse(original), ...origin }, null, 2)}\n`);
  try {
    await succeed("npm", "pack", "--loglevel=warn", `--pack-destination=${FOLDER}`);
  } finally {
    writeFileSync(MANIFEST, original);
  }
}

async function packChart(release: Release) {
  const chart = join(FOLDER, "chart");
  cpSync(join(root, "examples/deploy/chart"), chart, { recursive: true });
  const values = join(chart, "values.yaml");
  writeFileSync(values, withImage(readFileSync(values, "utf8"), release));
  const versions = [`--version=${release.version}`, `--app-version=${release.version}`];
  await succeed("helm", "package", chart, ...versions, `--destination=${chart}`);
  renameSync(join(chart, `conclave-${release.version}.tgz`), chartOf(release));
}

const STEPS: Record<string, (release: Release) => Promise<void>> = {
  /** Builds the notes, the chart and the package. Publishes nothing. */
  async pack(release) {
    checkReadme(readFileSync(join(root, "README.md"), "utf8"), release);
    const notes = notesOf(readFileSync(join(root, "CHANGELOG.md"), "utf8"), release);
    rmSync(FOLDER, { recursive: true, force: true });
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(NOTES, notes);
    await packChart(release);
    await packPackage(release);
  },

  /** Runs the image on each platform. Publishes nothing. */
  async check(release) {
    const tag = `${release.image}:check`;
    for (const platform of PLATFORMS) {
      await buildImage(release, `--platform=${platform}`, `--tag=${tag}`, "--load");
      await succeed("docker", "run", "--rm", `--platform=${platform}`, tag, "version");
    }
  },

  /** Tries what the steps after `npm` depend on, while a fix costs no version. */
  async access(release) {
    await isPublished(release);
    await hasChart(release);
    await assetsOf(release);
    if (await hasImage(release)) return;
    // A refusal looks like an absent image, so only a push proves the access. This one has no tag.
    const output = `--output=type=image,name=${release.image},push-by-digest=true,push=true`;
    await buildImage(release, `--platform=${PLATFORMS.join()}`, output);
  },

  /** If npm does not show a new version yet, publishing it again fails, and so nothing follows. */
  async npm(release) {
    if (await isPublished(release)) {
      // The image is built from the published tarball, not from the one that this run has packed.
      const spec = `${release.name}@${release.version}`;
      await succeed("npm", "pack", spec, "--loglevel=warn", `--pack-destination=${FOLDER}`);
      return;
    }
    const tag = isPrerelease(release) ? ["--tag=next"] : [];
    const options = [...tag, "--access=public"];
    // Only this level shows why npm has refused the workflow's identity.
    const { code } = await run("npm", [
      "publish",
      packageOf(release),
      ...options,
      "--loglevel=verbose",
    ]);
    if (code !== 0)
      throw new CommandFailed(refusalOf(release, basename(packageOf(release)), options));
  },

  async image(release) {
    if (await hasImage(release)) return;
    const tag = `${release.image}:${release.version}`;
    const latest = isPrerelease(release) ? [] : [`--tag=${release.image}:latest`];
    // The version comes last, because its presence means that this step is complete.
    const tags = [...latest, `--tag=${tag}`];
    await buildImage(release, `--platform=${PLATFORMS.join()}`, ...tags, "--push");
  },

  async chart(release) {
    if (await hasChart(release)) return;
    await succeed("helm", "push", chartOf(release), chartsOf(release));
  },

  async github(release) {
    const tag = `v${release.version}`;
    const chart = chartOf(release);
    const texts = [`--title=${release.version}`, `--notes-file=${NOTES}`];
    if (isPrerelease(release)) texts.push("--prerelease");
    const assets = await assetsOf(release);
    if (assets === null) {
      await succeed("gh", "release", "create", tag, chart, "--verify-tag", ...texts);
    } else if (!assets.includes(basename(chart))) {
      // An interrupted run has left a draft, or the tag was created with GitHub's release form.
      await succeed("gh", "release", "upload", tag, chart, "--clobber");
      await succeed("gh", "release", "edit", tag, "--draft=false", ...texts);
    }
  },
};

await main(async () => {
  const names = process.argv.slice(2);
  if (names.length === 0 || !names.every((name) => Object.hasOwn(STEPS, name))) {
    throw new CommandFailed(`expected one or more of the steps ${Object.keys(STEPS).join(", ")}`);
  }
  const release = releaseOf(readJson(MANIFEST), process.env);
  for (const name of names) await STEPS[name]?.(release);
});
