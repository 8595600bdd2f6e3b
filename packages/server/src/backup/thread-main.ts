import { parentPort, workerData } from "node:worker_threads";
import { recordsInFiles } from "../storage/state/held-records.ts";
import { StoreSnapshot } from "../storage/state/store-snapshot.ts";
import { labelOf } from "./backup-label.ts";
import { leavingFree } from "./backup-space.ts";
import { RingWriter } from "./byte-ring.ts";
import { type EtcdFile, etcdFileOf } from "./etcd-file.ts";
import type { BackupSource, BackupTask, SaveReport, SendReport } from "./thread-messages.ts";
import { lowerThreadPriority } from "./thread-priority.ts";
import { checkFile, writeFile } from "./write-file.ts";

const port = parentPort!;

/** The main thread releases the tables. */
function fileOf({ state, files, facts }: BackupSource): Promise<EtcdFile> {
  const records = recordsInFiles(files, async () => {});
  return etcdFileOf(new StoreSnapshot(records, state), facts);
}

async function send(source: BackupSource, memory: SharedArrayBuffer): Promise<void> {
  const report = (message: SendReport): void => port.postMessage(message);
  const ring = new RingWriter(memory, () => report(0));
  const { sizeBytes, pieces } = await fileOf(source);
  report(sizeBytes ?? 0);
  for await (const piece of pieces) ring.write(piece);
  report(null);
}

async function run(task: BackupTask): Promise<void> {
  const report = (message: SaveReport): void => port.postMessage(message);
  if (task.kind === "send") await send(task.source, task.ring);
  else if (task.kind === "check") report(checkFile(task.path));
  else if (task.kind === "label") port.postMessage(task.paths.map(labelOf));
  else {
    const file = leavingFree(await fileOf(task.source), task.path, task.floorBytes);
    report(await writeFile(file, task.path, report));
  }
}

lowerThreadPriority();
void run(workerData as BackupTask);
