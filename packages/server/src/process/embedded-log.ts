/**
 * The log of a member that shares its process, and so its standard streams, with an application.
 */
import { systemClock } from "@conclave/base";
import type { ServerConfig } from "../config/options.ts";
import { BackgroundWriter } from "../observe/background-writer.ts";
import type { Logger } from "../observe/logger.ts";
import { MemberLog } from "./member-log.ts";
import { isRegularFile, reopenNonBlocking } from "./non-blocking.ts";
import { BACKLOG_BYTES_MAX, Output } from "./output.ts";

type StandardStream = typeof process.stdout | typeof process.stderr;

interface Writer {
  write(text: string | Uint8Array): void;
}

/** All members of a process share them, so that a terminal is opened only once. */
const writers = new Map<StandardStream, Writer | null>();

export function embeddedLog(config: ServerConfig): Logger {
  const host = {
    environment: process.env,
    isTerminal: process.stderr.isTTY === true,
    printLine: (text: string | Uint8Array) => print(process.stdout, text),
    printError: (text: string) => print(process.stderr, text),
    now: () => new Date(),
  };
  return MemberLog.open(host, systemClock({ keepsProcessAlive: false }), config).logger;
}

function print(stream: StandardStream, text: string | Uint8Array): void {
  const own = writers.getOrInsertComputed(stream, writerFor);
  // An application that has replaced `write`, such as a test runner, expects to see the lines.
  const writer = Object.hasOwn(stream, "write") ? null : own;
  if (writer) writer.write(text);
  else if (stream.writableLength < BACKLOG_BYTES_MAX) stream.write(text);
}

/** Node blocks when it writes to a terminal or a file. Returns null for other streams. */
function writerFor({ fd, isTTY }: StandardStream): Writer | null {
  if (isRegularFile(fd)) return new BackgroundWriter({ descriptor: fd });
  const descriptor = isTTY ? reopenNonBlocking(fd) : null;
  if (descriptor === null) return null;
  return new Output("the terminal", () => descriptor, { keepsProcessAlive: false });
}
