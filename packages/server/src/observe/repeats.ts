import type { Clock } from "@conclave/base";
import type { LogFields, Logger, LogLevel } from "./logger.ts";

/** Lines with one message in a second. Count. */
export const REPEATS_MAX = 5;
const PERIOD_MS = 1_000;

type Level = Exclude<LogLevel, "panic" | "fatal" | "debug">;

/**
 * The last resort against a log that fills a disk: whatever goes wrong ten times a second is said five times, then only counted. What varies
 * is in the fields of a line, so its message tells what happened. At level debug all is wanted.
 */
export function limitingRepeats(logger: Logger, clock: Clock): Logger {
  const said = new Map<string, number>();
  let isPeriodOpen = false;
  const endPeriod = (): void => {
    isPeriodOpen = false;
    for (const [key, count] of said) {
      const [level, message] = [key.slice(0, key.indexOf(" ")), key.slice(key.indexOf(" ") + 1)];
      if (count > REPEATS_MAX) {
        logger[level as Level](`${message}: similar messages suppressed`, {
          count: count - REPEATS_MAX,
        });
      }
    }
    said.clear();
  };
  const limited = (inner: Logger): Logger => {
    const sayer =
      (level: Level) =>
      (message: string, fields?: LogFields): void => {
        if (!isPeriodOpen) clock.setTimer(PERIOD_MS, endPeriod);
        isPeriodOpen = true;
        const key = `${level} ${message}`;
        const count = (said.get(key) ?? 0) + 1;
        said.set(key, count);
        if (count <= REPEATS_MAX) inner[level](message, fields);
      };
    return {
      debug: (message, fields) => inner.debug(message, fields),
      info: sayer("info"),
      warn: sayer("warn"),
      error: sayer("error"),
      fatal: (message, fields) => inner.fatal(message, fields),
      with: (fields) => limited(inner.with(fields)),
      isEnabled: (level) => inner.isEnabled(level),
    };
  };
  return limited(logger);
}
