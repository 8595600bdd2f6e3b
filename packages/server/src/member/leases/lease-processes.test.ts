// @module-tag leases
// @module-tag needs/node

import { Status, VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { LeaseProcesses, LOOKUP_MS, PROCESSES_MAX, QUERIES_MAX } from "./lease-processes.ts";

/** Member 2 is unreachable, and member 3 responds with `remote.header`. */
function setUp() {
  const clock = new VirtualClock();
  const remote = { header: "", calls: 0, isHung: false };
  const processes = new LeaseProcesses(clock, {
    members: () => [2n, 3n],
    hasLease: () => true,
    links: {
      call: (to, _path, _body, onResponse) => {
        remote.calls += 1;
        if (remote.isHung) return;
        const code = to === 2n ? Status.UNAVAILABLE : Status.OK;
        const body = to === 2n ? null : Buffer.from(remote.header);
        onResponse({ code, message: "", mayHaveReachedServer: true }, body);
      },
    },
  });
  return { clock, remote, processes };
}

test("the first valid header names the process of a lease, until the lease ends", () => {
  const { processes } = setUp();
  for (const header of [undefined, "", "7@", "x@a", "7@a b", `7@${"a".repeat(256)}`]) {
    processes.record(1n, header);
    expect(processes.find(1n)).toBeNull();
  }
  processes.record(1n, "7@b%C3%BCro%");
  processes.record(1n, "8@other");
  expect(processes.find(1n)).toEqual({ host: "büro%", pid: 7 });
  processes.forget(1n);
  expect(processes.find(1n)).toBeNull();
});

test("the other members are queried once a second until one knows the process", () => {
  const { clock, remote, processes } = setUp();
  processes.find(1n);
  remote.header = "7@a";
  expect([processes.find(1n), remote.calls]).toEqual([null, 2]);
  clock.advance(1_000);
  processes.find(1n);
  clock.advance(1_000);
  expect([processes.find(1n), remote.calls]).toEqual([{ host: "a", pid: 7 }, 4]);
});

test("the number of queries per second is limited", () => {
  const { remote, processes } = setUp();
  for (let id = 0; id <= QUERIES_MAX; id += 1) processes.find(BigInt(id));
  expect(remote.calls).toBe(2 * QUERIES_MAX);
});

test("a full table is emptied", () => {
  const { processes } = setUp();
  for (let id = 0; id <= PROCESSES_MAX; id += 1) processes.record(BigInt(id), "7@a");
  expect([processes.headerOf(0n), processes.headerOf(BigInt(PROCESSES_MAX))]).toEqual(["", "7@a"]);
});

test("a lookup waits for the other members, but not for one that hangs", () => {
  const { clock, remote, processes } = setUp();
  const results: string[] = [];
  const lookUp = (id: bigint) => processes.lookUp(id, (header) => results.push(header));
  lookUp(1n);
  remote.header = "7@a";
  lookUp(1n);
  remote.isHung = true;
  lookUp(2n);
  expect(results).toEqual(["", "7@a"]);
  clock.advance(LOOKUP_MS);
  expect(results).toEqual(["", "7@a", ""]);
});
