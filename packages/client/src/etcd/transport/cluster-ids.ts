import type { ResponseHeader } from "@conclave/wire";

/**
 * What a response says about the cluster that sent it. A field is 0 if it is unknown: proxies may
 * omit both, and etcd, earlier releases and a member that is still loading send no identity.
 */
export type ClusterIds = Pick<ResponseHeader, "clusterId" | "clusterIdentity">;

export const UNKNOWN_CLUSTER: ClusterIds = { clusterId: 0n, clusterIdentity: 0n };

const differ = (a: bigint, b: bigint): boolean => a !== b && a !== 0n && b !== 0n;

/** Whether the ids prove that these are two clusters. */
export const areDifferentClusters = (a: ClusterIds, b: ClusterIds): boolean =>
  differ(a.clusterIdentity, b.clusterIdentity) || differ(a.clusterId, b.clusterId);
