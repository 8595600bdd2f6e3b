import type { Clock } from "@conclave/base";
import { Status } from "@conclave/base";
import type { CallOptions, CallStatus, ClientStream, UnaryCallback } from "@conclave/rpc";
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
  TokenKeeper,
  type Tokens,
} from "./tokens.ts";
import { type ClosableCaller, Transport, type TransportDefaults } from "./transport.ts";

/** Octets that may wait for a token before `send` asks to stop. */
const WAITING_HIGH_WATER_BYTES = 128 * 1024;

/** A stream that may have to wait for a token, and that can be ended for the sake of another. */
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

  /** Whether it had its token. */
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

  /** Tells the handler once, last. */
  end(status: CallStatus): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#handler.onEnd(status);
  }

  /** There is another token. What cannot go on with the old one ends here and there, with `status`. */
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

  /** Before it was opened, its maker ends it. */
  cancel(): void {
    if (this.#inner !== null) this.#inner.cancel();
    else this.onCancelledEarly();
  }

  /** Set by its maker. */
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
 * Sends a token with every call (failure mode 23). A unary call that is refused for its token is sent once more with
 * another one, which is safe, for the refusal came before anything was done.
 *
 * A stream keeps the token it was opened with. So streams end when there is a new token, for their owners to open them again, unless
 * they go on with the old one; and one that is opened after another broke (a member that restarted has forgotten its tokens)
 * signs in first. Keep-alive streams never wait, for the session's time is running. etcd
 * 3.4 does not check them. When a server that does, such as etcd 3.6.12, refuses one, the token is replaced in the background.
 */
export class AuthCaller implements ClosableCaller {
  readonly #inner: ClosableCaller;
  readonly #keeper: Tokens;
  readonly #clock: Clock;
  readonly #streams = new Set<AuthStream>();
  /** Whether a stream broke since the token was issued. */
  #isDoubtful = false;
  /** Streams refused in a row for their token. */
  #refusedStreams = 0;

  constructor(inner: ClosableCaller, keeper: Tokens, clock: Clock) {
    this.#inner = inner;
    this.#keeper = keeper;
    this.#clock = clock;
  }

  /** Requires: `request` stays as it is until the callback. */
  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void {
    const { token } = this.#keeper;
    if (options.isProbe === true) {
      this.#inner.unary(path, request, withToken(options, token), callback);
      return;
    }
    const { timeoutMs } = options;
    const startedMs = this.#clock.nowMs();
    this.#inner.unary(path, request, withToken(options, token), (status, response) => {
      if (!isTokenRefusal(status)) {
        callback(status, response);
        return;
      }
      const passedMs = this.#clock.nowMs() - startedMs;
      const left =
        timeoutMs === undefined ? options : { ...options, timeoutMs: timeoutMs - passedMs };
      void this.#again(path, request, left, token, status, callback);
    });
  }

  async #again(
    path: string,
    request: Uint8Array,
    options: CallOptions,
    token: string,
    refused: CallStatus,
    callback: UnaryCallback,
  ): Promise<void> {
    const startedMs = this.#clock.nowMs();
    const { timeoutMs } = options;
    try {
      await this.#replace(token, options);
    } catch (error) {
      callback(statusOfFailedSignIn(error, refused), null);
      return;
    }
    const passedMs = this.#clock.nowMs() - startedMs;
    const left =
      timeoutMs === undefined ? options : { ...options, timeoutMs: timeoutMs - passedMs };
    this.#inner.unary(path, request, withToken(left, this.#keeper.token), callback);
  }

  /** Waits for another token no longer than the call may take. */
  async #replace(token: string, { signal, timeoutMs }: CallOptions): Promise<void> {
    using limit = new OperationLimit(this.#clock, "re-authenticating", { signal, timeoutMs });
    await orAborted(this.#keeper.replace(token), limit.signal);
  }

  stream(path: string, options: CallOptions, handler: TokenStreamHandler): ClientStream {
    const stream = new AuthStream(handler);
    this.#streams.add(stream);
    if (mayWait(path) && this.#isDoubtful && this.#keeper.token !== "") {
      void this.#openLater(stream, path, options, handler);
    } else {
      this.#open(stream, path, options, handler);
    }
    return stream;
  }

  #open(stream: AuthStream, path: string, options: CallOptions, handler: TokenStreamHandler): void {
    const { token } = this.#keeper;
    const inner = this.#inner.stream(path, withToken(options, token), {
      ...handler,
      onMessage: (message) => {
        this.#refusedStreams = 0;
        if (!stream.isOver) handler.onMessage(message);
      },
      onEnd: (status) => {
        this.#streams.delete(stream);
        if (stream.isOver) return;
        if (isTokenRefusal(status)) this.#keeper.replace(token).catch(() => {}); // The next call tells why.
        stream.end(this.#onStreamEnd(path, status));
      },
    });
    stream.open(inner);
  }

  #onStreamEnd(path: string, status: CallStatus): CallStatus {
    if (status.code !== Status.OK && status.code !== Status.CANCELLED) this.#isDoubtful = true;
    if (!isTokenRefusal(status) || !mayWait(path)) return status;
    this.#refusedStreams += 1;
    // The next one signs in first. If even that is refused, its owner shall know.
    return this.#refusedStreams > 1 ? status : { ...status, ...AGAIN };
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
      await this.#replace(this.#keeper.token, { ...options, signal });
    } catch (error) {
      this.#streams.delete(stream);
      const isCancelled = signals.some(({ aborted }) => aborted);
      stream.end(isCancelled ? CANCELLED : statusOfFailedSignIn(error, CANCELLED));
      return;
    }
    if (stream.isOver) return;
    this.#open(stream, path, options, handler);
  }

  /** There is a new token: streams that need it end, so that they are opened with it. The others are told. */
  reopenStreams(): void {
    this.#isDoubtful = false;
    for (const stream of [...this.#streams]) {
      if (stream.isOpen) stream.onNewToken({ ...CANCELLED, ...AGAIN, endpoint: stream.endpoint });
    }
  }

  close(): void {
    this.#keeper.close();
    this.#inner.close();
  }
}

