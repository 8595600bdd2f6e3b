import type { ByteString } from "@conclave/base";
import {
  errorOfRefusal,
  type Footprint,
  type StateMachine,
  type WatchStream,
} from "@conclave/state-machine";
import {
  DecodeError,
  type EtcdError,
  type PutRequest,
  type TxnRequest,
  TxnRequestView,
} from "@conclave/wire";
import type { Requester } from "../../observe/client-fields.ts";
import { rateLimited } from "../../observe/rate-limited.ts";
import type { Quota } from "../health/alarms.ts";
import type { MemberOptions } from "../member-options.ts";
import type { ProposalWaiter } from "../requests/proposer.ts";
import type { IndexSpace } from "../resources/index-space.ts";
import { Account, type AccountOptions } from "./account.ts";

/**
 * How a method counts against a user's limit of requests per second:
 * - "ordinary": in full;
 * - "session": not at all, because a session depends on it;
 * - "deletion": beyond the limit, it has a separate rate, so that the user can always free
 *   what it holds;
 * - "transaction": as a deletion if it deletes and adds no bytes, otherwise as an ordinary request.
 */
export type RateClass = "ordinary" | "session" | "deletion" | "transaction";

/** The separate rate of deletions is this multiple of the limit, and at least the minimum. */
const DELETION_RATE_FACTOR = 10;
const DELETIONS_PER_SECOND_MIN = 1_000;

/**
 * A user's history counts against its limit once it exceeds this multiple of the free space. The largest writer is therefore stopped first,
 * and only after automatic compaction has reached the stage that keeps one minute.
 */
const HISTORY_TO_FREE_RATIO = 7;

const NO_USER = "" as ByteString;

export type LimitsOptions = Pick<MemberOptions, "clock" | "defer" | "logger" | "quotaBytes">;

/**
 * Enforces the limits of users. Requests are checked before they are proposed, so refusals are not in the log and members cannot disagree
 * about them. Each member counts only its own requests in flight.
 *
 * The `check` methods for writes check the quota and the index after the user's limits, because a
 * user at its limit must not raise the alarm. They return the waiter to propose with, or null after
 * rejecting `waiter`.
 */
export class Limits {
  readonly #o: LimitsOptions;
  readonly #machine: StateMachine;
  readonly #quota: Quota;
  readonly #index: IndexSpace;
  readonly #accountOptions: AccountOptions;
  #accounts = new Map<ByteString, Account>();
  /** Tracked for all users, because a limit may be set later. */
  readonly #watchStreams = new Map<ByteString, Set<WatchStream>>();
  /** The auth revision from which the accounts were built. */
  #usersRevision = 0;
  #isCounting = false;

