import { assert, type Timer, verify } from "@conclave/base";
import { FilterType, type Event as WireEvent } from "@conclave/wire";
import type { ClientContext } from "../../../etcd/context.ts";
import { textOf } from "../../../etcd/kv/keys.ts";
import { untilEvent } from "../../../etcd/watch/until-event.ts";
import { type NextStep, supervise } from "../../../lifecycle/supervisor.ts";
import { isBehindDownloads, onReleaseFailed } from "../../../ownership/mutex/cleanup.ts";
import { JointSignal, onAbort } from "../../../support/async/abort.ts";
import { ChangeFlag } from "../../../support/async/change-flag.ts";
import { type LossReason, SessionLostError } from "../../../support/errors/errors.ts";
import { FOREGROUND_DELAY, isKind, isUncertain } from "../../../support/runtime/retry.ts";
import { ClaimTable } from "./claim-table.ts";
import { BATCH_MAX, type ClaimResult, OwnerKeys } from "./owner-keys.ts";
import type { RegisteredWorker } from "./registered-worker.ts";
import { RegistrationKey, type Status } from "./registration-key.ts";
import { startReservation } from "./reservation.ts";
import { Shard } from "./shard.ts";

/** The pause after a claim that was based on outdated keys, in which the watches can catch up. */
const STALE_DELAY_MS = 100;
/** The longest that a leaving worker keeps its bodies running while new owners are chosen. */
const REASSIGN_WAIT_MS = 250;
/** How long the keys of a lost session are being deleted. After that they expire with its lease. */
const DISCARD_MS = 60_000;
/** Shards that the warning about a slow shutdown names. Count. */
const DESCRIBED_MAX = 5;

/**
 * Creates and deletes the owner keys of one registration, so that they follow its assignment.
 * Events move shards through the states of a {@link ClaimTable}, and one loop sends the requests
 * that those states call for, one at a time.
 *
 * A request without a response can arrive at any later time, and must be harmless then. Claims are
 * conditional on the mod revision of the registration, which is rewritten after such a request. A
 * release applies only to keys that were created before it was sent.
 */
export class Claims {
  readonly #context: ClientContext;
  readonly #worker: RegisteredWorker;
  readonly #ownerKeys: OwnerKeys;
  readonly #registration: RegistrationKey;
  readonly #changed: ChangeFlag;
  readonly #table = new ClaimTable();
  /** Ends the requests. It outlasts the session, whose lease may still exist. */
  readonly #over = new AbortController();
  #assigned: ReadonlySet<string> = new Set();
  /** The shards in the state `owned`. */
  readonly #owned = new Map<string, Shard>();
  /** Shards in the state `releasing` whose guarded transactions are still waiting in a burst. */
  readonly #stillWriting = new Set<string>();
  /** Owned shards whose deletion the watch may have missed. */
  #toVerify: Shard[] = [];
  /** When each key of the claim in flight was last deleted. A revision, or Infinity if unknown. */
  readonly #deletedAt = new Map<string, number>();
  #phase: "working" | "leaving" | "lost" = "working";
  #isWatching = false;
  #mustSweep = false;
  /** The revision of the last response to a claim or a rewrite. Later claims have a higher one. */
  #revision: number;
  /** When releases began to fail; null if the last one succeeded. */
  #failingSinceMs: number | null = null;

