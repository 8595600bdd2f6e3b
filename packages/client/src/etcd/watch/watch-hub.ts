import type { Timer } from "@conclave/base";
import { LIMIT_EXCEEDED, type WatchResponse, type Event as WireEvent } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { CompactedError, ConclaveError, type ErrorCode } from "../../support/errors/errors.ts";
import { Backoff, isKind } from "../../support/runtime/retry.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { ClusterIds } from "../transport/cluster-ids.ts";
import { isTokenRefusal } from "../transport/status-errors.ts";
import type { Transport } from "../transport/transport.ts";
import { ProgressPoller, readFirstKey } from "./progress-poller.ts";
import { Subscription, type WatchSink, type WatchSpec } from "./subscription.ts";
import { WatchStream, type WatchStreamOwner } from "./watch-stream.ts";

/** The format of etcd's `cancel_reason`: the text form of a gRPC error. */
const GRPC_TEXT = /^rpc error: code = (\w+) desc = (.*)$/s;

const CODE_BY_NAME: ReadonlyMap<string, ErrorCode> = new Map([
  ["PermissionDenied", "PERMISSION_DENIED"],
  ["Unauthenticated", "UNAUTHENTICATED"],
  ["InvalidArgument", "INVALID_ARGUMENT"],
  ["FailedPrecondition", "FAILED_PRECONDITION"],
  ["Unavailable", "UNAVAILABLE"],
]);

const CODE_BY_TEXT: ReadonlyMap<string, ErrorCode> = new Map([
  [EtcdErrors.invalidAuthToken.message, "UNAUTHENTICATED"],
  ["mvcc: watcher range is empty", "INVALID_ARGUMENT"],
  ["mvcc: duplicate watch ID provided on the WatchStream", "PROTOCOL"],
]);

/** The error of a watch that the server rejected or cancelled without ending its stream. */
function errorOfCancelReason(reason: string): ConclaveError {
  const parts = GRPC_TEXT.exec(reason);
  const code = parts === null ? CODE_BY_TEXT.get(reason) : CODE_BY_NAME.get(parts[1] ?? "");
  const text = parts?.[2] ?? reason;
  return new ConclaveError(code ?? "UNKNOWN", "not-applied", `watch: ${text}`);
}

/** Whether a watch was rejected because of its stream's token. */
function isTokenRefused(reason: string): boolean {
  return isTokenRefusal({ message: GRPC_TEXT.exec(reason)?.[2] ?? reason });
}

/** Delays between attempts to open a stream, ms. */
const REOPEN_MIN_MS = 20;
const REOPEN_MAX_MS = 2_000;

/** The number of consecutive token rejections that are retried before the watches fail. */
const REFUSED_TOKENS_MAX = 2;

/** The maximum number of streams that only serve their existing watches. Beyond it, the oldest is closed and its watches move. */
const OLDER_STREAMS_MAX = 32;

/**
 * Whether another stream, possibly on another member, may succeed. CANCELLED comes from the channel
 * here.
 */
function isTransient(error: unknown): boolean {
  return isKind(error, "outage", "fault") || (error as ConclaveError).code === "CANCELLED";
}

/**
 * Watches that share a stream. When it breaks, each watch is recreated on the next stream from its own cursor, so
 * that it delivers each event once and in order across any number of streams and members.
 *
 * Servers check a stream's token only when a watch is created. When the token changes, existing watches therefore stay on their stream
 * and new ones get another. Recreating a watch would risk finding its cursor compacted.
 */
export class WatchHub implements WatchStreamOwner {
  readonly #transport: Transport;
  readonly #runtime: Runtime;
  readonly #freeWatches: () => boolean;
  readonly #backoff: Backoff;
  readonly #progress: ProgressPoller;
  readonly #subscriptions = new Set<Subscription>();
  /** Where new watches are created. */
  #stream: WatchStream | null = null;
  /** The oldest first. Invariant: at most {@link OLDER_STREAMS_MAX}. */
  readonly #olderStreams = new Set<WatchStream>();
  #reopening: Timer | null = null;
  /** The endpoint of the last broken stream, which the next stream avoids. */
  #failedEndpoint: string | null = null;
  /** The endpoint that new streams prefer, if any. */
  #preferredEndpoint: string | undefined;
  /** Whether a new token is being obtained for watches whose token was rejected. */
  #isSigningIn = false;
  #refusedTokens = 0;

