/** Depends on its standby thread: `worker-trust-program.ts ENDPOINT USE TRUST CA_FILE`. */
import { readFileSync } from "node:fs";
import tls from "node:tls";
import { connect } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { blockThread } from "../../contract/client/block-thread.ts";

const [endpoint = "", use, trust, caFile = ""] = process.argv.slice(2);
const ca = readFileSync(caFile, "utf8");
const setCas = (list: readonly string[]) => Object(tls).setDefaultCACertificates(list);

if (trust === "set") setCas([ca]);
const keepalive = use === "worker" ? "worker" : "main";
await using client = await connect(endpoint, { session: { ttl: "6s", keepalive } });
// The main thread keeps its connection.
if (trust === "withdrawn") setCas(tls.rootCertificates);

const name = `job-${process.pid}`;
const redlock = new Redlock([client]);
if (use === "worker") {
  const term = await client.election(name).campaign();
  blockThread(5_500);
  term.assert();
} else await redlock.using([name], 60_000, async () => blockThread(6_000));
console.log("kept");
