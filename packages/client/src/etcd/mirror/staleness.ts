import type { Timer } from "@conclave/base";
import { warn } from "../../support/errors/warn.ts";
import type { ClientContext } from "../context.ts";
import { CHECK_MS, STALE_MS } from "../watch/watch-lag.ts";
import type { SnapshotReader } from "./snapshot-reader.ts";

type Phase = "loading" | "interrupted" | "synced";

/**
 * Warns once about a mirror that stays stale although the cluster answers. An outage has its own
 * warning. The phase is sampled, because a mirror whose watch keeps failing is synced for a moment
 * each time.
 */
export class Staleness {
  readonly #context: Pick<ClientContext, "runtime" | "connection">;
  readonly #name: string;
  readonly #reader: Pick<SnapshotReader, "pairCount">;
  #phase: Phase = "loading";
  /** The latest error since a sample found the mirror synced. */
  #error: unknown = null;
  #timer: Timer | null = null;
  #isOver = false;

  /** @param name such as `the mirror of "flags/"` */
  constructor(context: ClientContext, name: string, reader: SnapshotReader) {
    this.#context = context;
    this.#name = name;
    this.#reader = reader;
  }

  enter(phase: Phase): void {
    this.#phase = phase;
    if (phase !== "synced" && this.#timer === null && !this.#isOver) this.#checkLater(0);
  }

  onError(error: unknown): void {
    this.#error = error;
  }

  onBehind(cause: string): void {
    if (this.#phase !== "synced" || !this.#isConnected || this.#isOver) return;
    this.#warn(`its watch lags behind, because ${cause}`);
  }

  end(): void {
    this.#isOver = true;
    this.#timer?.cancel();
  }

  get #isConnected(): boolean {
    const { state, outage } = this.#context.connection;
    return state === "connected" && outage === null;
  }

  #checkLater(staleMs: number): void {
    const { clock, backgroundClock = clock } = this.#context.runtime;
    this.#timer = backgroundClock.setTimer(CHECK_MS, () => this.#check(staleMs + CHECK_MS));
  }

  #check(staleMs: number): void {
    this.#timer = null;
    if (this.#phase === "synced") this.#error = null;
    else if (!this.#isConnected) this.#checkLater(0);
    else if (staleMs < STALE_MS) this.#checkLater(staleMs);
    else this.#warn(this.#why());
  }

  #warn(why: string): void {
    this.end();
    const event = `has been stale for ${STALE_MS / 1_000} s, although its client is connected`;
    warn("CONCLAVE_MIRROR", `${this.#name} ${event}: ${why}`);
  }

  #why(): string {
    const doing =
      this.#phase === "loading"
        ? `it is still loading, and has received ${this.#reader.pairCount} keys`
        : "the server has not accepted its watch";
    return this.#error instanceof Error ? `${doing}; before that, ${this.#error.message}` : doing;
  }
}
