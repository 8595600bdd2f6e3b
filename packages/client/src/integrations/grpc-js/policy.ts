/** A load balancing policy for grpc-js that chooses instances by the same rules as `Service.pick`. */
import type { Prng } from "@conclave/base";
import { type ChannelOptions, connectivityState, experimental, status } from "@grpc/grpc-js";
import { Balancer } from "../../fleets/discovery/balancer.ts";
import type { Endpoint } from "../../fleets/discovery/endpoint.ts";
import type { BalancerOptions } from "../../fleets/discovery/options.ts";
import { systemRuntime } from "../../host/system-runtime.ts";

export const POLICY_NAME = "conclave";

/** What the resolver passes to the policy: grpc-js hands these objects on unchanged. */
export interface ResolvedInstance extends experimental.Endpoint {
  readonly instance: Endpoint;
  /** The client's. */
  readonly prng: Prng;
}

/** Statuses that count as a failure of the instance. The others are results of the application. */
const FAILURES: readonly status[] = [status.UNAVAILABLE, status.DEADLINE_EXCEEDED];

const { CONNECTING, IDLE, READY, TRANSIENT_FAILURE } = connectivityState;

export class PolicyConfig implements experimental.TypedLoadBalancingConfig {
  readonly settings: BalancerOptions;

  constructor(settings: BalancerOptions) {
    this.settings = settings;
  }

  static createFromJson(settings: BalancerOptions): PolicyConfig {
    return new PolicyConfig(settings);
  }

  getLoadBalancerName(): string {
    return POLICY_NAME;
  }

  toJsonObject(): object {
    return { [POLICY_NAME]: this.settings };
  }
}

interface Child {
  instance: Endpoint;
  readonly leaf: experimental.LeafLoadBalancer;
}

/**
 * Keeps a connection to every instance, and balances among those that are ready. It connects in the
 * resolver's random order, which spreads first calls without making them wait for other connections.
 */
export class Policy implements experimental.LoadBalancer {
  readonly #channel: experimental.ChannelControlHelper;
  readonly #children = new Map<string, Child>();
  /** Knows only the instances whose connection is ready. */
  #balancer: Balancer | null = null;
  readonly #ready = new Set<string>();
  /** The last reason why no call could be made. */
  #problem = "";
  #isUpdating = false;
  readonly #runtime = systemRuntime();
  #settings: BalancerOptions | null = null;

  constructor(channel: experimental.ChannelControlHelper) {
    this.#channel = channel;
  }

  updateAddressList(
    found: experimental.StatusOr<experimental.Endpoint[]>,
    config: experimental.TypedLoadBalancingConfig,
    options: ChannelOptions,
    note: string,
  ): boolean {
    this.#settings ??= (config as PolicyConfig).settings;
    this.#isUpdating = true;
    // After an error of the registry, the known instances stay in use.
    if (found.ok) this.#setInstances(found.value as ResolvedInstance[], options);
    if (this.#children.size === 0) this.#problem = found.ok ? note : found.error.details;
    this.#isUpdating = false;
    this.#report();
    return true;
  }

  #setInstances(found: readonly ResolvedInstance[], options: ChannelOptions): void {
    if (found.length > 0) {
      const { prng } = found[0]!;
      this.#balancer ??= new Balancer({ ...this.#runtime, prng }, this.#settings!);
    }
    const wanted = new Map(found.map(({ instance }) => [instance.key, instance]));
    for (const [key, { instance, leaf }] of this.#children) {
      if (wanted.get(key)?.addr === instance.addr) continue;
      this.#children.delete(key);
      leaf.destroy();
      this.#refresh(key);
    }
    for (const { instance, addresses } of found) {
      const { key } = instance;
      const known = this.#children.get(key);
      if (known === undefined) this.#connect(instance, { addresses }, options);
      else if (known.instance !== instance) {
        known.instance = instance;
        this.#refresh(key);
      }
    }
  }

  #connect(instance: Endpoint, target: experimental.Endpoint, options: ChannelOptions): void {
    const channel = experimental.createChildChannelControlHelper(this.#channel, {
      updateState: (state, _picker, problem) => {
        if (this.#children.get(instance.key)?.leaf !== leaf) return;
        if (problem !== null) this.#problem = problem;
        this.#refresh(instance.key);
        if (!this.#isUpdating) this.#report();
        if (state === IDLE) leaf.exitIdle();
      },
    });
    const leaf = new experimental.LeafLoadBalancer(target, channel, options, "");
    this.#children.set(instance.key, { instance, leaf });
    leaf.startConnecting();
  }

  #refresh(key: string): void {
    const child = this.#children.get(key);
    if (child?.leaf.getConnectivityState() === READY) {
      this.#ready.add(key);
      this.#balancer?.apply({ puts: new Map([[key, child.instance]]), deletes: new Set() });
    } else if (this.#ready.delete(key)) {
      this.#balancer?.apply({ puts: new Map(), deletes: new Set([key]) });
    }
  }

  #report(): void {
    if (this.#ready.size > 0) {
      this.#channel.updateState(READY, { pick: (call) => this.#pick(call) }, null);
      return;
    }
    const leaves = [...this.#children.values()].map(({ leaf }) => leaf);
    if (leaves.some((leaf) => leaf.getConnectivityState() !== TRANSIENT_FAILURE)) {
      this.#channel.updateState(CONNECTING, new experimental.QueuePicker(this), null);
      return;
    }
    const picker = new experimental.UnavailablePicker({ details: this.#problem });
    this.#channel.updateState(TRANSIENT_FAILURE, picker, this.#problem);
  }

  #pick(call: experimental.PickArgs): experimental.PickResult {
    const balancer = this.#balancer!;
    const instance = balancer.pick();
    if (instance === null) return new experimental.QueuePicker(this).pick(call);
    return {
      ...this.#children.get(instance.key)!.leaf.getPicker().pick(call),
      onCallEnded: (code) => {
        if (FAILURES.includes(code)) balancer.onFailure(instance);
        else if (code !== status.CANCELLED) balancer.onSuccess(instance);
      },
    };
  }

  /** Connections are kept open, so there is nothing to start. */
  exitIdle(): void {}

  resetBackoff(): void {}

  destroy(): void {
    this.#isUpdating = true;
    this.#setInstances([], {});
  }

  getTypeName(): string {
    return POLICY_NAME;
  }
}
