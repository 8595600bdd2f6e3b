import type { Client } from "../../client.ts";
import { compare } from "../../etcd/kv/compare.ts";
import { op } from "../../etcd/kv/op.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { type Duration, durationMs } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { isUncertain } from "../../support/runtime/retry.ts";
import { originOf } from "../../support/runtime/runtime.ts";
import { checkSameRelease } from "./same-release.ts";

/** Options of {@link nodeCronCoordinator}. */
export interface NodeCronOptions {
  /** The prefix of all keys, within the client's namespace. Default `"node-cron/"`. */
  readonly prefix?: string | undefined;
  /**
   * The minimum time for which a scheduled run stays claimed. It must exceed the clock skew between processes and any delay in starting the
   * run. If node-cron's `distributedLease` is longer, that is used instead. Default `"1h"`.
   */
  readonly keep?: Duration | undefined;
}

/** Matches node-cron's declaration. */
type RunCoordinator = {
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
};

/**
 * Returns a coordinator that lets only one process execute each scheduled run of a `distributed` `node-cron` task. The task needs a `name`
 * that is the same in all processes. A run stays claimed after it finishes, so that a process with a slow clock does not repeat it. While the
 * server is unreachable, nothing runs, and node-cron emits `execution:skipped`.
 *
 * Use {@link Client.schedule} instead to also catch up on missed runs and retry runs interrupted by a crash.
 *
 * @example
 * ```ts
 * import { nodeCronCoordinator } from "conclave/client/node-cron";
 * import cron from "node-cron";
 *
 * cron.setRunCoordinator(nodeCronCoordinator(client, { prefix: "cron/", keep: "1d" }));
 * const task = cron.schedule("0 3 * * *", () => console.log("backup"), { name: "backup", distributed: true });
 * await task.destroy();
 * ```
 */
export function nodeCronCoordinator(client: Client, options: NodeCronOptions = {}): RunCoordinator {
  checkSurplus(arguments, 2);
  checkOptions(options, { prefix: 0, keep: 0 } satisfies Rules<NodeCronOptions>);
  checkSameRelease(client, "nodeCronCoordinator");
  const { prefix = "node-cron/", keep = "1h" } = options;
  const keepMs = durationMs(keep, "keep");
  return {
    async shouldRun(moment, ttlMs) {
      const key = `${prefix}${moment}`;
      if ((await client.kv.get(key)) !== null) return false;
      const { leaseId } = await client.leases.grant(Math.max(ttlMs, keepMs, 1_000));
      const isOurs = await take(client, key, leaseId);
      if (!isOurs) await client.leases.revoke(leaseId).catch(() => {}); // Otherwise the lease expires.
      return isOurs;
    },
  };
}

async function take(client: Client, key: string, leaseId: bigint): Promise<boolean> {
  try {
    const taken = await client
      .txn()
      .if(compare({ key }).absent())
      .then(op.put(key, `${originOf(client.context.runtime).pid}`, { leaseId }))
      .commit();
    return taken.succeeded;
  } catch (error) {
    if (!isUncertain(error)) throw error;
    // No other client writes with this lease.
    return (await client.kv.get(key))?.leaseId === leaseId;
  }
}
