import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { chown, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { dataPlace } from "./data-place.ts";
import { freePorts } from "./free-ports.ts";
import { postgresql } from "./tools.ts";

/** The shortest times that Patroni allows, in seconds. `ttl` must be at least `loop_wait` plus twice `retry_timeout`. */
const TIMES = { ttl: 10, loop_wait: 1, retry_timeout: 4 } as const;

const PASSWORD = "secret";

/** PostgreSQL refuses to run as root. */
const user = process.getuid?.() === 0 ? userNamed("postgres") : null;

function userNamed(name: string): { readonly uid: number; readonly gid: number } {
  const idOf = (flag: string) => Number(spawnSync("id", [flag, name]).stdout);
  return { uid: idOf("-u"), gid: idOf("-g") };
}

async function giveTo(path: string): Promise<void> {
  if (user !== null) await chown(path, user.uid, user.gid);
}

/** One PostgreSQL, and the Patroni that runs it. */
export class PatroniNode {
  readonly port: number;
  readonly #restPort: number;
  readonly #directory: string;
  readonly #patroni: ChildProcess;

  private constructor(port: number, restPort: number, directory: string, patroni: ChildProcess) {
    this.port = port;
    this.#restPort = restPort;
    this.#directory = directory;
    this.#patroni = patroni;
  }

  /** @param hosts `host:port` of each member of the coordination cluster */
  static async start(name: string, place: string, hosts: readonly string[]): Promise<PatroniNode> {
    const [port = 0, restPort = 0] = await freePorts(2);
    const directory = join(place, name);
    await mkdir(directory, { mode: 0o700 });
    await giveTo(directory);
    const file = join(directory, "patroni.yml");
    const settings = settingsOf({ name, port, restPort, directory, hosts });
    await writeFile(file, JSON.stringify(settings)); // JSON is YAML
    const log = openSync(join(directory, "log"), "w");
    const patroni = spawn("/usr/bin/patroni", [file], {
      ...user,
      cwd: directory,
      env: { PATH: process.env.PATH, HOME: directory },
      stdio: ["ignore", log, log],
    });
    closeSync(log);
    return new PatroniNode(port, restPort, directory, patroni);
  }

  get log(): string {
    return readFileSync(join(this.#directory, "log"), "utf8");
  }

  /** Whether this path of its REST API, such as `leader` or `sync`, reports success. */
  async is(role: string): Promise<boolean> {
    const asked = fetch(`http://127.0.0.1:${this.#restPort}/${role}`);
    return asked.then(
      ({ ok }) => ok,
      () => false,
    );
  }

  /** Kills Patroni and PostgreSQL, like a machine failure. */
  async kill(): Promise<void> {
    const { exitCode, signalCode } = this.#patroni;
    if (exitCode === null && signalCode === null) {
      this.#patroni.kill("SIGKILL");
      await once(this.#patroni, "close");
    }
    const pidFile = join(this.#directory, "data/postmaster.pid");
    if (!existsSync(pidFile)) return;
    const pid = Number(readFileSync(pidFile, "utf8").split("\n")[0]);
    // The PID may have been reused.
    const command = spawnSync("ps", ["-o", "args=", "-p", `${pid}`]).stdout.toString();
    if (command.includes(this.#directory)) process.kill(pid, "SIGKILL");
  }
}

interface NodeSettings {
  readonly name: string;
  readonly port: number;
  readonly restPort: number;
  readonly directory: string;
  readonly hosts: readonly string[];
}

function settingsOf({ name, port, restPort, directory, hosts }: NodeSettings): object {
  const address = `127.0.0.1:${port}`;
  const rest = `127.0.0.1:${restPort}`;
  return {
    scope: "test",
    name,
    restapi: { listen: rest, connect_address: rest },
    etcd3: { hosts },
    bootstrap: {
      dcs: { ...TIMES, synchronous_mode: true, postgresql: { use_slots: true } },
      initdb: [{ encoding: "UTF8" }, { auth: "trust" }, "no-sync"],
    },
    postgresql: {
      listen: address,
      connect_address: address,
      data_dir: join(directory, "data"),
      bin_dir: dirname(postgresql.path),
      pgpass: join(directory, "pgpass"),
      authentication: {
        superuser: { username: "postgres", password: PASSWORD },
        replication: { username: "replicator", password: PASSWORD },
      },
      pg_hba: ["host all all 127.0.0.1/32 trust", "host replication all 127.0.0.1/32 trust"],
      parameters: {
        unix_socket_directories: directory,
        dynamic_shared_memory_type: "mmap", // in the data directory, so that nothing is left behind
        shared_buffers: "16MB",
        max_connections: 20,
      },
    },
  };
}

/** Two nodes with synchronous replication. */
export class PatroniCluster implements AsyncDisposable {
  readonly nodes: readonly PatroniNode[];
  readonly #place: string;

  private constructor(nodes: readonly PatroniNode[], place: string) {
    this.nodes = nodes;
    this.#place = place;
  }

  static async start(hosts: readonly string[]): Promise<PatroniCluster> {
    const place = await mkdtemp(join(await dataPlace(), "patroni-"));
    await giveTo(place);
    const start = (name: string) => PatroniNode.start(name, place, hosts);
    return new PatroniCluster([await start("a"), await start("b")], place);
  }

  async nodeThatIs(role: string): Promise<PatroniNode | undefined> {
    for (const node of this.nodes) if (await node.is(role)) return node;
    return undefined;
  }

  /** Runs a statement on the writable node. Rejects if there is none. */
  async query(statement: string): Promise<string> {
    const hosts = this.nodes.map(({ port }) => `127.0.0.1:${port}`).join();
    const url = `postgresql://postgres@${hosts}/postgres?target_session_attrs=read-write&connect_timeout=2`;
    const psql = spawn("psql", ["-XAtq", "-v", "ON_ERROR_STOP=1", "-c", statement, url]);
    let [output, error] = ["", ""];
    psql.stdout.on("data", (chunk) => {
      output += String(chunk);
    });
    psql.stderr.on("data", (chunk) => {
      error += String(chunk);
    });
    const [code] = (await once(psql, "close")) as [number | null];
    if (code !== 0) throw new Error(error);
    return output.trim();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    await rm(this.#place, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
  }
}
