// @module-tag limits
// @module-tag needs/cores

import { seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeed } from "@conclave/base/testing";
import { DecodeError, TxnRequest, TxnRequestView } from "@conclave/wire";
import { expect, test } from "vitest";
import { Script } from "../../packages/state-machine/src/testing/request-script.ts";
import { mutated, randomProtobuf } from "./inputs.ts";

const AROUND = Buffer.from("0a0a0a", "hex");

/** The re-encoded message, or null if decoding fails. */
function outcomeOf(read: () => TxnRequest): string | null {
  try {
    return Buffer.from(TxnRequest.encode(read())).toString("hex");
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

// A transaction contains every other message that has a view.
test("a view accepts and rejects the same inputs as the codec, also within a larger buffer", () => {
  const seed = testSeed(1);
  printReplayOnFailure(seed);
  const script = new Script(seededPrng(seed), { revision: 300 });
  let accepted = 0;
  for (let at = 0; at < 20_000; at += 1) {
    const sound = TxnRequest.encode(script.txn());
    const body =
      at % 4 === 0 ? sound : mutated(script.prng, { corpus: [sound], generate: randomProtobuf });
    const entry = Buffer.concat([AROUND, body, AROUND]);
    const viewed = outcomeOf(() =>
      TxnRequestView.decode(entry, AROUND.length, AROUND.length + body.length),
    );
    expect(viewed).toBe(outcomeOf(() => TxnRequest.decode(body)));
    if (viewed !== null) accepted += 1;
  }
  expect(accepted).toBeGreaterThan(6_000);
});
