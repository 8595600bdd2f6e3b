import { type Clock, Fifo } from "@conclave/base";
import {
  type WatchRequestInit,
  type WatchResponse,
  Watch as WatchService,
  type Event as WireEvent,
} from "@conclave/wire";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { MessageStream } from "../transport/message-stream.ts";
import type { StreamOptions, Transport } from "../transport/transport.ts";
import type { Subscription } from "./subscription.ts";
import { WatchLag } from "./watch-lag.ts";

/** The ID in responses that belong to no watch: a rejected create request, or a progress response. */
const NO_WATCH_ID = -1;

/**
 * Each unanswered progress request delays the progress of later watches by one interval, for as
 * long as the stream lasts. Beyond this number, new watches get another stream. Count.
 */
const UNANSWERED_MAX = 3;

/** Receives a stream's responses, each with the watch that it belongs to. */
export interface WatchStreamOwner {
  onCreated(subscription: Subscription, response: WatchResponse): void;
  /** The server rejected or cancelled the watch, and it has been removed from the stream. */
  onCanceled(subscription: Subscription, response: WatchResponse, stream: WatchStream): void;
  /** Complete revisions, or a progress notification. */
  onEvents(subscription: Subscription, response: WatchResponse, stream: WatchStream): void;
  /** The stream still serves its watches, but new ones need another. */
  onOutdated(stream: WatchStream): void;
  /** The last callback. `carried` are the watches that were on the stream. */
  onEnd(stream: WatchStream, error: ConclaveError, carried: readonly Subscription[]): void;
}

/**
 * One stream with its watches.
 *
 * The client assigns increasing watch IDs and never reuses one, so a response in flight for a cancelled watch cannot be attributed to
 * another. Servers answer create requests in order. Proxies such as `etcd grpc-proxy` assign their own IDs from 0, always below ours,
 * and answer in any order. Watches are therefore created one at a time until the server is seen to keep our IDs.
 */
export class WatchStream {
  readonly lag: WatchLag;
  readonly #owner: WatchStreamOwner;
  readonly #stream: MessageStream<WatchRequestInit>;
  readonly #byId = new Map<number, Subscription>();
  /** Watches whose create request has not been sent. */
  readonly #waiting = new Set<Subscription>();
  /** IDs of the outstanding create requests, in order. */
  readonly #creating = new Fifo<number>();
  /** For each watch in the middle of a fragmented response, the events of the revision that may still be incomplete. */
  readonly #parts = new Map<number, WireEvent[]>();
  /** For each watch that the server has confirmed, the progress requests that were sent before. */
  readonly #requestsBefore = new Map<number, number>();
  #progressRequests = 0;
  #progressResponses = 0;
  #lastId = 0;
  #keepsOurIds = false;

  constructor(transport: Transport, owner: WatchStreamOwner, route: StreamOptions, clock: Clock) {
    this.#owner = owner;
    this.lag = new WatchLag(this, transport, clock);
    const handler = {
      onMessage: (response: WatchResponse) => this.#onResponse(response),
      onEnd: (error: ConclaveError) => this.#end(error),
      onNewToken: () => owner.onOutdated(this),
    };
    const failover = { isSubscribed: () => !this.isEmpty, heartbeat: () => this.heartbeat() };
    this.#stream = transport.stream(WatchService.Watch, handler, { ...route, failover });
  }

  get endpoint(): string | null {
    return this.#stream.endpoint;
  }