  constructor(options: LimitsOptions, machine: StateMachine, quota: Quota, index: IndexSpace) {
    this.#o = options;
    this.#machine = machine;
    this.#quota = quota;
    this.#index = index;
    this.#accountOptions = {
      clock: options.clock,
      logger: rateLimited(options.logger, options.clock),
      leaseCountOf: (user) => machine.leaseCountOf(user),
      watchCountOf: (user) => this.#watchCountOf(user),
    };
  }

  /** The accounts of the users that have limits, except those with the root role. */
  get accounts(): ReadonlyMap<ByteString, Account> {
    if (this.#machine.users.revision !== this.#usersRevision) this.#updateAccounts();
    return this.#accounts;
  }

  /** See {@link ConsensusListener}. */
  onApplied(): void {
    if (this.#machine.users.revision !== this.#usersRevision) this.#updateAccounts();
  }

  /** See {@link StateListener}. */
  onLoaded(): void {
    this.#updateAccounts();
  }

  checkPut(
    request: PutRequest,
    requestBytes: number,
    waiter: ProposalWaiter,
  ): ProposalWaiter | null {
    const account = this.#accountOf(waiter.user);
    const allowed = account ? this.#checkWrite(account, request, waiter) : waiter;
    const fitting = allowed && unlessRefused(allowed, this.#quota.check(requestBytes));
    return fitting && this.#checkIndex(request, fitting);
  }

  checkTxn(
    request: TxnRequest,
    requestBytes: number,
    waiter: ProposalWaiter,
  ): ProposalWaiter | null {
    const account = this.#accountOf(waiter.user);
    const allowed = account ? this.#checkWrite(account, request, waiter) : waiter;
    const fitting = allowed && unlessRefused(allowed, this.#quota.checkTxn(request, requestBytes));
    return fitting && this.#checkIndex(request, fitting);
  }

  /** @param id 0n: the member chooses one */
  checkLease(id: bigint, waiter: ProposalWaiter): ProposalWaiter | null {
    const account = this.#accountOf(waiter.user);
    // A client that repeats a grant must learn that its lease exists.
    const isLimited = account?.limits.leases && this.#machine.lease(id) === null;
    const allowed = isLimited ? this.#checkLease(account, waiter) : waiter;
    return allowed && unlessRefused(allowed, this.#quota.checkLeaseGrant());
  }

  /** Call before each watch is created on `stream`, and {@link onWatchesClosed} at its end. @returns why it is refused, or null */
  checkWatch(client: Requester, stream: WatchStream): EtcdError | null {
    const { user } = client;
    if (!user) return null;
    const account = this.#accountOf(user);
    const limit = account?.limits.watches;
    if (limit && this.#watchCountOf(user) >= limit) {
      const detail = `may have ${limit} watches on each member; close one first`;
      return account.refuse("watches", detail, client);
    }
    this.#watchStreams.getOrInsertComputed(user, () => new Set()).add(stream);
    return null;
  }

  onWatchesClosed(user: ByteString, stream: WatchStream): void {
    const streams = this.#watchStreams.get(user);
    if (streams?.delete(stream) && streams.size === 0) this.#watchStreams.delete(user);
  }

  /** @param message null for a stream @returns why the rate limit refuses the request, or null */
  checkRequest(
    client: Requester,
    rateClass: RateClass,
    message: Uint8Array | null,
  ): EtcdError | null {
    const account = this.#accountOf(client.user);
    if (account === undefined || rateClass === "session") return null;
    const nowMs = this.#o.clock.nowMs();
    const rate = account.limits.requestsPerSecond;
    const deletionRate = Math.max(DELETION_RATE_FACTOR * rate, DELETIONS_PER_SECOND_MIN);
    const isAllowed =
      rate === 0 ||
      account.requests.maybeTake(rate, nowMs) ||
      (this.#isDeletion(account, rateClass, message) &&
        account.deletions.maybeTake(deletionRate, nowMs));
    if (!isAllowed) {
      const detail = `may send ${rate} requests per second to each member; retry later`;
      return account.refuse("requestsPerSecond", detail, client);
    }
    account.countRequest(nowMs);
    return null;
  }

  #accountOf(user: ByteString | undefined): Account | undefined {
    return user && this.#machine.users.limits.size > 0 ? this.accounts.get(user) : undefined;
  }

  #checkIndex(request: PutRequest | TxnRequest, waiter: ProposalWaiter): ProposalWaiter | null {
    const index = this.#index;
    if (!index.isNearlyFull) return waiter;
    const { hasPut, isCoordination, addedBytes } = this.#machine.indexEffectOf(request);
    if (hasPut && !index.admits(isCoordination))
      return unlessRefused(waiter, this.#denial(request, waiter) ?? index.refusal);
    if (addedBytes === 0) return waiter;
    return pending(waiter, (sign) => {
      index.pendingBytes += sign * addedBytes;
    });
  }

  /** Takes precedence over a refusal that would reveal whether another user's keys exist. */
  #denial(request: PutRequest | TxnRequest, { user }: ProposalWaiter): EtcdError | null {
    const denied = this.#machine.users.refusal(user ?? NO_USER, (rights) =>
      "compare" in request ? rights.mayRunTxn(request, () => []) : rights.mayPut(request, () => []),
    );
    return denied === null ? null : errorOfRefusal(denied);
  }

  #checkWrite(
    account: Account,
    request: PutRequest | TxnRequest,
    waiter: ProposalWaiter,
  ): ProposalWaiter | null {
    if (account.limits.storedBytes === 0) return waiter;
    const write = this.#machine.footprintOf(account.rights, request, account.creditedKeys);
    if (write.putBytes === 0) return waiter;
    if (unlessRefused(waiter, this.#storageRefusal(account, write, waiter)) === null) return null;
    if (write.purpose === "finishing") {
      account.live.onFinishing(write.growthBytes);
      account.total.onFinishing(write.putBytes);
    }
    return pending(waiter, (sign) => {
      account.live.pendingBytes += sign * Math.max(0, write.growthBytes);
      account.total.pendingBytes += sign * write.putBytes;
      for (const key of write.creditedKeys) account.creditedKeys[sign > 0 ? "add" : "delete"](key);
    });
  }

  /**
   * History counts only while the store is nearly full. If it always counted, a user would stay at its limit after deleting its keys,
   * or a compaction for one user would have to take the history of all others.
   */
  #storageRefusal(account: Account, write: Footprint, client: Requester): EtcdError | null {
    const { live, total, liveBytes, historyBytes, isCounted } = account;
    const limit = account.limits.storedBytes;
    const freeBytes = this.#o.quotaBytes - this.#machine.sizeBytes;
    const isHistoryExcessive = (addedBytes: number): boolean =>
      historyBytes + addedBytes > HISTORY_TO_FREE_RATIO * (freeBytes - addedBytes);
    const countsHistory = isHistoryExcessive(total.pendingBytes + write.putBytes);
    if (!isCounted) live.reset();
    if (!isCounted || !isHistoryExcessive(total.pendingBytes)) total.reset();
    if (!live.fits(limit, liveBytes, write.growthBytes, write)) {
      const used = `stores ${liveBytes + live.pendingBytes} of ${limit} bytes`;
      const detail = `${used}, and the request adds ${write.growthBytes}; delete keys, or raise the limit`;
      return account.refuse("storedBytes", detail, client);
    }
    if (!countsHistory || total.fits(limit, liveBytes + historyBytes, write.putBytes, write))
      return null;
    const used = `stores ${liveBytes} of ${limit} bytes, and ${historyBytes} bytes of history`;
    const detail = `${used}, which counts while the store is nearly full; retry after the next compaction`;
    return account.refuse("storedBytes", detail, client);
  }

  #checkLease(account: Account, waiter: ProposalWaiter): ProposalWaiter | null {
    const limit = account.limits.leases;
    if (this.#machine.leaseCountOf(waiter.user!) + account.pendingLeases >= limit) {
      const detail = `may have ${limit} leases; revoke one, or wait until one expires`;
      return unlessRefused(waiter, account.refuse("leases", detail, waiter));
    }
    return pending(waiter, (sign) => {
      account.pendingLeases += sign;
    });
  }

  #isDeletion({ rights }: Account, rateClass: RateClass, message: Uint8Array | null): boolean {
    if (rateClass !== "transaction" || message === null) return rateClass === "deletion";
    try {
      const write = this.#machine.footprintOf(rights, TxnRequestView.decode(message));
      return write.hasDelete && write.growthBytes <= 0;
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return false;
    }
  }

  /** Forgets streams without watches, so it visits no more streams than the user has watches. */
  #watchCountOf(user: ByteString): number {
    let count = 0;
    for (const stream of this.#watchStreams.get(user) ?? []) {
      if (stream.watcherCount === 0) this.onWatchesClosed(user, stream);
      count += stream.watcherCount;
    }
    return count;
  }

  #updateAccounts(): void {
    const { users, usage, isLoaded } = this.#machine;
    if (!isLoaded) return;
    this.#usersRevision = users.revision;
    const previous = this.#accounts;
    this.#accounts = new Map();
    for (const [user, limits] of users.limits) {
      const rights = users.rightsOf(user);
      if (rights === null || rights.isRoot) continue;
      const account = previous.get(user) ?? new Account(user, rights, this.#accountOptions);
      this.#accounts.set(user, Object.assign(account, { limits, rights }));
    }
    const accounts = [...this.#accounts.values()];
    // Users whose only role is the same share their ranges, of which there may be thousands.
    const sets = [...new Set(accounts.map(({ rights }) => rights.writable))];
    const tracked = usage.track(sets.map((set) => set.intervals()));
    const segments = new Map(sets.map((set, at) => [set, tracked[at]!]));
    for (const account of accounts) account.segments = segments.get(account.rights.writable)!;
    if (!this.#isCounting) this.#count();
  }

  #count(): void {
    this.#isCounting = this.#machine.usage.countStep();
    if (this.#isCounting) this.#o.defer(() => this.#count());
  }
}

function unlessRefused(waiter: ProposalWaiter, refusal: EtcdError | null): ProposalWaiter | null {
  if (refusal === null) return waiter;
  waiter.onRefused(refusal);
  return null;
}

/** Calls `count` with 1 now, and with -1 when `waiter` is answered. */
function pending(waiter: ProposalWaiter, count: (sign: 1 | -1) => void): ProposalWaiter {
  count(1);
  return {
    user: waiter.user!,
    peer: waiter.peer,
    onResult: (result) => {
      count(-1);
      waiter.onResult(result);
    },
    onRefused: (error) => {
      count(-1);
      waiter.onRefused(error);
    },
  };
}
