// @module-tag limits
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { clockTurn, type PeerAddress } from "@conclave/rpc";
import { expect, test } from "vitest";
import {
  Admission,
  REQUEST_BYTES,
  type RequestScope,
  SHARE_BYTES,
  TURN_BYTES_MAX,
} from "./admission.ts";

const PER_TURN = TURN_BYTES_MAX / REQUEST_BYTES;
const PER_SHARE = SHARE_BYTES / REQUEST_BYTES;
const MIB = 2 ** 20;
const UNRELATED: RequestScope = { uses: [], releases: [] };
const RELEASE: RequestScope = { uses: [], releases: ["lock"] };

const connection = (remoteAddress: string): PeerAddress => ({
  remoteAddress,
  remotePort: 1,
  certificateName: null,
});
const [a, b] = [connection("a"), connection("b")];

/** One millisecond is one turn. A request is named after its connection and its number there. */
function member() {
  const clock = new VirtualClock();
  const host = { isBacklogged: false, appliedIndex: 0, memoryBytes: Number.POSITIVE_INFINITY };
  const started: string[] = [];
  const refused: string[] = [];
  const paused = new Set<PeerAddress>();
  const admission = new Admission({
    clock,
    defer: clockTurn(clock),
    isBacklogged: () => host.isBacklogged,
    appliedIndex: () => host.appliedIndex,
    backlogMsMax: 7_000,
    hasMemoryFor: (bytes) => bytes <= host.memoryBytes,
    connectionBytesMax: 8 * MIB,
    setPaused: (peer, isPaused) => void (isPaused ? paused.add(peer) : paused.delete(peer)),
  });
  const counts = new Map<PeerAddress, number>();
  const send = (peer: PeerAddress, count: number, { messageBytes = 0, scope = UNRELATED } = {}) => {
    for (let left = count; left > 0; left -= 1) {
      counts.set(peer, (counts.get(peer) ?? 0) + 1);
      const name = `${peer.remoteAddress}${counts.get(peer)}`;
      const start = () => void started.push(name);
      const refuse = (reason: string) => void refused.push(`${name} ${reason}`);
      if (admission.maybeAdmit(peer, messageBytes)) start();
      else admission.hold(peer, { messageBytes, scope, start, refuse });
    }
  };
  return { clock, host, admission, started, refused, paused, send };
}

test("a burst starts a part in each turn, in the order of its connection", () => {
  const { clock, admission, started, send } = member();
  send(a, 10 * PER_TURN);
  expect(started).toHaveLength(PER_TURN);
  expect(admission.heldCount).toBe(9 * PER_TURN);
  clock.advance(1);
  send(a, 1);
  expect(started).toHaveLength(2 * PER_TURN + PER_SHARE);
  clock.advance(10);
  expect(started).toEqual(Array.from({ length: 10 * PER_TURN + 1 }, (_, at) => `a${at + 1}`));
  expect(admission).toMatchObject({ heldCount: 0, heldTotal: 9 * PER_TURN + 1 });
});

test("a backlog holds a burst, but not a client with a few small requests", () => {
  const { clock, host, started, send } = member();
  host.isBacklogged = true;
  send(a, 1_000);
  clock.advance(100);
  send(b, 2);
  clock.advance(1);
  expect(started.slice(PER_SHARE)).toEqual(["b1", "b2"]);
  host.isBacklogged = false;
  clock.advance(1);
  expect(started).toHaveLength(1_002);
});

test("large requests wait for a backlog, and their connections take turns", () => {
  const { clock, host, started, send } = member();
  host.isBacklogged = true;
  send(a, 3, { messageBytes: MIB });
  send(b, 2, { messageBytes: MIB });
  clock.advance(100);
  expect(started).toEqual([]);
  host.isBacklogged = false;
  clock.advance(4);
  expect(started).toEqual(["a1", "b1", "a2", "b2"]);
});

test("a release passes the held requests of its connection", () => {
  const { clock, started, send } = member();
  send(a, 5_000);
  send(a, 1, { scope: RELEASE });
  clock.advance(1);
  expect(started[PER_TURN]).toBe("a5001");
});

