/** HTTP requests to a service: which instances get a request, and which of them count as failed. */
import { type Clock, lenientClock, type Timer, withoutUndefined } from "@conclave/base";
import { checkOptions, must, type RuleTable } from "../../support/arguments/arguments.ts";
import { type Duration, timeoutMsOf } from "../../support/arguments/limits.ts";
import { OperationLimit, orAborted } from "../../support/async/abort.ts";
import { ConclaveError, messageOf } from "../../support/errors/errors.ts";
import type { Balancer } from "./balancer.ts";
import { type Endpoint, noEndpointError, type Where } from "./endpoint.ts";
import { checkedKey, type PickOptions } from "./options.ts";
import { throwIfRefused, Upload } from "./request-errors.ts";
import { isStream, type Sent, sendOnce } from "./send-once.ts";

/** Keeps the signals of a body while it can be read. Node holds those of `timeout` and `any` only weakly. */
const bodySignals = new WeakMap<object, readonly AbortSignal[]>();

/** The options of the global `fetch`, an affinity key and a timeout. */
export interface FetchOptions extends RequestInit, PickOptions {
  /**
   * Limit for all attempts together, until the response headers arrive. A GET, HEAD or OPTIONS request that has no response
   * after half of it is also sent to another instance, and the first response is used. Default: none.
   */
  readonly timeout?: Duration | undefined;
}

/** Our options, those of the Fetch standard, and those that runtimes and frameworks add to it. */
const RULES: RuleTable = Object.fromEntries(
  `timeout affinityKey method headers body signal redirect duplex keepalive integrity cache mode
  credentials priority referrer referrerPolicy window dispatcher client proxy tls unix cf next`
    .split(/\s+/)
    .map((name) => [name, 0]),
);

/** Instances that one request is sent to. */
const ATTEMPTS_MAX = 3;
/** RFC 9110, 9.2.1: these methods change nothing, so they can be repeated. */
const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);
/** Statuses which say that the instance cannot be reached or does not accept requests. */
const UNAVAILABLE_STATUSES: ReadonlySet<number> = new Set([502, 503, 504]);

interface Attempt {
  readonly endpoint: Endpoint;
  readonly cancel: AbortController;
  /** Never rejects. */
  readonly result: Promise<Sent>;
}

/** Fetches `path` from an instance, and from others if that one fails or is slow and repeating the request is safe. */
export async function fetchFrom(
  service: string,
  balancer: Balancer,
  clock: Clock,
  path: string,
  options: FetchOptions,
  where?: Where,
): Promise<Response> {
  checkOptions(options, RULES);
  const { timeout, affinityKey, ...rest } = options;
  const init = withoutUndefined(rest);
  const isWithin = typeof path === "string" && /^\/(?!\/)/.test(path);
  must(isWithin, "path", "a path within the service that starts with a slash", path);
  const timeoutMs = timeout === undefined ? undefined : timeoutMsOf(timeout);
  const signal = init.signal ?? undefined;
  const what = `fetching ${path} from "${service}"`;
  using limit = new OperationLimit(clock, what, { signal, timeoutMs });
  using attempts = new Attempts(service, balancer, path, init, checkedKey(affinityKey));
  // A slow attempt is not cancelled for the next one: it may still be the first to succeed.
  const hedge = (delayMs: number): Timer =>
    lenientClock(clock).setTimer(delayMs, () => {
      if (attempts.isSafe && attempts.maybeStart()) timer = hedge(delayMs / 2);
    });
  limit.signal.throwIfAborted();
  if (!attempts.maybeStart()) throw noEndpointError(service, where);
  let timer = Number.isFinite(timeoutMs) ? hedge(timeoutMs! / 2) : null;
  try {
    return await attempts.firstResponse(limit.signal);
  } finally {
    timer?.cancel();
  }
}

/** Whether an operation ended because time ran out: by its `timeout`, or by a signal from `AbortSignal.timeout`. */
export function isTimeout({ reason }: AbortSignal): boolean {
  const { code, cause } = reason as ConclaveError;
  return code === "TIMEOUT" || (cause instanceof Error && cause.name === "TimeoutError");
}

/** The attempts of one request. Disposing of it cancels those that are still pending. */
class Attempts implements Disposable {
  readonly isSafe: boolean;
  readonly #service: string;
  readonly #balancer: Balancer;
  readonly #path: string;
  readonly #init: RequestInit;
  readonly #key: string | undefined;
  /** Null unless the body is a stream, which can be sent only once. */
  readonly #upload: Upload | null;
  readonly #tried = new Set<string>();
  /** Oldest first. */
  readonly #pending: Attempt[] = [];
  #started = Promise.withResolvers<null>();

