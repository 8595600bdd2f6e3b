// @module-tag monitoring
// @module-tag needs/processes

import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";

const textOf = (path: string) => readFile(new URL(`../../../${path}`, import.meta.url), "utf8");

test("the alerts also match a scrape job that is still named etcd", async () => {
  const rules = await textOf("examples/deploy/prometheus-alerts.yaml");
  const selected = [...rules.matchAll(/\w+\{([^}]*)\}/g)].map(([, labels = ""]) => labels);
  const ofJob = selected.filter((labels) => !labels.startsWith(" "));
  expect(new Set(ofJob.map((labels) => /^job=~"([^"]+)"/.exec(labels)?.[1]))).toEqual(
    new Set([".*(conclave|etcd).*"]),
  );
});

test("the monitoring page documents every alert", async () => {
  const rules = await textOf("examples/deploy/prometheus-alerts.yaml");
  const page = await textOf("docs/operate/monitoring.md");
  const names = [...rules.matchAll(/alert: (\w+)/g)].map(([, name = ""]) => name);
  expect(names.length).toBeGreaterThan(0);
  expect([...page.matchAll(/^\| `(Conclave\w+)` \|/gm)].map(([, name]) => name)).toEqual(names);
});
