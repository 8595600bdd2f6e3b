import type { Timer } from "@conclave/base";
import type { WatchResponse, Event as WireEvent } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { CompactedError, ConclaveError, type ErrorCode } from "../errors.ts";
import { Backoff, isKind } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import { isTokenRefusal } from "../transport/tokens.ts";
import type { Transport } from "../transport/transport.ts";
import { ProgressProofs, readFirstKey } from "./progress-proofs.ts";
import { Subscription, type WatchSink, type WatchSpec } from "./subscription.ts";
import { WatchStream, type WatchStreamOwner } from "./watch-stream.ts";

/** How etcd writes a refusal into `cancel_reason`: the text form of a gRPC error. */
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

/** The error of a watch that the server refused, or ended, while its stream goes on. */
function errorOfCancelReason(reason: string): ConclaveError {
  const parts = GRPC_TEXT.exec(reason);
  const code = parts === null ? CODE_BY_TEXT.get(reason) : CODE_BY_NAME.get(parts[1] ?? "");
  const text = parts?.[2] ?? reason;
  return new ConclaveError(code ?? "UNKNOWN", "not-applied", `watch: ${text}`);
}

/** Whether a watch was refused for the token that its stream was opened with. */
function isTokenRefused(reason: string): boolean {
  return isTokenRefusal({ message: GRPC_TEXT.exec(reason)?.[2] ?? reason });
}

/** Pauses between attempts to open a stream, ms. */
const REOPEN_MIN_MS = 20;
const REOPEN_MAX_MS = 2_000;

/** Refusals of tokens in a row before their watches are told. Count. */
const REFUSED_TOKENS_MAX = 2;

/** Streams that may go on with the watches they have, beside the one for new watches. Over: the oldest ends, and its watches move. Count. */
const OLDER_STREAMS_MAX = 32;

/** Whether another stream, possibly on another member, may succeed. CANCELLED comes from the server or a proxy here. */
function isTransient(error: unknown): boolean {
  return isKind(error, "outage", "fault") || (error as ConclaveError).code === "CANCELLED";
}

/**
 * All watches of a client. They share a stream. When it breaks, every watch is created again on the next one from its own cursor, so
 * that a watcher sees each event once and in order over any number of streams and members.
 *
 * Servers look at a stream's token when a watch is created, and only then. So after a new token the watches stay where they are, and
 * new ones get another stream: a watch that is created again may find its cursor compacted.
 */
export class WatchHub implements WatchStreamOwner {
  readonly #transport: Transport;
  readonly #runtime: Runtime;
  readonly #backoff: Backoff;
  readonly #progress: ProgressProofs;
  readonly #subscriptions = new Set<Subscription>();
  /** Where new watches are created. */
  #stream: WatchStream | null = null;
  /** The oldest first. Invariant: at most {@link OLDER_STREAMS_MAX}. */
  readonly #olderStreams = new Set<WatchStream>();
  #reopening: Timer | null = null;
  /** Where the last stream broke: the next one goes elsewhere if it can. */
  #troubledEndpoint: string | null = null;
  /** Whether a call gets another token, for watches that were refused with theirs. */
  #isSigningIn = false;
  #refusedTokens = 0;

  constructor(transport: Transport, runtime: Runtime) {
    this.#transport = transport;
    this.#runtime = runtime;
    this.#backoff = new Backoff(runtime.prng, REOPEN_MIN_MS, REOPEN_MAX_MS);
    this.#progress = new ProgressProofs(transport, runtime.clock);
  }

  open(spec: WatchSpec, sink: WatchSink): Subscription {
    const subscription = new Subscription(spec, sink, this);
    this.#subscriptions.add(subscription);
    this.attach(subscription);
    return subscription;
  }

