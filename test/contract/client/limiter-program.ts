/**
 * Takes permits as fast as it can, and prints the machine's monotonic time before and after each call. Its wall clock is skewed.
 *
 * Arguments: the server's address, the namespace, the rate, its period in ms, and the clock skew in ms.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@conclave/client";

const [address = "", namespace = "", rate, per, wrongByMs] = process.argv.slice(2);
const rightNow = Date.now;
Date.now = () => rightNow() + Number(wrongByMs);

const client = await connect(address, { namespace });
const limiter = client.limiter("api", { rate: Number(rate), per: Number(per), timeout: "30s" });
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
for (;;) {
  const calledMs = nowMs();
  const { allowed, retryAfter } = await limiter.take("ada");
  if (allowed) process.stdout.write(`${calledMs} ${nowMs()}\n`);
  else await sleep(Math.min(retryAfter, 20));
}
