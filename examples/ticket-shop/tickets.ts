import type { Shard } from "conclave/client";
import { sql } from "kysely";
import { client } from "./conclave.ts";
import { fenced } from "./database.ts";

/** Issues the tickets of one shard's accounts. Endless work may return when its signal aborts. */
export async function issueTickets(shard: Shard): Promise<void> {
  while (!shard.signal.aborted) {
    await fenced([shard], (tx) =>
      tx
        .updateTable("sales")
        .set({ ticket: sql`gen_random_uuid()` })
        .where("ticket", "is", null)
        .where(sql`account % ${shard.count}`, "=", shard.id)
        .execute(),
    );
    await client.sleep("1s", { signal: shard.signal });
  }
}
