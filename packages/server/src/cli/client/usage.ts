/**
 * The commands that connect to a cluster. A member loads their declarations for its help, so those
 * import only types from the SDK. command.ts runs them.
 */
import type { ClientArguments, ClientCommand } from "./arguments.ts";
import { member, snapshot, status } from "./cluster-options.ts";
import { CONNECTION_OPTIONS } from "./connection-options.ts";
import { elect, lock, runOnce } from "./hold-options.ts";
import { del, get, put, watch } from "./key-options.ts";
import { locks, services, shards, unlock, why } from "./list-options.ts";
import type { ClientCommandName } from "./names.ts";
import type { OptionTable } from "./option.ts";
import { register } from "./register-options.ts";
import { alarm, compaction, defrag } from "./space-options.ts";
import { auth, user } from "./user-options.ts";

const DECLARED = {
  put,
  get,
  del,
  watch,
  lock,
  elect,
  "run-once": runOnce,
  why,
  unlock,
  locks,
  register,
  services,
  shards,
  status,
  member,
  snapshot,
  user,
  auth,
  alarm,
  compaction,
  defrag,
} satisfies Record<ClientCommandName, unknown>;

/** The parsed arguments of one command. */
export type ArgumentsOf<Name extends ClientCommandName> = ClientArguments &
  ReturnType<(typeof DECLARED)[Name]["parse"]>;

export const clientCommands: {
  readonly [Name in ClientCommandName]: ClientCommand<ArgumentsOf<Name>>;
} = DECLARED;

export const isClientCommand = (name: string): name is ClientCommandName =>
  Object.hasOwn(clientCommands, name);

/** Whether `arg` is an option whose value is the next argument, in every command that has it. */
export function takesValue(arg: string): boolean {
  const tables: OptionTable[] = [
    CONNECTION_OPTIONS,
    ...Object.values(clientCommands).map(({ options }) => options),
  ];
  const found = tables
    .flatMap((table) => Object.entries(table))
    .filter(([name]) => arg === `--${name}`);
  return found.length > 0 && found.every(([, { type }]) => type === "string");
}
