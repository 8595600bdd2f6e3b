/** Warnings about schedules that are valid, but probably do not do what was intended. */
import { onAbort } from "../../support/async/abort.ts";
import { isWarningDue, type Once, warn } from "../../support/errors/warn.ts";
import type { CronTimes } from "./cron-times.ts";

/** The schedules of one client that have not been stopped. */
export class ScheduleNames {
  readonly #active = new Set<string>();

  /** Warns if the name is in use: the two jobs would share its runs, and each would miss some. */
  add(name: string, stopped: AbortSignal): void {
    if (this.#active.has(name)) {
      warn(
        "CONCLAVE_JOB",
        `this client already has a schedule named ${JSON.stringify(name)}, and each run executes ` +
          "only one of the jobs. Give each job its own name, or close the earlier schedule",
      );
      return;
    }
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

export function warnOfAmbiguousTimezone(name: string, times: CronTimes): void {
  if (!AMBIGUOUS_TIMEZONE.test(times.timezone)) return;
  warn(
    "CONCLAVE_JOB",
    `the time zone ${JSON.stringify(times.timezone)} of the schedule ${JSON.stringify(name)} is ` +
      `ambiguous, and is read as ${times.resolvedTimezone}. Pass an IANA name, such as "Europe/London"`,
  );
}

/**
 * AWS EventBridge has six fields with the year last, and requires a `?` for one of the days. With
 * the seconds first, that `?` is the hour or the month.
 */
export function warnOfAwsPattern(name: string, { pattern }: CronTimes): void {
  const fields = pattern.trim().split(/\s+/);
  if (fields.length !== 6 || (fields[2] !== "?" && fields[4] !== "?")) return;
  warn(
    "CONCLAVE_JOB",
    `the pattern ${JSON.stringify(pattern)} of the schedule ${JSON.stringify(name)} looks like one ` +
      "for AWS, but the first of six fields is read as the seconds. Remove the last field, and " +
      "write days of the week as names, such as MON",
  );
}
