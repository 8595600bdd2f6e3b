// @module-tag limits
// @module-tag network
// @module-tag needs/node

import { Status, seededPrng, VirtualClock } from "@conclave/base";
import { clockTurn } from "@conclave/rpc";
import { KV } from "@conclave/wire";
import { describe, expect, test } from "vitest";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { ScriptedCaller } from "../../testing/scripted-caller.ts";
import { CREDIT_BYTES, CREDITS } from "./admission.ts";
import {
  AdmissionQueue,
  REQUESTS_PER_ITERATION_MAX,
  WAITING_CREDITS_MAX,
} from "./admission-queue.ts";
import { type CallLimits, PRIORITY, Transport } from "./transport.ts";

const TIMEOUT_MS = 5_000;
const MIB = 1024 * 1024;

/** A transport whose calls the test answers, and whose iterations of the event loop it ends. */
class Rig {
  readonly clock = new VirtualClock();
  readonly caller = new ScriptedCaller();
  readonly transport: Transport;
  readonly errors: ConclaveError[] = [];
  succeeded = 0;
  readonly #atIterationEnd: (() => void)[] = [];

  constructor() {
    const atTurnEnd = (callback: () => void) => void this.#atIterationEnd.push(callback);
    const runtime = { clock: this.clock, prng: seededPrng(1), atTurnEnd };
    const retry = { retriesMax: 0, delayMinMs: 0, delayMaxMs: 0 };
    this.transport = new Transport(this.caller, runtime, { timeoutMs: TIMEOUT_MS, retry });
  }

  get inProgress(): number {
    return this.caller.unaryCalls.length;
  }

  put(count: number, limits: CallLimits = {}, value: Uint8Array = new Uint8Array()): void {
    for (let at = 0; at < count; at += 1) {
      this.transport.call(KV.Put, { key: Buffer.from(`${at}`), value }, "once", limits).then(
        () => (this.succeeded += 1),
        (error: ConclaveError) => this.errors.push(error),
      );
    }
  }

  /** Takes all credits of ordinary calls. */
  async fill(): Promise<void> {
    this.put(CREDITS.calls, { timeoutMs: 3_600_000 });
    await this.settle();
  }

  answer(count: number = this.inProgress): void {
    for (const call of this.caller.unaryCalls.splice(0, count)) call.reply(KV.Put, {});
  }

