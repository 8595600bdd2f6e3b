/** Sends requests with side effects to the URLs in its arguments, on any runtime, and prints what became of each. */
import { sendOnce } from "../../../packages/client/src/fleets/discovery/send-once.ts";

const headers = { authorization: "secret" };
for (const url of process.argv.slice(2)) {
  const sent = await sendOnce(url, { method: "POST", headers, body: "order" });
  const result =
    "error" in sent
      ? { mayHaveArrived: sent.mayHaveArrived }
      : { text: await sent.response.text(), redirected: sent.response.redirected };
  process.stdout.write(`${JSON.stringify(result)}\n`);
}
