// @module-tag config
// @module-tag needs/node

import { describe, expect, test } from "vitest";
import { parseCommandLine } from "./command-line.ts";
import { historyRetentionOf } from "./history-retention.ts";
import type { HistoryRetention } from "./options.ts";
import { resolveServerConfig } from "./resolve.ts";

const retention = (...args: readonly string[]): HistoryRetention =>
  resolveServerConfig(parseCommandLine(args, {}).options).historyRetention;

const HOUR_MS = 3_600_000;

// etcd, server/embed/etcd.go, parseCompactionRetention.
describe("--auto-compaction-retention", () => {
  test.each([
    ["1", 1 * HOUR_MS],
    ["8h", 8 * HOUR_MS],
    ["30m", HOUR_MS / 2],
    ["1h30m", 1.5 * HOUR_MS],
    ["5s", 5_000],
  ])("%s is a time", (text, ms) => {
    expect(retention(`--auto-compaction-retention=${text}`)).toEqual({ kind: "time", ms });
  });

  test.each(["0", "0h", "0s", "0h0m0s"])("%s keeps everything, in either mode", (text) => {
    for (const mode of ["periodic", "revision"]) {
      const flags = [`--auto-compaction-mode=${mode}`, `--auto-compaction-retention=${text}`];
      expect(retention(...flags)).toEqual({ kind: "everything" });
    }
  });

  test("counts revisions in revision mode, where a duration means its nanoseconds, as in etcd", () => {
    const inRevisions = (text: string) =>
      retention("--auto-compaction-mode", "revision", "--auto-compaction-retention", text);
    expect(inRevisions("1000")).toEqual({ kind: "revisions", count: 1_000 });
    expect(inRevisions("1h")).toEqual({ kind: "revisions", count: HOUR_MS * 1e6 });
  });

  test("keeps as much as space allows if it is unset, even if the mode is set", () => {
    expect(retention()).toEqual({ kind: "room" });
    expect(retention("--auto-compaction-mode=revision")).toEqual({ kind: "room" });
    expect(retention("--auto-compaction-retention=")).toEqual({ kind: "room" });
  });

  test.each(["-1", "-1h", "1w", "soon", "1.5", "99999999999999999999"])("%s is refused", (text) => {
    expect(() => historyRetentionOf({ autoCompactionRetention: text })).toThrow(
      `autoCompactionRetention must be a number or a duration such as 8h or 30m; received "${text}"`,
    );
  });

  test("a mode that does not exist is refused", () => {
    expect(() => retention("--auto-compaction-mode=size")).toThrow(
      '--auto-compaction-mode must be one of periodic, revision; received "size"',
    );
  });
});
