import type { Clock } from "@conclave/base";
import { OperationLimit, orAborted } from "../abort.ts";
import { must } from "../arguments.ts";
import { Latest } from "../async-reader.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { decoderOf } from "../kv/value-codec.ts";
import { type CallOptions, type Duration, limitsOf, timeoutMsOf } from "../limits.ts";
import { Mirror } from "../mirror/mirror.ts";
import type { MirrorBatch } from "../mirror/mirror-state.ts";
import { printed } from "../printed.ts";
import { Balancer } from "./balancer.ts";
import { decodeEndpoint, type Endpoint, isInstanceOf, servicePrefix } from "./endpoint.ts";
import { EndpointList } from "./endpoint-list.ts";
import { balanceTerms, type UseOptions, waitMsOf } from "./options.ts";

export function noEndpointError(service: string, cause?: unknown): ConclaveError {
  const message = `no instance of ${JSON.stringify(service)} is registered`;
  return new ConclaveError("NO_ENDPOINT", "not-applied", message, { cause });
}

/** Those of the global `fetch`, and: */
export interface FetchOptions extends RequestInit {
  /** Until the head of the answer is here, all attempts together. Default: none. */
  readonly timeout?: Duration;
}

/** Endpoints that one request is tried on. */
const ATTEMPTS_MAX = 3;
/** RFC 9110, 9.2.1: they ask for no change, so that asking twice is asking once. */
const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS", "TRACE"]);
/** Answers of what stands before the service, for the service cannot be reached or does not take calls. */
const UNREACHED_STATUSES: ReadonlySet<number> = new Set([502, 503, 504]);
/** Failures to connect, of Node's sockets and of undici: nothing was sent. */
const NEVER_SENT: ReadonlySet<unknown> = new Set([
  "ECONNREFUSED",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "ENOTFOUND",
  "EAI_AGAIN",
  "UND_ERR_CONNECT_TIMEOUT",
]);

/** One request, wherever it goes. */
interface Request {
  readonly path: string;
  readonly init: RequestInit;
  /** Asking twice is asking once. */
  readonly isSafe: boolean;
  /** Its body can be sent a second time. */
  readonly isRepeatable: boolean;
}

/** Fetches `path` from an endpoint, and from another where the first fails and that is safe. */
export async function fetchFrom(
  service: string,
  balancer: Balancer,
  clock: Clock,
  path: string,
  options: FetchOptions,
): Promise<Response> {
  const { timeout, ...init } = options;
  const isWithin = typeof path === "string" && /^\/(?!\/)/.test(path);
  must(isWithin, "path", "a path within the service, which begins with a slash", path);
  const signal = init.signal ?? undefined;
  const timeoutMs = timeout === undefined ? undefined : timeoutMsOf(timeout);
  using limit = new OperationLimit(clock, `fetching ${path} from "${service}"`, {
    signal,
    timeoutMs,
  });
  // The caller's own signal goes on to end the answer's body; the time limit is for its head.
  const signals = signal === undefined ? [limit.signal] : [limit.signal, signal];
  const request: Request = {
    path,
    init: { ...init, signal: AbortSignal.any(signals) },
    isSafe: SAFE_METHODS.has((init.method ?? "GET").toUpperCase()),
    isRepeatable: !(init.body instanceof ReadableStream),
  };
  return await fetchSomewhere(service, balancer, request, limit.signal);
}

async function fetchSomewhere(
  service: string,
  balancer: Balancer,
  request: Request,
  limit: AbortSignal,
): Promise<Response> {
  const { isSafe, isRepeatable } = request;
  const tried = new Set<string>();
  for (;;) {
    const endpoint = balancer.pick(tried);
    if (endpoint === null) throw noEndpointError(service);
    tried.add(endpoint.key);
    const isLast = !isRepeatable || tried.size === ATTEMPTS_MAX || !balancer.hasOther(tried);
    try {
      const response = await attempt(balancer, endpoint, request);
      if (!isUnreached(response) || !isSafe || isLast) return response;
      await response.body?.cancel();
    } catch (error) {
      if (limit.aborted) throw endedError(limit.reason, isSafe, endpoint);
      balancer.onFailure(endpoint);
      if (!isLast && (isSafe || !wasSent(error))) continue;
      const outcome = isSafe || !wasSent(error) ? "not-applied" : "unknown";
      const { cause = error } = error as Error;
      const message = `${service}: ${endpoint.addr} did not answer (${(cause as Error).message})`;
      throw new ConclaveError("UNAVAILABLE", outcome, message, { cause: error });
    }
  }
}

