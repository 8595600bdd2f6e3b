import type { ClientContext } from "../../etcd/context.ts";
import { causesOf } from "../../lifecycle/callback-errors.ts";
import { isOutage } from "../../support/runtime/retry.ts";

/**
 * Whether a job has just failed because the cluster is unreachable. The error alone does not show
 * that: a lock that is never granted and a service without instances cause the same codes.
 */
export function isDueToOutage({ connection }: ClientContext, error: unknown): boolean {
  return connection.outage !== null && causesOf(error).some(isOutage);
}
