// @module-tag locks
// @module-tag needs/node
// @module-tag slow

import { seededPrng, VirtualClock } from "@conclave/base";
import { KV, Lease } from "@conclave/wire";
import { afterEach, expect, test, vi } from "vitest";
import { ScriptedCaller, settle, untilCalled } from "../../testing/scripted-caller.ts";
import type { Hold } from "./hold.ts";

afterEach(() => vi.unstubAllEnvs());

/** Holds a lock for ten seconds on a renewed nine-second lease, and returns the warnings. */
async function warningsOf(use: (lock: Hold) => unknown): Promise<readonly string[]> {
  vi.resetModules(); // The warning is emitted once per process.
  const { connectOver } = await import("../../connect.ts");
  const [clock, caller] = [new VirtualClock(), new ScriptedCaller()];
  const session = { ttl: "9s", margin: "3s" } as const;
  const connecting = connectOver(() => caller, { session }, { clock, prng: seededPrng(1) });
  caller.takeUnary().reply(KV.Range, { header: { revision: 1 } });
  const { locks } = await connecting;
  const acquiring = locks.acquire("l");
  await untilCalled(caller);
  const grant = caller.takeUnary();
  const { ID } = grant.request(Lease.LeaseGrant);
  grant.reply(Lease.LeaseGrant, { ID, TTL: 9 });
  await settle();
  const header = { revision: 7 };
  const responses = [{ responseRange: { header } }, { responsePut: {} }];
  caller.takeUnary().reply(KV.Txn, { succeeded: true, header, responses });

  const warnings: string[] = [];
  const note = ({ message }: Error) => warnings.push(message);
  process.on("warning", note);
  use(await acquiring);
  for (let second = 0; second < 10; second += 1) {
    clock.advance(1_000);
    await settle();
    const renewals = caller.streams.filter(({ path }) => path.endsWith("LeaseKeepAlive"));
    for (const stream of renewals) {
      for (const asked of stream.takeSent(Lease.LeaseKeepAlive)) {
        stream.push(Lease.LeaseKeepAlive, { ID: asked.ID, TTL: 9 });
      }
    }
  }
  await new Promise(setImmediate);
  process.off("warning", note);
  return warnings;
}

test("a holder that never checks for a loss gets a warning after one TTL", async () => {
  expect(await warningsOf(() => {})).toEqual([
    expect.stringMatching(/^"l" has been held for 9 s, and neither its signal nor its fence/),
  ]);
});

test.each<{ what: string; use: (lock: Hold) => unknown }>([
  { what: "its signal", use: ({ signal }) => signal },
  { what: "whether it is lost", use: ({ lost }) => lost },
  { what: "its fence", use: ({ fence }) => fence },
  { what: "the time left", use: (lock) => lock.remaining() },
  { what: "its guard", use: ({ guard }) => guard },
])("a holder that read $what gets no warning", async ({ use }) => {
  expect(await warningsOf(use)).toEqual([]);
});

test("there is no warning in production", async () => {
  vi.stubEnv("NODE_ENV", "production");
  expect(await warningsOf(() => {})).toEqual([]);
});
