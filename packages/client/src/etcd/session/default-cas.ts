/**
 * The CAs that apply without the option `ca`. Node.js keeps them for each thread, and a worker
 * inherits neither `tls.setDefaultCACertificates()` nor `--use-system-ca`.
 */

import { isDeepStrictEqual } from "node:util";
import { onDemand, parseTarget } from "@conclave/rpc";
import type { WorkerConnection } from "./shared-cells.ts";

/** Other runtimes may lack these functions. */
const store = (): {
  getCACertificates?(): readonly string[];
  setDefaultCACertificates?(certificates: readonly string[]): void;
} => onDemand.tls;

/** JavaScript programs may pass null for `tls` or its `ca`. */
export function usesDefaultCas({ endpoints, tls: options }: WorkerConnection): boolean {
  if (options !== undefined) return options?.ca == null && options?.caFile === undefined;
  return endpoints.some((endpoint) => parseTarget(endpoint).tls);
}

/** This thread's CAs; null if they equal `known`, or cannot differ. Node.js caches the list. */
export function defaultCasUnless(known: readonly string[] | null): readonly string[] | null {
  if (store().setDefaultCACertificates === undefined || !mayReadCas()) return null;
  const current = store().getCACertificates?.();
  return current === undefined || isDeepStrictEqual(current, known) ? null : current;
}

/** Without `--allow-sys=ca`, Deno would prompt for that permission, or throw. */
function mayReadCas(): boolean {
  if (process.versions.deno === undefined) return true;
  try {
    const { permissions } = Reflect.get(globalThis, "Deno");
    return permissions.querySync({ name: "sys", kind: "ca" }).state === "granted";
  } catch {
    return false; // Earlier versions do not know this kind.
  }
}

/** Leaves an equal list alone: with `--use-openssl-ca`, it omits the CAs of OpenSSL's own store. */
export function adoptDefaultCas(certificates: readonly string[]): void {
  if (defaultCasUnless(certificates) !== null) store().setDefaultCACertificates?.(certificates);
}
