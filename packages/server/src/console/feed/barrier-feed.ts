import {
  type ByteString,
  bytesOf,
  keyAfter,
  NO_BYTES,
  type Timer,
  utf8ByteString,
} from "@conclave/base";
import {
  KeyValue,
  mayBeHold,
  Namespace,
  type StoredLatch,
  type StoredParty,
  storedLatchOf,
  storedPartyOf,
  ticketKey,
} from "@conclave/client/internal";
import { KeyValueView, OrderedMap } from "@conclave/state-machine";
import { KeyValue as WireKeyValue } from "@conclave/wire";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Report } from "../../reporting/report.ts";
import { NAMES_MAX, PAUSE_MS, SLICE_MS } from "./name-feed.ts";
import { type ReadRange, StoreReader } from "./store-reader.ts";

/** How the values of a latch, a party and a held barrier start. */
const VALUE_START = /^(\{"count":|\{"parties":|[0-9a-f]{16}$)/;
const START_BYTES = 17;
/** Prefixes of a name that are tried as its namespace. Count. */
const NAMESPACES_MAX = 16;

const NO_NAMESPACE = new Namespace("");

/** What is waited for under one name. It has a `state`, or at least one party. */
export interface Waited {
  readonly name: string;
  state: KeyState | null;
  /** By key. */
  readonly parties: Map<ByteString, StoredParty>;
}

/** The meaning of the key that equals the name. */
export type KeyState =
  | { readonly kind: "latch"; readonly latch: StoredLatch }
  | { readonly kind: "held" | "key"; readonly leaseId: bigint };

/** A namespace is not recorded. These are the prefixes of a name that end with a separator. */
export function possibleNamespacesOf(name: string): readonly string[] {
  const namespaces = [""];
  for (const { index } of name.matchAll(/[/:._|-]/g)) {
    if (namespaces.push(name.slice(0, index + 1)) === NAMESPACES_MAX) break;
  }
  return namespaces;
}

/** Only its ticket, while that is in the history, tells a held barrier from another `key`. */
export function keyStateOf(store: StoreReader, pair: KeyValue): KeyState | null {
  const { keyText: name, text, leaseId, modRevision } = pair;
  const latch = storedLatchOf(pair);
  if (latch !== null) return { kind: "latch", latch };
  if (!mayBeHold(text)) return null;
  const hadTicket = possibleNamespacesOf(name).some((namespace) => {
    const key = namespace + ticketKey(name.slice(namespace.length));
    return store.list({ key }, { revision: modRevision - 1, countOnly: true }).count > 0;
  });
  return { kind: hadTicket ? "held" : "key", leaseId };
}

/**
 * The held barriers, closed latches and parties whose keys start with a prefix. Only their values
 * identify them, so the initial scan reads every key, in slices. After that it follows the changes.
 */
export class BarrierFeed {
  /** All keys that start with the prefix. */
  readonly range: ReadRange;
  /** By the bytes of the name. */
  readonly names = new OrderedMap<Waited>();
  /** At most {@link NAMES_MAX}. Beyond it, the page reports that the list is incomplete. */
  readonly #tracked = new Map<ByteString, Waited>();
  /** The keys to read again. At most {@link NAMES_MAX}; beyond it, the feed is replaced. */
  readonly #changed = new Set<ByteString>();
  readonly #member: MemberView;
  readonly #report: Report;
  readonly #store: StoreReader;
  readonly #scans: Set<BarrierFeed>;
  readonly #view = new KeyValueView();
  /** Where the scan continues; null once it is complete. */
  #next: ByteString | null;
  #timer: Timer | null = null;
  /** Whether a key has been left out. */
  isTruncated = false;

  /**
   * It ends `report` if it must be replaced.
   * @param scans the member's feeds whose scan is in progress. They share the time of one scan,
   * because every prefix that a user types starts another.
   */
  constructor(member: MemberView, report: Report, prefix: string, scans: Set<BarrierFeed>) {
    this.#scans = scans.add(this);
    report.atEnd(() => scans.delete(this));
    this.#member = member;
    this.#report = report;
    this.#store = new StoreReader(member, "");
    this.range = this.#store.rangeOf({ prefix });
    const start = prefix === "" ? NO_BYTES : this.range.key;
    this.#next = start;
    member.observeKeys(report, {
      onChange: ({ key, pair }) => {
        if (!key.startsWith(start) || !(this.#tracked.has(key) || this.#mayMatter(pair))) return;
        if (this.#changed.add(key).size > NAMES_MAX) report.end();
        else if (this.#timer === null) this.#schedule();
      },
      onReset: () => report.end(),
    });
    this.#schedule();
  }

  get isComplete(): boolean {
    return this.#next === null;
  }

  #schedule(): void {
    const pauseMs = PAUSE_MS * (this.isComplete ? 1 : this.#scans.size);
    this.#timer = this.#report.setTimer(pauseMs, () =>
      this.#member.whenLoaded(this.#report, () => this.#readSlice()),
    );
  }

  #readSlice(): void {
    this.#timer = null;
    const untilMs = performance.now() + SLICE_MS;
    do {
      for (const key of this.#changed) {
        this.#changed.delete(key);
        this.#read(key);
        break;
      }
      if (this.#next !== null) this.#scanOne(this.#next);
      else if (this.#changed.size === 0) return;
    } while (performance.now() < untilMs);
    this.#schedule();
  }

  #scanOne(start: ByteString): void {
    const [found = null] = this.#member.indexedKeys(start, this.range.end, 1);
    this.#next = found === null ? null : keyAfter(found);
    if (found === null) this.#scans.delete(this);
    else this.#read(found);
  }

  #mayMatter(stored: Uint8Array): boolean {
    const { valueStart, valueEnd } = this.#view.read(stored);
    const start = stored.subarray(valueStart, Math.min(valueEnd, valueStart + START_BYTES));
    return VALUE_START.test(String.fromCharCode(...start));
  }

  #read(key: ByteString): void {
    this.#forget(key);
    const stored = this.#member.pairOf(key);
    if (stored === null || !this.#mayMatter(stored)) return;
    const pair = new KeyValue(NO_NAMESPACE, WireKeyValue.decode(stored));
    if (!Buffer.from(pair.keyText).equals(bytesOf(key))) return; // A name is text.
    const party = storedPartyOf(pair);
    const state = keyStateOf(this.#store, pair);
    const isClosed = state?.kind === "latch" ? state.latch.left > 0 : state?.kind === "held";
    if (party === null && !isClosed) return;
    if (this.#tracked.size >= NAMES_MAX) {
      this.isTruncated = true;
      return;
    }
    const name = party?.name ?? pair.keyText;
    const place = utf8ByteString(name);
    const waited: Waited = this.names.get(place) ?? { name, state: null, parties: new Map() };
    if (party === null) waited.state = state;
    else waited.parties.set(key, party);
    this.names.set(place, waited);
    this.#tracked.set(key, waited);
  }

  #forget(key: ByteString): void {
    const waited = this.#tracked.get(key);
    if (waited === undefined) return;
    this.#tracked.delete(key);
    if (!waited.parties.delete(key)) waited.state = null;
    if (waited.state === null && waited.parties.size === 0) {
      this.names.delete(utf8ByteString(waited.name));
    }
  }
}
