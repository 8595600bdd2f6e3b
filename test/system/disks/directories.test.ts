// @module-tag storage
// @module-tag needs/processes

import { cp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { rawClientOf } from "../../support/member-clients.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer } from "../../support/tools.ts";

async function put(by: MemberProcess, count: number, round: string) {
  for (let nth = 0; nth < count; nth += 1) {
    await rawClientOf(by).call("KV.Put", { key: `${round} ${nth}`, value: `${round}.`.repeat(40) });
  }
}

/** Starts a member, and expects it to exit with one log line that gives the reason. */
async function expectRefusal(member: MemberProcess, why: RegExp) {
  const before = member.log().length;
  member.start();
  await eventually(() => expect(member.running).toBe(false), 30_000);
  expect(await member.terminate()).not.toBe(0);
  const log = member.log().slice(before);
  const reasons = log.split("\n").flatMap((line) => why.exec(line)?.[0] ?? []);
  expect(reasons, log).not.toEqual([]);
  expect(reasons, "each reason is logged once").toEqual([...new Set(reasons)]);
}

async function threeMembers() {
  const cluster = await ProcessCluster.start({ members: 3 });
  const leader = await cluster.leader();
  const [victim, other] = cluster.members.filter((member) => member !== leader);
  if (victim === undefined || other === undefined) throw new Error("three members");
  await put(leader, 20, "before");
  return { cluster, leader, victim, other };
}

/** Waits until all members respond with the same hash. */
async function expectSame(cluster: ProcessCluster): Promise<void> {
  await eventually(async () => {
    const hashes = await Promise.all(
      cluster.members.map((member) => rawClientOf(member).call("Maintenance.HashKV", {})),
    );
    expect(new Set(hashes.map(({ hash, header }) => `${hash} at ${header.revision}`)).size).toBe(1);
  }, 30_000);
}

describe.skipIf(!conclaveServer.present)("a member with the wrong data directory", () => {
  test("exits with an error if the directory is missing; the others keep serving, and it rejoins once the directory is restored", async () => {
    const { cluster, leader, victim } = await threeMembers();
    await using _ = cluster;
    await victim.terminate();
    const directory = victim.dataDirectory;
    await rename(directory, `${directory}.aside`);
    await expectRefusal(victim, /fatal error.*was replaced by another directory.*add it again/);
    await put(leader, 5, "meanwhile");
    await rm(directory, { recursive: true });
    await rename(`${directory}.aside`, directory);
    await victim.restart();
    await expectSame(cluster);
  }, 120_000);

  test("exits with an error if the directory is an old copy, taken before or during its last run", async () => {
    const { cluster, leader, victim } = await threeMembers();
    await using _ = cluster;
    const directory = victim.dataDirectory;
    await victim.kill();
    await cp(directory, `${directory}.copy`, { recursive: true });
    await victim.restart();
    await put(leader, 20, "after the copy");
    await victim.terminate();
    await rename(directory, `${directory}.aside`);
    await cp(`${directory}.copy`, directory, { recursive: true });
    await expectRefusal(
      victim,
      /fatal error.*an old copy: it reports start number 2, .* known start number 2/,
    );
    await rm(directory, { recursive: true });
    await rename(`${directory}.aside`, directory);
    // A volume snapshot taken while the member runs. The next start has a number that no peer has seen.
    await victim.restart();
    await victim.signal("SIGSTOP");
    await rm(`${directory}.copy`, { recursive: true });
    await cp(directory, `${directory}.copy`, { recursive: true });
    await victim.signal("SIGCONT");
    await put(leader, 20, "after the snapshot");
    await expectSame(cluster);
    await victim.kill();
    await rm(directory, { recursive: true });
    await rename(`${directory}.copy`, directory);
    // After the other follower's approval, the leader's heartbeat can arrive beside its rejection.
    await expectRefusal(
      victim,
      /fatal error.*an old copy: its log ends at index|"fatal".*lost entries that it acknowledged/,
    );
  }, 180_000);

  test("exits with an error if the directory belongs to another member or another cluster", async () => {
    const { cluster, leader, victim, other } = await threeMembers();
    await using _ = cluster;
    await Promise.all([victim.terminate(), other.terminate()]);
    const [mine, theirs] = [victim.dataDirectory, other.dataDirectory];
    await rename(mine, `${mine}.aside`);
    await rename(theirs, mine);
    await rename(`${mine}.aside`, theirs);
    await expectRefusal(victim, /contains data of member [0-9a-f]+ \(m\d\), but the settings/);
    await expectRefusal(other, /contains data of member [0-9a-f]+ \(m\d\), but the settings/);
    await using stranger = await ProcessCluster.start();
    await stranger.members[0]?.terminate();
    await rename(mine, `${mine}.aside`);
    await cp(stranger.members[0]!.dataDirectory, mine, { recursive: true });
    await expectRefusal(victim, /contains data of cluster [0-9a-f]+, but the settings/);
    await rm(mine, { recursive: true });
    await rename(theirs, mine);
    await rename(`${mine}.aside`, theirs);
    victim.start();
    other.start();
    await Promise.all([victim.waitHealthy(60_000), other.waitHealthy(60_000)]);
    await expectSame(cluster);
    expect(leader.running).toBe(true);
  }, 180_000);
});

describe.skipIf(!conclaveServer.present)(
  "a member whose files were corrupted while it was stopped",
  () => {
    test.each([
      {
        what: "LevelDB's files",
        folder: "state",
        file: /^MANIFEST/,
        offset: 10,
        expected: /rebuilding the state/,
      },
      {
        what: "its log",
        folder: "wal",
        file: /\.wal$/,
        offset: 80,
        expected: /keeps the intact entries/,
      },
      {
        what: "its identity",
        folder: "",
        file: /^identity$/,
        offset: 30,
        expected: /connected to a peer/,
      },
    ])(
      "repairs $what, and ends up with the same data as the others",
      async ({ folder, file, offset, expected }) => {
        const { cluster, leader, victim } = await threeMembers();
        await using _ = cluster;
        await victim.terminate();
        const logged = victim.log().length;
        const damaged = await flipIn(join(victim.dataDirectory, "member", folder), file, offset);
        await put(leader, 20, "meanwhile");
        await victim.restart();
        await expectSame(cluster);
        expect(damaged).toBeGreaterThan(0);
        expect(victim.log().slice(logged)).toMatch(expected);
        const { kvs } = await rawClientOf(victim).call("KV.Range", { key: "a", range_end: "z" });
        expect(kvs).toHaveLength(40);
      },
      120_000,
    );
  },
);

/** Flips a bit in each matching file. @returns the number of files */
async function flipIn(directory: string, kind: RegExp, offset: number): Promise<number> {
  let count = 0;
  for (const name of await readdir(directory, { recursive: true })) {
    if (!kind.test(name.slice(name.lastIndexOf("/") + 1))) continue;
    const bytes = await readFile(join(directory, name));
    bytes[offset] = (bytes[offset] ?? 0) ^ 8;
    await writeFile(join(directory, name), bytes);
    count += 1;
  }
  return count;
}
