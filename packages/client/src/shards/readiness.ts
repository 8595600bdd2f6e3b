import type { Timer } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import { SETTLE_GROWTH } from "../settling.ts";
import type { Stage } from "./format.ts";
import type { ShardRunner } from "./runner.ts";

const TICK_MS = 250;
/** A trial lasts this part of the settling time. */
const TRIAL_PART = 0.25;
/** The longest trial of a worker whose bodies fail slowly. With {@link RETRIAL_AFTER_MS}, it leaves time to recover within a minute. */
const TRIAL_MAX_MS = 25_000;
/** How long a failing worker waits before it asks for a shard again. */
const RETRIAL_AFTER_MS = 20_000;
/** A registration that lasts this long was not a short stay. */
const LONG_STAY_MS = 120_000;

/** Whether the process is known to stay alive. */
type Liveness =
  | { readonly kind: "settled" }
  | {
      readonly kind: "new" | "stalled";
      readonly sinceMs: number;
      /** The multiple of the settling time; null for that of the group. */
      readonly factor: number | null;
    };

/** Whether its bodies are known to work. The evidence is a body that started after `sinceMs` and has run for `trialMs`. */
type Health =
  | { readonly kind: "working" }
  | {
      readonly kind: "trial" | "failing" | "retrial";
      readonly sinceMs: number;
      readonly trialMs: number;
      readonly enteredMs: number;
      /** The number of shards that it asks for. */
      readonly size: number;
    };

interface Report {
  readonly stage: Stage;
  readonly trialSize?: number;
}

/**
 * Decides the {@link Stage} of one worker, across its sessions. The worker reports its own stage, because a registration
 * outlives a crashed process by up to one TTL: only a write proves that the process is alive.
 */
export class Readiness implements Disposable {
  /** Called when {@link report} has changed. */
  onChanged: () => void = () => {};
  /** The multiple of the settling time that the planner asks of new workers. */
  groupFactor = 1;
  readonly #context: ClientContext;
  readonly #runner: ShardRunner;
  readonly #settleMs: number;
  #liveness: Liveness;
  #health: Health = { kind: "working" };
  /** When it last lost its session, and the factor that applied then. */
  #lastLoss = { atMs: Number.NEGATIVE_INFINITY, factor: 0 };
  #reported = "";
  #timer: Timer;

  constructor(context: ClientContext, runner: ShardRunner, settleMs: number) {
    this.#context = context;
    this.#runner = runner;
    this.#settleMs = settleMs;
    const sinceMs = this.#nowMs;
    this.#liveness = { kind: "new", sinceMs, factor: null };
    const trialMs = settleMs * TRIAL_PART;
    if (trialMs > 0)
      this.#health = { kind: "trial", sinceMs, trialMs, enteredMs: sinceMs, size: 1 };
    runner.onExhausted = (ranMs) => this.#onExhausted(ranMs);
    this.#timer = this.#nextTick();
  }

  /** For a registration. A stage that began since the last tick may end before the next, which must then report the change. */
  get report(): Report {
    const current = this.#current;
    if (JSON.stringify(current) !== this.#reported) this.#reported = "";
    return current;
  }

  get #current(): Report {
    const [liveness, health] = [this.#liveness, this.#health];
    if (health.kind === "failing") return { stage: "failing" };
    if (!this.#isSettled) return { stage: liveness.kind === "stalled" ? "stalled" : "new" };
    if (this.#runner.isOccupied) return { stage: "new" };
    if (health.kind === "working") return { stage: "proven" };
    return { stage: health.kind, trialSize: health.size };
  }

  /** The settling time counts from the registration, so that it ends after the crash of a predecessor is known. */
  onRegistering(): void {
    const liveness = this.#liveness;
    if (liveness.kind !== "settled") this.#liveness = { ...liveness, sinceMs: this.#nowMs };
  }

  /** One loss is taken for an outage, after which the whole fleet has to return quickly. Each further one doubles the wait. */
  onSessionLost(): void {
    const atMs = this.#nowMs;
    const isRepeated = atMs - this.#lastLoss.atMs < LONG_STAY_MS;
    const factor = isRepeated ? Math.min(SETTLE_GROWTH, 2 * this.#lastLoss.factor || 1) : 0;
    this.#lastLoss = { atMs, factor };
    const { kind } = this.#liveness;
    if (kind === "stalled" || (kind === "settled" && !isRepeated)) return;
    this.#liveness = { kind: "new", sinceMs: atMs, factor: Math.max(1, factor) };
  }

  [Symbol.dispose](): void {
    this.#timer.cancel();
  }

  get #nowMs(): number {
    return this.#context.runtime.clock.nowMs();
  }

  get #isSettled(): boolean {
    const liveness = this.#liveness;
    if (liveness.kind === "settled") return true;
    return this.#nowMs - liveness.sinceMs >= this.#settleMs * (liveness.factor ?? this.groupFactor);
  }

  #nextTick(): Timer {
    const dueMs = this.#nowMs + TICK_MS;
    return this.#context.runtime.clock.setTimer(TICK_MS, () => {
      const session = this.#context.sessions.shared;
      // A session that another thread renews is meant to outlast long computations.
      const thirdMs = session.ttlMs / 3;
      if (this.#nowMs - dueMs > thirdMs && session.remaining() < thirdMs) {
        this.#liveness = { kind: "stalled", sinceMs: this.#nowMs, factor: SETTLE_GROWTH };
      }
      this.#timer = this.#nextTick();
      this.#advance();
    });
  }

  /** A failure counts against the worker, and not against the shard, when more shards fail than work. */
  #onExhausted(ranMs: number): void {
    if (!this.#runner.isMostlyFailing) return;
    const [health, nowMs] = [this.#health, this.#nowMs];
    this.#health = {
      kind: "failing",
      sinceMs: health.kind === "failing" || health.kind === "retrial" ? health.sinceMs : nowMs,
      trialMs: Math.min(TRIAL_MAX_MS, Math.max(2 * ranMs, this.#settleMs * TRIAL_PART, TICK_MS)),
      enteredMs: health.kind === "failing" ? health.enteredMs : nowMs,
      size: 0,
    };
    this.#advance();
  }

  #advance(): void {
    const [runner, health, nowMs] = [this.#runner, this.#health, this.#nowMs];
    if (health.kind !== "working" && runner.hasWorked(health.sinceMs, health.trialMs)) {
      this.#health = { kind: "working" };
      if (health.kind !== "trial") runner.forgiveAbsent();
    } else if (health.kind === "failing" && nowMs - health.enteredMs >= RETRIAL_AFTER_MS) {
      this.#health = { ...health, kind: "retrial", size: runner.size + 1 };
      runner.forgiveAbsent();
    }
    // Until then, a crash that the planner discovers can still extend the wait.
    if (this.#current.stage === "proven") this.#liveness = { kind: "settled" };
    const reported = JSON.stringify(this.#current);
    if (reported !== this.#reported) this.onChanged();
    this.#reported = reported;
  }
}
