import {
  KV,
  type RangeRequestInit,
  type ResponseHeader,
  type TxnRequestInit,
} from "@conclave/wire";
import { areDifferentClusters, type ClusterIds } from "./cluster-ids.ts";

/** Identifies a cluster and its progress. A field is 0 if it is unknown: proxies may omit it. */
export type ClusterMark = ClusterIds & Pick<ResponseHeader, "raftTerm" | "revision">;

/**
 * `conclave recover` skips more than this many Raft terms, and a cluster without an identity shows
 * no other sign of it. No client sees so many elections.
 */
const RECOVERY_TERMS_MIN = 1_000_000;

/**
 * Notices that the cluster was restored, recovered or replaced. Such a cluster may have lost acknowledged writes, so a lease
 * that it still knows can carry keys that their owner has released.
 *
 * A different identity proves that. etcd and earlier releases have none, and show at most a
 * different cluster id, a jump of the Raft term, or a revision or term that decreased. An etcd that
 * was restored with the same flags shows only the last, and only until it has caught up.
 */
export class RestoreDetector {
  /** Called before the response that showed the restore reaches its caller. */
  onRestore: () => void = () => {};
  readonly #probe: () => Promise<ClusterMark | null>;
  #clusterId = 0n;
  #clusterIdentity = 0n;
  /** The highest term that this cluster has reported together with a new revision. */
  #raftTerm = 0;
  #revision = 0;

  /** @param probe resolves with the header of a response that went through the Raft log */
  constructor(probe: () => Promise<ClusterMark | null>) {
    this.#probe = probe;
  }

  get mark(): ClusterMark {
    return {
      clusterId: this.#clusterId,
      clusterIdentity: this.#clusterIdentity,
      raftTerm: this.#raftTerm,
      revision: this.#revision,
    };
  }

  /** Adopts the mark of another thread. */
  set mark({ clusterId, clusterIdentity, raftTerm, revision }: ClusterMark) {
    this.#clusterIdentity = clusterIdentity;
    this.#clusterId = clusterId;
    this.#raftTerm = raftTerm;
    this.#revision = revision;
  }

  /** For responses to writes, and messages of streams. */
  observe(response: unknown): void {
    const { header } = response as { readonly header?: ClusterMark | null };
    if (!header || header.clusterId === 0n) return;
    if (this.#clusterId === 0n) this.mark = header;
    else if (this.#isOtherCluster(header)) this.#restoredAt(header);
    else if (header.revision > this.#revision || this.#raftTerm === 0) {
      // Without a new revision, the term may be that of a candidate that is cut off, which the cluster has not reached.
      this.#raftTerm = Math.max(this.#raftTerm, header.raftTerm);
      this.#revision = Math.max(this.#revision, header.revision);
    }
    // A cluster gets its identity while it runs, after the upgrade of its last member.
    this.#clusterIdentity ||= header.clusterIdentity;
  }

  /**
   * For responses to reads, which can grant a lock: a waiter must not take a revived key for its own. Only linearizable reads count,
   * because a proxy's cache or a former member may answer the others.
   */
  observeRead(response: unknown, methodPath: string, request: unknown): void {
    const { header } = response as { readonly header?: ClusterMark | null };
    if (!header || header.clusterId === 0n || this.#clusterId === 0n) return;
    if (this.#isOtherCluster(header) && isLinearizable(methodPath, request))
      this.#restoredAt(header);
  }

  /**
   * Checks a lease grant or the first message of a stream. A member that is behind may only be lagging, so this probes the cluster. Never rejects.
   * @param known the mark from before the request was sent
   */
  async verify(header: ClusterMark | null, known: ClusterMark = this.mark): Promise<void> {
    if (header === null || !isBehind(header, known)) return;
    const current = await this.#probe().catch(() => null);
    if (current !== null) this.#compare(current, known);
  }

  /** A linearizable read found the store at `revision`. `known` is the mark from before it was sent: writes may have overtaken it. */
  onRead(revision: number, known: ClusterMark): void {
    this.#compare({ ...known, raftTerm: 0, revision }, known);
  }

  #isOtherCluster(header: ClusterMark): boolean {
    const isRecovered = this.#raftTerm > 0 && header.raftTerm > this.#raftTerm + RECOVERY_TERMS_MIN;
    return isRecovered || areDifferentClusters(header, this.mark);
  }

  #compare(current: ClusterMark, known: ClusterMark): void {
    const isNoticed = areDifferentClusters(this.mark, known) || isBehind(this.mark, known);
    if (isBehind(current, known) && !isNoticed) this.#restoredAt(current);
  }

  #restoredAt(mark: ClusterMark): void {
    this.mark = mark;
    this.onRestore();
  }
}

function isLinearizable(methodPath: string, request: unknown): boolean {
  if (methodPath === KV.Range.path) return !(request as RangeRequestInit).serializable;
  if (methodPath !== KV.Txn.path) return false;
  const { success = [], failure = [] } = request as TxnRequestInit;
  return [...success, ...failure].some(
    ({ requestRange }) => requestRange && !requestRange.serializable,
  );
}

function isBehind({ raftTerm, revision }: ClusterMark, known: ClusterMark): boolean {
  return (revision > 0 && revision < known.revision) || (raftTerm > 0 && raftTerm < known.raftTerm);
}