async function attempt(
  balancer: Balancer,
  endpoint: Endpoint,
  { path, init }: Request,
): Promise<Response> {
  const end = balancer.begin(endpoint);
  try {
    const response = await fetch(urlOf(endpoint, path), init);
    if (isUnreached(response)) balancer.onFailure(endpoint);
    else balancer.onSuccess(endpoint);
    return response;
  } finally {
    end();
  }
}

function isUnreached({ status }: Response): boolean {
  return UNREACHED_STATUSES.has(status);
}

function urlOf({ addr }: Endpoint, path: string): string {
  const base = addr.includes("://") ? addr.replace(/\/+$/, "") : `http://${addr}`;
  return base + path;
}

function wasSent(error: unknown): boolean {
  const { cause } = error as { readonly cause?: { readonly code?: unknown } };
  return !NEVER_SENT.has(cause?.code);
}

/** The time limit or the caller ended it while a request was under way. */
function endedError(reason: unknown, isSafe: boolean, { addr }: Endpoint): unknown {
  if (!(reason instanceof ConclaveError)) return reason;
  const { code, cause } = reason;
  const message = `${reason.message}; ${addr} had not answered`;
  return new ConclaveError(code, isSafe ? reason.outcome : "unknown", message, { cause });
}

/**
 * The instances of a service, kept up to date, and a choice among them. Made by {@link Services.use}.
 *
 * While the cluster cannot be reached it goes on with the last it knew (`stale`): instances do not stop because the
 * registry does. Entries that are no registrations are left out and named in `invalid`.
 *
 * @example
 * ```ts
 * await using catalog = await client.services.use("catalog");
 * const endpoint = catalog.endpoints[0] === undefined ? null : catalog.pick();
 * if (endpoint !== null) catalog.report(endpoint, new Error("it did not answer")); // left alone for a while
 * ```
 */
export class Service implements AsyncDisposable, AsyncIterable<readonly Endpoint[]> {
  /** As it was asked for. */
  readonly name: string;
  readonly #context: ClientContext;
  readonly #mirror: Mirror<Endpoint>;
  readonly #balancer: Balancer;
  readonly #list = new EndpointList();
  readonly #endpoints = new Latest<readonly Endpoint[]>(Object.freeze([]));

