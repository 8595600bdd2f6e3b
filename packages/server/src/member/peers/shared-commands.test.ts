// @module-tag consensus
// @module-tag compatibility
// @module-tag needs/node

import { Status } from "@conclave/base";
import { type ClusterMember, CommandKind } from "@conclave/state-machine";
import { expect, test } from "vitest";
import { SharedCommands } from "./shared-commands.ts";

const FIRST_RELEASE = 1;
const TODAY = 2;

function member(name: string): ClusterMember {
  return { name, peerUrls: [`http://${name}:2380`], clientUrls: [], isLearner: false };
}

function clusterOfThree() {
  const members = new Map([1n, 2n, 3n].map((id) => [id, member(`m${id}`)]));
  const machine = { members: () => members, batchVersion: FIRST_RELEASE };
  return { members, machine, commands: new SharedCommands(1n, machine) };
}

test("a command that the first release lacks is refused until every member reports support for it", () => {
  const { members, commands } = clusterOfThree();
  const refusal = () => commands.refusalOf(CommandKind.DOWNGRADE);
  commands.onLink(2n, TODAY);
  expect(refusal()).toMatchObject({
    code: Status.UNAVAILABLE,
    message: expect.stringMatching(/^etcdserver: not capable: member 3 \(m3\) has not connected/),
  });
  commands.onLink(3n, FIRST_RELEASE);
  expect(refusal()).toMatchObject({
    code: Status.FAILED_PRECONDITION,
    message: expect.stringContaining("member 3 (m3) runs an earlier release"),
  });
  expect(commands.refusalOf(CommandKind.PUT)).toBeNull();
  commands.onLink(3n, TODAY);
  expect(refusal()).toBeNull();
  members.set(4n, member(""));
  expect(refusal()?.message).toContain("member 4 (http://:2380) has not connected yet");
});

test("once such a command is in the log it is not checked again, and members of the first release are rejected", () => {
  const { machine, commands } = clusterOfThree();
  expect(commands.refusalOfMember(FIRST_RELEASE)).toBeNull();
  machine.batchVersion = TODAY;
  expect(commands.refusalOf(CommandKind.DOWNGRADE)).toBeNull();
  expect(commands.refusalOfMember(FIRST_RELEASE)).toContain("runs an earlier release");
  expect(commands.refusalOfMember(TODAY)).toBeNull();
});
