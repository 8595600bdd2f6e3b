// @module-tag leases
// @module-tag needs/node

import { Status, type StatusCode, VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { encodeNumbers } from "../../peer/peer-bodies.ts";
import { PeerPath } from "../../peer/peer-protocol.ts";
import {
  BATCH_RENEWALS_MAX,
  decodeLeaseIds,
  type RenewalAnswer,
  renewBatch,
  STRAGGLER_WAIT_MS,
} from "../../peer/renewal-batch.ts";
import { RenewalForwarder } from "./renewal-forwarder.ts";

const LEADER = 2n;

/** A leader at which the TTL of a lease is its id, unless the test serves the renewals. */
function forwarding(
  options: {
    batchStatus?: StatusCode;
    renew?: (id: bigint, answer: RenewalAnswer, clock: VirtualClock) => void;
  } = {},
) {
  const { batchStatus = Status.OK, renew = (id, answer) => answer(Number(id)) } = options;
  const clock = new VirtualClock();
  const calls: { to: bigint; ids: bigint[] }[] = [];
  const forwarder = new RenewalForwarder(
    {
      call(to, path, request, onAnswer) {
        const ids = decodeLeaseIds(request)!;
        calls.push({ to, ids });
        const code = path === PeerPath.leaseRenewBatch ? batchStatus : Status.OK;
        const status = { code, message: "", mayHaveReachedServer: true };
        if (code !== Status.OK) return onAnswer(status, null);
        const respond = (outcomes: readonly number[]) =>
          onAnswer(status, encodeNumbers(...outcomes));
        renewBatch(ids, clock, (id, answer) => renew(id, answer, clock), respond);
      },
    },
    (callback) => void clock.setTimer(0, callback),
  );
  const answers: [bigint, number | null][] = [];
  const forward = (ids: readonly bigint[], leader = LEADER): void => {
    for (const id of ids) forwarder.forward(leader, id, (ttl) => answers.push([id, ttl]));
  };
  return { clock, calls, answers, forward, sent: () => calls.map(({ ids }) => ids.join()) };
}

test("the first renewal of a turn is sent at once, and the others in one call at its end", () => {
  const { clock, forward, sent, answers } = forwarding({
    renew: (id, answer) => answer(id === 2n ? 0 : id === 3n ? null : 60),
  });
  forward([1n, 2n, 3n, -4n]);
  expect(sent()).toEqual(["1"]);
  clock.advance(1);
  forward([5n]);
  expect(sent()).toEqual(["1", "2,3,-4", "5"]);
  expect(answers.map(([, ttl]) => ttl)).toEqual([60, 0, null, 60, 60]);
});

test("a full batch is sent before the end of the turn", () => {
  const { clock, forward, calls, answers } = forwarding();
  const ids = Array.from({ length: BATCH_RENEWALS_MAX + 3 }, (_, at) => BigInt(at + 1));
  forward(ids);
  expect(calls).toHaveLength(2);
  clock.advance(1);
  expect(calls.map((call) => call.ids.length)).toEqual([1, BATCH_RENEWALS_MAX, 2]);
  expect(answers).toEqual(ids.map((id) => [id, Number(id)]));
});

test("a renewal goes to the member that was the leader when it arrived", () => {
  const { clock, forward, calls } = forwarding();
  forward([1n, 2n, 3n]);
  forward([4n, 5n, 6n], 3n);
  clock.advance(1);
  expect(calls.slice(2)).toEqual([
    { to: LEADER, ids: [2n, 3n] },
    { to: 3n, ids: [5n, 6n] },
  ]);
});

test("slow renewals delay the others only briefly, and are answered once however slow they are", () => {
  const { clock, forward, sent, answers } = forwarding({
    renew: (id, answer, clock) => void clock.setTimer(Number(id), () => answer(60)),
  });
  forward([1n, 900n, 2n, 500n]);
  clock.advance(2 + STRAGGLER_WAIT_MS);
  expect(answers.map(([id]) => id)).toEqual([1n, 2n]);
  clock.advance(10_000);
  expect(sent()).toEqual(["1", "900,2,500", "900,500", "900"]);
  expect(answers).toEqual([1n, 2n, 500n, 900n].map((id) => [id, 60]));
});

test("a failed call fails every renewal of its batch", () => {
  const { clock, forward, answers } = forwarding({ batchStatus: Status.UNAVAILABLE });
  forward([1n, 2n, 3n]);
  clock.advance(1);
  expect(answers.map(([, ttl]) => ttl)).toEqual([1, null, null]);
});
