import { isInstanceOf } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { decoderOf } from "../../etcd/kv/value-codec.ts";
import { Mirror } from "../../etcd/mirror/mirror.ts";
import type { MirrorBatch } from "../../etcd/mirror/mirror-state.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt, orAborted } from "../../support/async/abort.ts";
import { Latest } from "../../support/async/async-reader.ts";
import { type ConclaveError, hasCode } from "../../support/errors/errors.ts";
import { printed } from "../../support/observe/printed.ts";
import { Balancer } from "./balancer.ts";
import {
  checkedWhere,
  decodeEndpoint,
  type Endpoint,
  isMatch,
  noEndpointError,
  servicePrefix,
  type Where,
} from "./endpoint.ts";
import { EndpointList } from "./endpoint-list.ts";
import { type FetchOptions, fetchFrom, isTimeout } from "./fetch.ts";
import {
  type BalancerOptions,
  checkedKey,
  type PickOptions,
  resolveBalancerOptions,
  type UseOptions,
} from "./options.ts";

const PICK_RULES: Rules<PickOptions> = { affinityKey: 0 };
const KEYED_CALL_RULES: Rules<CallOptions & PickOptions> = { ...CALL_RULES, ...PICK_RULES };

/**
 * An up-to-date view of the instances of a service, with client-side load balancing. Created by {@link Services.use}.
 *
 * While the cluster is unreachable, the view keeps the last known instances and sets `stale`, so a registry outage does not interrupt calls.
 * Keys that are not valid registrations are skipped and listed in `invalid`.
 *
 * @example
 * ```ts
 * await using catalog = await client.services.use("catalog");
 * const endpoint = catalog.endpoints[0] === undefined ? null : catalog.pick();
 * if (endpoint !== null) catalog.report(endpoint, new Error("no response")); // avoided for a while
 * ```
 */
export class Service implements AsyncDisposable, AsyncIterable<readonly Endpoint[]> {
  /** The name of the service. */
  readonly name: string;
  readonly #context: ClientContext;
  readonly #mirror: Mirror<Endpoint>;
  readonly #settings: BalancerOptions;
  readonly #where: Where | undefined;
  /** Created on first use: many views are only read. */
  #createdBalancer: Balancer | null = null;
  readonly #list = new EndpointList();
  readonly #endpoints = new Latest<readonly Endpoint[]>(Object.freeze([]));

  /** @internal */
  constructor(context: ClientContext, name: string, options: UseOptions) {
    this.name = name;
    this.#context = context;
    this.#settings = resolveBalancerOptions(options);
    this.#where = checkedWhere(options.where);
    const { signal, onError } = options;
    const prefix = servicePrefix(name);
    const decode = decoderOf(decodeEndpoint);
    const given = { ...(signal && { signal }), ...(onError && { onError }) };
    this.#mirror = new Mirror(context, { prefix }, decode, given, (batch) => this.#refresh(batch));
    void this.#endWithMirror();
  }

  /** A frozen snapshot of all instances, ordered by address. */
  get endpoints(): readonly Endpoint[] {
    return this.#endpoints.value;
  }

  /**
   * Whether the view may be out of date because no cluster member is serving its watch.
   * @example
   * ```ts
   * await using catalog = await client.services.use("catalog");
   * if (catalog.stale) console.log(`${catalog.name}: the list may be out of date`);
   * if (catalog.failure !== null) console.log("no longer updated:", catalog.failure);
   * for (const [key, error] of catalog.invalid) console.log(`${key} is not a valid registration: ${error.message}`);
   * ```
   */
  get stale(): boolean {
    return !this.#mirror.synced;
  }

  /** The keys under the service's prefix that are not valid registrations, with their errors. */
  get invalid(): ReadonlyMap<string, ConclaveError> {
    return this.#mirror.invalid;
  }

  /** The error that ended the view, or `null` if it is still running or was closed normally. */
  get failure(): unknown {
    return this.#mirror.failure;
  }

  /**
   * Yields the current endpoints, and again after each change. A slow reader skips intermediate states. Ends when the view or the client is
   * closed.
   */
  [Symbol.asyncIterator](): AsyncIterableIterator<readonly Endpoint[]> {
    return this.#endpoints.read();
  }

