/** Commands that messages suggest. They can be pasted into the shell that ran the current one. */

import { escaped } from "@conclave/base";
import type { ConnectionArguments } from "./connection-options.ts";

/** Quotes the words for a POSIX shell, where necessary. */
export function shellWords(words: readonly string[]): string {
  const quoted = (word: string): string =>
    /^[\w@%+=:,./-]+$/.test(word) ? word : `'${escaped(word).replaceAll("'", "'\\''")}'`;
  return words.map(quoted).join(" ");
}

/** The `--namespace` of a command; empty if it has none. */
export function namespaceOf({ connection }: ConnectionArguments): string {
  return String(connection.namespace ?? "");
}

/**
 * A command about `name`, with the connection options of the current one. A password is never repeated.
 * @param command with its own options
 */
export function commandAbout(
  args: ConnectionArguments,
  command: readonly string[],
  name: string,
  namespace: string = namespaceOf(args),
): string {
  const { clusterOptions, givenUser } = args;
  const options = [...clusterOptions, ...(givenUser ? ["--user", `${givenUser}:PASSWORD`] : [])];
  return shellWords([
    "conclave",
    ...command,
    ...(namespace === "" ? [] : ["--namespace", namespace]),
    ...(name.startsWith("-") ? [...options, "--", name] : [name, ...options]),
  ]);
}
