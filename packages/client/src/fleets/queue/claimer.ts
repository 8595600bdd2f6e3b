import type { ClientContext } from "../../etcd/context.ts";
import { compare, withPurpose } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { type Op, op, type RangeResult } from "../../etcd/kv/op.ts";
import { Patience } from "../../etcd/transport/patience.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import {
  decodeHead,
  decodeJob,
  encodeHead,
  type Head,
  ISOLATED_LANE,
  isUnclaimed,
  NO_HEAD,
  type PageEntry,
  type QueueKeys,
  type StoredJob,
  uidOf,
  unclaimedIn,
} from "./format.ts";
import { IsolationGate } from "./isolation-gate.ts";
import type { WorkerRegistration } from "./registration.ts";

/** Jobs that one transaction claims. Count. */
const CLAIMED_MAX = 110;
/** How long a worker relies on its last read of the lanes, before it checks for more urgent jobs. */
const LANES_FRESH_MS = 50;

/** The record of the jobs that a worker claimed in one transaction. */
export interface Claim {
  readonly key: string;
  /** The value of that key. */
  readonly text: string;
  /** Jobs whose attempt has not ended. */
  left: number;
}

/**
 * Writes a claim again without a change, because its worker is shutting down. If the process then
 * exits during a job, the sweeper does not take that for a crash. Never rejects.
 */
export async function rewriteClaim(context: ClientContext, { key, text }: Claim): Promise<void> {
  const txn = context
    .txn()
    .if(compare({ key }).exists(), withPurpose(key, "finishing"))
    .then(op.put(key, text));
  await txn.commitAs("idempotent", {}).catch(() => {});
}

/** Whether {@link rewriteClaim} has written this claim. */
export const wasRewritten = (claim: KeyValue): boolean => claim.version > 1;

export interface ClaimedJob {
  readonly job: StoredJob;
  readonly key: string;
  /** The create revision of that key. A retry of the job may be stored at the same key later. */
  readonly createRevision: number;
  /** The revision of the claim. */
  readonly fence: number;
  readonly claim: Claim;
  /** The isolation gate was closed for this job. The worker must open it again. */
  readonly isIsolated: boolean;
}

export type ClaimResult =
  /** Empty if the isolation gate is closed or the registration is lost. */
  | { readonly kind: "claimed"; readonly jobs: readonly ClaimedJob[] }
  /** No job was available at `revision`. */
  | { readonly kind: "empty" | "paused"; readonly revision: number }
  /** Another worker was faster. */
  | { readonly kind: "conflict" };

/** A lane as it was last read. */
interface Lane {
  readonly lane: number;
  readonly head: Head;
  /** The modRevision of the head's key; 0 if it does not exist. */
  readonly headRevision: number;
  readonly tailPage: number;
  /** The unclaimed jobs of the head's page, in order. */
  readonly waiting: readonly PageEntry[];
}

const NOTHING_CLAIMED: ClaimResult = { kind: "claimed", jobs: [] };

const hasJobs = ({ waiting }: Lane): boolean => waiting.length > 0;

/** Claims jobs from the heads of the lanes for one registration. */
export class JobClaimer {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #registration: WorkerRegistration;
  readonly #gate: IsolationGate;
  readonly #laneReads: Patience;
  readonly #pageReads: Patience;
  #lanes: readonly Lane[] = [];
  #readAtMs = Number.NEGATIVE_INFINITY;
  #claims = 0;

  constructor(context: ClientContext, keys: QueueKeys, registration: WorkerRegistration) {
    this.#context = context;
    this.#keys = keys;
    this.#registration = registration;
    this.#gate = context.singleton(IsolationGate);
    this.#laneReads = new Patience(context.transport);
    this.#pageReads = new Patience(context.transport);
  }

