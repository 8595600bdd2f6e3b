import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { dataPlace } from "../../../support/data-place.ts";
import { freePorts } from "../../../support/free-ports.ts";
import { MemberProcess } from "../../../support/member-process.ts";
import { RawClient } from "../../../support/raw-client.ts";
import { addAndRemoveMember, fill, fillAgain, fillBeyondState } from "./fill.ts";
import { keep } from "./keep.ts";
import { SilentPeer } from "./silent-peer.ts";

/** Records a single member whose log starts at the first entry. */
export async function recordAlone(serverPath: string, target: string): Promise<void> {
  const directory = await mkdtemp(join(await dataPlace(), "golden-alone-"));
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const member = new MemberProcess({
    kind: "conclave",
    name: "m1",
    dataDir: directory,
    logFile: join(directory, "m1.log"),
    clientPort,
    peerPort,
    initialCluster: `m1=http://127.0.0.1:${peerPort}`,
    flags: [],
    command: [process.execPath, serverPath, "serve"],
  });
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
    await keep({ serverPath, dataDirectory: join(directory, "m1"), target, name: "alone" });
  } catch (error) {
    process.stderr.write(`${member.logTail()}\n`);
    throw error;
  } finally {
    await member.kill();
    await rm(directory, { recursive: true, force: true });
  }
}
