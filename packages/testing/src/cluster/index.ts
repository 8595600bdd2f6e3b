/** A cluster of complete members with a simulated clock, disks and network, all driven by one seed. */
export { forkPrng, IncarnationClock, microtasksDone, Trace } from "./clock.ts";
export { Cluster, type ClusterOptions, type Observer } from "./cluster.ts";
export { type DiskCopy, type DiskSpeed, MemberDisk } from "./disk.ts";
export { FAILPOINTS, type FailpointAction, Failpoints } from "./failpoints.ts";
export { type Forgotten, SimulatedMember } from "./member.ts";
export type { RotKind } from "./member-log-disk.ts";
export { DiskTroubles } from "./member-log-disk.ts";
export { type LinkWeather, Network, type NetworkSpeed } from "./network.ts";
export { MessageTampering, type Tampering, type TamperKind } from "./peer-seam.ts";
export type { SimulatedUser } from "./users.ts";