  /** @internal */
  constructor(context: ClientContext, name: string, options: UseOptions) {
    this.name = name;
    this.#context = context;
    this.#balancer = new Balancer(context.runtime, balanceTerms(options));
    const { signal, onError } = options;
    const prefix = servicePrefix(name);
    this.#mirror = new Mirror<Endpoint>(
      context,
      { prefix },
      decoderOf(decodeEndpoint),
      { ...(signal && { signal }), ...(onError && { onError }) },
      (batch) => this.#refresh(batch),
    );
    void this.#endWithMirror();
  }

  /** All instances, by address; a frozen copy of one moment. */
  get endpoints(): readonly Endpoint[] {
    return this.#endpoints.value;
  }

  /**
   * Whether changes may go unnoticed at the moment, for no member of the cluster serves the watch.
   * @example
   * ```ts
   * await using catalog = await client.services.use("catalog");
   * if (catalog.stale) console.log(`${catalog.name}: as it was when we last heard`);
   * if (catalog.failure !== null) console.log("the view ended:", catalog.failure);
   * for (const [key, error] of catalog.invalid) console.log(`${key} is no registration: ${error.message}`);
   * ```
   */
  get stale(): boolean {
    return !this.#mirror.synced;
  }

  /** Keys under the service that hold no registration, with the reason. */
  get invalid(): ReadonlyMap<string, ConclaveError> {
    return this.#mirror.invalid;
  }

  /** Why the view ended; null while it is kept up to date, and when it was disposed of. */
  get failure(): unknown {
    return this.#mirror.failure;
  }

  /** Yields the endpoints now, then as they change; a slow reader skips what was superseded. Ends when it or the client is closed. */
  [Symbol.asyncIterator](): AsyncIterableIterator<readonly Endpoint[]> {
    return this.#endpoints.read();
  }

  /**
   * An endpoint to call. One that is `up` and was not reported, in the preferred zone if that has enough; failing that,
   * the least bad.
   * @throws ConclaveError NO_ENDPOINT if there is none at all
   */
  pick(): Endpoint {
    const endpoint = this.#balancer.pick();
    if (endpoint === null) throw noEndpointError(this.name);
    return endpoint;
  }

  /**
   * Tells how a call went. With an error the endpoint is left alone for a second, twice as long each time up to half a
   * minute, until one succeeds; without one, all is forgiven. Calls through {@link Service.call} and {@link Service.fetch}
   * are reported by themselves.
   */
  report(endpoint: Endpoint, error?: unknown): void {
    if (error === undefined || error === null) this.#balancer.onSuccess(endpoint);
    else this.#balancer.onFailure(endpoint);
  }

  /**
   * Does one call: picks an endpoint, counts the call as under way, and reports how it went. What `work` throws is passed on.
   * @throws ConclaveError NO_ENDPOINT
   */
  async call<T>(work: (endpoint: Endpoint) => T | Promise<T>): Promise<T> {
    const endpoint = this.pick();
    const end = this.#balancer.begin(endpoint);
    try {
      const result = await work(endpoint);
      this.#balancer.onSuccess(endpoint);
      return result;
    } catch (error) {
      this.#balancer.onFailure(endpoint);
      throw error;
    } finally {
      end();
    }
  }

  /**
   * The global `fetch`, against an endpoint of the service. What fails goes to another endpoint, up to three in all, if that is
   * safe: a request that was never sent, or a GET, HEAD or OPTIONS that was answered by silence or 502, 503, 504.
   *
   * @param path begins with a slash
   * @throws TypeError for a path that does not; ConclaveError NO_ENDPOINT, CANCELLED, TIMEOUT, or UNAVAILABLE with the last
   *   failure as `cause`. `outcome` says whether a request that changes something may have been served.
   */
  fetch(path: string, options: FetchOptions = {}): Promise<Response> {
    const { clock } = this.#context.runtime;
    return fetchFrom(this.name, this.#balancer, clock, path, options);
  }

  /**
   * Resolves when there is an endpoint.
   * @throws ConclaveError NO_ENDPOINT after `timeout` (default: the client's), CANCELLED, or why the view ended
   * @example
   * ```ts
   * import { ConclaveError } from "conclave/client";
   *
   * await using mail = await client.services.use("mail");
   * try {
   *   await mail.ready({ timeout: "50ms" });
   * } catch (error) {
   *   if (!(error instanceof ConclaveError) || error.code !== "NO_ENDPOINT") throw error;
   *   console.log("nobody serves mail yet");
   * }
   * ```
   */
  async ready(options: CallOptions = {}): Promise<void> {
    const { runtime, transport } = this.#context;
    const { signal, timeoutMs = transport.timeoutMs } = limitsOf(options);
    using limit = new OperationLimit(runtime.clock, "ready", { signal, timeoutMs });
    const reader = this[Symbol.asyncIterator]();
    try {
      for (;;) {
        const { done, value } = await orAborted(reader.next(), limit.signal);
        if (done) throw this.failure ?? noEndpointError(this.name);
        if (value.length > 0) return;
      }
    } catch (error) {
      const isLate = error instanceof ConclaveError && error.code === "TIMEOUT";
      throw isLate ? noEndpointError(this.name, error) : error;
    } finally {
      void reader.return?.();
    }
  }

  /**
   * Ends it, as `await using` does at the end of its block. Never rejects.
   * @example
   * ```ts
   * const catalog = await client.services.use("catalog");
   * console.log(catalog.endpoints.length);
   * await catalog.close();
   * ```
   */
  close(): Promise<void> {
    return this[Symbol.asyncDispose]();
  }

  /** Ends the watch. What is known can still be read and picked. Never throws. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#mirror[Symbol.asyncDispose]();
  }

  /** @internal Resolves when the instances were read for the first time. */
  async start(): Promise<void> {
    await this.#mirror.ready();
  }

  #refresh(all: MirrorBatch<Endpoint>): void {
    const batch = { puts: new Map(all.puts), deletes: new Set(all.deletes) };
    for (const [key, endpoint] of all.puts) {
      if (isInstanceOf(this.name, endpoint)) continue;
      batch.puts.delete(key);
      batch.deletes.add(key);
    }
    this.#balancer.apply(batch);
    this.#list.apply(batch);
    this.#endpoints.setLazily(() => this.#list.inOrder());
  }

  async #endWithMirror(): Promise<void> {
    try {
      for await (const _ of this.#mirror.changesUntilClosed());
      this.#endpoints.end(null);
    } catch (error) {
      this.#endpoints.end(error);
    }
  }
}

printed(Service.prototype, ({ name, endpoints }) => ({ name, endpoints }));

/** Makes a view, and waits until it is complete. */
export async function openService(
  context: ClientContext,
  name: string,
  options: UseOptions,
): Promise<Service> {
  const waitMs = waitMsOf(options);
  const { signal } = options;
  const service = new Service(context, name, options);
  try {
    await service.start();
    if (waitMs !== null) await service.ready({ timeout: waitMs, ...(signal && { signal }) });
    return service;
  } catch (error) {
    await service[Symbol.asyncDispose]();
    throw error;
  }
}
