import { type Flag, flags } from "../config/flags.ts";
import { certsCommand } from "./certs-command.ts";
import { CONNECTION_OPTIONS } from "./client/connection-options.ts";
import { helpRowsOf } from "./client/option.ts";
import { clientCommands, isClientCommand } from "./client/usage.ts";
import { initCommand } from "./init/init-command.ts";
import { offlineCommands } from "./offline-command.ts";
import { snapshotCommands } from "./snapshot-command.ts";
import { tableLines, type Usage } from "./usage.ts";

const serveCommand: Usage = {
  usage: "serve [FLAGS]",
  summary: "Run a member of a cluster",
  rows: [
    ["--name NAME", "name of this member"],
    ["--data-dir DIR", "data directory (default conclave.data)"],
    ["--listen-client-urls URLS", "where to listen for clients (default http://127.0.0.1:2379)"],
    ["--advertise-client-urls URLS", "where clients reach this member"],
    ["--listen-peer-urls URLS", "where to listen for members (default http://127.0.0.1:2380)"],
    ["--initial-advertise-peer-urls URLS", "where the other members reach this member"],
    ["--initial-cluster NAME=URL,...", "all members of a new cluster"],
    ["--initial-cluster-state existing", "join a running cluster"],
    ["--log-level LEVEL", "debug, info, warn or error"],
    ["--config-file FILE", "read all settings from an etcd configuration file"],
  ],
};

const snapshotCommand: Usage = {
  usage: "snapshot save|status|restore|fetch [OPTIONS] FILE",
  summary: "Save, check or restore a backup",
  rows: Object.entries({ save: clientCommands.snapshot, ...snapshotCommands }).map(
    ([name, { summary }]) => [`conclave snapshot ${name}`, summary],
  ),
};

const { put, get, del, watch, lock, elect, why, status, member, user, auth } = clientCommands;
const { "run-once": runOnce, locks, unlock, register, services, shards } = clientCommands;
const { alarm, compaction, defrag } = clientCommands;

const GROUPS: Readonly<Record<string, Readonly<Record<string, Usage>>>> = {
  "Keys, locks and services": {
    put,
    get,
    del,
    watch,
    lock,
    elect,
    "run-once": runOnce,
    locks,
    why,
    unlock,
    register,
    services,
    shards,
  },
  Cluster: {
    serve: serveCommand,
    status,
    member,
    snapshot: snapshotCommand,
    user,
    auth,
    alarm,
    compaction,
    defrag,
  },
  Tools: {
    init: initCommand,
    certs: certsCommand,
    ...offlineCommands,
    version: { usage: "version", summary: "Print the versions of Conclave, its etcd API and Node" },
    help: { usage: "help [COMMAND | flags]", summary: "Describe a command" },
  },
};

const COMMANDS = new Map(Object.values(GROUPS).flatMap((group) => Object.entries(group)));

export const commandNames: readonly string[] = [...COMMANDS.keys()];

const CONNECTION_ROWS = helpRowsOf(CONNECTION_OPTIONS);

const NOTES: Readonly<Record<string, readonly string[]>> = {
  serve: ["These are the common flags. conclave help flags lists all of them."],
  snapshot: ["Each of these commands has its own --help."],
};

/** The output of `conclave help`. */
export function overviewText(): string {
  // One table, so that the groups are aligned with each other.
  const commands = Object.values(GROUPS).flatMap((group) => Object.entries(group));
  const lines = tableLines(commands.map(([name, { summary }]) => ["", name, summary]));
  return paragraphs(
    [
      "Conclave is a coordination server with the etcd v3 API.",
      "Usage: conclave COMMAND [OPTIONS]",
    ],
    Object.entries(GROUPS).flatMap(([title, group]) => [
      `${title}:`,
      ...lines.splice(0, Object.keys(group).length),
    ]),
    ["conclave COMMAND --help describes a command. conclave help flags lists a member's flags."],
  );
}

/** The output of `conclave NAME [ARGS] --help`, or null if there is no such command. */
export function commandHelpText(name: string, args: readonly string[]): string | null {
  const action =
    name === "snapshot" ? args.find((arg) => /^(save|status|restore|fetch)$/.test(arg)) : "";
  if (action === "save") return usageText(clientCommands.snapshot, CONNECTION_ROWS);
  if (action === "status" || action === "restore" || action === "fetch")
    return usageText(snapshotCommands[action]);
  const command = COMMANDS.get(name);
  if (command === undefined) return null;
  return isClientCommand(name) && name !== "snapshot"
    ? usageText(command, CONNECTION_ROWS, clientCommands[name].notes)
    : usageText(command, [], NOTES[name]);
}

/** The output of `conclave help flags`: every flag of `serve` with its default. */
export function flagsText(): string {
  const groups: readonly Flag["group"][] = ["Member", "Cluster", "Limits", "Logging and HTTP"];
  const linesOf = ({ name, defaultText, usage }: Flag): string[] => [
    `  --${name} (${defaultText})`,
    `      ${usage}`,
  ];
  return paragraphs(
    [
      "Flags of conclave serve have etcd's names: --flag value or --flag=value.",
      "Each flag has an environment variable, such as ETCD_DATA_DIR for --data-dir; the flag takes precedence.",
      "--config-file FILE reads an etcd configuration file, and ignores flags and variables.",
    ],
    ...groups.map((group) => [
      `${group}:`,
      ...flags.filter((flag) => flag.group === group).flatMap(linesOf),
    ]),
  );
}

function usageText(
  { usage, summary, rows = [] }: Usage,
  connectionRows: Usage["rows"] = [],
  notes: readonly string[] = [],
): string {
  const indented = (table: readonly (readonly string[])[]): string[] =>
    tableLines(table).map((line) => `  ${line}`);
  return paragraphs(
    [`Usage: conclave ${usage}`],
    [`${summary}.`],
    indented(rows),
    connectionRows.length === 0 ? [] : ["Connection:", ...indented(connectionRows)],
    notes,
  );
}

function paragraphs(...all: readonly (readonly string[])[]): string {
  const texts = all.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return `${texts.join("\n\n")}\n`;
}
