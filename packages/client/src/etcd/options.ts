import { withoutCredentials } from "@conclave/rpc";
import {
  checkOptions,
  mustCount,
  type Rules,
  type RuleTable,
} from "../support/arguments/arguments.ts";
import { type Duration, durationMs, FOREVER } from "../support/arguments/limits.ts";
import { type Bytes, checkBytes } from "./kv/keys.ts";
import {
  type ResolvedSessionOptions,
  resolveSessionOptions,
  type SessionOptions,
} from "./session/session-options.ts";
import type { WorkerConnection } from "./session/shared-cells.ts";
import { noThreadError, whyUnusable } from "./session/standby.ts";
import type { OpenTransport, TlsOptions } from "./transport/h2.ts";
import { type AuthOptions, checkAuthOptions } from "./transport/tokens.ts";
import type { TransportDefaults } from "./transport/transport.ts";

/**
 * The retry policy for requests that are safe to retry.
 *
 * @example
 * ```ts
 * import { createClient } from "conclave/client";
 *
 * const stop = new AbortController();
 * await using client = createClient("http://127.0.0.1:2379", {
 *   retry: { retries: 3, delay: "50ms", maxDelay: "500ms" }, // for requests that are safe to retry
 *   timeout: "10s", // includes all retries
 *   signal: stop.signal, // closes the client
 * });
 * await client.kv.get("greeting");
 * ```
 */
export interface RetryOptions {
  /** The maximum number of retries; 0 disables them. Default 10, or as many as fit if the call sets its own `timeout`. */
  readonly retries?: number | undefined;
  /** The delay before the first retry. It doubles with each retry, with jitter. Default 25 ms. */
  readonly delay?: Duration | undefined;
  /** The maximum delay between attempts. Default `"1s"`. */
  readonly maxDelay?: Duration | undefined;
}

/** Options of {@link createClient} and {@link connect}. */
export interface ConnectOptions {
  /** A prefix that is added to every key sent and removed from every key received. Default: none. */
  readonly namespace?: Bytes | undefined;
  /** The trusted CAs and the client certificate for `https:` endpoints. Default: the certificate authorities of Node.js. */
  readonly tls?: TlsOptions | undefined;
  /** The credentials: a username and password, or a function that provides tokens. Default: unauthenticated. */
  readonly auth?: AuthOptions | undefined;
  /** The gRPC transport. Default: the SDK's built-in transport. `conclave/client/grpc-js` provides an alternative. */
  readonly transport?: OpenTransport | undefined;
  /** Aborting this signal closes the client, like `client.close()`. */
  readonly signal?: AbortSignal | undefined;
  /** Options for the session shared by locks and elections. */
  readonly session?: SessionOptions | undefined;
  /** The retry policy for requests that are safe to retry. `retry: { retries: 0 }` disables retries. */
  readonly retry?: RetryOptions | undefined;
  /**
   * The default time limit for a call, including retries. With several endpoints, each attempt of a
   * read is limited to half of the remaining time. `connect` also waits this long for a member.
   * It does not count the time that a call waits behind thousands of others while the cluster
   * answers those, or in which the event loop is blocked. Default `"5s"`.
   */
  readonly timeout?: Duration | undefined;
}

/** The files, and the options that `tls.connect` of Node.js applies to a client's connection. */
const TLS_RULES: RuleTable = Object.fromEntries(
  `caFile certFile keyFile ca cert key pfx passphrase crl secureContext servername
  checkServerIdentity rejectUnauthorized allowPartialTrustChain ciphers ecdhCurve sigalgs minVersion
  maxVersion minDHSize secureOptions secureProtocol pskCallback session enableTrace clientCertEngine
  privateKeyEngine privateKeyIdentifier`
    .split(/\s+/)
    .map((name) => [name, 0]),
);

const CONNECT_RULES: Rules<ConnectOptions> = {
  namespace: 0,
  tls: 0,
  auth: 0,
  transport: "function",
  signal: "signal",
  session: 0,
  retry: { retries: 0, delay: 0, maxDelay: 0 } satisfies Rules<RetryOptions>,
  timeout: 0,
};

/** Checks the names and types of the options. @throws TypeError */
export function checkConnectOptions(options: ConnectOptions): void {
  checkOptions(options, CONNECT_RULES);
  if (options.tls && typeof options.tls === "object") checkOptions(options.tls, TLS_RULES, "tls");
}

/** The validated options, with durations in milliseconds. */
export interface ClientSettings {
  readonly namespace: Bytes;
  readonly session: ResolvedSessionOptions;
  /** The connection settings for the standby thread, or null if it cannot be used. */
  readonly worker: WorkerConnection | null;
  readonly transport: TransportDefaults;
}

/**
 * @param worker the connection settings for the standby thread, or null if it cannot be used
 * @param endpoints the client's endpoints, if known
 * @throws RangeError or TypeError that names the invalid option
 */
export function clientSettings(
  options: ConnectOptions,
  worker: WorkerConnection | null = null,
  endpoints: readonly string[] = [],
): ClientSettings {
  checkConnectOptions(options);
  const { retry = {}, timeout = "5s" } = options;
  // It also limits the calls that release locks and close the client.
  const finite = "finite (pass FOREVER to individual calls instead)";
  mustCount(timeout !== FOREVER, "timeout", finite, timeout);
  const namespace = options.namespace ?? "";
  const retriesMax = retry.retries ?? 10;
  mustCount(retriesMax >= 0, "retry.retries", "at least 0", retriesMax);
  checkBytes(namespace, "namespace");
  const session = resolveSessionOptions(options.session ?? {});
  if (options.auth !== undefined) checkAuthOptions(options.auth);
  const why = session.keepalive === "worker" ? whyUnusable(worker) : null;
  if (why !== null) throw new TypeError(noThreadError(why).message);
  return {
    namespace,
    session,
    worker,
    transport: {
      timeoutMs: durationMs(timeout, "timeout"),
      endpoints: endpoints.map(withoutCredentials),
      tls: options.tls,
      hasNamespace: namespace.length > 0,
      isSignedIn: options.auth !== undefined,
      user: options.auth !== undefined && "username" in options.auth ? options.auth.username : null,
      retry: {
        retriesMax,
        delayMinMs: durationMs(retry.delay ?? 25, "retry.delay"),
        delayMaxMs: durationMs(retry.maxDelay ?? "1s", "retry.maxDelay"),
        isUntilTimeout: retry.retries === undefined,
      },
    },
  };
}
