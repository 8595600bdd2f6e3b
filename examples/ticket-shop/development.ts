/** Runs everything in one process, with an embedded member and a pretend payment provider. */
import { POSTGRES_FENCE_MIGRATION } from "conclave/client/fencing";
import { startServer } from "conclave/server";
import Fastify from "fastify";
import { sql } from "kysely";
import { db } from "./database.ts";

// The member starts empty, so the fences of an earlier start would be too high.
try {
  await db.schema.dropSchema("ticket_shop").ifExists().cascade().execute();
  await sql.raw(POSTGRES_FENCE_MIGRATION).execute(db);
  await sql`DELETE FROM conclave_fencing.fences WHERE name LIKE 'shop/%'`.execute(db);
} catch (error) {
  const cause = error instanceof AggregateError ? error.errors[0] : error;
  console.error(`Cannot use the PostgreSQL database in DATABASE_URL. ${cause}`);
  process.exit(1);
}

const member = await startServer({
  dataDirectory: { inMemory: true },
  listenClientUrls: ["http://127.0.0.1:0"],
  listenPeerUrls: ["http://127.0.0.1:0"],
});
process.env.CONCLAVE_ENDPOINTS = member.clientUrls.join();
console.log(`console: ${member.clientUrls[0]}/ui/`);

const payments = Fastify().post("/", async () => "charged");
process.env.PAYMENTS_URL = await payments.listen({ host: "127.0.0.1", port: 0 });

await import("./pricing.ts");
await import("./shop.ts");
