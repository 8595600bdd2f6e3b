import type { Clock } from "@conclave/base";
import { Status } from "@conclave/base";
import type { CallOptions, CallStatus, ClientStream, Members, UnaryCallback } from "@conclave/rpc";
import { Auth, Lease, Maintenance, TOKEN_TTL_TRAILER } from "@conclave/wire";
import { noLeader } from "@conclave/wire/etcd-errors";
import { durationMs } from "../../support/arguments/limits.ts";
import { OperationLimit, onAbort, orAborted } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { forUpkeep, type Runtime } from "../../support/runtime/runtime.ts";
import { DeferredStream } from "./deferred-stream.ts";
import type { TokenStreamHandler } from "./message-stream.ts";
import { AuthDisabledError, isTokenRefusal } from "./status-errors.ts";
import { refreshAfterMs } from "./token-life.ts";
import {
  type AuthOptions,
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

/**
 * How often one call may sign in with a password. A member rejects even a new token if it learned
 * of that part of the log through a snapshot, or has crashed since.
 */
export const PASSWORD_SIGN_INS_MAX = 4;

/**
 * Sends a token with every call (failure mode 23). A unary call whose token is rejected is retried
 * with a new token. This is safe, because the server checks the token before it applies anything.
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
  readonly #signInsMax: number;
  /** For each open stream, what it does when the token changes. */
  readonly #streams = new Set<() => void>();
  /** Whether a stream broke since the token was issued. */
  #isTokenSuspect = false;
  /** Consecutive streams whose token was rejected. */
  #refusedStreams = 0;

  constructor(inner: ClosableCaller, tokens: Tokens, clock: Clock, signInsMax = 1) {
    this.#inner = inner;
    this.#tokens = tokens;
    this.#clock = clock;
    this.#signInsMax = signInsMax;
  }

  get members(): Members | undefined {
    return this.#inner.members;
  }

  /** Requires: `request` is not modified until the callback runs. */
  unary(
    methodPath: string,
    request: Uint8Array,
    options: CallOptions,
    callback: UnaryCallback,
  ): void {
    let { token } = this.#tokens;
    if (options.isProbe === true) {
      this.#inner.unary(methodPath, request, withToken(options, token), callback);
      return;
    }
    const clock = options.activeClock ?? this.#clock;
    const startedMs = clock.nowMs();
    const rest = (): CallOptions => {
      if (options.timeoutMs === undefined) return options;
      return { ...options, timeoutMs: options.timeoutMs - (clock.nowMs() - startedMs) };
    };
    let signIns = 0;
    const send = (attempt: CallOptions): void => {
      token = this.#tokens.token;
      this.#inner.unary(methodPath, request, withToken(attempt, token), (status, response) => {
        if (isTokenRefusal(status) && signIns < this.#signInsMax) sendWithNewToken(status);
        else callback(status, response);
      });
    };
    const sendWithNewToken = (refused: CallStatus): void => {
      signIns += 1;
      const avoidEndpoint = signIns > 1 && options.endpoint === undefined && refused.endpoint;
      this.#replace(token, rest()).then(
        () => send({ ...rest(), ...(avoidEndpoint && { avoidEndpoint }) }),
        (error: unknown) => callback(statusOfFailedSignIn(error, refused), null),
      );
    };
    if (this.#tokens.isPending) sendWithNewToken(CANCELLED);
    else send(options);
  }

  /** Waits for a new token, within the call's timeout. */
  async #replace(token: string, options: CallOptions): Promise<void> {
    const what = this.#tokens.isPending ? "authenticating" : "re-authenticating";
    // The sign-in has its own retries, and would report their cause only after this timeout.
    const outage = () => this.#tokens.failure ?? null;
    using limit = new OperationLimit(this.#clock, what, options, 0, outage);
    await orAborted(this.#tokens.replace(token), limit.signal);
  }

  stream(methodPath: string, options: CallOptions, handler: TokenStreamHandler): ClientStream {
    const { isPending, token } = this.#tokens;
    const isSuspect = mayWait(methodPath) && this.#isTokenSuspect && token !== "";
    const isKept = handler.keepsToken === true && this.#refusedStreams === 0;
    if (!isPending && (!isSuspect || isKept)) return this.#open(methodPath, options, handler);
    const cancelled = new AbortController();
    const signal = AbortSignal.any([cancelled.signal, ...(options.signal ? [options.signal] : [])]);
    const stream = new DeferredStream(() => cancelled.abort());
    this.#replace(token, { ...options, signal }).then(
      () => {
        const inner = this.#open(methodPath, options, handler);
        stream.open(inner);
        onAbort(cancelled.signal, () => inner.cancel());
      },
      (error: unknown) => {
        stream.onEnded();
        handler.onEnd(signal.aborted ? CANCELLED : statusOfFailedSignIn(error, CANCELLED));
      },
    );
    return stream;
  }

  #open(methodPath: string, options: CallOptions, handler: TokenStreamHandler): ClientStream {
    const { token } = this.#tokens;
    const onNewToken = (): void => {
      if (handler.onNewToken !== undefined) handler.onNewToken();
      else if (this.#streams.delete(onNewToken)) {
        handler.onEnd({ ...CANCELLED, ...REOPEN, endpoint: stream.endpoint });
        stream.cancel();
      }
    };
    this.#streams.add(onNewToken);
    const stream: ClientStream = this.#inner.stream(methodPath, withToken(options, token), {
      ...handler,
      onMessage: (message) => {
        this.#refusedStreams = 0;
        if (this.#streams.has(onNewToken)) handler.onMessage(message);
      },
      onEnd: (status) => {
        if (!this.#streams.delete(onNewToken)) return;
        if (isTokenRefusal(status)) this.#tokens.replace(token).catch(() => {}); // The next call reports why.
        handler.onEnd(this.#onStreamEnd(methodPath, status));
      },
    });
    return stream;
  }

  #onStreamEnd(methodPath: string, status: CallStatus): CallStatus {
    // The next snapshot must keep the token, because signing in needs a leader.
    if (methodPath === Maintenance.Snapshot.path && status.message === noLeader.message)
      return status;
    if (status.code !== Status.OK && status.code !== Status.CANCELLED) this.#isTokenSuspect = true;
    if (!isTokenRefusal(status) || !mayWait(methodPath)) return status;
    this.#refusedStreams += 1;
    // The next stream authenticates first. If that one is rejected too, its owner gets the error.
    return this.#refusedStreams > 1 ? status : { ...status, ...REOPEN };
  }

  /** Called when the token changes. Ends the streams that need the new token, and notifies the others. */
  reopenStreams(): void {
    this.#isTokenSuspect = false;
    for (const onNewToken of [...this.#streams]) onNewToken();
  }

  close(): void {
    this.#tokens.close();
    this.#inner.close();
  }
}

const mayWait = (methodPath: string): boolean => methodPath !== Lease.LeaseKeepAlive.path;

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
  // Open streams do not prolong a token. If it expired unnoticed, all clients of a member that
  // stops would have to sign in at once to renew their sessions.
  let ttlMs = 0;
  const onTrailers = (trailers: CallStatus["trailers"]): void => {
    ttlMs = Number(trailers.get(TOKEN_TTL_TRAILER));
  };
  const fetch = () =>
    "token" in auth
      ? ask("token", auth.token)
      : authenticate(transport, auth, {
          ...limits,
          activeClock: transport.activeClock,
          onTrailers,
        });
  const { refresh } = auth;
  const refreshMs = refresh === undefined ? undefined : durationMs(refresh, "auth.refresh");
  const refreshMsOf = (token: string) => refreshMs ?? refreshAfterMs(token, Date.now(), ttlMs);
  const tokens = new TokenRefresher(fetch, forUpkeep(runtime), refreshMsOf, () =>
    signedIn.reopenStreams(),
  );
  transport.onReachability = (failure) => {
    const isKnown = failure?.code === "TIMEOUT" && tokens.failure !== null;
    if (!isKnown) tokens.failure = failure && descriptionOf(failure, transport);
  };
  const signInsMax = "token" in auth ? 1 : PASSWORD_SIGN_INS_MAX;
  const signedIn = new AuthCaller(caller, tokens, runtime.clock, signInsMax);
  return { caller: signedIn, tokens };
}

/**
 * Keeps only the text of a failed attempt. As a CertificateError, it would end the start of a mirror
 * or a registration while the sign-in is still trying.
 */
function descriptionOf(failure: ConclaveError, transport: Transport): ConclaveError {
  const { code, outcome, message } = transport.explained(failure, "Auth/Authenticate", {});
  return new ConclaveError(code, outcome, message);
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
    if (error instanceof AuthDisabledError) return "";
    throw error;
  } finally {
    transport.activeClock.rest(); // Nothing closes this transport.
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
