// @module-tag auth
// @module-tag needs/node

import { Status, VirtualClock } from "@conclave/base";
import { clockTurn, createRpcServer, memoryChannel } from "@conclave/rpc";
import { expect, test } from "vitest";
import { IGNORING } from "../api/held-stream.ts";
import type { Member } from "../member/member.ts";
import { silentLogger } from "../observe/logger.ts";
import {
  formatId,
  OLDEST_PEER,
  PEER_PROTOCOL_VERSION,
  PeerHeader,
  PeerPath,
} from "../peer/peer-protocol.ts";
import { closedUntilPeers } from "./closed-peer-port.ts";

const PATHS = [...Object.values(PeerPath), "/conclave.Peer/Future"];

const IDENTITY = 7n;

/** `forgotten` has the `hasSameIdentity` of each call of `onForgottenPeer`. */
function soleMember() {
  const membership = { voters: [1n], learners: [] as bigint[] };
  const raft = { membership, lastIndex: 5, appliedIndex: 5 };
  const members = new Map([[1n, {}]]);
  const forgotten: unknown[] = [];
  const peers = {
    logger: silentLogger,
    removedMembers: () => new Set(),
    identity: () => IDENTITY,
    toleratesOtherIdentity: () => false,
    onForgottenPeer: (...args: unknown[]) => forgotten.push(args.at(-1)),
  };
  const state = { machine: { members: () => members } };
  const member = { id: 1n, clusterId: 9n, consensus: { raft }, state, peers } as unknown as Member;
  return { member, raft, members, forgotten };
}

/** @returns the status of a link from member 2 */
function linkTo(member: Member, identity: bigint | null): number | undefined {
  const clock = new VirtualClock();
  const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock) });
  closedUntilPeers(server, member).stream(PeerPath.link, (stream) => {
    stream.end(Status.OK);
    return IGNORING;
  });
  const metadata = {
    [PeerHeader.from]: formatId(2n),
    [PeerHeader.to]: formatId(member.id),
    [PeerHeader.clusterId]: formatId(member.clusterId),
    [PeerHeader.version]: PEER_PROTOCOL_VERSION,
    [PeerHeader.batchVersion]: String(OLDEST_PEER.batchVersion),
    ...(identity !== null && { [PeerHeader.identity]: formatId(identity) }),
  };
  let status: number | undefined;
  const onEnd = ({ code }: { code: number }): void => {
    status = code;
  };
  memoryChannel(server, clock).stream(PeerPath.link, { metadata }, { onMessage: () => {}, onEnd });
  clock.advance(1_000);
  return status;
}

test.each([
  { has: "the same", identity: IDENTITY, status: Status.UNAVAILABLE, calls: [true] },
  { has: "no", identity: null, status: Status.UNAVAILABLE, calls: [false] },
  { has: "another", identity: 8n, status: Status.PERMISSION_DENIED, calls: [] },
])(
  "a link with $has identity reports the forgotten peers $calls",
  ({ identity, status, calls }) => {
    const { member, forgotten } = soleMember();
    expect(linkTo(member, identity)).toBe(status);
    expect(forgotten).toEqual(calls);
  },
);

test("a link is reported to a wiped member that has not drawn an identity yet", () => {
  const { member, forgotten } = soleMember();
  member.peers.identity = () => null;
  expect(linkTo(member, 8n)).toBe(Status.UNAVAILABLE);
  expect(forgotten).toEqual([false]);
});

test("the port stays open between the append of a removal and its application", () => {
  const { member, members } = soleMember();
  members.set(2n, {});
  expect(linkTo(member, IDENTITY)).toBe(Status.OK);
});

test("no peer counts as forgotten until the stored log is applied", () => {
  const { member, raft, forgotten } = soleMember();
  raft.appliedIndex = 4;
  expect(linkTo(member, IDENTITY)).toBe(Status.UNAVAILABLE);
  expect(forgotten).toEqual([]);
});

test.each(["unary", "stream"] as const)(
  "every %s method but the cluster's description is closed until a member is added",
  (kind) => {
    const clock = new VirtualClock();
    const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock) });
    const { member, raft } = soleMember();
    const methods = closedUntilPeers(server, member);
    for (const path of PATHS) {
      if (kind === "unary") methods.unary(path, (call, frame) => call.reply(frame));
      else {
        methods.stream(path, (stream) => {
          stream.end(Status.OK);
          return IGNORING;
        });
      }
    }
    const channel = memoryChannel(server, clock);
    const served = (): readonly string[] => {
      const codes = new Map<string, number>();
      for (const path of PATHS) {
        const onEnd = ({ code }: { code: number }): void => void codes.set(path, code);
        if (kind === "unary") channel.unary(path, new Uint8Array(0), {}, onEnd);
        else channel.stream(path, {}, { onMessage: () => {}, onEnd });
      }
      clock.advance(1_000);
      expect(codes.size).toBe(PATHS.length);
      return PATHS.filter((path) => codes.get(path) === Status.OK);
    };
    expect(served()).toEqual([PeerPath.describeCluster]);
    raft.membership.learners.push(2n);
    expect(served()).toEqual(PATHS);
  },
);
