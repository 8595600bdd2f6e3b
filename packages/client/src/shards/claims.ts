import type { Timer } from "@conclave/base";
import { FilterType, type Event as WireEvent } from "@conclave/wire";
import { onAbort, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import type { Term } from "../elections/term.ts";
import { type ConclaveError, SessionLostError } from "../errors.ts";
import { compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { textOf } from "../kv/keys.ts";
import { op } from "../kv/op.ts";
import { FOREGROUND_DELAY, isKind, isUncertain } from "../retry.ts";
import type { Session } from "../session/session.ts";
import { type NextStep, type Supervision, supervise } from "../supervisor.ts";
import type { Subscription } from "../watch/subscription.ts";
import { ChangeFlag } from "./change-flag.ts";
import type { ShardKeys, WorkerRecord } from "./format.ts";
import type { ShardRunner } from "./runner.ts";
import { Shard } from "./shard.ts";

/** Shards in one transaction. A server accepts 128 operations, less those of a nested transaction. Count. */
const BATCH_MAX = 100;
/** The pause after a claim that was based on outdated keys, in which the watches can catch up. */
const STALE_DELAY_MS = 100;
/** The longest that a leaving worker keeps its bodies running while the planner finds new owners for them. */
const REASSIGN_WAIT_MS = 250;

/** A registered worker. */
export interface Membership {
  readonly keys: ShardKeys;
  readonly name: string;
  /** The registration. */
  readonly term: Term;
  /** The value with which the registration was created. */
  readonly record: WorkerRecord;
  /** The mod revision of the config key that `record.count` was read from. */
  readonly configRevision: number;
  readonly session: Session;
  readonly leaseId: bigint;
  readonly runner: ShardRunner;
  readonly reporter: Supervision["reporter"];
}

/**
 * Creates and deletes the owner keys of one registration, so that they follow its assignment. One loop sends all requests,
 * one at a time.
 *
 * A request without a response can arrive at any later time, and must be harmless then. A claim is conditional on the mod
 * revision of the registration, which is rewritten after such a request. A release applies only to keys that were created
 * before it was sent.
 */
export class Claims {
  readonly #context: ClientContext;
  readonly #member: Membership;
  readonly #changed = new ChangeFlag();
  #assigned: ReadonlySet<string> = new Set();
  readonly #owned = new Map<string, Shard>();
  /** One for each shard that is assigned or owned. It reports the deletion of the owner key. */
  readonly #watches = new Map<string, Subscription>();
  /** Shards whose owner key has to be claimed or, if they are owned, read. */
  readonly #toCheck = new Set<string>();
  readonly #toRelease = new Set<string>();
  /** Shards of a claim whose outcome is unknown. */
  readonly #inDoubt = new Set<string>();
  #isLeaving = false;
  #reassignWait: Timer | null = null;
  #mustPublish: boolean;
  #mustSweep = false;
  /** The mod revision of the registration. */
  #registeredAt: number;
  /** The revision of the last response. Every later claim has a higher one. */
  #revision: number;

  constructor(context: ClientContext, member: Membership) {
    this.#context = context;
    this.#member = member;
    this.#registeredAt = member.term.fence.revision;
    this.#revision = this.#registeredAt;
    this.#mustPublish = member.runner.failing.length > 0;
    member.runner.onReady = (id) => this.#check(id);
    member.runner.onFailingChanged = () => this.#publishSoon();
  }

  /** Follows a new assignment. Shards that stay are not interrupted. */
  assign(ids: readonly string[]): void {
    const isKept = (id: string) => this.#assigned.has(id) && this.#owned.has(id);
    this.#assigned = new Set(this.#isLeaving ? ids.filter(isKept) : ids);
    const why = this.#isLeaving
      ? "the worker is leaving"
      : "it is no longer assigned to this worker";
    for (const id of [...this.#watches.keys()]) {
      if (this.#assigned.has(id)) continue;
      this.#owned.get(id)?.stop(why);
      this.#unwatchIfIdle(id);
    }
    for (const id of this.#assigned) if (!this.#watches.has(id)) this.#watch(id);
  }

  /** The store may have been restored, with owner keys on our lease that were released after the backup. */
  onResync(): void {
    this.#mustSweep = true;
    this.#publishSoon();
  }

  /** Resolves when the term has ended and every shard is released, or the session is lost. Never rejects. */
  async run(): Promise<void> {
    const { term, session, reporter } = this.#member;
    const { signal } = session;
    const stops = [
      onAbort(signal, () => this.#leave()),
      onAbort(term.signal, () => this.#leave()),
      this.#context.lifecycle.enter(() => {}), // The shards outlast a registration that is deleted.
    ];
    const supervision = { signal, reporter, delay: FOREGROUND_DELAY };
    await supervise(this.#context, supervision, () => this.#step());
    this.#leave();
    this.#reassignWait?.cancel();
    for (const stop of stops) stop();
  }

  #leave(): void {
    const { closed, runtime } = this.#context;
    const { session, record } = this.#member;
    const isLost = session.signal.aborted || closed.aborted;
    this.#isLeaving = true;
    if (isLost) {
      const cause: unknown = session.signal.reason;
      const reason = cause instanceof SessionLostError ? cause.reason : "shutdown";
      for (const shard of [...this.#owned.values()]) shard.end(reason, cause);
    }
    // Reserved shards get no new owner. The others stop when theirs is already waiting, which shortens the gap.
    this.assign(isLost || record.rejoinDelayMs > 0 ? [] : [...this.#assigned]);
    this.#reassignWait ??= runtime.clock.setTimer(REASSIGN_WAIT_MS, () => this.assign([]));
    this.#publishSoon();
  }

  async #step(): Promise<NextStep> {
    const { term, session } = this.#member;
    if (this.#toRelease.size > 0) await this.#release();
    else if (this.#isLeaving && this.#owned.size === 0) {
      await term.resign();
      if (this.#inDoubt.size === 0) return "done";
      await this.#publish();
    } else if (this.#mustPublish) await this.#publish();
    else if (this.#mustSweep) await this.#sweep();
    else {
      const ids = this.#takeChecks();
      if (ids.length > 0) return await this.#claim(ids);
      await this.#changed.take(session.signal);
    }
    return 0;
  }

  /** The watch starts at the current revision, and the key is read afterwards: etcd serves older revisions up to 100 ms late. */
  #watch(id: string): void {
    const { hub, namespace } = this.#context;
    const range = namespace.rangeOf({ key: this.#member.keys.owner(id) });
    const watch = hub.open(
      { ...range, startRevision: null, filters: [FilterType.NOPUT] },
      {
        onCreated: () => this.#check(id),
        onEvents: (events) => this.#onDeleted(id, events.at(-1)!),
        onFailed: (error) => void this.#onWatchFailed(id, error),
      },
    );
    this.#watches.set(id, watch);
  }

  #unwatchIfIdle(id: string): void {
    if (this.#assigned.has(id) || this.#owned.has(id)) return;
    this.#watches.get(id)?.close();
    this.#watches.delete(id);
  }

  #onDeleted(id: string, { kv }: WireEvent): void {
    const shard = this.#owned.get(id);
    if (shard === undefined) this.#check(id);
    else if (kv!.modRevision > shard.fence.revision) shard.end("deleted");
  }

  async #onWatchFailed(id: string, error: ConclaveError): Promise<void> {
    const { session, reporter } = this.#member;
    const failed = this.#watches.get(id);
    if (isKind(error, "stopped")) return;
    // A store that went back in time may have given the shard to another worker.
    if (error.code === "REVISION_REGRESSED") this.#owned.get(id)?.end("deleted", error);
    if (!isKind(error, "lost")) {
      reporter.report(error);
      const { clock } = this.#context.runtime;
      await pause(clock, FOREGROUND_DELAY.maxMs, session.signal).catch(() => {});
    }
    if (failed !== undefined && this.#watches.get(id) === failed) this.#watch(id);
  }

  #check(id: string): void {
    this.#toCheck.add(id);
    this.#changed.raise();
  }

  #publishSoon(): void {
    this.#mustPublish = true;
    this.#changed.raise();
  }

  /** Shards that exceed the capacity stay queued until others have been released. */
  #takeChecks(): string[] {
    const { runner, record } = this.#member;
    let room = (record.capacity ?? Number.POSITIVE_INFINITY) - this.#owned.size;
    const ids: string[] = [];
    for (const id of this.#toCheck) {
      if (ids.length === BATCH_MAX) break;
      const isClaim = !this.#isLeaving && this.#assigned.has(id) && runner.isReady(id);
      if (isClaim && room <= 0) continue;
      if (isClaim) room -= 1;
      if (isClaim || this.#owned.has(id)) ids.push(id);
      this.#toCheck.delete(id);
    }
    return ids;
  }

  async #claim(ids: readonly string[]): Promise<NextStep> {
    const { keys, name, term, leaseId, session } = this.#member;
    const owned = ids.map((id) => this.#owned.get(id));
    const isCurrent = [
      compare({ key: term.key }).modRevision.eq(this.#registeredAt),
      compare({ key: keys.config }).modRevision.eq(this.#member.configRevision),
    ];
    const ops = ids.map((id, at) => {
      const key = keys.owner(id);
      const shard = owned[at];
      const txn = this.#context.txn().else(op.get(key));
      if (shard !== undefined) return txn.if(shard.guard).asOp();
      const claim = txn.if(compare({ key }).absent(), ...isCurrent);
      return claim.then(op.put(key, name, { leaseId })).asOp();
    });
    const sending = this.#context
      .txn()
      .then(...ops)
      .commit({ signal: session.signal });
    const { results, revision } = await sending.catch((error: unknown) => {
      for (const id of ids) this.#toCheck.add(id);
      if (!isUncertain(error)) throw error;
      for (const [at, id] of ids.entries()) if (owned[at] === undefined) this.#inDoubt.add(id);
      this.#mustPublish = true;
      throw error;
    });
    this.#revision = revision;
    let next: NextStep = 0;
    for (const [at, id] of ids.entries()) {
      const result = results[at]!;
      const pair = result.succeeded ? null : result.results[0];
      const shard = owned[at];
      if (shard !== undefined) {
        if (!result.succeeded) shard.end("deleted");
      } else if (result.succeeded) this.#start(id, revision);
      else if (pair === null) {
        // The registration or the count is not what this worker knows.
        this.#check(id);
        this.#mustPublish = true;
        next = STALE_DELAY_MS;
      } else if (this.#isOurs(pair)) this.#toRelease.add(id); // A new owner needs a new fence.
    }
    return next;
  }

  #isOurs({ leaseId, text }: KeyValue): boolean {
    return leaseId === this.#member.leaseId && text === this.#member.name;
  }

  #start(id: string, revision: number): void {
    const { keys, record, session, runner } = this.#member;
    const onOver = () => {
      this.#owned.delete(id);
      this.#toRelease.add(id);
      this.#unwatchIfIdle(id);
      this.#changed.raise();
    };
    if (session.signal.aborted || !this.#assigned.has(id)) {
      onOver();
      return;
    }
    const claim = { keys, id, count: record.count, session, revision, onOver };
    const shard = new Shard(this.#context, claim);
    this.#owned.set(id, shard);
    void runner.run(shard);
  }

  async #release(): Promise<void> {
    const { keys, name, leaseId, session } = this.#member;
    const ids: string[] = [];
    for (const id of this.#toRelease) if (ids.push(id) === BATCH_MAX) break;
    const ops = ids.map((id) => {
      const key = keys.owner(id);
      const { value, leaseId: lease, createRevision } = compare({ key });
      return this.#context
        .txn()
        .if(value.eq(name), lease.eq(leaseId), createRevision.lt(this.#revision + 1))
        .then(op.delete(key))
        .asOp();
    });
    await this.#context
      .txn()
      .then(...ops)
      .commit({ signal: session.signal });
    for (const id of ids) this.#toRelease.delete(id);
  }

  /** Rewrites the registration, or makes sure that it is gone. No earlier claim can take effect afterwards. */
  async #publish(): Promise<void> {
    const { term, record, runner, leaseId, session } = this.#member;
    const value = { ...record, isLeaving: this.#isLeaving, failing: runner.failing };
    const write = term.lost.aborted
      ? op.delete(term.key)
      : op.put(term.key, JSON.stringify(value), { leaseId });
    this.#mustPublish = false;
    try {
      const txn = this.#context.txn().if(compare({ key: term.key }).leaseId.eq(leaseId));
      const { succeeded, revision } = await txn.then(write).commit({ signal: session.signal });
      this.#registeredAt = revision;
      this.#revision = revision;
      if (!succeeded && !term.lost.aborted) await term.verify();
    } catch (error) {
      this.#mustPublish = true;
      throw error;
    }
    for (const id of this.#inDoubt) this.#toRelease.add(id);
    this.#inDoubt.clear();
  }

  /** Releases the owner keys on our lease that no body belongs to. */
  async #sweep(): Promise<void> {
    const { keys, leaseId, session } = this.#member;
    const options = { keys: true, signal: session.signal };
    const lease = await this.#context.leases.timeToLive(leaseId, options);
    this.#mustSweep = false;
    for (const key of (lease?.keys ?? []).map(textOf)) {
      if (!key.startsWith(keys.owners)) continue;
      const { subject: id } = keys.parse(key);
      if (!this.#owned.has(id)) this.#toRelease.add(id);
    }
  }
}
