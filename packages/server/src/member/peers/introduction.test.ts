// @module-tag consensus
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { describe, expect, test } from "vitest";
import {
  decodeIntroductionRequest,
  encodeIntroductionRequest,
  type IntroductionRequest,
} from "../../peer/peer-protocol.ts";
import type { KnownBoots, KnownPeersFile } from "../../storage/boot-record.ts";
import { type Answer, Introduction, KnownPeers, MemberRejected } from "./introduction.ts";

const LOG = { term: 1, lastIndex: 1 };

function newcomer(peers: readonly bigint[], isFounding = false) {
  const clock = new VirtualClock();
  const asked: { peer: bigint; request: IntroductionRequest; answer: (answer: Answer) => void }[] =
    [];
  const events: string[] = [];
  const unrecorded = new Set<bigint>();
  const introduction = new Introduction({
    peers,
    isFounding,
    hasRecorded: (peer) => !unrecorded.has(peer),
    clock,
    request: (isApproved) => ({
      directory: 1n,
      boots: 1,
      nonce: 1n,
      earlier: [],
      log: isApproved ? null : LOG,
    }),
    ask: (peer, request, answer) => asked.push({ peer, request, answer }),
    onApproved: () => events.push("approved"),
    onRefused: (reason) => events.push(`refused: ${reason}`),
  });
  introduction.begin();
  const answer = (
    peer: bigint,
    type: "approved" | "unavailable",
    removed: readonly bigint[] = [],
  ): void => {
    const at = asked.findIndex((each) => each.peer === peer);
    asked.splice(at, 1)[0]?.answer(type === "approved" ? { type, removed } : { type });
  };
  return { clock, asked, events, introduction, answer, unrecorded };
}

test("a single member is approved immediately", () => {
  expect(newcomer([]).events).toEqual(["approved"]);
});

test("a founder without data needs all other founders, even if one of them leads", () => {
  const { events, introduction, answer } = newcomer([2n, 3n], true);
  answer(2n, "approved");
  introduction.onHeard(2n, true);
  expect(events).toEqual([]);
  answer(3n, "approved");
  expect(events).toEqual(["approved"]);
});

test("a founder without data keeps asking until it has recorded all other founders", () => {
  const { clock, asked, events, introduction, answer, unrecorded } = newcomer([2n], true);
  unrecorded.add(2n);
  answer(2n, "approved");
  clock.advance(200);
  answer(2n, "approved");
  expect(events).toEqual([]);
  unrecorded.clear();
  introduction.onRecorded();
  clock.advance(1_000);
  expect([events, asked]).toEqual([["approved"], []]);
});

test("a founder without data stops waiting for a founder that is removed", () => {
  const { clock, events, answer } = newcomer([2n, 3n], true);
  answer(2n, "approved");
  clock.advance(200);
  answer(2n, "approved", [3n]);
  expect(events).toEqual(["approved"]);
});

test("a rejected founder stops a second later, and is not approved meanwhile", () => {
  const { clock, asked, events, introduction, answer } = newcomer([2n], true);
  introduction.onHeard(9n, true);
  asked.shift()?.answer({ type: "refused", reason: "replaced" });
  answer(9n, "approved");
  introduction.onRecorded();
  clock.advance(999);
  expect(events).toEqual([]);
  clock.advance(1);
  expect(events).toEqual(["refused: replaced"]);
});

test("members added later are notified, but do not decide the approval", () => {
  const { clock, asked, events, introduction, answer } = newcomer([2n, 3n]);
  introduction.follow(new Set([2n, 3n, 4n]));
  expect(asked.map(({ peer }) => peer)).toEqual([2n, 3n]);
  answer(2n, "approved");
  expect(events).toEqual(["approved"]);
  introduction.follow(new Set([2n, 3n, 4n]));
  expect(asked.map(({ peer, request }) => [peer, request.log])).toEqual([
    [3n, LOG],
    [4n, null],
  ]);
  introduction.follow(new Set([2n, 4n]));
  answer(3n, "unavailable");
  answer(4n, "unavailable");
  clock.advance(1_000);
  expect(asked.map(({ peer }) => peer)).toEqual([4n]);
});

test("one of three is approved when one peer accepts it, and continues until all do", () => {
  const { clock, asked, events, answer } = newcomer([2n, 3n]);
  expect(events).toEqual([]);
  answer(2n, "unavailable");
  answer(3n, "approved");
  expect(events).toEqual(["approved"]);
  clock.advance(1_000);
  expect(asked.map(({ peer, request }) => [peer, request.log])).toEqual([[2n, null]]);
  answer(2n, "approved");
  clock.advance(10_000);
  expect(asked).toEqual([]);
  expect(events).toEqual(["approved"]);
});

