/** What `conclave why` prints about barriers and latches. */
import type { Client, KeyValue } from "@conclave/client";
import {
  mayBeHold,
  olderLatchName,
  processOfLease,
  roundsKey,
  type StoredLatch,
  type StoredParty,
  storedCyclicBarrierOf,
  storedLatchOf,
  storedPartyOf,
  ticketKey,
} from "@conclave/client/internal";
import { collect } from "./collect.ts";
import { leaseLine } from "./holders.ts";
import { optionalRead } from "./optional-read.ts";

/**
 * Lists every party, because the missing ones can only be found by elimination.
 * @param below the keys below the name
 * @returns no lines unless the name is that of a cyclic barrier
 */
export function cyclicBarrierLines(name: string, below: readonly KeyValue[]): readonly string[] {
  const barrier = storedCyclicBarrierOf(
    below.map(storedPartyOf).filter((party): party is StoredParty => party?.name === name),
    below.find(({ keyText }) => keyText === roundsKey(name)) ?? null,
  );
  if (barrier === null) return [];
  const { generation, parties, waiting, inside } = barrier;
  const state =
    parties === null
      ? "no party has arrived"
      : `${waiting.length} of ${parties} parties have arrived, ${Math.max(0, parties - waiting.length)} missing`;
  return [
    `"${name}" is a cyclic barrier in generation ${generation}: ${state}`,
    ...waiting.map(partyLine),
    ...(inside.length > 0 ? [`${inside.length} still inside an earlier generation:`] : []),
    ...inside.map(partyLine),
  ];
}

const partyLine = ({ who, key }: StoredParty): string => `  ${who ?? "unknown"}, key ${key}`;

/** One line for each latch and cyclic barrier with a longer name, such as the steps of a run. */
export function barriersBelow(name: string, below: readonly KeyValue[]): readonly string[] {
  const groups = new Map<string, KeyValue[]>();
  const closed: string[] = [];
  const open: string[] = [];
  for (const pair of below) {
    const latch = storedLatchOf(pair);
    if (latch !== null) (latch.left > 0 ? closed : open).push(latchLine(pair.keyText, latch));
    const parent = pair.keyText.slice(0, pair.keyText.lastIndexOf("/"));
    groups.getOrInsertComputed(parent, () => []).push(pair);
  }
  groups.delete(name);
  const cyclic = [...groups].flatMap(([each, keys]) => cyclicBarrierLines(each, keys).slice(0, 1));
  return [...closed, ...cyclic, ...open];
}

export interface Uses {
  readonly lines: readonly string[];
  /** False without lines, or if they only describe a key that may be a program's own data. */
  readonly isCertain: boolean;
}

const UNUSED: Uses = { lines: [], isCertain: false };

/** @returns no lines unless the key `name` is a latch, or may be a held barrier */
export async function latchOrHoldOf(client: Client, name: string): Promise<Uses> {
  const pair = await optionalRead(client.kv.get(name));
  if (pair === null) return UNUSED;
  const latch = storedLatchOf(pair);
  if (latch !== null) return { lines: await latchLines(client, name, latch), isCertain: true };
  if (!mayBeHold(pair.text)) return UNUSED;
  const before = { revision: pair.modRevision - 1 };
  const isCertain = (await optionalRead(client.kv.get(ticketKey(name), before))) !== null;
  return { lines: await holdLines(client, pair, isCertain), isCertain };
}

function latchLine(name: string, { count, left }: StoredLatch): string {
  const state = left === 0 ? "so it is open" : `${left} missing`;
  return `"${name}" is a latch: ${count - left} of ${count} have counted down, ${state}`;
}

async function latchLines(client: Client, name: string, latch: StoredLatch): Promise<string[]> {
  const { count, left, olderPrefix: prefix } = latch;
  if (left === 0) return [latchLine(name, latch)];
  const nameOf = ({ keyText }: KeyValue): string => olderLatchName(keyText.slice(prefix?.length));
  const older = prefix === null ? null : await optionalRead(collect(client, prefix, nameOf));
  // Names may have moved out of the value since it was read.
  const names = [...new Set([...(older ?? []), ...latch.names])];
  const unnamed = count - left - names.length;
  return [
    latchLine(name, latch),
    ...names.map((each) => `  ${each}`),
    ...(unnamed > 0 ? [`  ${unnamed} without a known name`] : []),
  ];
}

async function holdLines(client: Client, pair: KeyValue, isCertain: boolean): Promise<string[]> {
  const { keyText: name, leaseId } = pair;
  const head = isCertain
    ? `the barrier "${name}" is held`
    : `the key "${name}" exists; if it is a barrier, it is held`;
  if (leaseId === 0n) {
    return [head, "  it has no session, so its holder is unknown, and it does not expire"];
  }
  const holder = await processOfLease(client.context.transport, leaseId);
  return [
    holder === null ? head : `${head} by ${holder.host} (pid ${holder.pid})`,
    await leaseLine(client, leaseId, "renewed"),
  ];
}
