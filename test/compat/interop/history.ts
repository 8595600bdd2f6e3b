/** One change of a key in the server's history. */
export interface Change {
  readonly type: "put" | "delete";
  readonly key: string;
  readonly text: string;
  readonly revision: number;
  readonly createRevision: number;
}

/** A line of the register: who appended it, and with which fence. */
export interface Appended {
  readonly fence: number;
  readonly who: string;
}

/** The result of checking a queue's history. */
export interface QueueHistory {
  readonly appended: readonly Appended[];
  /** The create revisions of all entries that were ever in the queue, in order. */
  readonly entries: readonly number[];
  /** Descriptions of the violated rules. */
  readonly violations: readonly string[];
}

/**
 * Checks the history of a queue and of the register that its holders append to. It does not rely on the contenders' reports:
 * the holder at each revision is derived from the entries in the queue.
 *
 * - Only the oldest entry may append: never two holders, and turns in the order of create revisions.
 * - Each append adds exactly one line, with a fence greater than all previous ones: no update is lost.
 */
export function readHistory(changes: readonly Change[], register: string): QueueHistory {
  const standing = new Map<string, number>();
  const entries: number[] = [];
  const violations: string[] = [];
  let text = "";
  for (const change of changes) {
    if (change.key === register) {
      violations.push(...wrongAppend(change, text, standing));
      text = change.text;
    } else if (change.type === "delete") {
      standing.delete(change.key);
    } else if (standing.get(change.key) !== change.createRevision) {
      standing.set(change.key, change.createRevision);
      entries.push(change.createRevision);
    }
  }
  return { appended: linesOf(text), entries, violations };
}

function wrongAppend(
  change: Change,
  before: string,
  standing: ReadonlyMap<string, number>,
): readonly string[] {
  const at = `at revision ${change.revision}`;
  if (!change.text.startsWith(before)) return [`${at} an update was lost`];
  const added = linesOf(change.text.slice(before.length));
  const [line] = added;
  if (line === undefined || added.length > 1) return [`${at} ${added.length} lines were added`];
  const wrong = [];
  const oldest = Math.min(...standing.values());
  if (line.fence !== oldest) {
    wrong.push(`${at} ${line.who} wrote with fence ${line.fence} while ${oldest} was the oldest`);
  }
  const last = linesOf(before).at(-1);
  if (last !== undefined && last.fence >= line.fence) {
    wrong.push(`${at} fence ${line.fence} came after ${last.fence}`);
  }
  return wrong;
}

function linesOf(text: string): Appended[] {
  const lines = text.split("\n").slice(0, -1);
  return lines.map((line) => {
    const [fence, ...who] = line.split(" ");
    return { fence: Number(fence), who: who.join(" ") };
  });
}

/** Describes the turns that overlap according to the holders' reports. All holders read the same clock. */
export function overlaps(
  turns: readonly {
    readonly who: string;
    readonly acquiredAtMs: number;
    readonly releasedAtMs: number | null;
  }[],
): readonly string[] {
  const finished = turns.flatMap((turn) => {
    const { releasedAtMs } = turn;
    return releasedAtMs === null ? [] : [{ ...turn, releasedAtMs }];
  });
  finished.sort((a, b) => a.acquiredAtMs - b.acquiredAtMs);
  return finished.slice(1).flatMap((turn, at) => {
    const before = finished[at]!;
    if (before.releasedAtMs <= turn.acquiredAtMs) return [];
    const ms = (before.releasedAtMs - turn.acquiredAtMs).toFixed(1);
    return [`${turn.who} held while ${before.who} did, for ${ms} ms`];
  });
}
