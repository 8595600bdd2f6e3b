import { createSecureContext } from "node:tls";
import type { Timer } from "@conclave/base";
import { Status, type StatusCode } from "@conclave/base";
import type {
  CallOptions,
  CallStatus,
  ClientStream,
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
import { LIMITS, type TlsOptions } from "../transport/h2.ts";

/** Who is trusted and who we are, in the words of grpc-js. */
function credentialsOf(tls: TlsOptions): ChannelCredentials {
  const { checkServerIdentity, rejectUnauthorized, secureContext, ...context } = tls;
  return credentials.createFromSecureContext(
    secureContext ?? createSecureContext({ minVersion: "TLSv1.2", ...context }),
    {
      ...(checkServerIdentity && { checkServerIdentity }),
      ...(rejectUnauthorized !== undefined && { rejectUnauthorized }),
    },
  );
}

/** The name to ask the server for, where it is not that of the endpoint. */
function serverNameOptions(tls: TlsOptions | undefined): ChannelOptions {
  if (tls?.servername === undefined) return {};
  return {
    "grpc.ssl_target_name_override": tls.servername,
    "grpc.default_authority": tls.servername,
  };
}

/** A method that does nothing. A server that does not know it says so, which is as good. */
const HEALTH_PATH = "/grpc.health.v1.Health/Check";
const asIs = (bytes: Buffer): Buffer => bytes;

/** One endpoint of a {@link GrpcCaller}: a channel of grpc-js that is kept connected, and what is known about it. */
export class GrpcEndpoint {
  readonly endpoint: string;
  /** Another one after its connection was found dead. */
  client: Client;
  /** How grpc-js calls it. */
  readonly target: string;
  readonly #open: () => Client;
  readonly #onChange: () => void;
  /** Calls under way. Count. */
  #calls = 0;
  /** When the server was last heard. Monotonic ms. */
  #heardAtMs = 0;
  #isAsking = false;
  #state = connectivityState.IDLE;
  #hasFailed = false;
  #isClosed = false;

  /** `onChange` is told when it connected, or failed to. */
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
    this.#open = () => new Client(grpcTarget(target), chosen, channelOptions);
    this.client = this.#open();
    this.target = this.client.getChannel().getTarget();
  }

  get isReady(): boolean {
    return this.#state === connectivityState.READY && !this.#isDoubtful;
  }

  /**
   * Whether nothing was said here for so long that the network may have dropped the connection without a word. A call that was
   * sent into that void would leave doubt about what it did.
   */
  get #isDoubtful(): boolean {
    return this.#calls === 0 && performance.now() - this.#heardAtMs >= LIMITS.keepaliveTimeMs;
  }

  onCallStarted(): void {
    this.#calls += 1;
  }

  onCallEnded(): void {
    this.#calls -= 1;
    this.#heardAtMs = performance.now();
  }

  /** A call waits. If that is for doubt about the connection, the server is asked for any answer, and without one left for another connection. */
  clearDoubt(): void {
    if (this.#isAsking || this.#state !== connectivityState.READY || !this.#isDoubtful) return;
    this.#isAsking = true;
    const asked = this.client;
    const deadline = Date.now() + LIMITS.keepaliveTimeoutMs;
    const nothing = Buffer.alloc(0);
    asked.makeUnaryRequest(HEALTH_PATH, asIs, asIs, nothing, { deadline }, (error) => {
      this.#isAsking = false;
      if (this.#isClosed) return;
      this.#heardAtMs = performance.now();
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

  /** Connects, and again whenever the connection is gone. */
  connect(): void {
    this.#look();
  }

  #look(): void {
    // Asked after its end, a channel of grpc-js would connect again.
    if (this.#isClosed) return;
    const { client } = this;
    const channel = client.getChannel();
    this.#state = channel.getConnectivityState(true);
    if (this.#state === connectivityState.READY) this.#hasFailed = false;
    if (this.#state === connectivityState.TRANSIENT_FAILURE) this.#hasFailed = true;
    if (this.#state === connectivityState.READY) this.#heardAtMs = performance.now();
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

/** What a call needs of the caller that made it. */
interface GrpcCallOwner {
  /** The call is over: nothing of it is to be kept. */
  forget(call: GrpcCall): void;
}

const bytesAsTheyAre = (bytes: Buffer): Buffer => bytes;

/** The bytes themselves, as the Buffer that grpc-js asks for. */
const asBuffer = ({ buffer, byteOffset, byteLength }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

/** How grpc-js calls REFUSED_STREAM, by which a server says that it has done nothing (RFC 9113 8.7). */
const REFUSED = "Stream refused by server";

const NOT_CONNECTED =
  /^No connection established\. Last error: (?:Error(?: \[\w+\])?: )?([\s\S]*?)\s*(?:\([-\d:.TZ]+\))?\. Resolution note:/;

/** A call from the moment it is made: first it may wait for a connection, then it is one of grpc-js. Ends exactly once. */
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

  /** Ends the call from our side. */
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

  /** grpc-js ended it. */
  protected onStatus({ code, details, metadata }: StatusObject): void {
    // It names the target only for a call that never got a stream; for one that did, it names the peer.
    const neverSent = this.call?.getPeer() === this.endpointCalled?.target || details === REFUSED;
    this.finish({
      code: code as StatusCode,
      message: this.#reasonIn(details),
      trailers: headersOf(metadata),
      ...this.#sending(!neverSent),
    });
  }

  /** As our own transport says why there is no connection: grpc-js does not say where. */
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

/** What came with an answer, in the form of our own transport. */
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

/** Octets that may wait for a connection before `send` asks to stop. */
const WAITING_HIGH_WATER_BYTES = 128 * 1024;

/** A stream over grpc-js. What is sent before there is a connection waits for it. */
export class GrpcStreamCall extends GrpcCall implements ClientStream {
  readonly #handler: ClientStreamHandler;
  #stream: ClientDuplexStream<Buffer, Buffer> | null = null;
  readonly #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #halfClosed = false;
  #isPaused = false;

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
      bytesAsTheyAre,
      this.metadata(),
      remainingMs === Number.POSITIVE_INFINITY ? {} : { deadline: Date.now() + remainingMs },
    );
    this.call = stream;
    this.#stream = stream;
    stream.on("metadata", (metadata) => {
      if (!this.ended) this.#handler.onOpen?.(headersOf(metadata));
    });
    stream.on("data", (message: Buffer) => {
      if (!this.ended) this.#handler.onMessage(message);
    });
    stream.on("drain", () => {
      if (!this.ended) this.#handler.onDrain?.();
    });
    stream.on("error", () => {}); // "status" says the same, and comes always
    stream.on("status", (status) => this.#onStreamStatus(stream, status));
    if (this.#isPaused) stream.pause();
    for (const message of this.#waiting.splice(0)) stream.write(message);
    if (this.#halfClosed) stream.end();
  }

  /** Messages that came before the end are given out before it. */
  #onStreamStatus(stream: ClientDuplexStream<Buffer, Buffer>, status: StatusObject): void {
    if (stream.readableLength === 0) this.onStatus(status);
    else stream.once("end", () => this.onStatus(status));
  }

  send(message: Uint8Array): boolean {
    if (this.ended || this.#halfClosed) return false;
    // The bytes are the caller's again when this returns.
    const copy = Buffer.from(message);
    if (this.#stream !== null) return this.#stream.write(copy);
    this.#waiting.push(copy);
    this.#waitingBytes += copy.length;
    return this.writable;
  }

  get writable(): boolean {
    if (this.ended || this.#halfClosed) return false;
    if (this.#stream !== null) return !this.#stream.writableNeedDrain;
    return this.#waitingBytes <= WAITING_HIGH_WATER_BYTES;
  }

  halfClose(): void {
    if (this.ended || this.#halfClosed) return;
    this.#halfClosed = true;
    this.#stream?.end();
  }

  /** `onEnd` follows, not from inside. */
  cancel(): void {
    queueMicrotask(() => this.abort(Status.CANCELLED, "cancelled by the caller"));
  }

  pause(): void {
    this.#isPaused = true;
    this.#stream?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#stream?.resume();
  }

  protected onFinished(status: CallStatus): void {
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
    const call = endpoint.client.makeUnaryRequest(
      this.path,
      asBuffer,
      bytesAsTheyAre,
      this.#request,
      this.metadata(),
      { deadline: Date.now() + remainingMs },
      (_error, response) => {
        this.#response = response ?? null;
      },
    );
    this.call = call;
    // Comes after the callback, and tells the trailers of a success too.
    call.on("status", (status) => this.onStatus(status));
  }

  protected onFinished(status: CallStatus): void {
    if (status.code !== Status.OK) this.#callback(status, null);
    else if (this.#response !== null) this.#callback(status, this.#response);
    else this.#callback({ ...status, ...NO_MESSAGE }, null);
  }
}

const NO_MESSAGE = {
  code: Status.INTERNAL as StatusCode,
  message: "the response to a unary call has no message",
};
