import type { Clock } from "@conclave/base";
import { Status } from "@conclave/base";
import type { CallOptions, CallStatus, ClientStream, Members, UnaryCallback } from "@conclave/rpc";
import { Auth, Lease } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { OperationLimit, orAborted } from "../abort.ts";
import { ConclaveError } from "../errors.ts";
import { durationMs } from "../limits.ts";
import type { Runtime } from "../runtime.ts";
import type { TokenStreamHandler } from "./message-stream.ts";
import {
  type AuthOptions,
  isTokenRefusal,
  type PasswordAuth,
  statusOfFailedSignIn,
  TokenRefresher,
  type Tokens,
} from "./tokens.ts";
import {
  type CallLimits,
  type ClosableCaller,
  Transport,
  type TransportDefaults,
} from "./transport.ts";

/** Bytes that may be queued while waiting for a token before `send` returns false. */
const WAITING_HIGH_WATER_BYTES = 128 * 1024;

/** A stream that may have to wait for a token, and may be ended when the token changes. */
export class AuthStream implements ClientStream {
  readonly #handler: TokenStreamHandler;
  #inner: ClientStream | null = null;
  readonly #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #halfClosed = false;
  #isPaused = false;
  #isOver = false;

  constructor(handler: TokenStreamHandler) {
    this.#handler = handler;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Whether the stream has been opened with a token. */
  get isOpen(): boolean {
    return this.#inner !== null;
  }

  get endpoint(): string | null {
    return this.#inner?.endpoint ?? null;
  }

  open(inner: ClientStream): void {
    this.#inner = inner;
    if (this.#isPaused) inner.pause();
    for (const message of this.#waiting.splice(0)) inner.send(message);
    if (this.#halfClosed) inner.halfClose();
  }

  /** Notifies the handler, at most once. */
  end(status: CallStatus): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#handler.onEnd(status);
  }

  /** The token has changed. A stream that cannot continue with the old one is cancelled, and ends with `status`. */
  onNewToken(status: CallStatus): void {
    if (this.#handler.onNewToken !== undefined) {
      this.#handler.onNewToken();
      return;
    }
    const inner = this.#inner;
    this.end(status);
    inner?.cancel();
  }

  send(message: Uint8Array): boolean {
    if (this.#isOver || this.#halfClosed) return false;
    if (this.#inner !== null) return this.#inner.send(message);
    this.#waiting.push(message);
    this.#waitingBytes += message.length;
    return this.writable;
  }

  get writable(): boolean {
    if (this.#isOver || this.#halfClosed) return false;
    return this.#inner?.writable ?? this.#waitingBytes <= WAITING_HIGH_WATER_BYTES;
  }

  halfClose(): void {
    this.#halfClosed = true;
    this.#inner?.halfClose();
  }

  /** A stream that is not open yet is ended by the {@link AuthCaller}. */
  cancel(): void {
    if (this.#inner !== null) this.#inner.cancel();
    else this.onCancelledEarly();
  }

  /** Set by the {@link AuthCaller}. */
  onCancelledEarly: () => void = () => {};

  pause(): void {
    this.#isPaused = true;
    this.#inner?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#inner?.resume();
  }
}

/**
 * Sends a token with every call (failure mode 23). A unary call whose token is rejected is retried once with a new
 * token. This is safe, because the server checks the token before it applies anything.
 *
 * A stream keeps the token it was opened with. When the token changes, streams end so that their owners reopen them, unless they
 * handle `onNewToken`. A stream that is opened after another one broke authenticates first, because a restarted member has forgotten
 * its tokens. Keep-alive streams never wait for that, since the session's deadline is approaching. etcd 3.4 does not check their
 * tokens. When a server that does, such as etcd 3.6.12, rejects one, the token is replaced in the background.
 */
export class AuthCaller implements ClosableCaller {
  readonly #inner: ClosableCaller;
  readonly #tokens: Tokens;
  readonly #clock: Clock;
  readonly #streams = new Set<AuthStream>();
  /** Whether a stream broke since the token was issued. */
  #isTokenSuspect = false;
  /** Consecutive streams whose token was rejected. */
  #refusedStreams = 0;

  constructor(inner: ClosableCaller, tokens: Tokens, clock: Clock) {
    this.#inner = inner;
    this.#tokens = tokens;
    this.#clock = clock;
  }

  get members(): Members | undefined {
    return this.#inner.members;
  }

  /** Requires: `request` is not modified until the callback runs. */
  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void {
    const { token } = this.#tokens;
    if (options.isProbe === true) {
      this.#inner.unary(path, request, withToken(options, token), callback);
      return;
    }
    const startedMs = this.#clock.nowMs();
    const rest = (): CallOptions => {
      if (options.timeoutMs === undefined) return options;
      return { ...options, timeoutMs: options.timeoutMs - (this.#clock.nowMs() - startedMs) };
    };
    const sendWithNewToken = (refused: CallStatus): void =>
      void this.#replace(token, rest()).then(
        () => this.#inner.unary(path, request, withToken(rest(), this.#tokens.token), callback),
        (error: unknown) => callback(statusOfFailedSignIn(error, refused), null),
      );
    if (this.#tokens.isPending) sendWithNewToken(CANCELLED);
    else {
      this.#inner.unary(path, request, withToken(options, token), (status, response) =>
        isTokenRefusal(status) ? sendWithNewToken(status) : callback(status, response),
      );
    }
  }

  /** Waits for a new token, within the call's timeout. */
  async #replace(token: string, { signal, timeoutMs }: CallOptions): Promise<void> {
    const what = this.#tokens.isPending ? "authenticating" : "re-authenticating";
    using limit = new OperationLimit(this.#clock, what, { signal, timeoutMs });
    await orAborted(this.#tokens.replace(token), limit.signal);
  }

  stream(path: string, options: CallOptions, handler: TokenStreamHandler): ClientStream {
    const stream = new AuthStream(handler);
    this.#streams.add(stream);
    const { isPending, token } = this.#tokens;
    if (isPending || (mayWait(path) && this.#isTokenSuspect && token !== "")) {
      void this.#openLater(stream, path, options, handler);
    } else {
      this.#open(stream, path, options, handler);
    }
    return stream;
  }

  #open(stream: AuthStream, path: string, options: CallOptions, handler: TokenStreamHandler): void {
    const { token } = this.#tokens;
    const inner = this.#inner.stream(path, withToken(options, token), {
      ...handler,
      onMessage: (message) => {
        this.#refusedStreams = 0;
        if (!stream.isOver) handler.onMessage(message);
      },
      onEnd: (status) => {
        this.#streams.delete(stream);
        if (stream.isOver) return;
        if (isTokenRefusal(status)) this.#tokens.replace(token).catch(() => {}); // The next call reports why.
        stream.end(this.#onStreamEnd(path, status));
      },
    });
    stream.open(inner);
  }

  #onStreamEnd(path: string, status: CallStatus): CallStatus {
    if (status.code !== Status.OK && status.code !== Status.CANCELLED) this.#isTokenSuspect = true;
    if (!isTokenRefusal(status) || !mayWait(path)) return status;
    this.#refusedStreams += 1;
    // The next stream authenticates first. If that one is rejected too, its owner gets the error.
    return this.#refusedStreams > 1 ? status : { ...status, ...REOPEN };
  }

  async #openLater(
    stream: AuthStream,
    path: string,
    options: CallOptions,
    handler: TokenStreamHandler,
  ): Promise<void> {
    const controller = new AbortController();
    stream.onCancelledEarly = () => controller.abort();
    const signals = [controller.signal, ...(options.signal ? [options.signal] : [])];
    try {
      const signal = AbortSignal.any(signals);
      await this.#replace(this.#tokens.token, { ...options, signal });
    } catch (error) {
      this.#streams.delete(stream);
      const isCancelled = signals.some(({ aborted }) => aborted);
      stream.end(isCancelled ? CANCELLED : statusOfFailedSignIn(error, CANCELLED));
      return;
    }
    if (stream.isOver) return;
    this.#open(stream, path, options, handler);
  }

  /** Called when the token changes. Ends the streams that need the new token, and notifies the others. */
  reopenStreams(): void {
    this.#isTokenSuspect = false;
    for (const stream of [...this.#streams]) {
      if (stream.isOpen) stream.onNewToken({ ...CANCELLED, ...REOPEN, endpoint: stream.endpoint });
    }
  }

  close(): void {
    this.#tokens.close();
    this.#inner.close();
  }
}

const mayWait = (path: string): boolean => path !== Lease.LeaseKeepAlive.path;

function withToken(options: CallOptions, token: string): CallOptions {
  return token === "" ? options : { ...options, metadata: { ...options.metadata, token } };
}

const REOPEN = {
  code: Status.UNAVAILABLE,
  message: "the token changed; the stream must be reopened",
} as const;

const CANCELLED: CallStatus = {
  code: Status.CANCELLED,
  message: "cancelled by the caller",
  trailers: { get: () => undefined, entries: () => new Map<string, string>().entries() },
  mayHaveReachedServer: false,
  endpoint: null,
};

/**
 * Wraps `caller` so that its calls carry a token. The first call authenticates.
 * @param limits of each authentication
 */
export function withAuth(
  caller: ClosableCaller,
  auth: AuthOptions,
  runtime: Runtime,
  defaults: TransportDefaults,
  limits: CallLimits,
): { readonly caller: ClosableCaller; readonly tokens: TokenRefresher } {
  const transport = new Transport(caller, runtime, defaults);
  const fetch = () =>
    "token" in auth ? ask("token", auth.token) : authenticate(transport, auth, limits);
  const { refresh } = auth;
  const refreshMs = refresh === undefined ? undefined : durationMs(refresh, "auth.refresh");
  const tokens = new TokenRefresher(fetch, runtime, refreshMs, () => signedIn.reopenStreams());
  const signedIn = new AuthCaller(caller, tokens, runtime.clock);
  return { caller: signedIn, tokens };
}

/** Exchanges a username and password for a token. Returns "" if authentication is disabled. */
async function authenticate(
  transport: Transport,
  auth: PasswordAuth,
  limits: CallLimits,
): Promise<string> {
  const { username: name } = auth;
  const password =
    typeof auth.password === "string" ? auth.password : await ask("password", auth.password);
  try {
    return (await transport.call(Auth.Authenticate, { name, password }, "read", limits)).token;
  } catch (error) {
    if (error instanceof ConclaveError && error.message.endsWith(EtcdErrors.authNotEnabled.message))
      return "";
    throw error;
  }
}

async function ask(what: string, provide: () => string | Promise<string>): Promise<string> {
  try {
    const provided: unknown = await provide();
    if (typeof provided === "string") return provided;
  } catch (cause) {
    const message = `auth: the ${what} function failed`;
    throw new ConclaveError("UNAUTHENTICATED", "not-applied", message, { cause });
  }
  throw new TypeError(`auth.${what} must be a function that returns a string`);
}
