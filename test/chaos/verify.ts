import { isDeepStrictEqual } from "node:util";
import {
  monotonicFences,
  mutualExclusion,
  watchComplete,
} from "../../packages/testing/src/checks.ts";
import { countChecked } from "../simulation/checks/coverage.ts";
import { checkOnce } from "../simulation/checks/once.ts";
import { check } from "../simulation/checks/violation.ts";
import { eventually } from "../support/eventually.ts";
import { checkGrants } from "./checks/grants.ts";
import { checkLeases } from "./checks/leases.ts";
import { LedgerStates } from "./checks/ledger.ts";
import { checkReads, checkRealTime } from "./checks/reads.ts";
import { checkWrites } from "./checks/writes.ts";
import type { ChaosCluster } from "./cluster.ts";
import { readHash, readLedger } from "./ledger.ts";
import type { WatchedEvent } from "./operations.ts";
import { PREFIX } from "./workers/key-names.ts";
import { ELECTION_NAME, FENCED_KEY, LOCK_NAME } from "./workers/lock-worker.ts";
import type { RunContext } from "./workers/worker.ts";

const AGREE_TIMEOUT_MS = 20_000;

/** Waits until all members have the same state. @returns its revision @throws Error if they do not converge */
export function agreedRevision({ members }: ChaosCluster): Promise<number> {
  return eventually(async () => {
    const hashes = await Promise.all(members.map(({ channel }) => readHash(channel)));
    const [first] = hashes;
    const states = hashes.map(({ hash, revision }) => `${hash} at ${revision}`);
    check(
      hashes.every((each) => isDeepStrictEqual(each, first)),
      () => `R19: members have different states: ${states.join(", ")}`,
    );
    countChecked("equalStates", hashes.length - 1);
    return first?.revision ?? 0;
  }, AGREE_TIMEOUT_MS);
}

/**
 * Reads the ledger from every member, and checks that all are equal and that the application wrote
 * only within its prefix. @returns the ledger without that prefix
 */
export async function agreedLedger(
  { members, app: { namespace = "" } }: ChaosCluster,
  revision: number,
): Promise<readonly WatchedEvent[]> {
  const ledgers = await Promise.all(members.map(({ channel }) => readLedger(channel, revision)));
  const [first = []] = ledgers;
  for (const [at, ledger] of ledgers.entries()) {
    check(
      isDeepStrictEqual(ledger, first),
      () => `W5: ${members[at]?.name} and ${members[0]?.name} report different histories`,
    );
  }
  return first.map(({ key, ...event }) => {
    check(key.startsWith(namespace), () => `${key} was written without a permission`);
    return { ...event, key: key.slice(namespace.length) };
  });
}

/** Checks the recorded history against every guarantee. @throws Violation, HistoryError */
export function verify(
  { cluster, operations, holds }: RunContext,
  ledger: readonly WatchedEvent[],
  seenMs: (revision: number) => number,
): void {
  const states = new LedgerStates(ledger);
  countChecked("model", new Set(ledger.map(({ revision }) => revision)).size);
  const { writes, reads, leases } = operations;
  // The SDK writes the keys of locks and elections, and their values may repeat.
  const own = ledger.filter(({ key }) => isOwn(key));
  checkWrites(writes, own, states);
  checkOnce(operations.orders, ledger);
  checkRealTime(writes, reads);
  checkReads(reads, states);
  checkGrants(operations.grants, states);
  checkLeases(leases, ledger, seenMs);
  const left = [...states.at(states.lastRevision).keys()].filter((key) =>
    key.startsWith(PREFIX.leased),
  );
  check(left.length === 0, () => `L2: the leases of ${left} did not expire`);
  const { namespace = "" } = cluster.app;
  recordLedger(holds, namespace, ledger, seenMs);
  for (const name of [LOCK_NAME, ELECTION_NAME]) {
    const { length } = holds.holds.filter(({ names }) => names.includes(name));
    check(length > 0, () => `inconclusive: ${name} was never held`);
    countChecked("overlap", length);
  }
  countChecked("fences", holds.holds.length);
  for (const prefix of [namespace + PREFIX.shared, namespace + PREFIX.leased]) {
    const { length } = holds.watches
      .filter(({ covers, fromRevision }) => covers(prefix) && fromRevision !== null)
      .flatMap(({ delivered }) => delivered.filter(({ key }) => key.startsWith(prefix)));
    check(length > 0, () => `inconclusive: no watch of ${prefix} delivered anything`);
    countChecked("events", length);
  }
  holds.check(
    mutualExclusion(LOCK_NAME),
    mutualExclusion(ELECTION_NAME),
    monotonicFences(),
    watchComplete(namespace + PREFIX.shared),
    watchComplete(namespace + PREFIX.leased),
  );
}

function isOwn(key: string): boolean {
  return key.startsWith(PREFIX.shared) || key.startsWith(PREFIX.leased);
}

/** Adds the ledger to the history: all changes for the watch checks, and the holders' guarded writes for the fence check. */
function recordLedger(
  holds: RunContext["holds"],
  namespace: string,
  ledger: readonly WatchedEvent[],
  seenMs: (revision: number) => number,
): void {
  for (const { revision, key, value } of ledger) {
    const atMs = seenMs(revision);
    holds.changes.push({ atMs, revision, key: namespace + key, value });
    if (!key.startsWith(PREFIX.fenced) || value === null) continue;
    const fence = Number(value.split(" ")[1]);
    holds.accepted.push({ atMs, resource: key, fence });
  }
  check(
    holds.accepted.some(({ resource }) => resource === FENCED_KEY),
    () => "inconclusive: no lock holder wrote anything",
  );
}
