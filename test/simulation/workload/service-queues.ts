/** Callers of the `v3lock` and `v3election` services that keep their lease after a failed call. */

import { byteStringOf, nextChance, Status } from "@conclave/base";
import { Election, KV, Lease, Lock, type ResponseHeader } from "@conclave/wire";
import { countChecked, maybeExcuse } from "../checks/coverage.ts";
import { check } from "../checks/violation.ts";
import { bytesOfText, type WorkClient } from "./client.ts";
import { isUnreachable } from "./steps.ts";

export const SERVICE_PREFIX = "svc/";
/** One caller for each entry, so that some queues are contended and others are free. */
const QUEUES = ["a", "a", "a", "b", "c"] as const;
/** Longer than a run. Seconds. */
const TTL_SECONDS = 600;
/** The longest outlasts the hand-over of a stalled member. Milliseconds. */
const PATIENCE_MS = [700, 2_000, 8_000, 8_000, 8_000] as const;
/** The time that a working member gets to remove the key of a failed call. Milliseconds. */
const REMOVED_WITHIN_MS = 15_000;

export async function workOnServiceQueues(client: WorkClient): Promise<void> {
  const retrying = QUEUES.map((name) => retryUntilGranted(client, SERVICE_PREFIX + name));
  await Promise.all([...retrying, giveUpBehindHolder(client, `${SERVICE_PREFIX}held`)]);
}

/** Each attempt goes to another random member. A call that is never granted fails V1. */
async function retryUntilGranted(client: WorkClient, name: string): Promise<void> {
  while (!client.isStopping) {
    const lease = await grantLease(client);
    const options = { timeoutMs: 200 + client.below(600) };
    const granted = await repeat(client, () => acquire(client, name, lease, options));
    await client.think(nextChance(client.prng, 0.5) ? 100 : 1_200);
    const key = keyOf(name, lease);
    const read = await repeat(
      client,
      async () => (await client.call(KV.Range, { key }, options)).response?.header,
    );
    client.history.recipes.serviceHolds.push({
      key: byteStringOf(key),
      lease,
      grantedRevision: granted.revision,
      readRevision: read.revision,
    });
    await repeat(client, async () => {
      const { status } = await client.call(Lease.LeaseRevoke, { ID: lease }, options);
      return status.code === Status.OK || status.code === Status.NOT_FOUND ? status : null;
    });
  }
}

/** The holder never releases, so every other call fails. */
async function giveUpBehindHolder(client: WorkClient, name: string): Promise<void> {
  const lease = await grantLease(client);
  await repeat(client, () => acquire(client, name, lease, { timeoutMs: 500 }));
  const callers = PATIENCE_MS.map(async (timeoutMs) => {
    const checks: (() => Promise<void>)[] = [];
    while (!client.isStopping) {
      checks.push(await giveUp(client, name, timeoutMs));
      await client.think(300);
    }
    await Promise.all(checks.map((each) => each()));
  });
  await Promise.all(callers);
}

/**
 * K8: the key of a failed call is removed, unless its member restarts, stays cut off, or installs
 * a snapshot before it has learned that it created the key.
 * @returns the check, to be run when the faults are over
 */
async function giveUp(
  client: WorkClient,
  name: string,
  timeoutMs: number,
): Promise<() => Promise<void>> {
  const lease = await grantLease(client);
  const key = keyOf(name, lease);
  const member = client.below(client.cluster.members.length);
  const host = client.cluster.members[member]!;
  const { node, snapshotsInstalled } = host;
  const proposalsFailed = node?.consensus.proposalsFailed;
  const granted = await acquire(client, name, lease, { member, timeoutMs });
  check(granted == null, () => `K1: ${byteStringOf(key)} was granted beside the holder`);
  const hasEveryResult =
    node !== null &&
    node.consensus.proposalsFailed === proposalsFailed &&
    host.snapshotsInstalled === snapshotsInstalled;
  const knownRevision = hasEveryResult ? node.state.machine.revision : 0;
  return async () => {
    const deadlineMs = client.nowMs + REMOVED_WITHIN_MS;
    while (host.node === node) {
      const { response } = await client.call(KV.Range, { key }, { member, timeoutMs: 3_000 });
      if (response === null && client.nowMs < deadlineMs && !isUnreachable(client, host)) {
        await client.clock.after(500);
        continue;
      }
      if (response === null) break;
      const [left] = response.kvs;
      if (left === undefined) return countChecked("failedCalls");
      const hasSkippedEntries = host.snapshotsInstalled !== snapshotsInstalled;
      if (hasSkippedEntries && left.createRevision > knownRevision) break;
      check(
        client.nowMs < deadlineMs,
        () => `K8: a failed call to ${host.name} left ${byteStringOf(key)} in the queue`,
      );
      await client.clock.after(500);
    }
    maybeExcuse("failedCalls", true);
  };
}

/** The two services share their queues. @returns the header of the grant, if there was one */
async function acquire(
  client: WorkClient,
  name: string,
  lease: bigint,
  options: { readonly member?: number; readonly timeoutMs: number },
): Promise<ResponseHeader | null | undefined> {
  const request = { name: bytesOfText(name), lease };
  const { status, response } = await (lease % 2n === 0n
    ? client.call(Lock.Lock, request, options)
    : client.call(Election.Campaign, request, options));
  client.note(`asked for ${name}/${lease.toString(16)}: ${status.code} ${status.message}`);
  return response?.header;
}

function grantLease(client: WorkClient): Promise<bigint> {
  const grant = () => client.call(Lease.LeaseGrant, { TTL: TTL_SECONDS }, { timeoutMs: 500 });
  return repeat(client, async () => (await grant()).response?.ID);
}

async function repeat<Result>(
  client: WorkClient,
  attempt: () => Promise<Result | null | undefined>,
): Promise<Result> {
  for (;;) {
    const result = await attempt();
    if (result != null) return result;
    await client.think(100);
  }
}

function keyOf(name: string, lease: bigint): Uint8Array {
  return bytesOfText(`${name}/${lease.toString(16)}`);
}
