// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

// The tests of all other procedures expect that a running client loses nothing.
test.each([
  ["backup.md", "Restore"],
  ["from-etcd.md", "Replace etcd"],
  ["full-disk.md", "Reclaim space"],
  ["kubernetes.md", "Shrink from three members to one"],
  ["kubernetes.md", "Recover from a lost majority"],
  ["kubernetes.md", "Restore a backup"],
  ["kubernetes.md", "Restore from the bucket"],
  ["lost-majority.md", "Recover from one member"],
  ["lost-majority.md", "Recover from copies of the data directories"],
  ["production.md", "Restore a backup"],
  ["production.md", "Restore from the bucket"],
  ["rehearse.md", "Restore a backup"],
  ["upgrade.md", "Return with a restore"],
])("%s says in the first paragraph of %j what the procedure loses", (page, heading) => {
  const text = readFileSync(new URL(`../../docs/operate/${page}`, import.meta.url), "utf8");
  const paragraph = text.split(`# ${heading}\n\n`)[1]?.split("\n\n")[0];
  expect(paragraph).toMatch(/\*\*[^*]*\bloses?\b[^*]*\*\*/);
});
