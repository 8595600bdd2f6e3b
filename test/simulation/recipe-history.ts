import type { Calls } from "./checks/once.ts";

/** A key that `Lock` or `Campaign` granted, as its holder read it just before the release. */
export interface ServiceHold {
  readonly key: string;
  readonly lease: bigint;
  readonly grantedRevision: number;
  readonly readRevision: number;
}

/** One call of `arriveAndWait` or `enter`. Times are virtual ms; `Infinity` means never. */
export interface BarrierCall {
  readonly party: string;
  readonly lease: bigint;
  /** The newest revision when it began. */
  readonly startRevision: number;
  /** The newest revision when it ended. */
  endRevision: number;
  outcome: "applied" | "not-applied" | "unknown";
  /** 0 unless it passed. */
  generation: number;
  isLast: boolean;
  /** When it last knew that it was inside its phase. */
  insideMs: number;
  /** When its `leave` resolved. */
  leftMs: number;
}

/** What the callers of the services, barriers and transactions asked and were told. */
export class RecipeHistory {
  readonly serviceHolds: ServiceHold[] = [];
  readonly barrierCalls: BarrierCall[] = [];
  readonly transfers: Calls = new Map();

  get operationCount(): number {
    return this.serviceHolds.length + this.barrierCalls.length + this.transfers.size;
  }
}
