// @module-tag tooling
// @module-tag needs/processes

import { expect, test } from "vitest";
import { compared, workloadsTable } from "./report.ts";
import type { ServerRow } from "./row.ts";

const row = {
  name: "put",
  title: "Put",
  members: 1,
  figures: [
    { name: "rate", title: "calls/s", isBetter: "more", ratioGoal: 2.5 },
    { name: "p99", title: "p99, ms", isBetter: "less", ratioGoal: 0.6 },
    { name: "serverCpu", title: "server CPU, µs/op", isBetter: "less" },
  ],
} as const satisfies Omit<ServerRow, "measure">;

test("the page has one line per workload, with the medians of both servers and their ratio", () => {
  const round = (rate: number, p99: number) => ({ figures: { rate, p99, serverCpu: 20 } });
  const samples = new Map([
    ["conclave", [round(300, 9), round(100, 3), round(210, 5.5)]],
    ["etcd", [round(100, 10), round(20, 10), round(125, 10)]],
  ] as const);
  const measure = () => Promise.reject(new Error("not measured here"));
  const line = compared({ row: { ...row, measure }, samples }, "requests-put.svg");
  expect(workloadsTable([line]).split("\n")[2]).toBe(
    "| [Put](benchmarks/requests-put.svg) | **210** | 100 | 2.10 × | **5.50** : 10 | 20 : 20 | – |",
  );
});
