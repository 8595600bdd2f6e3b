import type { Client, KeyValue, LockQuery, QueuedLock } from "@conclave/client";
import { lockQueryOf, storedPartyOf } from "@conclave/client/internal";
import { namespaceOf } from "./advice.ts";
import type { Connected } from "./context.ts";
import { foundElsewhere } from "./elsewhere.ts";
import { leaseLine, ownerText } from "./holders.ts";
import { optionalRead } from "./optional-read.ts";
import { barriersBelow, cyclicBarrierLines, latchOrHoldOf, type Uses } from "./why-barriers.ts";
import { redlockLines } from "./why-redlock.ts";

/** Maximum number of waiters, and of nested barriers, shown. */
const WAITING_MAX = 20;
/** Maximum number of keys that are searched for holders, each of which may cost a request. */
const KEYS_MAX = 10_000;

/** Describes the lock, the election, the barrier or the latch with a name. */
export async function explainName(context: Connected<"why">): Promise<readonly string[]> {
  const [name = ""] = context.args.words;
  const lines = await linesAbout(context, name);
  if (lines[0] !== nobodyHolds(name)) return lines;
  return [...lines, ...(await withoutFinalSlash(context, name)), ...backoffLines(context, name)];
}

async function withoutFinalSlash(context: Connected<"why">, name: string): Promise<string[]> {
  // Namespaces and the prefixes of other commands end with a slash, and a name may do so too.
  const shorter = name.slice(0, -1);
  if (!name.endsWith("/") || shorter === "") return [];
  const others = (await optionalRead(linesAbout(context, shorter))) ?? [];
  const found = others.filter((line) => line !== nobodyHolds(shorter));
  return found.length === 0 ? [] : ["without the final slash:", ...found];
}

/** A candidate has no key while it backs off, so the store does not show it. */
function backoffLines({ args }: Connected<"why">, name: string): readonly string[] {
  const query = new URLSearchParams({ name: namespaceOf(args) + name });
  return [
    "if it is an election, its candidates may be backing off after failed terms:",
    `  the console lists the terms and their processes at /ui/elections?${query}`,
  ];
}

const nobodyHolds = (name: string): string => `nobody holds "${name}"`;

async function linesAbout(context: Connected<"why">, name: string): Promise<readonly string[]> {
  const { client } = context;
  const [candidates, { items }] = await Promise.all([
    client.election(name).candidates(),
    client.kv.getAll({ prefix: `${name}/` }),
  ]);
  // The key of a party without a name has the form of a lock's.
  const entries = items.filter((pair) => storedPartyOf(pair) === null);
  const queue = lockQueryOf(entries.slice(0, KEYS_MAX));
  const texts = new Map(candidates.map(({ key, text }) => [key, text]));
  const { lines: others, isCertain } = await otherUsesOf(client, name, items);
  if (queue.held.length === 0 && isCertain) {
    const elsewhere = entries.length < items.length ? [] : await foundElsewhere(context, name);
    return [...others, "no ordinary lock or election has this name", ...elsewhere];
  }
  const lines =
    queue.held.length === 0
      ? [nobodyHolds(name), ...(await foundElsewhere(context, name))]
      : await queueLines(client, queue, texts);
  const data = items.find(({ leaseId }) => leaseId === 0n);
  if (data !== undefined) {
    lines.push(
      `the key "${data.keyText}" has no lease, so it never expires: etcdctl and other etcd clients wait until it is deleted`,
    );
  }
  return [...lines, ...others];
}

/**
 * Describes what has the name, apart from a lock or an election.
 * @param below the keys below the name
 */
export async function otherUsesOf(
  client: Client,
  name: string,
  below: readonly KeyValue[],
): Promise<Uses> {
  const [own, redlock] = await Promise.all([
    latchOrHoldOf(client, name),
    redlockLines(client, name),
  ]);
  const nested = barriersBelow(name, below);
  const rest = [
    ...redlock,
    ...cyclicBarrierLines(name, below),
    ...nested.slice(0, WAITING_MAX),
    ...(nested.length > WAITING_MAX ? [`… and ${nested.length - WAITING_MAX} more`] : []),
  ];
  return { lines: [...own.lines, ...rest], isCertain: own.isCertain || rest.length > 0 };
}

/** @param texts the values of the candidates, by key */
async function queueLines(
  client: Client,
  { held, pending }: Pick<LockQuery, "held" | "pending">,
  texts: ReadonlyMap<string, string>,
): Promise<string[]> {
  const ownerOf = (entry: QueuedLock) => ownerText(client, entry, texts.get(entry.key) ?? "");
  const leaseLines = new Map<bigint, Promise<string>>();
  const lines: string[] = [];
  // One after another, because concurrent lookups use up their retries under a user's rate limit.
  for (const holder of held) {
    const unless = holder.isTimed ? "this timed lock is extended" : "renewed";
    lines.push(
      holder.mode === "delay"
        ? `"${holder.name}" is blocked by its lock delay: its last holder lost its session`
        : `"${holder.name}" is held by ${await ownerOf(holder)}`,
      ...sinceOf(holder, "  requested"),
      `  fence ${holder.fence.revision}${permitsOf(holder)}`,
      await leaseLines.getOrInsertComputed(holder.leaseId, (id) => leaseLine(client, id, unless)),
      `  key   ${holder.key}`,
    );
  }
  if (pending.length > 0) lines.push(`${pending.length} waiting:`);
  for (const [at, waiting] of pending.slice(0, WAITING_MAX).entries()) {
    lines.push(`  ${at + 1}. ${[await ownerOf(waiting), ...sinceOf(waiting, "since")].join(", ")}`);
  }
  if (pending.length > WAITING_MAX) lines.push(`  … and ${pending.length - WAITING_MAX} more`);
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
