/**
 * The keys and values that `once` and schedules store, within the client's namespace. Other programs read them, and
 * docs/inside/job-keys.md describes them.
 */

import { jsonOrNull, type KeyValue } from "../../etcd/kv/key-value.ts";
import { Fence } from "../../ownership/fence.ts";
import { nameOf } from "../../support/arguments/arguments.ts";

const PREFIX = "conclave.jobs/";
/** The prefix of the records of all `once` jobs. */
export const ONCE_PREFIX: string = `${PREFIX}once/`;

/** The keys of one schedule. A moment is a time in ISO format: UTC, 24 characters, so that keys sort by time. */
export interface ScheduleKeys {
  readonly definition: string;
  /** Holds a moment. No run up to it is created any more, even if its record was deleted. */
  readonly floor: string;
  /** Prefix of the run records, followed by the moment. */
  readonly runs: string;
  /** Prefix of the markers of unfinished runs, followed by the moment. */
  readonly open: string;
  /** Held during a run. Followed by `@` and the moment if runs may overlap. */
  readonly lock: string;
}

/** Encodes slashes, so that the keys and locks of one name are never nested under those of another. */
const encodeName = (name: unknown): string => encodeURIComponent(nameOf(name));

export function onceKeys(name: unknown): { readonly record: string; readonly lock: string } {
  const part = encodeName(name);
  return { record: `${ONCE_PREFIX}${part}`, lock: `${PREFIX}lock/once/${part}` };
}

export function scheduleKeys(name: unknown): ScheduleKeys {
  const part = encodeName(name);
  return {
    definition: `${PREFIX}schedule/${part}`,
    floor: `${PREFIX}floor/${part}`,
    runs: `${PREFIX}run/${part}/`,
    open: `${PREFIX}open/${part}/`,
    lock: `${PREFIX}lock/schedule/${part}`,
  };
}

/** The moment at the end of the key of a run or a marker. */
export const momentIn = (key: string): string => key.slice(key.lastIndexOf("/") + 1);

/**
 * The state of a run.
 * - `due`: waiting for a process to start it
 * - `running`: started; also after a crash, until another process takes over
 * - `done`: the function returned
 * - `failed`: the function threw or crashed, and is not retried
 * - `skipped`: never started, because another run was in progress or a later one was due
 */
export type RunState = "due" | "running" | "done" | "failed" | "skipped";

/** The stored value of a run, as JSON. Times are from the clock of the machine that ran it. */
export interface RunRecord {
  readonly state: RunState;
  /** Attempts started. */
  readonly attempt: number;
  /** Attempts that threw or timed out, unless an outage was the cause. */
  readonly failures: number;
  /** Attempts whose process crashed or lost its lock. */
  readonly crashes: number;
  readonly isManual?: boolean;
  readonly host?: string;
  readonly pid?: number;
  readonly fence?: number;
  readonly startedAt?: string;
  readonly endedAt?: string;
  /** The encoded result. Absent if the function returned undefined. */
  readonly result?: string;
  /** Why the run failed or was skipped, or why its result is absent. */
  readonly error?: string;
  /** The Raft term in which the record's lease was granted. */
  readonly leaseTerm?: number;
  /** How long the record is kept, if it has no lease because the user was at its lease limit. */
  readonly keepMs?: number;
}

export const DUE: RunRecord = { state: "due", attempt: 0, failures: 0, crashes: 0 };

export const isFinal = ({ state }: RunRecord): boolean => state !== "due" && state !== "running";

/** The stored value of a schedule, as JSON. */
export interface Definition {
  readonly cron: string;
  readonly timezone: string;
  readonly missed: string;
  readonly overlap: boolean;
  /** When this pattern and time zone took effect. Earlier moments do not count as missed. */
  readonly since: string;
  /** The moment after the last recorded one; null if there is none. */
  readonly next: string | null;
}

type FieldChecks<Value> = Readonly<Record<keyof Value, (field: unknown) => boolean>>;

const STATES: readonly unknown[] = ["due", "running", "done", "failed", "skipped"];
const isText = (field: unknown): boolean => typeof field === "string";
const isCount = (field: unknown): boolean => Number.isSafeInteger(field) && Number(field) >= 0;

/** Other programs may write these values, so a field that is missing or invalid gets its default. */
function parse<Value>(text: string, defaults: Value, checks: FieldChecks<Value>): Value {
  const valid = Object.entries(jsonOrNull(text) ?? {}).filter(
    ([name, field]) => Object.hasOwn(checks, name) && checks[name as keyof Value](field),
  );
  return { ...defaults, ...Object.fromEntries(valid) };
}

export function runRecordOf(text: string): RunRecord {
  return parse(text, DUE, {
    state: (field) => STATES.includes(field),
    isManual: (field) => field === true,
    ...{ attempt: isCount, failures: isCount, crashes: isCount, pid: isCount, fence: isCount },
    ...{ leaseTerm: isCount, keepMs: isCount },
    ...{ host: isText, startedAt: isText, endedAt: isText, result: isText, error: isText },
  });
}

export function definitionOf(text: string): Definition {
  const defaults = { cron: "", timezone: "", missed: "", overlap: false, since: "", next: null };
  return parse<Definition>(text, defaults, {
    overlap: (field) => typeof field === "boolean",
    ...{ cron: isText, timezone: isText, missed: isText, since: isText, next: isText },
  });
}

/**
 * The record of one scheduled run. `startedAt` and `endedAt` are from the clock of the machine that ran it.
 *
 * @example
 * ```ts
 * await using report = client.schedule("report", "0 3 * * *", async () => "sent");
 * await report.runNow();
 * for (const run of await report.runs({ limit: 3 })) {
 *   const { moment, isManual, state, attempt, fence, host, pid, startedAt, endedAt } = run;
 *   console.log(moment, isManual ? "manual" : "scheduled", state, `attempt ${attempt}, fence ${fence}`);
 *   console.log(`process ${pid} on ${host}, from ${startedAt} to ${endedAt}`, run.result ?? run.error);
 * }
 * ```
 */
export interface RunReport {
  /** The scheduled time; for a manual run, the time of the request. */
  readonly moment: Date;
  /** A run that waits for a retry is `"due"`. For `"failed"` and `"skipped"`, `error` gives the reason. */
  readonly state: RunState;
  /** Whether the run was requested manually. */
  readonly isManual: boolean;
  /** The number of attempts started. */
  readonly attempt: number;
  /** The fence of the last attempt; null before the first. */
  readonly fence: Fence | null;
  /** The host name of the last attempt. */
  readonly host: string | null;
  /** The process id of the last attempt. */
  readonly pid: number | null;
  /** When the last attempt started; null before the first. */
  readonly startedAt: Date | null;
  /** When the last attempt ended; null while it is running, and after a crash. */
  readonly endedAt: Date | null;
  /** The result as stored: JSON, unless there is a codec. */
  readonly result: string | null;
  /** Why the last attempt failed, or why the run was skipped. */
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
