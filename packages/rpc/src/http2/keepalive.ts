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
  readonly mayProbe: boolean;
  sendProbe(): void;
  onSilence(): void;
}

/** Pings an idle peer (RFC 9113 6.7) and detects a missing response. Uses one timer, which incoming data does not reset. */
export class Keepalive {
  readonly #target: KeepaliveTarget;
  readonly #limits: KeepaliveLimits;
  readonly #clock: Clock;
  #timer: Timer | null = null;
  #isProbing = false;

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
      if (this.#silentMs() >= keepaliveTimeMs && this.#target.mayProbe) this.#probe();
      else this.start();
    });
  }

  /** Sends a PING now, unless one is outstanding. */
  probeNow(): void {
    if (this.#isProbing) return;
    this.stop();
    this.#probe();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #silentMs(): number {
    return this.#clock.nowMs() - this.#target.heardAtMs;
  }

  #probe(): void {
    const probedAtMs = this.#clock.nowMs();
    this.#isProbing = true;
    this.#timer = this.#clock.setTimer(this.#limits.keepaliveTimeoutMs, () => {
      this.#isProbing = false;
      if (this.#target.heardAtMs > probedAtMs || !this.#target.mayProbe) this.start();
      else this.#target.onSilence();
    });
    this.#target.sendProbe();
  }
}
