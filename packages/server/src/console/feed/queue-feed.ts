import { type ByteString, bytesOf } from "@conclave/base";
import {
  KeyValue,
  Namespace,
  type QueuedEntry,
  queuedIn,
  storedPartyOf,
} from "@conclave/client/internal";
import { INTERNAL_PREFIX } from "@conclave/console";
import { OrderedMap } from "@conclave/state-machine";
import {
  isSdkCandidate,
  type Listing,
  listingOf,
  queueOf,
  serviceOf,
  timedEntryLease,
  KeyValue as WireKeyValue,
} from "@conclave/wire";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Report } from "../../reporting/report.ts";
import { IDLE_CHECK_MS, IDLE_MS, RETRY_MS } from "./idle.ts";
import { prefixOf } from "./term-history.ts";

/** Tracked leased keys. Beyond it, the page reports that the list is incomplete. Count. */
const TRACKED_MAX = 200_000;
/** A larger value is shown as empty. No lock, candidate or instance needs this much. Bytes. */
const VALUE_BYTES_MAX = 16 * 1024;
/** How long one slice of the initial scan may block the event loop. Milliseconds. */
const SLICE_MS = 1;
/** The minimum interval between two versions. Milliseconds. */
const VERSION_MS = 400;

/** The last part of an SDK candidate's key: its priority and lease, a nonce, and `c`. */
const CANDIDATE = /^[0-9a-f]+-[0-9a-f]{16}c$/;

const NO_NAMESPACE = new Namespace("");

/** An instance of a service. */
export interface Registered extends Listing {
  readonly service: string;
  /** The registration or, if there is none, the health record. */
  readonly kv: KeyValue;
}

/** The holders and waiters of one name. */
export class Queue {
  readonly name: string;
  /** The common prefix of the queue's keys. */
  readonly prefix: ByteString;
  /** Whether the SDK uses it for jobs, queues, shards or transactions. */
  readonly isInternal: boolean;
  readonly pairs = new Map<ByteString, KeyValue>();
  #entries: readonly QueuedEntry[] | null = null;
  #searched: string | null = null;
  #isElection: boolean | null = null;

  constructor(name: string, prefix: ByteString) {
    this.name = name;
    this.prefix = prefix;
    this.isInternal = INTERNAL_PREFIX.test(prefix);
  }

  /** The holders and waiters, in request order. */
  get entries(): readonly QueuedEntry[] {
    this.#entries ??= queuedIn(this.name, [...this.pairs.values()]);
    return this.#entries;
  }

  /** The text that a search covers: the name and the values of the entries. */
  get searched(): string {
    this.#searched ??= [this.name, ...[...this.pairs.values()].map(({ text }) => text)]
      .join("\n")
      .toLowerCase();
    return this.#searched;
  }

  /** The SDK marks the keys of its candidates. Candidates of other clients have a value, whereas their locks are empty. */
  get isElection(): boolean {
    if (this.#isElection === null) {
      const [[key, pair] = ["", null]] = this.pairs;
      const place = key.slice(this.prefix.length);
      const isForeign = !place.includes("-", 1);
      this.#isElection = CANDIDATE.test(place) || (isForeign && (pair?.text ?? "") !== "");
    }
    return this.#isElection;
  }

  /** Call after each change of `pairs`. */
  changed(): void {
    this.#entries = null;
    this.#searched = null;
    this.#isElection = null;
  }
}

/**
 * All queues and registrations in this member's store, shared by all pages. When the first page opens, the leased keys are scanned in
 * slices while changes are observed. The feed never contacts the leader.
 */