const mayWait = (path: string): boolean => path !== Lease.LeaseKeepAlive.path;

function withToken(options: CallOptions, token: string): CallOptions {
  return token === "" ? options : { ...options, metadata: { ...options.metadata, token } };
}

const AGAIN = {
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
 * Makes calls with a token. Signs in first, so that wrong credentials are told at once.
 * @throws ConclaveError UNAUTHENTICATED, or why the server cannot be asked; the caller is closed then
 */
export async function signIn(
  caller: ClosableCaller,
  auth: AuthOptions,
  runtime: Runtime,
  defaults: TransportDefaults,
  signal: AbortSignal | undefined,
): Promise<{ readonly caller: ClosableCaller; readonly tokens: TokenKeeper }> {
  const transport = new Transport(caller, runtime, defaults);
  const fetch = () => ("token" in auth ? ask("token", auth.token) : authenticate(transport, auth));
  const { refresh } = auth;
  const refreshMs = refresh === undefined ? undefined : durationMs(refresh, "auth.refresh");
  const keeper = new TokenKeeper(fetch, runtime, refreshMs, () => signedIn.reopenStreams());
  const signedIn = new AuthCaller(caller, keeper, runtime.clock);
  try {
    const first = keeper.replace("");
    await (signal === undefined ? first : orAborted(first, signal));
  } catch (error) {
    signedIn.close();
    throw error;
  }
  return { caller: signedIn, tokens: keeper };
}

/** A token by name and password; none, if the server asks for none. */
async function authenticate(transport: Transport, auth: PasswordAuth): Promise<string> {
  const { username: name } = auth;
  const password =
    typeof auth.password === "string" ? auth.password : await ask("password", auth.password);
  try {
    return (await transport.call(Auth.Authenticate, { name, password }, "read")).token;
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
