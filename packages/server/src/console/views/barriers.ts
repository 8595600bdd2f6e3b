import { bytesOf, utf8ByteString } from "@conclave/base";
import {
  olderLatchName,
  roundsKey,
  type StoredCyclicBarrier,
  type StoredLatch,
  type StoredParty,
  storedCyclicBarrierOf,
} from "@conclave/client/internal";
import type { BarrierDetail, BarrierRow, PartyRow, Rows } from "@conclave/console";
import {
  type KeyState,
  keyStateOf,
  possibleNamespacesOf,
  type Waited,
} from "../feed/barrier-feed.ts";
import { StoreReader } from "../feed/store-reader.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { processIn } from "./owner.ts";
import { rowsOf, searchedIn } from "./rows.ts";

/** Older names of a latch that are listed. Count. */
export const OLDER_NAMES_MAX = 10_000;

/** The name in the parameter `prefix` is listed even if it does not block, or is ambiguous. */
export function readBarriers(context: ViewContext, query: URLSearchParams): Rows<BarrierRow> {
  const prefix = query.get("prefix") ?? "";
  const store = new StoreReader(context.member, "");
  const feed = context.lists.barriers(prefix);
  const isAll = context.mayRead(feed.range);
  // Only the visible rows are built.
  const found: (() => BarrierRow)[] = [];
  const exact = feed.names.get(utf8ByteString(prefix))?.state
    ? null
    : readableState(context, store, prefix);
  if (exact !== null) found.push(() => keyRowOf(context, prefix, exact));
  for (const waited of feed.names.values()) {
    const { name, state, parties } = waited;
    if (state !== null && (isAll || context.mayRead(store.rangeOf({ key: name })))) {
      found.push(() => keyRowOf(context, name, state));
    }
    if (parties.size > 0 && (isAll || context.mayRead(store.rangeOf({ prefix: `${name}/` })))) {
      found.push(() => cyclicRowOf(name, cyclicOf(store, name, waited)!));
    }
  }
  return rowsOf({ feed }, found, query, (build) => build());
}

export function readBarrier(context: ViewContext, query: URLSearchParams): BarrierDetail {
  const name = query.get("name") ?? "";
  const store = new StoreReader(context.member, "");
  const feed = context.lists.barriers(`${name}/`);
  const state = readableState(context, store, name);
  const cyclic = context.mayRead(feed.range)
    ? cyclicOf(store, name, feed.names.get(utf8ByteString(name)))
    : null;
  const counted = state?.kind === "latch" ? namesOf(context, store, name, state.latch) : [];
  const partyOf = ({ key, who, leaseId }: StoredParty, state: PartyRow["state"]) => ({
    id: key,
    who: who ?? "unknown",
    state,
    leaseId,
  });
  const searched = searchedIn(query);
  const parties = [
    ...counted.map((who, at) => ({ id: `${at}`, who, state: "counted" as const, leaseId: 0n })),
    ...(cyclic?.waiting ?? []).map((party) => partyOf(party, "waiting")),
    ...(cyclic?.inside ?? []).map((party) => partyOf(party, "inside")),
  ].filter(({ who }) => who.toLowerCase().includes(searched));
  return {
    barriers: [
      ...(state === null ? [] : [keyRowOf(context, name, state)]),
      ...(cyclic === null ? [] : [cyclicRowOf(name, cyclic)]),
    ],
    ...rowsOf({ feed }, parties, query, ({ leaseId, ...party }) => ({
      ...party,
      lease: leaseId === 0n ? null : context.leaseTimes.of(leaseId),
    })),
  };
}

function readableState(context: ViewContext, store: StoreReader, name: string): KeyState | null {
  if (name === "" || !context.mayRead(store.rangeOf({ key: name }))) return null;
  const pair = store.get(name);
  return pair && keyStateOf(store, pair);
}

function cyclicOf(store: StoreReader, name: string, waited?: Waited): StoredCyclicBarrier | null {
  return storedCyclicBarrierOf([...(waited?.parties.values() ?? [])], store.get(roundsKey(name)));
}

function cyclicRowOf(name: string, barrier: StoredCyclicBarrier): BarrierRow {
  const { generation, parties: expected, waiting, inside } = barrier;
  return {
    name,
    kind: "cyclic",
    generation,
    expected,
    arrived: waiting.length,
    inside: inside.length,
  };
}

function keyRowOf({ member, leaseTimes }: ViewContext, name: string, state: KeyState): BarrierRow {
  if (state.kind === "latch") {
    const { count, left } = state.latch;
    return { name, kind: "latch", expected: count, arrived: count - left };
  }
  const { kind, leaseId } = state;
  if (leaseId === 0n) return { name, kind, holder: null, lease: null };
  const holder = processIn({ ...member.processOfLease(leaseId) });
  return { name, kind, holder, lease: leaseTimes.of(leaseId) };
}

/** Sorted. The keys of older names last as long as their latch, so the index is enough. */
function namesOf(
  { member, mayRead }: ViewContext,
  store: StoreReader,
  name: string,
  { names, olderPrefix, left }: StoredLatch,
): readonly string[] {
  if (left === 0) return [];
  const older: string[] = [];
  for (const namespace of olderPrefix === null ? [] : possibleNamespacesOf(name)) {
    const range = store.rangeOf({ prefix: namespace + olderPrefix });
    if (!mayRead(range)) continue;
    for (const key of member.indexedKeys(range.key, range.end, OLDER_NAMES_MAX - older.length)) {
      older.push(olderLatchName(bytesOf(key.slice(range.key.length)).toString()));
    }
  }
  return [...older, ...names].sort();
}
