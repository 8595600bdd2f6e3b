import type { Clock } from "@conclave/base";
import type { LogFields, Logger, LogLevel } from "./logger.ts";

/** Minimum interval between identical lines. */
const EVERY_MS = 60_000;
/** Maximum number of remembered lines. The least recently logged one is evicted. */
const LINES_MAX = 1_000;

/**
 * A logger for events that a peer or a client can trigger many times per second. A line that is identical to one from the last minute is only
 * counted, and the next one that is logged includes the count.
 */
export function rateLimited(logger: Logger, clock: Clock): Logger {
  const recent = new Map<string, { readonly loggedMs: number; suppressed: number }>();
  const methodFor =
    (level: Exclude<LogLevel, "panic" | "fatal">) =>
    (message: string, fields: LogFields = {}): void => {
      const line = `${level} ${message} ${Object.values(fields).join()}`;
      const nowMs = clock.nowMs();
      const last = recent.get(line);
      if (last !== undefined && nowMs - last.loggedMs < EVERY_MS) {
        last.suppressed += 1;
        return;
      }
      recent.delete(line);
      recent.set(line, { loggedMs: nowMs, suppressed: 0 });
      if (recent.size > LINES_MAX) recent.delete(recent.keys().next().value!);
      const times = last !== undefined && last.suppressed > 0 ? { times: last.suppressed + 1 } : {};
      logger[level](message, { ...fields, ...times });
    };
  return {
    debug: methodFor("debug"),
    info: methodFor("info"),
    warn: methodFor("warn"),
    error: methodFor("error"),
    fatal: (message, fields) => logger.fatal(message, fields),
    with: (fields) => rateLimited(logger.with(fields), clock),
    isEnabled: (level) => logger.isEnabled(level),
  };
}
