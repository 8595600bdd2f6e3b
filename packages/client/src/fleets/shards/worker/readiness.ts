import { assert, type Timer } from "@conclave/base";
import type { ClientContext } from "../../../etcd/context.ts";
import { SessionLostError } from "../../../support/errors/errors.ts";
import { wallNowMs } from "../../../support/runtime/runtime.ts";
import { AGE, type Report } from "../group/format.ts";
import type { ShardRunner } from "./runner.ts";

const TICK_MS = 250;
/**
 * The longest trial of a worker whose bodies fail slowly. With {@link RETRIAL_AFTER_MS}, it leaves
 * time to recover within a minute.
 */
const TRIAL_MAX_MS = 25_000;
/** How long a failing worker waits before it asks for a shard again. */
const RETRIAL_AFTER_MS = 20_000;
assert(TRIAL_MAX_MS + RETRIAL_AFTER_MS < 60_000, "a worker must recover within a minute");
/** A lost session is forgiven unless there was another within this time. */
const LOSS_MEMORY_MS = 120_000;
/**
 * How long a worker reports an outage after it has returned, in TTLs. The sessions of the workers
 * that stopped during the outage expire one TTL after the cluster has recovered.
 */
const OUTAGE_REPORT_TTLS = 2;

/** The event from which the age of the worker counts. */
interface Origin {
  /**
   * - `new`: its registration
   * - `forgiven`: the loss of a session that does not reduce its age
   * - `stalled`: a stall
   */
  readonly kind: "new" | "forgiven" | "stalled";
  readonly atMs: number;
  /** The same time by the wall clock. */
  readonly since: string;
}

/** The last time that a session ended because the cluster was unreachable. */
interface Outage {
  /** When it began, by the wall clock. */
  readonly since: string;
  /** Until when the worker reports it. Infinity until it registers again. */
  reportEndMs: number;
}

/** A worker passes when a body that started at `sinceMs` or later has run for `durationMs`. */
interface Trial {
  readonly sinceMs: number;
  readonly durationMs: number;
}

/** What is known about the bodies of the worker. */
type Health =
  /** None has run for long enough yet. */
  | { readonly kind: "untried"; readonly trial: Trial }
  | { readonly kind: "working" }
  /** Most of them fail. It asks for no shard until `retrialMs`. */
  | { readonly kind: "failing"; readonly trial: Trial; readonly retrialMs: number }
  /** They were failing, and it asks for `size` shards in all to try again. */
  | { readonly kind: "retrying"; readonly trial: Trial; readonly size: number };

const WORKING: Health = { kind: "working" };

/**
 * Measures the age and the health of one worker, across its sessions. What they entitle it to is
 * the planner's decision: see placement/trust.ts.
 */
export class Readiness implements Disposable {
  /** Called on every tick, and whenever a shard has used up its retries. */
  onChanged: () => void = () => {};
  readonly #context: ClientContext;
  readonly #runner: ShardRunner;
  readonly #settleMs: number;
  readonly #startMs: number;
  #origin: Origin;
  #health: Health;
  #lastLossMs = Number.NEGATIVE_INFINITY;
  #outage: Outage | null = null;
  #timer: Timer;

