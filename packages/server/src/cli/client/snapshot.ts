import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { isError } from "@conclave/base";
import { readSnapshotBytes, verifiedSnapshotBytes } from "@conclave/client/internal";
import type { BackupEndInit } from "@conclave/wire";
import { backupEndMessage } from "../../backup/backup-end.ts";
import { INCREMENT_MARK } from "../../backup/increment-file.ts";
import type { BackupEnd } from "../../backup/snapshot-survey.ts";
import { checkFile, isIncrement } from "../../backup/write-file.ts";
import { exitCodes } from "../../process/exit.ts";
import { ProgressLine } from "../progress-line.ts";
import { UsageError } from "../usage.ts";
import type { Connected } from "./context.ts";
import { type Sink, sinkAt } from "./snapshot-sink.ts";

/** `conclave snapshot` */
export async function runSnapshot(context: Connected<"snapshot">): Promise<number> {
  const { args, host, stop } = context;
  const [, path = ""] = args.words;
  using sink = sinkAt(path, host, stop);
  if (sink === null && args.since !== "") checkNextFile(args.since, path);
  const since = args.since === "" ? undefined : backupEndMessage(endOfFile(args.since));
  return await (sink === null ? saveFile(context, path, since) : stream(context, sink, since));
}

const fullInstead = (previous: string): string =>
  ` as a full snapshot: the member lacks the history since ${previous}`;

/** Reports on standard error, because standard output may carry the snapshot. */
async function stream(
  { client, args, stop, host }: Connected<"snapshot">,
  sink: Sink,
  since: BackupEndInit | undefined,
): Promise<number> {
  using line = new ProgressLine(host, `writing to ${sink.name}`);
  const bytes = readSnapshotBytes(client.context, {
    signal: stop,
    since,
    allowStale: args.allowsStale,
  });
  let start = Buffer.alloc(0);
  let sizeBytes = 0;
  for await (const chunk of verifiedSnapshotBytes(bytes)) {
    if (start.length < INCREMENT_MARK.length) start = Buffer.concat([start, chunk]);
    await sink.write(chunk);
    sizeBytes += chunk.length;
    line.onProgress(sizeBytes);
  }
  line.clear();
  const isFull = !start.subarray(0, INCREMENT_MARK.length).equals(INCREMENT_MARK);
  const reason = since !== undefined && isFull ? fullInstead(args.since) : "";
  host.printError(`Snapshot written to ${sink.name}${reason}\n`);
  return exitCodes.succeeded;
}

async function saveFile(
  { client, args, stop, host, print }: Connected<"snapshot">,
  path: string,
  since: BackupEndInit | undefined,
): Promise<number> {
  using line = new ProgressLine(host, `saving ${path}`);
  const { onProgress } = line;
  const sizeBytes = await client.admin.saveSnapshot(path, {
    signal: stop,
    onProgress,
    allowStale: args.allowsStale,
    ...(since && { since }),
  });
  line.clear();
  // If the disk fills up during the last write, that write is short and reports no error.
  if (statSync(path).size !== sizeBytes) {
    host.printError(`conclave: ${path} is incomplete; check the free space, and save again\n`);
    return exitCodes.failed;
  }
  const reason = since !== undefined && !isIncrement(path) ? fullInstead(args.since) : "";
  await print(`Snapshot saved at ${path}${reason}`);
  return exitCodes.succeeded;
}

/** @throws UsageError if the next snapshot would replace one that it needs */
function checkNextFile(path: string, nextPath: string): void {
  if (resolve(path) === resolve(nextPath)) {
    throw new UsageError(
      `${path} must not be overwritten: the new snapshot can only be restored together with it; save to another file`,
    );
  }
  // Any earlier snapshot may be a part of the same chain.
  if (existsSync(nextPath) && statSync(nextPath).size > 0) {
    throw new UsageError(
      `${nextPath} exists, and ${path} may depend on it; save to another file, or delete it first`,
    );
  }
}

/** @throws UsageError if an incremental snapshot cannot continue from the file */
function endOfFile(path: string): BackupEnd {
  try {
    return checkFile(path);
  } catch (error) {
    throw new UsageError(`${path}: ${isError(error) ? error.message : error}`);
  }
}
