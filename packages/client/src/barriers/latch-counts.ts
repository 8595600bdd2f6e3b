import { type Deferred, deferred } from "@conclave/base";
import { inDoubt, orAborted } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import type { Name } from "./latch-names.ts";

/** One who counts a latch down, and under which name. */
export interface Count {
  readonly by: Name | undefined;
}

/** Counts for the first of them, as many as it takes at once, and returns what each has left. */
type Write = (counts: readonly (Count | null)[]) => Promise<readonly number[]>;

/** Those who are counted together. */
interface Batch {
  /** Null for one who gave up before it was sent. */
  readonly counts: (Count | null)[];
  /** What each has left. */
  readonly lefts: Deferred<number>[];
  isSent: boolean;
}

/** Batches of one latch, one after the other. */
interface Line {
  /** Takes whoever comes while the one before it is under way. */
  next: Batch | null;
  /** Settles with the last of them; never rejects. */
  end: Promise<void>;
}

const linesOf = new WeakMap<ClientContext, Map<string, Line>>();

/**
 * Counts along with the other tasks of this client that count the same latch now: writes of their own would only meet each
 * other.
 * @throws what `write` throws; the signal's reason, with the outcome `"unknown"` if it may have counted
 */
export async function countTogether(
  context: ClientContext,
  latch: string,
  count: Count,
  write: Write,
  signal: AbortSignal,
): Promise<number> {
  const lines = linesOf.get(context) ?? new Map<string, Line>();
  linesOf.set(context, lines);
  const line = lines.get(latch) ?? { next: null, end: Promise.resolve() };
  lines.set(latch, line);
  line.next ??= batchAfter(line, write, () => lines.delete(latch));
  const batch = line.next;
  const left = deferred<number>();
  const at = batch.counts.push(count) - 1;
  batch.lefts.push(left);
  try {
    return await orAborted(left.promise, signal);
  } catch (error) {
    if (!signal.aborted) throw error;
    batch.counts[at] = null;
    throw batch.isSent ? inDoubt(error) : error;
  }
}

function batchAfter(line: Line, write: Write, onIdle: () => void): Batch {
  const batch: Batch = { counts: [], lefts: [], isSent: false };
  line.end = line.end.then(async () => {
    line.next = null;
    batch.isSent = true;
    await writeAll(batch, write);
    if (line.next === null) onIdle();
  });
  return batch;
}

async function writeAll({ counts, lefts }: Batch, write: Write): Promise<void> {
  let done = 0;
  try {
    while (done < counts.length) {
      for (const left of await write(counts.slice(done))) lefts[done++]!.resolve(left);
    }
  } catch (error) {
    for (const left of lefts.slice(done)) left.reject(error);
  }
}
