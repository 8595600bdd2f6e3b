/**
 * The CAs that apply without the option `ca`. Node.js keeps them for each thread, and a worker
 * inherits neither `tls.setDefaultCACertificates()` nor `--use-system-ca`.
 */
import { isDeepStrictEqual } from "node:util";
import { onDemand, parseTarget } from "@conclave/rpc";
import type { WorkerConnection } from "./shared-cells.ts";

/** JavaScript programs may pass null for `tls` or its `ca`. */
export function usesDefaultCas({ endpoints, tls: options }: WorkerConnection): boolean {
  if (options !== undefined) return options?.ca == null && options?.caFile === undefined;
  return endpoints.some((endpoint) => parseTarget(endpoint).tls);
}

/** This thread's CAs; null if they equal `known`, or cannot differ. Node.js caches the list. */
export function defaultCasUnless(known: readonly string[] | null): readonly string[] | null {
  // Bun cannot change its default CAs.
  if (onDemand.tls.setDefaultCACertificates === undefined || !mayReadCas()) return null;
  const current = onDemand.tls.getCACertificates();
  return isDeepStrictEqual(current, known) ? null : current;
}

/** Without `--allow-sys=ca`, Deno would prompt for that permission, or throw. */
function mayReadCas(): boolean {
  if (process.versions.deno === undefined) return true;
  const { permissions } = Reflect.get(globalThis, "Deno");
  return permissions.querySync({ name: "sys", kind: "ca" }).state === "granted";
}

/** Leaves an equal list alone: with `--use-openssl-ca`, it omits the CAs of OpenSSL's own store. */
export function adoptDefaultCas(certificates: readonly string[]): void {
  if (defaultCasUnless(certificates) !== null) onDemand.tls.setDefaultCACertificates(certificates);
}
