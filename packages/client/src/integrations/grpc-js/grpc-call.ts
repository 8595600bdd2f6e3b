import type { Timer } from "@conclave/base";
import { Status, type StatusCode } from "@conclave/base";
import type {
  CallOptions,
  CallStatus,
  ClientStreamHandler,
  Metadata as Headers,
  Target,
  UnaryCallback,
} from "@conclave/rpc";
import {
  type ChannelCredentials,
  type ChannelOptions,
  Client,
  type ClientDuplexStream,
  type ClientUnaryCall,
  connectivityState,
  credentials,
  Metadata,
  type StatusObject,
  status,
} from "@grpc/grpc-js";
import { DeferredStream } from "../../etcd/transport/deferred-stream.ts";
import { LIMITS, type TlsOptions } from "../../etcd/transport/h2.ts";
import { credentialsOf, withoutAddressAsName } from "./credentials.ts";
import { isExcludedByGoAway } from "./goaway.ts";

/** Overrides the TLS server name and the authority, if `servername` is set. */
function serverNameOptions(tls: TlsOptions | undefined): ChannelOptions {
  if (tls?.servername === undefined) return {};
  return {
    "grpc.ssl_target_name_override": tls.servername,
    "grpc.default_authority": tls.servername,
  };
}

/** A method without side effects. An UNIMPLEMENTED response also proves that the connection works. */
const HEALTH_PATH = "/grpc.health.v1.Health/Check";
const asIs = (bytes: Buffer): Buffer => bytes;

/** One endpoint of a {@link GrpcCaller}: a grpc-js channel that is kept connected, and its state. */
export class GrpcEndpoint {
  readonly endpoint: string;
  /** Replaced when its connection is found to be dead. */
  client: Client;
  /** The endpoint as a grpc-js target. */
  readonly target: string;
  /** Unary calls that await their response. Count. */
  unaryCalls = 0;
  readonly #open: () => Client;
  readonly #onChange: () => void;
  /** Calls in flight. Count. */
  #calls = 0;
  /** When the server last responded. Monotonic ms. */
  #lastResponseMs = 0;
  #isProbing = false;
  #state = connectivityState.IDLE;
  #hasFailed = false;
  #isClosed = false;

  /** `onChange` is called whenever the state of the connection changes. */
  constructor(
    target: Target,
    tls: TlsOptions | undefined,
    own: ChannelCredentials | undefined,
    options: ChannelOptions,
    onChange: () => void,
  ) {
    this.endpoint = target.endpoint;
    this.#onChange = onChange;
    const encrypted = target.tls ?? tls !== undefined;
    const chosen = own ?? (encrypted ? credentialsOf(tls ?? {}) : credentials.createInsecure());
    const channelOptions = { ...serverNameOptions(tls), ...options };
    this.#open = () => new Client(grpcTarget(target), withoutAddressAsName(chosen), channelOptions);
    this.client = this.#open();
    this.target = this.client.getChannel().getTarget();
  }

  get isReady(): boolean {
    return this.#state === connectivityState.READY && !this.#mayBeDead;
  }

