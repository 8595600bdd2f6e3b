import { type Clock, type Prng, seededPrng, type Timer, type VirtualClock } from "@conclave/base";

/** The minimum positive delay, so that rounding cannot keep time from advancing. `setTimeout` similarly waits at least 1 ms. */
const WAIT_MS_MIN = 0.001;

/** How long a timer of the given delay waits. */
export function simulatedWaitMs(delayMs: number): number {
  return delayMs <= 0 ? 0 : Math.max(WAIT_MS_MIN, delayMs);
}

interface OwnTimer {
  /** In this clock's time. */
  readonly dueMs: number;
  readonly callback: () => void;
  shared: Timer;
}

interface ClockSettings {
  /** The speed of this clock relative to the shared one. Default 1. */
  readonly rate?: number | undefined;
  /** Runs the callback now or, if the process is paused, when it resumes. Default: now. */
  readonly whenRunning?: ((callback: () => void) => void) | undefined;
}

/**
 * The clock of one incarnation of a process; its timers are dropped when the process ends. It can run faster or slower than other clocks,
 * and jump forward, as the clock of a migrated machine does.
 */
export class IncarnationClock implements Clock {
  readonly #clock: VirtualClock;
  readonly #rate: number;
  readonly #whenRunning: (callback: () => void) => void;
  readonly #pending = new Set<OwnTimer>();
  #jumpedMs = 0;
  #isAlive = true;

  constructor(clock: VirtualClock, settings: ClockSettings = {}) {
    this.#clock = clock;
    this.#rate = settings.rate ?? 1;
    this.#whenRunning = settings.whenRunning ?? ((callback) => callback());
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** Cancels all current and future timers. */
  kill(): void {
    this.#isAlive = false;
    for (const { shared } of this.#pending) shared.cancel();
    this.#pending.clear();
  }

  nowMs(): number {
    return this.#clock.nowMs() * this.#rate + this.#jumpedMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const timer: OwnTimer = { dueMs: this.nowMs() + delayMs, callback, shared: NO_TIMER };
    if (!this.#isAlive) return NO_TIMER;
    this.#pending.add(timer);
    this.#arm(timer, delayMs);
    return {
      cancel: () => {
        timer.shared.cancel();
        this.#pending.delete(timer);
      },
    };
  }

  /** Resolves after `delayMs`, or never if the incarnation ends first. */
  after(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.setTimer(delayMs, resolve);
    });
  }

  /** Moves the clock forward. Timers that become due fire late. */
  jump(byMs: number): void {
    this.#jumpedMs += byMs;
    const nowMs = this.nowMs();
    for (const timer of this.#pending) {
      timer.shared.cancel();
      this.#arm(timer, timer.dueMs - nowMs);
    }
  }

  #arm(timer: OwnTimer, delayMs: number): void {
    const sharedMs = simulatedWaitMs(delayMs / this.#rate);
    timer.shared = this.#clock.setTimer(sharedMs, () => this.#whenRunning(() => this.#fire(timer)));
  }

  #fire(timer: OwnTimer): void {
    // The timer was cancelled, or the process killed, during a pause.
    if (!this.#pending.delete(timer)) return;
    timer.callback();
  }
}

const NO_TIMER: Timer = { cancel: () => {} };

/**
 * Resolves when the microtask queue is empty, which is when Node.js runs its tick queue. No turn of the event loop passes, so nothing
 * from outside the simulation can intervene.
 */
export function microtasksDone(): Promise<void> {
  return new Promise((resolve) => {
    process.nextTick(resolve);
  });
}

/** Gives a component its own generator, so that an extra draw in one component does not affect the others. */
export function forkPrng(prng: Prng): Prng {
  return seededPrng(prng.nextUint32());
}

/** The events of a run: a hash that must be equal for equal seeds, and the most recent lines. */
export class Trace {
  readonly #linesMax: number;
  readonly #lines: string[] = [];
  #hash = 0x811c9dc5;
  count = 0;

  constructor(linesMax: number) {
    this.#linesMax = linesMax;
  }

  /** FNV-1a over everything added. */
  get hash(): number {
    return this.#hash >>> 0;
  }

  get lastLines(): readonly string[] {
    return this.#lines;
  }

  add(atMs: number, text: string): void {
    const line = `${atMs.toFixed(2)} ${text}`;
    for (let at = 0; at < line.length; at += 1) {
      this.#hash = Math.imul(this.#hash ^ line.charCodeAt(at), 0x01000193);
    }
    this.count += 1;
    this.#lines.push(line);
    if (this.#lines.length > this.#linesMax) this.#lines.shift();
  }

  /** Adds an event to the hash only, for events that are too frequent to print. */
  addQuietly(atMs: number, a: number, b: number, c: number): void {
    for (const number of [Math.floor(atMs * 4), a, b, c]) {
      this.#hash = Math.imul(this.#hash ^ number, 0x01000193);
    }
    this.count += 1;
  }
}
