import type { HistoryRetention, ServerOptions } from "./options.ts";
import { parseDuration } from "./typed-values.ts";
import { checkSetting } from "./values.ts";

const HOUR_MS = 3_600_000;
const NANOSECONDS_PER_MS = 1e6;

/** Follows etcd: a number without a unit means hours or revisions, and zero in any unit disables compaction. */
export function historyRetentionOf(options: ServerOptions): HistoryRetention {
  const { autoCompactionMode: mode = "periodic", autoCompactionRetention: text = "" } = options;
  checkSetting(
    mode === "periodic" || mode === "revision",
    "autoCompactionMode",
    `must be periodic or revision; received ${JSON.stringify(mode)}`,
  );
  if (text === "") return { kind: "room" };
  const amount = mode === "revision" ? revisionsIn(text) : millisecondsIn(text);
  checkSetting(
    amount !== undefined && Number.isSafeInteger(amount),
    "autoCompactionRetention",
    `must be a number or a duration such as 8h or 30m; received ${JSON.stringify(text)}`,
  );
  if (amount === 0) return { kind: "everything" };
  return mode === "revision" ? { kind: "revisions", count: amount } : { kind: "time", ms: amount };
}

function millisecondsIn(text: string): number | undefined {
  return isCount(text) ? Number(text) * HOUR_MS : parseDuration(text);
}

/** etcd also accepts a duration here, and uses its nanoseconds as the count. In effect it compacts nothing. */
function revisionsIn(text: string): number | undefined {
  if (isCount(text)) return Number(text);
  const ms = parseDuration(text);
  return ms === undefined ? undefined : ms * NANOSECONDS_PER_MS;
}

function isCount(text: string): boolean {
  return /^\+?\d+$/.test(text);
}