  /** Claims up to `count` jobs. `signal` does not cancel a claim that was sent, because its jobs must then run. @throws ConclaveError */
  async claim(count: number, signal: AbortSignal): Promise<ClaimResult> {
    const isFresh = this.#context.runtime.clock.nowMs() - this.#readAtMs < LANES_FRESH_MS;
    // A lane whose page is used up may continue on its next page, which goes before less urgent lanes.
    const next = this.#lanes.find((lane) => hasJobs(lane) || lane.head.page < lane.tailPage);
    if (!isFresh || next === undefined || !hasJobs(next)) {
      const unavailable = await this.#readLanes(signal);
      if (unavailable !== null) return unavailable;
    }
    const lane = this.#lanes.find(hasJobs)!;
    if (!this.#gate.isOpen) return NOTHING_CLAIMED;
    if (lane.lane !== ISOLATED_LANE) return this.#claimFrom(lane, count);
    this.#gate.close();
    let result = NOTHING_CLAIMED;
    try {
      result = await this.#claimFrom(lane, 1);
      return result;
    } finally {
      if (result.kind !== "claimed" || result.jobs.length === 0) this.#gate.open();
    }
  }

  /** Returns null if a lane has jobs to claim. */
  async #readLanes(signal: AbortSignal): Promise<ClaimResult | null> {
    const exhausted = this.#lanes.filter((lane) => !hasJobs(lane));
    const { revision, results } = await this.#laneReads.run(signal, (limits) =>
      this.#context.readAll(
        limits,
        op.getAll(this.#keys.of("tail/")),
        op.getAll(this.#keys.of("head/")),
        op.get(this.#keys.of("paused")),
        ...exhausted.map(({ lane, head }) => this.#getPage(lane, head)),
      ),
    );
    const [tails, heads, paused, ...pages] = results;
    if (paused !== null) return { kind: "paused", revision };
    const lanes: Lane[] = [];
    for (const tail of tails.items) {
      const lane = Number(uidOf(tail.keyText));
      const pair = heads.items.find(({ keyText }) => uidOf(keyText) === String(lane));
      const head = decodeHead(pair);
      const now = { lane, head, headRevision: pair?.modRevision ?? 0, tailPage: Number(tail.text) };
      // New jobs go to the end of a page, so an earlier read of it is still valid, except for jobs claimed since.
      const known = this.#lanes.find((each) => each.lane === lane && each.head.page === head.page);
      const waiting = known?.waiting.filter((entry) => isUnclaimed(entry, head)) ?? [];
      const page = known && pages[exhausted.indexOf(known)];
      lanes.push(waiting.length > 0 ? { ...now, waiting } : await this.#seek(now, page, signal));
    }
    this.#lanes = lanes.sort((a, b) => a.lane - b.lane);
    this.#readAtMs = this.#context.runtime.clock.nowMs();
    return lanes.some(hasJobs) ? null : { kind: "empty", revision };
  }

  /** Advances to the first page with unclaimed jobs, or to the tail. */
  async #seek(
    lane: Omit<Lane, "waiting">,
    headPage: RangeResult | undefined,
    signal: AbortSignal,
  ): Promise<Lane> {
    let { head } = lane;
    for (let page = headPage; ; page = undefined) {
      const read = (limits: CallLimits) =>
        this.#context.readAll(limits, this.#getPage(lane.lane, head));
      page ??= (await this.#pageReads.run(signal, read)).results[0];
      const waiting = unclaimedIn(page.items, head);
      if (waiting.length > 0 || head.page >= lane.tailPage) return { ...lane, head, waiting };
      head = { ...NO_HEAD, page: head.page + 1 };
    }
  }

  #getPage(lane: number, { page, revision }: Head): Op<RangeResult> {
    const unclaimed = revision > 0 && { minCreateRevision: revision };
    return op.getAll(this.#keys.page(lane, page), { keysOnly: true, ...unclaimed });
  }

  async #claimFrom(lane: Lane, count: number): Promise<ClaimResult> {
    const registration = this.#registration;
    const signal = registration.lost;
    const entries = lane.waiting.slice(0, Math.min(count, CLAIMED_MAX));
    const last = entries.at(-1)!;
    const head: Head = { page: lane.head.page, revision: last.createRevision, uid: last.uid };
    const headKey = this.#keys.of(`head/${lane.lane}`);
    this.#claims += 1;
    const key = this.#keys.of(`run/${registration.name}/${this.#claims}`);
    const paths = entries.map((entry) => this.#keys.pathOf(entry.key).slice("job/".length));
    const text = JSON.stringify(paths);
    const reads = entries.map((entry) => op.get(entry.key));
    const txn = {
      conditions: [
        compare({ key: headKey }).modRevision.eq(lane.headRevision),
        compare({ key: this.#keys.of("paused") }).absent(),
        registration.guard,
      ],
      writes: [op.put(headKey, encodeHead(head)), op.put(key, text), ...reads],
      otherwise: [op.get(registration.key)],
      change: { waiting: -entries.length, running: entries.length },
    };
    const { succeeded, revision, results } = await registration.ledger.commit(txn, signal);
    if (!succeeded) {
      this.#readAtMs = Number.NEGATIVE_INFINITY;
      if (results[0] !== null) return { kind: "conflict" };
      registration.abandon();
      return NOTHING_CLAIMED;
    }
    const waiting = lane.waiting.slice(entries.length);
    const advanced: Lane = { ...lane, head, headRevision: revision, waiting };
    this.#lanes = this.#lanes.map((each) => (each === lane ? advanced : each));
    const patience = new Patience(this.#context.transport);
    const reread = () => patience.run(signal, (limits) => this.#context.readAll(limits, ...reads));
    const read = results?.slice(2) ?? (await registration.persist(reread)).results;
    const pairs = read.filter((pair): pair is KeyValue => pair !== null);
    const claim: Claim = { key, text, left: pairs.length };
    const isIsolated = lane.lane === ISOLATED_LANE;
    const jobs = pairs.map((pair): ClaimedJob => {
      const { keyText: key, createRevision } = pair;
      return { job: decodeJob(pair), key, createRevision, fence: revision, claim, isIsolated };
    });
    return { kind: "claimed", jobs };
  }
}
