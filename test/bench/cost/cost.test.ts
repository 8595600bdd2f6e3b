import { expect, test } from "vitest";
import { componentOf } from "./components.ts";
import { cpuShares } from "./shares.ts";
import { Sources } from "./sources.ts";
import { callsIn, scaledTo } from "./system-calls.ts";

const frame = (functionName: string, url: string) => ({
  functionName,
  url,
  scriptId: "1",
  lineNumber: 4,
  columnNumber: 0,
});

test("attributes built-in functions to the calling component, and classifies V8's pseudo-functions", () => {
  expect(componentOf("writev", ["", "node:internal/stream_base_commons"])).toBe("Node's sockets");
  expect(componentOf("slice", ["", "", "packages/raft/src/log.ts"])).toBe("consensus (`raft`)");
  expect(componentOf("(garbage collector)", ["packages/raft/src/log.ts"])).toBe("collector");
  expect(componentOf("slice", [""])).toBe("the rest of Node");
});

test("shares exclude idle and profiler samples, and samples in system calls divide the kernel time", () => {
  const profile = {
    nodes: [
      { id: 1, callFrame: frame("(root)", ""), children: [2, 3, 4] },
      { id: 2, callFrame: frame("(idle)", "") },
      { id: 3, callFrame: frame("onread", "node:net"), children: [5] },
      { id: 4, callFrame: frame("post", "node:inspector") },
      { id: 5, callFrame: frame("writev", "") },
    ],
    startTime: 0,
    endTime: 1_000,
    samples: [2, 3, 5, 4, 5, 2, 5],
    timeDeltas: [500, 100, 150, 200, 150, 90_000, 80_000],
  };
  const { components, functions } = cpuShares(profile, 0.25, new Sources());
  expect([...components]).toEqual([["Node's sockets", 1]]);
  expect(functions).toEqual([
    { place: { name: "onread", source: "node:net", line: 5 }, share: 0.75 },
    { place: { name: "writev", source: "", line: 5 }, share: 0.25 },
  ]);
});

const SUMMARY = `% time     seconds  usecs/call     calls    errors syscall
------ ----------- ----------- --------- --------- ----------------
 60.00    0.006000           6      1000           read
 30.00    0.003000           6       500        20 futex
 10.00    0.001000           2       500           pwrite64
------ ----------- ----------- --------- --------- ----------------
100.00    0.010000           5      2000        20 total
`;

test("parses the strace summary with and without errors, and scales it to the kernel's count", () => {
  const calls = callsIn(SUMMARY);
  expect([...calls]).toEqual([
    ["read", 1_000],
    ["futex", 500],
    ["pwrite64", 500],
  ]);
  expect(scaledTo(3_000, calls).get("futex")).toBe(1_000);
  expect(scaledTo(3_000, new Map([["futex", 7]])).get("futex")).toBe(7);
});