test("one of five is approved when two peers accept it", () => {
  const { events, answer } = newcomer([2n, 3n, 4n, 5n]);
  answer(2n, "approved");
  expect(events).toEqual([]);
  answer(4n, "approved");
  expect(events).toEqual(["approved"]);
});

test("members that a peer reports as removed do not count, and are not contacted again", () => {
  const { clock, asked, events, answer } = newcomer([2n, 3n, 4n]);
  answer(2n, "approved");
  expect(events).toEqual([]);
  const again = newcomer([2n, 3n, 4n]);
  again.answer(2n, "approved", [3n, 9n]);
  expect(again.events).toEqual(["approved"]);
  again.answer(3n, "unavailable");
  again.clock.advance(10_000);
  expect(again.asked.map(({ peer }) => peer)).toEqual([4n]);
  answer(3n, "unavailable");
  clock.advance(10_000);
  expect(asked.map(({ peer }) => peer)).toEqual([4n, 3n]);
});

test("acceptance by one unknown member is enough, because the known ones may be gone", () => {
  const { asked, events, introduction, answer } = newcomer([2n, 3n]);
  introduction.onHeard(2n, false);
  introduction.onHeard(9n, false);
  introduction.onHeard(9n, false);
  expect(asked.map(({ peer }) => peer)).toEqual([2n, 3n, 9n]);
  answer(9n, "approved");
  expect(events).toEqual(["approved"]);
});

// Found by the membership simulation, seed 5: most initial members were gone, and the new member waited for them forever.
test("acceptance by the leader is enough, before or after its first message", () => {
  const before = newcomer([2n, 3n, 4n, 5n]);
  before.introduction.onHeard(4n, true);
  before.answer(2n, "approved");
  expect(before.events).toEqual([]);
  before.answer(4n, "approved");
  expect(before.events).toEqual(["approved"]);
  const after = newcomer([2n, 3n, 4n, 5n]);
  after.answer(4n, "approved");
  expect(after.events).toEqual([]);
  after.introduction.onHeard(4n, true);
  expect(after.events).toEqual(["approved"]);
});

test("one rejection is final, regardless of other responses", () => {
  const { clock, asked, events, answer } = newcomer([2n, 3n]);
  answer(2n, "unavailable");
  asked[0]?.answer({ type: "refused", reason: "an old copy" });
  clock.advance(10_000);
  expect(asked).toHaveLength(1);
  expect(events).toEqual(["refused: an old copy"]);
});

const MEMBER = 0xa1n;
const REQUEST: IntroductionRequest = {
  directory: 7n,
  boots: 3,
  nonce: 30n,
  earlier: [20n, 10n],
  log: { term: 4, lastIndex: 90 },
};

/** A peer's persistent records, and the leader's knowledge of a member. */
function peer(promise: { readonly term: number; readonly match: number } | null = null) {
  let stored: KnownBoots = new Map();
  const file: KnownPeersFile = {
    read: async () => stored,
    write: async (known) => {
      stored = new Map(known);
    },
  };
  const start = async () =>
    new KnownPeers(file, await file.read(), () => promise && { ...promise });
  return { start, stored: () => stored };
}

