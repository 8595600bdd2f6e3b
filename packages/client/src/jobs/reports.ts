import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import type { CallOptions } from "../limits.ts";
import { Fence } from "../ownership/fence.ts";
import { momentIn, type ScheduleKeys } from "./keys.ts";
import { type RunState, runRecordOf } from "./run-record.ts";

/**
 * One run of a schedule, as it is recorded. Times but `moment` are those of the clock of its machine.
 *
 * @example
 * ```ts
 * await using report = client.schedule("report", "0 3 * * *", async () => "sent");
 * await report.runNow();
 * for (const run of await report.runs({ limit: 3 })) {
 *   const { moment, isManual, state, attempt, fence, host, pid, startedAt, endedAt } = run;
 *   console.log(moment, isManual ? "by hand" : "by timetable", state, `attempt ${attempt}, fence ${fence}`);
 *   console.log(`process ${pid} on ${host}, from ${startedAt} to ${endedAt}`, run.result ?? run.error);
 * }
 * ```
 */
export interface RunReport {
  /** That of the timetable; for a run that somebody asked for, when they did. */
  readonly moment: Date;
  /**
   * `"due"`: it waits to be begun, again after a failure; `"running"`: also after its process crashed, until another takes over;
   * `"skipped"`: it was never begun, and `error` says why.
   */
  readonly state: RunState;
  /** Whether somebody asked for it, and not the timetable. */
  readonly isManual: boolean;
  /** How often it was begun. */
  readonly attempt: number;
  /** Of the last attempt; null before the first. */
  readonly fence: Fence | null;
  /** The machine of the last attempt. */
  readonly host: string | null;
  /** Its process there. */
  readonly pid: number | null;
  /** When the last attempt began; null before the first. */
  readonly startedAt: Date | null;
  /** When the last attempt ended; null while it is under way, and after a crash. */
  readonly endedAt: Date | null;
  /** What the job returned, as it was stored: JSON, unless there is a codec. */
  readonly result: string | null;
  /** Why the last attempt failed, or it was skipped. */
  readonly error: string | null;
}

export function reportOf(pair: KeyValue): RunReport {
  const record = runRecordOf(pair.text);
  const timeOf = (text: string | undefined) => (text === undefined ? null : new Date(text));
  return {
    moment: new Date(momentIn(pair.keyText)),
    state: record.state,
    isManual: record.isManual === true,
    attempt: record.attempt,
    fence: record.fence === undefined ? null : new Fence(record.fence),
    host: record.host ?? null,
    pid: record.pid ?? null,
    startedAt: timeOf(record.startedAt),
    endedAt: timeOf(record.endedAt),
    result: record.result ?? null,
    error: record.error ?? null,
  };
}

/** How many runs are listed. */
export interface RunsOptions extends CallOptions {
  /** Default 10. */
  readonly limit?: number;
}

/** The last runs of a schedule, by their moments, the newest first. */
export async function lastRuns(
  { kv }: ClientContext,
  { runs }: ScheduleKeys,
  { limit = 10, ...options }: RunsOptions,
): Promise<readonly RunReport[]> {
  const { items } = await kv.getAll(
    { prefix: runs },
    { ...options, limit, sort: { by: "key", order: "descend" } },
  );
  return items.map(reportOf);
}
