import type { ReferenceModel } from "../../../packages/state-machine/src/testing/reference-model.ts";
import type { BarrierCall, RecipeHistory, ServiceHold } from "../recipe-history.ts";
import { countChecked, maybeExcuse } from "./coverage.ts";
import { isExpiredByDrift } from "./drift.ts";
import type { LeaseTimes } from "./leases.ts";
import { deletionOf } from "./locks.ts";
import { type Calls, checkOnce } from "./once.ts";
import { firstInQueue } from "./queue.ts";
import type { Replay } from "./replay.ts";
import { check } from "./violation.ts";

export const BARRIER = "barrier/step";
export const PARTIES: readonly string[] = ["a", "b", "c"];
export const ACCOUNTS = "bank/accounts/";
/** Each transfer writes a value here that no other writes. */
export const LAST_TRANSFER = "bank/last";

type Log = Pick<Replay, "model" | "leaseEnds">;

/** The checks that need the committed log. The SDK's keys may begin with a namespace. */
export function checkRecipes(history: RecipeHistory, log: Log, times: LeaseTimes): void {
  for (const hold of history.serviceHolds) checkServiceHold(hold, log);
  const rounds = trippedRounds(log.model);
  const calls = history.barrierCalls.map((call) => withOrdinal(call, rounds));
  checkGenerations(calls, new Map(rounds.map(({ ordinal, arrivals }) => [ordinal, arrivals])));
  checkPhases(calls, log, times);
  checkTransfers(history.transfers, log.model);
}

/** K1, K7: a granted key is first, and stays until its holder releases it or its lease expires. */
function checkServiceHold(hold: ServiceHold, { model, leaseEnds }: Log): void {
  const { key, lease, grantedRevision, readRevision } = hold;
  const first = firstInQueue(model, key.slice(0, key.lastIndexOf("/") + 1), grantedRevision);
  check(
    first?.key === key,
    () => `K1: ${key} was granted at ${grantedRevision}, but first is ${first?.key}`,
  );
  const deletion = deletionOf(key, grantedRevision, model);
  const isKept = deletion > readRevision;
  const end = leaseEnds.get(lease);
  countChecked("grants");
  check(
    maybeExcuse("keptKeys", !isKept && end?.isExpired === true && end.revision === deletion) ||
      isKept,
    () => `K7: ${key} was granted at ${grantedRevision}, and deleted by ${readRevision} while held`,
  );
}

interface Arrival {
  readonly lease: bigint;
  /** The name in its key. Only parties with names share a lease. */
  readonly by: string | undefined;
  readonly createRevision: number;
  /** When the previous round ended. A call writes its key only if it has read that revision. */
  readonly roundRevision: number;
}

/** Whether the call can have written one of these keys. */
function isAmong(call: BarrierCall, arrivals: readonly Arrival[]): boolean {
  return arrivals.some(
    ({ lease, by = call.party, createRevision, roundRevision }) =>
      lease === call.lease &&
      by === call.party &&
      createRevision > call.startRevision &&
      roundRevision <= call.endRevision,
  );
}

interface TrippedRound {
  readonly generation: number;
  /** Like the generation, but it does not start again after an idle barrier was deleted. */
  readonly ordinal: number;
  /** The keys that it counted. */
  readonly arrivals: readonly Arrival[];
}

function withOrdinal(call: BarrierCall, rounds: readonly TrippedRound[]): BarrierCall {
  const possible = rounds.filter(({ generation }) => generation === call.generation);
  const round = possible.find(({ arrivals }) => isAmong(call, arrivals)) ?? possible[0];
  return { ...call, generation: round?.ordinal ?? call.generation };
}

function trippedRounds(model: ReferenceModel): readonly TrippedRound[] {
  const counted: TrippedRound[] = [];
  let [after, ordinal, offset] = [0, 0, 0];
  const roundRevisions: number[] = [];
  for (const { key, pair } of model.ledger) {
    if (!key.endsWith(`${BARRIER}/rounds`)) continue;
    if (pair === null) {
      offset = ordinal;
      continue;
    }
    const { generation, upTo, tripped } = JSON.parse(pair.value).at(-1);
    ordinal = offset + generation;
    const arrivals = [...(model.states[upTo]?.values() ?? [])]
      .filter((each) => each.key.includes(`${BARRIER}/`) && each.create > after)
      .map((each) => ({
        lease: each.lease,
        by: /\/by:([^:]+):/.exec(each.key)?.[1],
        createRevision: each.create,
        roundRevision: roundRevisions.findLast((revision) => revision < each.create) ?? 0,
      }));
    if (tripped) counted.push({ generation, ordinal, arrivals });
    after = upTo;
    roundRevisions.push(pair.mod);
  }
  return counted;
}

/** B1: a generation trips only with every party. B2: its parties agree on the outcome. */
function checkGenerations(
  calls: readonly BarrierCall[],
  counted: ReadonlyMap<number, readonly Arrival[]>,
): void {
  /** Each of these explains one arrival that its party did not learn of. */
  const unknown = new Set(calls.filter(({ outcome }) => outcome === "unknown"));
  for (const [generation, arrivals] of counted) {
    const present = calls.filter((call) => isAmong(call, arrivals));
    const parties = new Set(present.map(({ party }) => party));
    check(
      parties.size >= PARTIES.length,
      () => `B1: generation ${generation} tripped with only the parties ${[...parties]}`,
    );
    countChecked("generations");
    for (const party of parties) {
      const own = present.filter((call) => call.party === party);
      const isUntold = own.every((call) => call.generation !== generation);
      if (!maybeExcuse("agreement", isUntold)) continue;
      check(
        own.some((call) => unknown.delete(call)),
        () => `B2: generation ${generation} counted a party that was told otherwise`,
      );
    }
    const last = calls.filter((call) => call.generation === generation && call.isLast);
    check(last.length <= 1, () => `B2: ${last.length} parties were last in ${generation}`);
  }
  for (const call of calls) {
    const { party, generation } = call;
    check(
      generation === 0 || isAmong(call, counted.get(generation) ?? []),
      () => `B2: party ${party} passed generation ${generation}, which did not count it`,
    );
  }
}

/** B3: no party leaves a phase while another is inside. */
function checkPhases(calls: readonly BarrierCall[], { leaseEnds }: Log, times: LeaseTimes): void {
  for (const { party, generation, leftMs } of calls.filter((call) => call.leftMs < Infinity)) {
    const inside = calls.filter(
      (other) => other.generation === generation && other.insideMs > leftMs,
    );
    if (!maybeExcuse("phases", inside.length > 0)) continue;
    for (const other of inside) {
      check(
        isExpiredByDrift(leaseEnds.get(other.lease), leftMs, times),
        () => `B3: party ${party} left generation ${generation} before party ${other.party}`,
      );
    }
  }
}

/** T1: the balances add up to 0 after every transfer. O1: each has the outcome that it reported. */
function checkTransfers(transfers: Calls, model: ReferenceModel): void {
  const commits = model.ledger
    .filter(({ key }) => key.endsWith(LAST_TRANSFER))
    .map(({ revision, pair }) => ({ revision, value: pair?.value ?? null }));
  checkOnce(transfers, commits);
  countChecked("totals", commits.length);
  for (const { revision } of commits) {
    const total = [...(model.states[revision]?.values() ?? [])]
      .filter(({ key }) => key.includes(ACCOUNTS))
      .reduce((sum, { value }) => sum + Number(value), 0);
    check(total === 0, () => `T1: the balances add up to ${total} at revision ${revision}`);
  }
}
