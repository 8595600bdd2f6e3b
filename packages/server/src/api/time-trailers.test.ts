// @module-tag network
// @module-tag needs/node

import { hostname } from "node:os";
import { VirtualClock } from "@conclave/base";
import { CLOCKS } from "@conclave/wire";
import { expect, test } from "vitest";
import type { Member } from "../member/member.ts";
import { PeerTraffics } from "../peer/peer-traffic.ts";
import { timeTrailers } from "./time-trailers.ts";

const HOUR_MS = 3_600_000;
const START_MS = 100 * HOUR_MS;

function memberWith(connected: readonly bigint[]) {
  const clock = new VirtualClock();
  const peers = { links: { connected }, traffic: new PeerTraffics() };
  const own = { aheadMs: 0 };
  const trueMs = () => START_MS + clock.nowMs();
  const add = timeTrailers({ clock, peers } as unknown as Member, () => trueMs() + own.aheadMs);
  /** How far each reported clock is ahead. */
  const ask = (host: string, aheadMs: number): number[] => {
    clock.advance(1_000);
    const trailers = new Map<string, string>();
    add({
      metadata: new Map([[CLOCKS, `${trueMs() + aheadMs} 1@${encodeURIComponent(host)}`]]),
      addTrailingMetadata: (name, value) => void trailers.set(name, value),
    });
    return (trailers.get(CLOCKS) ?? "").split(" ").map((time) => Number(time) - trueMs());
  };
  return { own, traffic: peers.traffic, ask };
}

test("a member reports the known clocks of its connected peers, whatever its own says", () => {
  const { own, traffic, ask } = memberWith([2n, 3n, 4n]);
  traffic.of(2n).clockOriginMs = START_MS;
  traffic.of(3n).clockOriginMs = START_MS + 5;
  traffic.of(5n).clockOriginMs = START_MS;
  own.aheadMs = HOUR_MS;
  expect(ask("a", 0)).toEqual([HOUR_MS, 0, 5]);
});

test("a single member reports the clock of a third host that agreed with it", () => {
  const { own, ask } = memberWith([]);
  expect(ask(hostname(), 0)).toEqual([0]);
  expect(ask("wrong", HOUR_MS)).toEqual([0]);
  expect(ask("a", 0)).toEqual([0]);
  expect(ask("a", HOUR_MS)).toEqual([0]);
  for (let count = 0; count < 3; count += 1) expect(ask("b", 0)).toEqual([0, 0]);
  expect(ask("b", HOUR_MS)).toEqual([0, 0]);
  own.aheadMs = HOUR_MS;
  expect(ask("b", 0)).toEqual([HOUR_MS, 0]);
});
