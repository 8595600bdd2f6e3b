import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { ProcessCluster } from "../../../support/process-cluster.ts";
import { RawClient } from "../../../support/raw-client.ts";
import { runCommand } from "../../../support/run-command.ts";
import { answersOf } from "../answers.ts";
import { pack } from "../packed-directory.ts";
import { writePackedJson } from "../packed-json.ts";
import { fill, fillAgain } from "./fill.ts";

/** Records a full backup, two incremental backups based on it, and the member's responses at the time of each. */
export async function recordBackups(serverPath: string, target: string): Promise<void> {
  await using cluster = await ProcessCluster.start({
    command: [process.execPath, serverPath, "serve"],
    flags: ["--auto-compaction-retention=0"],
  });
  const member = cluster.member("m1");
  const saved = join(cluster.directory, "saved");
  await mkdir(saved);
  using client = new RawClient(member.endpoint);
  const answers: Record<string, unknown> = {};
  const save = async (name: string, ...since: readonly string[]): Promise<void> => {
    const flags = ["--endpoints", member.endpoint, "snapshot", "save", ...since];
    const args = [serverPath, ...flags, join(saved, name)];
    const { code, stdout, stderr } = await runCommand(process.execPath, args);
    if (code !== 0 || stdout.includes("everything")) throw new Error(stdout + stderr);
    answers[name] = await answersOf(client);
  };
  await fill(client);
  await save("full.db");
  await fillAgain(client);
  await save("first.inc", "--since", join(saved, "full.db"));
  await client.call("KV.Put", { key: "last", value: "change" });
  await save("second.inc", "--since", join(saved, "first.inc"));
  await pack(saved, join(target, "saved.backups.gz"));
  writePackedJson(join(target, "saved.json.gz"), answers);
}