  /** The watches whose create request has been sent. */
  get watches(): readonly Subscription[] {
    return [...this.#byId.values()];
  }

  get isEmpty(): boolean {
    return this.#byId.size === 0 && this.#waiting.size === 0;
  }

  /** Whether a create request or a heartbeat is unanswered. */
  get isAwaited(): boolean {
    return this.#creating.length > 0;
  }

  /** Whether progress requests may be sent. Proxies do not support them, and old ones end the stream. */
  get takesProgressRequests(): boolean {
    return this.#keepsOurIds;
  }

  /** Creates a watch, from its cursor. */
  add(subscription: Subscription): void {
    subscription.stream = this;
    this.#waiting.add(subscription);
    this.#createWaiting();
  }

  remove(subscription: Subscription): void {
    const { watchId } = subscription;
    this.#waiting.delete(subscription);
    this.#forget(subscription);
    if (watchId !== null) this.#stream.send({ cancelRequest: { watchId } });
  }

  /** Cancels the stream. @returns the watches that were on it */
  close(): readonly Subscription[] {
    this.#stream.cancel();
    this.lag.stop();
    const carried = [...this.#byId.values(), ...this.#waiting];
    this.#waiting.clear();
    for (const subscription of carried) this.#forget(subscription);
    return carried;
  }

  /**
   * Requests the revision up to which all events were delivered. While a watch is behind, a server
   * either ignores the request or answers it later, possibly together with others.
   */
  requestProgress(): void {
    this.#progressRequests += 1;
    this.#stream.send({ progressRequest: {} });
    if (this.#progressRequests - this.#progressResponses > UNANSWERED_MAX)
      this.#owner.onOutdated(this);
  }

  /** Every version refuses a watch of an empty range, and keeps no state for it. A progress request is not always answered. */
  heartbeat(): void {
    const [watched] = this.#byId.values();
    if (watched === undefined || this.isAwaited) return;
    this.#lastId += 1;
    this.#creating.push(this.#lastId);
    // A key outside the user's permissions would add a denial to the audit log each time.
    const key = Buffer.concat([watched.spec.key, Uint8Array.of(1)]);
    this.#stream.send({ createRequest: { key, rangeEnd: key, watchId: this.#lastId } });
  }

  #createWaiting(): void {
    for (const subscription of this.#waiting) {
      if (this.#creating.length > 0 && !this.#keepsOurIds) return;
      this.#waiting.delete(subscription);
      this.#create(subscription);
    }
  }

  #create(subscription: Subscription): void {
    this.#lastId += 1;
    const watchId = this.#lastId;
    subscription.watchId = watchId;
    this.#byId.set(watchId, subscription);
    this.#creating.push(watchId);
    const { key, rangeEnd, filters, prevKv } = subscription.spec;
    const startRevision = (subscription.cursor.next ?? 0) - Number(subscription.overlaps);
    const request = { key, rangeEnd, filters, prevKv, watchId, startRevision };
    this.#stream.send({ createRequest: { ...request, progressNotify: true, fragment: true } });
  }

  #forget(subscription: Subscription): void {
    if (subscription.watchId !== null) {
      this.#byId.delete(subscription.watchId);
      this.#parts.delete(subscription.watchId);
      this.#requestsBefore.delete(subscription.watchId);
    }
    subscription.watchId = null;
    subscription.stream = null;
  }

  #onResponse(response: WatchResponse): void {
    const { watchId } = response;
    this.lag.storeRevision = response.header?.revision ?? 0;
    if (response.created) {
      this.#onCreated(response);
    } else if (watchId === NO_WATCH_ID) {
      this.#onProgress(response);
    } else {
      const subscription = this.#byId.get(watchId);
      if (subscription === undefined) return;
      if (response.canceled) this.#onCanceled(subscription, response);
      else if (response.fragment) this.#onFragment(subscription, response);
      else this.#owner.onEvents(subscription, this.#whole(response), this);
    }
  }

  #onCreated(response: WatchResponse): void {
    const ourId = this.#creating.shift();
    this.lag.unansweredChecks = 0;
    const { watchId } = response;
    const isOurs = watchId === ourId;
    if (ourId === undefined || !(isOurs || watchId === NO_WATCH_ID || !this.#keepsOurIds)) {
      this.fault("the server created a watch that was not requested");
      return;
    }
    if (isOurs) this.#keepsOurIds = true;
    const subscription = this.#byId.get(ourId);
    if (!isOurs && !response.canceled) this.#rename(ourId, watchId, subscription);
    if (subscription !== undefined) {
      if (response.canceled) this.#onCanceled(subscription, response);
      else {
        this.#requestsBefore.set(watchId, this.#progressRequests);
        this.#owner.onCreated(subscription, response);
      }
    }
    this.#createWaiting();
  }

  /** A proxy assigned its own ID to the watch. */
  #rename(ourId: number, watchId: number, subscription: Subscription | undefined): void {
    this.#byId.delete(ourId);
    if (subscription === undefined) {
      this.#stream.send({ cancelRequest: { watchId } });
    } else {
      subscription.watchId = watchId;
      this.#byId.set(watchId, subscription);
    }
  }

  #onCanceled(subscription: Subscription, response: WatchResponse): void {
    // etcd keeps a compacted watch on the stream, where it would hold back the answers to progress requests.
    if (response.compactRevision > 0) this.remove(subscription);
    else this.#forget(subscription);
    this.#owner.onCanceled(subscription, response, this);
  }

  /**
   * A response names neither its request nor its watches. But no request is answered twice, so the
   * server had read at least n requests when it produced the nth response. That covers the watches
   * that were confirmed before the nth request was sent. An unconfirmed watch may not exist yet,
   * and etcd lets the response pass its events.
   */
  #onProgress(response: WatchResponse): void {
    if (this.#progressResponses === this.#progressRequests) return;
    this.#progressResponses += 1;
    for (const [watchId, requestsBefore] of this.#requestsBefore) {
      if (requestsBefore < this.#progressResponses)
        this.#owner.onEvents(this.#byId.get(watchId)!, response, this);
    }
  }

  /** Delivers the revisions that are complete, so that a watch can pause in the middle of a very large response. */
  #onFragment(subscription: Subscription, response: WatchResponse): void {
    const { events } = this.#whole(response);
    const lastRevision = events.at(-1)?.kv?.modRevision;
    const completeCount = events.findLastIndex(({ kv }) => kv?.modRevision !== lastRevision) + 1;
    this.#parts.set(response.watchId, events.slice(completeCount));
    const complete = { ...response, events: events.slice(0, completeCount) };
    if (completeCount > 0) this.#owner.onEvents(subscription, complete, this);
  }

  #whole(response: WatchResponse): WatchResponse {
    const parts = this.#parts.get(response.watchId);
    if (parts === undefined) return response;
    this.#parts.delete(response.watchId);
    return { ...response, events: parts.concat(response.events) };
  }

  /** Ends the stream after a protocol violation by the server. */
  fault(message: string): void {
    this.#stream.cancel();
    this.#end(new ConclaveError("PROTOCOL", "not-applied", message));
  }

  #end(error: ConclaveError): void {
    this.#owner.onEnd(this, error, this.close());
  }
}
