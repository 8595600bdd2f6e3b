/** Starts a background process on a host, prints its id and the network's directory, and waits to be killed. */
import { Network } from "../../support/hosts/network.ts";

const network = await Network.create("a");
const shell = network.spawn("a", ["sh", "-c", "setsid sleep 600 & echo $!; wait"]);
const pid = await shell.waitForOutput(/\n/);
process.stdout.write(`${pid.trim()} ${network.directory}\n`);
