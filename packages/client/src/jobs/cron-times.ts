import type { Cron } from "croner";
import { must } from "../arguments.ts";
import type { Runtime } from "../runtime.ts";

/** Machines in different time zones must compute the same moments. */
const TIMEZONE_DEFAULT = "UTC";
/**
 * A pattern without a wildcard or step in its time fields, such as `30 2,14 * * *`, names fixed times of day: each runs once
 * when daylight saving time starts or ends. `0/15` is accepted for `0-59/15`, as in Quartz and @nestjs/schedule.
 */
const DIALECT = { fixedTimeRule: "no-wildcard", sloppyRanges: true } as const;

/** The moments that match a cron pattern in a time zone. All are whole seconds. */
export interface CronTimes {
  readonly pattern: string;
  readonly timezone: string;
  /** The first moment after `time`; null if there is none. */
  after(time: Date): Date | null;
  /** The last moment up to `time`, inclusive; null if there is none. */
  latest(time: Date): Date | null;
}

/**
 * The parser is the SDK's largest dependency, so only programs that have a schedule load it.
 * @throws TypeError or RangeError for an invalid pattern or time zone, or a pattern that never matches
 */
export async function cronTimes(
  runtime: Runtime,
  pattern: string,
  timezone: string = TIMEZONE_DEFAULT,
): Promise<CronTimes> {
  const expected = 'a pattern such as "0 3 * * *"';
  must(typeof pattern === "string", "cron", expected, pattern);
  checkTimezone(timezone);
  const Parser = runtime.Cron ?? (await import("croner")).Cron;
  let cron: Cron;
  try {
    cron = new Parser(pattern, { ...DIALECT, paused: true, timezone });
  } catch (refusal) {
    const why = (refusal as Error).message.replace(/^CronPattern: /, "");
    throw new TypeError(`cron must be ${expected}; received ${JSON.stringify(pattern)}: ${why}`);
  }
  const after = (time: Date) => cron.nextRun(time);
  const latest = (time: Date) => cron.previousRuns(1, new Date(time.getTime() + 1))[0] ?? null;
  const now = new Date();
  if (after(now) !== null || latest(now) !== null) return { pattern, timezone, after, latest };
  throw new RangeError(`cron: ${JSON.stringify(pattern)} does not match any future time`);
}

function checkTimezone(timezone: string): void {
  must(typeof timezone === "string", "timezone", 'a string such as "Europe/Berlin"', timezone);
  try {
    new Intl.DateTimeFormat("en", { timeZone: timezone });
  } catch (cause) {
    const message = `timezone must be an IANA time zone such as "Europe/Berlin"; received ${JSON.stringify(timezone)}`;
    throw new RangeError(message, { cause });
  }
}
