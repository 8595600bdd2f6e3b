import { hostname } from "node:os";
import { inDoubt, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op } from "../kv/op.ts";
import { Backoff, isOutage, retry } from "../retry.ts";

/**
 * How far a run is.
 * - `due`: nobody works on it; somebody will
 * - `running`: somebody works on it, or crashed at it
 * - `done`: its function returned
 * - `failed`: its function threw, and is not repeated
 * - `skipped`: it was never begun, for another run was under way or a later moment had come
 */
export type RunState = "due" | "running" | "done" | "failed" | "skipped";

/** What is stored of a run, as JSON. Times are those of the runner's clock: for people, and for no decision. */
export interface RunRecord {
  readonly state: RunState;
  /** How often it was begun. */
  readonly attempt: number;
  /** How many of these attempts failed. */
  readonly failures: number;
  /** How many of these attempts ended with their process, or with its lock. */
  readonly crashes: number;
  /** Asked for by somebody, not by the timetable. */
  readonly isManual?: boolean;
  readonly host?: string;
  readonly pid?: number;
  readonly fence?: number;
  readonly startedAt?: string;
  readonly endedAt?: string;
  /** What the codec wrote; without a codec, JSON. Absent if the function returned undefined. */
  readonly result?: string;
  /** Why it failed or was skipped, or why there is no result. */
  readonly error?: string;
}

export const DUE: RunRecord = { state: "due", attempt: 0, failures: 0, crashes: 0 };

/** Of an error's message that is stored. Characters. */
const ERROR_TEXT_MAX = 2_000;
/** Pauses between attempts to write while the cluster is away, ms. */
const PAUSE_MIN_MS = 20;
const PAUSE_MAX_MS = 1_000;

export const RUNNER: { readonly host: string; readonly pid: number } = {
  host: hostname(),
  pid: process.pid,
};

export const isFinal = ({ state }: RunRecord): boolean => state !== "due" && state !== "running";

const STATES: readonly RunState[] = ["due", "running", "done", "failed", "skipped"];
const COUNTS = ["attempt", "failures", "crashes"] as const;
const TEXTS = ["host", "startedAt", "endedAt", "result", "error"] as const;

/** What others may have written there counts as far as it can be understood; the rest is as if the run were new. */
export function runRecordOf(text: string): RunRecord {
  let found: Readonly<Record<string, unknown>> | null = null;
  try {
    found = JSON.parse(text);
  } catch {}
  const { state, fence, pid, isManual, ...rest } = found ?? {};
  const isCount = (value: unknown) => Number.isSafeInteger(value) && (value as number) >= 0;
  const kept = [
    ...COUNTS.filter((name) => isCount(rest[name])),
    ...TEXTS.filter((name) => typeof rest[name] === "string"),
  ].map((name) => [name, rest[name]]);
  return {
    ...DUE,
    ...Object.fromEntries(kept),
    ...(STATES.includes(state as RunState) && { state: state as RunState }),
    ...(isManual === true && { isManual }),
    ...(isCount(fence) && { fence: fence as number }),
    ...(isCount(pid) && { pid: pid as number }),
  };
}

export function errorText(error: unknown): string {
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return text.slice(0, ERROR_TEXT_MAX);
}

/** What a record is replaced with, and on which terms. */
export interface Replacement {
  readonly record: RunRecord;
  readonly guards?: readonly Comparison[];
  /** Done in the same step. */
  readonly ops?: readonly Op<unknown>[];
  readonly leaseId?: bigint | undefined;
  /** Until it aborts, attempts are repeated while the cluster is away. Then one more is made. */
  readonly patience: AbortSignal;
}

/**
 * The record of one run, as it was last seen. Whoever changes it has seen what it replaces, so of two that want to, one does:
 * this, and not the lock, keeps a run from being done twice.
 */
export class RunKey {
  readonly key: string;
  /** Null: there is none. */
  record: RunRecord | null = null;
  /** 0: there is none. */
  modRevision = 0;
  /** Store revision at which it was so. */
  seenAt = 0;
  readonly #context: ClientContext;

  constructor(context: ClientContext, key: string) {
    this.#context = context;
    this.key = key;
  }

  async read(signal: AbortSignal): Promise<void> {
    const { items, revision } = await retry(this.#context.runtime, { signal }, () =>
      this.#context.kv.getAll({ key: this.key }, { signal }),
    );
    this.#see(items[0] ?? null, revision);
  }

  /**
   * Replaces the record if it is as last seen. A lost answer is settled by the next attempt, which finds what was written.
   * @returns false if it was not; what is there then has been seen
   * @throws ConclaveError with outcome `"unknown"` if it may be replaced
   */
  async replace({
    record,
    guards = [],
    ops = [],
    leaseId,
    patience,
  }: Replacement): Promise<boolean> {
    const { clock, prng } = this.#context.runtime;
    const text = JSON.stringify(record);
    const txn = this.#context
      .txn()
      .if(compare({ key: this.key }).modRevision.eq(this.modRevision), ...guards)
      .then(op.put(this.key, text, leaseId === undefined ? {} : { leaseId }), ...ops)
      .else(op.get(this.key));
    const backoff = new Backoff(prng, PAUSE_MIN_MS, PAUSE_MAX_MS);
    let wasUncertain = false;
    for (;;) {
      const isLast = patience.aborted;
      try {
        const done = await txn.commit();
        if (done.succeeded) {
          this.record = record;
          this.modRevision = done.revision;
          this.seenAt = done.revision;
          return true;
        }
        const found = done.results[0];
        this.#see(found, done.revision);
        return wasUncertain && found?.text === text;
      } catch (error) {
        wasUncertain = true;
        if (!isOutage(error) || isLast) throw inDoubt(error);
      }
      await pause(clock, backoff.nextDelayMs(), patience).catch(() => {});
    }
  }

  #see(pair: KeyValue | null, revision: number): void {
    this.seenAt = revision;
    this.record = pair && runRecordOf(pair.text);
    this.modRevision = pair?.modRevision ?? 0;
  }
}