  /**
   * Picks an endpoint to call. Prefers endpoints that are `up` and not reported as failing, in the preferred zone if it has enough of them. If
   * there are none, picks the best of the remaining endpoints.
   * @throws ConclaveError NO_ENDPOINT if the service has no endpoints;
   * TypeError if `affinityKey` is not a string
   */
  pick(options?: PickOptions): Endpoint {
    checkSurplus(arguments, 1);
    if (options != null) checkOptions(options, PICK_RULES);
    const endpoint = this.#balancer.pick(undefined, checkedKey(options?.affinityKey));
    if (endpoint === null) throw noEndpointError(this.name, this.#where);
    return endpoint;
  }

  /**
   * Reports the result of a call. After an error, the endpoint is avoided for one second, doubling with each further failure up to 30 seconds.
   * A report without an error resets this. Calls made through {@link Service.call} and {@link Service.fetch} are reported automatically.
   */
  report(endpoint: Endpoint, error?: unknown): void {
    checkSurplus(arguments, 2);
    if (error === undefined || error === null) this.#onSuccess(endpoint);
    else this.#balancer.onFailure(endpoint);
  }

  /**
   * Picks an endpoint, calls `work` with it, and reports the result. An error of `work` is passed on. When `timeout` (default:
   * none) or `signal` ends the call, `work`'s signal aborts. A timeout counts as a failure of the endpoint.
   * @throws ConclaveError NO_ENDPOINT; TIMEOUT or CANCELLED, with outcome `"unknown"` if `work` had
   * started; TypeError if `affinityKey` is not a string
   */
  async call<T>(
    work: (endpoint: Endpoint, signal: AbortSignal) => T | Promise<T>,
    options: CallOptions & PickOptions = {},
  ): Promise<T> {
    checkSurplus(arguments, 2);
    const limits = limitsOf(options, KEYED_CALL_RULES);
    const endpoint = this.pick({ affinityKey: options.affinityKey });
    const what = `calling ${endpoint.addr} of ${JSON.stringify(this.name)}`;
    using limit = this.#context.limit(what, limits);
    const { signal } = limit;
    signal.throwIfAborted();
    const end = this.#balancer.begin(endpoint);
    try {
      const result = await orAborted(Promise.resolve(work(endpoint, signal)), signal);
      this.#onSuccess(endpoint);
      return result;
    } catch (error) {
      if (!signal.aborted || isTimeout(signal)) this.#balancer.onFailure(endpoint);
      throw signal.aborted ? inDoubt(signal.reason) : error;
    } finally {
      end();
    }
  }

  /**
   * Calls the global `fetch` on an endpoint of the service. A failed request is retried on another endpoint, up to three attempts in total, if
   * that is safe: it was never sent, or it is a GET, HEAD or OPTIONS request that got no response or a 502, 503 or 504. An endpoint that
   * fails, times out or responds later than a parallel attempt is reported as failing. A body that is a stream is sent to only one endpoint.
   *
   * @param path the request path, starting with a slash
   * @throws TypeError if `path` does not start with a slash, if `affinityKey` is not a string, or
   * for options that `fetch` rejects;
   * ConclaveError NO_ENDPOINT, CANCELLED (also if a streamed body fails), TIMEOUT, or UNAVAILABLE with the last
   * failure as `cause`. `outcome` indicates whether a request with side effects may have been processed.
   */
  fetch(path: string, options: FetchOptions = {}): Promise<Response> {
    const refusal = rejectSurplus(arguments, 2);
    if (refusal !== null) return refusal;
    const { clock } = this.#context.runtime;
    return fetchFrom(this.name, this.#balancer, clock, path, options, this.#where);
  }

  /**
   * Resolves when the service has at least one endpoint.
   * @throws ConclaveError NO_ENDPOINT after `timeout` (default: the client's), CANCELLED, or the error that ended the view
   * @example
   * ```ts
   * import { ConclaveError } from "conclave/client";
   *
   * await using mail = await client.services.use("mail");
   * try {
   *   await mail.ready({ timeout: "50ms" });
   * } catch (error) {
   *   if (!(error instanceof ConclaveError) || error.code !== "NO_ENDPOINT") throw error;
   *   console.log("no instance of mail is registered yet");
   * }
   * ```
   */
  async ready(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    const limits = this.#context.transport.withTimeout(limitsOf(options));
    using limit = this.#context.limit("ready", limits);
    const reader = this[Symbol.asyncIterator]();
    try {
      for (;;) {
        const { done, value } = await orAborted(reader.next(), limit.signal);
        if (done) throw this.failure ?? noEndpointError(this.name, this.#where);
        if (value.length > 0) return;
      }
    } catch (error) {
      throw hasCode(error, "TIMEOUT") ? noEndpointError(this.name, this.#where, error) : error;
    } finally {
      void reader.return?.();
    }
  }

  /** Stops updating the view. `await using` does this automatically. Never rejects. */
  close(): Promise<void> {
    return rejectSurplus(arguments, 0) ?? this[Symbol.asyncDispose]();
  }

  /** Ends the watch. The last known endpoints can still be read and picked. Never throws. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#mirror[Symbol.asyncDispose]();
  }

  /** @internal Resolves after the initial load. */
  async start(): Promise<void> {
    await this.#mirror.ready();
  }

  get #balancer(): Balancer {
    if (this.#createdBalancer === null) {
      this.#createdBalancer = new Balancer(this.#context.runtime, this.#settings);
      const puts = new Map(this.endpoints.map((endpoint) => [endpoint.key, endpoint]));
      this.#createdBalancer.apply({ puts, deletes: new Set() });
    }
    return this.#createdBalancer;
  }

  #onSuccess(endpoint: Endpoint): void {
    this.#balancer.onResponse(endpoint);
    this.#balancer.onSuccess(endpoint);
  }

  #refresh(all: MirrorBatch<Endpoint>): void {
    const batch = { puts: new Map(all.puts), deletes: new Set(all.deletes) };
    for (const [key, endpoint] of all.puts) {
      if (isInstanceOf(this.name, endpoint) && isMatch(endpoint, this.#where)) continue;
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
