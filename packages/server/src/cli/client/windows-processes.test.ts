// @module-tag cli
// @module-tag needs/node

import { expect, test } from "vitest";
import { parseProcessList, runningTrees, type WindowsProcess } from "./windows-processes.ts";

const at = (startedAtMs: number, pid: number, parent: number): WindowsProcess => ({
  pid,
  parent,
  startedAtMs,
});
const COMMAND = at(100, 8, 4);
const pidsAmong = (...all: WindowsProcess[]) => runningTrees([COMMAND], all).map(({ pid }) => pid);

test("a start time is converted from local time, and may be missing", () => {
  const output = "8 4 20260105100000.123456-300\r\n12 8 20260105100000.000000+060\r\n0 0 \r\n";
  expect(parseProcessList(output)).toEqual([
    at(Date.parse("2026-01-05T15:00:00.123Z"), 8, 4),
    at(Date.parse("2026-01-05T09:00:00.000Z"), 12, 8),
    { pid: 0, parent: 0, startedAtMs: null },
  ]);
});

test("descendants are found, parents first, also after the command has exited", () => {
  const others = [at(300, 16, 12), at(200, 12, 8), at(200, 20, 4)];
  expect(pidsAmong(...others, COMMAND)).toEqual([8, 12, 16]);
  expect(pidsAmong(...others)).toEqual([12, 16]);
});

test("the child of an earlier process with the command's id is left alone", () => {
  expect(pidsAmong(at(50, 12, 8), COMMAND)).toEqual([8]);
  expect(pidsAmong(at(50, 12, 8))).toEqual([]);
});

test("a later process with the command's id is left alone, and so are its children", () => {
  expect(pidsAmong(at(200, 12, 8), at(300, 8, 40), at(400, 16, 8))).toEqual([12]);
});
