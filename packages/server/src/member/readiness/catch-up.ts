import type { Consensus } from "../consensus/consensus.ts";

type Reader = Pick<Consensus, "readLinearizable"> & { readonly raft: { readonly leader: bigint } };

/** Users that must exist before the member serves any client. */
export interface InitialUsers {
  areMissing(): boolean;
  /** Makes one attempt, or ends the member if they cannot be created. */
  create(onDone: () => void): void;
}

/** See {@link IdentityProposal}. */
interface Identifying {
  attempt(onDone: () => void): void;
}

/**
 * Whether this member has caught up with its cluster since it started. The proof is one linearizable read: it completes only when a
 * leader is known and everything that the cluster had committed is applied here. Only then is it known whether the initial users
 * have to be created.
 */
export class CatchUp {
  readonly #consensus: Reader;
  readonly #startedWithState: boolean;
  readonly #users: InitialUsers | null;
  readonly #identity: Identifying;
  readonly #done = Promise.withResolvers<void>();
  #isRequirementMet: () => boolean = () => true;
  #phase: "waiting" | "reading" | "done" = "waiting";

  /** @param startedWithState whether the member had applied any entry before this start */
  constructor(
    consensus: Reader,
    startedWithState: boolean,
    users: InitialUsers | null = null,
    identity: Identifying = { attempt: (onDone) => onDone() },
  ) {
    this.#identity = identity;
    this.#users = users;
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

  /** While this is true, authentication is not enabled yet, and clients must be kept away. */
  get lacksUsers(): boolean {
    return !this.isDone && this.#users?.areMissing() === true;
  }

  /** False while a new member is receiving its data. Any other member has a valid, though possibly stale, state. */
  get hasState(): boolean {
    return this.#startedWithState || this.isDone;
  }

  /** The member never finishes unless `isMet` accepts its state once that is up to date. */
  require(isMet: () => boolean): void {
    this.#isRequirementMet = isMet;
  }

  /** Starts the read if there is a leader to answer it. */
  check(): void {
    if (this.#phase !== "waiting" || this.#consensus.raft.leader === 0n) return;
    this.#phase = "reading";
    const retry = (): void => {
      this.#phase = "waiting";
    };
    const onReadable = (): void => {
      if (!this.#isRequirementMet()) return;
      if (this.#users?.areMissing()) {
        this.#users.create(retry);
        return;
      }
      // The first backup and the first responses should already carry the cluster's identity.
      this.#identity.attempt(() => {
        this.#phase = "done";
        this.#done.resolve();
      });
    };
    this.#consensus.readLinearizable({ onReadable, onRefused: retry }, true);
  }
}
