import { nextBelow, nextChance, type Prng } from "@conclave/base";
import type {
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
  WatchCreateRequest,
} from "../../support/etcd-messages.ts";

/** One request, in the form that both the reference store and the raw client accept. */
export type Step =
  | { readonly call: "KV.Range"; readonly request: RangeRequest }
  | { readonly call: "KV.Put"; readonly request: PutRequest }
  | { readonly call: "KV.DeleteRange"; readonly request: DeleteRangeRequest }
  | { readonly call: "KV.Txn"; readonly request: TxnRequest }
  | { readonly call: "KV.Compact"; readonly request: { revision: number; physical: boolean } }
  | { readonly call: "Lease.LeaseGrant"; readonly request: { ID: bigint; TTL: number } }
  | { readonly call: "Lease.LeaseRevoke"; readonly request: { ID: bigint } }
  | { readonly call: "Lease.LeaseTimeToLive"; readonly request: { ID: bigint; keys: boolean } }
  | { readonly call: "Lease.LeaseLeases"; readonly request: Record<string, never> };

/** Few keys, so that requests collide. They include range boundaries and bytes that are not valid text. */
const KEYS = ["a", "a\0", "a/", "a/b", "a/b\xff", "a0", "b", "\0", "\xff", "\xff\xff"];
const VALUES = ["", "1", "2", "\0", "x".repeat(300)];
const RANGE_ENDS = ["", "\0", "a0", "b", "c", "\xff", ...KEYS];
const LEASES = [11n, 12n, 13n, 0x7fff_ffff_ffff_fffen];
const TXN_DEPTH_MAX = 3;

/** Generates mostly valid requests from a seed. `revisionNow` returns the store's current revision. */
export class RandomRequests {
  readonly #prng: Prng;
  readonly #revisionNow: () => number;
  readonly #avoidsPanics: boolean;

  /** `avoidsPanics` omits requests that crash etcd 3.4. */
  constructor(prng: Prng, revisionNow: () => number, options: { avoidsPanics: boolean }) {
    this.#prng = prng;
    this.#revisionNow = revisionNow;
    this.#avoidsPanics = options.avoidsPanics;
  }

