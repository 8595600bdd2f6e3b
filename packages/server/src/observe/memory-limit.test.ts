// @module-tag limits
// @module-tag needs/node

import { expect, test } from "vitest";
import { enforcedLimitBytes, inheritedLimitBytes } from "./memory-limit.ts";

const SERVICE = "0::/apps.slice/conclave.service\n";
const TASK = "5:cpu,cpuacct:/other\n4:memory:/ecs/task/container\n0::/\n";
const statistics = (bytes: number): string =>
  `cache 1\nhierarchical_memory_limit ${bytes}\nhierarchical_memsw_limit 7\n`;

test.each<[string, string, Record<string, string>, number]>([
  [
    "a parent's, in cgroup v2",
    SERVICE,
    { "apps.slice/memory.max": "512\n", "apps.slice/conclave.service/memory.max": "max\n" },
    512,
  ],
  [
    "the lowest of several",
    SERVICE,
    {
      "memory.max": "900\n",
      "apps.slice/memory.high": "300\n",
      "apps.slice/conclave.service/memory.max": "512\n",
    },
    300,
  ],
  ["the root's, in a cgroup namespace", "0::/\n", { "memory.max": "512\n" }, 512],
  [
    "a parent's, in cgroup v1",
    TASK,
    { "memory/memory.stat": statistics(900), "memory/ecs/task/memory.stat": statistics(512) },
    512,
  ],
  ["a hidden parent's, in cgroup v1", TASK, { "memory/memory.stat": statistics(512) }, 512],
  ["not that of another group", SERVICE, { "other.slice/memory.max": "512\n" }, Infinity],
  ["absent without control groups", "", {}, Infinity],
])("the memory limit is %s", (_, own, files, expected) => {
  const read = (path: string): string =>
    path === "/proc/self/cgroup" ? own : (files[path.replace("/sys/fs/cgroup/", "")] ?? "");
  expect(inheritedLimitBytes(read)).toBe(expected);
});

test.each([
  { why: "a reservation is no limit", known: 128, soft: 128, hard: 2_048, expected: 2_048 },
  { why: "a limit may equal the reservation", known: 512, soft: 512, hard: 512, expected: 512 },
  { why: "another figure of Node counts", known: 256, soft: 128, hard: 2_048, expected: 256 },
])("in cgroup v1, $why", ({ known, soft, hard, expected }) => {
  const files: Record<string, string> = {
    "/proc/self/cgroup": TASK,
    "/sys/fs/cgroup/memory/memory.soft_limit_in_bytes": `${soft}\n`,
    "/sys/fs/cgroup/memory/memory.limit_in_bytes": `${hard}\n`,
  };
  expect(enforcedLimitBytes(known, (path) => files[path] ?? "")).toBe(expected);
});
