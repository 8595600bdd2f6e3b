// @module-tag consensus
// @module-tag needs/node

import { nextBelow, Status, seededPrng, VirtualClock } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { encodeMessage, type Message } from "@conclave/raft";
import {
  type CallStatus,
  type Channel,
  clockTurn,
  createRpcServer,
  memoryChannel,
  type ServerStream,
  type ServerStreamHandler,
} from "@conclave/rpc";
import { describe, expect, test } from "vitest";
import { silentLogger } from "../observe/logger.ts";
import { DEFERRED_REPLIES_MAX, REPLY_DELAY_MS } from "./deferred-replies.ts";
import { OpenLinks } from "./open-links.ts";
import {
  decodeNumbers,
  decodeStateReport,
  encodeLeaseId,
  encodeNumbers,
  type StateReport,
} from "./peer-bodies.ts";
import { DamagedFrames, openFrame, sealFrame } from "./peer-frame.ts";
import {
  type ClusterDescription,
  decodeClusterDescription,
  encodeForward,
  formatId,
  PeerHeader,
  PeerPath,
} from "./peer-protocol.ts";
import { registerPeerService } from "./peer-service.ts";
import type { LinkCaller } from "./peer-service-member.ts";
import { PeerTraffics } from "./peer-traffic.ts";

const SELF = 0x1n;
const PEER = 0x2n;
const UNAPPROVED_BOOT = 0xbadn;
const CLUSTER = 0xc1n;
const STATE_REPORT: StateReport = {
  checkpoints: [
    { index: 100, digest: 2 ** 32 - 1 },
    { index: 117, digest: 0 },
  ],
  copiedAt: 105,
};
const DESCRIPTION: ClusterDescription = {
  clusterId: CLUSTER,
  founders: [{ id: SELF, name: "one", peerUrls: ["http://10.0.0.1:2380"] }],
  members: [
    { id: SELF, name: "one", peerUrls: ["http://10.0.0.1:2380"] },
    { id: 2n ** 64n - 1n, name: "", peerUrls: ["http://10.0.0.2:2380"] },
  ],
};
const NO_MORE = new Uint8Array(0);

const HEADERS: Record<string, string> = {
  [PeerHeader.clusterId]: formatId(CLUSTER),
  [PeerHeader.from]: formatId(PEER),
  [PeerHeader.to]: formatId(SELF),
  [PeerHeader.version]: "2",
  [PeerHeader.batchVersion]: "6",
};

/** A member's peer methods behind an in-memory connection, and what reached the member through them. */
function peerPort(identity: bigint | null = null) {
  const clock = new VirtualClock();
  const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock) });
  const damagedFrames = new DamagedFrames(silentLogger);
  const messages: Message[] = [];
  const forwarded: { data: string; term: number }[] = [];
  const removed = new Set([0x9n]);
  const confirmed: number[] = [];
  const openLinks = new OpenLinks();
  const seen: (LinkCaller & { readonly from: bigint })[] = [];
  registerPeerService(server, {
    id: SELF,
    clusterId: CLUSTER,
    clock,
    peers: {
      logger: silentLogger,
      damagedFrames,
      openLinks,
      traffic: new PeerTraffics(),
      identity: () => identity,
      toleratesOtherIdentity: (_from, _boot, isUnverified) => isUnverified,
      removedMembers: () => removed,
      onLink: (from, caller) => seen.push({ from, ...caller }),
      checkIntroduction: async () => null,
      admits: (_from, boot) => boot !== UNAPPROVED_BOOT,
      checkOutsider: () => null,
      onMessage: (message) => messages.push(message),
      snapshots: {
        accept: (_from, stream) => endStream(stream),
        acceptState: (_from, stream) => endStream(stream),
      },
    },
    consensus: {
      proposeForwarded: (entryData, term) => {
        if (term !== 7) return false;
        forwarded.push({ data: Buffer.from(entryData).toString(), term });
        return true;
      },
    },
    leases: {
      processes: { headerOf: () => "" },
      renewAsLeader(id, answer) {
        // The renewal of lease 7 never finishes.
        if (id !== 7n) answer(id === 5n ? 60 : id === 6n ? null : 0);
      },
      remainingAsLeader: (_id, answer) => answer({ remaining: 12, granted: 60 }),
    },
    health: {
      onProbe: (_appliedIndex, onResult) => onResult(true),
      sendState: (to, indexMin) => to === PEER && indexMin <= 40,
      stateCheck: {
        report: () => STATE_REPORT,
        onConfirmed: (index) => confirmed.push(index),
      },
    },
    membership: {
      describe: () => DESCRIPTION,
      onReplacement: (body, answer) => answer(body),
      changes: { onForwarded: (body, answer) => answer(body) },
    },
  });
  const channel = memoryChannel(server, clock);
  const told = { messages, forwarded, seen, confirmed };
  return { clock, server, channel, ...told, removed, openLinks, damagedFrames };
}