  /** A request that may change something. */
  write(): Step {
    const roll = nextBelow(this.#prng, 70);
    if (roll < 30) return { call: "KV.Put", request: this.#put() };
    if (roll < 38) return { call: "KV.DeleteRange", request: this.#deleteRange() };
    if (roll < 60) return { call: "KV.Txn", request: this.#writingTxn() };
    if (roll < 61) return { call: "KV.Compact", request: this.#compact() };
    const ID = this.#of(LEASES);
    const TTL = this.#of([600, 9_000_000_000, 9_000_000_001]);
    return this.#chance(0.6)
      ? { call: "Lease.LeaseGrant", request: { ID, TTL } }
      : { call: "Lease.LeaseRevoke", request: { ID } };
  }

  /** A request that changes nothing. */
  read(): Step {
    const roll = nextBelow(this.#prng, 10);
    if (roll < 6) return { call: "KV.Range", request: this.#range() };
    if (roll < 8) return { call: "KV.Txn", request: withoutWrites(this.#txn(1)) };
    if (roll < 9) {
      const request = { ID: this.#of(LEASES), keys: this.#chance(0.5) };
      return { call: "Lease.LeaseTimeToLive", request };
    }
    return { call: "Lease.LeaseLeases", request: {} };
  }

  watch(): WatchCreateRequest {
    const filters = this.#chance(0.3) ? [this.#of(["NOPUT", "NODELETE"] as const)] : [];
    return {
      key: this.#of(KEYS),
      range_end: this.#of(RANGE_ENDS),
      prev_kv: this.#chance(0.5),
      filters,
    };
  }

  #key(): string {
    return this.#chance(0.01) ? "" : this.#of(KEYS);
  }

  #put(): PutRequest {
    const ignore_value = this.#chance(0.08);
    const ignore_lease = this.#chance(0.08);
    return {
      key: this.#key(),
      value: ignore_value && this.#chance(0.9) ? "" : this.#of(VALUES),
      lease: (ignore_lease && this.#chance(0.9)) || this.#chance(0.7) ? 0n : this.#of(LEASES),
      prev_kv: this.#chance(0.3),
      ignore_value,
      ignore_lease,
    };
  }

  #range(): RangeRequest {
    const request: { -readonly [Name in keyof RangeRequest]: RangeRequest[Name] } = {
      key: this.#key(),
      range_end: this.#chance(0.8) ? this.#of(RANGE_ENDS) : "",
    };
    if (this.#chance(0.3)) request.limit = nextBelow(this.#prng, 5) - 1;
    if (this.#chance(0.2)) request.revision = this.#revision();
    if (this.#chance(0.4)) request.sort_order = this.#of(["NONE", "ASCEND", "DESCEND"] as const);
    if (this.#chance(0.4)) {
      request.sort_target = this.#of(["KEY", "VERSION", "CREATE", "MOD", "VALUE"] as const);
    }
    if (this.#chance(0.1)) request.keys_only = true;
    if (this.#chance(0.1)) request.count_only = true;
    if (this.#chance(0.1)) request.serializable = true;
    for (const bound of ["min_mod", "max_mod", "min_create", "max_create"] as const) {
      if (this.#chance(0.08)) request[`${bound}_revision`] = this.#revision();
    }
    return request;
  }

  #deleteRange(): DeleteRangeRequest {
    return {
      key: this.#key(),
      range_end: this.#chance(0.4) ? this.#of(RANGE_ENDS) : "",
      prev_kv: this.#chance(0.5),
    };
  }

  /**
   * An open-ended delete bypasses etcd's check that a transaction does not both put and delete a key. Such transactions sometimes crash etcd
   * 3.4.23: twice in six runs of 3,000 steps.
   */
  #deleteInTxn(): DeleteRangeRequest {
    const request = this.#deleteRange();
    const isToEnd = request.range_end === "\0";
    return isToEnd && this.#avoidsPanics ? { ...request, range_end: "" } : request;
  }

  /** A read-only transaction takes the read path, which is not ordered with respect to writes. */
  #writingTxn(): TxnRequest {
    for (;;) {
      const request = this.#txn(1);
      if (!isReadOnly(request)) return request;
    }
  }

  #txn(depth: number): TxnRequest {
    return {
      compare: this.#list(2, () => this.#compare()),
      success: this.#list(4, () => this.#operation(depth)),
      failure: this.#list(3, () => this.#operation(depth)),
    };
  }

  #operation(depth: number): RequestOp {
    const roll = nextBelow(this.#prng, 10);
    if (roll < 5) return { request_put: this.#put() };
    if (roll < 7) return { request_range: this.#range() };
    if (roll < 9 || depth === TXN_DEPTH_MAX) return { request_delete_range: this.#deleteInTxn() };
    return { request_txn: this.#txn(depth + 1) };
  }

  #compare(): Compare {
    const range_end = this.#chance(0.2) ? this.#of(RANGE_ENDS) : "";
    const result = this.#of(["EQUAL", "GREATER", "LESS", "NOT_EQUAL"] as const);
    const common = { key: this.#key(), range_end, result };
    switch (this.#of(["VERSION", "CREATE", "MOD", "VALUE", "LEASE"] as const)) {
      case "VERSION":
        return { ...common, target: "VERSION", version: nextBelow(this.#prng, 4) };
      case "CREATE":
        return { ...common, target: "CREATE", create_revision: this.#revision() };
      case "MOD":
        return { ...common, target: "MOD", mod_revision: this.#revision() };
      case "VALUE":
        return { ...common, target: "VALUE", value: this.#of(VALUES) };
      case "LEASE":
        return { ...common, target: "LEASE", lease: this.#of([0n, ...LEASES]) };
    }
  }

  #compact(): { revision: number; physical: boolean } {
    return { revision: this.#revision(), physical: this.#chance(0.5) };
  }

  /** Usually a recent revision, sometimes 0 or a future one. */
  #revision(): number {
    const now = this.#revisionNow();
    return Math.max(0, now + 2 - nextBelow(this.#prng, this.#chance(0.8) ? 12 : now + 3));
  }

  #list<T>(countMax: number, draw: () => T): T[] {
    return Array.from({ length: nextBelow(this.#prng, countMax + 1) }, draw);
  }

  #of<T>(choices: readonly T[]): T {
    return choices[nextBelow(this.#prng, choices.length)] as T;
  }

  #chance(probability: number): boolean {
    return nextChance(this.#prng, probability);
  }
}

function operationsOf({ success = [], failure = [] }: TxnRequest): readonly RequestOp[] {
  return [...success, ...failure];
}

function isReadOnly(request: TxnRequest): boolean {
  return operationsOf(request).every(
    ({ request_range, request_txn }) =>
      request_range !== undefined || (request_txn !== undefined && isReadOnly(request_txn)),
  );
}

function withoutWrites({ success = [], failure = [], ...rest }: TxnRequest): TxnRequest {
  const reads = (operations: readonly RequestOp[]): RequestOp[] =>
    operations.flatMap(({ request_range, request_txn }): RequestOp[] => {
      if (request_range) return [{ request_range }];
      return request_txn ? [{ request_txn: withoutWrites(request_txn) }] : [];
    });
  return { ...rest, success: reads(success), failure: reads(failure) };
}
