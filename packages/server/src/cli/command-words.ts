/** Finds the command among the arguments. */
import { isSetting } from "../config/command-line.ts";
import { isClientCommand, takesValue } from "./client/usage.ts";

/**
 * As in etcdctl, client options may precede the command: `conclave --endpoints=127.0.0.1:2379
 * get greeting`. As in etcd, a member's flags need no command: `conclave --name m1`.
 */
export function withCommandFirst(args: readonly string[]): readonly string[] {
  const [, flag = ""] = /^--?([^=]{3,})/.exec(args[0] ?? "") ?? [];
  if (isSetting(flag)) return ["serve", ...args];
  const isCommand = (arg: string, index: number): boolean =>
    isClientCommand(arg) && !takesValue(args[index - 1] ?? "");
  const at = args[0]?.startsWith("-") ? args.findIndex(isCommand) : 0;
  return at <= 0 ? args : [args[at]!, ...args.slice(0, at), ...args.slice(at + 1)];
}

/** Their later arguments are values or a command: `--help` among those must not exit with 0. */
const TAKING_VALUES = ["put", "lock", "elect", "run-once"];

export function isHelpWanted(command: string, rest: readonly string[]): boolean {
  const end = TAKING_VALUES.includes(command) ? 1 : rest.indexOf("--");
  const own = end === -1 ? rest : rest.slice(0, end);
  return own.some((arg) => /^--?h(elp)?$/.test(arg));
}