function endStream(stream: ServerStream): ServerStreamHandler {
  stream.end(Status.OK);
  return { onMessage() {}, onHalfClose() {}, onCancel() {}, onDrain() {} };
}

/** Opens a link. `status` is null while it is open. */
function openLink(channel: Channel, metadata: Record<string, string>) {
  const link = { isOpen: false, status: null as CallStatus | null };
  const stream = channel.stream(
    PeerPath.link,
    { metadata, waitForReady: true },
    {
      onOpen: () => {
        link.isOpen = true;
      },
      onMessage: () => {},
      onEnd: (status) => {
        link.status = status;
      },
    },
  );
  return { link, stream };
}

const heartbeat = (from: bigint, to: bigint): Message => {
  return { type: "heartbeat", from, to, term: 3, commit: 0, readSequence: 1 };
};

test("a removed member is notified on its open link, even if it sends nothing", () => {
  const { clock, channel, removed, openLinks } = peerPort();
  const { link } = openLink(channel, HEADERS);
  const { link: other, stream } = openLink(channel, { ...HEADERS, [PeerHeader.from]: "4" });
  clock.advance(100);
  openLinks.endRemoved(removed);
  clock.advance(100);
  expect([link.status, other.status, openLinks.count]).toEqual([null, null, 2]);
  removed.add(PEER);
  openLinks.endRemoved(removed);
  clock.advance(100);
  expect(link.status).toMatchObject({ code: Status.NOT_FOUND });
  expect([other.status, openLinks.count]).toEqual([null, 1]);
  stream.cancel();
  clock.advance(100);
  expect(openLinks.count).toBe(0);
});

test("a member that is not yet in the local log is served, and its metadata is passed on", () => {
  const { clock, channel, messages, seen } = peerPort();
  const urls = "http://10.0.0.4:2380,http://10.0.0.5:2380";
  const from = { [PeerHeader.from]: "4", [PeerHeader.peerUrls]: urls, [PeerHeader.boot]: "b0" };
  const { stream } = openLink(channel, {
    ...HEADERS,
    ...from,
    [PeerHeader.batchVersion]: "7",
  });
  stream.send(sealFrame(encodeMessage(heartbeat(4n, SELF))));
  openLink(channel, { ...HEADERS, [PeerHeader.peerUrls]: "file:///etc/passwd" });
  clock.advance(100);
  expect(messages).toHaveLength(1);
  expect(seen).toEqual([
    { from: 4n, peerUrls: urls.split(","), boot: 0xb0n, batchVersion: 7 },
    { from: PEER, peerUrls: [], boot: null, batchVersion: 6 },
  ]);
});

