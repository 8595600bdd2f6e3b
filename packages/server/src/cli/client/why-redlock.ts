/** What `conclave why` prints about the locks of the Redlock adapter. */
import type { Client } from "@conclave/client";
import {
  entryFacts,
  ownerOf,
  REDLOCK_PREFIX,
  redlockNameOf,
  redlockQueueOf,
} from "@conclave/client/internal";
import { queueOf } from "@conclave/wire";
import { leaseLine } from "./holders.ts";
import { optionalRead } from "./optional-read.ts";

/**
 * @param name of a resource, or the name under which it is stored
 * @returns no lines unless the adapter holds it
 */
export async function redlockLines(client: Client, name: string): Promise<readonly string[]> {
  const stored = name.startsWith(REDLOCK_PREFIX) ? name : redlockNameOf(name);
  const oldest = { sort: { by: "create" }, limit: 1 } as const;
  const pair = (await optionalRead(client.kv.getAll({ prefix: `${stored}/` }, oldest)))?.items[0];
  if (pair === undefined || pair.leaseId === 0n) return [];
  // Until it is extended, it is also an ordinary lock with the stored name.
  if (queueOf(pair.keyText, pair.leaseId) === name) return [];
  const { host, pid } = ownerOf(entryFacts(pair) ?? {});
  const queue = { prefix: `${redlockQueueOf(stored)}/` };
  const waiting = (await optionalRead(client.kv.getAll(queue, { countOnly: true })))?.count ?? 0;
  return [
    `"${name}" is held through the Redlock adapter${host === null ? "" : ` by ${host} (pid ${pid})`}`,
    `  fence ${pair.createRevision}`,
    await leaseLine(client, pair.leaseId, "extended"),
    `  key   ${pair.keyText}`,
    ...(waiting > 0 ? [`  ${waiting} waiting`] : []),
  ];
}
