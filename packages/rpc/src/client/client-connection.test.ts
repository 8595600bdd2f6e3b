// @module-tag network
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { CLIENT_LIMITS } from "../http2/limits.ts";
import type { ByteLink } from "../http2/link.ts";
import { OutputBudget } from "../http2/output-budget.ts";
import { clockTurn } from "../http2/turn.ts";
import { ClientConnection } from "./client-connection.ts";

const EMPTY_SETTINGS = Buffer.of(0, 0, 0, 4, 0, 0, 0, 0, 0);

function newConnection(clock: VirtualClock): ClientConnection {
  const nothing = (): void => {};
  const link: ByteLink = {
    peer: { remoteAddress: "", remotePort: 0, certificateName: null },
    encrypted: false,
    write: () => true,
    ...{ start: nothing, pause: nothing, resume: nothing, end: nothing, destroy: nothing },
  };
  const atTurnEnd = clockTurn(clock);
  const outputBudget = new OutputBudget(CLIENT_LIMITS.outputBytesMax, clock, atTurnEnd);
  const owner = {
    ...{ onReady: nothing, onRoom: nothing, onDraining: nothing },
    ...{ onGone: nothing, onTooManyPings: nothing },
  };
  const context = { clock, atTurnEnd, outputBudget };
  return new ClientConnection(link, "a:1", "a:1", CLIENT_LIMITS, context, owner);
}

test.each([
  { cause: "the link", isPolled: true, gapMs: 2_000 },
  { cause: "a blocked event loop", isPolled: false, gapMs: 0 },
])("a pause within a frame that $cause has caused is a gap of $gapMs ms", ({ isPolled, gapMs }) => {
  const clock = new VirtualClock();
  const connection = newConnection(clock);
  connection.onBytes(EMPTY_SETTINGS.subarray(0, 4));
  clock.advance(1_000);
  if (isPolled) connection.pollInput();
  clock.advance(1_000);
  connection.onBytes(EMPTY_SETTINGS.subarray(4));
  expect(connection.gapMs).toBe(gapMs);
});
