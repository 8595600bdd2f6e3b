import { type RunReport, reportOf } from "@conclave/client/internal";
import type { JobRun } from "@conclave/console";

/** The length of a result or an error in a list. Characters. */
const SHORT_MAX = 200;

/** @param textMax the displayed length of its result and its error, in characters */
export function jobRun(pair: Parameters<typeof reportOf>[0], textMax = SHORT_MAX): JobRun {
  const report: RunReport = reportOf(pair);
  const { state, isManual, attempt, host, pid, result, error } = report;
  return {
    momentMs: msOf(report.moment) ?? 0,
    ...{ state, isManual, attempt, host, pid },
    startedMs: msOf(report.startedAt),
    endedMs: msOf(report.endedAt),
    result: result?.slice(0, textMax) ?? null,
    error: error?.slice(0, textMax) ?? null,
    isCut: Math.max(result?.length ?? 0, error?.length ?? 0) > textMax,
  };
}

/** Null if the time is missing or invalid. */
export function msOf(time: Date | string | null): number | null {
  const ms = time === null ? Number.NaN : new Date(time).getTime();
  return Number.isNaN(ms) ? null : ms;
}

export const isOver = ({ state }: JobRun): boolean => state !== "due" && state !== "running";
