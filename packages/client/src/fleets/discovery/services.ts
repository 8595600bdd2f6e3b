import type { ClientContext } from "../../etcd/context.ts";
import { opened } from "../../etcd/mirror/mirror.ts";
import { closingError } from "../../lifecycle/stages.ts";
import { timeoutMsOf } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { endedBy, inDoubt } from "../../support/async/abort.ts";
import { checkedInstance, type Instance } from "./endpoint.ts";
import { type RegisterOptions, resolveRegisterOptions, type UseOptions } from "./options.ts";
import { Registration } from "./registration.ts";
import { Service } from "./service.ts";

/**
 * Service discovery: instances register under a service name, and callers pick among them. The keys and values are compatible with Go's
 * `naming/endpoints`, so Go and Node.js programs can discover each other.
 *
 * @example
 * ```ts
 * await using me = await client.services.register("catalog", { addr: "10.0.0.5:8080" }, { drain: 0 });
 * await using catalog = await client.services.use("catalog");
 * console.log(me.state, catalog.endpoints.length);
 * ```
 */
export class Services {
  readonly #context: ClientContext;

  /** @internal */
  constructor(context: ClientContext) {
    this.#context = context;
  }

  /**
   * Registers an instance of `service`, and keeps it registered until the registration or the client is closed. Resolves when the instance is
   * visible to callers, or when its health check has reported it as unhealthy. See {@link Registration} and {@link RegisterOptions}.
   *
   * @throws TypeError or RangeError for an invalid argument; ConclaveError ALREADY_EXISTS if another registration holds the address until
   * `timeout`; TIMEOUT, with the last failure as `cause`; CANCELLED, CLOSED, PERMISSION_DENIED. A failed call leaves nothing registered.
   */
  async register(
    service: string,
    instance: Instance,
    options: RegisterOptions = {},
  ): Promise<Registration> {
    checkSurplus(arguments, 3);
    const start = () => this.#register(service, instance, options);
    return options?.timeout == null ? this.#context.onceReachable(options, start) : start();
  }

  async #register(service: string, instance: Instance, options: RegisterOptions) {
    const context = this.#context;
    const settings = resolveRegisterOptions(options);
    const { signal } = options;
    const checked = checkedInstance(instance);
    if (signal?.aborted) throw endedBy(signal, "not-applied");
    if (context.lifecycle.stages.hasReached("draining")) throw closingError();
    const registration = new Registration(context, service, checked, settings);
    const what = `registering ${checked.addr} for ${JSON.stringify(service)}`;
    const activeClock = options.timeout === undefined ? context.transport.activeClock : undefined;
    using limit = context.limit(what, { signal, timeoutMs: settings.timeoutMs, activeClock });
    registration.start(signal);
    try {
      await registration.settled(limit.signal);
      return registration;
    } catch (error) {
      await registration.abandon();
      throw registration.wasUncertain ? inDoubt(error) : error;
    }
  }

  /**
   * Returns an up-to-date view of the instances of `service`. Resolves after the initial load or, with `wait`, once there is at least one
   * instance. See {@link Service} and {@link UseOptions}.
   *
   * @throws TypeError or RangeError for an invalid argument; ConclaveError NO_ENDPOINT if no instance appears within `wait`, or the error of
   * the initial read
   */
  async use(service: string, options: UseOptions = {}): Promise<Service> {
    checkSurplus(arguments, 2);
    const { wait, signal } = options;
    const timeout = wait === undefined ? null : timeoutMsOf(wait, "wait");
    const limits = { signal, timeoutMs: timeout ?? undefined };
    const open = () => this.load(service, options);
    return opened(await this.#context.onceReachable(limits, open), async (view) => {
      if (timeout !== null) await view.ready({ timeout, ...(signal && { signal }) });
    });
  }

  /** Loads a view without waiting for the cluster to appear. @internal */
  async load(service: string, options: UseOptions): Promise<Service> {
    return opened(new Service(this.#context, service, options), (view) => view.start());
  }
}
