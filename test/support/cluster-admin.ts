import { once } from "node:events";
import { connect } from "node:net";
import { eventually } from "./eventually.ts";
import type { MemberProcess } from "./member-process.ts";
import type { ProcessCluster } from "./process-cluster.ts";
import { runCommand } from "./run-command.ts";
import { etcdctl } from "./tools.ts";

/** A member that etcdctl lists. */
export interface ListedMember {
  /** 16 hexadecimal digits at most. */
  readonly id: string;
  readonly isStarted: boolean;
  readonly name: string;
  readonly peerUrl: string;
  readonly isLearner: boolean;
}

export interface EtcdctlAnswer {
  readonly code: number | null;
  readonly output: string;
}

/** A membership change is refused until the members have been connected for 5 s. */
const HEALTHY_WITHIN_MS = 30_000;

/** Operates a cluster on loopback with the real etcdctl. `by` names the member that receives a command. */
export class ClusterAdmin {
  readonly #cluster: ProcessCluster;

  constructor(cluster: ProcessCluster) {
    this.#cluster = cluster;
  }

  /** Runs etcdctl once, against one member. */
  async etcdctl(by: string, ...args: readonly string[]): Promise<EtcdctlAnswer> {
    const { endpoint } = this.#cluster.member(by);
    const all = ["--endpoints", endpoint, "--command-timeout=20s", ...args];
    const env = Object.entries(process.env).filter(([name]) => !name.startsWith("ETCD"));
    const { code, stdout, stderr } = await runCommand(etcdctl.path, all, {
      env: { ...Object.fromEntries(env), ETCDCTL_API: "3" },
    });
    return { code, output: `${stdout}${stderr}` };
  }

  /** Retries until the command succeeds, because the cluster may have to be healthy for a while first. @throws Error on timeout */
  async succeed(by: string, ...args: readonly string[]): Promise<string> {
    return eventually(
      async () => {
        const { code, output } = await this.etcdctl(by, ...args);
        if (code !== 0) throw new Error(`etcdctl ${args.join(" ")} on ${by}: ${output}`);
        return output;
      },
      HEALTHY_WITHIN_MS,
      500,
    );
  }

  async members(by: string): Promise<ListedMember[]> {
    const output = await this.succeed(by, "member", "list");
    return output
      .trim()
      .split("\n")
      .map((line) => {
        const [id = "", status, name = "", peerUrl = "", , isLearner] = line.split(", ");
        const isStarted = status === "started";
        return { id, isStarted, name, peerUrl, isLearner: isLearner === "true" };
      });
  }

  async idOf(name: string, by: string): Promise<string> {
    const { peerPort } = this.#cluster.member(name).settings;
    const found = (await this.members(by)).find(({ peerUrl }) => peerUrl.endsWith(`:${peerPort}`));
    if (found === undefined) throw new Error(`${by} does not list the member ${name}`);
    return found.id;
  }

  /** Runs `member add`, and returns a process with the settings that etcdctl printed. Does not start it. */
  async add(name: string, by: string, ...flags: readonly string[]): Promise<MemberProcess> {
    const { peerPort } = (await this.#cluster.add(name)).settings;
    const url = `http://127.0.0.1:${peerPort}`;
    const output = await this.succeed(by, "member", "add", name, `--peer-urls=${url}`, ...flags);
    const initialCluster = /ETCD_INITIAL_CLUSTER="([^"]+)"/.exec(output)?.[1];
    if (initialCluster === undefined) throw new Error(`no ETCD_INITIAL_CLUSTER in ${output}`);
    return this.#cluster.reconfigure(name, { initialCluster });
  }

  /** Adds a member and waits until it serves. */
  async grow(name: string, by: string): Promise<MemberProcess> {
    const member = await this.add(name, by);
    member.start();
    await member.waitHealthy();
    return member;
  }

  /** Use this without a majority, when the member never becomes healthy. */
  async untilPeerPortAnswers(name: string): Promise<void> {
    const { peerPort } = this.#cluster.member(name).settings;
    await eventually(async () => {
      const socket = connect(peerPort, "127.0.0.1");
      await once(socket, "connect");
      socket.destroy();
    });
  }

  async put(key: string, value: string, by: string): Promise<void> {
    await this.succeed(by, "put", key, value);
  }

  /** A linearizable read through one member. */
  async get(key: string, by: string): Promise<string> {
    return (await this.succeed(by, "get", key, "--print-value-only")).trim();
  }

  /** The name of the leader, according to one member. */
  async leader(by: string): Promise<string> {
    return eventually(async () => {
      const status = await this.succeed(by, "endpoint", "status", "-w", "fields");
      const leader = /"Leader" : (\d+)/.exec(status)?.[1];
      const id = BigInt(leader ?? 0).toString(16);
      const found = (await this.members(by)).find((member) => member.id === id);
      if (found === undefined) throw new Error(`${by} reports no leader: ${status}`);
      return found.name;
    });
  }
}
