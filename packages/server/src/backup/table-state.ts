import { byteStringOf } from "@conclave/base";
import { META } from "@conclave/state-machine";
import {
  type RecordVisitor,
  type TableOnDisk,
  visitTables,
} from "../storage/level-files/read-tables.ts";
import { isMilestoneBytes } from "../storage/state/write-chain.ts";
import type { StateSource } from "./etcd-file.ts";
import type { BackupSource } from "./thread-messages.ts";

type StateRecord = readonly [key: string, value: Uint8Array];

/** Reads a state directly from LevelDB's table files. Its `get` supports only the meta table. */
export async function openTableState({
  tables,
  applied,
}: BackupSource["state"]): Promise<StateSource> {
  const meta = new Map<string, Uint8Array>();
  for await (const chunk of scan(tables, "a", "b")) {
    for (const [key, value] of chunk) meta.set(key, value);
  }
  if (applied === null) meta.delete(META.applied);
  else meta.set(META.applied, applied);
  return {
    get: (key) => meta.get(key),
    visit: (from, to, visit) => visitRange(tables, from, to, visit),
    scan: (from: string, to: string) => scan(tables, from, to),
  };
}

async function* scan(
  tables: readonly TableOnDisk[],
  from: string,
  to: string,
): AsyncGenerator<readonly StateRecord[]> {
  let chunk: StateRecord[] = [];
  const visiting = visitRange(tables, from, to, (key, keyLength, source, start, end) => {
    chunk.push([byteStringOf(key, 0, keyLength), Buffer.from(source.subarray(start, end))]);
  });
  for await (const _ of visiting) {
    yield chunk;
    chunk = [];
  }
  yield chunk;
}

function visitRange(
  tables: readonly TableOnDisk[],
  from: string,
  to: string,
  visit: RecordVisitor,
): AsyncGenerator<void> {
  const first = Buffer.from(from, "latin1");
  // LevelDB stores our keys as UTF-8.
  const concerned = tables.filter(({ lastKey }) => Buffer.compare(lastKey, Buffer.from(from)) >= 0);
  let hasBegun = false;
  return visitTables(concerned, to, (key, keyLength, source, start, end) => {
    hasBegun ||= first.compare(key, 0, keyLength) <= 0;
    if (hasBegun && !isMilestoneBytes(key, keyLength)) visit(key, keyLength, source, start, end);
  });
}
