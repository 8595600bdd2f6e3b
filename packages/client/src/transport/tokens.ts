import type { Timer } from "@conclave/base";
import { Status, type StatusCode } from "@conclave/base";
import type { CallStatus } from "@conclave/rpc";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { ConclaveError, type ErrorCode } from "../errors.ts";
import type { Duration } from "../limits.ts";
import { Backoff } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import { refreshAfterMs } from "./token-life.ts";

/** Pauses between attempts to replace a token that still works, ms. */
const REFRESH_RETRY_MIN_MS = 1_000;
const REFRESH_RETRY_MAX_MS = 30_000;

/** What calls with a token need of whoever has it. */
export interface Tokens {
  /** Empty while the server asks for none. */
  readonly token: string;
  /** Has `refused` replaced, unless that was done already. Resolves when there is another. */
  replace(refused: string): Promise<void>;
  close(): void;
}

/**
 * The token that calls go with. It is replaced in the background before it ends, so no call waits for that; and on demand
 * when a server refuses it, once for all calls that were refused together.
 */
export class TokenKeeper implements Tokens {
  readonly #fetch: () => Promise<string>;
  readonly #runtime: Runtime;
  readonly #refreshMs: number | undefined;
  readonly #listeners: Set<() => void>;
  readonly #backoff: Backoff;
  #token = "";
  #renewing: Promise<void> | null = null;
  #refresh: Timer | null = null;
  #isClosed = false;

  /** @param refreshMs how long to use a token; undefined: as long as it tells */
  constructor(
    fetch: () => Promise<string>,
    runtime: Runtime,
    refreshMs: number | undefined,
    onReplaced: () => void,
  ) {
    this.#fetch = fetch;
    this.#runtime = runtime;
    this.#refreshMs = refreshMs;
    this.#listeners = new Set([onReplaced]);
    this.#backoff = new Backoff(runtime.prng, REFRESH_RETRY_MIN_MS, REFRESH_RETRY_MAX_MS);
  }

  /** Empty while the server asks for none. */
  get token(): string {
    return this.#token;
  }

  /**
   * Replaces `refused`, unless that was done already; joins an attempt that is under way.
   * @throws what the attempt fails with
   */
  async replace(refused: string): Promise<void> {
    if (this.#token !== refused && this.#token !== "") return;
    this.#renewing ??= this.#renew().finally(() => {
      this.#renewing = null;
    });
    await this.#renewing;
  }

  /** Calls back whenever there is another token. Returns the way to stop. */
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
    this.#backoff.reset();
    if (token !== "") this.#refreshIn(this.#refreshMs ?? refreshAfterMs(token, Date.now()));
    if (isOther) for (const tell of this.#listeners) tell();
  }

  #refreshIn(delayMs: number): void {
    this.#refresh?.cancel();
    this.#refresh = this.#runtime.clock.setTimer(delayMs, () => {
      // The token at hand still works, so a failure costs nothing yet.
      this.replace(this.#token).catch(() => {
        if (!this.#isClosed) this.#refreshIn(this.#backoff.nextDelayMs());
      });
    });
  }
}

/**
 * Signs in with a name and a password, and again whenever the token that it got ends.
 *
 * @example
 * ```ts
 * import { connect } from "conclave/client";
 *
 * const passwordFromVault = async () => process.env.ETCD_PASSWORD ?? "not set";
 * await using alice = await connect("http://127.0.0.1:2379", {
 *   auth: { username: "alice", password: passwordFromVault, refresh: "4m" },
 * });
 * ```
 */
export interface PasswordAuth {
  /** Of a user of the cluster. */
  readonly username: string;
  /** A function is asked at every sign-in, so that a password can be changed while the client runs. */
  readonly password: string | (() => string | Promise<string>);
  /** As for {@link TokenAuth.refresh}. */
  readonly refresh?: Duration;
}

/**
 * Takes the token from somewhere else, and asks for another whenever it ends.
 *
 * @example
 * ```ts
 * import { connect } from "conclave/client";
 *
 * const tokenFromIssuer = async () => process.env.ETCD_TOKEN ?? "not set"; // asked again before it ends
 * await using service = await connect("http://127.0.0.1:2379", {
 *   auth: { token: tokenFromIssuer, refresh: "10m" },
 * });
 * ```
 */
export interface TokenAuth {
  /** Asked for a token, at first and whenever there has to be another one. */
  readonly token: () => string | Promise<string>;
  /**
   * How old a token may become before another one is fetched. Default: 80 % of its time, which is told by a JWT (`exp`) and
   * is five minutes for etcd's simple tokens (`--auth-token-ttl`).
   */
  readonly refresh?: Duration;
}

/** Who the client is, to a server that asks. */
export type AuthOptions = PasswordAuth | TokenAuth;

/** @throws TypeError */
export function checkAuthOptions(auth: AuthOptions): void {
  const { token, username, password } = Object(auth);
  const isWhole =
    token === undefined
      ? typeof username === "string" && username !== "" && isPassword(password)
      : typeof token === "function";
  if (!isWhole) throw new TypeError("auth must be { username, password } or { token: () => … }");
}

const isPassword = (password: unknown): boolean =>
  typeof password === "string" || typeof password === "function";

/** How a server says that the token is at fault: unknown to it, missing, or older than a change of its users. */
const REFUSALS: ReadonlySet<string> = new Set([
  EtcdErrors.invalidAuthToken.message,
  EtcdErrors.userEmpty.message,
  EtcdErrors.authOldRevision.message,
]);

/** Whether another token may help. The server refuses so before it does anything, so the call was not applied. */
export const isTokenRefusal = ({ message }: Pick<CallStatus, "message">): boolean =>
  REFUSALS.has(message);

const STATUS_BY_CODE: Partial<Record<ErrorCode, StatusCode>> = {
  UNAUTHENTICATED: Status.UNAUTHENTICATED,
  CANCELLED: Status.CANCELLED,
  TIMEOUT: Status.DEADLINE_EXCEEDED,
};

/** The end of a call that could not get a token. It was not applied: it was refused, or not sent. */
export function statusOfFailedSignIn(error: unknown, refused: CallStatus): CallStatus {
  const code = error instanceof ConclaveError ? STATUS_BY_CODE[error.code] : Status.UNAUTHENTICATED;
  return {
    ...refused,
    code: code ?? Status.UNAVAILABLE,
    message: error instanceof Error ? error.message : String(error),
    mayHaveReachedServer: false,
  };
}
