import { utf8ByteString } from "@conclave/base";
import type { ClientContext } from "../../../etcd/context.ts";
import { pause } from "../../../support/async/abort.ts";
import { confirm } from "../attempt/commit.ts";
import { type Footprint, isIn } from "../attempt/footprint.ts";
import { ReadSet, type SnapshotReader } from "../attempt/reads.ts";

/** One request in each such period is cheaper than a watch for each key. ms */
const CHECK_INTERVAL_MS = 500;

/** An attempt whose body may still be reading. */
export interface RunningAttempt {
  readonly reads: ReadSet;
  readonly reader: SnapshotReader;
}

/**
 * Resolves when something within `footprint` has changed since the attempt read it.
 * @throws the signal's reason; ConclaveError
 */
export async function untilLost(
  context: ClientContext,
  { reads, reader }: RunningAttempt,
  footprint: Footprint,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    await pause(context.runtime.clock, CHECK_INTERVAL_MS, signal);
    const part = new ReadSet();
    for (const [key, pair] of reads.pairs) if (isIn(footprint, key)) part.add(key, pair);
    for (const [prefix, keys] of reads.ranges) {
      if (footprint.prefixes.includes(utf8ByteString(prefix))) part.ranges.set(prefix, keys);
    }
    const conditions = part.conditions();
    const revision = await reader.revision();
    if (revision !== null) conditions.push(...part.phantomConditions(revision));
    const { opsMax } = reader.settings;
    const request = { conditions, writes: [], reads: new ReadSet(), opsMax };
    if ((await confirm(context, request, signal)).kind === "conflict") return;
  }
}
