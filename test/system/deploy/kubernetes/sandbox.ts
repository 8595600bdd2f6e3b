import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { type CommandResult, RunningCommand, runCommand } from "../../../support/run-command.ts";
import { catatonit, type Tool } from "../../../support/tools.ts";

/** Generous, for a shared machine. */
export const PATIENCE_MS = 180_000;

/** Addresses of the sandbox itself. The first is that of the Service `kubernetes`. */
export const ADDRESSES = { api: "10.0.0.1", dns: "10.0.0.10", node: "10.0.1.1" } as const;

const UNSHARE = ["--net", "--mount", "--pid", "--uts", "--ipc", "--fork", "--mount-proc"];

let isSupported: boolean | undefined;
export const namespaces: Tool = {
  name: "root and ip",
  path: "unshare",
  get present() {
    const probe = ["ip", "link", "add", "probe", "type", "bridge"];
    isSupported ??= spawnSync("unshare", [...UNSHARE, ...probe], { stdio: "ignore" }).status === 0;
    return isSupported;
  },
};

/**
 * A kubelet refuses to start with other values. The files are covered, so the kernel keeps its own.
 */
const KERNEL_SETTINGS = [
  "vm/overcommit_memory=1",
  "vm/panic_on_oom=0",
  "kernel/panic=10",
  "kernel/panic_on_oops=1",
  "kernel/keys/root_maxkeys=1000000",
  "kernel/keys/root_maxbytes=25000000",
];

/** `unshare` has made all mounts private. Takes the sandbox's directory, and the first process. */
const PREPARE = `
  hostname node
  ip link set lo up
  ip link add host up type bridge
  for address in ${Object.values(ADDRESSES).join(" ")}; do ip address add $address/32 dev host; done
  for path in /run /var/lib; do mount -t tmpfs -o mode=755 none $path; done
  mount --bind "$1/logs" /var/log
  # crun does not support a machine with both versions of cgroups, even if it uses neither.
  ! mountpoint -q /sys/fs/cgroup/unified || umount /sys/fs/cgroup/unified
  for path in $(findmnt --submounts --list --noheadings --output TARGET /sys/fs/cgroup); do
    mount -o remount,bind,ro $path
  done
  for setting in ${KERNEL_SETTINGS.join(" ")}; do
    cover=$(mktemp -p /run)
    echo \${setting#*=} > $cover
    [ ! -e /proc/sys/\${setting%=*} ] || mount --bind $cover /proc/sys/\${setting%=*}
  done
  mount --make-rshared /
  shift
  exec "$@"`;

/**
 * Connects each client of a socket file to the address in its first 64 bytes. Ends with its input.
 */
const RELAY = `const net = require("node:net");
net.createServer((near) => near.on("error", () => {}).once("readable", () => {
  const target = JSON.parse(near.read(64));
  require("node:stream").pipeline(near, net.connect({ ...target, noDelay: true }), near, () => {});
})).listen(process.argv[1], () => console.log("ready"));
process.stdin.resume().on("end", () => process.exit());`;

/**
 * Private network, mount and process namespaces, without a route to the outside. All their
 * processes, mounts and interfaces disappear with them, also if the test's process is killed.
 */
export class Sandbox implements AsyncDisposable {
  /** Has the same path inside and outside. Its folder `logs` is the sandbox's /var/log. */
  readonly directory = mkdtempSync(join(tmpdir(), "sandbox-"));
  readonly #first: RunningCommand;
  readonly #forwards = new Map<string, Server>();

  static async create(): Promise<Sandbox> {
    const sandbox = new Sandbox();
    try {
      await sandbox.#first.waitForOutput(/ready/, PATIENCE_MS);
      return sandbox;
    } catch (error) {
      await sandbox[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor() {
    mkdirSync(this.file("logs"));
    const relay = [catatonit.path, "--", process.execPath, "-e", RELAY, this.file("relay")];
    const prepare = ["sh", "-ec", PREPARE, "sh", this.directory];
    this.#first = new RunningCommand("unshare", [...UNSHARE, ...prepare, ...relay]);
  }

  file(name: string): string {
    return join(this.directory, name);
  }

  /** The start of a command that runs inside. `nsenter` forks, so its child must end with it. */
  get prefix(): readonly string[] {
    const { pid } = this.#first;
    const enter = ["--net", "--mount", "--uts", "--ipc", `--pid=/proc/${pid}/ns/pid_for_children`];
    return ["nsenter", `--target=${pid}`, ...enter, "setpriv", "--pdeathsig=KILL"];
  }

  run(
    command: readonly string[],
    variables: NodeJS.ProcessEnv = {},
    input = "",
  ): Promise<CommandResult> {
    const [file = "", ...args] = [...this.prefix, ...command];
    return runCommand(file, args, {
      input,
      env: this.#environment(variables),
      timeoutMs: 2 * PATIENCE_MS,
    });
  }

  /** Starts a program that runs until the sandbox ends. */
  start(name: string, command: readonly string[]): void {
    const [file = "", ...args] = [...this.prefix, ...command];
    const log = openSync(this.file(`${name}.log`), "a");
    spawn(file, args, { stdio: ["ignore", log, log], env: this.#environment({}) });
    closeSync(log);
  }

  logTail(name: string): string {
    const lines = readFileSync(this.file(`${name}.log`), { encoding: "utf8", flag: "a+" }).split(
      "\n",
    );
    return [`--- ${name} ---`, ...lines.slice(-15).map((line) => line.slice(0, 500))].join("\n");
  }

  /** @returns a port on the test's loopback interface that leads to an address inside */
  async forward(host: string, port: number): Promise<number> {
    const target = JSON.stringify({ host, port }).padEnd(64);
    let server = this.#forwards.get(target);
    if (server === undefined) {
      server = createServer({ noDelay: true }, (near) => {
        const far = connect(this.file("relay"));
        far.write(target);
        pipeline(near, far, near, () => {});
      });
      await once(server.listen(0, "127.0.0.1"), "listening");
      this.#forwards.set(target, server);
    }
    return (server.address() as AddressInfo).port;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#forwards.values()) server.close();
    this.#first.endInput();
    await this.#first.result(PATIENCE_MS);
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Without the caller's variables, no proxy or cluster of the machine is used. */
  #environment(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
    return { PATH: process.env.PATH, HOME: this.directory, ...variables };
  }
}
