import type { Clock } from "@conclave/base";
import type { CallStatus } from "@conclave/rpc";
import { Lease, type ResponseHeader, SERVER_TRAILER, TIME_TRAILER } from "@conclave/wire";
import type { RestoreDetector } from "./restore-detector.ts";

/** What the responses have shown about the server: its kind, its clock and its revision. */
export class ServerState {
  /** The revision in the latest unary response. Unlike {@link revision}, it follows a restore. */
  lastRevision = 0;
  readonly #clock: Clock;
  readonly #restores: RestoreDetector;
  #isConclave = false;
  /** A member's wall clock minus the local monotonic clock, ms. */
  #clockOffsetMs = Number.POSITIVE_INFINITY;
  #revision = 0;

  constructor(clock: Clock, restores: RestoreDetector) {
    this.#clock = clock;
    this.#restores = restores;
  }

  /** Whether the server is known to be Conclave. Shortcuts that are not safe on etcd require it. */
  get isConclave(): boolean {
    return this.#isConclave;
  }

  /** A revision that the store has reached: the latest that this client has seen. */
  get revision(): number {
    return Math.max(this.#revision, this.#restores.mark.revision);
  }

  /** The time by the wall clock of the member that last sent it, ms. Infinity if none has. */
  get memberTimeMs(): number {
    return this.#clock.nowMs() + this.#clockOffsetMs;
  }

  onResponse(
    methodPath: string,
    trailers: CallStatus["trailers"],
    header: ResponseHeader | null | undefined,
  ): void {
    // Every session starts again, because the cluster behind an address can be replaced.
    if (methodPath === Lease.LeaseGrant.path) [this.#isConclave, this.#revision] = [false, 0];
    this.#isConclave ||= trailers.get(SERVER_TRAILER) !== undefined;
    const timeMs = Number(trailers.get(TIME_TRAILER));
    if (timeMs > 0) this.#clockOffsetMs = timeMs - this.#clock.nowMs();
    this.lastRevision = header?.revision ?? 0;
    this.#revision = Math.max(this.#revision, this.lastRevision);
  }
}
