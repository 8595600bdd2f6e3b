import { nextBelow, type Prng, type Timer } from "@conclave/base";
import type { ConnectionContext } from "../http2/connection.ts";
import type { ConnectionLimits } from "../http2/limits.ts";
import type { ByteLink } from "../http2/link.ts";
import type { ClientCall } from "./client-call.ts";
import { ClientConnection } from "./client-connection.ts";
import type { Dial, Target } from "./dial.ts";
import { EndpointHealth } from "./endpoint-health.ts";

export interface BackoffOptions {
  /** Delay after the first failure. ms */
  readonly initialMs: number;
  /** Maximum delay, before jitter. ms */
  readonly maxMs: number;
  /** Multiplier applied after each failure. */
  readonly factor: number;
  /** Random variation of the delay: 0.2 is plus or minus 20 %. */
  readonly jitter: number;
}

export const CONNECT_BACKOFF: BackoffOptions = {
  initialMs: 100,
  maxMs: 5_000,
  factor: 1.6,
  jitter: 0.2,
};

/** The delay after `failures` consecutive failures, counted from 1 (gRPC's connection backoff). ms */
export function backoffMs(options: BackoffOptions, failures: number, prng: Prng): number {
  const waitMs = Math.min(options.initialMs * options.factor ** (failures - 1), options.maxMs);
  const drawn = (prng.nextUint32() / 2 ** 32) * 2 - 1;
  return waitMs * (1 + options.jitter * drawn);
}

export interface SubchannelContext extends ConnectionContext {
  readonly prng: Prng;
  readonly dial: Dial;
  readonly limits: ConnectionLimits;
  readonly backoff: BackoffOptions;
  /** Timeout for connecting, including the TLS handshake. ms */
  readonly connectTimeoutMs: number;
}

interface SubchannelOwner {
  /** A pending call may be sendable now. */
  onRoom(): void;
  /** An attempt to connect failed, or a connection was lost. */
  onDisconnected(): void;
  /** The average time by which an attempt to reconnect is postponed; 0 if the connection is needed now. ms */
  postponementMs(): number;
}

type State = "idle" | "connecting" | "ready" | "waiting" | "closed";

/** One endpoint of a channel: keeps one connection to it, from its first use until it is closed. */
export class Subchannel {
  readonly target: Target;
  readonly health: EndpointHealth = new EndpointHealth();
  readonly #context: SubchannelContext;
  readonly #owner: SubchannelOwner;
  #state: State = "idle";
  #connection: ClientConnection | null = null;
  /** All open connections. A draining connection coexists with its successor. */
  readonly #connections = new Set<ClientConnection>();
  #failure: string | null = null;
  #failuresInRow = 0;
  #readyAtMs = 0;
  #failedAtMs = 0;
  /** When the backoff ends, if the next attempt is postponed beyond that. Valid only while waiting. Monotonic ms. */
  #postponedFromMs: number | null = null;
  #timer: Timer | null = null;
  #stopDialling: (() => void) | null = null;
  #limits: ConnectionLimits;

  constructor(target: Target, context: SubchannelContext, owner: SubchannelOwner) {
    this.#limits = context.limits;
    this.target = target;
    this.#context = context;
    this.#owner = owner;
  }

  get state(): State {
    return this.#state;
  }

  /** Why the last attempt failed; null before the first failure, and after a connection became ready. */
  get failure(): string | null {
    return this.#failure;
  }

  /** The connection to make calls on, null unless ready. */
  get connection(): ClientConnection | null {
    return this.#state === "ready" ? this.#connection : null;
  }

