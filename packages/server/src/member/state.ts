import type { Timer } from "@conclave/base";
import type { Raft } from "@conclave/raft";
import {
  KeyValueHash,
  type RefusedResult,
  StateMachine,
  TABLE,
  TurnBudget,
} from "@conclave/state-machine";
import type { ResponseHeader } from "@conclave/wire";
import type { StateInstall } from "../storage/state/state-install.ts";
import type { DurableStateStore } from "../storage/state/state-store.ts";
import { CompactionSweeper } from "./compaction-sweeper.ts";
import { CrowdPace } from "./crowd-pace.ts";
import { defragment } from "./defragment.ts";
import { LongReads } from "./long-reads.ts";
import type { MemberOptions } from "./member-options.ts";
import type { SlowRequests } from "./slow-requests.ts";
import { StateLoading } from "./state-loading.ts";

/** What the store always holds beside keys: how far it is. Counted, so that no store looks empty. */
const BOOKKEEPING_BYTES = 64;

/** Keys and events that lagging watchers are given in one turn. Count. */
const CATCH_UP_BUDGET = 2_000;

/** Reads that are answered at once in one turn: some tens of milliseconds, or 32 MB. Keys passed over. */
const READ_BUDGET = 128_000;
/** Events that are encoded for watchers in one turn, as the changes are applied. Bytes. */
const WATCH_BUDGET_BYTES = 32 * 1024 * 1024;

export type MemberStateOptions = Pick<
  MemberOptions,
  | "id"
  | "clusterId"
  | "founders"
  | "storage"
  | "clock"
  | "defer"
  | "logger"
  | "valueCacheBytesMax"
  | "watchResponseBytesMax"
  | "watchProgressIntervalMs"
  | "diskSpace"
  | "onFatal"
>;

/** A part of the member that follows the state. */
export interface StateListener {
  /** The machine holds a state that was read from the store: at boot, or in place of another one. */
  onLoaded(): void;
}

/**
 * What the log amounts to, as this member has it: the state machine, the store behind it, and all that reads or tidies it a
 * slice at a time. It knows of consensus only what the headers of answers carry, and whether the log is whole.
 */
export class MemberState {
  readonly machine: StateMachine;
  readonly store: DurableStateStore;
  readonly sweeper: CompactionSweeper;
  readonly longReads: LongReads;
  /** Runs a callback at the end of this turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  readonly #o: MemberStateOptions;
  readonly #raft: Pick<Raft, "term" | "isRecovering">;
  readonly #loading: StateLoading;
  readonly #crowdPace: CrowdPace;
  #listeners: readonly StateListener[] = [];
  /** Bounded by the calls that clients may have open. */
  #awaitingLoad: (() => void)[] = [];
  #progressTimer: Timer | null = null;
  #isCatchingUp = false;
  #isStopped = false;