  /**
   * Whether the connection has been idle for so long that the network may have dropped it silently. A call sent on a dropped connection
   * would have an unknown outcome.
   */
  get #mayBeDead(): boolean {
    return this.#calls === 0 && performance.now() - this.#lastResponseMs >= LIMITS.keepaliveTimeMs;
  }

  onCallStarted(): void {
    this.#calls += 1;
  }

  onCallEnded(): void {
    this.#calls -= 1;
    this.#lastResponseMs = performance.now();
  }

  /** Called when a call has to wait. Probes a doubtful connection, and replaces it if the server does not respond. */
  probeIfIdle(): void {
    if (this.#isProbing || this.#state !== connectivityState.READY || !this.#mayBeDead) return;
    this.#isProbing = true;
    const asked = this.client;
    const deadline = Date.now() + LIMITS.keepaliveTimeoutMs;
    const nothing = Buffer.alloc(0);
    asked.makeUnaryRequest(HEALTH_PATH, asIs, asIs, nothing, { deadline }, (error) => {
      this.#isProbing = false;
      if (this.#isClosed) return;
      this.#lastResponseMs = performance.now();
      if (error?.code === status.DEADLINE_EXCEEDED) {
        this.client = this.#open();
        asked.close();
        this.#look();
      }
      this.#onChange();
    });
  }

  /** Whether the last attempt to connect failed, and none has succeeded since. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** Connects, and reconnects whenever the connection is lost. */
  connect(): void {
    this.#look();
  }

  #look(): void {
    // Querying the state of a closed grpc-js channel would reconnect it.
    if (this.#isClosed) return;
    const { client } = this;
    const channel = client.getChannel();
    this.#state = channel.getConnectivityState(true);
    if (this.#state === connectivityState.READY) this.#hasFailed = false;
    if (this.#state === connectivityState.TRANSIENT_FAILURE) this.#hasFailed = true;
    if (this.#state === connectivityState.READY) this.#lastResponseMs = performance.now();
    channel.watchConnectivityState(this.#state, Number.POSITIVE_INFINITY, () => {
      if (this.client !== client) return;
      this.#look();
      this.#onChange();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.client.close();
  }
}

function grpcTarget({ address }: Target): string {
  if (address.kind === "unix") return `unix:${address.path}`;
  const host = address.host.includes(":") ? `[${address.host}]` : address.host;
  return `dns:${host}:${address.port}`;
}

/** The part of {@link GrpcCaller} that a call uses. */
interface GrpcCallOwner {
  /** Removes all references to a call that has ended. */
  forget(call: GrpcCall): void;
}

const passThrough = (bytes: Buffer): Buffer => bytes;

/** Wraps the bytes in the Buffer that grpc-js requires, without copying them. */
const asBuffer = ({ buffer, byteOffset, byteLength }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

/** The grpc-js messages both for REFUSED_STREAM and for a stream that a GOAWAY has excluded. */
const REFUSED = /^Stream refused by server$|^Write error: .*NGHTTP2_REFUSED_STREAM$/;

/**
 * The grpc-js messages for refusals that it infers from an HTTP status or a reset of the stream.
 * Older versions have no message for an HTTP status.
 */
const INFERRED = /^(Received HTTP status code \d+|Protocol not secure enough|)$/;

const NOT_CONNECTED =
  /^No connection established\. Last error: (?:Error(?: \[\w+\])?: )?([\s\S]*?)\s*(?:\([-\d:.TZ]+\))?\. Resolution note:/;

/** A call that may first wait for a connection, and then runs on grpc-js. It ends exactly once. */
export abstract class GrpcCall {
  readonly path: string;
  readonly options: CallOptions;
  /** Ends the wait for a connection. */
  waitTimer: Timer | null = null;
  /** Monotonic ms. */
  readonly deadlineMs: number;
  protected endpointCalled: GrpcEndpoint | null = null;
  protected call: ClientUnaryCall | ClientDuplexStream<Buffer, Buffer> | null = null;
  protected ended = false;
  readonly #owner: GrpcCallOwner;
  #isExcluded = false;

  constructor(path: string, options: CallOptions, deadlineMs: number, owner: GrpcCallOwner) {
    this.path = path;
    this.options = options;
    this.deadlineMs = deadlineMs;
    this.#owner = owner;
  }

  get endpoint(): string | null {
    return this.endpointCalled?.endpoint ?? null;
  }

  abstract start(endpoint: GrpcEndpoint, remainingMs: number): void;

  onAborted(): void {
    this.abort(Status.CANCELLED, "cancelled by the caller");
  }

  /**
   * A GOAWAY changes the state of a connection, before Node closes the streams that it excludes.
   */
  onConnectionChanged(): void {
    this.#isExcluded ||= isExcludedByGoAway(this.call);
  }

  /** Ends the call locally. */
  abort(code: StatusCode, message: string): void {
    if (this.ended) return;
    this.call?.cancel();
    this.finish({ code, message, trailers: NO_HEADERS, ...this.#sending(this.call !== null) });
  }

  protected metadata(): Metadata {
    const metadata = new Metadata();
    for (const [name, value] of Object.entries(this.options.metadata ?? {})) {
      metadata.set(name, value);
    }
    return metadata;
  }

  /** Handles the final status from grpc-js. */
  protected onStatus({ code, details, metadata }: StatusObject): void {
    // `getPeer` returns the target only if the call never got a stream; otherwise it returns the peer's address.
    const neverSent = this.call?.getPeer() === this.endpointCalled?.target;
    const isRefused = REFUSED.test(details);
    const isExcluded = isRefused && (this.#isExcluded || isExcludedByGoAway(this.call));
    this.finish({
      code: isRefused ? Status.UNAVAILABLE : (code as StatusCode),
      message: this.#reasonIn(details),
      trailers: headersOf(metadata),
      ...this.#sending(!neverSent && !isExcluded),
      ...(code !== status.OK && INFERRED.test(details) && { isInferred: true }),
    });
  }

  /** Rewrites a connection failure in the format of the built-in transport, which includes the endpoint. */
  #reasonIn(details: string): string {
    const [, failure] = NOT_CONNECTED.exec(details) ?? [];
    if (failure === undefined) return details;
    const reason = failure.startsWith("Failed to connect") ? "connection closed" : failure;
    return `${this.endpoint}: ${reason.trim()}`;
  }

  #sending(mayHaveReachedServer: boolean): Pick<CallStatus, "mayHaveReachedServer" | "endpoint"> {
    return { mayHaveReachedServer, endpoint: this.endpoint };
  }

  protected finish(status: CallStatus): void {
    if (this.ended) return;
    this.ended = true;
    this.waitTimer?.cancel();
    this.endpointCalled?.onCallEnded();
    this.#owner.forget(this);
    this.onFinished(status);
  }

  protected abstract onFinished(status: CallStatus): void;
}

const NO_HEADERS: Headers = headersOf(new Metadata());

/** Converts grpc-js metadata to the headers of the built-in transport. */
function headersOf(metadata: Metadata): Headers {
  const entries = Object.keys(metadata.getMap()).map(
    (name) =>
      [
        name,
        metadata
          .get(name)
          .map((value) => (typeof value === "string" ? value : value.toString("base64")))
          .join(", "),
      ] as const,
  );
  const byName = new Map(entries);
  return { get: (name) => byName.get(name), entries: () => byName.entries() };
}

/** A stream over grpc-js. Messages are buffered until there is a connection. */
export class GrpcStreamCall extends GrpcCall {
  /** The caller's end. After `cancel`, `onEnd` is called asynchronously. */
  readonly stream: DeferredStream = new DeferredStream(() =>
    queueMicrotask(() => this.onAborted()),
  );
  readonly #handler: ClientStreamHandler;

  constructor(
    path: string,
    options: CallOptions,
    handler: ClientStreamHandler,
    deadlineMs: number,
    owner: GrpcCallOwner,
  ) {
    super(path, options, deadlineMs, owner);
    this.#handler = handler;
  }

  start(endpoint: GrpcEndpoint, remainingMs: number): void {
    this.endpointCalled = endpoint;
    endpoint.onCallStarted();
    const stream: ClientDuplexStream<Buffer, Buffer> = endpoint.client.makeBidiStreamRequest(
      this.path,
      asBuffer,
      passThrough,
      this.metadata(),
      remainingMs === Number.POSITIVE_INFINITY ? {} : { deadline: Date.now() + remainingMs },
    );
    this.call = stream;
    stream.on("metadata", (metadata) => {
      if (!this.ended) this.#handler.onOpen?.(headersOf(metadata));
    });
    stream.on("data", (message: Buffer) => {
      if (!this.ended) this.#handler.onMessage(message);
    });
    stream.on("drain", () => {
      if (!this.ended) this.#handler.onDrain?.();
    });
    stream.on("error", () => {}); // "status" always follows, with the same error.
    stream.on("status", (status) => this.#onStreamStatus(stream, status));
    this.stream.open({
      endpoint: endpoint.endpoint,
      send: (message) => stream.write(Buffer.from(message)), // The caller may reuse its buffer.
      get writable() {
        return !stream.writableNeedDrain;
      },
      halfClose: () => stream.end(),
      pause: () => stream.pause(),
      resume: () => stream.resume(),
    });
  }

  /** Delivers buffered messages before the status. */
  #onStreamStatus(stream: ClientDuplexStream<Buffer, Buffer>, status: StatusObject): void {
    if (stream.readableLength === 0) this.onStatus(status);
    else stream.once("end", () => this.onStatus(status));
  }

  protected onFinished(status: CallStatus): void {
    this.stream.onEnded();
    this.#handler.onEnd(status);
  }
}

/** A unary call over grpc-js. */
export class GrpcUnaryCall extends GrpcCall {
  readonly #request: Uint8Array;
  readonly #callback: UnaryCallback;
  #response: Buffer | null = null;

  constructor(
    path: string,
    request: Uint8Array,
    options: CallOptions,
    callback: UnaryCallback,
    deadlineMs: number,
    owner: GrpcCallOwner,
  ) {
    super(path, options, deadlineMs, owner);
    this.#request = request;
    this.#callback = callback;
  }

  start(endpoint: GrpcEndpoint, remainingMs: number): void {
    this.endpointCalled = endpoint;
    endpoint.onCallStarted();
    endpoint.unaryCalls += 1;
    const call = endpoint.client.makeUnaryRequest(
      this.path,
      asBuffer,
      passThrough,
      this.#request,
      this.metadata(),
      { deadline: Date.now() + remainingMs },
      (_error, response) => {
        this.#response = response ?? null;
      },
    );
    this.call = call;
    // Emitted after the callback. It also carries the trailers of a successful call.
    call.on("status", (status) => this.onStatus(status));
  }

  protected onFinished(status: CallStatus): void {
    if (this.endpointCalled !== null) this.endpointCalled.unaryCalls -= 1;
    if (status.code !== Status.OK) this.#callback(status, null);
    else if (this.#response !== null) this.#callback(status, this.#response);
    else this.#callback({ ...status, ...NO_MESSAGE }, null);
  }
}

const NO_MESSAGE = {
  code: Status.INTERNAL as StatusCode,
  message: "the response to a unary call has no message",
};
