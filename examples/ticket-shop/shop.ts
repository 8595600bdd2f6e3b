/** One instance of the shop. Run as many as you need. */
import type { AddressInfo } from "node:net";
import { closeOnSignals } from "conclave/client/shutdown";
import Fastify from "fastify";
import { client } from "./conclave.ts";
import { db } from "./database.ts";
import { relayOutbox } from "./events.ts";
import { migrate } from "./migration.ts";
import { settlePendingOrders } from "./payments.ts";
import { rewardAccounts } from "./rewards.ts";
import { addRoutes } from "./routes.ts";
import { HOST } from "./settings.ts";
import { issueTickets } from "./tickets.ts";

const app = Fastify();
// This comes first, because a deploy can also stop an instance that is still starting.
const shutdown = closeOnSignals(client, {
  server: app.server,
  grace: "1m", // a purchase can wait for 30 s, and then take as long again
  onDrained: () => console.log("all requests have finished"),
  onClosed: () => db.destroy(),
});

await migrate();

// With this signal, the work moves when a shutdown begins, and not after the last request.
const { signal } = shutdown;
void client.election("payments").lead(settlePendingOrders, { signal });
void client.election("relay").lead(relayOutbox, { signal });
void client.shards("tickets", { count: 8 }).run(issueTickets, { signal });
client.schedule("rewards", "0 3 * * *", rewardAccounts, { timezone: "UTC", retries: 3 });

addRoutes(app, await client.services.use("pricing", { wait: "1m" }), signal);
const url = await app.listen({ host: HOST, port: Number(process.env.PORT ?? 3000) });
const addr = `${HOST}:${(app.server.address() as AddressInfo).port}`;
await client.services.register("shop", { addr }, { drain: "2s", replace: true });
console.log(`shop: ${url}`);
