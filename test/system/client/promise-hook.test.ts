// @module-tag limits
// @module-tag needs/isolation
// @module-tag ci

/** When the SDK installs the promise hook, which slows down every `await` of the process. */
import { promiseHooks } from "node:v8";
import { connect } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { expect, onTestFinished, test, vi } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";

const MINUTE = { session: { ttl: "1m" }, timeout: "20s" } as const;

test("the promise hook is not installed until the program reads a signal", async () => {
  const install = vi.spyOn(promiseHooks, "onBefore");
  onTestFinished(() => install.mockRestore());
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using client = await connect(cluster.endpoints, MINUTE);
  await client.locks.request("cycle", () => {});
  await using _lock = await client.locks.acquire("held");
  await using _term = await client.election("leader").campaign();
  await client.services.register("web", { addr: "127.0.0.1:8080" });
  expect(install).not.toHaveBeenCalled();
  expect(client.session.signal.aborted).toBe(false);
  expect(install).toHaveBeenCalledOnce();
});

test("a barrier's phase keeps the promise hook only until it is left", async () => {
  const uninstall = vi.fn();
  const install = vi.spyOn(promiseHooks, "onBefore").mockReturnValue(uninstall);
  onTestFinished(() => install.mockRestore());
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using client = await connect(cluster.endpoints, MINUTE);
  const barrier = client.barrier("hook", { parties: 2 });
  const phases = await Promise.all([barrier.enter(), barrier.enter()]);
  const { signal } = phases[0];
  expect(install).toHaveBeenCalledOnce();
  expect(uninstall).not.toHaveBeenCalled();
  await Promise.all(phases.map((phase) => phase.leave()));
  expect(uninstall).toHaveBeenCalledOnce();
  await client.session.close();
  expect(signal.aborted).toBe(true);
});

test("Redlock's using installs the promise hook, even if its routine ignores the signal", async () => {
  const install = vi.spyOn(promiseHooks, "onBefore");
  onTestFinished(() => install.mockRestore());
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using client = await connect(cluster.endpoints, MINUTE);
  expect(install).not.toHaveBeenCalled();
  await new Redlock([client]).using(["a"], 30_000, async () => {
    expect(install).toHaveBeenCalledOnce();
  });
});