describe("the check of an introduction", () => {
  test("accepts an unknown member, and records it durably before responding", async () => {
    const { start, stored } = peer();
    expect(await (await start()).checkIntroduction(MEMBER, REQUEST)).toBeNull();
    expect(stored().get(MEMBER)).toEqual({ directory: 7n, boots: 3, nonce: 30n });
  });

  test.each<{ why: string; request: Partial<IntroductionRequest>; reason: RegExp | null }>([
    { why: "the same start, again", request: {}, reason: null },
    {
      why: "the next start",
      request: { boots: 4, nonce: 40n, earlier: [30n, 20n, 10n] },
      reason: null,
    },
    {
      why: "a start whose predecessors only other peers saw",
      request: { boots: 5, nonce: 50n, earlier: [40n, 30n, 20n, 10n] },
      reason: null,
    },
    {
      why: "a start whose history does not reach the known one",
      request: { boots: 5_000, nonce: 50n, earlier: [49n] },
      reason: null,
    },
    {
      why: "an earlier copy that its supervisor restarted repeatedly",
      request: { boots: 5, nonce: 52n, earlier: [41n, 31n, 20n, 10n] },
      reason: /is an old copy: it reports start number 5, .* known start number 3/,
    },
    {
      why: "a recreated directory",
      request: { directory: 8n, boots: 1, nonce: 10n },
      reason: /was replaced by another directory.*remove it from the cluster, then add it again/,
    },
    {
      why: "an earlier copy, started once",
      request: { nonce: 31n },
      reason: /is an old copy: it reports start number 3, .* known start number 3/,
    },
    {
      why: "an older copy",
      request: { boots: 2, nonce: 20n },
      reason: /is an old copy: it reports start number 2/,
    },
  ])("after a restart of the peer: $why", async ({ request, reason }) => {
    const { start } = peer();
    await (await start()).checkIntroduction(MEMBER, REQUEST);
    const answer = await (await start()).checkIntroduction(MEMBER, { ...REQUEST, ...request });
    if (reason === null) expect(answer).toBeNull();
    else expect(answer).toMatch(reason);
  });

  test.each<{ why: string; log: IntroductionRequest["log"]; match: number; isRefused: boolean }>([
    {
      why: "holds what was acknowledged",
      log: { term: 4, lastIndex: 90 },
      match: 90,
      isRefused: false,
    },
    {
      why: "lacks an acknowledged entry",
      log: { term: 4, lastIndex: 89 },
      match: 90,
      isRefused: true,
    },
    { why: "is of an older term", log: { term: 3, lastIndex: 95 }, match: 90, isRefused: true },
    {
      why: "acknowledged nothing in this term",
      log: { term: 3, lastIndex: 5 },
      match: 0,
      isRefused: false,
    },
    { why: "saw a newer term since", log: { term: 5, lastIndex: 5 }, match: 90, isRefused: false },
    { why: "is recovering or already in use", log: null, match: 90, isRefused: false },
  ])("by the leader of term 4, if its disk $why", async ({ log, match, isRefused }) => {
    const leader = await peer({ term: 4, match }).start();
    const answer = await leader.checkIntroduction(MEMBER, { ...REQUEST, log });
    expect(answer !== null, answer ?? "").toBe(isRefused);
  });

  // Found by the simulation, seed 167: approved by another peer, the member acknowledged entries before the leader read its introduction.
  test("on a leader that receives it late ignores acknowledgements from the same start", async () => {
    const promise = { term: 4, match: 90 };
    const leader = await peer(promise).start();
    leader.onLink(MEMBER, REQUEST.nonce);
    promise.match = 95;
    leader.onLink(MEMBER, REQUEST.nonce);
    expect(await leader.checkIntroduction(MEMBER, REQUEST)).toBeNull();
    const short = { term: 4, lastIndex: 89 };
    expect(await leader.checkIntroduction(MEMBER, { ...REQUEST, log: short })).toMatch(
      /is an old copy/,
    );
    promise.term = 5;
    expect(await leader.checkIntroduction(MEMBER, { ...REQUEST, log: short })).toBeNull();
  });

  test("reports a write in progress, so that the directory is not released before it ends", async () => {
    const events: string[] = [];
    const write = async (): Promise<void> => {
      await new Promise(setImmediate);
      events.push("written");
    };
    const knownPeers = new KnownPeers(
      { read: async () => new Map(), write },
      new Map(),
      () => null,
    );
    void knownPeers.checkIntroduction(MEMBER, REQUEST);
    await knownPeers.written;
    expect(events).toEqual(["written"]);
  });

  test("fails if the start cannot be recorded, and the next attempt can succeed", async () => {
    let isFull = true;
    const file: KnownPeersFile = {
      read: async () => new Map(),
      write: async () => {
        if (isFull) throw new Error("ENOSPC");
      },
    };
    const knownPeers = new KnownPeers(file, new Map(), () => null);
    await expect(knownPeers.checkIntroduction(MEMBER, REQUEST)).rejects.toThrow("ENOSPC");
    isFull = false;
    expect(await knownPeers.checkIntroduction(MEMBER, REQUEST)).toBeNull();
  });
});

test("a request survives encoding, and malformed bytes are detected", () => {
  for (const request of [REQUEST, { ...REQUEST, log: null }]) {
    expect(decodeIntroductionRequest(encodeIntroductionRequest(request))).toEqual(request);
  }
  for (const text of [
    "",
    "{}",
    "null",
    "[1]",
    '{"directory":"g","boots":1,"nonce":"1","log":null}',
  ]) {
    expect(decodeIntroductionRequest(Buffer.from(text)), text).toBeNull();
  }
});

test.each([
  { why: "another directory is known", known: { directory: 2n, boots: 1, nonce: 9n }, lost: true },
  { why: "only its acknowledgements are known", known: null, lost: true },
])("a member with an empty log learns that its data is lost when $why", async ({ known, lost }) => {
  const file: KnownPeersFile = { read: async () => new Map(), write: async () => {} };
  const boots: KnownBoots = new Map(known === null ? [] : [[3n, known]]);
  const peer = new KnownPeers(file, boots, () => ({ term: 2, match: 36 }));
  const log = { term: 0, lastIndex: 0 };
  const request = { directory: 1n, boots: 1, nonce: 1n, earlier: [], log };
  const reason = await peer.checkIntroduction(3n, request as unknown as IntroductionRequest);
  expect(new MemberRejected(3n, reason ?? "").hasLostDirectory).toBe(lost);
});

