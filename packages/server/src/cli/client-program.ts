/**
 * Runs a command against a cluster, and ends the process. For any other command it does nothing.
 * It is built as one file, which loads much faster than the chunks of `program.ts`.
 */
import { invocationOf } from "../process/process-host.ts";
import { runProgram } from "../process/run-program.ts";
import { runClientCommand } from "./client/command.ts";
import { isClientCommand } from "./client/usage.ts";
import { isHelpWanted, withCommandFirst } from "./command-words.ts";
import { escapingHost } from "./escaping-host.ts";
import { flushedAfter } from "./flushed-after.ts";

const [command = "", ...rest] = withCommandFirst(invocationOf(process.argv).args);
// Most forms of `snapshot` work on a file.
if (isClientCommand(command) && command !== "snapshot" && !isHelpWanted(command, rest)) {
  await runProgram((host) =>
    flushedAfter(host, () => runClientCommand(escapingHost(host), command, rest)),
  );
}
