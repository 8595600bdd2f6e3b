import { Cron } from "croner";
import { must } from "../../support/arguments/arguments.ts";

/** Machines in different time zones must compute the same moments. */
const TIMEZONE_DEFAULT = "UTC";
/**
 * A pattern without a wildcard or step in its time fields, such as `30 2,14 * * *`, names fixed times of day: each runs once
 * when daylight saving time starts or ends. `0/15` is accepted for `0-59/15`, as in Quartz and @nestjs/schedule.
 */
const DIALECT = { fixedTimeRule: "no-wildcard", sloppyRanges: true } as const;

/** The time from one moment until the next. */
interface Interval {
  /** The time of `latest`, if there is one. Otherwise, the time that was asked for. */
  readonly startMs: number;
  readonly latest: Date | null;
  readonly next: Date | null;
}

/** The valid zones so far, by their lower-case names, because a `DateTimeFormat` is expensive. */
const resolvedTimezones = new Map<string, string>();

/** @throws RangeError */
function resolveTimezone(timeZone: string): string {
  const key = timeZone.toLowerCase();
  try {
    const resolved =
      resolvedTimezones.get(key) ??
      new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
    resolvedTimezones.set(key, resolved);
    return resolved;
  } catch (cause) {
    const expected = 'an IANA time zone such as "Europe/Berlin"';
    throw new RangeError(`timezone must be ${expected}; received ${JSON.stringify(timeZone)}`, {
      cause,
    });
  }
}

/** The moments that match a cron pattern in a time zone. All are whole seconds. */
export class CronTimes {
  readonly pattern: string;
  readonly timezone: string;
  /** The IANA name of the zone that the runtime takes `timezone` for. */
  readonly resolvedTimezone: string;
  /** The last result. An idle schedule asks for it every few seconds, and computing it is slow. */
  #interval: Interval | null = null;

  /** @throws TypeError or RangeError for an invalid pattern or time zone, or a pattern that never matches */
  constructor(pattern: string, timezone: string = TIMEZONE_DEFAULT) {
    must(typeof pattern === "string", "cron", 'a pattern such as "0 3 * * *"', pattern);
    must(typeof timezone === "string", "timezone", 'a string such as "Europe/Berlin"', timezone);
    this.resolvedTimezone = resolveTimezone(timezone);
    this.pattern = pattern;
    this.timezone = timezone;
    const now = new Date();
    if (this.after(now) === null && this.latest(now) === null) {
      throw new RangeError(`cron: ${JSON.stringify(pattern)} does not match any future time`);
    }
  }

  /** The first moment after `time`; null if there is none. */
  after(time: Date): Date | null {
    const { next } = this.#intervalAt(time);
    return next && new Date(next);
  }

  /** The last moment up to `time`, inclusive; null if there is none. */
  latest(time: Date): Date | null {
    const { latest } = this.#intervalAt(time);
    return latest && new Date(latest);
  }

  #intervalAt(time: Date): Interval {
    const known = this.#interval;
    const timeMs = time.getTime();
    if (known && known.startMs <= timeMs && (known.next === null || time < known.next))
      return known;
    const cron = this.#parse();
    const [latest = null] = cron.previousRuns(1, new Date(timeMs + 1));
    this.#interval = { startMs: latest?.getTime() ?? timeMs, latest, next: cron.nextRun(time) };
    return this.#interval;
  }

  /** The result is not kept, because it has a table of 10,000 years. @throws TypeError */
  #parse(): Cron {
    const { pattern, timezone } = this;
    try {
      return new Cron(pattern, { ...DIALECT, paused: true, timezone });
    } catch (refusal) {
      const why = (refusal as Error).message.replace(/^CronPattern: /, "");
      const expected = 'a pattern such as "0 3 * * *"';
      throw new TypeError(`cron must be ${expected}; received ${JSON.stringify(pattern)}: ${why}`);
    }
  }
}
