import { ProcessCluster } from "../../../support/process-cluster.ts";
import { RawClient } from "../../../support/raw-client.ts";
import { addAndRemoveMember, fill, fillAgain, fillBeyondState } from "./fill.ts";
import { keep } from "./keep.ts";
import { SilentPeer } from "./silent-peer.ts";

/** Records a single member whose log starts at the first entry. */
export async function recordAlone(serverPath: string, target: string): Promise<void> {
  await using cluster = await ProcessCluster.create({
    command: [process.execPath, serverPath, "serve"],
  });
  const member = cluster.member("m1");
  try {
    await member.restart();
    using client = new RawClient(member.endpoint);
    await using silent = await SilentPeer.listening();
    await addAndRemoveMember(client, silent.url);
    await fill(client);
    // A restart makes LevelDB flush its log to tables.
    await member.terminate();
    await member.restart();
    await fillAgain(client);
    await fillBeyondState(client);
    await member.kill();
    await keep({ serverPath, dataDirectory: member.dataDirectory, target, name: "alone" });
  } catch (error) {
    process.stderr.write(`${member.logTail()}\n`);
    throw error;
  }
}
