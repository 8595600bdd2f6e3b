import { inDoubt, OperationLimit, orAborted } from "../abort.ts";
import { Latest } from "../async-reader.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { decoderOf } from "../kv/value-codec.ts";
import { type CallOptions, limitsOf } from "../limits.ts";
import { Mirror } from "../mirror/mirror.ts";
import type { MirrorBatch } from "../mirror/mirror-state.ts";
import { printed } from "../printed.ts";
import { Balancer } from "./balancer.ts";
import {
  decodeEndpoint,
  type Endpoint,
  isInstanceOf,
  noEndpointError,
  servicePrefix,
} from "./endpoint.ts";
import { EndpointList } from "./endpoint-list.ts";
import { type FetchOptions, fetchFrom, isTimeout } from "./fetch.ts";
import { type BalanceTerms, balanceTerms, type UseOptions, waitMsOf } from "./options.ts";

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
  readonly #terms: BalanceTerms;
  /** Created on first use: many views are only read. */
  #createdBalancer: Balancer | null = null;
  readonly #list = new EndpointList();
  readonly #endpoints = new Latest<readonly Endpoint[]>(Object.freeze([]));

  /** @internal */
  constructor(context: ClientContext, name: string, options: UseOptions) {
    this.name = name;
    this.#context = context;
    this.#terms = balanceTerms(options);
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
   * Picks an endpoint, calls `work` with it, and reports the result. An error of `work` is passed on. When `timeout` (default:
   * none) or `signal` ends the call, `work`'s signal aborts. A timeout counts as a failure of the endpoint.
   * @throws ConclaveError NO_ENDPOINT; TIMEOUT or CANCELLED, with outcome `"unknown"` if `work` had started
   */
  async call<T>(
    work: (endpoint: Endpoint, signal: AbortSignal) => T | Promise<T>,
    options: CallOptions = {},
  ): Promise<T> {
    const endpoint = this.pick();
    const what = `calling ${endpoint.addr} of ${JSON.stringify(this.name)}`;
    using limit = new OperationLimit(this.#context.runtime.clock, what, limitsOf(options));
    const { signal } = limit;
    signal.throwIfAborted();
    const end = this.#balancer.begin(endpoint);
    try {
      const result = await orAborted(Promise.resolve(work(endpoint, signal)), signal);
      this.#balancer.onSuccess(endpoint);
      return result;
    } catch (error) {
      if (!signal.aborted || isTimeout(signal)) this.#balancer.onFailure(endpoint);
      throw signal.aborted ? inDoubt(signal.reason) : error;
    } finally {
      end();
    }
  }

  /**
   * Calls the global `fetch` on an endpoint of the service. A request that fails is sent to another endpoint, up to three in
   * all, if that is safe: it was never sent, or it is a GET, HEAD or OPTIONS request that got no response or 502, 503 or 504.
   * An endpoint that fails, times out or is overtaken by another is reported.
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

  get #balancer(): Balancer {
    if (this.#createdBalancer === null) {
      this.#createdBalancer = new Balancer(this.#context.runtime, this.#terms);
      const puts = new Map(this.endpoints.map((endpoint) => [endpoint.key, endpoint]));
      this.#createdBalancer.apply({ puts, deletes: new Set() });
    }
    return this.#createdBalancer;
  }

  #refresh(all: MirrorBatch<Endpoint>): void {
    const batch = { puts: new Map(all.puts), deletes: new Set(all.deletes) };
    for (const [key, endpoint] of all.puts) {
      if (isInstanceOf(this.name, endpoint)) continue;
      batch.puts.delete(key);
      batch.deletes.add(key);
    }
    this.#createdBalancer?.apply(batch);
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