test("a strict member awaits an unknown peer, and then admits only the start that it has approved", async () => {
  const clock = new VirtualClock();
  const known = await peer().start();
  const hear = (boot: bigint): boolean[] =>
    Array.from({ length: 10 }, () => {
      clock.advance(500);
      return known.admits(MEMBER, boot, clock, true);
    });
  const unknown = hear(99n);
  expect([unknown[0], unknown.at(-1)]).toEqual([false, true]);
  await known.checkIntroduction(MEMBER, REQUEST);
  expect(hear(99n)).not.toContain(true);
  expect(hear(REQUEST.nonce)).not.toContain(false);
});

test("after a failed write, an approval that needs a record waits for a successful one", async () => {
  let stored: KnownBoots = new Map();
  let isFull = true;
  const write = async (boots: KnownBoots): Promise<void> => {
    if (isFull) throw new Error("ENOSPC");
    stored = new Map(boots);
  };
  const known = new KnownPeers({ read: async () => stored, write }, stored, () => null);
  await expect(known.checkIntroduction(MEMBER, REQUEST, true)).rejects.toThrow("ENOSPC");
  await expect(known.checkIntroduction(MEMBER, REQUEST, true)).rejects.toThrow("ENOSPC");
  expect(await known.checkIntroduction(MEMBER, REQUEST, false)).toBeNull();
  isFull = false;
  expect(await known.checkIntroduction(MEMBER, REQUEST, true)).toBeNull();
  expect(stored.get(MEMBER)?.nonce).toBe(REQUEST.nonce);
});

describe("the messages of a known member", () => {
  const NEXT = { ...REQUEST, boots: 4, nonce: 40n, earlier: [30n] };

  async function knowing() {
    const clock = new VirtualClock();
    const known = await peer().start();
    await known.checkIntroduction(MEMBER, REQUEST);
    /** @returns how many messages of the next start were admitted */
    const hear = (count: number, pauseMs: number): number =>
      Array.from({ length: count }).filter(() => {
        clock.advance(pauseMs);
        return known.admits(MEMBER, NEXT.nonce, clock);
      }).length;
    return { known, hear };
  }

  test("are admitted once its start is approved", async () => {
    const { known, hear } = await knowing();
    expect(hear(1_000, 0)).toBe(0);
    await known.checkIntroduction(MEMBER, NEXT);
    expect(hear(1, 0)).toBe(1);
  });

  test("are never admitted after its rejection", async () => {
    const { known, hear } = await knowing();
    await known.checkIntroduction(MEMBER, { ...NEXT, directory: 8n });
    expect(hear(1_000, 100)).toBe(0);
  });

  test("are admitted if one link keeps delivering them without an introduction", async () => {
    const { known, hear } = await knowing();
    for (let links = 0; links < 10; links += 1) {
      known.onLink(MEMBER, NEXT.nonce);
      expect(hear(1, 60_000) + hear(15, 100)).toBe(0);
    }
    hear(15, 100);
    expect(hear(10, 100)).toBe(10);
  });
});

test.each([
  { answer: { type: "unavailable" }, delayMs: 0, repeats: 25 },
  { answer: { type: "unavailable" }, delayMs: 7_000, repeats: 1 },
  { answer: { type: "refused", reason: "replaced" }, delayMs: 0, repeats: 1 },
] as const)("a repeated introduction ends if it is $answer.type after $delayMs ms", (each) => {
  const clock = new VirtualClock();
  const logs: unknown[] = [];
  const log = { term: 0, lastIndex: 0 };
  const introduction = new Introduction({
    peers: [MEMBER],
    isFounding: false,
    hasRecorded: () => true,
    clock,
    request: () => ({ ...REQUEST, log }),
    ask: (_, request, onAnswer) => {
      if (logs.push(request.log) === 1) onAnswer({ type: "approved", removed: [] });
      else clock.setTimer(each.delayMs, () => onAnswer(each.answer));
    },
    onApproved() {},
    onRefused: (reason) => expect.unreachable(reason),
  });
  introduction.repeat(MEMBER); // It has no approval to repeat yet.
  introduction.begin();
  introduction.repeat(MEMBER);
  clock.advance(60_000);
  expect(logs).toEqual([log, ...Array(each.repeats).fill(null)]);
});
