import { deferred } from "@conclave/base";
import type { Consensus } from "./consensus.ts";

type Reader = Pick<Consensus, "readLinearizable"> & { readonly raft: { readonly leader: bigint } };

/**
 * Whether this member has caught up with its cluster since it started. The proof is one linearizable read: it completes only when a
 * leader is known and everything that the cluster had committed is applied here.
 */
export class CatchUp {
  readonly #consensus: Reader;
  readonly #startedWithState: boolean;
  readonly #done = deferred<void>();
  #phase: "waiting" | "reading" | "done" = "waiting";

  /** @param startedWithState whether the member had applied any entry before this start */
  constructor(consensus: Reader, startedWithState: boolean) {
    this.#consensus = consensus;
    this.#startedWithState = startedWithState;
  }

  get done(): Promise<void> {
    return this.#done.promise;
  }

  /** Stays true if the member later loses its leader. */
  get isDone(): boolean {
    return this.#phase === "done";
  }

  /** False while a new member is receiving its data. Any other member has a valid, though possibly stale, state. */
  get hasState(): boolean {
    return this.#startedWithState || this.isDone;
  }

  /** Starts the read if there is a leader to answer it. */
  check(): void {
    if (this.#phase !== "waiting" || this.#consensus.raft.leader === 0n) return;
    this.#phase = "reading";
    const onReadable = (): void => {
      this.#phase = "done";
      this.#done.resolve();
    };
    const onRefused = (): void => {
      this.#phase = "waiting";
    };
    this.#consensus.readLinearizable({ onReadable, onRefused }, true);
  }
}
