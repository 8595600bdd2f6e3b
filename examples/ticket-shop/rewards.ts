import type { ScheduledRun } from "conclave/client";
import { sql } from "kysely";
import { client } from "./conclave.ts";
import { db, fenced } from "./database.ts";

/** A batch must fit into the grace period of a shutdown. */
const BATCH_SIZE = 10;

/** The nightly job. An interrupted run continues in another instance with the remaining accounts. */
export async function rewardAccounts({ moment, signal }: ScheduledRun): Promise<void> {
  for (;;) {
    const batch = await db
      .selectFrom("accounts")
      .select("id")
      .where((row) => row("rewarded_at", "is", null).or("rewarded_at", "<", moment))
      .orderBy("id")
      .limit(BATCH_SIZE)
      .execute();
    if (batch.length === 0) return;
    signal.throwIfAborted();
    console.log(`rewarding accounts from ${batch[0].id}`);
    for (const { id } of batch) await reward(id, moment);
  }
}

/** Pays back 5% of an account's new purchases as credit. */
async function reward(account: number, moment: Date): Promise<void> {
  await client.locks.request(`account/${account}`, (lock) =>
    fenced([lock], async (tx) => {
      const sales = await tx
        .updateTable("sales")
        .set({ is_rewarded: true })
        .where("account", "=", account)
        .where("is_rewarded", "=", false)
        .returning("cents")
        .execute();
      const cents = sales.reduce((sum, sale) => sum + Math.floor(sale.cents / 20), 0);
      await tx
        .updateTable("accounts")
        .set({ credit_cents: sql`credit_cents + ${cents}`, rewarded_at: moment })
        .where("id", "=", account)
        .execute();
    }),
  );
}