test("a release keeps its place for as long as a held request uses what it releases", () => {
  const { clock, started, send } = member();
  send(a, PER_TURN + 1);
  send(a, 1, { scope: { uses: ["lock"], releases: [] } });
  send(a, 3 * PER_TURN);
  send(a, 1, { scope: RELEASE });
  clock.advance(1);
  const next = started.length;
  send(a, 1, { scope: RELEASE });
  clock.advance(10);
  expect([started[next], started.at(-1)]).toEqual([`a${4 * PER_TURN + 4}`, `a${4 * PER_TURN + 3}`]);
});

test("requests start again when a backlog has lasted as long as a request may", () => {
  const { clock, host, started, send } = member();
  host.isBacklogged = true;
  send(a, 1_000);
  clock.advance(6_999);
  expect(started).toHaveLength(PER_SHARE);
  clock.advance(1);
  expect(started).toHaveLength(1_000);
});

test("a backlog holds a burst for as long as writes are applied", () => {
  const { clock, host, started, send } = member();
  host.isBacklogged = true;
  send(a, 1_000);
  for (; host.appliedIndex < 10; host.appliedIndex += 1) clock.advance(1_000);
  expect(started).toHaveLength(PER_SHARE);
});

test("a backlog of many quiet clients delays a large request only by its own size", () => {
  const { clock, host, started, send } = member();
  const large = () => started.filter((name) => name.startsWith("a"));
  const sendShares = (count: number): void => {
    for (let left = count; left > 0; left -= 1) {
      send(b, 1, { messageBytes: SHARE_BYTES - REQUEST_BYTES });
      clock.advance(1);
    }
  };
  host.isBacklogged = true;
  send(a, 3, { messageBytes: 10 * SHARE_BYTES - REQUEST_BYTES });
  clock.advance(1);
  sendShares(9);
  expect(large()).toEqual([]);
  sendShares(1);
  expect(large()).toEqual(["a1"]);
  sendShares(19);
  expect(large()).toEqual(["a1", "a2"]);
});

test("a connection is not read while too many of its bytes are held", () => {
  const { clock, host, admission, paused, send } = member();
  host.isBacklogged = true;
  send(a, 7, { messageBytes: MIB });
  send(b, 7, { messageBytes: MIB });
  expect([...paused]).toEqual([]);
  send(a, 1, { messageBytes: MIB });
  expect([[...paused], admission.pausedCount]).toEqual([[a], 1]);
  host.isBacklogged = false;
  clock.advance(2);
  expect([[...paused], admission.pausedCount]).toEqual([[], 0]);
});

test("when memory is short, a burst is refused, but not a release or another client", () => {
  const { host, refused, send } = member();
  host.isBacklogged = true;
  host.memoryBytes = 100 * REQUEST_BYTES;
  send(a, 101);
  send(a, 1, { scope: RELEASE });
  send(b, 1);
  expect(refused).toEqual(["a101 memory"]);
});

test("a member that stops refuses the held requests, and reads their connection again", () => {
  const { clock, host, admission, started, refused, paused, send } = member();
  host.isBacklogged = true;
  send(a, 8, { messageBytes: MIB });
  clock.advance(1);
  send(b, 1);
  admission.refuseHeld();
  clock.advance(1);
  expect(refused.filter((text) => text.endsWith("stopping"))).toHaveLength(9);
  expect([started, [...paused]]).toEqual([[], []]);
});

test("nothing of a suspended connection starts, and then everything does in order", () => {
  const { clock, admission, started, send } = member();
  const resume = admission.suspend(a);
  send(a, 1, { messageBytes: MIB });
  send(a, 2);
  send(b, 1);
  clock.advance(100);
  expect(started).toEqual(["b1"]);
  resume();
  send(a, 1);
  clock.advance(10);
  expect(started).toEqual(["b1", "a1", "a2", "a3", "a4"]);
});

test("a held request can suspend its connection, whose other requests a stop refuses", () => {
  const { clock, admission, started, refused, send } = member();
  const start = () => void admission.suspend(a);
  admission.hold(a, { messageBytes: 0, scope: UNRELATED, start, refuse() {} });
  send(a, 1);
  clock.advance(100);
  admission.refuseHeld();
  expect([started, refused]).toEqual([[], ["a1 stopping"]]);
});
