/** The names of a release, and the texts that contain them. */
import { CommandFailed } from "./commands.ts";

export interface Release {
  /** Of the npm package. */
  readonly name: string;
  readonly version: string;
  readonly commit: string;
  /** Of the repository. */
  readonly url: string;
  /** Without its tag. */
  readonly image: string;
}

export function releaseOf(
  { name, version }: { name: string; version: string },
  env: NodeJS.ProcessEnv,
): Release {
  const read = (variable: string) => {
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

/** A prerelease is installed only by those who ask for it. */
export const isPrerelease = ({ version }: Release) => version.includes("-");

/**
 * npm shows the README of the published package, which cannot be corrected afterwards.
 * @throws if it still has the placeholder, or its command does not install this release from npm
 */
export function checkReadme(readme: string, release: Release) {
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

/** The changelog's section for a release, with links that work outside the repository. */
export function notesOf(changelog: string, { version, url }: Release) {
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

/**
 * What the owner can do if npm does not accept the package.
 * @param options of `npm publish`
 */
export function refusalOf({ name, version }: Release, tarball: string, options: readonly string[]) {
  return [
    `npm did not accept ${name}@${version}. Its reason is above, in the lines with "oidc" or "error".`,
    "If the version was published in the last 15 minutes, wait until npm shows it. Otherwise download",
    'the artifact "package" of this run, and publish it yourself:',
    `  npm publish ./${tarball} ${options.join(" ")}`,
    `When "npm view ${name}@${version}" shows it, run this job again to publish the other parts.`,
  ].join("\n");
}

/** The chart's values, with the release's image as the default. */
export function withImage(values: string, { image, version }: Release) {
  const unset = /^#.*\nimage:\n {2}repository: ""\n {2}tag: ""$/m;
  if (!unset.test(values)) throw new CommandFailed("values.yaml has no empty image to fill in");
  return values.replace(
    unset,
    `# A digest takes precedence over the tag.\nimage:\n  repository: "${image}"\n  tag: "${version}"`,
  );
}
