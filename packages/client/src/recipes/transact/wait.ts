/** The wait of {@link Transaction.wait}. */
import { bytesOf } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import type { KeyRange, Namespace } from "../../etcd/kv/keys.ts";
import type { WatchSink } from "../../etcd/watch/subscription.ts";
import { untilEvent } from "../../etcd/watch/until-event.ts";
import { endWithShutdown } from "../../lifecycle/work-context.ts";
import { JointSignal } from "../../support/async/abort.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { retry } from "../../support/runtime/retry.ts";
import { footprintOf } from "./attempt/footprint.ts";
import type { Snapshot, SnapshotReader } from "./attempt/reads.ts";
import type { Transaction } from "./attempt/transaction.ts";

/**
 * Waits until something that the attempt has read may have changed.
 * @returns the new state of those keys and ranges, if one request can read it
 * @throws the signal's reason; the error of a required hold that has ended; ConclaveError CLOSED
 */
export async function untilChanged(
  context: ClientContext,
  tx: Transaction,
  { earliestRevision, settings }: SnapshotReader,
): Promise<Snapshot | null> {
  const { hub, lifecycle, namespace, runtime } = context;
  const ranges = rangesRead(namespace, tx);
  if (ranges.length === 0) {
    throw new TypeError(
      "tx.wait() would wait forever, because the transaction has read nothing; " +
        "await tx.get() or tx.getAll() first",
    );
  }
  using waiting = new JointSignal(tx.signal);
  const { signal } = waiting;
  endWithShutdown(lifecycle, waiting);
  for (const hold of tx.required) {
    // A client that is cut off gets no event.
    const lost: unknown = "lost" in hold ? hold.lost : null;
    if (lost instanceof AbortSignal) waiting.alsoEndWith(lost);
  }
  ranges.push(...rangesGuarded(namespace, tx));
  const verifyHolds = async (): Promise<void> => {
    for (const hold of tx.required) await retry(runtime, { signal }, () => hold.verify({ signal }));
  };
  try {
    // The watches do not show a loss from before the reads.
    await verifyHolds();
    await untilEvent(signal, (wake, onFailed) => {
      const sink = sinkOf(wake, onFailed);
      return ranges.map((range) =>
        hub.open({ ...range, startRevision: earliestRevision + 1 }, sink),
      );
    });
    await verifyHolds();
    // Unlike a read in the body, this one outlasts an outage.
    const ops = tx.observed.refresh();
    const fits = ops.length <= settings.opsMax;
    const read = () => context.readAll({ signal }, ...(fits ? ops : ops.slice(0, 1)));
    const { revision, results } = await retry(runtime, { signal }, read);
    return fits ? tx.observed.refreshed(revision, results) : null;
  } catch (error) {
    // Unlike the reason of `lost`, this error says that nothing was applied.
    for (const hold of tx.required) hold.assert?.();
    throw signal.aborted ? signal.reason : error;
  }
}

function sinkOf(wake: () => void, onFailed: WatchSink["onFailed"]): WatchSink {
  let wasInterrupted = false;
  return {
    onEvents: wake,
    onInterrupted() {
      wasInterrupted = true;
    },
    onCreated() {
      // A restored etcd shows no sign of the restore once it has reached the earlier revision.
      if (wasInterrupted) wake();
    },
    onFailed: (error) => (hasCode(error, "REVISION_REGRESSED") ? wake() : onFailed(error)),
  };
}

function rangesRead(namespace: Namespace, tx: Transaction): KeyRange[] {
  const { keys, prefixes } = footprintOf(tx.observed);
  return [
    ...keys.map((key) => namespace.rangeOf({ key: bytesOf(key) })),
    ...prefixes.map((prefix) => namespace.rangeOf({ prefix: bytesOf(prefix) })),
  ];
}

/** The keys that decide whether the required holds last. */
function rangesGuarded(namespace: Namespace, tx: Transaction): KeyRange[] {
  const ranges = new Map<string, KeyRange>();
  for (const { key, rangeEnd } of tx.guards().flatMap((guard) => guard.requests(namespace))) {
    ranges.set(`${key!.join()} ${rangeEnd!.join()}`, { key: key!, rangeEnd: rangeEnd! });
  }
  return [...ranges.values()];
}
