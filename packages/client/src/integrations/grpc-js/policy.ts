/** A load balancing policy for grpc-js that chooses instances by the same rules as `Service.pick`. */
import type { Prng, Timer } from "@conclave/base";
import { type ChannelOptions, connectivityState, experimental, status } from "@grpc/grpc-js";
import { Balancer } from "../../fleets/discovery/balancer.ts";
import type { Endpoint } from "../../fleets/discovery/endpoint.ts";
import type { BalancerOptions } from "../../fleets/discovery/options.ts";
import { systemRuntime } from "../../host/system-runtime.ts";

export const POLICY_NAME = "conclave";

/** What the resolver passes to the policy: grpc-js hands these objects on unchanged. */
export interface ResolvedInstance extends experimental.Endpoint {
  readonly instance: Endpoint;
  /** The client's. The resolver of an earlier release in the same process does not pass it. */
  readonly prng?: Prng;
}

/**
 * Once the first connection is ready, calls wait as long again for the others, within these limits.
 * Otherwise they would all go to the instance that connects fastest, whatever its weight and zone.
 */
const START_WAIT_MIN_MS = 10;
const START_WAIT_MAX_MS = 100;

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

/** Keeps a connection to every instance, and balances among those that are ready. */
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
  readonly #createdAtMs = this.#runtime.clock.nowMs();
  /** Whether calls have been let through. Until then, the timer limits their wait. */
  #hasStarted = false;
  #startTimer: Timer | null = null;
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
      const { prng = this.#runtime.prng } = found[0]!;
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
    if (this.#ready.size > 0 && this.#maybeStart()) {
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

  /** Requires: a connection is ready. @returns whether calls may be made */
  #maybeStart(): boolean {
    this.#hasStarted ||= !this.#awaitsConnection();
    if (this.#hasStarted) this.#startTimer?.cancel();
    else {
      const { clock } = this.#runtime;
      const tookMs = clock.nowMs() - this.#createdAtMs;
      const waitMs = Math.min(Math.max(tookMs, START_WAIT_MIN_MS), START_WAIT_MAX_MS);
      this.#startTimer ??= clock.setTimer(waitMs, () => {
        this.#hasStarted = true;
        this.#report();
      });
    }
    return this.#hasStarted;
  }

  /** Whether an instance that would get calls is still connecting. */
  #awaitsConnection(): boolean {
    const { zone, zoneMin } = this.#settings!;
    const all = [...this.#children.values()];
    const near = all.filter(({ instance }) => zone !== null && instance.zone === zone);
    const nearReady = near.filter(({ instance }) => this.#ready.has(instance.key)).length;
    const wanted = nearReady > 0 && nearReady >= zoneMin ? near : all;
    return wanted.some(({ leaf }) => [IDLE, CONNECTING].includes(leaf.getConnectivityState()));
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
    this.#startTimer?.cancel();
    this.#setInstances([], {});
  }

  getTypeName(): string {
    return POLICY_NAME;
  }
}
