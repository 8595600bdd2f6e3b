import { basename, dirname, join } from "node:path";
import { eventually } from "../../../support/eventually.ts";
import { ProcessCluster } from "../../../support/process-cluster.ts";
import { RawClient } from "../../../support/raw-client.ts";
import { type Answers, answersOf } from "../answers.ts";
import { pack, unpacked } from "../packed-directory.ts";
import { writePackedJson } from "../packed-json.ts";
import { storedData } from "../replayed-log.ts";

export interface Kept {
  readonly serverPath: string;
  /** Must not be in use. */
  readonly dataDirectory: string;
  readonly target: string;
  readonly name: string;
}

/** Packs a data directory, together with the state and responses that its release produces from it. */
export async function keep({ serverPath, dataDirectory, target, name }: Kept): Promise<void> {
  const file = join(target, `${name}.data.gz`);
  await pack(dataDirectory, file);
  await using forStorage = await unpacked(file);
  const stored = await storedData(forStorage.path);
  if (stored.appliedIndex >= stored.commit) {
    throw new Error(
      "the database had caught up with the log before the server was killed: try again",
    );
  }
  await using forServer = await unpacked(file);
  const answers = await answersOfServer(serverPath, forServer.path);
  writePackedJson(join(target, `${name}.json.gz`), { stored, answers });
}

async function answersOfServer(serverPath: string, path: string): Promise<Answers> {
  await using cluster = await ProcessCluster.create({
    members: [basename(path)],
    command: [process.execPath, serverPath, "serve"],
    each: () => ({ dataDir: dirname(path), initialClusterState: "existing" }),
  });
  const member = cluster.nextMember();
  member.start();
  using client = new RawClient(member.endpoint);
  // Do not wait for health: a member with an alarm never reports healthy.
  await eventually(() => client.call("KV.Range", { key: "any" }));
  return await answersOf(client);
}