  constructor(context: ClientContext, runner: ShardRunner, settleMs: number) {
    this.#context = context;
    this.#runner = runner;
    this.#settleMs = settleMs;
    this.#startMs = this.#nowMs;
    this.#origin = this.#originNow("new");
    const trial = { sinceMs: this.#nowMs, durationMs: settleMs * AGE.started };
    this.#health = settleMs > 0 ? { kind: "untried", trial } : WORKING;
    runner.onExhausted = (ranMs) => this.#onExhausted(ranMs);
    this.#timer = this.#nextTick();
  }

  get report(): Report {
    // A worker that cannot start some shards counts as new, so that it is given no running ones.
    const age = this.#runner.isOccupied ? 0 : this.#age;
    const stage = this.#stageAt(age);
    const trialSize = age < AGE.settled || stage === "stalled" ? 0 : trialSizeOf(this.#health);
    const report = { age, since: this.#origin.since, settleMs: this.#settleMs, trialSize, stage };
    if (this.#outage === null || this.#nowMs >= this.#outage.reportEndMs) return report;
    return { ...report, outageSince: this.#outage.since };
  }

  /**
   * The age counts from the registration, so that the crash of a predecessor is known before this
   * worker has settled.
   */
  onRegistering(): void {
    if (this.#age < AGE.settled) this.#origin = this.#originNow(this.#origin.kind);
    if (this.#outage === null) return;
    const reportMs = OUTAGE_REPORT_TTLS * this.#context.sessions.shared.ttlMs;
    this.#outage.reportEndMs = Math.min(this.#outage.reportEndMs, this.#nowMs + reportMs);
  }

  /**
   * A worker that has run shards keeps its trust through one loss, so that a fleet is balanced
   * soon after an outage. After a second loss it starts over, because it may be the cause.
   */
  onSessionLost(reason: unknown): void {
    if (reason instanceof SessionLostError && reason.reason === "expired") {
      // The process was running, and yet no renewal was acknowledged for about a TTL.
      const sinceMs = wallNowMs(this.#context.runtime) - this.#context.sessions.shared.ttlMs;
      const since = new Date(sinceMs).toISOString();
      this.#outage = { since, reportEndMs: Number.POSITIVE_INFINITY };
    }
    const isForgiven = this.#runner.hasRun && this.#nowMs - this.#lastLossMs >= LOSS_MEMORY_MS;
    this.#lastLossMs = this.#nowMs;
    if (this.report.stage === "stalled") return;
    this.#origin = this.#originNow(isForgiven ? "forgiven" : "new");
  }

  [Symbol.dispose](): void {
    this.#timer.cancel();
  }

  get #nowMs(): number {
    return this.#context.runtime.clock.nowMs();
  }

  get #age(): number {
    const { kind, atMs } = this.#origin;
    const isReached = (age: number) => this.#nowMs - atMs >= age * this.#settleMs;
    if (kind === "forgiven") return AGE.steady;
    return Object.values(AGE).findLast(isReached) ?? 0;
  }

  #stageAt(age: number): Report["stage"] {
    const { kind } = this.#health;
    if (kind === "failing" || kind === "retrying") return "failing";
    if (this.#origin.kind === "stalled" && this.#age < AGE.steady) return "stalled";
    return kind === "working" && age >= AGE.settled ? "proven" : "new";
  }

  #originNow(kind: Origin["kind"]): Origin {
    const since = new Date(wallNowMs(this.#context.runtime)).toISOString();
    return { kind, atMs: this.#nowMs, since };
  }

  #nextTick(): Timer {
    const dueMs = this.#nowMs + TICK_MS;
    return this.#context.upkeep.runtime.clock.setTimer(TICK_MS, () => {
      if (this.#hasStalledSince(dueMs)) this.#origin = this.#originNow("stalled");
      this.#timer = this.#nextTick();
      this.#runner.forgetExpired();
      this.#advance();
    });
  }

  /** @param dueMs when the tick that runs now was due */
  #hasStalledSince(dueMs: number): boolean {
    const session = this.#context.sessions.shared;
    const thirdMs = session.ttlMs / 3;
    if (this.#nowMs - dueMs <= thirdMs) return false;
    // A session that another thread renews is meant to outlast long computations.
    if (session.remaining() >= thirdMs) return false;
    // A session that is lost before the worker has settled is judged like any other lost session,
    // because many programs compute for long while they start.
    const wasStarting = dueMs - this.#startMs < this.#settleMs;
    return !wasStarting || session.remaining() > 0;
  }

  /** A failure counts against the worker, and not the shard, when more shards fail than work. */
  #onExhausted(ranMs: number): void {
    if (!this.#runner.isMostlyFailing) {
      this.onChanged();
      return;
    }
    const health = this.#health;
    const wasFailing = health.kind === "failing" || health.kind === "retrying";
    const sinceMs = wasFailing ? health.trial.sinceMs : this.#nowMs;
    // Further failures do not postpone the next trial.
    const retrialMs = health.kind === "failing" ? health.retrialMs : this.#nowMs + RETRIAL_AFTER_MS;
    // A body that fails slowly must not pass the trial before it fails.
    const durationMs = Math.max(2 * ranMs, this.#settleMs * AGE.started, TICK_MS);
    const trial = { sinceMs, durationMs: Math.min(TRIAL_MAX_MS, durationMs) };
    this.#health = { kind: "failing", trial, retrialMs };
    this.#advance();
  }

  #advance(): void {
    const before = this.#health;
    this.#health = this.#healthAfter(before);
    if (before.kind === "failing" || before.kind === "retrying") {
      // A new trial or a recovery needs the shards that have failed here and moved away.
      if (this.#health !== before) this.#runner.forgiveAbsent();
      else this.#runner.restartEarly(before.trial.sinceMs);
    }
    this.onChanged();
  }

  #healthAfter(health: Health): Health {
    if (health.kind === "working") return health;
    const { trial } = health;
    if (this.#runner.hasWorked(trial.sinceMs, trial.durationMs)) return WORKING;
    if (health.kind !== "failing" || this.#nowMs < health.retrialMs) return health;
    return { kind: "retrying", trial, size: this.#runner.size + 1 };
  }
}

function trialSizeOf(health: Health): number {
  if (health.kind === "retrying") return health.size;
  return health.kind === "untried" ? 1 : 0;
}