  constructor(context: ClientContext, worker: RegisteredWorker) {
    this.#context = context;
    this.#worker = worker;
    this.#ownerKeys = new OwnerKeys(context, worker, this.#over.signal);
    this.#registration = new RegistrationKey(context, worker, () => this.#status);
    this.#changed = new ChangeFlag(context.runtime.clock);
    this.#revision = this.#registration.modRevision;
    worker.runner.onReady = (id) => this.#unblock(id);
    worker.readiness.onChanged = () => {
      if (this.#registration.isOutdated) this.#changed.raise();
    };
  }

  /** Follows a new assignment. Shards that stay are not interrupted. */
  assign(ids: readonly string[]): void {
    const previous = this.#assigned;
    // A worker that is leaving takes no further shards.
    const isKept = (id: string) => previous.has(id) && this.#owned.has(id);
    this.#assigned = new Set(this.#phase === "working" ? ids : ids.filter(isKept));
    for (const id of previous) if (!this.#assigned.has(id)) this.#onUnassigned(id);
    for (const id of this.#assigned) if (this.#table.stateOf(id) === "none") this.#reset(id);
    this.#changed.raise();
  }

  /** Shows the planner that this worker is alive, unless it has since that revision. */
  onPing(revision: number): void {
    if (this.#registration.modRevision <= revision) this.#rewriteSoon();
  }

  /** A restored store may have owner keys on our lease that were released after the backup. */
  onResync(): void {
    this.#mustSweep = true;
    this.#rewriteSoon();
  }

  /**
   * Resolves when the term has ended and every shard is released, or the session is lost. Never
   * rejects.
   */
  async run(): Promise<void> {
    const context = this.#context;
    const { upkeep } = context;
    const { clock } = upkeep.runtime;
    const { term, record, session, reporter } = this.#worker;
    const lost = Promise.withResolvers<void>();
    const timers: Timer[] = [];
    // A shutdown waits for the shards, which outlast a registration that is deleted.
    const section = context.lifecycle.openHolder({
      isEndless: true,
      describe: () => this.#describeOwned(),
      callbacks: () => [...this.#owned.values()],
    });
    const onLost = () => {
      session.reportLost(this.#describeOwned());
      this.#onSessionLost();
      timers.push(clock.setTimer(DISCARD_MS, () => this.#over.abort()));
      lost.resolve();
    };
    const onEnding = () => {
      if (session.internalSignal.aborted) return;
      this.#phase = "leaving";
      // Reserved shards get no new owner. The others stop when their next owner is already
      // waiting, which shortens the gap.
      this.assign(record.rejoinDelayMs > 0 ? [] : [...this.#assigned]);
      timers.push(clock.setTimer(REASSIGN_WAIT_MS, () => this.assign([]), true));
    };
    const stopAll = () => {
      if (this.#phase === "working") onEnding();
      this.assign([]);
    };
    const stops = [
      onAbort(session.internalSignal, onLost),
      onAbort(term.signal, onEnding),
      onAbort(context.lifecycle.stages.signalOf("stopping"), stopAll),
    ];
    using active = new JointSignal(session.internalSignal, this.#over.signal);
    const supervision = { signal: active.signal, reporter, delay: FOREGROUND_DELAY };
    // A body that outlasts the client keeps its shard for as long as the session lasts.
    void supervise(upkeep, supervision, () => this.#watch(active.signal));
    const stopClosing = onAbort(upkeep.closed, () => this.#over.abort());
    const steps = { ...supervision, signal: this.#over.signal };
    const working = supervise(upkeep, steps, () => this.#step()).then(() => {
      if (upkeep.closed.aborted) this.#onSessionLost();
      this.#over.abort();
      for (const stop of [...stops, stopClosing]) stop();
      for (const timer of timers) timer.cancel();
    });
    await Promise.race([working, lost.promise]);
    section.end();
  }

  /** Names the first few shards that are still running. */
  #describeOwned(): string {
    const ids = this.#table.list("owned", DESCRIBED_MAX).map((id) => JSON.stringify(id));
    const others = this.#owned.size - ids.length;
    const list = ids.join(", ") + (others > 0 ? ` and ${others} more` : "");
    const group = JSON.stringify(this.#worker.keys.name);
    return ids.length === 0 ? `a worker of the shards ${group}` : `the shards ${list} of ${group}`;
  }

  #onSessionLost(): void {
    const cause: unknown = this.#worker.session.internalSignal.reason;
    const reason = cause instanceof SessionLostError ? cause.reason : "shutdown";
    this.#phase = "lost";
    this.#endAll(reason, cause);
    this.assign([]);
  }

  #endAll(reason: LossReason, cause: unknown): void {
    for (const shard of [...this.#owned.values()]) shard.end(reason, cause);
  }

  #onUnassigned(id: string): void {
    if (this.#phase === "working") {
      this.#owned.get(id)?.stop("it is no longer assigned to this worker");
      this.#worker.runner.cancelRestart(id);
    } else this.#owned.get(id)?.stop("the worker is leaving");
    if (this.#isUnclaimed(id)) this.#table.move(id, "none");
  }

  #step(): Promise<NextStep> {
    verify(() => this.#checkInvariants());
    // No rewrite can confirm the outcome of these claims any more, so their keys are deleted.
    if (this.#phase === "lost") this.#releaseInDoubt();
    // Releases come first, because other workers are waiting for those shards.
    if (this.#table.count("releasing") > 0) return this.#release();
    if (this.#phase === "lost") return this.#stepAfterLoss();
    if (this.#phase === "leaving" && this.#owned.size === 0) return this.#resign();
    // The rewrite precedes further claims, because it cancels those that had no response.
    if (this.#registration.isOutdated) return this.#publish();
    if (this.#mustSweep) return this.#sweep();
    if (this.#toVerify.length > 0) return this.#verifyOwned();
    if (this.#table.count("wanted") > 0 && this.#room() > 0) return this.#claim();
    return this.#waitForChange();
  }

  /** The lease may outlive the session, so each key is deleted when its body has ended. */
  async #stepAfterLoss(): Promise<NextStep> {
    if (this.#table.count("lost") === 0) return "done";
    return await (this.#toVerify.length > 0 ? this.#verifyOwned() : this.#waitForChange());
  }

  async #waitForChange(): Promise<NextStep> {
    await this.#changed.take(this.#over.signal);
    return 0;
  }

  /** What holds between any two steps. */
  #checkInvariants(): void {
    const table = this.#table;
    const { capacity } = this.#worker.record;
    assert(table.count("claiming") === 0, "a claim is in flight between two steps");
    assert(table.count("owned") === this.#owned.size, "an owner key and its shard disagree");
    assert(capacity === null || this.#owned.size <= capacity, "a worker exceeds its capacity");
    assert(this.#phase !== "lost" || this.#owned.size === 0, "a lost session owns a shard");
    for (const id of this.#owned.keys()) {
      assert(table.stateOf(id) === "owned", `shard ${id} runs without its owner key`);
    }
    for (const id of [...table.list("wanted"), ...table.list("blocked")]) {
      assert(this.#isToRun(id), `shard ${id} is to be claimed, but is not assigned`);
    }
  }

  /**
   * One watch reports the deletions of all owner keys and registrations. It starts at the current
   * revision, because etcd serves older ones up to 100 ms late.
   */
  async #watch(signal: AbortSignal): Promise<NextStep> {
    const { hub, namespace } = this.#context;
    const range = namespace.rangeOf(this.#worker.keys.leased);
    const spec = { ...range, startRevision: null, filters: [FilterType.NOPUT], guardsHold: true };
    const onCreated = () => this.#onWatchCreated();
    const onEvents = (events: readonly WireEvent[]) => {
      for (const { kv } of events) this.#onDeleted(namespace.strip(kv!.key), kv!.modRevision);
    };
    try {
      await untilEvent(signal, (_, onFailed) => [
        hub.open(spec, { onCreated, onEvents, onFailed }),
      ]);
    } catch (error) {
      if (isKind(error, "stopped")) return "done";
      // A store that went back in time may have given the shards to other workers.
      if (isKind(error, "lost")) this.#endAll("deleted", error);
      throw error;
    } finally {
      this.#isWatching = false;
    }
    return "again";
  }

  /** Any key may have been deleted while there was no watch. */
  #onWatchCreated(): void {
    this.#isWatching = true;
    this.#toVerify = [...this.#owned.values()];
    for (const id of this.#table.list("claiming")) this.#deletedAt.set(id, Infinity);
    for (const id of this.#table.list("blocked")) this.#unblock(id);
    this.#changed.raise();
  }

  #onDeleted(key: Uint8Array, revision: number): void {
    const { kind, subject: id } = this.#worker.keys.parse(textOf(key));
    const shard = this.#owned.get(id);
    if (kind === "worker") this.#worker.watchdog.expect(revision);
    if (kind !== "owner") return;
    if (shard !== undefined && revision > shard.fence.revision) shard.end("deleted");
    else if (this.#table.stateOf(id) === "claiming") this.#deletedAt.set(id, revision);
    else this.#unblock(id);
  }

  #isUnclaimed(id: string): boolean {
    const state = this.#table.stateOf(id);
    return state === "wanted" || state === "blocked";
  }

  #unblock(id: string): void {
    if (this.#table.stateOf(id) === "blocked") this.#reset(id);
  }

  /** Requires: the shard has no key of ours. */
  #reset(id: string): void {
    this.#table.move(id, this.#isToRun(id) ? "wanted" : "none");
    this.#changed.raise();
  }

  #isToRun(id: string): boolean {
    return this.#phase === "working" && this.#assigned.has(id);
  }

  /**
   * The number of shards that may be claimed now. Without the watch, the worker would not notice
   * that it has lost one. Those that exceed the capacity wait until others have been released.
   */
  #room(): number {
    const { record } = this.#worker;
    if (!this.#isWatching || this.#worker.conditions() === null) return 0;
    return Math.min(BATCH_MAX, (record.capacity ?? Number.POSITIVE_INFINITY) - this.#owned.size);
  }

  get #status(): Status {
    const { readiness, runner } = this.#worker;
    return { isLeaving: this.#phase !== "working", failing: runner.failing, ...readiness.report };
  }

  #rewriteSoon(): void {
    this.#registration.markOutdated();
    this.#changed.raise();
  }

  async #claim(): Promise<NextStep> {
    const table = this.#table;
    for (const id of table.list("wanted", this.#room())) {
      table.move(id, this.#worker.runner.isReady(id) ? "claiming" : "blocked");
    }
    const ids = table.list("claiming");
    if (ids.length === 0) return 0;
    this.#deletedAt.clear();
    const conditions = [this.#registration.isUnchanged, ...this.#worker.conditions()!];
    const { revision, results } = await this.#ownerKeys.claim(ids, conditions).catch((error) => {
      this.#onClaimFailed(ids, error);
      throw error;
    });
    this.#revision = revision;
    if (results === null) {
      // The registration or the definition of the group is not what this worker knows.
      for (const id of ids) this.#reset(id);
      this.#rewriteSoon();
      return STALE_DELAY_MS;
    }
    for (const [at, id] of ids.entries()) this.#onClaimResult(id, results[at]!, revision);
    return 0;
  }

  #onClaimFailed(ids: readonly string[], error: unknown): void {
    if (isUncertain(error)) {
      for (const id of ids) this.#table.move(id, "in-doubt");
      this.#rewriteSoon();
    } else for (const id of ids) this.#reset(id);
  }

  #onClaimResult(id: string, result: ClaimResult, revision: number): void {
    // This notices a session that expired during a pause, or while the previous body was computing.
    this.#worker.session.remaining();
    const mayBeDeleted = (this.#deletedAt.get(id) ?? 0) > revision;
    const isCurrent = this.#isToRun(id) && !mayBeDeleted;
    if (result === "created" && isCurrent) this.#start(id, revision);
    // A key of ours that has no body is released first, because a new owner needs a new fence.
    else if (result !== "taken") this.#table.move(id, "releasing");
    else if (isCurrent) this.#table.move(id, "blocked");
    else this.#reset(id);
  }

  #start(id: string, revision: number): void {
    const { keys, record, session, runner } = this.#worker;
    const table = this.#table;
    const onOver = () => {
      this.#owned.delete(id);
      runner.onOver(id);
      table.move(id, session.internalSignal.aborted ? "lost" : "releasing");
      if (!session.internalSignal.aborted) this.#deferReleaseIfWriting(id);
      this.#changed.raise();
    };
    const parts = { keys, id, count: record.count, session, revision, onOver };
    const shard = new Shard(this.#context, parts);
    table.move(id, "owned");
    this.#owned.set(id, shard);
    void runner.run(shard).then(() => {
      if (table.stateOf(id) === "lost") table.move(id, "releasing");
      this.#changed.raise();
    });
  }

  /** A release waits for the shard's guarded transactions, and must not delay those of others. */
  #deferReleaseIfWriting(id: string): void {
    const { namespace, transport } = this.#context;
    const key = namespace.keyOf(this.#worker.keys.owner(id));
    const ended = transport.admission.guardedTxns.untilEnded(key);
    if (ended === null) return;
    this.#stillWriting.add(id);
    void ended.then(() => {
      this.#stillWriting.delete(id);
      this.#changed.raise();
    });
  }

  async #verifyOwned(): Promise<NextStep> {
    const queue = this.#toVerify;
    const shards = queue.slice(-BATCH_MAX);
    const deleted = await this.#ownerKeys.findDeleted(shards);
    queue.length -= shards.length;
    for (const shard of deleted) shard.end("deleted");
    return 0;
  }

  async #release(): Promise<NextStep> {
    const ids = this.#table
      .list("releasing", BATCH_MAX + this.#stillWriting.size)
      .filter((id) => !this.#stillWriting.has(id))
      .slice(0, BATCH_MAX);
    if (ids.length === 0) return await this.#waitForChange();
    // A lost lease gets no further keys, but may have one from a claim without a response.
    const before = this.#phase === "lost" ? Number.MAX_SAFE_INTEGER : this.#revision + 1;
    try {
      await this.#ownerKeys.release(ids, before);
    } catch (error) {
      const nowMs = this.#context.runtime.clock.nowMs();
      if (isBehindDownloads(this.#context, error)) this.#failingSinceMs = null;
      this.#failingSinceMs ??= nowMs;
      onReleaseFailed(this.#worker.session, error, nowMs - this.#failingSinceMs);
      throw error;
    }
    this.#failingSinceMs = null;
    for (const id of ids) this.#reset(id);
    return 0;
  }

  async #resign(): Promise<NextStep> {
    await this.#announceStop();
    await this.#worker.term.resign();
    if (this.#table.count("in-doubt") > 0) await this.#publish();
    return this.#table.count("releasing") > 0 ? 0 : "done";
  }

  async #announceStop(): Promise<void> {
    const { keys, name, record } = this.#worker;
    try {
      if (this.#registration.isOutdated) await this.#publish();
      if (record.rejoinDelayMs === 0) return;
      const key = keys.assignment(name);
      await startReservation(this.#context, key, record.rejoinDelayMs, this.#over.signal);
    } catch {
      // The planner may take the departure for a crash. It starts the reservation.
    }
  }

  /** No earlier claim can take effect afterwards, so the keys that one has created can go. */
  async #publish(): Promise<NextStep> {
    await this.#registration.publish(this.#over.signal);
    this.#revision = this.#registration.modRevision;
    this.#releaseInDoubt();
    return 0;
  }

  #releaseInDoubt(): void {
    for (const id of this.#table.list("in-doubt")) this.#table.move(id, "releasing");
  }

  /** Releases the owner keys on our lease that no body belongs to. */
  async #sweep(): Promise<NextStep> {
    const ids = await this.#ownerKeys.listOnLease();
    this.#mustSweep = false;
    for (const id of ids) {
      const isUnexpected = this.#table.stateOf(id) === "none" || this.#isUnclaimed(id);
      if (isUnexpected) this.#table.move(id, "releasing");
    }
    return 0;
  }
}
