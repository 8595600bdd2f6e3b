// @ts-check
/** The names of a release, and the texts that contain them. */
import { CommandFailed } from "./commands.ts";

/**
 * @typedef {object} Release
 * @property {string} name of the npm package
 * @property {string} version
 * @property {string} commit
 * @property {string} url of the repository
 * @property {string} image without its tag
 */

/** @param {{ name: string, version: string }} manifest @param {NodeJS.ProcessEnv} env @returns {Release} */
export function releaseOf({ name, version }, env) {
  /** @param {string} variable */
  const read = (variable) => {
    const value = env[variable];
    if (!value) throw new CommandFailed(`${variable} is not set; the release workflow sets it`);
    return value;
  };
  const tag = read("GITHUB_REF_NAME");
  if (tag !== `v${version}`) {
    throw new CommandFailed(`expected the tag v${version}, as in package.json; received ${tag}`);
  }
  const repository = read("GITHUB_REPOSITORY");
  const image = `${read("IMAGE_REGISTRY")}/${repository}`.toLowerCase();
  const url = `${read("GITHUB_SERVER_URL")}/${repository}`;
  return { name, version, commit: read("GITHUB_SHA"), url, image };
}

/** A prerelease is installed only by those who ask for it. @param {Release} release */
export const isPrerelease = ({ version }) => version.includes("-");

/**
 * npm shows the README of the published package, which cannot be corrected afterwards.
 * @param {string} readme @param {Release} release
 * @throws if it still has the placeholder, or its command does not install this release from npm
 */
export function checkReadme(readme, release) {
  if (readme.includes("<this repository>")) {
    throw new CommandFailed(`replace <this repository> in README.md with ${release.url}`);
  }
  const expected = isPrerelease(release) ? `${release.name}@next` : release.name;
  const received = /^npm install (\S+)/m.exec(readme)?.[1];
  if (received === expected) return;
  throw new CommandFailed(
    `expected "npm install ${expected}" in README.md; received ${received ?? "no such command"}. See docs/inside/releasing.md`,
  );
}

/** The changelog's section for a release, with links that work outside the repository. @param {string} changelog @param {Release} release */
export function notesOf(changelog, { version, url }) {
  const section = changelog.split(/^## /m).find((text) => text.startsWith(`${version}\n`));
  if (section === undefined) throw new CommandFailed(`CHANGELOG.md has no heading "## ${version}"`);
  if (/^## Unreleased$/m.test(changelog)) {
    throw new CommandFailed(
      `CHANGELOG.md lists changes since ${version} as unreleased; give them a new version first. See docs/inside/releasing.md`,
    );
  }
  const notes = section
    .slice(version.length)
    .replaceAll("](#", "](CHANGELOG.md#")
    .replaceAll(/\]\((?!\w+:)/g, `](${url}/blob/v${version}/`);
  return `${notes.trim()}\n`;
}

/** What the owner can do if npm does not accept the package. @param {Release} release @param {string} tarball @param {readonly string[]} options of `npm publish` */
export function refusalOf({ name, version }, tarball, options) {
  return [
    `npm did not accept ${name}@${version}. Its reason is above, in the lines with "oidc" or "error".`,
    "If the version was published in the last 15 minutes, wait until npm shows it. Otherwise download",
    'the artifact "package" of this run, and publish it yourself:',
    `  npm publish ./${tarball} ${options.join(" ")}`,
    `When "npm view ${name}@${version}" shows it, run this job again to publish the other parts.`,
  ].join("\n");
}

/** The chart's values, with the release's image as the default. @param {string} values @param {Release} release */
export function withImage(values, { image, version }) {
  const unset = /^#.*\nimage:\n {2}repository: ""\n {2}tag: ""$/m;
  if (!unset.test(values)) throw new CommandFailed("values.yaml has no empty image to fill in");
  return values.replace(
    unset,
    `# A digest takes precedence over the tag.\nimage:\n  repository: "${image}"\n  tag: "${version}"`,
  );
}
