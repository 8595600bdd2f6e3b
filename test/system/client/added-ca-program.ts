/** Adds a default CA after its first connection has failed: `added-ca-program.ts ENDPOINT CA_FILE CERT_FILE KEY_FILE`. */
import { readFileSync } from "node:fs";
import tls from "node:tls";
import { createClient } from "@conclave/client";

const [endpoint = "", caFile = "", certFile = "", keyFile = ""] = process.argv.slice(2);
await using client = createClient(endpoint, { tls: { certFile, keyFile } });
const read = (timeout: number) => client.kv.get("a", { timeout }).then(() => "connected");
console.log(await read(2_000).catch(() => "refused"));
Object(tls).setDefaultCACertificates([readFileSync(caFile, "utf8")]);
console.log(await read(30_000));
