import type { Prng } from "@conclave/base";
import { type ChannelOptions, experimental, type ServiceConfig, status } from "@grpc/grpc-js";
import type { Client } from "../../client.ts";
import { weightOf } from "../../fleets/discovery/balancer.ts";
import {
  checkedWhere,
  type Endpoint,
  noEndpointError,
  type Where,
} from "../../fleets/discovery/endpoint.ts";
import {
  type BalancerOptions,
  resolveBalancerOptions,
  type UseOptions,
} from "../../fleets/discovery/options.ts";
import { drawOf, hashOfAddress, scoreOf } from "../../fleets/discovery/rendezvous.ts";
import { systemRuntime } from "../../host/system-runtime.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { messageOf } from "../../support/errors/errors.ts";
import { checkSameRelease, maybeContextOf } from "../adapters/same-release.ts";
import { copiesOfGrpc } from "./grpc-copies.ts";
import { POLICY_NAME, Policy, PolicyConfig, type ResolvedInstance } from "./policy.ts";

/**
 * Options of {@link registerGrpcResolver}.
 *
 * @example
 * ```ts
 * import { registerGrpcResolver } from "conclave/client/grpc-js";
 * import { Client as GrpcClient, credentials } from "@grpc/grpc-js";
 *
 * registerGrpcResolver(client, { scheme: "shop", balance: "pick_first" });
 * registerGrpcResolver(client, { scheme: "near", prefer: { zone: "a" } });
 * registerGrpcResolver(client, { scheme: "canary", where: { track: "canary" } });
 * const channel = new GrpcClient("shop:///catalog", credentials.createInsecure());
 * channel.close();
 * ```
 */
export interface GrpcResolverOptions {
  /** The scheme of targets, `<scheme>:///<service>`. Default `"etcd"`, as in Go. */
  readonly scheme?: string | undefined;
  /**
   * How a channel spreads its calls. `"round_robin"` follows the rules of `Service.pick`: it respects weights and
   * `prefer`, and avoids an instance after a call ends with UNAVAILABLE or DEADLINE_EXCEEDED. `"pick_first"` stays with one
   * random instance. Null leaves the choice to the channel's `grpc.service_config`. Default: the policy in that configuration, or
   * else `"round_robin"`. The channel's retry policies and timeouts always apply.
   */
  readonly balance?: "round_robin" | "pick_first" | null | undefined;
  /** The zone to prefer with `"round_robin"`; see {@link UseOptions.prefer}. */
  readonly prefer?: NonNullable<UseOptions["prefer"]> | undefined;
  /** The metadata that instances must have; see {@link UseOptions.where}. Register one scheme for each choice. */
  readonly where?: NonNullable<UseOptions["where"]> | undefined;
}

type Listener = experimental.ResolverListener;

/** In order of preference, as in `Service.pick`. */
const TIERS: readonly ((endpoint: Endpoint) => boolean)[] = [
  ({ status, weight }) => status === "up" && weight > 0,
  ({ status }) => status === "up",
  ({ status }) => status === "draining",
];

/** The instances of the best tier that has any. */
function callable(found: ResolvedInstance[]): ResolvedInstance[] {
  for (const isInTier of TIERS) {
    const tier = found.filter(({ instance }) => isInTier(instance));
    if (tier.length > 0) return tier;
  }
  return found;
}

/** A random order by weight, which stays the same for the same `seed`. The policies of grpc-js prefer the first address. */
function shuffled(found: readonly ResolvedInstance[], seed: number): ResolvedInstance[] {
  const scored = found.map((each) => {
    const draw = drawOf(seed, hashOfAddress(each.instance.addr));
    return { each, score: scoreOf(draw, weightOf(each.instance)) };
  });
  return scored.sort((a, b) => b.score - a.score).map(({ each }) => each);
}

/** A resolver's configuration replaces the channel's, so it has to repeat it. grpc-js has validated the JSON. */
function channelConfigOf({ "grpc.service_config": json }: ChannelOptions): ServiceConfig {
  const config: Partial<ServiceConfig> = JSON.parse(json || "{}");
  const methodConfig = (config.methodConfig ?? []).map(({ timeout, ...method }) => {
    const parsed = typeof timeout === "string" ? experimental.parseDuration(timeout) : timeout;
    return { ...method, ...(parsed && { timeout: parsed }) };
  });
  return { loadBalancingConfig: [], ...config, methodConfig };
}

/** Null for an address that gRPC cannot dial. */
function resolved(instance: Endpoint, prng: Prng): ResolvedInstance | null {
  const { addr } = instance;
  const path = addr.includes("://") ? addr.slice(addr.indexOf("://") + 3) : addr;
  const { host, port } = experimental.splitHostPort(path) ?? {};
  if (host === undefined || port === undefined) return null;
  return { addresses: [{ host, port }], instance, prng };
}

interface ResolverSettings {
  readonly client: Client;
  readonly balance: GrpcResolverOptions["balance"];
  readonly rules: BalancerOptions;
  readonly where: Where | undefined;
}