  /** @param freeWatches see `ClientContext.freeWatches` */
  constructor(transport: Transport, runtime: Runtime, freeWatches: () => boolean = () => false) {
    this.#freeWatches = freeWatches;
    this.#transport = transport;
    this.#runtime = runtime;
    this.#backoff = new Backoff(runtime.prng, REOPEN_MIN_MS, REOPEN_MAX_MS);
    this.#progress = new ProgressPoller(transport, runtime);
  }

  open(spec: WatchSpec, sink: WatchSink): Subscription {
    const subscription = new Subscription(spec, sink, this);
    this.#subscriptions.add(subscription);
    this.attach(subscription);
    return subscription;
  }

  /** Creates later watches on `endpoint`, while it is healthy. Existing ones stay where they are. */
  prefer(endpoint: string): this {
    if (endpoint === this.#preferredEndpoint) return this;
    this.#preferredEndpoint = endpoint;
    this.#failedEndpoint = null;
    if (this.#stream !== null) this.#retire(this.#stream);
    return this;
  }

  /** Ends the streams and fails every watch with `error`. */
  close(error: ConclaveError): void {
    this.#reopening?.cancel();
    this.#reopening = null;
    if (this.#stream !== null) this.#closeStream(this.#stream);
    for (const stream of this.#olderStreams) this.#closeStream(stream);
    for (const subscription of [...this.#subscriptions]) subscription.fail(error);
  }

  /** Fails every watch with `error`, except those that guard a hold. */
  keepOnlyGuards(error: ConclaveError): void {
    for (const each of [...this.#subscriptions]) if (!each.spec.guardsHold) each.fail(error);
  }

  attach(subscription: Subscription): void {
    if (subscription.stream !== null) return;
    if (this.#reopening !== null) return; // The timer attaches all subscriptions.
    this.#stream ??= this.#openStream();
    this.#stream.add(subscription);
  }

  detach(subscription: Subscription): void {
    if (subscription.isClosed) this.#subscriptions.delete(subscription);
    subscription.stream?.remove(subscription);
    for (const stream of this.#olderStreams) {
      if (stream.isEmpty) this.#closeStream(stream);
    }
  }

  #openStream(): WatchStream {
    const route = {
      preferredEndpoint: this.#preferredEndpoint,
      avoidEndpoint: this.#failedEndpoint,
    };
    const { clock, backgroundClock = clock } = this.#runtime;
    const stream = new WatchStream(this.#transport, this, route, backgroundClock);
    this.#progress.begin(stream);
    return stream;
  }

  /** @returns the watches that were on it */
  #closeStream(stream: WatchStream): readonly Subscription[] {
    this.#forgetStream(stream);
    return stream.close();
  }

  #forgetStream(stream: WatchStream): void {
    this.#progress.end(stream);
    this.#olderStreams.delete(stream);
    if (this.#stream === stream) this.#stream = null;
  }

  /** Keeps a stream for its existing watches. New watches are created on another. */
  #retire(stream: WatchStream): void {
    if (this.#stream === stream) this.#stream = null;
    if (stream.isEmpty) {
      this.#closeStream(stream);
      return;
    }
    this.#olderStreams.add(stream);
    const [oldest] = this.#olderStreams;
    if (this.#olderStreams.size <= OLDER_STREAMS_MAX) return;
    for (const subscription of this.#closeStream(oldest!)) subscription.sink.onInterrupted?.();
    this.#attachAll();
  }

  onOutdated(stream: WatchStream): void {
    this.#retire(stream);
  }

  onEnd(stream: WatchStream, error: ConclaveError, carried: readonly Subscription[]): void {
    const { endpoint } = stream;
    this.#failedEndpoint = endpoint;
    this.#forgetStream(stream);
    for (const subscription of carried) subscription.sink.onInterrupted?.();
    if (error.code === "TOO_LARGE") this.#isolate(carried, error);
    else if (isTransient(error)) this.#scheduleReopen();
    else for (const subscription of carried) subscription.fail(error);
  }

  /** An event was too large for this client. Finds its watch by bisection, and fails only that one. */
  #isolate(suspects: readonly Subscription[], error: ConclaveError): void {
    if (suspects.length <= 1) {
      for (const subscription of suspects) subscription.fail(error);
      return;
    }
    const middle = Math.ceil(suspects.length / 2);
    for (const half of [suspects.slice(0, middle), suspects.slice(middle)]) {
      const stream = this.#openStream();
      for (const subscription of half) if (subscription.isOn) stream.add(subscription);
      this.#retire(stream);
    }
  }

  #scheduleReopen(): void {
    this.#reopening ??= this.#runtime.clock.setTimer(this.#backoff.nextDelayMs(), () => {
      this.#reopening = null;
      this.#attachAll();
    });
  }

  #attachAll(): void {
    for (const subscription of this.#subscriptions) {
      if (subscription.isOn) this.attach(subscription);
    }
  }

  onCreated(subscription: Subscription, { header }: WatchResponse): void {
    this.#backoff.reset();
    if (maybeFailForOtherCluster(subscription, header)) return;
    const storeRevision = header?.revision ?? 0;
    this.#refusedTokens = 0;
    if (!this.#transport.server.isConclave && subscription.maybeOverlap(storeRevision)) return;
    subscription.cursor.onCreated(storeRevision);
    if (storeRevision < subscription.cursor.next! - 1) this.#suspectRegression(subscription);
    subscription.sink.onCreated?.(storeRevision);
  }

  onCanceled(subscription: Subscription, response: WatchResponse, stream: WatchStream): void {
    const { compactRevision, cancelReason } = response;
    if (compactRevision > 0) {
      const message = `watch: events before revision ${compactRevision} were compacted; read the keys again, and watch from the revision after that read`;
      subscription.fail(new CompactedError(message, compactRevision));
      return;
    }
    const refusal = errorOfCancelReason(cancelReason);
    const error = this.#transport.explained(refusal, "watch", subscription.spec);
    const mayFitSoon = cancelReason.includes(LIMIT_EXCEEDED.watches) && this.#freeWatches();
    if (cancelReason === "" || mayFitSoon) this.#attachLater(subscription);
    else if (isTokenRefused(cancelReason) && this.#maySignInAgain())
      void this.#signInAgain(subscription, stream);
    else if (error.code === "PERMISSION_DENIED" && this.#transport.isSignedIn)
      void this.#onDenied(subscription, stream, error);
    else if (error.code === "UNAVAILABLE") this.#attachElsewhere(subscription, stream);
    else subscription.fail(error);
  }

  /** A member that is behind needs its leader to verify a new token, and may not reach it. */
  #attachElsewhere(subscription: Subscription, stream: WatchStream): void {
    this.#failedEndpoint = stream.endpoint;
    if (this.#stream === stream) this.#retire(stream);
    this.#attachLater(subscription);
  }

  /**
   * etcd before 3.4.22 also denies a watch when its stream's token has expired. A unary call gets a specific error in that case and
   * obtains a new token, which replaces the stream.
   */
  async #onDenied(
    subscription: Subscription,
    stream: WatchStream,
    error: ConclaveError,
  ): Promise<void> {
    await readFirstKey(this.#transport, subscription).catch(() => {});
    if (this.#stream === stream) subscription.fail(error);
    else if (subscription.isOn) this.attach(subscription);
  }

  /** Concurrent rejections count as one. */
  #maySignInAgain(): boolean {
    return this.#isSigningIn || this.#refusedTokens < REFUSED_TOKENS_MAX;
  }

  /**
   * The stream's token expired before it was refreshed. A unary call is rejected in the same way and obtains a new token. The watch
   * is then created on a stream with that token. The call goes to the stream's member, because the
   * others may still accept the token.
   */
  async #signInAgain(subscription: Subscription, stream: WatchStream): Promise<void> {
    if (this.#isSigningIn) return;
    this.#isSigningIn = true;
    this.#refusedTokens += 1;
    try {
      await readFirstKey(this.#transport, subscription, stream.endpoint ?? undefined);
    } catch (error) {
      // An outage says nothing about the credentials. The next stream reports any other error.
      if (isKind(error, "outage")) {
        this.#refusedTokens = 0;
        this.#failedEndpoint = stream.endpoint;
        if (this.#subscriptions.size > 0) this.#scheduleReopen();
      }
    }
    this.#isSigningIn = false;
    if (this.#stream === stream) this.#retire(stream);
    this.#attachAll();
  }

  /** Recreates a watch after a backoff, if the server may accept it then. */
  #attachLater(subscription: Subscription): void {
    this.#runtime.clock.setTimer(this.#backoff.nextDelayMs(), () => {
      if (subscription.isOn) this.attach(subscription);
    });
  }

  onEvents(subscription: Subscription, response: WatchResponse, stream: WatchStream): void {
    this.#backoff.reset();
    if (maybeFailForOtherCluster(subscription, response.header)) return;
    if (response.events.length === 0) {
      subscription.cursor.onProgress(response.header?.revision ?? 0);
      return;
    }
    const events = response.events.map(withRevision);
    if (subscription.cursor.next === null || !isOrdered(events)) {
      stream.fault("events arrived out of order, or before their watch was created");
      return;
    }
    const fresh = subscription.cursor.accept(events);
    if (fresh.length === 0) return;
    if (stream.lag.isOverdue(fresh[0]!.revision)) subscription.sink.onBehind?.(stream.lag.cause);
    subscription.sink.onEvents(fresh.map(({ event }) => event));
  }

  /**
   * The responding member is behind this watch's cursor. A lagging member will catch up. But if a linearizable read is
   * behind too, the store was wiped or restored, and the watch would wait forever (failure mode 13).
   */
  async #suspectRegression(subscription: Subscription): Promise<void> {
    const expected = subscription.cursor.next! - 1;
    const known = this.#transport.restores.mark;
    let storeRevision: number;
    try {
      storeRevision = (await readFirstKey(this.#transport, subscription)).header?.revision ?? 0;
    } catch (error) {
      if (!isTransient(error)) {
        subscription.fail(error as ConclaveError);
        return;
      }
      // Retry, because the watch would stay silent forever if the store did regress.
      this.#runtime.clock.setTimer(this.#backoff.nextDelayMs(), () => {
        if (subscription.isOn) void this.#suspectRegression(subscription);
      });
      return;
    }
    if (storeRevision >= expected) return;
    this.#transport.restores.onRead(storeRevision, known);
    subscription.fail(
      regressedError(`the store is at revision ${storeRevision}, before ${expected}`),
    );
  }
}

function maybeFailForOtherCluster(subscription: Subscription, header: ClusterIds | null): boolean {
  if (header === null || subscription.maybeJoinCluster(header)) return false;
  subscription.fail(regressedError("another cluster has responded"));
  return true;
}

export function regressedError(what: string): ConclaveError {
  const message = `watch: ${what}: the store was wiped, restored or replaced`;
  return new ConclaveError("REVISION_REGRESSED", "not-applied", message);
}

function isOrdered(events: readonly { readonly revision: number }[]): boolean {
  let last = 1;
  for (const { revision } of events) {
    if (revision < last) return false;
    last = revision;
  }
  return true;
}

function withRevision(event: WireEvent): { readonly revision: number; readonly event: WireEvent } {
  return { revision: event.kv?.modRevision ?? 0, event };
}
