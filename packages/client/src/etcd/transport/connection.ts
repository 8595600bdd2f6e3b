import type { Clock, Timer } from "@conclave/base";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { Latest } from "../../support/async/async-reader.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";
import { printed } from "../../support/observe/printed.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { Transport } from "./transport.ts";

/**
 * The state of a client's {@link Connection}.
 * - `idle`: the client has not been used yet.
 * - `connecting`: its first attempts to connect are in progress.
 * - `connected`: at least one member serves, as far as the client knows.
 * - `disconnected`: every endpoint is unreachable, does not respond or has no leader. The client keeps trying.
 * - `closed`: the client was closed. This state is final.
 */
export type ConnectionState = "idle" | "connecting" | "connected" | "disconnected" | "closed";

/** A connected client does not report a shorter interruption, such as a reconnection or most elections. ms */
const GRACE_MS = 1_000;

/**
 * Whether a client can reach the cluster, and why not. Reading it sends nothing.
 *
 * @example
 * ```ts
 * const { state, cause, elapsed } = client.connection;
 * console.log(`${state} for ${Math.round(elapsed)} ms`, cause?.message ?? "");
 * ```
 */
export class Connection {
  readonly #transport: Transport;
  readonly #clock: Clock;
  readonly #state = new Latest<ConnectionState>("idle");
  readonly #warn: () => void;
  readonly #ttlMs: number;
  #changedAtMs: number;
  /** The endpoints with their problems. During a new attempt, the last failure remains the cause. */
  #failure = "";
  /** The grace and the warning of the current outage. Empty if there is none. */
  #timers: Timer[] = [];
  /** A custom transport does not notice the end of an outage by itself, so its warning waits for another failure. */
  #isWarningDue = false;
  #hasBeenServed = false;

  /** @internal */
  constructor(transport: Transport, runtime: Runtime, ttlMs: number) {
    this.#transport = transport;
    this.#clock = runtime.backgroundClock ?? runtime.clock;
    this.#changedAtMs = this.#clock.nowMs();
    this.#ttlMs = ttlMs;
    const { onOutage = (message) => warn("CONCLAVE_OUTAGE", message) } = runtime;
    this.#warn = () =>
      onOutage(
        `the client has been disconnected from ${transport.where} for ${ttlMs / 1_000} s, the session's TTL, and keeps trying: ${this.#currentCause().message}`,
      );
    const { members } = transport;
    transport.onReachability = (failure) => {
      this.#hasBeenServed ||= failure === null;
      if (members !== undefined) return; // Their table knows more than a single call.
      const isSilent = failure?.code === "TIMEOUT";
      this.#failure = isSilent ? `no response from ${transport.where}` : (failure?.message ?? "");
      this.onChange(failure === null ? "connected" : "disconnected");
    };
    if (members !== undefined) {
      members.onReachability = () => this.onChange(members.table.reachability);
      members.onReachability();
    }
  }

  /** The current state. */
  get state(): ConnectionState {
    return this.#state.value;
  }

  /** While the state is `"disconnected"`, an UNAVAILABLE error that names each endpoint and its problem. Otherwise `null`. */
  get cause(): ConclaveError | null {
    return this.state === "disconnected" ? this.#currentCause() : null;
  }

  /**
   * Like {@link cause}, but from the first moment of an interruption.
   * @internal
   */
  get outage(): ConclaveError | null {
    return this.#timers.length > 0 ? this.#currentCause() : null;
  }

  /**
   * Whether a member that has a leader has ever responded. One without a leader also answers some
   * reads, while the cluster is still starting.
   * @internal
   */
  get hasBeenServed(): boolean {
    return this.#hasBeenServed;
  }

  /** The time since the state last changed, in milliseconds. */
  get elapsed(): number {
    return this.#clock.nowMs() - this.#changedAtMs;
  }

  /**
   * Yields the current state, and then each new one, until `"closed"`. A slow reader skips states. Never rejects.
   *
   * @example
   * ```ts
   * void (async () => {
   *   for await (const state of client.connection.changes()) {
   *     console.log(`coordination is ${state}`, client.connection.cause?.message ?? "");
   *   }
   * })();
   * ```
   */
  changes(): AsyncIterableIterator<ConnectionState> {
    checkSurplus(arguments, 0);
    return this.#state.read();
  }

  /** @internal */
  onChange(state: ConnectionState): void {
    if (state === "disconnected" && this.#isWarningDue) this.#warn();
    this.#isWarningDue = false;
    if (this.state === "closed" || (state === "disconnected" && this.#timers.length > 0)) return;
    for (const timer of this.#timers.splice(0)) timer.cancel();
    if (state === "disconnected") {
      this.#currentCause();
      const silentMs = this.#transport.members?.failure().waitedMs;
      this.#timers = [
        this.#clock.setTimer(GRACE_MS, () => this.#set(state)),
        this.#clock.setTimer(Math.max(GRACE_MS, this.#ttlMs - (silentMs ?? 0)), () => {
          if (silentMs === undefined) this.#isWarningDue = true;
          else this.#warn();
        }),
      ];
    }
    if (state !== "disconnected" || this.state !== "connected") this.#set(state);
    if (state === "closed") this.#state.end(null);
  }

  #set(state: ConnectionState): void {
    if (state !== this.state) this.#changedAtMs = this.#clock.nowMs();
    this.#state.set(state);
  }

  #currentCause(): ConclaveError {
    this.#failure = this.#transport.members?.failure().message || this.#failure;
    const error = new ConclaveError("UNAVAILABLE", "not-applied", this.#failure);
    return this.#transport.explained(error, "", {});
  }
}

printed(Connection.prototype, ({ state, cause, elapsed }) => ({
  state,
  cause: cause?.message ?? null,
  elapsed: Math.round(elapsed),
}));