  constructor(service: string, balancer: Balancer, path: string, init: RequestInit, key?: string) {
    this.#service = service;
    this.#balancer = balancer;
    this.#path = path;
    this.#key = key;
    this.#upload = isStream(init.body) ? new Upload(init.body!) : null;
    this.#init = this.#upload === null ? init : { ...init, body: this.#upload.body };
    this.isSafe = SAFE_METHODS.has((init.method ?? "GET").toUpperCase());
  }

  /** Sends the request to another instance. @returns false if there is none, or the request cannot be sent again */
  maybeStart(): boolean {
    if (this.#tried.size >= (this.#upload === null ? ATTEMPTS_MAX : 1)) return false;
    const endpoint = this.#balancer.pick(this.#tried, this.#key);
    if (endpoint === null) return false;
    this.#tried.add(endpoint.key);
    const cancel = new AbortController();
    // The caller's signal also ends the body of the response; the timeout does not.
    const own = this.#init.signal;
    const signal = own ? AbortSignal.any([own, cancel.signal]) : cancel.signal;
    const init = { ...this.#init, signal };
    const url = urlOf(endpoint, this.#path);
    const result = sendOnce(url, init, this.isSafe).finally(this.#balancer.begin(endpoint));
    void result.then((sent) => {
      if (own && "response" in sent && sent.response.body)
        bodySignals.set(sent.response.body, [own, signal]);
    });
    this.#pending.push({ endpoint, cancel, result });
    this.#started.resolve(null);
    return true;
  }

  /** Requires: an attempt is pending. */
  async firstResponse(limit: AbortSignal): Promise<Response> {
    for (;;) {
      this.#started = Promise.withResolvers();
      const ends = this.#pending.map(async (attempt) => ({ attempt, ...(await attempt.result) }));
      const ended = await orAborted(Promise.race([...ends, this.#started.promise]), limit).catch(
        () => null,
      );
      if (limit.aborted) throw this.#giveUp(limit);
      if (ended === null) continue;
      const { endpoint } = ended.attempt;
      const at = this.#pending.indexOf(ended.attempt);
      this.#pending.splice(at, 1);
      if ("error" in ended) this.#throwIfCallerFailed(ended.error);
      else this.#balancer.onResponse(endpoint, ended.response.status);
      if ("response" in ended && !UNAVAILABLE_STATUSES.has(ended.response.status)) {
        this.#balancer.onSuccess(endpoint);
        for (const overtaken of this.#pending.slice(0, at))
          this.#balancer.onFailure(overtaken.endpoint);
        return ended.response;
      }
      this.#balancer.onFailure(endpoint);
      const isHarmless = this.isSafe || ("error" in ended && !ended.mayHaveArrived);
      if (isHarmless && (this.maybeStart() || this.#pending.length > 0)) {
        ended.attempt.cancel.abort();
        continue;
      }
      if ("response" in ended) return ended.response;
      const { cause = ended.error } = ended.error as Error;
      const message = `${this.#service}: ${endpoint.addr} did not respond (${(cause as Error).message})`;
      const outcome = isHarmless ? "not-applied" : "unknown";
      throw new ConclaveError("UNAVAILABLE", outcome, message, { cause: ended.error });
    }
  }

  #throwIfCallerFailed(error: unknown): void {
    throwIfRefused(error, this.#init);
    const { isUsed = false, failure = null } = this.#upload ?? {};
    if (isUsed && error instanceof TypeError && error.cause === undefined) throw error;
    if (failure === null) return;
    const message = `${this.#service}: the body of the request failed (${messageOf(failure.error)})`;
    throw new ConclaveError("CANCELLED", "unknown", message, { cause: failure.error });
  }

  #giveUp(limit: AbortSignal): ConclaveError {
    const endpoints = this.#pending.map(({ endpoint }) => endpoint);
    const isBodyLate = this.#upload?.isAwaitingSource === true;
    if (isTimeout(limit) && !isBodyLate)
      for (const endpoint of endpoints) this.#balancer.onFailure(endpoint);
    const { code, outcome, message, cause } = limit.reason as ConclaveError;
    const addresses = endpoints.map(({ addr }) => addr).join(", ");
    const text = isBodyLate
      ? `${message}; the body of the request to ${addresses} had not ended`
      : `${message}; ${addresses} had not responded`;
    return new ConclaveError(code, this.isSafe ? outcome : "unknown", text, { cause });
  }

  [Symbol.dispose](): void {
    for (const { cancel } of this.#pending) cancel.abort();
  }
}

function urlOf({ addr }: Endpoint, path: string): string {
  const base = addr.includes("://") ? addr.replace(/\/+$/, "") : `http://${addr}`;
  return base + path;
}