  constructor(
    options: MemberStateOptions,
    raft: Pick<Raft, "term" | "isRecovering">,
    slowRequests: SlowRequests,
  ) {
    const { clock, defer, founders, valueCacheBytesMax } = options;
    const { store } = options.storage;
    this.#o = options;
    this.#raft = raft;
    this.store = store;
    this.defer = defer;
    this.machine = new StateMachine({
      store,
      // Raised before a grant is proposed: members need not agree on their election timeouts for that.
      leaseTtlSecondsMin: 1,
      ...(valueCacheBytesMax === undefined ? {} : { valueCacheBytesMax }),
      founders,
      readBudget: new TurnBudget(READ_BUDGET, defer),
      watch: {
        budget: new TurnBudget(WATCH_BUDGET_BYTES, defer),
        responseBytesMax: options.watchResponseBytesMax ?? Number.POSITIVE_INFINITY,
        header: () => this.header(0),
        onCatchUpNeeded: () => this.#catchUp(),
        onCrowdServed: (watchers) => this.#crowdPace.onServed(watchers),
      },
    });
    this.#crowdPace = new CrowdPace(clock, () => this.machine.watchHub.releaseCrowds());
    this.sweeper = new CompactionSweeper({ machine: this.machine, store, defer });
    this.longReads = new LongReads({
      slowRequests,
      clock,
      defer,
      isReadable: () => this.machine.isLoaded && !this.#isStopped,
    });
    this.#loading = new StateLoading({
      store,
      machine: this.machine,
      sweeper: this.sweeper,
      clock,
      logger: options.logger,
      onLoaded: () => this.#onLoaded(),
      onFatal: options.onFatal,
    });
  }

  /** Tells these parts, in this order, of each state that is loaded. */
  tell(listeners: readonly StateListener[]): void {
    this.#listeners = listeners;
  }

  /** Reads what the store holds. */
  load(): Promise<void> {
    return this.#loading.load();
  }

  start(): void {
    this.sweeper.wake();
    this.#scheduleProgress();
  }

  /** Waiting readers are told so. */
  stop(): void {
    this.#isStopped = true;
    this.#progressTimer?.cancel();
    this.#crowdPace.stop();
    this.sweeper.stop();
    this.longReads.close();
  }

  /** Puts in place what `commit` makes the state. */
  replace(commit: () => Promise<void>): Promise<void> {
    return this.#loading.replace(commit);
  }

  /** Puts a received state in place of a damaged one. Rejects if a snapshot that Raft wanted came between. */
  replaceBy(state: StateInstall): Promise<void> {
    return this.#loading.replaceBy(state);
  }

  /** What the revisions take that can be read, and what the store takes on the disk: more, until LevelDB has removed what is deleted. */
  async sizesBytes(): Promise<{ readonly inUse: number; readonly total: number }> {
    const onDisk = await this.store.sizeBytes();
    const inUse = this.machine.sizeBytes + BOOKKEEPING_BYTES;
    return { inUse, total: Math.max(onDisk, inUse) };
  }

  /** See {@link ConsensusListener}. */
  onApplied(): void {
    this.sweeper.wake();
  }

  /** See {@link ConsensusListener}. */
  onRecovered(): void {
    this.#wakeReaders();
  }

  /**
   * Calls back when there is a state to read from: at once, but for the moment in which a received snapshot is loaded, and for
   * the time in which a damaged log recovers: the state may have gone back behind what was read here before.
   * For what is read without asking the leader.
   */
  whenLoaded(callback: () => void): void {
    if (this.#isReadable) callback();
    else this.#awaitingLoad.push(callback);
  }

  get #isReadable(): boolean {
    return this.machine.isLoaded && !this.#raft.isRecovering;
  }

  #onLoaded(): void {
    for (const part of this.#listeners) part.onLoaded();
    this.#wakeReaders();
  }

  #wakeReaders(): void {
    if (!this.#isReadable) return;
    const waiting = this.#awaitingLoad;
    this.#awaitingLoad = [];
    for (const callback of waiting) callback();
    this.longReads.wake();
  }

  /** The header of an answer at `revision`. */
  header(revision: number): ResponseHeader {
    const { clusterId, id } = this.#o;
    return { clusterId, memberId: id, revision, raftTerm: this.#raft.term };
  }

  /** See {@link defragment}. */
  defragment(): Promise<string | null> {
    return defragment(this.store, this.machine, this.#o.diskSpace ?? null);
  }

  /** The hash of all revisions up to one, over a consistent view of the store; the sweep of compactions waits. */
  async hashKv(revision: number): Promise<KeyValueHash | RefusedResult> {
    await new Promise<void>((resolve) => this.whenLoaded(resolve));
    const release = this.sweeper.hold();
    const snapshot = await this.store.snapshot();
    try {
      const hash = this.machine.hashKv(revision);
      if (!(hash instanceof KeyValueHash)) return hash;
      const end = String.fromCharCode(TABLE.revision.charCodeAt(0) + 1);
      for await (const chunk of snapshot.scan(TABLE.revision, end)) {
        for (const [key, pair] of chunk) if (!hash.add(key, pair)) break;
      }
      return hash;
    } finally {
      await snapshot.close();
      release();
    }
  }

  /** Watchers without a change to hear of are told now and then how far the store is. */
  #scheduleProgress(): void {
    this.#progressTimer = this.#o.clock.setTimer(this.#o.watchProgressIntervalMs, () => {
      if (this.#isStopped) return;
      this.#scheduleProgress();
      this.machine.watchHub.notifyProgress();
    });
  }

  /** Lets late watchers catch up, a slice in each turn. */
  #catchUp(): void {
    if (this.#isCatchingUp) return;
    this.#isCatchingUp = true;
    this.#o.defer(() => {
      this.#isCatchingUp = false;
      if (this.#isStopped) return;
      if (this.machine.watchHub.catchUp(CATCH_UP_BUDGET)) this.#catchUp();
    });
  }
}
