/** The commands that connect to a cluster. It has no imports, because every start loads it. */
export const CLIENT_COMMAND_NAMES = [
  "put",
  "get",
  "del",
  "watch",
  "lock",
  "elect",
  "run-once",
  "why",
  "unlock",
  "locks",
  "register",
  "services",
  "shards",
  "status",
  "member",
  "snapshot",
  "user",
  "auth",
  "alarm",
  "compaction",
  "defrag",
] as const;

export type ClientCommandName = (typeof CLIENT_COMMAND_NAMES)[number];
