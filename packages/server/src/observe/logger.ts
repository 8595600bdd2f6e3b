import { isError } from "@conclave/base";

/** The log levels, named as in etcd's `--log-level`, from least to most severe. */
export const logLevels = ["debug", "info", "warn", "error", "panic", "fatal"] as const;
/** The severity of a log entry. */
export type LogLevel = (typeof logLevels)[number];

/** The log formats, named as in etcd's `--log-format`: "console" is human-readable text, and "json" is one object per line. */
export const logFormats = ["console", "json"] as const;

/** How log lines are written: as text for a terminal, or as JSON. */
export type LogFormat = (typeof logFormats)[number];

export function isLogLevel(text: string): text is LogLevel {
  return (logLevels as readonly string[]).includes(text);
}

export function isLogFormat(text: string): text is LogFormat {
  return (logFormats as readonly string[]).includes(text);
}

/** The value of a log field. IDs are bigints, and are printed in hexadecimal as in etcd's tools. Never log user values, which may be secrets. */
export type LogFieldValue = string | number | bigint | boolean | null | Error | readonly string[];
export type LogFields = Readonly<Record<string, LogFieldValue | undefined>>;

/** A structured logger. Messages are constant strings, and variable data goes in fields. */
export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** Logs a fatal error. The caller is responsible for ending the process. */
  fatal(message: string, fields?: LogFields): void;
  /** Returns a logger that adds these fields to every line. */
  with(fields: LogFields): Logger;
  /** Returns whether a level is enabled, so that callers can skip computing expensive fields. */
  isEnabled(level: LogLevel): boolean;
}

export interface LoggerOptions {
  /** Less severe lines are dropped. */
  readonly level: LogLevel;
  readonly format: LogFormat;
  /** Receives one line with its newline. Must not throw, because a full disk must not stop the member. */
  readonly write: (line: string, level: LogLevel) => void;
  /** The wall clock, used only for timestamps. */
  readonly now: () => Date;
}

/** Longer string fields are truncated to this many characters, so that one line cannot fill a disk. */
export const LOG_FIELD_LENGTH_MAX = 4096;

export function createLogger(options: LoggerOptions): Logger {
  return new StructuredLogger(options, {});
}

/** A logger that discards everything. */
export const silentLogger: Logger = {
  debug: ignore,
  info: ignore,
  warn: ignore,
  error: ignore,
  fatal: ignore,
  with: () => silentLogger,
  isEnabled: () => false,
};

function ignore(): void {}

class StructuredLogger implements Logger {
  readonly #options: LoggerOptions;
  readonly #fields: LogFields;
  readonly #rankMin: number;

  constructor(options: LoggerOptions, fields: LogFields) {
    this.#options = options;
    this.#fields = fields;
    this.#rankMin = logLevels.indexOf(options.level);
  }

  debug(message: string, fields?: LogFields): void {
    this.#log("debug", message, fields);
  }

  info(message: string, fields?: LogFields): void {
    this.#log("info", message, fields);
  }

  warn(message: string, fields?: LogFields): void {
    this.#log("warn", message, fields);
  }

  error(message: string, fields?: LogFields): void {
    this.#log("error", message, fields);
  }

  fatal(message: string, fields?: LogFields): void {
    this.#log("fatal", message, fields);
  }

  with(fields: LogFields): Logger {
    return new StructuredLogger(this.#options, { ...this.#fields, ...fields });
  }

  isEnabled(level: LogLevel): boolean {
    return logLevels.indexOf(level) >= this.#rankMin;
  }

  #log(level: LogLevel, message: string, fields: LogFields | undefined): void {
    if (!this.isEnabled(level)) return;
    const time = this.#options.now().toISOString();
    const all = { ...this.#fields, ...fields };
    const line =
      this.#options.format === "json"
        ? jsonLine(level, time, message, all)
        : textLine(level, time, message, all);
    this.#options.write(`${line}\n`, level);
  }
}

/** The keys of etcd's own JSON log: level, ts, msg, then the fields. */
function jsonLine(level: LogLevel, time: string, message: string, fields: LogFields): string {
  const record: Record<string, unknown> = { level, ts: time, msg: cut(message) };
  for (const [name, value] of Object.entries(fields)) {
    // A field must not overwrite the line's level, time or message.
    if (value !== undefined) record[name in record ? `field.${name}` : name] = jsonValue(value);
  }
  return escapeControls(JSON.stringify(record));
}

function jsonValue(value: LogFieldValue): unknown {
  if (typeof value === "bigint") return value.toString(16);
  if (typeof value === "string") return cut(value);
  if (isError(value)) return cut(errorText(value));
  if (Array.isArray(value)) return value.map(cut);
  return value;
}

/** `03:04:05.678 warn  message  name=value`: the date is left to `--log-format json`. */
function textLine(level: LogLevel, time: string, message: string, fields: LogFields): string {
  const clock = time.slice(11, 23);
  let line = `${clock} ${level.padEnd(5)} ${cut(message)}`;
  for (const [name, value] of Object.entries(fields)) {
    if (value !== undefined) line += `  ${name}=${textValue(value)}`;
  }
  return escapeControls(line);
}

function textValue(value: LogFieldValue): string {
  if (typeof value === "bigint") return value.toString(16);
  if (isError(value)) return quoteIfNeeded(errorText(value));
  if (Array.isArray(value)) return value.map(quoteIfNeeded).join(",");
  return quoteIfNeeded(String(value));
}

function quoteIfNeeded(text: string): string {
  return /^[^\s"=]+$/.test(text) ? cut(text) : JSON.stringify(cut(text));
}

/** Formats an error with its causes. The stack is included only for bugs, where it is the only clue. */
function errorText(error: Error): string {
  const isBug = error.name === "InvariantViolation" || error.name === "TypeError";
  const own = isBug && error.stack !== undefined ? error.stack : `${error.name}: ${error.message}`;
  return isError(error.cause) ? `${own} (caused by ${errorText(error.cause)})` : own;
}

function cut(text: string): string {
  if (text.length <= LOG_FIELD_LENGTH_MAX) return text;
  return `${text.slice(0, LOG_FIELD_LENGTH_MAX)}… (${text.length} characters)`;
}

/**
 * Peers and clients choose some of what is logged (names, paths, error texts). Control characters and
 * bidirectional overrides could forge lines or drive a terminal, so they come out as \uXXXX.
 */
function escapeControls(line: string): string {
  return line.replace(
    /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
