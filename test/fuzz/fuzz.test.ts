// @module-tag limits
// @module-tag network
// @module-tag needs/cores

import { seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { afterAll, expect, test } from "vitest";
import { scaled } from "../support/scale.ts";
import { keepFinds, keptInputs } from "./corpus.ts";
import { Fuzzer, type FuzzResult } from "./fuzzer.ts";
import { HangGuard } from "./hang-guard.ts";
import { report } from "./report.ts";
import { credentialTargets } from "./targets/credential.ts";
import { httpTargets } from "./targets/http.ts";
import { jsonTargets } from "./targets/json.ts";
import { peerTargets } from "./targets/peer.ts";
import { messageTargets, transportTargets } from "./targets/protocol.ts";
import { requestTargets } from "./targets/request.ts";
import { sdkTargets } from "./targets/sdk.ts";
import { diskTargets } from "./targets/storage.ts";
import { textTargets } from "./targets/text.ts";

/** Iterations per target. */
const iterations = scaled(4_000);

const targets = [
  ...transportTargets,
  ...httpTargets,
  ...jsonTargets,
  ...messageTargets,
  ...requestTargets,
  ...peerTargets,
  ...diskTargets,
  ...sdkTargets,
  ...textTargets,
  ...credentialTargets,
];

const kept = keptInputs();
const guard = new HangGuard();
const results: FuzzResult[] = [];
const unhandled: unknown[] = [];
const [beganMs, cpuBefore] = [performance.now(), process.cpuUsage()];
process.on("unhandledRejection", onUnhandled);

function onUnhandled(error: unknown): void {
  unhandled.push(error);
}

afterAll(async () => {
  process.off("unhandledRejection", onUnhandled);
  await guard[Symbol.asyncDispose]();
  const { user, system } = process.cpuUsage(cpuBefore);
  // A failed target has no result. Report only complete runs.
  if (results.length === targets.length) {
    report(results, performance.now() - beganMs, (user + system) / 1_000);
  }
  if (process.env.CONCLAVE_REWRITE === "1") keepFinds(results);
});

test("every corpus entry belongs to an existing target", () => {
  const names = new Set(targets.map(({ name }) => name));
  expect(names.size).toBe(targets.length);
  expect([...kept.keys()].filter((name) => !names.has(name))).toEqual([]);
});

test.each(targets)(
  "$name: every input is accepted or rejected within the limits",
  async (target) => {
    const fuzzer = new Fuzzer(target, guard);
    for (const input of kept.get(target.name) ?? []) await fuzzer.run(input);
    const count = Math.ceil(iterations * (target.share ?? 1));
    await fuzzer.runRandom(seededPrng(testSeed()), count);
    const { result } = fuzzer;
    expect(unhandled).toEqual([]);
    // A target that rejects everything is not tested beyond its first check.
    expect(result.accepted).toBeGreaterThan(0);
    results.push(result);
  },
  120_000,
);
