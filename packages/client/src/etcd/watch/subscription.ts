import type { FilterType, Event as WireEvent } from "@conclave/wire";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { type KeyRange, keptRange } from "../kv/keys.ts";
import {
  areDifferentClusters,
  type ClusterIds,
  UNKNOWN_CLUSTER,
} from "../transport/cluster-ids.ts";
import { WatchCursor } from "./cursor.ts";

/** What to watch. */
export interface WatchSpec extends KeyRange {
  /** First revision to deliver; null for the next one after the watch is created. */
  readonly startRevision: number | null;
  readonly filters?: readonly FilterType[];
  readonly prevKv?: boolean;
  /** Cluster that `startRevision` belongs to, if known. Default: whichever answers first. */
  readonly cluster?: ClusterIds;
  /** Whether the first request may start at the compacted revision, as in etcd's API. Default false. */
  readonly isExactStart?: boolean;
  /** Whether it tells a holder of its loss, and so continues after the client's `close`. Default false. */
  readonly guardsHold?: boolean;
}

/** Receives the events. Called from the stream's callback, never after `close`. */
export interface WatchSink {
  /** The server created the watch, for the first time or on a new stream. */
  onCreated?(storeRevision: number): void;
  /** The stream broke. The watch resumes from its cursor on the next one. */
  onInterrupted?(): void;
  /** The watch is far behind the store. May be called repeatedly. */
  onBehind?(cause: string): void;
  /** New events, whole revisions, in order. */
  onEvents(events: readonly WireEvent[]): void;
  /** The watch has failed. No callback follows. */
  onFailed(error: ConclaveError): void;
}

/** The hub, as seen by a subscription. */
interface SubscriptionCarrier {
  /** Puts the subscription on the stream, from its cursor. */
  attach(subscription: Subscription): void;
  /** Takes it off the stream. */
  detach(subscription: Subscription): void;
}

/** A stream, as seen by a subscription. */
interface SubscriptionStream {
  remove(subscription: Subscription): void;
}

/** One watch, across any number of streams. */
export class Subscription {
  readonly spec: WatchSpec;
  readonly sink: WatchSink;
  readonly cursor: WatchCursor;
  readonly #carrier: SubscriptionCarrier;
  /** The stream on which it exists or is about to be created; null if there is none. */
  stream: SubscriptionStream | null = null;
  /** Its ID on that stream; null until the create request is sent. */
  watchId: number | null = null;
  /** Whether it is requested from one revision before its cursor: see {@link maybeOverlap}. */
  overlaps = false;
  #wasCreated = false;
  #cluster: ClusterIds;
  #wanted: "on" | "paused" | "closed" = "on";

  constructor(spec: WatchSpec, sink: WatchSink, carrier: SubscriptionCarrier) {
    this.spec = { ...spec, ...keptRange(spec) };
    this.sink = sink;
    this.cursor = new WatchCursor(spec.startRevision);
    this.#carrier = carrier;
    this.#cluster = spec.cluster ?? UNKNOWN_CLUSTER;
  }

  /**
   * Whether the responding cluster is the one that the cursor's revisions belong to, which is the
   * first one to respond. Its identity may appear only in a later response.
   */
  maybeJoinCluster(responder: ClusterIds): boolean {
    if (areDifferentClusters(this.#cluster, responder)) return false;
    if (this.#cluster.clusterIdentity === 0n && responder.clusterId !== 0n)
      this.#cluster = responder;
    return true;
  }

  /**
   * etcd accepts a watch that starts at the compacted revision, but omits the deletions of that revision. A watch that has history
   * to replay is therefore created again one revision earlier, where it fails with COMPACTED instead. Other watches are left
   * alone, because etcd delays a replay by up to 100 ms.
   * @returns whether it is being created again
   */
  maybeOverlap(storeRevision: number): boolean {
    const isExact = this.spec.isExactStart === true && !this.#wasCreated;
    const { next } = this.cursor;
    this.#wasCreated = true;
    if (isExact || this.overlaps || next === null || next < 2 || storeRevision < next) return false;
    this.overlaps = true;
    this.pause();
    this.resume();
    return true;
  }

  /** Whether it belongs on the stream. */
  get isOn(): boolean {
    return this.#wanted === "on";
  }

  get isClosed(): boolean {
    return this.#wanted === "closed";
  }

  /** Asks the server to stop sending. Nothing is lost: {@link resume} continues from the cursor. */
  pause(): void {
    if (this.#wanted !== "on") return;
    this.#wanted = "paused";
    this.#carrier.detach(this);
  }

  resume(): void {
    if (this.#wanted !== "paused") return;
    this.#wanted = "on";
    this.#carrier.attach(this);
  }

  close(): void {
    if (this.#wanted === "closed") return;
    this.#wanted = "closed";
    this.#carrier.detach(this);
  }

  /** Ends it with an error, once. */
  fail(error: ConclaveError): void {
    if (this.#wanted === "closed") return;
    this.close();
    this.sink.onFailed(error);
  }
}
