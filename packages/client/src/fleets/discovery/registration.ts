import { HEALTH_PREFIX } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { NO_NAMESPACE } from "../../etcd/kv/keys.ts";
import { ErrorReporter } from "../../lifecycle/supervisor.ts";
import { must, mustHave } from "../../support/arguments/arguments.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt, onAbort, orAborted, pause } from "../../support/async/abort.ts";
import { Latest } from "../../support/async/async-reader.ts";
import { ConclaveError, hasCode, messageOf } from "../../support/errors/errors.ts";
import { printed } from "../../support/observe/printed.ts";
import { isKind, retry } from "../../support/runtime/retry.ts";
import { drawNonce } from "../../support/runtime/runtime.ts";
import { checkedInstance, encodeEndpoint, type Instance, servicePrefix } from "./endpoint.ts";
import { type Health, HealthResultError, watchHealth } from "./health.ts";
import { HealthRecord } from "./health-record.ts";
import { checkForMistakes } from "./mistakes.ts";
import {
  type RegisterOptions,
  type ResolvedRegisterOptions,
  resolveRegisterOptions,
} from "./options.ts";
import { checkPublishedWeight, publicationsOf, registrationKeyOf } from "./publish.ts";
import { RegistrationKey, SessionSource } from "./registration-key.ts";
import {
  drainLeftMs,
  errorOf,
  isClosing,
  type Machine,
  newMachine,
  type RegistrationEvent,
  type RegistrationState,
  step,
} from "./registration-machine.ts";
import { RegistrationWriter } from "./registration-writer.ts";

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
  readonly #settings: ResolvedRegisterOptions;
  readonly #key: RegistrationKey;
  readonly #sessions: SessionSource;
  readonly #writer: RegistrationWriter;
  readonly #record: HealthRecord;
  readonly #reporter: ErrorReporter;
  readonly #state = new Latest<RegistrationState>("starting");
  /** Callers of `register` and `update`, with the version that each waits for. */
  readonly #waiters = new Map<PromiseWithResolvers<void>, number>();
  readonly #drained = Promise.withResolvers<void>();
  readonly #ended = Promise.withResolvers<void>();
  readonly #stops: (() => void)[] = [];
  /** Changed only by `#dispatch`. */
  #machine: Machine;

  /** @internal */
  constructor(
    context: ClientContext,
    service: string,
    instance: Instance,
    settings: ResolvedRegisterOptions,
  ) {
    this.service = service;
    this.#context = context;
    this.#settings = settings;
    const key = registrationKeyOf(service, instance.addr);
    const publications = publicationsOf(
      context.namespace,
      service,
      instance.addr,
      settings.publish,
    );
    checkPublishedWeight(settings.publish, instance.weight);
    checkForMistakes(service, instance.addr);
    const instanceId = drawNonce(context.runtime.prng);
    const health = { kind: settings.health === null ? "healthy" : "unknown" } as const;
    this.#machine = newMachine({ instanceId, instance, health, isReplacing: settings.replace });
    const subject = `the registration ${JSON.stringify(key)}`;
    this.#reporter = new ErrorReporter(subject, "CONCLAVE_REGISTRATION", settings.onError);
    const sessions = new SessionSource(context.sessions, settings);
    this.#sessions = sessions;
    this.#key = new RegistrationKey(context, key, instanceId, publications);
    this.#record = new HealthRecord(context, `${HEALTH_PREFIX}${key}/${instanceId}`, sessions);
    this.#writer = new RegistrationWriter(context, {
      key: this.#key,
      sessions,
      publications,
      whenUnhealthy: settings.whenUnhealthy,
      machine: () => this.#machine,
      dispatch: (event) => this.#dispatch(event),
    });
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
    return errorOf(this.#machine);
  }

  /** Yields the current state, then each change, until it is `ended`. A slow reader skips states. Never rejects. */
  changes(): AsyncIterableIterator<RegistrationState> {
    checkSurplus(arguments, 0);
    return this.#state.read();
  }

  /**
   * Changes any field except the address; `undefined` restores its default. Resolves when callers
   * can see the change, or when the instance is known to be hidden (`unhealthy`).
   * @throws ConclaveError TIMEOUT, CANCELLED or PERMISSION_DENIED, with the outcome `"unknown"`
   *   because the change is still retried; CLOSED
   */
  async update(change: Omit<Instance, "addr">, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    if (isClosing(this.#machine)) throw endedError(this.error);
    const { addr } = this.#machine.instance;
    mustHave(change, "change", "weight, zone or meta");
    const { addr: given = addr } = change as Partial<Instance>;
    must(given === addr, "addr", "unchanged (register a new instance instead)", given);
    const instance = checkedInstance({ ...this.#machine.instance, ...change, addr });
    checkPublishedWeight(this.#settings.publish, instance.weight);
    const limits = this.#context.transport.withTimeout(limitsOf(options));
    this.#dispatch({ kind: "updated", instance });
    const what = `updating ${addr} for ${JSON.stringify(this.service)}`;
    using limit = this.#context.limit(what, limits);
    await this.settled(limit.signal).catch((error: unknown) => {
      throw inDoubt(error, "the change may still take effect");
    });
  }

  /**
   * Shows the instance as `draining` for the `drain` time, then removes it. An instance that has already been withdrawn waits for
   * the rest of that time. Never rejects. A second call waits for the first.
   */
  close(): Promise<void> {
    return rejectSurplus(arguments, 0) ?? this.#close(this.#settings.drainMs);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal Whether one of its writes had no response, so that callers may have seen it. */
  get wasUncertain(): boolean {
    return this.#key.wasUncertain;
  }

  /** @internal Closes without draining. */
  abandon(): Promise<void> {
    return this.#close(0);
  }

  /** @internal Closes, and resolves after the drain. The deletion continues, and can take as long as an outage. */
  drain(): Promise<void> {
    void this.close();
    return this.#drained.promise;
  }

  /** @internal Starts registering. `signal` closes the registration. */
  start(signal: AbortSignal | undefined): void {
    const { lifecycle, runtime, sessions } = this.#context;
    this.#stops.push(
      sessions.onRegistrationsMove(() => this.#leaveSharedSession()),
      lifecycle.onDrain(() => this.drain()), // The key also ends with its session.
      onAbort(signal, () => void this.close()),
      // A plain `close` may still wait for callbacks, but can serve no new ones.
      onAbort(lifecycle.stages.signalOf("expired"), () => void this.abandon()),
    );
    void this.#writer.run(this.#reporter);
    if (this.#settings.health === null) return;
    // Another error can have the same message. A warning can tell, and `onError` is not flooded.
    const onRepeated = (error: unknown): void => {
      if (this.#settings.onError === undefined) this.#reporter.report(error);
    };
    const onChange = (health: Health): void => {
      const isFirst = this.#machine.health.kind === "unknown";
      if (isFirst && health.kind === "unhealthy" && health.error instanceof HealthResultError) {
        for (const waiter of this.#waiters.keys()) waiter.reject(health.error);
        if (this.#waiters.size > 0) return;
      }
      this.#dispatch({ kind: "checked", health });
      if (health.kind === "unhealthy" && !health.isVerdict) this.#reporter.report(health.error);
    };
    void watchHealth(runtime, this.#settings.health, this.#writer.leaving, onChange, onRepeated);
  }

  /** @internal Rejects if the user may not write the keys, which an unhealthy instance has not tried yet. Waits `waitMs` for the cluster. */
  checkAccess(waitMs: number, signal: AbortSignal): Promise<void> {
    const { runtime } = this.#context;
    const deadlineMs = runtime.clock.nowMs() + waitMs;
    return retry(runtime, { signal, deadlineMs }, () => this.#key.checkAccess());
  }

  /** @internal Resolves when the current version is written. */
  async settled(limit: AbortSignal): Promise<void> {
    const { version, writtenVersion } = this.#machine;
    if (writtenVersion >= version) return;
    const waiter = Promise.withResolvers<void>();
    this.#waiters.set(waiter, version);
    try {
      await orAborted(waiter.promise, limit);
    } catch (error) {
      throw hasCode(error, "TIMEOUT") ? this.#explainTimeout(error) : error;
    } finally {
      this.#waiters.delete(waiter);
    }
  }

  /** Never rejects: a failure is reported, and retried, like that of any other write. */
  async #leaveSharedSession(): Promise<void> {
    if (!this.#sessions.isShared || this.state === "blocked") return;
    this.#dispatch({ kind: "moved" });
    await this.settled(this.#writer.leaving).catch(() => {});
  }

  #explainTimeout(timeout: ConclaveError): unknown {
    const cause = this.error;
    if (this.state === "blocked") return cause;
    if (cause === null) return timeout;
    const message = `${timeout.message}; before that, ${messageOf(cause)}`;
    return new ConclaveError("TIMEOUT", "not-applied", message, { cause });
  }

  /** Advances the machine, and brings everything that depends on it up to date. */
  #dispatch(event: RegistrationEvent): void {
    const before = this.#machine;
    if (before.phase === "ended") return;
    const machine = step(before, event, this.#context.runtime.clock.nowMs());
    this.#machine = machine;
    const { phase, outcome, health, instance, instanceId } = machine;
    this.#state.set(phase === "ended" ? phase : outcome.state);
    // Waiting would not help the callers. Only `register` gives up the registration too.
    const isHopeless = event.kind === "failed" && isKind(event.error, "denied", "invalid");
    for (const [waiter, version] of this.#waiters) {
      if (version <= machine.writtenVersion) waiter.resolve();
      else if (isHopeless) waiter.reject(this.error);
      else if (phase === "ended") waiter.reject(endedError(this.error));
    }
    // The registration gets its lease first, in case leases are limited. After a recovery, the record stays until the key is written.
    if (health.kind === "unhealthy" && phase !== "opening") {
      this.#record.show(encodeEndpoint(instance, "unhealthy", instanceId), health.problem);
    } else if (outcome.state !== "unhealthy") void this.#record.hide();
    if (machine.version !== before.version) this.#writer.onChanged();
  }

  #close(drainMs: number): Promise<void> {
    if (!isClosing(this.#machine)) void this.#drainAndRemove(drainMs);
    return this.#ended.promise;
  }

  async #drainAndRemove(drainMs: number): Promise<void> {
    const { closed, runtime } = this.#context;
    const leftMs = drainLeftMs(this.#machine, drainMs, runtime.clock.nowMs());
    if (leftMs > 0) {
      this.#dispatch({ kind: "closed", phase: "draining" });
      await pause(runtime.clock, leftMs, closed).catch(() => {});
    }
    this.#dispatch({ kind: "closed", phase: "leaving" });
    this.#drained.resolve();
    await this.#drained.promise; // `start` may still be collecting the stops.
    for (const stop of this.#stops.splice(0)) stop();
    await Promise.all([this.#writer.remove(), this.#record.close()]);
    this.#dispatch({ kind: "closed", phase: "ended" });
    this.#state.end(null);
    this.#ended.resolve();
  }
}

printed(Registration.prototype, ({ key, state, error }) => ({ key, state, error }));

/** Validates the arguments of `register` without a client. @throws TypeError, RangeError */
export function checkRegistration(
  service: string,
  instance: Instance,
  options: RegisterOptions,
): void {
  const { publish } = resolveRegisterOptions(options);
  checkPublishedWeight(publish, checkedInstance(instance).weight);
  servicePrefix(service);
  publicationsOf(NO_NAMESPACE, service, instance.addr, publish);
}

function endedError(cause: unknown): ConclaveError {
  return new ConclaveError("CLOSED", "not-applied", "the registration has ended", { cause });
}
