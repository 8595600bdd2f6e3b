import { nextBelow, type Prng, Status, type Timer } from "@conclave/base";
import { NOT_RESPONDING } from "../grpc/call.ts";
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
  onDisconnected(endpoint: string): void;
  /** The average time by which an attempt to reconnect is postponed; 0 if the connection is needed now. ms */
  postponementMs(): number;
  /** Whether the channel has no other endpoint. */
  isOnly(): boolean;
}

/** Time between two concurrent attempts to connect. TCP repeats a lost SYN only after a second. ms */
const REDIAL_MS = 250;
/**
 * Concurrent attempts that a host has accepted, if the channel has one endpoint: a load balancer may have chosen a hung server.
 * Otherwise the limit is one, because more would only add to the load of a slow server. Count.
 */
const REACHED_ATTEMPTS_MAX = 5;

/** How long a silent connection may still respond after its replacement is ready: as long as that took, within these bounds. ms */
const LATE_RESPONSE_MS = { min: 20, max: 500 } as const;

/** An attempt to connect, until the server's SETTINGS arrive. */
interface Attempt {
  /** Whether it replaces even a connection that responds. */
  readonly isForced: boolean;
  readonly startedMs: number;
  isReached: boolean;
  stop(): void;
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
  /** The first one that succeeds stops the others. Bounded by the connect timeout divided by {@link REDIAL_MS}. */
  readonly #attempts = new Set<Attempt>();
  #dialledAtMs = 0;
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
    if (this.#state === "idle") this.#reconnect();
  }

