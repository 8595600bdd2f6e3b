// @module-tag auth
// @module-tag needs/node

import { Status, VirtualClock } from "@conclave/base";
import { clockTurn, createRpcServer, memoryChannel } from "@conclave/rpc";
import { expect, test } from "vitest";
import { IGNORING } from "../api/held-stream.ts";
import type { Member } from "../member/member.ts";
import { silentLogger } from "../observe/logger.ts";
import { PeerPath } from "../peer/peer-protocol.ts";
import { closedUntilPeers } from "./closed-peer-port.ts";

const PATHS = [...Object.values(PeerPath), "/conclave.Peer/Future"];

test.each(["unary", "stream"] as const)(
  "every %s method but the cluster's description is closed until a member is added",
  (kind) => {
    const clock = new VirtualClock();
    const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock) });
    const membership = { voters: [1n], learners: [] as bigint[] };
    const peers = { logger: silentLogger, removedMembers: () => new Set() };
    const member = { consensus: { raft: { membership } }, peers } as unknown as Member;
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
    membership.learners.push(2n);
    expect(served()).toEqual(PATHS);
  },
);
