import { isFileOutput, JOURNAL_OUTPUT } from "../observe/log-outputs.ts";
import { isLogFormat, isLogLevel, logFormats, logLevels } from "../observe/logger.ts";
import {
  type LogRotation,
  type ServerConfig,
  type ServerOptions,
  serverDefaults,
} from "./options.ts";
import { checkSetting } from "./values.ts";

type LogSettings = Pick<
  ServerConfig,
  "logLevel" | "logFormat" | "logOutputs" | "logRotation" | "warningApplyDurationMs"
>;

/** Resolves the log settings. @throws ConfigError */
export function logOf(options: ServerOptions): LogSettings {
  const logLevel = options.logLevel ?? serverDefaults.logLevel;
  checkSetting(isLogLevel(logLevel), "logLevel", `must be one of ${logLevels.join(", ")}`);
  const logFormat = options.logFormat ?? null;
  checkSetting(
    logFormat === null || isLogFormat(logFormat),
    "logFormat",
    `must be one of ${logFormats.join(", ")}`,
  );
  const logOutputs = outputsOf(options);
  const warningApplyDurationMs =
    options.warningApplyDurationMs ?? serverDefaults.warningApplyDurationMs;
  checkSetting(warningApplyDurationMs >= 0, "warningApplyDurationMs", "must not be negative");
  return {
    logLevel,
    logFormat,
    logOutputs,
    logRotation: rotationOf(options, logOutputs),
    warningApplyDurationMs,
  };
}

/** As in etcd, "default" means standard error. Duplicates are removed. */
function outputsOf({ logOutputs = [] }: ServerOptions): readonly string[] {
  const outputs = new Set(logOutputs.map((output) => (output === "default" ? "stderr" : output)));
  if (outputs.size === 0) return ["stderr"];
  checkSetting(
    outputs.size === 1 || !outputs.has(JOURNAL_OUTPUT),
    "logOutputs",
    `must not contain other outputs together with ${JOURNAL_OUTPUT}`,
  );
  return [...outputs];
}

const MB = 1024 * 1024;
const DAY_MS = 86_400_000;

/** Follows etcd's rotation library: names are case-insensitive, and 0 means no limit, or 100 MB for the size. */
function rotationOf(options: ServerOptions, outputs: readonly string[]): LogRotation | null {
  const { logRotation = false, logRotationConfig = serverDefaults.logRotationConfig } = options;
  if (!logRotation) return null;
  const fileCount = outputs.filter(isFileOutput).length;
  checkSetting(
    fileCount === 1 || (fileCount === 0 && Boolean(options.auditLog)),
    "logOutputs",
    "must contain exactly one file if log files are rotated, or none if there is an audit log",
  );
  const setting = "logRotationConfig";
  const config = new Map<string, unknown>();
  try {
    for (const [name, value] of Object.entries(JSON.parse(logRotationConfig) as object)) {
      config.set(name.toLowerCase(), value);
    }
  } catch {
    checkSetting(false, setting, `must be JSON such as ${serverDefaults.logRotationConfig}`);
  }
  const limit = (name: string, none: number): number => {
    const value = config.get(name) ?? 0;
    const isLimit = typeof value === "number" && Number.isInteger(value) && value >= 0;
    checkSetting(isLimit, setting, `must have a non-negative integer as ${name}`);
    return value === 0 ? none : value;
  };
  const flag = (name: string): boolean => {
    const value = config.get(name) ?? false;
    checkSetting(typeof value === "boolean", setting, `must have true or false as ${name}`);
    return value;
  };
  return {
    sizeBytesMax: MB * limit("maxsize", 100),
    ageMsMax: DAY_MS * limit("maxage", Infinity),
    filesMax: limit("maxbackups", Infinity),
    isLocalTime: flag("localtime"),
    isCompressed: flag("compress"),
  };
}
