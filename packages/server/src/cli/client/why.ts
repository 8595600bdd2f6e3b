import type { QueuedLock } from "@conclave/client";
import type { Connected } from "./context.ts";
import { foundElsewhere } from "./elsewhere.ts";
import { ownerText } from "./holders.ts";

/** Maximum number of waiters shown. */
const WAITING_MAX = 20;

/** Describes the holders and waiters of a lock or an election. */
export async function explainName(context: Connected<"why">): Promise<readonly string[]> {
  const { client, args } = context;
  const [name = ""] = args.words;
  const below = `${name}/`;
  const [{ held, pending }, candidates, { items }] = await Promise.all([
    client.locks.query(below),
    client.election(name).candidates(),
    client.kv.getAll({ prefix: below }),
  ]);
  const texts = new Map(candidates.map(({ key, text }) => [key, text]));
  const ownerOf = (entry: QueuedLock) => ownerText(client, entry, texts.get(entry.key) ?? "");
  const lines = held.length === 0 ? [`nobody holds "${name}"`] : [];
  if (held.length === 0 && pending.length === 0)
    lines.push(...(await foundElsewhere(context, name)));
  for (const holder of held) {
    const lease = await client.leases.timeToLive(holder.leaseId);
    const unless = holder.isTimed ? "this timed lock is extended" : "renewed";
    const left =
      lease === null ? "has expired" : `expires in ${lease.remaining / 1_000} s unless ${unless}`;
    lines.push(
      holder.mode === "delay"
        ? `"${holder.name}" is blocked by its lock delay: its last holder lost its session`
        : `"${holder.name}" is held by ${await ownerOf(holder)}`,
      ...sinceOf(holder, "  requested"),
      `  fence ${holder.fence.revision}${permitsOf(holder)}`,
      `  lease ${holder.leaseId.toString(16)} ${left}`,
      `  key   ${holder.key}`,
    );
  }
  if (pending.length > 0) lines.push(`${pending.length} waiting:`);
  for (const [at, waiting] of pending.slice(0, WAITING_MAX).entries()) {
    lines.push(`  ${at + 1}. ${[await ownerOf(waiting), ...sinceOf(waiting, "since")].join(", ")}`);
  }
  if (pending.length > WAITING_MAX) lines.push(`  … and ${pending.length - WAITING_MAX} more`);
  const [data] = items.filter(({ leaseId }) => leaseId === 0n);
  if (data !== undefined) {
    lines.push(
      `the key "${data.keyText}" has no lease, so it never expires: etcdctl and other etcd clients wait until it is deleted`,
    );
  }
  return lines;
}

function sinceOf({ since }: QueuedLock, what: string): readonly string[] {
  if (since === null) return [];
  return [`${what} ${since.toISOString()} (${durationText(Date.now() - since.getTime())} ago)`];
}

function permitsOf({ permits, of, mode }: QueuedLock): string {
  if (permits !== null) return `, ${permits} of ${of} permits`;
  return mode === "shared" ? ", shared" : "";
}

function durationText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3_600)} h`;
}
