// @module-tag compatibility
// @module-tag storage
// @module-tag needs/time

import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@conclave/client";
import { expect, onTestFailed, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { isFullSuite } from "../../support/full.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { LAST_RELEASE } from "../../support/releases.ts";
import { builtRelease, RELEASES } from "./releases.ts";

/** Includes building the release. */
const TIMEOUT_MS = 600_000;
const SNAPSHOT_COUNT = isFullSuite ? 200 : 40;
/** Enough for the members to truncate their logs in every phase. */
const WRITES_PER_PHASE = 1.5 * SNAPSHOT_COUNT;
/** Leaves CPU time to the members that are starting. */
const WRITE_PAUSE_MS = 10;

/** Writes one key after another. A write with an unknown outcome is not counted. */
class Writer implements AsyncDisposable {
  readonly #client: Client;
  readonly written: string[] = [];
  readonly #ended: Promise<void>;
  #isStopped = false;

  constructor(client: Client) {
    this.#client = client;
    this.#ended = this.#write();
  }

  async #write(): Promise<void> {
    for (let at = 0; !this.#isStopped; at += 1) {
      const key = `written/${String(at).padStart(6, "0")}`;
      await this.#client.kv.put(key, key).then(
        () => this.written.push(key),
        () => {},
      );
      await sleep(WRITE_PAUSE_MS);
    }
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

/** Makes a member downgrade the cluster version. */
async function downgrade({ endpoint }: MemberProcess): Promise<string> {
  await using client = await connect(endpoint);
  return await client.admin.downgrade("enable", "3.5.0");
}

/** Sends a member a command that needs the support of all members. */
async function limitUser({ endpoint }: MemberProcess): Promise<void> {
  await using client = await connect(endpoint);
  await client.users.setLimits("nobody", { leases: 1 });
}

async function clusterVersionAt({ endpoint }: MemberProcess): Promise<unknown> {
  const answer = await fetch(`http://${endpoint}/version`);
  return ((await answer.json()) as { readonly etcdcluster?: unknown }).etcdcluster;
}

for (const { version, commit, missing } of RELEASES.filter(
  (each) => isFullSuite || each.version === LAST_RELEASE.version,
)) {
  test.skipIf(missing !== "")(
    `a rolling upgrade from ${version}${missing} under writes loses nothing and keeps a lock, and all members agree`,
    async () => {
      const command = [process.execPath, await builtRelease(commit), "serve"];
      const flags = [`--snapshot-count=${SNAPSHOT_COUNT}`];
      await using cluster = await ProcessCluster.start({ members: 3, command, flags });
      onTestFailed(() => console.error(cluster.logTail()));
      const { names, endpoints } = cluster;
      const session = { ttl: "15s", margin: "2s" } as const; // Outlasts an election on a stalled machine.
      await using client = await connect(endpoints, { timeout: "20s", session });
      await using lock = await client.locks.acquire("kept");
      await using writer = new Writer(client);
      const goOn = () => {
        const before = writer.written.length;
        return eventually(
          () => expect(writer.written.length).toBeGreaterThan(before + WRITES_PER_PHASE),
          60_000,
        );
      };
      await goOn();
      const identityBefore = (await client.admin.status()).clusterIdentity;
      expect(identityBefore).toBeDefined();
      for (const member of cluster.members) {
        expect((await client.admin.status()).clusterIdentity).toBe(identityBefore);
        await member.terminate();
        await goOn();
        await cluster.reconfigure(member.name, { command: undefined }).restart();
        await goOn();
      }
      await eventually(async () => expect(await downgrade(cluster.member("m1"))).toBe("3.6"));
      // The command is in the log now, and every member has found that there is no such user.
      await eventually(() =>
        expect(limitUser(cluster.member("m1"))).rejects.toThrow("user name not found"),
      );
      await goOn();

      await writer.stop();
      expect(lock.lost.aborted).toBe(false);
      const members = names.map((name) => cluster.member(name));
      const hashes = new Set<number>();
      const identities = new Set<bigint | undefined>();
      for (const { endpoint } of members) {
        await using one = await connect(endpoint);
        const { items } = await one.kv.getAll({ prefix: "written/" });
        const keys = new Set(items.map(({ keyText }) => keyText));
        expect(writer.written.filter((key) => !keys.has(key))).toEqual([]);
        identities.add((await one.admin.status()).clusterIdentity);
        hashes.add((await one.admin.hashKv()).hash);
      }
      for (const member of members) expect(await clusterVersionAt(member)).toBe("3.5.0");
      expect(hashes.size).toBe(1);
      expect([...identities]).toEqual([identityBefore]);
    },
    TIMEOUT_MS,
  );
}
