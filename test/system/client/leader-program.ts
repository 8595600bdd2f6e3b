/** A process that leads whenever it can, until it is signalled. Arguments: the server's address and the namespace. */
import { connect } from "@conclave/client";
import { closeOnSignals } from "@conclave/client/shutdown";

const [address = "", namespace = ""] = process.argv.slice(2);

const client = await connect(address, { namespace });
closeOnSignals(client, { grace: "5s" });
console.log("stands");
await client.election("e").lead(async (term) => {
  console.log("leads");
  await term.until();
});
console.log("ended");
