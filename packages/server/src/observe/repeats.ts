import type { Clock } from "@conclave/base";
import type { LogFields, Logger, LogLevel } from "./logger.ts";

/** Maximum number of lines per second with the same message. */
export const REPEATS_MAX = 5;
const PERIOD_MS = 1_000;

type Level = Exclude<LogLevel, "panic" | "fatal" | "debug">;

/**
 * The last defense against a log that fills the disk: beyond {@link REPEATS_MAX} per second, lines with the same message are only counted. The
 * message identifies the event, because variable data is in the fields. Debug and fatal lines are never suppressed.
 */
export function limitingRepeats(logger: Logger, clock: Clock): Logger {
  const counts = new Map<string, number>();
  let isPeriodOpen = false;
  const endPeriod = (): void => {
    isPeriodOpen = false;
    for (const [key, count] of counts) {
      const [level, message] = [key.slice(0, key.indexOf(" ")), key.slice(key.indexOf(" ") + 1)];
      if (count > REPEATS_MAX) {
        logger[level as Level](`${message}: similar messages suppressed`, {
          count: count - REPEATS_MAX,
        });
      }
    }
    counts.clear();
  };
  const limited = (inner: Logger): Logger => {
    const methodFor =
      (level: Level) =>
      (message: string, fields?: LogFields): void => {
        if (!isPeriodOpen) clock.setTimer(PERIOD_MS, endPeriod);
        isPeriodOpen = true;
        const key = `${level} ${message}`;
        const count = (counts.get(key) ?? 0) + 1;
        counts.set(key, count);
        if (count <= REPEATS_MAX) inner[level](message, fields);
      };
    return {
      debug: (message, fields) => inner.debug(message, fields),
      info: methodFor("info"),
      warn: methodFor("warn"),
      error: methodFor("error"),
      fatal: (message, fields) => inner.fatal(message, fields),
      with: (fields) => limited(inner.with(fields)),
      isEnabled: (level) => inner.isEnabled(level),
    };
  };
  return limited(logger);
}
