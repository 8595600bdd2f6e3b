import { connect } from "@conclave/client";

/** Holds a lock on a long lease until it is killed: `node holder.mjs URL NAME`. */
const [, , url = "", name = ""] = process.argv;
const client = await connect(url, { session: { ttl: "10m" } });
await client.locks.acquire(name, { label: "nightly" });
console.log("held");
setInterval(() => {}, 60_000);
