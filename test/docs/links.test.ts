// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
const read = (path: string) => readFileSync(join(root, path), "utf8");
const isThere = (path: string) => existsSync(join(root, path));
const git = ["ls-files", "--cached", "--others", "--exclude-standard", "*.md"];
const pages = spawnSync("git", git, { cwd: root, encoding: "utf8" }).stdout.trim().split("\n");

/** A page without its code blocks. */
const textOf = (path: string) => read(path).replaceAll(/^ *```[\s\S]*?^ *```$/gm, "");

/** The anchor that a heading has on GitHub. */
function anchorOf(heading: string): string {
  const text = heading.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1").toLowerCase();
  return text.replaceAll(/[^\p{L}\p{N}\s_-]/gu, "").replaceAll(/\s/g, "-");
}

function hasAnchor(page: string, anchor: string): boolean {
  const headings = [...textOf(page).matchAll(/^#+ (.*)$/gm)];
  return headings.some(([, heading = ""]) => anchorOf(heading) === anchor);
}

/** The links of a page whose targets do not exist. */
function brokenLinks(page: string): readonly string[] {
  const links = [...textOf(page).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)];
  return links.flatMap(([, link = ""]) => {
    const [path = "", anchor] = link.split("#");
    const target = path === "" ? page : normalize(join(dirname(page), path));
    const isGood =
      isThere(target) &&
      (anchor === undefined || !target.endsWith(".md") || hasAnchor(target, anchor));
    return isGood ? [] : [link];
  });
}

test("every link points to an existing file and heading", () => {
  expect(pages.length).toBeGreaterThan(20);
  const broken = pages.filter(isThere).flatMap((page) => {
    return brokenLinks(page).map((link) => `${page}: ${link}`);
  });
  expect(broken).toEqual([]);
});

test("every source file that the manual names exists", () => {
  const named = pages.filter(isThere).flatMap((page) => {
    const paths = read(page).matchAll(/`((?:packages|test|scripts|examples)\/[\w./-]+\.\w+)/g);
    return [...paths].map(([, path = ""]) => ({ page, path }));
  });
  expect(named.length).toBeGreaterThan(20);
  expect(named.filter(({ path }) => !isThere(path))).toEqual([]);
});

// Released alert rules, dashboards, chart values and type declarations name these pages. Users keep their copies after an upgrade.
test.each([
  ["docs/operate/monitoring.md", "# Monitoring"],
  ["docs/operate/kubernetes.md", "# Kubernetes"],
  ["docs/reference/errors.md", "# SDK errors"],
])("the released address %s still leads to its subject", (page, subject) => {
  expect(read(page)).toContain(subject);
});

test("every page that a source file or a deployment file names exists", () => {
  const grep = ["grep", "-ohE", "docs/[a-z/-]+\\.md", "--", "packages", "examples"];
  const named = spawnSync("git", grep, { cwd: root, encoding: "utf8" }).stdout.trim().split("\n");
  expect(named.length).toBeGreaterThan(20);
  expect(named.filter((page) => !isThere(page))).toEqual([]);
});
