// @module-tag leases
// @module-tag needs/node

import { Worker } from "node:worker_threads";
import { expect, test, vi } from "vitest";
import { StandbyCounts } from "./standby-protocol.ts";
import { StandbyThread, UNREAD_MAX } from "./standby-thread.ts";

test("the thread ends only without a client, and then accepts none", () => {
  const main = new StandbyCounts();
  const thread = new StandbyCounts(main.buffer);
  expect([main.maybeAddClient(), thread.maybeEnd()]).toEqual([true, false]);
  main.removeClient();
  expect([thread.maybeEnd(), main.maybeAddClient()]).toEqual([true, false]);
});

test("a thread that does not read its requests gets no more", () => {
  using post = vi.spyOn(Worker.prototype, "postMessage").mockReturnValue();
  const thread = new StandbyThread();
  for (let count = 0; count < UNREAD_MAX + 10; count += 1) {
    thread.post({ kind: "token", leaseId: 1n, token: "" });
  }
  thread.leave();
  expect(post).toHaveBeenCalledTimes(UNREAD_MAX + 1);
});
