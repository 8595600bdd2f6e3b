import type { Client } from "@conclave/client";
import type { ProcessHost } from "../../process/process-host.ts";
import type { ClientCommandName } from "./names.ts";
import type { ArgumentsOf } from "./usage.ts";

/** What a command runs with. */
export interface CommandContext<Arguments> {
  readonly args: Arguments;
  /** Aborts on the first SIGTERM or Ctrl-C, if the command declares `handlesSignals`. */
  readonly stop: AbortSignal;
  readonly host: ProcessHost;
  /**
   * Escapes control characters in strings, but not in bytes. Waits for the write, so a slow reader
   * slows the command.
   * @throws OutputError
   */
  print(...lines: readonly (string | Uint8Array)[]): Promise<void>;
}

/** The context of a command that uses one client from start to end. */
export interface Connected<Name extends ClientCommandName>
  extends CommandContext<ArgumentsOf<Name>> {
  readonly client: Client;
}