  /** Ends the streams and fails every watch with `error`. */
  close(error: ConclaveError): void {
    this.#reopening?.cancel();
    this.#reopening = null;
    if (this.#stream !== null) this.#closeStream(this.#stream);
    for (const stream of this.#olderStreams) this.#closeStream(stream);
    for (const subscription of [...this.#subscriptions]) subscription.fail(error);
  }

  /** @internal */
  attach(subscription: Subscription): void {
    if (subscription.stream !== null) return;
    if (this.#reopening !== null) return; // All are attached then.
    this.#stream ??= this.#openStream();
    this.#stream.add(subscription);
  }

  /** @internal */
  detach(subscription: Subscription): void {
    if (subscription.isClosed) this.#subscriptions.delete(subscription);
    subscription.stream?.remove(subscription);
    for (const stream of this.#olderStreams) {
      if (stream.isEmpty) this.#closeStream(stream);
    }
  }

  #openStream(): WatchStream {
    const stream = new WatchStream(this.#transport, this, this.#troubledEndpoint);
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

  /** Lets a stream go on with the watches it has, while new ones are created on another. */
  #keepBeside(stream: WatchStream): void {
    if (this.#stream === stream) this.#stream = null;
    if (stream.isEmpty) {
      this.#closeStream(stream);
      return;
    }
    this.#olderStreams.add(stream);
    const [oldest] = this.#olderStreams;
    if (this.#olderStreams.size > OLDER_STREAMS_MAX) this.#move(this.#closeStream(oldest!));
  }

  #move(watches: readonly Subscription[]): void {
    for (const subscription of watches) subscription.sink.onInterrupted?.();
    this.#attachAll();
  }

  /** @internal */
  onNewToken(stream: WatchStream): void {
    this.#keepBeside(stream);
  }

  /** @internal */
  onEnd(stream: WatchStream, error: ConclaveError, carried: readonly Subscription[]): void {
    const { endpoint } = stream;
    this.#troubledEndpoint = endpoint;
    this.#forgetStream(stream);
    for (const subscription of carried) subscription.sink.onInterrupted?.();
    const wasSent = endpoint !== null;
    if (error.code === "TOO_LARGE" && wasSent) this.#isolate(carried, error);
    else if (error.code === "TOO_LARGE" || isTransient(error)) this.#scheduleReopen();
    else for (const subscription of carried) subscription.fail(error);
  }

  /** An event was too large for this client. Its watch is found by halves, and only that one is told. */
  #isolate(suspects: readonly Subscription[], error: ConclaveError): void {
    if (suspects.length <= 1) {
      for (const subscription of suspects) subscription.fail(error);
      return;
    }
    const middle = Math.ceil(suspects.length / 2);
    for (const half of [suspects.slice(0, middle), suspects.slice(middle)]) {
      const stream = this.#openStream();
      for (const subscription of half) if (subscription.isOn) stream.add(subscription);
      this.#keepBeside(stream);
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

  /** @internal */
  onCreated(subscription: Subscription, { header }: WatchResponse): void {
    this.#backoff.reset();
    const { clusterId = 0n, revision: storeRevision = 0 } = header ?? {};
    if (!subscription.maybeJoinCluster(clusterId)) {
      subscription.fail(regressedError("the cluster id changed"));
      return;
    }
    this.#refusedTokens = 0;
    subscription.cursor.onCreated(storeRevision);
    if (storeRevision < subscription.cursor.next! - 1) this.#suspectRegression(subscription);
    subscription.sink.onCreated?.(storeRevision);
  }

  /** @internal */
  onCanceled(subscription: Subscription, response: WatchResponse, stream: WatchStream): void {
    const { compactRevision, cancelReason } = response;
    if (compactRevision > 0) {
      const message = `watch: events before revision ${compactRevision} were compacted`;
      subscription.fail(new CompactedError(message, compactRevision));
      return;
    }
    const refusal = errorOfCancelReason(cancelReason);
    const error = this.#transport.explained(refusal, "watch", subscription.spec);
    if (cancelReason === "") this.#attachLater(subscription);
    else if (isTokenRefused(cancelReason) && this.#maySignInAgain())
      void this.#signInAgain(subscription, stream);
    else if (error.code === "PERMISSION_DENIED" && this.#transport.isSignedIn)
      void this.#onDenied(subscription, stream, error);
    else subscription.fail(error);
  }

  /**
   * etcd before 3.4.22 denies a watch also when its stream's token has ended. A call is refused in clearer words then, and comes back with
   * another token, for which there is another stream.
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

  /** Watches that are refused together are one refusal. */
  #maySignInAgain(): boolean {
    return this.#isSigningIn || this.#refusedTokens < REFUSED_TOKENS_MAX;
  }

  /**
   * The stream's token ended before its successor was there. Any call is refused as the watch was, and comes back with another token;
   * then the watch is created on a stream that has it.
   */
  async #signInAgain(subscription: Subscription, stream: WatchStream): Promise<void> {
    if (this.#isSigningIn) return;
    this.#isSigningIn = true;
    this.#refusedTokens += 1;
    // Whether the read itself succeeds does not matter: the next stream will tell.
    await readFirstKey(this.#transport, subscription).catch(() => {});
    this.#isSigningIn = false;
    if (this.#stream === stream) this.#keepBeside(stream);
    this.#attachAll();
  }

  /** The server let go of one watch without a reason: ask again, but not in a tight loop. */
  #attachLater(subscription: Subscription): void {
    this.#runtime.clock.setTimer(this.#backoff.nextDelayMs(), () => {
      if (subscription.isOn) this.attach(subscription);
    });
  }

  /** @internal */
  onEvents(subscription: Subscription, response: WatchResponse, stream: WatchStream): void {
    this.#backoff.reset();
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
    if (fresh.length > 0) subscription.sink.onEvents(fresh.map(({ event }) => event));
  }

  /**
   * The member that answered is behind what this watch has already seen. A lagging member catches up; but if even a
   * linearizable read is behind, the store was wiped or restored, and the watch would wait for ever (failure mode 13).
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
      // Nothing learned, and the watch would stay silent for ever if the suspicion is right: ask again.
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

function regressedError(what: string): ConclaveError {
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
