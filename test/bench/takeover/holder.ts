/** Holds a lock until it is killed. Arguments: "fast", "lease" or "redlock"; the addresses; the lock's name; the TTL in ms. */
import { connect } from "@conclave/client";
import { Redis } from "ioredis";
import Redlock from "redlock";

const [kind, addresses = "", name = "", ttl] = process.argv.slice(2);
if (kind === "redlock") {
  await new Redlock([new Redis(`redis://${addresses}`)]).using([name], Number(ttl), () => {
    console.log("held");
    return new Promise(() => {});
  });
} else {
  const session = { ttl: Number(ttl), fastFailover: kind === "fast" };
  const client = await connect(addresses.split(","), { session });
  await client.locks.acquire(name);
  console.log("held");
}
