import { assert, byteStringOf } from "@conclave/base";
import type { LogIndex } from "@conclave/raft";
import { META } from "@conclave/state-machine";
import type { RecordVisitor } from "../level-files/read-tables.ts";
import type { HeldFiles, HeldRecords } from "./held-records.ts";
import { RESERVED_KEYS, type StateRecord, type StateSnapshot } from "./state-store.ts";
import { isMilestoneBytes } from "./write-chain.ts";

/** Sorts before every other record of the state. */
const APPLIED_KEY = Buffer.from(META.applied);

/** A database's held records as a state: with the applied record of its last write, and without the store's internal records. */
export class StoreSnapshot implements StateSnapshot {
  readonly appliedIndex: LogIndex;
  readonly applied: Uint8Array | null;
  readonly #held: HeldRecords;
  readonly #onMilestone: (key: string) => void;

  constructor(
    held: HeldRecords,
    { appliedIndex, applied }: Pick<StateSnapshot, "appliedIndex" | "applied">,
    onMilestone: (key: string) => void = () => {},
  ) {
    this.appliedIndex = appliedIndex;
    this.applied = applied;
    this.#held = held;
    this.#onMilestone = onMilestone;
  }

  get files(): HeldFiles | null {
    return this.#held.files;
  }

  async *visit(visit: RecordVisitor, from = "", to = RESERVED_KEYS): AsyncGenerator<void> {
    assert(to <= RESERVED_KEYS, "the range includes reserved keys");
    const { applied } = this;
    if (applied !== null && META.applied >= from && META.applied < to) {
      visit(APPLIED_KEY, APPLIED_KEY.length, applied, 0, applied.length);
    }
    const visitState: RecordVisitor = (key, keyLength, source, start, end) => {
      if (isMilestoneBytes(key, keyLength)) this.#onMilestone(byteStringOf(key, 0, keyLength));
      else if (!isAppliedKey(key, keyLength)) visit(key, keyLength, source, start, end);
    };
    yield* this.#held.visit(from, to, visitState);
  }

  async *scan(from?: string, to?: string): AsyncGenerator<readonly StateRecord[]> {
    const chunk: StateRecord[] = [];
    const copy: RecordVisitor = (key, keyLength, source, start, end) => {
      chunk.push([byteStringOf(key, 0, keyLength), Buffer.from(source.subarray(start, end))]);
    };
    for await (const _ of this.visit(copy, from, to)) yield chunk.splice(0);
    yield chunk;
  }

  close(): Promise<void> {
    return this.#held.release();
  }
}

/** A database from before milestones also has the applied record as an ordinary record, which is outdated. */
function isAppliedKey(key: Uint8Array, keyLength: number): boolean {
  return keyLength === APPLIED_KEY.length && APPLIED_KEY.every((byte, at) => key[at] === byte);
}
