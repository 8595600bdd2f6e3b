export type { ServerOptions } from "./config/options.ts";
export { ConfigError } from "./config/values.ts";
export { type RunningServer, type ServerServices, startServer } from "./lifecycle/server.ts";
export { type LogFormat, type Logger, type LogLevel, silentLogger } from "./observe/logger.ts";
export { DataDirectoryError, type DataDirectoryErrorCode } from "./storage/disk/errors.ts";
