// @module-tag membership
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { CommandKind, type StateMachine } from "@conclave/state-machine";
import { Member } from "@conclave/wire";
import { expect, test } from "vitest";
import { JOIN_WAIT_MS, JoiningMember, JoinTimeout, SelfPublication } from "./own-membership.ts";

/** Member 4, which was added to a cluster that has a leader. */
function newMember(isLearner: boolean) {
  const added = { name: "", peerUrls: ["http://m4:2380"], clientUrls: [], isLearner };
  const machine: Pick<StateMachine, "members"> = { members: () => new Map([[4n, added]]) };
  const voters: bigint[] = [];
  const published: string[] = [];
  const publication = new SelfPublication(
    { id: 4n, name: "m4", clientUrls: ["http://m4:2379"] },
    { machine },
    {
      raft: { leader: 1n, membership: { voters } },
      propose: (kind, body) => {
        expect(kind).toBe(CommandKind.MEMBER_ATTRIBUTES);
        published.push(Member.decode(body).name);
      },
    },
  );
  return { publication, voters, published };
}

test("a new voter publishes its name after its promotion, and is listed as unstarted until then", () => {
  const { publication, voters, published } = newMember(false);
  publication.maybePublish();
  expect(published).toEqual([]);
  voters.push(4n);
  publication.maybePublish();
  expect(published).toEqual(["m4"]);
});

test("a learner publishes its name at once", () => {
  const { publication, published } = newMember(true);
  publication.maybePublish();
  expect(published).toEqual(["m4"]);
});

function waiting() {
  const clock = new VirtualClock();
  const state = { isThere: false };
  return { clock, state, joining: new JoiningMember(clock, () => state.isThere) };
}

test("a new member that receives no messages times out after five minutes", () => {
  const { clock, joining } = waiting();
  clock.advance(JOIN_WAIT_MS);
  expect(joining.check()).toBe("waiting");
  clock.advance(1);
  expect(joining.check()).toBe("forgotten");
});

test("a new member keeps waiting for a slow snapshot while it receives messages", () => {
  const { clock, joining } = waiting();
  clock.advance(JOIN_WAIT_MS);
  joining.onHeard();
  clock.advance(JOIN_WAIT_MS);
  expect(joining.check()).toBe("waiting");
});

test("a member that has received the state waits for as long as its cluster is down", () => {
  const { clock, state, joining } = waiting();
  state.isThere = true;
  clock.advance(10 * JOIN_WAIT_MS);
  expect(joining.check()).toBe("arrived");
});

test("the timeout error of a new member gives the remedy", () => {
  const { message } = new JoinTimeout(0xabcn);
  expect(message).toMatch(
    /new member abc .* for 5 minutes and is stopping; .*restart it.*add it again/,
  );
});
