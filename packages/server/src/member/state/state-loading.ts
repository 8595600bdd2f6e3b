import { type Clock, InvariantViolation } from "@conclave/base";
import { type StateMachine, TABLE } from "@conclave/state-machine";
import { DecodeError } from "@conclave/wire";
import type { Logger } from "../../observe/logger.ts";
import { DigestMismatch, StateCorruption } from "../../storage/disk/errors.ts";
import type { StateInstall } from "../../storage/state/state-install.ts";
import type { DurableStateStore } from "../../storage/state/state-store.ts";
import type { CompactionSweeper } from "./compaction-sweeper.ts";

const REVISION_TABLE_BYTE = TABLE.revision.charCodeAt(0);

/**
 * Loads the store into an empty state machine. LevelDB gives new checksums to the damaged records
 * that it merges, so only the stored digest reveals them.
 * @returns whether it was read from LevelDB's files
 * @throws StateCorruption
 */
export async function readState(
  store: DurableStateStore,
  machine: StateMachine,
  { checksDigest = true }: { readonly checksDigest?: boolean | undefined } = {},
): Promise<boolean> {
  const snapshot = await store.snapshot();
  try {
    const visiting = snapshot.visit((key, keyLength, source, start, end) => {
      try {
        machine.loadInPlace(key, keyLength, source, start, end);
      } catch (cause) {
        // A record of another table may be unknown because a later release wrote it.
        const isKnown = key[0] === REVISION_TABLE_BYTE && machine.hasStoredDigest;
        const isMalformed = cause instanceof InvariantViolation || cause instanceof DecodeError;
        if (!isKnown || !isMalformed) throw cause;
        throw new StateCorruption(`the state is damaged (${cause.message})`, { cause });
      }
    });
    for await (const _ of visiting);
  } finally {
    await snapshot.close();
  }
  if (checksDigest && machine.differsFromStoredDigest()) {
    throw new DigestMismatch("the state is damaged (its records do not match their stored digest)");
  }
  machine.finishLoad();
  return snapshot.files !== null;
}

export interface StateLoadingOptions {
  readonly store: DurableStateStore;
  readonly machine: StateMachine;
  readonly sweeper: Pick<CompactionSweeper, "hold">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the state machine has loaded the store. */
  readonly onLoaded: () => void;
  readonly onFatal: (error: Error) => void;
}

/** Loads the state machine from the store, at startup and whenever the state is replaced. */
export class StateLoading {
  readonly #o: StateLoadingOptions;
  /** Serializes replacements of the state. */
  #replaced: Promise<unknown> = Promise.resolve();

  constructor(options: StateLoadingOptions) {
    this.#o = options;
  }

  async load(): Promise<void> {
    await this.#read();
    this.#o.onLoaded();
  }

  async #read(): Promise<void> {
    const { store, machine, clock, logger } = this.#o;
    const startedMs = clock.nowMs();
    const isDirect = await readState(store, machine);
    logger.info("state loaded", {
      index: machine.appliedIndex,
      revision: machine.revision,
      tookMs: Math.round(clock.nowMs() - startedMs),
      way: isDirect ? "tables" : "scan",
    });
  }

  /** Replaces the state by calling `commit`, then loads it. */
  replace(commit: () => Promise<void>): Promise<void> {
    return this.#inTurn(() => this.#replace(commit));
  }

  /** Replaces a damaged state with a received one, unless a Raft snapshot has superseded it. */
  replaceBy(state: StateInstall): Promise<void> {
    return this.#inTurn(async () => {
      if (!state.isReceiving) throw new Error("a newer snapshot replaced the received state");
      await this.#replace(() => state.commit()).catch((error: Error) => {
        this.#o.onFatal(error);
        throw error;
      });
    });
  }

  #inTurn(replace: () => Promise<void>): Promise<void> {
    const replaced = this.#replaced.then(replace);
    this.#replaced = replaced.catch(() => {});
    return replaced;
  }

  /** Stops reads and sweeps immediately, because the underlying records are about to change. */
  async #replace(commit: () => Promise<void>): Promise<void> {
    const { machine, sweeper, onLoaded } = this.#o;
    const release = sweeper.hold();
    machine.reset();
    await commit();
    await this.#read();
    release();
    onLoaded();
  }
}
