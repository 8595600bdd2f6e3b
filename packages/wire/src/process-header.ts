/** Request metadata with which the SDK names its process when it grants or renews a lease: `PID@HOST`, the host percent-encoded. */
export const PROCESS_HEADER = "conclave-process";

/**
 * Request metadata with which a LeaseTimeToLive asks for the process of the lease. Conclave responds with the trailer
 * {@link PROCESS_HEADER} if a member knows the process, and the user may read all keys of the lease.
 */
export const WANTS_PROCESS_HEADER = "conclave-wants-process";

/** The process that holds a lease. */
export interface LeaseProcess {
  readonly host: string;
  readonly pid: number;
}

const PROCESS = /^(\d{1,10})@([!-~]{1,255})$/;

/** Parses the value of {@link PROCESS_HEADER}. Null if it is invalid. */
export function processOfHeader(header: string): LeaseProcess | null {
  const [, pid, host] = PROCESS.exec(header) ?? [];
  if (host === undefined) return null;
  return { host: host.replace(/(%[0-9a-f]{2})+/gi, decoded), pid: Number(pid) };
}

/** Escapes that are not UTF-8 stay as they are. */
function decoded(escapes: string): string {
  try {
    return decodeURIComponent(escapes);
  } catch {
    return escapes;
  }
}
