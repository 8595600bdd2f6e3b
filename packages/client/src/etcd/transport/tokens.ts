import type { Timer } from "@conclave/base";
import { Status, type StatusCode } from "@conclave/base";
import type { CallStatus } from "@conclave/rpc";
import { checkOptions } from "../../support/arguments/arguments.ts";
import type { Duration } from "../../support/arguments/limits.ts";
import { ConclaveError, type ErrorCode } from "../../support/errors/errors.ts";
import { Backoff, isCertificateFailure } from "../../support/runtime/retry.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";

/** The delay between attempts to refresh a token that is still valid. */
const REFRESH_RETRY_MIN_MS = 1_000;
const REFRESH_RETRY_MAX_MS = 30_000;

/** The source of tokens for authenticated calls. */
export interface Tokens {
  /** Empty if the server does not require authentication. */
  readonly token: string;
  /** Whether the first authentication has yet to succeed. Calls wait for it: without a token, they might run as another user. */
  readonly isPending?: boolean;
  /** Why the latest attempt to sign in reached no member that has a leader. Null once a sign-in has succeeded. */
  readonly failure?: ConclaveError | null;
  /** Replaces the rejected token, unless it has been replaced already. Resolves when a new token is available. */
  replace(refused: string): Promise<void>;
  close(): void;
}

/**
 * Holds the current token. It is refreshed in the background before it expires, so that calls do not wait, and on demand when a server rejects
 * it. Concurrent rejections share one refresh.
 */
export class TokenRefresher implements Tokens {
  isPending = true;
  failure: ConclaveError | null = null;
  readonly #fetch: () => Promise<string>;
  readonly #runtime: Runtime;
  readonly #refreshMsOf: (token: string) => number;
  readonly #listeners: Set<() => void>;
  readonly #backoff: Backoff;
  #token = "";
  #renewing: Promise<void> | null = null;
  #refresh: Timer | null = null;
  #isClosed = false;

  /** @param refreshMsOf how long to use the token that was just fetched */
  constructor(
    fetch: () => Promise<string>,
    runtime: Runtime,
    refreshMsOf: (token: string) => number,
    onReplaced: () => void,
  ) {
    this.#fetch = fetch;
    this.#runtime = runtime;
    this.#refreshMsOf = refreshMsOf;
    this.#listeners = new Set([onReplaced]);
    this.#backoff = new Backoff(runtime.prng, REFRESH_RETRY_MIN_MS, REFRESH_RETRY_MAX_MS);
  }

  /** Empty if the server does not require authentication. */
  get token(): string {
    return this.#token;
  }

  /**
   * Replaces the rejected token, unless it has been replaced already. Joins an attempt that is in progress.
   * @throws the error of the attempt
   */
  async replace(refused: string): Promise<void> {
    if (this.#token !== refused && this.#token !== "") return;
    this.#renewing ??= this.#renew().finally(() => {
      this.#renewing = null;
    });
    await this.#renewing;
  }

  /** Calls `onReplaced` whenever the token changes. Returns a function that unsubscribes. */
  follow(onReplaced: () => void): () => void {
    this.#listeners.add(onReplaced);
    return () => this.#listeners.delete(onReplaced);
  }

  close(): void {
    this.#isClosed = true;
    this.#refresh?.cancel();
  }

  async #renew(): Promise<void> {
    const token = await this.#fetch();
    if (this.#isClosed) return;
    const isOther = token !== this.#token;
    this.#token = token;
    this.isPending = false;
    this.failure = null;
    this.#backoff.reset();
    if (token !== "") this.#refreshIn(this.#refreshMsOf(token));
    if (isOther) for (const notify of this.#listeners) notify();
  }

  #refreshIn(delayMs: number): void {
    this.#refresh?.cancel();
    this.#refresh = this.#runtime.clock.setTimer(delayMs, () => {
      // The current token is still valid, so this failure is harmless for now.
      this.replace(this.#token).catch(() => {
        if (!this.#isClosed) this.#refreshIn(this.#backoff.nextDelayMs());
      });
    });
  }
}

/**
 * Authenticates with a username and password. The client authenticates again whenever its token expires.
 *
 * @example
 * ```ts
 * import { createClient } from "conclave/client";
 *
 * const passwordFromVault = async () => process.env.ETCD_PASSWORD ?? "not set";
 * await using alice = createClient("http://127.0.0.1:2379", {
 *   auth: { username: "alice", password: passwordFromVault, refresh: "4m" },
 * });
 * ```
 */
export interface PasswordAuth {
  /** The name of a user in the cluster. */
  readonly username: string;
  /**
   * The password, or a function that returns it. A function is called on every authentication, so the password can be rotated without a
   * restart.
   */
  readonly password: string | (() => string | Promise<string>);
  /** See {@link TokenAuth.refresh}. */
  readonly refresh?: Duration | undefined;
}

/**
 * Authenticates with tokens from an external source. The client requests a new token whenever the current one expires.
 *
 * @example
 * ```ts
 * import { createClient } from "conclave/client";
 *
 * const tokenFromIssuer = async () => process.env.ETCD_TOKEN ?? "not set"; // called again before the token expires
 * await using service = createClient("http://127.0.0.1:2379", {
 *   auth: { token: tokenFromIssuer, refresh: "10m" },
 * });
 * ```
 */
export interface TokenAuth {
  /** Returns a token. Called initially, and whenever a new token is needed. */
  readonly token: () => string | Promise<string>;
  /**
   * How long a token is used before a new one is fetched. Default: 80% of its lifetime, which is read from the `exp` claim of a JWT, and
   * assumed to be five minutes for etcd's simple tokens (`--auth-token-ttl`). If a Conclave member
   * reports a shorter TTL of at least 10 s, that applies.
   */
  readonly refresh?: Duration | undefined;
}

/** The client's credentials, for a cluster with authentication enabled. */
export type AuthOptions = PasswordAuth | TokenAuth;

/** @throws TypeError */
export function checkAuthOptions(auth: AuthOptions): void {
  const { token, username, password } = Object(auth);
  const isWhole =
    token === undefined
      ? typeof username === "string" && username !== "" && isPassword(password)
      : typeof token === "function";
  if (!isWhole) throw new TypeError("auth must be { username, password } or { token: () => … }");
  const rules =
    token === undefined ? ({ username: 0, password: 0 } as const) : ({ token: 0 } as const);
  checkOptions(auth, { ...rules, refresh: 0 }, "auth");
}

const isPassword = (password: unknown): boolean =>
  typeof password === "string" || typeof password === "function";

const STATUS_BY_CODE: Partial<Record<ErrorCode, StatusCode>> = {
  UNAUTHENTICATED: Status.UNAUTHENTICATED,
  CANCELLED: Status.CANCELLED,
  TIMEOUT: Status.DEADLINE_EXCEEDED,
};

/** The status of a call for which no token could be obtained. The call was rejected or never sent, so it was not applied. */
export function statusOfFailedSignIn(error: unknown, refused: CallStatus): CallStatus {
  const code = error instanceof ConclaveError ? STATUS_BY_CODE[error.code] : Status.UNAUTHENTICATED;
  return {
    ...refused,
    code: code ?? Status.UNAVAILABLE,
    message: error instanceof Error ? error.message : String(error),
    mayHaveReachedServer: false,
    ...(isCertificateFailure(error) && { cause: "certificate" }),
  };
}
