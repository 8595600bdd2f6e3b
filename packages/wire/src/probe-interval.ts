/** A trailer of MemberList that etcd does not have: the milliseconds that a client should wait between probes of a member. */
export const PROBE_INTERVAL_TRAILER = "conclave-probe-interval-ms";
