import type { Client } from "../client.ts";
import { ConclaveError } from "../errors.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import { type Duration, durationMs } from "../limits.ts";

/** What {@link nodeCronCoordinator} takes. */
export interface NodeCronOptions {
  /** Put before every key, within the client's namespace. Default `"node-cron/"`. */
  readonly prefix?: string;
  /**
   * How long a moment stays taken at least: longer than clocks of the processes may differ, and than a process may be late. node-cron's
   * `distributedLease` counts if it is longer. Default `"1h"`.
   */
  readonly keep?: Duration;
}

/** As node-cron declares it. */
interface RunCoordinator {
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
}

/**
 * Has one process run each moment of a `node-cron` task that is `distributed`. The task needs a `name`, the same in all processes. A moment
 * stays taken after its run, so that a process whose clock is late does not run it again. While the server is away nothing runs: node-cron
 * tells of it with `execution:skipped`.
 *
 * {@link Client.schedule} also runs what was missed, and again what a crash cut off.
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
  const { prefix = "node-cron/", keep = "1h" } = options;
  const keepMs = durationMs(keep, "keep");
  return {
    async shouldRun(moment, ttlMs) {
      const key = `${prefix}${moment}`;
      if ((await client.kv.get(key)) !== null) return false;
      const { leaseId } = await client.leases.grant(Math.max(ttlMs, keepMs, 1_000));
      const isOurs = await take(client, key, leaseId);
      if (!isOurs) await client.leases.revoke(leaseId).catch(() => {}); // else it expires
      return isOurs;
    },
  };
}

async function take(client: Client, key: string, leaseId: bigint): Promise<boolean> {
  try {
    const taken = await client
      .txn()
      .if(compare({ key }).absent())
      .then(op.put(key, `${process.pid}`, { leaseId }))
      .commit();
    return taken.succeeded;
  } catch (error) {
    if (!(error instanceof ConclaveError) || error.outcome !== "unknown") throw error;
    // Nobody else writes with this lease.
    return (await client.kv.get(key))?.leaseId === leaseId;
  }
}
