// @module-tag storage
// @module-tag needs/node

import { MemoryStateStore, StateMachine } from "@conclave/state-machine";
import { expect, test } from "vitest";
import { applyEntry } from "./apply-entry.ts";
import { encodeRestartEntry, REVISIONS_SKIPPED, restartRevision } from "./restart-revision.ts";

const NOW_MS = Date.UTC(2030, 0, 1);

test("a later restore continues above an earlier one that wrote 50,000 revisions per second, whichever backup it uses", () => {
  const first = restartRevision(5, NOW_MS);
  const issued = first + 60 * 50_000;
  for (const inBackup of [5, first + 1]) {
    expect(restartRevision(inBackup, NOW_MS + 60_000)).toBeGreaterThan(issued);
  }
});

test("a clock that is behind the data still skips a billion revisions", () => {
  const revision = restartRevision(5, NOW_MS);
  expect(restartRevision(revision, NOW_MS - 1)).toBe(revision + REVISIONS_SKIPPED);
  expect(restartRevision(5, 0)).toBe(5 + REVISIONS_SKIPPED);
});

test("a stored restart entry moves the store to its revision and compacts all earlier ones", () => {
  const data = Buffer.from("ff00001cb3a0000001", "hex");
  const revision = 0x1cb3a0000001;
  expect(encodeRestartEntry(revision)).toEqual(data);
  const machine = new StateMachine({ store: new MemoryStateStore() });
  machine.finishLoad();
  applyEntry(machine, { index: 1, term: 1, kind: "command", data }, { onResult() {} });
  expect(machine).toMatchObject({ revision, compactRevision: revision, appliedIndex: 1 });
});
