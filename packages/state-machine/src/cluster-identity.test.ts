// @module-tag membership
// @module-tag needs/node

import type { ByteString } from "@conclave/base";
import { expect, test } from "vitest";
import { type ClusterIdentity, encodeClusterIdentity } from "./cluster-identity.ts";
import { CommandKind } from "./command.ts";
import { StateMachine } from "./state-machine.ts";
import { Member } from "./testing/member.ts";

const FIRST: ClusterIdentity = { id: 0x6b34000012345678n, parentId: 2n, parentRevision: 3 };
const SECOND: ClusterIdentity = { id: 9n, parentId: 0n, parentRevision: 0 };

function restarted({ store }: Member): StateMachine {
  const machine = new StateMachine({ store });
  for (const [key, value] of store.entries()) machine.load(key, value);
  machine.finishLoad();
  return machine;
}

test("the first identity in the log stays, and is in the digest and the store", () => {
  const member = new Member();
  const { machine } = member;
  const emptyDigest = machine.digest;
  for (const identity of [FIRST, SECOND]) {
    member.execute(CommandKind.IDENTIFY, encodeClusterIdentity(identity));
  }
  expect(machine.identity).toEqual(FIRST);
  expect(machine.digest).not.toBe(emptyDigest);
  expect(restarted(member)).toMatchObject({ identity: FIRST, digest: machine.digest });
  expect(Buffer.from(member.store.get("aidentity" as ByteString)!).toString("hex")).toBe(
    "6b3400001234567800000000000000020000000000000003",
  );
  machine.reset();
  expect(machine.identity).toBeNull();
});

test("a replaced identity leaves the digest that a restart computes", () => {
  const member = new Member();
  member.execute(CommandKind.IDENTIFY, encodeClusterIdentity(FIRST));
  member.machine.replaceIdentity(SECOND);
  expect(restarted(member)).toMatchObject({ identity: SECOND, digest: member.machine.digest });
});

test.each([0, 23, 24, 25])("a command of %i zero bytes is refused", (length) => {
  const member = new Member();
  expect(member.execute(CommandKind.IDENTIFY, new Uint8Array(length)).kind).toBe("refused");
  expect(member.machine.identity).toBeNull();
});
