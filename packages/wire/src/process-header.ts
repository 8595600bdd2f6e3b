/** Request metadata with which the SDK names its process when it grants or renews a lease: `PID@HOST`, the host percent-encoded. */
export const PROCESS_HEADER = "conclave-process";
