import { checkOptions, mustCount, type Rules } from "./arguments.ts";
import { type Bytes, checkBytes } from "./kv/keys.ts";
import { type Duration, durationMs, FOREVER } from "./limits.ts";
import { type SessionOptions, type SessionTerms, sessionTerms } from "./session/session-options.ts";
import type { WorkerConnection } from "./session/shared-cells.ts";
import type { OpenTransport, TlsOptions } from "./transport/h2.ts";
import { type AuthOptions, checkAuthOptions } from "./transport/tokens.ts";
import type { TransportDefaults } from "./transport/transport.ts";

/**
 * How often and how fast what is safe to repeat is repeated.
 *
 * @example
 * ```ts
 * import { connect } from "conclave/client";
 *
 * const stop = new AbortController();
 * await using client = await connect("http://127.0.0.1:2379", {
 *   retry: { retries: 3, delay: "50ms", maxDelay: "500ms" }, // for what is safe to repeat
 *   timeout: "2s", // with all of these
 *   signal: stop.signal, // closes the client
 * });
 * await client.kv.get("greeting");
 * ```
 */
export interface RetryOptions {
  /** Attempts after the first; 0 switches retries off. Default 10, and for a call with a `timeout` of its own as many as fit into it. */
  readonly retries?: number;
  /** Before the first repetition; doubles from there, with jitter. Default 25 ms. */
  readonly delay?: Duration;
  /** Longest pause between attempts. Default `"1s"`. */
  readonly maxDelay?: Duration;
}

/** What {@link connect} takes besides the endpoints. All of it is optional. */
export interface ConnectOptions {
  /** Put before every key that goes out and taken off every key that comes back. Default: none. */
  readonly namespace?: Bytes;
  /** For `https:` endpoints: whom to trust and who to be. Default: the certificate authorities of Node. */
  readonly tls?: TlsOptions;
  /** Who the client is: a name and a password, or a function that provides tokens. Default: nobody. */
  readonly auth?: AuthOptions;
  /** How calls are made. Default: the SDK's own gRPC; `conclave/client/grpc-js` has another. */
  readonly transport?: OpenTransport;
  /** Closes the client when it aborts, as `client.close()` does. */
  readonly signal?: AbortSignal;
  /** Terms of the session that locks and elections share. */
  readonly session?: SessionOptions;
  /** Repetition of what is safe to repeat. `retry: { retries: 0 }` switches it off. */
  readonly retry?: RetryOptions;
  /**
   * For a single call with its retries, unless the call says otherwise. With several endpoints, a read gets half of what is left for
   * each attempt.
   * Default `"5s"`.
   */
  readonly timeout?: Duration;
}

const TIMEOUT_DEFAULT: Duration = "5s";
const RETRIES_DEFAULT = 10;
const RETRY_DELAY_DEFAULT: Duration = 25;
const RETRY_DELAY_MAX_DEFAULT: Duration = "1s";

export const CONNECT_RULES: Rules<ConnectOptions> = {
  namespace: 0,
  tls: 0,
  auth: 0,
  transport: "function",
  signal: "signal",
  session: 0,
  retry: { retries: 0, delay: 0, maxDelay: 0 } satisfies Rules<RetryOptions>,
  timeout: 0,
};

/** Options, checked, in ms. */
export interface ClientTerms {
  readonly namespace: Bytes;
  readonly session: SessionTerms;
  /** What a keep-alive worker connects with; null if none can. */
  readonly worker: WorkerConnection | null;
  readonly transport: TransportDefaults;
}

/**
 * @param worker what a keep-alive worker connects with, null if none can
 * @param endpoints where it connects to, as far as that is known
 * @throws RangeError, TypeError naming the option that is wrong
 */
export function clientTerms(
  options: ConnectOptions,
  worker: WorkerConnection | null = null,
  endpoints: readonly string[] = [],
): ClientTerms {
  checkOptions(options, CONNECT_RULES);
  const { retry = {}, timeout = TIMEOUT_DEFAULT } = options;
  // It also limits the calls that release locks and close the client.
  mustCount(
    timeout !== FOREVER,
    "timeout",
    "finite; pass FOREVER to single calls instead",
    timeout,
  );
  const namespace = options.namespace ?? "";
  const retriesMax = retry.retries ?? RETRIES_DEFAULT;
  mustCount(retriesMax >= 0, "retry.retries", "0 or more", retriesMax);
  checkBytes(namespace, "namespace");
  const session = sessionTerms(options.session ?? {});
  if (options.auth !== undefined) checkAuthOptions(options.auth);
  if (session.keepalive === "worker") checkWorkerConnection(worker);
  return {
    namespace,
    session,
    worker,
    transport: {
      timeoutMs: durationMs(timeout, "timeout"),
      endpoints,
      tls: options.tls,
      hasNamespace: namespace.length > 0,
      isSignedIn: options.auth !== undefined,
      user: options.auth !== undefined && "username" in options.auth ? options.auth.username : null,
      retry: {
        retriesMax,
        delayMinMs: durationMs(retry.delay ?? RETRY_DELAY_DEFAULT, "retry.delay"),
        delayMaxMs: durationMs(retry.maxDelay ?? RETRY_DELAY_MAX_DEFAULT, "retry.maxDelay"),
        isUntilTimeout: retry.retries === undefined,
      },
    },
  };
}

function checkWorkerConnection(worker: WorkerConnection | null): void {
  if (worker === null) {
    throw new TypeError('session.keepalive: "worker" needs the default transport');
  }
  try {
    structuredClone(worker.tls);
  } catch (cause) {
    const message =
      'tls: functions and contexts cannot be passed to a worker thread (keepalive: "worker")';
    throw new TypeError(message, { cause });
  }
}