test("a peer with another identity is refused, unless it states that it is unverified", () => {
  const { clock, channel } = peerPort(0x1n);
  const foreign = { ...HEADERS, "conclave-identity": "2" };
  const { link: verified } = openLink(channel, foreign);
  const { link } = openLink(channel, { ...foreign, "conclave-identity-unverified": "1" });
  clock.advance(100);
  expect(verified.status).toMatchObject({ code: Status.PERMISSION_DENIED });
  expect(link).toEqual({ isOpen: true, status: null });
});

test("a joining process can list the members without being one", () => {
  const { clock, channel } = peerPort();
  let description: ClusterDescription | null = null;
  channel.unary(PeerPath.describeCluster, NO_MORE, {}, (_status, body) => {
    const content = body && openFrame(body);
    description = content && decodeClusterDescription(content);
  });
  clock.advance(100);
  expect(description).toEqual(DESCRIPTION);
  expect(decodeClusterDescription(Buffer.from("[1]"))).toBeNull();
  expect(
    decodeClusterDescription(Buffer.from('{"clusterId":"c1","members":[],"founders":7}')),
  ).toBeNull();
});

describe("a link is rejected with a reason", () => {
  test.each([
    {
      who: "a member of another cluster",
      header: PeerHeader.clusterId,
      value: "c2",
      why: /cluster ID mismatch: 2 belongs to cluster c2, but 1 \(one at http:\/\/10.0.0.1:2380\) belongs to c1: start all members .* after a restore from the same backup file/,
    },
    {
      who: "a caller that expects another member",
      header: PeerHeader.to,
      value: "3",
      why: /member ID mismatch: 2 expected member 3 at this address, but reached 1 \(one at .*correct the peer URLs/,
    },
    {
      who: "a caller with another protocol version",
      header: PeerHeader.version,
      value: "1",
      why: /version mismatch/,
    },
    ...["5", ""].map((value) => ({
      who: `a member that announces the batch version "${value}"`,
      header: PeerHeader.batchVersion,
      value,
      why: /member 2 runs a release before 1.1.0.*upgrade all members to 1.1.0 first/,
      code: Status.FAILED_PRECONDITION,
    })),
    {
      who: "a caller with this member's id",
      header: PeerHeader.from,
      value: "1",
      why: /the same id as this member/,
    },
    {
      who: "a removed member",
      header: PeerHeader.from,
      value: "9",
      why: /rejected member 9: it was removed/,
      code: Status.NOT_FOUND,
    },
    {
      who: "a caller without an id",
      header: PeerHeader.from,
      value: "x",
      why: /sent no member id/,
    },
  ])("$who", ({ header, value, why, code = Status.PERMISSION_DENIED }) => {
    const { clock, channel, messages } = peerPort();
    const { link, stream } = openLink(channel, { ...HEADERS, [header]: value });
    stream.send(sealFrame(encodeMessage(heartbeat(PEER, SELF))));
    clock.advance(100);
    expect(link.isOpen).toBe(false);
    expect(link.status).toMatchObject({ code });
    expect(link.status?.message).toMatch(why);
    expect(messages).toEqual([]);
  });

  test("and so is every other method", () => {
    const { clock, channel, forwarded } = peerPort();
    const metadata = { ...HEADERS, [PeerHeader.clusterId]: "c2" };
    const codes: number[] = [];
    for (const path of [PeerPath.forward, PeerPath.leaseRenew, PeerPath.leaseRemaining]) {
      channel.unary(path, sealFrame(encodeForward(7, NO_MORE)), { metadata }, ({ code }) =>
        codes.push(code),
      );
    }
    clock.advance(100);
    expect(codes).toEqual([7, 7, 7]);
    expect(forwarded).toEqual([]);
  });
});

describe("an open link", () => {
  test("delivers messages in order", () => {
    const { clock, channel, messages } = peerPort();
    const { link, stream } = openLink(channel, HEADERS);
    clock.advance(10);
    expect(link.isOpen).toBe(true);
    for (let readSequence = 1; readSequence <= 3; readSequence += 1) {
      stream.send(sealFrame(encodeMessage({ ...heartbeat(PEER, SELF), readSequence } as Message)));
    }
    clock.advance(10);
    expect(messages).toMatchObject([{ readSequence: 1 }, { readSequence: 2 }, { readSequence: 3 }]);
  });

  test.each([
    { what: "a message from another member", bytes: encodeMessage(heartbeat(0x3n, SELF)) },
    { what: "a message to another member", bytes: encodeMessage(heartbeat(PEER, 0x3n)) },
    { what: "a malformed message", bytes: Buffer.from("nonsense") },
  ])("ends at $what", ({ bytes }) => {
    const { clock, channel, messages } = peerPort();
    const { link, stream } = openLink(channel, HEADERS);
    stream.send(sealFrame(bytes));
    stream.send(sealFrame(encodeMessage(heartbeat(PEER, SELF))));
    clock.advance(100);
    expect(link.status).toMatchObject({ code: Status.INVALID_ARGUMENT });
    expect(messages).toEqual([]);
  });

  test("survives any bytes", () => {
    const prng = seededPrng(testSeed(11));
    const { clock, channel, messages } = peerPort();
    const whole = encodeMessage(heartbeat(PEER, SELF));
    for (let round = 0; round < 300; round += 1) {
      const bytes = Uint8Array.from(whole);
      for (let flips = nextBelow(prng, 4); flips >= 0; flips -= 1) {
        bytes[nextBelow(prng, bytes.length)] = nextBelow(prng, 256);
      }
      const { stream } = openLink(channel, HEADERS);
      stream.send(sealFrame(bytes.subarray(0, nextBelow(prng, bytes.length + 1))));
      stream.cancel();
      clock.advance(5);
    }
    for (const { from, to } of messages) expect([from, to]).toEqual([PEER, SELF]);
  });
});

describe("a frame that was damaged in transit", () => {
  const damaged = (bytes: Uint8Array): Uint8Array => {
    const frame = sealFrame(bytes);
    frame[9]! ^= 1;
    return frame;
  };

  test("closes the connection, discards the frames after it, and is counted", () => {
    const { clock, channel, messages, damagedFrames } = peerPort();
    const { link, stream } = openLink(channel, HEADERS);
    clock.advance(10);
    const other = openLink(channel, HEADERS);
    clock.advance(10);
    stream.send(damaged(encodeMessage(heartbeat(PEER, SELF))));
    stream.send(sealFrame(encodeMessage(heartbeat(PEER, SELF))));
    clock.advance(100);
    expect(messages).toEqual([]);
    expect(damagedFrames.total).toBe(1);
    expect(link.status).toMatchObject({ code: Status.UNAVAILABLE });
    expect(other.link.status).toMatchObject({ code: Status.UNAVAILABLE });
  });

  test("is never proposed as a command", () => {
    const { clock, channel, forwarded, damagedFrames } = peerPort();
    const ends: CallStatus[] = [];
    const body = damaged(encodeForward(7, Buffer.from("batch")));
    channel.unary(PeerPath.forward, body, { metadata: HEADERS }, (status) => ends.push(status));
    clock.advance(100);
    expect(forwarded).toEqual([]);
    expect(damagedFrames.total).toBe(1);
    expect(ends).toMatchObject([{ code: Status.UNAVAILABLE, mayHaveReachedServer: true }]);
  });

  test.each([100, 50_000])("with an entry of %d bytes is detected in every part", (length) => {
    const entry = { term: 1, index: 1, kind: "command", data: Buffer.alloc(length, "v") } as const;
    const fields = { from: PEER, to: SELF, term: 1, previousIndex: 0, previousTerm: 0, commit: 0 };
    const append = sealFrame(encodeMessage({ type: "append", ...fields, entries: [entry] }));
    const forward = sealFrame(encodeForward(7, entry.data));
    for (const part of [0, 0.5, 1]) {
      const { clock, channel, messages, forwarded, damagedFrames } = peerPort();
      const flipped = (frame: Uint8Array): Uint8Array => {
        const copy = Uint8Array.from(frame);
        copy[Math.floor(part * (frame.length - 1))]! ^= 1;
        return copy;
      };
      const { stream } = openLink(channel, HEADERS);
      stream.send(append);
      stream.send(flipped(append));
      clock.advance(1_000);
      channel.unary(PeerPath.forward, flipped(forward), { metadata: HEADERS }, () => {});
      clock.advance(1_000);
      expect(messages).toHaveLength(1);
      expect(forwarded).toEqual([]);
      expect(damagedFrames.total).toBe(2);
    }
  });

  test("from a removed member is not counted, because the member is rejected first", () => {
    const { clock, channel, damagedFrames } = peerPort();
    const metadata = { ...HEADERS, [PeerHeader.from]: "9" };
    channel.unary(PeerPath.checkpoints, Buffer.from("?"), { metadata }, () => {});
    clock.advance(100);
    expect(damagedFrames.total).toBe(0);
  });
});

describe("a forwarded batch", () => {
  const forward = (body: Uint8Array) => {
    const port = peerPort();
    const answers: CallStatus[] = [];
    port.channel.unary(PeerPath.forward, sealFrame(body), { metadata: HEADERS }, (s) =>
      answers.push(s),
    );
    port.clock.advance(100);
    return { ...port, status: answers[0] };
  };

  test("for this leader's term is accepted", () => {
    const { status, forwarded } = forward(encodeForward(7, Buffer.from("batch")));
    expect(status).toMatchObject({ code: Status.OK });
    expect(forwarded).toEqual([{ data: "batch", term: 7 }]);
  });

  test("is acknowledged together with others, after a delay or at the limit", () => {
    const { clock, channel, forwarded } = peerPort();
    const codes: number[] = [];
    const send = (term: number): void => {
      const frame = sealFrame(encodeForward(term, Buffer.from("batch")));
      channel.unary(PeerPath.forward, frame, { metadata: HEADERS }, (s) => codes.push(s.code));
    };
    for (let count = 0; count <= DEFERRED_REPLIES_MAX; count += 1) send(7);
    send(6);
    clock.advance(REPLY_DELAY_MS - 1);
    expect(forwarded).toHaveLength(DEFERRED_REPLIES_MAX + 1);
    const full = new Array<number>(DEFERRED_REPLIES_MAX).fill(Status.OK);
    expect(codes).toEqual([...full, Status.FAILED_PRECONDITION]);
    clock.advance(REPLY_DELAY_MS);
    expect(codes).toEqual([...full, Status.FAILED_PRECONDITION, Status.OK]);
  });

  test("for another term is refused, so that its sender can propose it elsewhere", () => {
    const { status, forwarded } = forward(encodeForward(6, Buffer.from("batch")));
    expect(status).toMatchObject({ code: Status.FAILED_PRECONDITION });
    expect(forwarded).toEqual([]);
  });

  test("without a term is malformed", () => {
    expect(forward(Buffer.from("short")).status).toMatchObject({ code: Status.INVALID_ARGUMENT });
  });
});

describe("a follower's lease request", () => {
  const ask = (path: string, id: bigint, count: number) => {
    const { clock, channel } = peerPort();
    const answers: (number[] | number | null)[] = [];
    channel.unary(path, sealFrame(encodeLeaseId(id)), { metadata: HEADERS }, ({ code }, body) =>
      answers.push(body === null ? code : decodeNumbers(openFrame(body)!, count)),
    );
    clock.advance(100);
    return answers;
  };

  test("returns the renewed TTL, or 0 for a missing lease", () => {
    expect(ask(PeerPath.leaseRenew, 5n, 1)).toEqual([[60]]);
    expect(ask(PeerPath.leaseRenew, -1n, 1)).toEqual([[0]]);
  });

  test("is refused by a member that is not the leader", () => {
    expect(ask(PeerPath.leaseRenew, 6n, 1)).toEqual([Status.FAILED_PRECONDITION]);
  });

  // These bytes are the format, which later releases must keep.
  test.each([
    {
      request: "0000000000000005 ffffffffffffffff 0000000000000006 0000000000000007",
      response: "404e000000000000 0000000000000000 bff0000000000000 c000000000000000",
    },
    { request: "", response: Status.INVALID_ARGUMENT },
    { request: "000000000000000500", response: Status.INVALID_ARGUMENT },
    { request: "0000000000000005".repeat(1_001), response: Status.INVALID_ARGUMENT },
  ])("returns an outcome for each lease of a valid batch (%#)", ({ request, response }) => {
    const { clock, channel } = peerPort();
    const frame = sealFrame(Buffer.from(request.replaceAll(" ", ""), "hex"));
    const answers: unknown[] = [];
    channel.unary(PeerPath.leaseRenewBatch, frame, { metadata: HEADERS }, ({ code }, body) => {
      const hex = body && Buffer.from(openFrame(body)!).toString("hex");
      answers.push(hex?.match(/.{16}/g)?.join(" ") ?? code);
    });
    clock.advance(100);
    expect(answers).toEqual([response]);
  });

  test("returns the remaining and granted TTL", () => {
    expect(ask(PeerPath.leaseRemaining, 5n, 2)).toEqual([[12, 60]]);
  });
});

describe("a state request", () => {
  const ask = (path: string, body: Uint8Array) => {
    const { clock, channel, confirmed } = peerPort();
    const answers: [number, Uint8Array | null, readonly number[]][] = [];
    channel.unary(path, sealFrame(body), { metadata: HEADERS }, ({ code }, answer) => {
      answers.push([code, answer === null ? null : openFrame(answer), confirmed]);
    });
    clock.advance(100);
    return answers[0] ?? [-1, null, confirmed];
  };

  test("returns the remembered digests, and the index at which the state was copied", () => {
    const [code, body, confirmed] = ask(PeerPath.checkpoints, NO_MORE);
    expect(code).toBe(Status.OK);
    expect(decodeStateReport(body ?? NO_MORE)).toEqual(STATE_REPORT);
    expect(decodeStateReport(NO_MORE)).toEqual({ checkpoints: [], copiedAt: null });
    expect(decodeStateReport(new Uint8Array(17))).toBeNull();
    expect(confirmed).toEqual([]);
  });

  test("can confirm the state", () => {
    const [code, , confirmed] = ask(PeerPath.checkpoints, encodeNumbers(117));
    expect([code, confirmed]).toEqual([Status.OK, [117]]);
  });

  test("is refused for an index that this member has not reached, or a malformed one", () => {
    expect(ask(PeerPath.stateWanted, encodeNumbers(40))[0]).toBe(Status.OK);
    expect(ask(PeerPath.stateWanted, encodeNumbers(41))[0]).toBe(Status.FAILED_PRECONDITION);
    expect(ask(PeerPath.stateWanted, NO_MORE)[0]).toBe(Status.INVALID_ARGUMENT);
  });
});

test.each([
  PeerPath.forward,
  PeerPath.snapshot,
  PeerPath.state,
  PeerPath.checkpoints,
  PeerPath.changeMembership,
  PeerPath.leaseRenew,
  PeerPath.probe,
])("%s is refused for a start that is not approved", (path) => {
  const { clock, channel } = peerPort();
  const metadata = { ...HEADERS, [PeerHeader.boot]: formatId(UNAPPROVED_BOOT) };
  const statuses: CallStatus[] = [];
  channel.unary(path, sealFrame(encodeNumbers(1)), { metadata }, (status) => statuses.push(status));
  clock.advance(100);
  expect(statuses).toMatchObject([
    { code: Status.FAILED_PRECONDITION, message: expect.stringContaining("not approved") },
  ]);
});