export class QueueFeed {
  /** Keyed and ordered by prefix. */
  readonly queues = new OrderedMap<Queue>();
  /** The queues with more than one entry. */
  readonly shared = new Set<Queue>();
  /** Leased keys that are registrations or health records of service instances. */
  readonly #registrations = new Map<ByteString, KeyValue>();
  /** Those of them that are valid. Each is decoded when it arrives, and not all in one step. */
  readonly instances = new Map<ByteString, Registered>();
  isComplete = false;
  #changes = 0;
  #version = 0;
  #versionMs = Number.NEGATIVE_INFINITY;
  readonly #found = new Map<string, unknown>();
  #foundAt = 0;
  readonly #member: MemberView;
  readonly #tracked = new Set<ByteString>();
  #usedMs = 0;
  /** Null while the feed is closed. */
  #report: Report | null = null;
  /** When the feed may start again. Null unless it has failed. */
  #retryMs: number | null = null;

  constructor(member: MemberView) {
    this.#member = member;
  }

  /** Whether it is empty because of an exception. */
  get hasFailed(): boolean {
    return this.#retryMs !== null;
  }

  /** Whether the limit on tracked keys has been reached. */
  get isTruncated(): boolean {
    return this.#tracked.size >= TRACKED_MAX;
  }

  /** Caches the result of `find` until the version changes, so that pages that show parts of one list share it. */
  cached<Found>(name: string, find: () => Found): Found {
    const { version } = this;
    if (this.#foundAt !== version) this.#found.clear();
    this.#foundAt = version;
    return this.#found.getOrInsertComputed(name, find) as Found;
  }

  /** The queue entry with this key. */
  entryOf(key: ByteString): KeyValue | undefined {
    return this.queues.get(prefixOf(key))?.pairs.get(key);
  }

  /** Increases after a change, but at most every {@link VERSION_MS}, so that a burst of changes rebuilds the views once. */
  get version(): number {
    const nowMs = this.#member.nowMs();
    if (this.#changes !== this.#version && nowMs - this.#versionMs >= VERSION_MS) {
      this.#version = this.#changes;
      this.#versionMs = nowMs;
    }
    return this.#version;
  }

  /** Starts the feed, or keeps it from being closed as idle. Every reader must call it. */
  use(): void {
    this.#usedMs = this.#member.nowMs();
    if (this.#report !== null || this.#usedMs < (this.#retryMs ?? -Infinity)) return;
    this.#retryMs = null;
    const report = this.#member.beginReport("console", () => {
      this.#retryMs = this.#member.nowMs() + RETRY_MS;
      this.close();
    });
    this.#report = report;
    void report.run(() => this.#begin(report));
  }

  close(): void {
    this.#report?.end();
    this.#report = null;
    this.queues.clear();
    this.shared.clear();
    this.#found.clear();
    this.#registrations.clear();
    this.instances.clear();
    this.#tracked.clear();
    this.isComplete = false;
    this.#changes += 1;
  }

  #begin(report: Report): void {
    this.#member.observeKeys(report, {
      onChange: ({ key, pair, isLeased }) => {
        if (isLeased) this.#onPair(key, pair);
      },
      onReset: () => this.close(),
    });
    const keys = this.#keysOnLeases();
    const continueScan = (): void => {
      this.isComplete = this.#readSlice(keys);
      if (this.isComplete) {
        this.#changes += 1;
        this.#versionMs = Number.NEGATIVE_INFINITY; // A partial list must not be reported as complete.
      } else report.setTimer(1, () => this.#member.whenLoaded(report, continueScan));
    };
    this.#member.whenLoaded(report, continueScan);
    this.#closeWhenIdle(report);
  }

  #closeWhenIdle(report: Report): void {
    report.setTimer(IDLE_CHECK_MS, () => {
      if (report.nowMs() - this.#usedMs >= IDLE_MS) this.close();
      else this.#closeWhenIdle(report);
    });
  }

  *#keysOnLeases(): Generator<ByteString> {
    const { state } = this.#member;
    for (const id of state.leaseIds()) yield* state.keysOnLease(id);
  }

  /** @returns whether the scan is complete */
  #readSlice(keys: Generator<ByteString>): boolean {
    const untilMs = performance.now() + SLICE_MS;
    do {
      const { value: key, done } = keys.next();
      if (done) return true;
      this.#read(key);
    } while (performance.now() < untilMs);
    return false;
  }

  #read(key: ByteString): void {
    const stored = this.#member.pairOf(key);
    if (stored !== null) this.#onPair(key, stored);
  }

  /** A deleted key has no lease. */
  #onPair(key: ByteString, stored: Uint8Array): void {
    const pair = WireKeyValue.decode(stored);
    if (pair.lease === 0n) this.#delete(key);
    else this.#put(key, pair);
  }

  #put(key: ByteString, pair: WireKeyValue): void {
    const queue = this.#queueOf(key, pair);
    if (queue === null && !isRegistration(pair.value)) {
      this.#delete(key); // Its previous version may have been tracked.
      return;
    }
    const place = queue?.pairs ?? this.#registrations;
    const known = place.get(key);
    if (known === undefined && this.isTruncated) return;
    if (known !== undefined && known.modRevision > pair.modRevision) return;
    if (known === undefined) {
      this.#delete(key); // On another lease, it may have been tracked as the other kind.
      this.#tracked.add(key);
    }
    const isLarge = pair.value.length > VALUE_BYTES_MAX;
    const value = isLarge ? new Uint8Array(0) : Uint8Array.from(pair.value);
    const kv = new KeyValue(NO_NAMESPACE, { ...pair, key: bytesOf(key), value });
    place.set(key, kv);
    if (queue === null) this.#putInstance(key, kv);
    queue?.changed();
    if (queue !== null && queue.pairs.size > 1) this.shared.add(queue);
    if (queue !== null && this.queues.get(queue.prefix) === undefined) {
      this.queues.set(queue.prefix, queue);
    }
    this.#changes += 1;
  }

  #putInstance(key: ByteString, kv: KeyValue): void {
    const listing = listingOf(kv.keyText, kv.text);
    if (listing === null) this.instances.delete(key);
    else this.instances.set(key, { ...listing, service: serviceOf(listing.endpoint), kv });
  }

  #queueOf(key: ByteString, pair: WireKeyValue): Queue | null {
    const prefix = prefixOf(key);
    const mayBeEntry =
      key.startsWith(leaseText(pair.lease), prefix.length) ||
      timedEntryLease(key) !== null ||
      isSdkCandidate(key);
    if (!mayBeEntry || isParty(pair)) return null;
    const known = this.queues.get(prefix);
    if (known?.pairs.has(key)) return known;
    const name = queueOf(bytesOf(key).toString(), pair.lease);
    return name === null ? null : (known ?? new Queue(name, prefix));
  }

  #delete(key: ByteString): void {
    if (!this.#tracked.delete(key)) return;
    const queue = this.queues.get(prefixOf(key));
    if (queue?.pairs.delete(key)) {
      queue.changed();
      if (queue.pairs.size === 1) this.shared.delete(queue);
      if (queue.pairs.size === 0) this.queues.delete(queue.prefix);
    } else this.#registrations.delete(key);
    this.instances.delete(key);
    this.#changes += 1;
  }
}

/** How a registration or a health record begins, both in Go's `naming/endpoints` and in the SDK. */
const REGISTRATION = Buffer.from('{"Op":');

function isRegistration(value: Uint8Array): boolean {
  return REGISTRATION.equals(value.subarray(0, REGISTRATION.length));
}

const PARTY = Buffer.from('{"parties":');

/** The key of a barrier's party without a name has the form of a lock's. */
function isParty(pair: WireKeyValue): boolean {
  if (!PARTY.equals(pair.value.subarray(0, PARTY.length))) return false;
  return storedPartyOf(new KeyValue(NO_NAMESPACE, pair)) !== null;
}

/** A lease ID as it appears in keys. Negative IDs have two spellings, and are left to `queueOf`. */
function leaseText(lease: bigint): string {
  return lease < 0n ? "" : lease.toString(16);
}
