// @module-tag membership
// @module-tag needs/node

import { expect, test } from "vitest";
import { separateAmong } from "./second-cluster.ts";

const memberOf = (name: string) => ({ id: BigInt(`0x${name}`), name, peerUrls: [] });
const SELF = { clusterId: 1n, memberId: 0xan, name: "a", members: [] };

test.each([
  { why: "no peer runs", peers: "", clusterId: 1n, list: "abc", found: null },
  { why: "a minority waits for it", peers: "b", clusterId: 1n, list: "abc", found: null },
  { why: "the majority has returned", peers: "bc", clusterId: 1n, list: "abc", found: "b" },
  { why: "it was restored beside them", peers: "bc", clusterId: 2n, list: "abc", found: "b" },
  { why: "it was restored beside one", peers: "b", clusterId: 2n, list: "abc", found: null },
  { why: "a peer was recovered too", peers: "c", clusterId: 1n, list: "c", found: "c" },
  { why: "a peer was restored alone", peers: "b", clusterId: 2n, list: "b", found: "b" },
  { why: "only a learner is absent", peers: "bc", clusterId: 2n, list: "abcf", found: "b" },
  { why: "a learner runs beside one", peers: "bf", clusterId: 2n, list: "abf", found: null },
])(
  "a recovered member finds $found in a second cluster if $why",
  ({ peers, clusterId, list, found }) => {
    const members = [...list].map(memberOf);
    const running = [...peers].map((name) => ({
      peer: memberOf(name),
      id: memberOf(name).id,
      clusterId,
      members,
      learners: [0xfn],
    }));
    expect(separateAmong(running, [], SELF)?.name ?? null).toBe(found);
  },
);
