import { CONNECTION_OPTIONS } from "../../../packages/server/src/cli/client/connection-options.ts";
import { clientCommands } from "../../../packages/server/src/cli/client/usage.ts";
import { commandHelpText, commandNames } from "../../../packages/server/src/cli/help.ts";
import type { Names } from "./names.ts";

/** Every command and subcommand, and each of their options as `COMMAND --option`. */
export function offeredCommands(): Names {
  const names: string[] = [];
  for (const command of commandNames) {
    for (const words of [[command], ...subcommandsOf(command).map((each) => [command, each])]) {
      const prefix = words.join(" ");
      const help = commandHelpText(command, words.slice(1)) ?? "";
      names.push(prefix, ...optionsIn(help).map((option) => `${prefix} ${option}`));
    }
  }
  return { ...Object.fromEntries(names.map((name) => [name, "offered"])), ...declaredOptions() };
}

/** Named as `conclave COMMAND a|b`, or each on a line of its own. */
function subcommandsOf(command: string): readonly string[] {
  const pattern = new RegExp(`^(?:Usage:)? +conclave ${command} ([a-z][a-z|-]*)`, "gm");
  const lists = [...(commandHelpText(command, []) ?? "").matchAll(pattern)];
  return [...new Set(lists.flatMap(([, list = ""]) => list.split("|")))];
}

/** The options in the usage lines, and those that have a row. */
function optionsIn(help: string): readonly string[] {
  const places = help.match(/^(Usage: .*| +conclave \S+( \S+)*| +-\S+( \S+)*)/gm) ?? [];
  return places.flatMap((text) => text.match(/(?<![\w-])--?[a-z][a-z-]*/g) ?? []);
}

/** Those of the client commands, with their types, including options that the help omits. */
function declaredOptions(): Names {
  const entries = Object.entries(clientCommands).flatMap(([command, { options }]) =>
    Object.entries({ ...CONNECTION_OPTIONS, ...options }).map(([name, { type }]) => [
      `${command} --${name}`,
      type === "boolean" ? "switch" : "value",
    ]),
  );
  return Object.fromEntries(entries);
}
