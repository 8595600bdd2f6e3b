import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { runTool } from "../run-tool.ts";
import { CLIENTS, type Host, type Impairment, rulesAt } from "./packet-rules.ts";

/** The token bucket of a link with limited bandwidth. */
const BURST_BYTES = 3_000;
const LATENCY_MS = 2_000;

/**
 * One network namespace for each member, connected to a bridge in this process's namespace, where the clients run. The kernel drops,
 * rejects and delays packets, as on a real network. Requires: this process may create network namespaces, runs in a private one, and
 * its children end with it (`sandbox.ts`).
 */
export class Namespaces {
  readonly #members: ReadonlyMap<Host, ChildProcess>;
  readonly #impairments = new Set<Impairment>();
  readonly #slowed = new Set<Host>();
  /** Serializes rule updates. Each update loads the impairments that are current when it runs. */
  #loading: Promise<unknown> = Promise.resolve();

  private constructor(members: ReadonlyMap<Host, ChildProcess>) {
    this.#members = members;
  }

  static async create(names: readonly Host[]): Promise<Namespaces> {
    const hub = [
      "link set lo up",
      "link add hub type bridge forward_delay 0",
      `address add ${addressOf(CLIENTS)}/24 dev hub`,
      "link set hub up",
    ];
    await runTool("ip", ["-batch", "-"], hub.join("\n"));
    const members = new Map<Host, ChildProcess>();
    for (const name of names) members.set(name, await makeNamespace(name));
    return new Namespaces(members);
  }

  addressOf(host: Host): string {
    return addressOf(host);
  }

  /** The prefix that runs a command on a member's host. */
  commandAt(host: Host): readonly string[] {
    const pid = this.#members.get(host)?.pid;
    return pid === undefined ? [] : ["nsenter", `--net=/proc/${pid}/ns/net`];
  }

  /** The impairments apply once this resolves, until {@link lift}. */
  async impose(...impairments: readonly Impairment[]): Promise<void> {
    for (const impairment of impairments) this.#impairments.add(impairment);
    await this.#load(impairments);
  }

  async lift(...impairments: readonly Impairment[]): Promise<void> {
    for (const impairment of impairments) this.#impairments.delete(impairment);
    await this.#load(impairments);
  }

  /** Limits a member's outgoing bandwidth until {@link restoreBandwidth}. */
  async limitBandwidth(member: Host, kilobitsPerSecond: number): Promise<void> {
    this.#slowed.add(member);
    await this.#run(member, "tc", [
      ...["qdisc", "replace", "dev", "eth0", "root", "tbf"],
      ...["rate", `${kilobitsPerSecond}kbit`, "burst", `${BURST_BYTES}`],
      ...["latency", `${LATENCY_MS}ms`],
    ]);
  }

  async restoreBandwidth(member: Host): Promise<void> {
    if (!this.#slowed.delete(member)) return;
    await this.#run(member, "tc", ["qdisc", "delete", "dev", "eth0", "root"]);
  }

  #load(changed: readonly Impairment[]): Promise<unknown> {
    const hosts = new Set(changed.map(({ to }) => to));
    const load = () =>
      Promise.all(
        [...hosts].map((host) =>
          this.#run(host, "nft", ["-f", "-"], rulesAt(host, this.#impairments, addressOf)),
        ),
      );
    this.#loading = this.#loading.then(load);
    return this.#loading;
  }

  #run(host: Host, tool: string, args: readonly string[], input = ""): Promise<string> {
    const [file = "", ...rest] = [...this.commandAt(host), tool, ...args];
    return runTool(file, rest, input);
  }
}

/** Members are m1, m2 and so on. */
function addressOf(host: Host): string {
  return host === CLIENTS ? "10.99.0.254" : `10.99.0.${host.slice(1)}`;
}

/** A namespace exists only while it contains a process, so a sleeping one is started. */
async function makeNamespace(name: Host): Promise<ChildProcess> {
  const script = "echo made; exec sleep infinity";
  const child = spawn("unshare", ["--net", "sh", "-c", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  child.unref();
  await once(child.stdout, "data");
  const link = [
    `link add to-${name} type veth peer name eth0 netns ${child.pid}`,
    `link set to-${name} master hub up`,
  ];
  await runTool("ip", ["-batch", "-"], link.join("\n"));
  const inside = [
    "link set lo up",
    `address add ${addressOf(name)}/24 dev eth0`,
    "link set eth0 up",
  ];
  const enter = [`--net=/proc/${child.pid}/ns/net`, "ip", "-batch", "-"];
  await runTool("nsenter", enter, inside.join("\n"));
  return child;
}
