import { KV } from "@conclave/wire";
import type { OpenCall } from "../reporting/guard-calls.ts";
import { ask } from "./direct-client.ts";

/**
 * Reads the cluster's revision. A client may know a revision that its member has not reached yet, but one beyond the cluster's means that the
 * store was wiped or restored from an older backup.
 * @param key a key that the client may read
 * @throws CallFailed
 */
export async function newestRevision(open: OpenCall, key: Uint8Array): Promise<number> {
  const { header } = await ask({ onCancel: null }, open, KV.Range, { key, countOnly: true });
  return header!.revision;
}

export function aheadText(newest: number): string {
  return `the store is at revision ${newest}, earlier than the requested revision: it was wiped or restored; read the keys again`;
}