  /** The calls in progress, including those on connections that are draining. */
  get calls(): readonly ClientCall[] {
    return [...this.#connections].flatMap(({ calls }) => calls);
  }

  /** Starts connecting, unless it has already started. */
  connect(): void {
    if (this.#state === "idle") this.#attempt();
  }

  /** Ends the wait for the next attempt, if the shortest backoff has passed since the last one failed. */
  skipBackoff(): void {
    const { clock, backoff } = this.#context;
    if (this.#state !== "waiting" || clock.nowMs() - this.#failedAtMs < backoff.initialMs) return;
    this.#stopTimers();
    this.#attempt();
  }

  /** Moves a postponed attempt back to the end of its backoff. */
  hasten(): void {
    if (this.#state !== "waiting" || this.#postponedFromMs === null) return;
    this.#wait(Math.max(0, this.#postponedFromMs - this.#context.clock.nowMs()));
    this.#postponedFromMs = null;
  }

  #attempt(): void {
    const { clock, connectTimeoutMs, dial } = this.#context;
    this.#state = "connecting";
    this.#timer = clock.setTimer(connectTimeoutMs, () => {
      this.#stopDialling?.();
      this.#onFailed(`not connected within ${connectTimeoutMs} ms`);
    });
    this.#stopDialling = dial(this.target, {
      onLink: (link) => this.#onLink(link),
      onFailed: (reason) => this.#onFailed(reason),
    });
  }

  #onLink(link: ByteLink): void {
    this.#stopTimers();
    const { endpoint, authority } = this.target;
    const connection: ClientConnection = new ClientConnection(
      link,
      endpoint,
      authority,
      this.#limits,
      this.#context,
      {
        onReady: () => this.#onReady(connection),
        onRoom: () => this.#owner.onRoom(),
        onDraining: (reason) => this.#onGone(connection, reason),
        onGone: (reason) => {
          this.#connections.delete(connection);
          this.#onGone(connection, reason);
        },
        onTooManyPings: () => this.#pingLessOften(),
      },
    );
    this.#connection = connection;
    this.#connections.add(connection);
    link.start(connection);
  }

  /** Doubles the keepalive interval, as gRPC proposal A8 specifies. */
  #pingLessOften(): void {
    this.#limits = { ...this.#limits, keepaliveTimeMs: this.#limits.keepaliveTimeMs * 2 };
  }

  #onReady(connection: ClientConnection): void {
    if (this.#connection !== connection || this.#state !== "connecting") return;
    this.#state = "ready";
    this.#failure = null;
    this.#readyAtMs = this.#context.clock.nowMs();
    this.#owner.onRoom();
  }

  /** The connection accepts no more calls. It is replaced immediately if it served for a while, and after a backoff otherwise. */
  #onGone(connection: ClientConnection, reason: string): void {
    if (this.#connection !== connection || this.#state === "closed") return;
    this.#connection = null;
    const servedMs = this.#context.clock.nowMs() - this.#readyAtMs;
    const hasServed = connection.wasRecycled || servedMs >= this.#context.backoff.initialMs;
    if (this.#state !== "ready" || !hasServed) {
      this.#onFailed(reason);
      return;
    }
    this.#failuresInRow = 0;
    this.#attemptAfter(0);
    this.#owner.onDisconnected();
  }

  #onFailed(reason: string): void {
    if (this.#state === "closed") return;
    const { backoff, clock, prng } = this.#context;
    this.#failure = reason;
    this.#failedAtMs = clock.nowMs();
    this.#failuresInRow += 1;
    this.#attemptAfter(backoffMs(backoff, this.#failuresInRow, prng));
    this.#owner.onDisconnected();
  }

  #attemptAfter(delayMs: number): void {
    const { clock, prng } = this.#context;
    const averageMs = Math.floor(this.#owner.postponementMs());
    const postponedMs = averageMs > 0 ? averageMs / 2 + nextBelow(prng, averageMs) : 0;
    this.#postponedFromMs = postponedMs > delayMs ? clock.nowMs() + delayMs : null;
    const waitMs = Math.max(delayMs, postponedMs);
    if (waitMs === 0) this.#attempt();
    else this.#wait(waitMs);
  }

  #wait(waitMs: number): void {
    this.#stopTimers();
    this.#state = "waiting";
    this.#timer = this.#context.clock.setTimer(waitMs, () => this.#attempt());
  }

  #stopTimers(): void {
    this.#timer?.cancel();
    this.#timer = null;
    this.#stopDialling = null;
  }

  /** Stops accepting calls, and lets those in progress finish. */
  retire(): void {
    this.#stop();
    for (const connection of [...this.#connections]) connection.retire();
  }

  /** Closes all connections immediately. */
  close(reason: string): void {
    this.#stop();
    for (const connection of [...this.#connections]) connection.destroy(reason);
  }

  #stop(): void {
    this.#state = "closed";
    this.#stopDialling?.();
    this.#stopTimers();
  }
}