/** One channel's view of a service. grpc-js creates, starts and destroys it. */
class ServiceResolver implements experimental.Resolver {
  readonly #client: Client;
  readonly #service: string;
  readonly #where: Where | undefined;
  readonly #listener: Listener;
  readonly #config: ServiceConfig;
  /** Used while there are no instances: the policies of grpc-js would keep calling the last one. */
  readonly #emptyConfig: ServiceConfig;
  readonly #prng: Prng;
  readonly #orderSeed: number;
  #following: AbortController | null = null;

  constructor(
    { client, balance, rules, where }: ResolverSettings,
    service: string,
    listener: Listener,
    options: ChannelOptions,
  ) {
    // Before grpc-js 1.14, the listener was an object.
    if (typeof listener !== "function")
      throw new TypeError("@grpc/grpc-js 1.14 or later is required");
    this.#client = client;
    this.#service = service;
    this.#where = where;
    this.#listener = listener;
    this.#prng = (maybeContextOf(client)?.runtime ?? systemRuntime()).prng;
    this.#orderSeed = this.#prng.nextUint32();
    const own = channelConfigOf(options);
    this.#emptyConfig = { ...own, loadBalancingConfig: [{ [POLICY_NAME]: rules }] };
    const hasOwnPolicy = own.loadBalancingConfig.length > 0;
    if (balance === null || (balance === undefined && hasOwnPolicy)) this.#config = own;
    else if (balance === undefined || balance === "round_robin") this.#config = this.#emptyConfig;
    else this.#config = { ...own, loadBalancingConfig: [{ [balance]: {} }] };
  }

  /** Does nothing while the service is being watched. */
  updateResolution(): void {
    if (this.#following !== null) return;
    const following = new AbortController();
    this.#following = following;
    this.#follow(following.signal)
      .catch((error: unknown) => {
        if (following.signal.aborted) return;
        const details = `${this.#service}: ${messageOf(error)}`;
        const failure = experimental.statusOrFromError<never>({
          code: status.UNAVAILABLE,
          details,
        });
        this.#listener(failure, {}, experimental.statusOrFromValue(this.#config), "");
      })
      .finally(() => {
        // grpc-js calls `updateResolution` again after a delay.
        if (this.#following === following) this.#following = null;
      });
  }

  destroy(): void {
    this.#following?.abort();
    this.#following = null;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const options = { signal, ...(this.#where && { where: this.#where }) };
    const service = await this.#client.services.load(this.#service, options);
    for await (const endpoints of service) {
      if (signal.aborted) return;
      this.#update(endpoints);
    }
  }

  #update(endpoints: readonly Endpoint[]): void {
    const { statusOrFromValue } = experimental;
    const all = endpoints.flatMap((endpoint) => resolved(endpoint, this.#prng) ?? []);
    const found = shuffled(callable(all), this.#orderSeed);
    const config = found.length > 0 ? this.#config : this.#emptyConfig;
    const note = found.length > 0 ? "" : noEndpointError(this.#service, this.#where).message;
    this.#listener(statusOrFromValue(found), {}, statusOrFromValue(config), note);
  }
}

/**
 * Registers a `@grpc/grpc-js` name resolver for services. The target `etcd:///catalog` resolves to the instances of `catalog` in the
 * namespace of `client`, whether this SDK or Go's `naming/endpoints` registered them. The resolver applies to the whole process while the
 * client is open; registering a scheme again replaces it. Requires `@grpc/grpc-js` 1.14 or later.
 *
 * @example
 * ```ts
 * import { registerGrpcResolver } from "conclave/client/grpc-js";
 * import { Client as GrpcClient, credentials } from "@grpc/grpc-js";
 *
 * registerGrpcResolver(client);
 * const catalog = new GrpcClient("etcd:///catalog", credentials.createInsecure());
 * catalog.close();
 * ```
 */
export function registerGrpcResolver(client: Client, options: GrpcResolverOptions = {}): void {
  checkSurplus(arguments, 2);
  checkSameRelease(client, "registerGrpcResolver");
  checkOptions(options, {
    scheme: 0,
    balance: 0,
    prefer: 0,
    where: 0,
  } satisfies Rules<GrpcResolverOptions>);
  const { scheme = "etcd", balance, prefer } = options;
  const rules = resolveBalancerOptions({ balance: "round-robin", ...(prefer && { prefer }) });
  const where = checkedWhere(options.where);
  class ClientResolver extends ServiceResolver {
    constructor(target: experimental.GrpcUri, listener: Listener, channelOptions: ChannelOptions) {
      super({ client, balance, rules, where }, target.path, listener, channelOptions);
    }

    /** HTTP/2 needs a host name here, which a service name such as `orders/v2` is not. */
    static getDefaultAuthority({ path }: experimental.GrpcUri): string {
      return /^[\w.-]+(:\d+)?$/.test(path) ? path : path.replace(/[^\w-]/g, "-");
    }
  }
  for (const grpc of copiesOfGrpc()) {
    grpc.experimental.registerLoadBalancerType(POLICY_NAME, Policy, PolicyConfig);
    grpc.experimental.registerResolver(scheme, ClientResolver);
  }
}
