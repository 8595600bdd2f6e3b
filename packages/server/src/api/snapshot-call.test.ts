// @module-tag backup
// @module-tag needs/node
// @module-tag slow

import { createHash } from "node:crypto";
import { Status } from "@conclave/base";
import { type CallStatus, createChannel } from "@conclave/rpc";
import {
  Auth,
  KV,
  Limits,
  Maintenance,
  SnapshotResponse,
  WANTS_CURRENT_HEADER,
} from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import { recordsOf } from "../backup/backup-reader.ts";
import { BoltReader } from "../backup/bolt-reader.ts";
import type { ServerOptions } from "../config/options.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { bytes, runningMember } from "../testing/running-member.ts";

type Member = Awaited<ReturnType<typeof runningMember>>;

function askForSnapshot(
  { server }: Member,
  onBlob: (blob: SnapshotResponse) => void,
  metadata = {},
) {
  const limits = { streamWindowBytes: 64 * 1024 };
  const channel = createChannel({ endpoints: server.clientUrls, limits });
  onTestFinished(() => channel.close());
  let resolve!: (status: CallStatus) => void;
  const ended = new Promise<CallStatus>((onEnd) => {
    resolve = onEnd;
  });
  const stream = channel.stream(
    Maintenance.Snapshot.path,
    { metadata },
    {
      onMessage: (message) => onBlob(SnapshotResponse.decode(message)),
      onDrain() {},
      onEnd: resolve,
    },
  );
  stream.send(new Uint8Array(0));
  stream.halfClose();
  return { stream, ended };
}

async function filledMember(options: ServerOptions = {}): Promise<Member> {
  const member = await runningMember(options);
  for (let at = 0; at < 40; at += 1) {
    await member.call(KV.Put, { key: bytes(`k${at}`), value: new Uint8Array(100_000) });
  }
  return member;
}

test.each([
  { place: "in memory", optionsOf: async () => ({}) },
  { place: "on a disk", optionsOf: async () => ({ dataDirectory: await temporaryDirectory() }) },
])(
  "a snapshot of a state $place has etcd's format, reports the remaining bytes, and ends with its SHA-256",
  async ({ optionsOf }) => {
    const member = await filledMember(await optionsOf());
    const blobs: Buffer[] = [];
    const remaining: number[] = [];
    const { ended } = askForSnapshot(member, ({ blob, remainingBytes }) => {
      blobs.push(Buffer.from(blob));
      remaining.push(remainingBytes);
    });
    expect(await ended).toMatchObject({ code: Status.OK });
    const all = Buffer.concat(blobs);
    const file = all.subarray(0, -32);
    expect(all.subarray(-32)).toEqual(createHash("sha256").update(file).digest());
    expect(remaining.at(-1)).toBe(0);
    expect(remaining[0]! + blobs[0]!.length).toBe(all.length);
    const read = (offset: number, length: number) => file.subarray(offset, offset + length);
    const reader = new BoltReader({ sizeBytes: file.length, read });
    expect([...recordsOf(reader, "key")]).toHaveLength(40);
  },
);

test("a client that does not read blocks no other client, and is sent only what the buffers hold", async () => {
  const member = await filledMember();
  let received = 0;
  const { stream, ended } = askForSnapshot(member, ({ blob }) => {
    received += blob.length;
    stream.pause();
  });
  await expect.poll(() => received).toBeGreaterThan(0);
  await member.call(KV.Put, { key: bytes("after"), value: bytes("x") });
  expect(received).toBeLessThan(1_000_000);
  stream.cancel();
  expect(await ended).toMatchObject({ code: Status.CANCELLED });
});

test("a fifth concurrent snapshot is rejected until another has ended", async () => {
  const member = await filledMember();
  const begun = new Set<number>();
  const held = Array.from({ length: 4 }, (_, nth) => {
    const { stream } = askForSnapshot(member, () => {
      begun.add(nth);
      stream.pause();
    });
    return stream;
  });
  // Each call has its own connection, so they may arrive in any order.
  await expect.poll(() => begun.size).toBe(4);
  const fifth = await askForSnapshot(member, () => {}).ended;
  expect(fifth).toMatchObject({ code: Status.RESOURCE_EXHAUSTED });
  held[0]!.cancel();
  await expect
    .poll(async () => (await askForSnapshot(member, () => {}).ended).code)
    .toBe(Status.OK);
});

test.each([
  { metadata: { [WANTS_CURRENT_HEADER]: "true" }, isCurrent: true },
  { metadata: {}, isCurrent: false },
])("a snapshot says that it is current only after that was confirmed: $isCurrent", async (each) => {
  const said = new Set<boolean>();
  const member = await runningMember();
  await askForSnapshot(member, ({ isCurrent }) => said.add(isCurrent), each.metadata).ended;
  expect([...said]).toEqual([each.isCurrent]);
});

const addUser = ({ call }: Member, name: string) =>
  call(Auth.UserAdd, { name, options: { noPassword: true } });

test.each([
  {
    kind: "role",
    bytesMax: 32_768,
    add: ({ call }: Member, name: string) => call(Auth.RoleAdd, { name }),
  },
  { kind: "user", bytesMax: 32_768, add: addUser },
  {
    kind: "limited user",
    bytesMax: 32_753,
    async add(member: Member, user: string) {
      await addUser(member, user);
      await member.call(Limits.SetLimits, { user, limits: { leases: 1 } });
    },
  },
])(
  "a snapshot holds a $kind with a name of $bytesMax bytes, and names a longer one at once",
  async ({ kind, bytesMax, add }) => {
    const member = await runningMember({ dataDirectory: await temporaryDirectory() });
    for (const letter of "abc") await add(member, letter.repeat(bytesMax));
    expect(await askForSnapshot(member, () => {}).ended).toMatchObject({ code: Status.OK });
    await add(member, "d".repeat(bytesMax + 1));
    let blobCount = 0;
    expect(await askForSnapshot(member, () => blobCount++).ended).toMatchObject({
      code: Status.FAILED_PRECONDITION,
      message: expect.stringMatching(`the ${kind} "d{64}…" has a name of ${bytesMax + 1} bytes`),
    });
    expect(blobCount).toBe(0);
  },
  60_000,
);
