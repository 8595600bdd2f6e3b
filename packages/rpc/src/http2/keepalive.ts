import type { Clock, Timer } from "@conclave/base";

export interface KeepaliveLimits {
  readonly keepaliveTimeMs: number;
  readonly keepaliveTimeoutMs: number;
}

/** The monitored connection. */
export interface KeepaliveTarget {
  /** When data was last received, in monotonic ms. */
  readonly heardAtMs: number;
  /** Whether a PING may be sent now, and a missing response may close the connection. */
  readonly mayPing: boolean;
  sendPing(): void;
  onSilence(): void;
}

/** Pings an idle peer (RFC 9113 6.7) and detects a missing response. Uses one timer, which incoming data does not reset. */
export class Keepalive {
  readonly #target: KeepaliveTarget;
  readonly #limits: KeepaliveLimits;
  readonly #clock: Clock;
  #timer: Timer | null = null;
  /** When the PING that the timer waits for was sent; null if it waits for none. */
  #pingedAtMs: number | null = null;

  constructor(target: KeepaliveTarget, limits: KeepaliveLimits, clock: Clock) {
    this.#target = target;
    this.#limits = limits;
    this.#clock = clock;
  }

  start(): void {
    const { keepaliveTimeMs } = this.#limits;
    if (keepaliveTimeMs === Number.POSITIVE_INFINITY) return;
    const silentMs = this.#silentMs();
    const waitMs = silentMs >= keepaliveTimeMs ? keepaliveTimeMs : keepaliveTimeMs - silentMs;
    this.#timer = this.#clock.setTimer(waitMs, () => {
      if (this.#silentMs() >= keepaliveTimeMs && this.#target.mayPing) this.#ping();
      else this.start();
    });
  }

  /** Sends a PING now, unless one is unanswered. The timer of an answered one may still be running. */
  pingNow(): void {
    if (this.#pingedAtMs !== null && this.#target.heardAtMs <= this.#pingedAtMs) return;
    this.stop();
    this.#ping();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #silentMs(): number {
    return this.#clock.nowMs() - this.#target.heardAtMs;
  }

  #ping(): void {
    const pingedAtMs = this.#clock.nowMs();
    this.#pingedAtMs = pingedAtMs;
    this.#timer = this.#clock.setTimer(this.#limits.keepaliveTimeoutMs, () => {
      this.#pingedAtMs = null;
      if (this.#target.heardAtMs > pingedAtMs || !this.#target.mayPing) this.start();
      else this.#target.onSilence();
    });
    this.#target.sendPing();
  }
}
