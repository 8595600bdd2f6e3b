import { type Deferred, deferred } from "@conclave/base";
import { endedBy, JointSignal, OperationLimit, onAbort, orAborted, pause } from "../abort.ts";
import { Latest } from "../async-reader.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { closingError } from "../lifecycle.ts";
import { type CallOptions, limitsOf } from "../limits.ts";
import { PendingReleases } from "../ownership/cleanup.ts";
import { printed } from "../printed.ts";
import { BACKGROUND_DELAY, Backoff, isKind } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import type { Session } from "../session/session.ts";
import { ErrorReporter, supervise } from "../supervisor.ts";
import { onFirst, untilEvent } from "../watch/until-event.ts";
import {
  checkedInstance,
  type EndpointStatus,
  encodeEndpoint,
  type Holder,
  type Instance,
  servicePrefix,
} from "./endpoint.ts";
import {
  type RegisterOptions,
  type ResolvedRegisterOptions,
  resolveRegisterOptions,
  watchHealth,
} from "./options.ts";
import { checkPublishedWeight, publicationsOf } from "./publish.ts";
import { type Claim, RegistrationKey, SessionSource } from "./registration-key.ts";

/**
 * - `starting`: not registered yet
 * - `registered`: the address is visible to callers, also while it drains or is listed by another worker on the same port
 * - `unhealthy`: removed or marked because of the health check
 * - `blocked`: waiting for another registration to give up the key
 * - `healing`: the key was lost or could not be written, and is being retried; `error` has the cause
 * - `ended`: closed
 */
export type RegistrationState =
  | "starting"
  | "registered"
  | "unhealthy"
  | "blocked"
  | "healing"
  | "ended";

/**
 * Keeps an instance of a service registered: it registers again after its lease is lost or its key is deleted, and retries
 * after any error. Created by {@link Services.register}. When it is closed or the client shuts down, the instance drains and
 * is then removed.
 *
 * @example
 * ```ts
 * const me = await client.services.register("catalog", { addr: "10.0.0.5:8080", zone: "a" }, { drain: 0 });
 * await me.update({ weight: 3 });
 * console.log(`${me.service} is registered as ${me.key}`);
 * for await (const state of me.changes()) {
 *   if (state === "registered") break; // or continue, and update your metrics
 *   console.log(state, me.error);
 * }
 * await me.close();
 * ```
 */
export class Registration implements AsyncDisposable {
  /** The name of the service. */
  readonly service: string;
  readonly #context: ClientContext;
  readonly #terms: ResolvedRegisterOptions;
  readonly #sessions: SessionSource;
  readonly #instanceId: string;
  readonly #key: RegistrationKey;
  readonly #isPublished: boolean;
  readonly #state = new Latest<RegistrationState>("starting");
  /** Callers of `register` and `update`, with the version that each waits for. */
  readonly #waiters = new Map<Deferred<void>, number>();
  /** Aborts after draining, when only the deletion of the key remains. */
  readonly #leave = new AbortController();
  readonly #stops: (() => void)[] = [];
  #instance: Instance;
  /** The last session on which fast failover was requested for the key. */
  #boundSession: Session | null = null;
  /** Null until the first health check has answered. */
  #isHealthy: boolean | null;
  /** Whether an operator has drained the instance. Kept here, because the key does not survive a lost lease. */
  #isDrained = false;
  /** Whether the next write replaces another worker's: at first, and after an update, a failure or a recovery. */
  #mayReplace: boolean;
  #error: unknown = null;
  /** Increases whenever the desired value changes. */
  #version = 1;
  /** The last version that was written; 0 while `register` is pending. */
  #settledVersion = 0;
  /** Aborts when `#version` increases. */
  #superseded = new AbortController();
  /** Both are set when closing starts. */
  #draining: Promise<void> | null = null;
  #closing: Promise<void> | null = null;

