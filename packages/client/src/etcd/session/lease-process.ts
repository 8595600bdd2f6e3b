/** The keys of candidates and registrations do not name their process, but the members know the process behind a lease. */
import {
  Lease,
  type LeaseProcess,
  PROCESS_HEADER,
  processOfHeader,
  WANTS_PROCESS_HEADER,
} from "@conclave/wire";
import type { CallBounds } from "../../support/arguments/limits.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { CallLimits, Transport } from "../transport/transport.ts";

/** Null if the server does not know it or does not respond. etcd never knows it. */
export async function processOfLease(
  transport: Transport,
  leaseId: bigint,
  bounds: CallBounds = {},
): Promise<LeaseProcess | null> {
  let header = "";
  const limits: CallLimits = {
    ...bounds,
    metadata: { [WANTS_PROCESS_HEADER]: "true" },
    onTrailers(trailers) {
      header = trailers.get(PROCESS_HEADER) ?? "";
    },
  };
  try {
    await transport.call(Lease.LeaseTimeToLive, { ID: leaseId }, "read", limits);
  } catch (error) {
    if (!(error instanceof ConclaveError)) throw error;
  }
  return processOfHeader(header);
}
