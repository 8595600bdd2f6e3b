/** The commands that end an outage for lack of space. Their output follows etcdctl. */
import { CompactedError, ConclaveError } from "@conclave/client";
import { exitCodes } from "../../process/exit.ts";
import { connectInTime } from "./connect.ts";
import type { CommandContext, Connected } from "./context.ts";
import type { ArgumentsOf } from "./usage.ts";

/** Enough to rewrite a store of several gigabytes on a slow disk. */
const DEFRAG_TIMEOUT = "10m";
/** Several heartbeats, after which every member that is reachable has learned of a change by itself. */
const APPLY_WAIT_MS = 500;

/** `conclave alarm` */
export async function runAlarm(context: Connected<"alarm">): Promise<number> {
  const { client, args, print } = context;
  const isDisarming = args.words[0] === "disarm";
  const alarms = await client.admin.alarms();
  for (const alarm of alarms) {
    if (isDisarming) await client.admin.disarm(alarm);
    await print(`memberID:${alarm.memberId} alarm:${alarm.kind}`);
  }
  if (isDisarming && alarms.length > 0) await waitForEndpoints(context);
  return exitCodes.succeeded;
}

/** A member refuses writes until it has applied the disarm, which a linearizable read waits for. One that does not answer is ignored. */
async function waitForEndpoints({ args, host, stop }: Connected<"alarm">): Promise<void> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(APPLY_WAIT_MS)]);
  const reads = args.endpoints.map(async (endpoint) => {
    const connection = await connectInTime({ ...args, endpoints: [endpoint] }, host, signal);
    await using client = connection.client;
    await client.kv.getAll({ key: "\0" }, { signal });
  });
  await Promise.allSettled(reads);
}

/** `conclave compaction` */
export async function runCompaction({
  client,
  args,
  print,
}: Connected<"compaction">): Promise<number> {
  // Unlike a member's status, a read includes every delete that has been acknowledged.
  const revision = args.revision ?? (await client.kv.getAll({ key: "\0" })).revision;
  try {
    await client.kv.compact(revision);
  } catch (error) {
    const isAlreadyDone = error instanceof CompactedError && args.revision === null;
    if (!isAlreadyDone) throw error;
  }
  await print(`compacted revision ${revision}`);
  return exitCodes.succeeded;
}

/** `conclave defrag`. One member at a time, because etcd serves no requests meanwhile. */
export async function runDefrag({
  args,
  host,
  stop,
  print,
}: CommandContext<ArgumentsOf<"defrag">>): Promise<number> {
  let code: number = exitCodes.succeeded;
  for (const endpoint of args.endpoints) {
    try {
      const connection = await connectInTime({ ...args, endpoints: [endpoint] }, host, stop);
      await using client = connection.client;
      await client.admin.defragment({ timeout: DEFRAG_TIMEOUT });
      await print(`Finished defragmenting member[${endpoint}]`);
    } catch (error) {
      if (!(error instanceof ConclaveError)) throw error;
      host.printError(`conclave: cannot defragment ${endpoint}: ${error.message}\n`);
      code = exitCodes.failed;
    }
  }
  return code;
}
