import { spawnSync } from "node:child_process";
import { mkdtemp, writeFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { dataPlace } from "../data-place.ts";
import { type CommandOptions, RunningCommand } from "../run-command.ts";
import type { Tool } from "../tools.ts";
import { startDelayLine } from "./delay-line.ts";
import { DnsServer } from "./dns-server.ts";
import { Namespace } from "./namespace.ts";
import { type Impairment, routerRules, type Traffic } from "./router-rules.ts";
import { RouterSockets } from "./router-sockets.ts";

/** These addresses exist only inside the namespaces, so every network can use the same ones. */
const SUBNET = "10.99.0.0/16";
/** Also the name server of the hosts. */
export const ROUTER = "10.99.255.1";

/** The token bucket of a link with limited bandwidth. */
const BURST_BYTES = 3_000;
const LATENCY_MS = 2_000;

let isSupported: boolean | undefined;

/** The prerequisite of {@link Network}, for `missingOf`. */
export const separateHosts: Tool = {
  name: "root, ip and nft",
  path: "unshare",
  get present() {
    const probe = "ip link add probe type veth && nft add table ip probe";
    const args = ["--net", "--mount", "sh", "-c", probe];
    isSupported ??= spawnSync("unshare", args, { stdio: "ignore" }).status === 0;
    return isSupported;
  },
};

interface Host {
  readonly namespace: Namespace;
  /** The router's end of the host's link. */
  readonly link: string;
  address: string;
  isPlugged: boolean;
}

/**
 * Hosts in network namespaces, whose packets all pass through one router. There is no link to the machine's network. Hosts resolve names
 * through this process, so do not wait for their programs with `spawnSync`. `process-cluster.ts` has an example.
 */
export class Network implements AsyncDisposable {
  /** Is removed with the network, even if this process is killed. */
  readonly directory: string;
  /** For records that {@link publish} cannot express. */
  readonly dns: DnsServer;
  readonly #router: Namespace;
  readonly #sockets: RouterSockets;
  readonly #hosts = new Map<string, Host>();
  readonly #impairments = new Set<Impairment>();
  readonly #forgotten: Traffic[] = [];
  readonly #published = new Map<string, readonly string[]>();
  readonly #balanced = new Map<string, { address: string; hosts: readonly string[] }>();
  readonly #delayLines = new Map<number, Promise<void>>();
  #addressCount = 0;
  /** Serializes rule updates. Each update loads the state that is current when it runs. */
  #loading: Promise<unknown> = Promise.resolve();

  private constructor(directory: string, router: Namespace, sockets: RouterSockets) {
    this.directory = directory;
    this.#router = router;
    this.#sockets = sockets;
    this.dns = new DnsServer(sockets.names);
  }

  static async create(...hosts: readonly string[]): Promise<Network> {
    return Network.createIn(await dataPlace(), ...hosts);
  }

  /** @param parent contains the network's directory */
  static async createIn(parent: string, ...hosts: readonly string[]): Promise<Network> {
    const directory = await mkdtemp(join(parent, "hosts-"));
    const router = await Namespace.create(directory);
    await writeFile(join(directory, "resolv.conf"), `nameserver ${ROUTER}\noptions timeout:1\n`);
    await router.run(`cd /proc/sys/net/ipv4; echo 1 > ip_forward
      echo 0 > conf/all/rp_filter; echo 0 > conf/default/rp_filter`);
    // Packets for an address that no host has are dropped silently.
    await router.ip(
      "link set lo up",
      `address add ${ROUTER}/32 dev lo`,
      `route add blackhole ${SUBNET}`,
    );
    const sockets = await RouterSockets.open(router, join(directory, "relay"));
    const network = new Network(directory, router, sockets);
    await network.#load();
    await network.addHosts(...hosts);
    return network;
  }

  /** Adds the hosts that do not exist yet. The name of a host resolves to its address. */
  async addHosts(...names: readonly string[]): Promise<void> {
    for (const name of names) {
      if (!this.#hosts.has(name)) await this.#connect(name, await Namespace.create());
    }
  }

  /**
   * Makes this process a host, so that impairments apply to its own clients. This changes its network and its resolver, so it must be the
   * first process of a sandbox with private network, mount and process namespaces.
   */
  async addThisProcess(name: string): Promise<void> {
    if (process.pid !== 1 || Object.keys(networkInterfaces()).some((each) => each !== "lo")) {
      throw new Error("only the first process of a sandbox without a network can become a host");
    }
    const namespace = Namespace.current();
    await namespace.run(
      `mount -n --bind "${join(this.directory, "resolv.conf")}" /etc/resolv.conf`,
    );
    await this.#connect(name, namespace);
  }

  addressOf(host: string): string {
    return this.#host(host).address;
  }

  /** The prefix that runs a command on a host. The command keeps the process id, and is killed when the network ends. */
  commandOn(host: string): readonly [string, ...string[]] {
    const script = 'mount -n --bind "$0" /etc/resolv.conf && exec "$@"';
    const resolver = join(this.directory, "resolv.conf");
    return [
      ...this.#host(host).namespace.prefix,
      "unshare",
      "--mount",
      "sh",
      "-c",
      script,
      resolver,
    ];
  }

  /** Starts any program on a host. */
  spawn(host: string, command: readonly string[], options?: CommandOptions): RunningCommand {
    const [file, ...args] = [...this.commandOn(host), ...command];
    return new RunningCommand(file, args, options);
  }

  /** @returns a loopback port through which this process reaches a port of the host. Impairments do not apply to it. */
  forward(host: string, port: number): Promise<number> {
    return this.#sockets.forward(() => this.addressOf(host), port);
  }

  /** The impairments apply once this resolves. @returns them, for {@link lift} */
  async impose(...impairments: readonly Impairment[]): Promise<readonly Impairment[]> {
    for (const impairment of impairments) {
      if (impairment.kind === "delay") await this.#delayLine(impairment.delayMs);
      this.#impairments.add(impairment);
    }
    await this.#load();
    return impairments;
  }

  lift(...impairments: readonly Impairment[]): Promise<void> {
    for (const impairment of impairments) this.#impairments.delete(impairment);
    return this.#load();
  }

  /** Lifts all impairments. */
  heal(): Promise<void> {
    return this.lift(...this.#impairments);
  }

  /** Silently drops all packets from and to a host. */
  isolate(host: string): Promise<readonly Impairment[]> {
    return this.impose({ kind: "cut", from: host }, { kind: "cut", to: host });
  }

  /** Silently drops all packets between two groups of hosts. */
  partition(some: readonly string[], others: readonly string[]): Promise<readonly Impairment[]> {
    const cuts = (from: readonly string[], to: readonly string[]): Impairment[] =>
      from.flatMap((from) => to.map((to): Impairment => ({ kind: "cut", from, to })));
    return this.impose(...cuts(some, others), ...cuts(others, some));
  }

  /** Silently drops the packets of the connections that are open now, like a firewall that lost its state. New connections work. */
  forgetConnections(only: { readonly host?: string; readonly port?: number } = {}): Promise<void> {
    const { host, ...port } = only;
    const directions = host === undefined ? [{}] : [{ from: host }, { to: host }];
    this.#forgotten.push(...directions.map((direction) => ({ ...direction, ...port })));
    return this.#load();
  }

  /** Limits a host's outgoing bandwidth, with a queue of two seconds. Null removes the limit. */
  limitBandwidth(host: string, kilobitsPerSecond: number | null): Promise<void> {
    const bucket = `tbf rate ${kilobitsPerSecond}kbit burst ${BURST_BYTES} latency ${LATENCY_MS}ms`;
    const queue = kilobitsPerSecond === null ? "pfifo" : bucket;
    return this.#host(host).namespace.run(`tc qdisc replace dev eth0 root ${queue}`);
  }

  /** Takes a host's address away without notifying anyone, until {@link move}. Its name still resolves to that address. */
  async unplug(name: string): Promise<void> {
    const host = this.#host(name);
    if (!host.isPlugged) return;
    host.isPlugged = false;
    await this.#router.ip(`route delete ${host.address}/32`);
    this.#sockets.disconnect(host.address);
    await host.namespace.ip("address flush dev eth0");
  }

  /** Gives a host another address, by default an unused one. Its name, {@link publish} and {@link balance} follow it. */
  async move(name: string, address = this.#unusedAddress()): Promise<string> {
    await this.unplug(name);
    const host = this.#host(name);
    host.address = address;
    await this.#plug(host);
    await this.#load();
    return address;
  }

  /** Makes `name` resolve to the addresses of all these hosts, like a headless Service. Call it again to change them. */
  publish(name: string, hosts: readonly string[]): void {
    this.#published.set(name, hosts);
    this.#updateNames();
  }

  /**
   * Makes `name` resolve to a virtual address, and sends each new connection to the next of these hosts, like a Service. Call it again to
   * change the hosts; open connections stay where they are. @returns the virtual address
   */
  async balance(name: string, hosts: readonly string[]): Promise<string> {
    const address = this.#balanced.get(name)?.address ?? this.#unusedAddress();
    this.#balanced.set(name, { address, hosts });
    await this.#load();
    return address;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#sockets[Symbol.dispose]();
    this.dns[Symbol.dispose]();
    await Promise.all(
      [...this.#hosts.values()].map((host) => host.namespace[Symbol.asyncDispose]()),
    );
    await this.#router[Symbol.asyncDispose]();
  }

  #host(name: string): Host {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`no host ${name}: call addHosts first`);
    return host;
  }

  #unusedAddress(): string {
    const count = this.#addressCount++;
    return `10.99.${1 + Math.floor(count / 250)}.${1 + (count % 250)}`;
  }

  async #connect(name: string, namespace: Namespace): Promise<void> {
    const link = `host${this.#hosts.size}`;
    const host: Host = { namespace, link, address: this.#unusedAddress(), isPlugged: false };
    this.#hosts.set(name, host);
    await this.#router.ip(`link add ${link} up type veth peer name eth0 netns ${namespace.pid}`);
    await this.#plug(host);
    this.publish(name, [name]);
  }

  async #plug(host: Host): Promise<void> {
    await host.namespace.ip(
      "link set lo up",
      "link set eth0 up",
      `address add ${host.address}/32 dev eth0`,
      `route replace ${SUBNET} via ${ROUTER} dev eth0 onlink`,
    );
    await this.#router.ip(`route add ${host.address}/32 dev ${host.link}`);
    host.isPlugged = true;
  }

  #delayLine(delayMs: number): Promise<void> {
    const started = this.#delayLines.get(delayMs) ?? startDelayLine(this.#router, delayMs);
    this.#delayLines.set(delayMs, started);
    return started;
  }

  #addressesOf(hosts: readonly string[]): string[] {
    return hosts.map((host) => this.addressOf(host));
  }

  #updateNames(): void {
    const { addresses } = this.dns;
    for (const [name, hosts] of this.#published) addresses.set(name, this.#addressesOf(hosts));
    for (const [name, { address }] of this.#balanced) addresses.set(name, [address]);
  }

  #load(): Promise<void> {
    const loaded = this.#loading.then(() => {
      this.#updateNames();
      const services = [...this.#balanced.values()];
      const rules = routerRules({
        impairments: this.#impairments,
        forgotten: this.#forgotten,
        balanced: new Map(
          services.map(({ address, hosts }) => [address, this.#addressesOf(hosts)]),
        ),
        addressOf: (host) => this.addressOf(host),
      });
      return this.#router.run("nft -f -", rules);
    });
    this.#loading = loaded.catch(() => {}); // reported to the caller
    return loaded;
  }
}
