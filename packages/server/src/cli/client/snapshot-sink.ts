/** The targets of `conclave snapshot save` that must be written to, and not replaced by a file. */
import { closeSync, existsSync, fstatSync, lstatSync, statSync } from "node:fs";
import { isatty } from "node:tty";
import { openNonBlocking } from "../../process/non-blocking.ts";
import { Output } from "../../process/output.ts";
import type { ProcessHost } from "../../process/process-host.ts";
import { UsageError } from "../usage.ts";

export interface Sink extends Disposable {
  readonly name: string;
  /** Waits for the reader. @throws OutputError */
  write(bytes: Uint8Array): Promise<void>;
}

/** @returns null if a file is to be saved at the path @throws UsageError */
export function sinkAt(path: string, host: ProcessHost, stop: AbortSignal): Sink | null {
  if (path === "-") return standardOutput(host);
  if (!existsSync(path)) return null;
  if (isLinkTo(1, path)) return standardOutput(host);
  const stats = statSync(path);
  if (stats.isDirectory()) throw new UsageError(`${path} is a directory; name the file to save to`);
  if (stats.isCharacterDevice()) return pipeAt(path, stop);
  if (isLinkTo(2, path)) {
    throw new UsageError(
      `${path} is standard error, where messages would corrupt the snapshot; name a file, a pipe, or - for standard output`,
    );
  }
  return stats.isFIFO() ? pipeAt(path, stop) : null;
}

function isLinkTo(descriptor: number, path: string): boolean {
  if (!lstatSync(path).isSymbolicLink()) return false;
  const target = statSync(path, { bigint: true });
  const stream = fstatSync(descriptor, { bigint: true });
  return target.dev === stream.dev && target.ino === stream.ino;
}

/** A device such as /dev/null stores nothing, and some systems do not identify their pipes. */
function isOutputShared(): boolean {
  const [output, errors] = [fstatSync(1, { bigint: true }), fstatSync(2, { bigint: true })];
  if (output.isCharacterDevice() || output.ino === 0n) return false;
  return output.dev === errors.dev && output.ino === errors.ino;
}

function standardOutput(host: ProcessHost): Sink {
  if (isatty(1)) {
    throw new UsageError("standard output is a terminal; redirect it, or name the file to save to");
  }
  if (isOutputShared()) {
    throw new UsageError(
      "standard output is also standard error, where messages would corrupt the snapshot; remove 2>&1, or name the file to save to",
    );
  }
  return {
    name: "standard output",
    write(bytes) {
      host.printLine(bytes);
      return host.flush();
    },
    [Symbol.dispose]() {},
  };
}

function pipeAt(path: string, stop: AbortSignal): Sink {
  let descriptor: number | null = null;
  const output = new Output(path, () => {
    descriptor = openNonBlocking(path);
    return descriptor;
  });
  stop.addEventListener("abort", () => output.stopWaiting(stop.reason), { once: true });
  return {
    name: path,
    write(bytes) {
      output.write(bytes);
      return output.flush();
    },
    [Symbol.dispose]() {
      if (descriptor !== null) closeSync(descriptor);
    },
  };
}
