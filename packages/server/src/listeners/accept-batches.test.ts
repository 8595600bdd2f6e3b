// @module-tag limits
// @module-tag network
// @module-tag needs/node

import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { VirtualClock } from "@conclave/base";
import { eventLoopTurn } from "@conclave/rpc";
import { expect, onTestFinished, test } from "vitest";
import { AcceptBatches, BATCH_MS_MAX } from "./accept-batches.ts";

const CONNECTIONS = 40;

/** Opens all connections at once. @returns how many were accepted in each turn */
async function acceptsPerTurn(msPerAccept: number): Promise<number[]> {
  const clock = new VirtualClock();
  const batches = new AcceptBatches(clock);
  const atTurnEnd = eventLoopTurn(() => batches.maybeExtendTurn());
  const counts: number[] = [];
  let [inTurn, total] = [0, 0];
  const server = createServer((socket) => {
    socket.destroy();
    batches.onAccepted();
    clock.advance(msPerAccept);
    inTurn += 1;
    if (inTurn > 1) return;
    atTurnEnd(() => {
      counts.push(inTurn);
      total += inTurn;
      inTurn = 0;
      if (total === CONNECTIONS) server.close();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  for (let at = 0; at < CONNECTIONS; at += 1) {
    const socket = connect(port, "127.0.0.1").on("error", () => {});
    onTestFinished(() => void socket.destroy());
  }
  await once(server, "close");
  return counts;
}

test("the connections that are waiting are accepted in one turn", async () => {
  expect(await acceptsPerTurn(0)).toEqual([CONNECTIONS]);
});

test("a turn ends after a limited time, although more connections are waiting", async () => {
  expect(await acceptsPerTurn(BATCH_MS_MAX / 9 + 0.001)).toEqual([10, 10, 10, 10]);
});
