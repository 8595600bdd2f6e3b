// @module-tag tooling
// @module-tag needs/node

import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { simulate } from "./simulate.ts";

const OPTIONS = { members: 1, seed: 1, limit: "10s" } as const;

test("a simulation that times out on real timers says so once", async () => {
  const sleep = () =>
    new Promise((resolve) => {
      const timer = setTimeout(resolve, 600_000);
      onTestFinished(() => clearTimeout(timer));
    });
  const { message } = await simulate(OPTIONS, () => Promise.all([1, 2, 3].map(sleep))).catch(
    (error) => error,
  );
  expect(message.match(/real I\/O.*timers/g)).toHaveLength(1);
});

test("a failure names a socket only if it was opened during the simulation", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const open = () => {
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    onTestFinished(() => void socket.destroy());
  };
  const failureAfter = (act: () => void) =>
    simulate(OPTIONS, async (sim) => {
      act();
      await sim.sleep("1s");
      throw new Error("no response");
    }).catch(String);
  const accepted = once(server, "connection");
  expect(await failureAfter(open)).toMatch(/no response.*real I\/O.*sockets/s);
  await accepted;
  expect(await failureAfter(() => {})).not.toContain("sockets");
});