  /**
   * Dials now, without waiting for the backoff or for earlier attempts. The current connection serves until the new one is
   * ready. It is kept if it responds by then, unless `isForced`.
   */
  redial(isForced: boolean): void {
    const { clock, backoff } = this.#context;
    if (this.#state === "waiting" && clock.nowMs() - this.#failedAtMs >= backoff.initialMs)
      this.#reconnect();
    if (this.#state !== "connecting" && this.#state !== "ready") return;
    const reached = [...this.#attempts].filter(({ isReached }) => isReached).length;
    if (reached >= (this.#owner.isOnly() ? REACHED_ATTEMPTS_MAX : 1)) return;
    if (clock.nowMs() - this.#dialledAtMs >= REDIAL_MS) this.#dial(isForced);
  }

  /** Moves a postponed attempt back to the end of its backoff. */
  hasten(): void {
    if (this.#state !== "waiting" || this.#postponedFromMs === null) return;
    this.#wait(Math.max(0, this.#postponedFromMs - this.#context.clock.nowMs()));
    this.#postponedFromMs = null;
  }

  #reconnect(): void {
    this.#stopConnecting();
    this.#state = "connecting";
    this.#dial(true);
  }

  #dial(isForced: boolean): void {
    const { clock, connectTimeoutMs, dial } = this.#context;
    this.#dialledAtMs = clock.nowMs();
    const attempt: Attempt = {
      isForced,
      startedMs: this.#dialledAtMs,
      isReached: false,
      stop: () => {},
    };
    this.#attempts.add(attempt);
    const timer = clock.setTimer(connectTimeoutMs, () => {
      this.#onAttemptFailed(attempt, `not connected within ${connectTimeoutMs} ms`);
    });
    const stopDialling = dial(this.target, {
      onReached: () => {
        attempt.isReached = true;
      },
      onLink: (link) => {
        timer.cancel();
        this.#onLink(attempt, link);
      },
      onFailed: (reason) => this.#onAttemptFailed(attempt, reason),
    });
    attempt.stop = () => {
      timer.cancel();
      stopDialling();
    };
  }

  #onLink(attempt: Attempt, link: ByteLink): void {
    const { endpoint, authority } = this.target;
    const onGone = (reason: string): void => {
      if (this.#connection === connection) this.#onGone(connection, reason);
      else this.#onAttemptFailed(attempt, reason);
    };
    const connection: ClientConnection = new ClientConnection(
      link,
      endpoint,
      authority,
      this.#limits,
      this.#context,
      {
        onReady: () => this.#onReady(attempt, connection),
        onRoom: () => this.#owner.onRoom(),
        onDraining: onGone,
        onGone: (reason) => {
          this.#connections.delete(connection);
          onGone(reason);
        },
        // A client that the server disconnects for too many pings must double its interval.
        onTooManyPings: () => {
          this.#limits = { ...this.#limits, keepaliveTimeMs: this.#limits.keepaliveTimeMs * 2 };
        },
      },
    );
    attempt.isReached = true;
    attempt.stop = () => connection.destroy("connection not needed");
    this.#connections.add(connection);
    link.start(connection);
  }

  /** A server that resumes, or that has become distant, can answer on the new connection just before the old one. */
  #onReady(attempt: Attempt, connection: ClientConnection): void {
    if (this.#connection === null || attempt.isForced) {
      this.#adopt(attempt, connection);
      return;
    }
    const { clock } = this.#context;
    const { min, max } = LATE_RESPONSE_MS;
    const waitMs = Math.min(max, Math.max(min, clock.nowMs() - attempt.startedMs));
    clock.setTimer(waitMs, () => this.#adopt(attempt, connection));
  }

  #adopt(attempt: Attempt, connection: ClientConnection): void {
    if (!this.#attempts.delete(attempt)) return;
    this.#stopConnecting();
    const previous = this.#connection;
    // A round trip on a working connection is shorter than a dial, unless it waits behind other data.
    const isDead = previous?.isDead(2 * (this.#context.clock.nowMs() - attempt.startedMs));
    if (isDead === false && !attempt.isForced) {
      connection.retire();
      return;
    }
    this.#connection = connection;
    this.#state = "ready";
    this.#failure = null;
    this.#readyAtMs = this.#context.clock.nowMs();
    if (previous !== null) this.#leave(previous, isDead);
    this.#owner.onRoom();
  }

  /** Drains a connection. If its server responds, only the movable calls that await a response stay. */
  #leave(connection: ClientConnection, isDead = connection.isDead()): void {
    const message = `${this.target.endpoint} ${isDead ? NOT_RESPONDING : "has been replaced"}`;
    for (const call of connection.calls) {
      const { failover, isProbe } = call.options;
      const stays = !isDead && call.isAwaited && !failover?.isSubscribed;
      if ((failover?.kind === "repeatable" || isProbe) && !stays)
        call.abort(Status.UNAVAILABLE, message);
    }
    this.health.inquiry = null;
    connection.retire();
  }

  #onAttemptFailed(attempt: Attempt, reason: string): void {
    if (!this.#attempts.delete(attempt)) return;
    attempt.stop();
    if (this.#state === "connecting") this.#onFailed(reason);
  }

  /** The connection accepts no more calls. It is replaced immediately if it served for a while, and after a backoff otherwise. */
  #onGone(connection: ClientConnection, reason: string): void {
    if (this.#state === "closed") return;
    this.#connection = null;
    const servedMs = this.#context.clock.nowMs() - this.#readyAtMs;
    const hasServed = connection.wasRecycled || servedMs >= this.#context.backoff.initialMs;
    if (!hasServed) {
      this.#onFailed(reason);
      return;
    }
    this.#failuresInRow = 0;
    this.#attemptAfter(0);
    this.#owner.onDisconnected(this.target.endpoint);
  }

  #onFailed(reason: string): void {
    const { backoff, clock, prng } = this.#context;
    this.#failure = reason;
    this.#failedAtMs = clock.nowMs();
    this.#failuresInRow += 1;
    this.#attemptAfter(backoffMs(backoff, this.#failuresInRow, prng));
    this.#owner.onDisconnected(this.target.endpoint);
  }

  #attemptAfter(delayMs: number): void {
    const { clock, prng } = this.#context;
    const averageMs = Math.floor(this.#owner.postponementMs());
    const postponedMs = averageMs > 0 ? averageMs / 2 + nextBelow(prng, averageMs) : 0;
    this.#postponedFromMs = postponedMs > delayMs ? clock.nowMs() + delayMs : null;
    const waitMs = Math.max(delayMs, postponedMs);
    if (waitMs === 0) this.#reconnect();
    else this.#wait(waitMs);
  }

  #wait(waitMs: number): void {
    this.#stopConnecting();
    this.#state = "waiting";
    this.#timer = this.#context.clock.setTimer(waitMs, () => this.#reconnect());
  }

  #stopConnecting(): void {
    this.#timer?.cancel();
    const attempts = [...this.#attempts];
    this.#attempts.clear();
    for (const attempt of attempts) attempt.stop();
  }

  /** Stops accepting calls, and drains the connections. */
  retire(): void {
    this.#stop();
    for (const connection of [...this.#connections]) this.#leave(connection);
  }

  /** Closes all connections immediately. */
  close(reason: string): void {
    this.#stop();
    for (const connection of [...this.#connections]) connection.destroy(reason);
  }

  #stop(): void {
    this.#state = "closed";
    this.#stopConnecting();
  }
}
