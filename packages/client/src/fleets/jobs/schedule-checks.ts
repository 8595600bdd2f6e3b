/** Finds the schedules that can be parsed, but would not do what was intended. */
import { onAbort } from "../../support/async/abort.ts";
import { isWarningDue, type Once, warn } from "../../support/errors/warn.ts";
import type { CronTimes } from "./cron-times.ts";

/** The schedules of one client that have not been stopped. */
export class ScheduleNames {
  readonly #active = new Set<string>();

  /** @throws TypeError, because two jobs would share the runs, and each would miss some */
  checkIsFree(name: string): void {
    if (!this.#active.has(name)) return;
    throw new TypeError(
      `this client already has a schedule named ${JSON.stringify(name)}; give each job its own ` +
        "name, or close the earlier schedule",
    );
  }

  add(name: string, stopped: AbortSignal): void {
    this.#active.add(name);
    onAbort(stopped, () => this.#active.delete(name));
  }
}

const TIMEZONE_ONCE: Once = { topic: "default time zone" };

/**
 * cron and node-cron use the local time zone. Warns, once per process, if the default of UTC makes
 * a difference to this pattern here.
 */
export function warnOfDefaultTimezone(name: string, times: CronTimes): void {
  const next = isWarningDue("CONCLAVE_JOB", TIMEZONE_ONCE) ? times.after(new Date()) : null;
  if (next === null) return;
  const inLocalTime = new Date(next.getTime() + next.getTimezoneOffset() * 60_000);
  if (times.latest(inLocalTime)?.getTime() === inLocalTime.getTime()) return;
  const local = JSON.stringify(new Intl.DateTimeFormat().resolvedOptions().timeZone);
  warn(
    "CONCLAVE_JOB",
    `the pattern ${JSON.stringify(times.pattern)} of the schedule ${JSON.stringify(name)} is in ` +
      `UTC, not in this machine's time zone. Pass timezone: ${local}, or "UTC" to confirm the default`,
    TIMEZONE_ONCE,
  );
}

/** Abbreviations that the runtime accepts, although people also use them for another zone. */
const AMBIGUOUS_TIMEZONE = /^(ACT|ART|AST|BST|CST|ECT|IST|MIT|NST|SST)$/i;

/** @throws RangeError */
export function refuseAmbiguousTimezone(name: string, times: CronTimes): void {
  if (!AMBIGUOUS_TIMEZONE.test(times.timezone)) return;
  throw new RangeError(
    `the time zone ${JSON.stringify(times.timezone)} of the schedule ${JSON.stringify(name)} is ` +
      `ambiguous, and would be read as ${times.resolvedTimezone}. Pass an IANA name, such as "Europe/London"`,
  );
}

/**
 * AWS EventBridge has six fields with the year last, and requires a `?` for one of the days. With
 * the seconds first, that `?` is the hour or the month.
 * @throws RangeError
 */
export function refuseAwsPattern(name: string, { pattern }: CronTimes): void {
  const fields = pattern.trim().split(/\s+/);
  if (fields.length !== 6 || (fields[2] !== "?" && fields[4] !== "?")) return;
  throw new RangeError(
    `the pattern ${JSON.stringify(pattern)} of the schedule ${JSON.stringify(name)} looks like one ` +
      "for AWS, but the first of six fields is the seconds. Remove the last field, and " +
      "write days of the week as names, such as MON",
  );
}
