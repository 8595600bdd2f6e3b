// @module-tag packaging
// @module-tag tooling
// @module-tag needs/node

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { checkReadme, notesOf, releaseOf, withImage } from "./release-texts.ts";

const MANIFEST = { name: "conclave", version: "1.2.3" };
const ENV = {
  GITHUB_REF_NAME: "v1.2.3",
  GITHUB_REPOSITORY: "Owner/Name",
  GITHUB_SERVER_URL: "https://git.example",
  GITHUB_SHA: "c0ffee",
  IMAGE_REGISTRY: "images.example",
};
const release = releaseOf(MANIFEST, ENV);

test("a release is refused if its tag, its variables or its changelog do not fit", () => {
  expect(() => releaseOf(MANIFEST, { ...ENV, GITHUB_REF_NAME: "v1.2.4" })).toThrow(
    "expected the tag v1.2.3",
  );
  expect(() => releaseOf(MANIFEST, { ...ENV, GITHUB_REPOSITORY: "" })).toThrow(
    "GITHUB_REPOSITORY is not set",
  );
  expect(() => notesOf("## Unreleased\n\n## 1.2.30\n", release)).toThrow('no heading "## 1.2.3"');
});

test.each([
  ["1.2.3", "conclave", "~/conclave/conclave-1.2.3.tgz"],
  ["1.2.3", "conclave", "conclave@next"],
  ["1.2.3-rc.1", "conclave@next", "conclave"],
])("the README of %s must install %s, and not %s", (version, right, wrong) => {
  const check = (spec: string) => () =>
    checkReadme(`\`\`\`sh\nnpm install ${spec}    # or pnpm add\n\`\`\`\n`, {
      ...release,
      version,
    });
  expect(check(right)).not.toThrow();
  expect(check(wrong)).toThrow(`expected "npm install ${right}" in README.md; received ${wrong}`);
});

test("the README must name the repository", () => {
  const readme = "git clone <this repository>\nnpm install conclave\n";
  expect(() => checkReadme(readme, release)).toThrow(
    "replace <this repository> in README.md with https://git.example/Owner/Name",
  );
});

test("the notes are the version's section, with absolute links", () => {
  const changelog =
    "# Changes\n\n## 1.2.3\n\n### New\n[a](docs/a.md#b) [c](https://c.example)\n\n## 1.2.2\n\nold\n";
  expect(notesOf(changelog, release)).toBe(
    "### New\n[a](https://git.example/Owner/Name/blob/v1.2.3/docs/a.md#b) [c](https://c.example)\n",
  );
});

test("the released chart differs only in its image", () => {
  const text = readFileSync(
    new URL("../examples/deploy/chart/values.yaml", import.meta.url),
    "utf8",
  );
  const values = parse(text);
  const image = { ...values.image, repository: "images.example/owner/name", tag: "1.2.3" };
  expect(parse(withImage(text, release))).toEqual({ ...values, image });
});
