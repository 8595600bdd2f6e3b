// @module-tag monitoring
// @module-tag needs/node

import { exponentialBounds, Histogram, InvariantViolation } from "@conclave/base";
import { expect, test } from "vitest";
import { MetricsRegistry, SERIES_MAX } from "./metrics.ts";

/** The output of a registry for one metric. */
async function scraped(registry: MetricsRegistry, name: string): Promise<string> {
  const lines = (await registry.scrape()).split("\n");
  return lines.filter((line) => line.replace(/^# \w+ /, "").startsWith(name)).join("\n");
}

test("metrics are read at each scrape, in Prometheus' text format and in order of name", async () => {
  const registry = new MetricsRegistry();
  let puts = 3;
  registry.add({ name: "puts_total", type: "counter", help: "Puts,\nseen \\ done." }, () => puts);
  registry.add({ name: "is_leader", type: "gauge", help: "1 if leader." }, () => 1);
  const text = await registry.scrape();
  expect(text).toMatch(/ is_leader .* puts_total /s);
  expect(text.slice(text.indexOf("# HELP is_leader"))).toBe(
    [
      "# HELP is_leader 1 if leader.",
      "# TYPE is_leader gauge",
      "is_leader 1",
      "# HELP puts_total Puts,\\nseen \\\\ done.",
      "# TYPE puts_total counter",
      "puts_total 3",
      "",
    ].join("\n"),
  );
  puts = 4;
  expect(await registry.scrape()).toContain("puts_total 4\n");
});

test("label values are escaped", async () => {
  const registry = new MetricsRegistry();
  const labels = ["method", "code"];
  registry.addFamily({ name: "calls_total", type: "counter", help: "Calls.", labels }, () => [
    [["Range", "OK"], 1],
    [['a"b\\c\nd', "2"], 7],
  ]);
  const text = await registry.scrape();
  expect(text).toContain('calls_total{method="Range",code="OK"} 1\n');
  expect(text).toContain('calls_total{method="a\\"b\\\\c\\nd",code="2"} 7\n');
});

test("a metric without a value renders only its name and type", async () => {
  const registry = new MetricsRegistry();
  registry.add({ name: "lag", type: "gauge", help: "Lag." }, () => null);
  expect(await scraped(registry, "lag")).toBe("# HELP lag Lag.\n# TYPE lag gauge");
});

test("histogram buckets are cumulative, upper bounds inclusive, with +Inf, sum and count", async () => {
  const registry = new MetricsRegistry();
  const sync = new Histogram([0.5, 1]);
  for (const seconds of [0.25, 0.5, 0.75, 8]) sync.observe(seconds);
  const description = { name: "sync_seconds", type: "histogram", help: "Sync." } as const;
  registry.addFamily({ ...description, labels: ["op"] }, () => [[["wal"], sync]]);
  expect(await scraped(registry, "sync_seconds")).toBe(
    [
      "# HELP sync_seconds Sync.",
      "# TYPE sync_seconds histogram",
      'sync_seconds_bucket{op="wal",le="0.5"} 2',
      'sync_seconds_bucket{op="wal",le="1"} 3',
      'sync_seconds_bucket{op="wal",le="+Inf"} 4',
      'sync_seconds_sum{op="wal"} 9.5',
      'sync_seconds_count{op="wal"} 4',
    ].join("\n"),
  );
});

test("exponential bounds are etcd's: 14 from a millisecond, doubling", () => {
  const bounds = exponentialBounds(0.001, 2, 14);
  expect(bounds).toHaveLength(14);
  expect(bounds.slice(0, 3)).toEqual([0.001, 0.002, 0.004]);
  expect(bounds.at(-1)).toBeCloseTo(8.192);
});

test("a scrape waits for slow readings, and concurrent scrapes share them", async () => {
  const registry = new MetricsRegistry();
  let size = 0;
  let asked = 0;
  const found = Promise.withResolvers<void>();
  registry.beforeScrape(async () => {
    asked += 1;
    await found.promise;
    size = 7;
  });
  registry.add({ name: "size_bytes", type: "gauge", help: "Size." }, () => size);
  const scrapes = [registry.scrape(), registry.scrape()];
  found.resolve();
  for (const text of await Promise.all(scrapes)) expect(text).toContain("size_bytes 7\n");
  expect(asked).toBe(1);
});

test("a scrape reports the other metrics when a reading fails or times out", async () => {
  const registry = new MetricsRegistry();
  registry.beforeScrape(() => Promise.reject(new Error("EIO")));
  registry.beforeScrape(() => new Promise(() => {}));
  registry.add({ name: "size_bytes", type: "gauge", help: "Size." }, () => 5);
  expect(await registry.scrape()).toContain("size_bytes 5\n");
});

test("series of a metric beyond the limit are left out, and counted", async () => {
  const registry = new MetricsRegistry();
  const values = Array.from({ length: SERIES_MAX + 2 }, (_, value) => String(value));
  const description = { name: "a_total", type: "counter", help: "A.", labels: ["x"] } as const;
  registry.addFamily(description, () => values.map((value) => [[value], 1]));
  const text = await registry.scrape();
  expect(text.match(/^a_total\{/gm)).toHaveLength(SERIES_MAX);
  expect(text).toContain("conclave_metric_series_left_out 2\n");
});

test("duplicate names, wrong labels and unordered bounds fail an assertion", async () => {
  const registry = new MetricsRegistry();
  const description = { name: "a_total", type: "counter", help: "A." } as const;
  registry.addFamily({ ...description, labels: ["x"] }, () => [[[], 1]]);
  expect(() => registry.add(description, () => 1)).toThrow(InvariantViolation);
  expect(() => registry.add({ ...description, name: "no-dash" }, () => 1)).toThrow(
    InvariantViolation,
  );
  await expect(registry.scrape()).rejects.toThrow(InvariantViolation);
  expect(() => new Histogram([1, 1])).toThrow(InvariantViolation);
});
