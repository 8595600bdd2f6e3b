import { type Clock, isError } from "@conclave/base";
import type { LogIndex, MemberId, SnapshotMark } from "@conclave/raft";
import type { AwaitedState } from "../../peer/snapshot-transfer.ts";
import type { StateInstall } from "../../storage/state/state-install.ts";

/** An attempt ends when neither the state nor the log has made progress for this time. Milliseconds. */
const STALL_MS_MAX = 60_000;
/** Time between two attempts. Milliseconds. */
const RETRY_MS = 10_000;
/** How often the commit index is compared with the received state's index. Milliseconds. */
const POLL_MS = 10;

export interface StateRepairOptions {
  readonly clock: Clock;
  /** The leader; 0n if there is none or it is this member. */
  readonly leader: () => MemberId;
  readonly appliedIndex: () => LogIndex;
  /** Suspends the application of entries. */
  readonly holdApplying: () => void;
  readonly releaseApplying: () => void;
  /** The local commit index. */
  readonly committedIndex: () => LogIndex;
  /** Asks the leader to send its state, at `indexMin` or later. */
  readonly askForState: (
    leader: MemberId,
    indexMin: LogIndex,
    onAnswer: (isSending: boolean) => void,
  ) => void;
  /** Registers for the next state or transfer error; null cancels the wait. */
  readonly awaitState: (awaited: AwaitedState | null) => void;
  /** Installs and loads the state. Rejects without changes if a newer snapshot has superseded it. */
  readonly replaceState: (state: StateInstall) => Promise<void>;
  readonly onRepaired: (mark: SnapshotMark) => void;
  readonly onFailed: (reason: string) => void;
}

/**
 * Replaces a damaged state with the leader's. The log is intact, so Raft is not involved and only sees a member that applies slowly.
 * Entries are held back while the leader sends a state that is at least as new. Once the local log is committed up to that state's index,
 * the state is replaced and the later entries are applied.
 */
export class StateRepair {
  readonly #o: StateRepairOptions;
  #isUnderWay = false;
  #nextAttemptMs = 0;

  constructor(options: StateRepairOptions) {
    this.#o = options;
  }

  /** Called at every heartbeat interval while the state is damaged. */
  maybeBegin(): void {
    const { clock } = this.#o;
    const leader = this.#o.leader();
    if (this.#isUnderWay || leader === 0n || clock.nowMs() < this.#nextAttemptMs) return;
    this.#isUnderWay = true;
    this.#o.holdApplying();
    const done = (): void => {
      this.#o.awaitState(null);
      this.#o.releaseApplying();
      this.#nextAttemptMs = clock.nowMs() + RETRY_MS;
      this.#isUnderWay = false;
    };
    this.#attempt(leader).then(
      (mark) => {
        done();
        this.#o.onRepaired(mark);
      },
      (error: unknown) => {
        done();
        this.#o.onFailed(isError(error) ? error.message : String(error));
      },
    );
  }

  async #attempt(leader: MemberId): Promise<SnapshotMark> {
    const state = await this.#receive(leader);
    try {
      await this.#untilCommitted(state.mark.index);
    } catch (error) {
      await state.abort();
      throw error;
    }
    await this.#o.replaceState(state);
    return state.mark;
  }

  #receive(leader: MemberId): Promise<StateInstall> {
    const { clock } = this.#o;
    return new Promise((resolve, reject) => {
      let heardMs = clock.nowMs();
      const check = (): void => {
        const leftMs = heardMs + STALL_MS_MAX - clock.nowMs();
        if (leftMs > 0) timer = clock.setTimer(leftMs, check);
        else reject(new Error("the leader stopped sending its state"));
      };
      let timer = clock.setTimer(STALL_MS_MAX, check);
      this.#o.awaitState({
        onProgress: () => {
          heardMs = clock.nowMs();
        },
        onState: (state) => {
          timer.cancel();
          if (isError(state)) reject(state);
          else resolve(state);
        },
      });
      this.#o.askForState(leader, this.#o.appliedIndex(), (isSending) => {
        if (isSending) return;
        timer.cancel();
        reject(new Error("the leader cannot send its state at the moment"));
      });
    });
  }

  async #untilCommitted(index: LogIndex): Promise<void> {
    const { clock } = this.#o;
    let [committed, movedMs] = [-1, 0];
    while (this.#o.committedIndex() < index) {
      if (this.#o.committedIndex() > committed) {
        committed = this.#o.committedIndex();
        movedMs = clock.nowMs();
      } else if (clock.nowMs() - movedMs >= STALL_MS_MAX) {
        throw new Error("the log did not reach the index of the received state in time");
      }
      await new Promise<void>((resolve) => {
        clock.setTimer(POLL_MS, resolve);
      });
    }
  }
}