  /** @internal */
  constructor(
    context: ClientContext,
    service: string,
    instance: Instance,
    terms: ResolvedRegisterOptions,
  ) {
    this.service = service;
    this.#context = context;
    this.#terms = terms;
    this.#instance = instance;
    this.#sessions = new SessionSource(context.sessions, terms);
    this.#instanceId = drawNonce(context.runtime.prng);
    const key = servicePrefix(service) + instance.addr;
    const publications = publicationsOf(context.namespace, service, instance.addr, terms.publish);
    this.#isPublished = publications.length > 0;
    if (this.#isPublished) checkPublishedWeight(instance.weight);
    this.#key = new RegistrationKey(context, key, this.#instanceId, publications);
    this.#mayReplace = terms.replace;
    this.#isHealthy = terms.health === null ? true : null;
  }

  /** Its key, within the client's namespace. */
  get key(): string {
    return this.#key.key;
  }

  /** The current state. */
  get state(): RegistrationState {
    return this.#state.value;
  }

  /** Why it is not registered: the last failure, the conflict, or the health check's error. Null while it is registered. */
  get error(): unknown {
    return this.#error;
  }

  /** Yields the current state, then each change, until it is `ended`. A slow reader skips states. Never rejects. */
  changes(): AsyncIterableIterator<RegistrationState> {
    return this.#state.read();
  }

  /**
   * Changes any field except the address. Resolves when callers can see the change, or when the instance is known to be
   * hidden (`unhealthy`).
   * @throws ConclaveError TIMEOUT, CANCELLED or PERMISSION_DENIED, after which the change is still retried; CLOSED
   */
  async update(change: Partial<Omit<Instance, "addr">>, options: CallOptions = {}): Promise<void> {
    if (this.#closing !== null) throw endedError(this.#error);
    const instance = checkedInstance({ ...this.#instance, ...change, addr: this.#instance.addr });
    if (this.#isPublished) checkPublishedWeight(instance.weight);
    this.#instance = instance;
    this.#mayReplace = this.#terms.replace;
    this.#changed();
    const { signal, timeoutMs = this.#context.transport.timeoutMs } = limitsOf(options);
    const what = `updating ${this.#instance.addr} for ${JSON.stringify(this.service)}`;
    const { clock } = this.#context.runtime;
    using limit = new OperationLimit(clock, what, { signal, timeoutMs });
    await this.settled(limit.signal);
  }

  /** Shows the instance as `draining` for the `drain` time, then removes it. Never rejects. A second call waits for the first. */
  close(): Promise<void> {
    return this.#close(this.#terms.drainMs);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal Closes without draining. */
  abandon(): Promise<void> {
    return this.#close(0);
  }

  /** @internal Starts registering. `signal` closes the registration. */
  start(signal: AbortSignal | undefined): void {
    const { closed, lifecycle, runtime } = this.#context;
    // A shutdown does not wait for the deletion, which could take as long as an outage: the key also ends with its session.
    const drain = async () => {
      void this.close();
      await this.#draining;
    };
    this.#stops.push(
      lifecycle.onDrain(drain),
      onAbort(signal, () => void this.close()),
      onAbort(closed, () => void this.abandon()),
    );
    void this.#run();
    const { health } = this.#terms;
    if (health === null) return;
    void watchHealth(runtime.clock, health, this.#leave.signal, (problem) =>
      this.#onHealth(problem),
    );
  }

  /** @internal Rejects if the user may not write the keys, which an unhealthy instance has not tried yet. */
  checkAccess(): Promise<void> {
    return this.#key.checkAccess();
  }

  /** @internal Resolves when the current version is written. */
  async settled(limit: AbortSignal): Promise<void> {
    if (this.#settledVersion >= this.#version) return;
    const waiter = deferred<void>();
    this.#waiters.set(waiter, this.#version);
    try {
      await orAborted(waiter.promise, limit);
    } catch (error) {
      const isTimeout = error instanceof ConclaveError && error.code === "TIMEOUT";
      throw isTimeout ? this.#explainTimeout(error) : error;
    } finally {
      this.#waiters.delete(waiter);
    }
  }

  #explainTimeout(timeout: ConclaveError): unknown {
    const cause = this.#error;
    if (this.state === "blocked") return cause;
    if (cause === null) return timeout;
    const message = `${timeout.message}; before that, ${cause instanceof Error ? cause.message : cause}`;
    return new ConclaveError("TIMEOUT", "not-applied", message, { cause });
  }

  #onHealth(problem: unknown): void {
    const isHealthy = problem === null;
    if (!isHealthy) this.#error = problem;
    if (isHealthy === this.#isHealthy) return;
    this.#isHealthy = isHealthy;
    if (isHealthy) this.#mayReplace = this.#terms.replace;
    this.#changed();
  }

  #changed(): void {
    this.#version += 1;
    this.#superseded.abort();
  }

  #status(): EndpointStatus {
    if (!this.#isHealthy) return "unhealthy";
    return this.#draining !== null || this.#isDrained ? "draining" : "up";
  }

  readonly #claim: Claim = {
    desired: () => {
      const status = this.#status();
      return {
        value: encodeEndpoint(this.#instance, status, this.#instanceId, this.#isDrained),
        publishedWeight: status === "up" ? (this.#instance.weight ?? 1) : 0,
      };
    },
    onFound: (holder) => {
      this.#followDrain(holder);
      if (this.#isSibling(holder)) return this.#mayReplace || this.#shouldTakeOver(holder);
      return this.#terms.replace || holder?.instanceId === this.#instanceId;
    },
  };

  /** Whether `holder` is another worker that listens on the same address. */
  #isSibling(holder: Holder | null): boolean {
    if (!this.#terms.replace || holder === null || holder.instanceId === null) return false;
    return holder.instanceId !== this.#instanceId && holder.addr === this.#instance.addr;
  }

  /** Whether to take the key from a worker that is closing or unhealthy, so that the address stays `up`. */
  #shouldTakeOver(holder: Holder | null): boolean {
    return holder?.status !== "up" && this.#status() === "up";
  }

  /** Adopts the status that an operator has written to the key. */
  #followDrain(holder: Holder | null): void {
    let isDrained = this.#isDrained;
    if (this.#isSibling(holder)) isDrained = holder?.isDrained === true;
    else if (holder?.instanceId === this.#instanceId && holder.status !== "unhealthy") {
      isDrained = holder.status === "draining";
    }
    if (isDrained === this.#isDrained || this.#draining !== null) return;
    this.#isDrained = isDrained;
    this.#changed();
  }

  /** Supervises one version after the other, so that writes never overlap and a new version does not wait for a backoff. */
  async #run(): Promise<void> {
    const { closed, runtime } = this.#context;
    const { clock, prng } = runtime;
    const subject = `the registration ${JSON.stringify(this.key)}`;
    const reporter = new ErrorReporter(subject, "CONCLAVE_REGISTRATION", this.#terms.onError);
    // Slows down a registration whose keys are repeatedly deleted or overwritten.
    const rewrites = new Backoff(prng, BACKGROUND_DELAY.minMs, BACKGROUND_DELAY.maxMs);
    while (!this.#leave.signal.aborted && !closed.aborted) {
      this.#superseded = new AbortController();
      const { signal } = this.#superseded;
      await supervise(this.#context, { signal, reporter }, async () => {
        const startedMs = clock.nowMs();
        const wasTaken = await this.#maintain(signal).catch((error) => {
          if (!signal.aborted) this.#onFailure(error);
          throw error;
        });
        if (!wasTaken) return "again";
        if (clock.nowMs() - startedMs > 2 * BACKGROUND_DELAY.maxMs) rewrites.reset();
        return rewrites.nextDelayMs();
      });
    }
  }

  /**
   * Writes the desired value, and resolves when it has to be written again.
   * @returns whether that is because the key was deleted or overwritten
   * @throws also when `superseded` aborts
   */
  async #maintain(superseded: AbortSignal): Promise<boolean> {
    const version = this.#version;
    if (this.#isHealthy === null) await untilEvent(superseded, () => []);
    if (!this.#isHealthy && this.#terms.whenUnhealthy === "remove") {
      await this.#withdraw(version, superseded);
      return true;
    }
    const session = this.#sessions.usable();
    const written = await this.#put(session);
    const { revision, isOurs } = written;
    if (isOurs && version === this.#version) this.#mayReplace = false;
    if (isOurs || this.#isSibling(written.holder)) {
      this.#settle(version, this.#isHealthy ? "registered" : "unhealthy");
    } else this.#block();
    let isShared: boolean | undefined;
    using ended = new JointSignal(superseded, session.signal);
    await untilEvent(ended.signal, (resolve, onFailed) => {
      const onChange = (holder: Holder | null): void => {
        this.#followDrain(holder);
        if (isOurs && holder?.instanceId === this.#instanceId) return;
        isShared ??= this.#isSibling(holder);
        resolve();
      };
      return [
        this.#key.onChange(revision, onChange, onFailed),
        ...(isOurs && written.isPublished
          ? this.#key.onUnpublished(revision, resolve, onFailed)
          : []),
      ];
    });
    if (!isOurs || isShared) return false;
    const message = `${JSON.stringify(this.key)} was deleted, or overwritten by another client`;
    this.#onFailure(new ConclaveError("FAILED_PRECONDITION", "not-applied", message));
    return true;
  }

  /** Deletes the key. Resolves if a put with an unknown outcome brings it back. */
  async #withdraw(version: number, superseded: AbortSignal): Promise<void> {
    const removed = this.#key.mayExist ? await this.#key.remove(this.#leave.signal) : null;
    this.#settle(version, "unhealthy");
    await untilEvent(superseded, (...callbacks) =>
      removed !== null && this.#key.wasUncertain
        ? [onFirst(this.#context, "put", this.key, removed.revision + 1, ...callbacks)]
        : [],
    );
  }

  async #put(session: Session) {
    const { signal } = this.#leave;
    const leaseId = await session.open({ signal });
    const unbound = this.#boundSession === session ? [] : this.#key.fullKeys;
    const bound = unbound.map((key) => session.bindKey(key, leaseId, signal));
    this.#boundSession = session;
    try {
      const [outcome] = await Promise.all([this.#key.put(this.#claim, leaseId, signal), ...bound]);
      return outcome;
    } catch (error) {
      const isLeaseGone = error instanceof ConclaveError && error.code === "LEASE_NOT_FOUND";
      if (isLeaseGone) session.onLeaseNotFound();
      throw error;
    }
  }

  #settle(version: number, state: RegistrationState): void {
    this.#settledVersion = version;
    if (this.#isHealthy) this.#error = null;
    this.#state.set(state);
    for (const [waiter, awaitedVersion] of this.#waiters) {
      if (awaitedVersion <= version) waiter.resolve();
    }
  }

  #block(): void {
    const message = `${JSON.stringify(this.key)} is already registered by another client; to take it over, register with { replace: true }`;
    this.#error = new ConclaveError("ALREADY_EXISTS", "not-applied", message);
    this.#state.set("blocked");
  }

  #onFailure(error: unknown): void {
    this.#error = error;
    this.#state.set("healing");
    if (this.#isHealthy) this.#mayReplace = this.#terms.replace;
    if (!isKind(error, "denied", "invalid")) return;
    // Waiting would not help the callers. Only `register` gives up the registration too.
    for (const waiter of this.#waiters.keys()) waiter.reject(error);
    if (this.#settledVersion === 0) void this.abandon();
  }

  #close(drainMs: number): Promise<void> {
    this.#draining ??= this.#drain(drainMs);
    this.#closing ??= this.#draining.then(() => this.#finish());
    return this.#closing;
  }

  async #drain(drainMs: number): Promise<void> {
    const { closed, runtime } = this.#context;
    if (this.state === "registered" && drainMs > 0) {
      this.#changed();
      await pause(runtime.clock, drainMs, closed).catch(() => {});
    }
    this.#leave.abort(endedError(null));
    this.#changed();
  }

  async #finish(): Promise<void> {
    for (const stop of this.#stops.splice(0)) stop();
    const closing = this.#sessions.close();
    if (!this.#context.closed.aborted) await this.#deleteKey();
    await closing;
    this.#state.set("ended");
    this.#state.end(null);
    for (const waiter of this.#waiters.keys()) waiter.reject(endedError(this.#error));
  }

  /** If the deletion fails, it is retried in the background until the session is lost. */
  async #deleteKey(): Promise<void> {
    let failed = false;
    try {
      if (this.#key.mayExist) await this.#key.remove(this.#context.closed);
    } catch {
      failed = true;
    }
    if (!failed && !this.#key.wasUncertain) return;
    const pendingReleases = new PendingReleases(this.#context, {
      delete: (_, signal) => this.#key.remove(signal),
      onWritten: (...watch) => onFirst(this.#context, "put", ...watch),
    });
    pendingReleases.add(this.#sessions.last, this.key, { again: this.#key.wasUncertain });
  }
}

printed(Registration.prototype, ({ key, state, error }) => ({ key, state, error }));

/** Creates a registration and waits for its first write. */
export async function openRegistration(
  context: ClientContext,
  service: string,
  instance: Instance,
  options: RegisterOptions,
): Promise<Registration> {
  const terms = resolveRegisterOptions(options);
  const { signal } = options;
  const checked = checkedInstance(instance);
  if (signal?.aborted) throw endedBy(signal, "not-applied");
  if (context.lifecycle.isShuttingDown) throw closingError();
  const registration = new Registration(context, service, checked, terms);
  const what = `registering ${checked.addr} for ${JSON.stringify(service)}`;
  using limit = new OperationLimit(context.runtime.clock, what, {
    signal,
    timeoutMs: terms.timeoutMs,
  });
  registration.start(signal);
  try {
    await registration.settled(limit.signal);
    return registration;
  } catch (error) {
    await registration.abandon();
    throw error;
  }
}

function endedError(cause: unknown): ConclaveError {
  return new ConclaveError("CLOSED", "not-applied", "the registration has ended", { cause });
}
