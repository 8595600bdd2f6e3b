// @module-tag watch
// @module-tag needs/node

import { seededPrng, VirtualClock } from "@conclave/base";
import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { ScriptedCaller, settle, untilCalled } from "../../testing/scripted-caller.ts";
import { ClientContext } from "../context.ts";
import { clientSettings } from "../options.ts";
import { Mirror } from "./mirror.ts";

test.each([0, 1, 2, 3])(
  "a mirror that is closed %i microtasks after its first read leaves no watch that fails the close of its client",
  async (microtasks) => {
    const caller = new ScriptedCaller();
    const runtime = { clock: new VirtualClock(), prng: seededPrng(1) };
    const context = new ClientContext(caller, clientSettings({}, null, []), runtime);
    const mirror = new Mirror(context, "a/", (pair) => pair, {});
    await untilCalled(caller);
    caller.takeUnary().reply(KV.Range, { header: { revision: 5 } });
    await mirror.ready();
    for (let turn = 0; turn < microtasks; turn += 1) await null;
    await mirror.close();
    await settle();
    await expect(context.close()).resolves.toBeUndefined();
  },
);