  async endTurn(): Promise<void> {
    await new Promise(setImmediate);
    for (const callback of this.#atIterationEnd.splice(0)) callback();
    await new Promise(setImmediate);
  }

  async settle(afterMs = 0): Promise<void> {
    this.clock.advance(afterMs);
    do await this.endTurn();
    while (this.#atIterationEnd.length > 0);
  }
}

describe("a burst of calls", () => {
  test("starts a part per iteration, and no more than there are credits", async () => {
    const rig = new Rig();
    rig.put(3 * CREDITS.calls);
    expect(rig.inProgress).toBe(REQUESTS_PER_ITERATION_MAX);
    await rig.settle();
    expect(rig.inProgress).toBe(CREDITS.calls);
    rig.answer();
    await rig.endTurn();
    expect(rig.inProgress).toBe(REQUESTS_PER_ITERATION_MAX);
  });

  test("is sent in order, and succeeds although it takes longer than the default timeout", async () => {
    const rig = new Rig();
    const count = 4 * CREDITS.calls;
    const sent: number[] = [];
    rig.put(count);
    for (await rig.settle(); rig.inProgress > 0; await rig.settle()) {
      for (const call of rig.caller.unaryCalls) {
        sent.push(Number(Buffer.from(call.request(KV.Put).key).toString()));
        expect(call.options.timeoutMs).toBe(TIMEOUT_MS);
      }
      await rig.settle(TIMEOUT_MS - 1_000);
      rig.answer();
    }
    expect([rig.succeeded, rig.errors]).toEqual([count, []]);
    expect(sent).toEqual(Array.from({ length: count }, (_, at) => at));
  });

  test("sends the bytes that a value had when the call was made", async () => {
    const rig = new Rig();
    await rig.fill();
    const value = Uint8Array.of(1);
    rig.put(1, {}, value);
    value.fill(2);
    rig.answer();
    await rig.settle();
    expect([...rig.caller.takeUnary().request(KV.Put).value]).toEqual([1]);
  });

  test("fails after the default timeout once the cluster stops answering", async () => {
    const rig = new Rig();
    await rig.fill();
    rig.put(10);
    await rig.settle();
    await rig.settle(3_000);
    rig.answer(1);
    await rig.settle();
    await rig.settle(TIMEOUT_MS - 10);
    expect(rig.errors).toEqual([]);
    // A failed call frees its credit, but shows no progress.
    rig.caller.takeUnary().fail(Status.UNAVAILABLE);
    await rig.settle();
    expect(rig.caller.unaryCalls.at(-1)!.options.timeoutMs).toBe(10);
    await rig.settle(20);
    expect(rig.errors.length).toBe(1 + 8);
    expect(rig.errors.at(-1)).toMatchObject({ code: "TIMEOUT", outcome: "not-applied" });
    expect(rig.errors.at(-1)!.message).toMatch(/not sent.*answered none.*5000 ms/);
  });

  test("does not time out while the caller blocks the process to start it", async () => {
    const rig = new Rig();
    await rig.fill();
    rig.put(1);
    await rig.settle(2 * TIMEOUT_MS);
    rig.answer();
    await rig.settle();
    expect([rig.inProgress, rig.errors]).toEqual([1, []]);
  });

  test("is still sent while the requests of an earlier one are being rejected", async () => {
    const rig = new Rig();
    await rig.fill();
    const controller = new AbortController();
    rig.put(2 * REQUESTS_PER_ITERATION_MAX, { signal: controller.signal });
    rig.put(1);
    controller.abort();
    rig.answer();
    await rig.endTurn();
    expect([rig.inProgress, rig.errors.length]).toEqual([1, REQUESTS_PER_ITERATION_MAX]);
  });

  test("is bounded as a whole by a timeout of the call", async () => {
    const rig = new Rig();
    await rig.fill();
    rig.put(2, { timeoutMs: 1_000 });
    await rig.settle(600);
    rig.answer(1);
    await rig.settle();
    expect(rig.caller.unaryCalls.at(-1)!.options.timeoutMs).toBe(400);
    await rig.settle(410);
    expect(rig.errors).toMatchObject([{ code: "TIMEOUT", outcome: "not-applied" }]);
    expect(rig.errors[0]!.message).toMatch(/not sent within 1000 ms/);
  });

  test("is rejected a part per iteration when its signal aborts, and is never sent", async () => {
    const rig = new Rig();
    await rig.fill();
    const controller = new AbortController();
    rig.put(3 * REQUESTS_PER_ITERATION_MAX, { signal: controller.signal });
    controller.abort();
    await rig.endTurn();
    expect(rig.errors.length).toBe(REQUESTS_PER_ITERATION_MAX);
    rig.answer();
    await rig.settle();
    expect([rig.errors.length, rig.inProgress]).toEqual([3 * REQUESTS_PER_ITERATION_MAX, 0]);
    expect(rig.errors.at(-1)).toMatchObject({ code: "CANCELLED", outcome: "not-applied" });
  });

  test("is rejected when the client closes", async () => {
    const rig = new Rig();
    await rig.fill();
    rig.put(10);
    rig.transport.close();
    rig.answer();
    await rig.settle();
    expect(rig.errors.map(({ code }) => code)).toEqual(Array(10).fill("CLOSED"));
  });

  test("gets the credit of a stranded call, and only once", async () => {
    const rig = new Rig();
    await rig.fill();
    rig.put(10);
    rig.caller.unaryCalls[0]!.options.onStranded?.();
    await rig.settle();
    expect(rig.inProgress).toBe(CREDITS.calls + 1);
    rig.answer(1);
    await rig.settle();
    expect([rig.succeeded, rig.inProgress]).toEqual([1, CREDITS.calls]);
  });

  test("holds back no call with priority", async () => {
    const rig = new Rig();
    await rig.fill();
    rig.put(10);
    rig.put(1, PRIORITY);
    expect(rig.inProgress).toBe(CREDITS.calls + 1);
  });
});

describe("large calls", () => {
  test("are limited by their bytes, and hold back no small call", async () => {
    const rig = new Rig();
    rig.put(20, {}, new Uint8Array(MIB - 100));
    await rig.settle();
    expect(rig.inProgress).toBe(8);
    rig.put(1);
    expect(rig.inProgress).toBe(9);
  });

  test.each([
    { what: "a burst of small calls", count: CREDITS.calls, bytes: [0, 5_000, 0, MIB, 0] },
    { what: "a burst of calls of one frame", count: 0, bytes: [...Array(600).fill(16_000), 0] },
  ])("keep their place in $what", async ({ count, bytes }) => {
    const rig = new Rig();
    const sizes: number[] = [...Array(count).fill(0), ...bytes];
    for (const size of sizes) rig.put(1, {}, new Uint8Array(size));
    const sent: number[] = [];
    for (await rig.settle(); rig.inProgress > 0; await rig.settle()) {
      sent.push(...rig.caller.unaryCalls.map((call) => call.request(KV.Put).value.length));
      rig.answer();
    }
    expect(sent).toEqual(sizes);
  });

  test("are sent alone if they exceed the limit", async () => {
    const rig = new Rig();
    rig.put(2, {}, new Uint8Array((CREDITS.calls + 1) * CREDIT_BYTES));
    await rig.settle();
    expect(rig.inProgress).toBe(1);
    rig.answer();
    await rig.settle();
    expect([rig.succeeded, rig.inProgress]).toEqual([1, 1]);
  });
});

test("a full queue refuses a request with a code that asks to try later", async () => {
  const clock = new VirtualClock();
  const runtime = { clock, prng: seededPrng(1), atTurnEnd: clockTurn(clock) };
  const queue = new AdmissionQueue(runtime, 1, () => 0);
  const limits = { signal: undefined, timeoutMs: Number.POSITIVE_INFINITY, isExtended: false };
  expect(queue.maybeEnter(1)).toBe(true);
  const waiting = queue.wait(WAITING_CREDITS_MAX, limits);
  const refusal = { code: "TOO_MANY_REQUESTS", outcome: "not-applied" };
  await expect(queue.wait(1, limits)).rejects.toMatchObject(refusal);
  queue.leave(1);
  clock.advance(0);
  await waiting;
});
