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
  using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const thread = new StandbyThread();
  for (let count = 0; count < UNREAD_MAX + 10; count += 1) {
    thread.post({ kind: "token", leaseId: 1n, token: "" });
  }
  thread.leave();
  expect(post).toHaveBeenCalledTimes(UNREAD_MAX + 1);
});

test("a thread that exits causes a warning, and is replaced only on request", async () => {
  // After another file has reset the modules, an earlier copy of the SDK would provide the thread.
  Reflect.deleteProperty(process, Symbol.for("conclave.standby"));
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  using post = vi.spyOn(Worker.prototype, "postMessage");
  using _started = vi.spyOn(StandbyCounts.prototype, "hasStarted", "get").mockReturnValue(true);
  const thread = StandbyThread.join(true);
  thread.post({ kind: "token", leaseId: 1n, token: "" });
  await (post.mock.contexts[0] as Worker).terminate();
  expect(thread.failure).toBe("it has exited");
  expect(warn).toHaveBeenCalledWith(expect.any(String), { code: "CONCLAVE_KEEPALIVE_WORKER" });
  const joined = [StandbyThread.join(false), StandbyThread.join(true)];
  expect(joined.map(({ failure }) => failure)).toEqual(["it has exited", null]);
  for (const each of [thread, ...joined]) each.leave();
});
