import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, isAbsolute, join } from "node:path";
import { eventually } from "./eventually.ts";
import { freePorts } from "./free-ports.ts";
import { RunningCommand, runCommand } from "./run-command.ts";
import { rclone, seaweedfs } from "./tools.ts";

const PATIENCE_MS = 120_000;
const KEYS = { accessKey: "test-access-key", secretKey: "test-secret-key" };
const PARTS = ["s3", "master", "volume", "filer"];
const PORT_FLAGS = PARTS.flatMap((part) => [`-${part}.port`, `-${part}.port.grpc`]);

/** SeaweedFS's S3 server on loopback, with one empty bucket. Requires the tools `rclone` and `seaweedfs`. */
export class S3Server implements AsyncDisposable {
  /** The bucket, as rclone names it. */
  readonly remote = ":s3:backups";
  readonly port: number;
  /** The variables with which rclone is found, and reaches the server. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #server: RunningCommand;
  readonly #directory: string;
  readonly #prefix: readonly string[];
  /** No flag moves these into the directory. */
  readonly #sockets: readonly string[];

  private constructor(
    server: RunningCommand,
    ports: readonly number[],
    directory: string,
    prefix: readonly string[],
  ) {
    this.#server = server;
    this.#directory = directory;
    this.#prefix = prefix;
    this.port = ports[0]!;
    this.#sockets = PARTS.map(
      (part, at) => `/tmp/seaweedfs-${part}-grpc-${ports[2 * at + 1]}.sock`,
    );
    const places = [...(isAbsolute(rclone.path) ? [dirname(rclone.path)] : []), process.env.PATH];
    this.environment = {
      PATH: places.join(":"),
      RCLONE_CONFIG: "/dev/null",
      RCLONE_S3_PROVIDER: "SeaweedFS",
      RCLONE_S3_ENDPOINT: `http://127.0.0.1:${this.port}`,
      RCLONE_S3_ACCESS_KEY_ID: KEYS.accessKey,
      RCLONE_S3_SECRET_ACCESS_KEY: KEYS.secretKey,
      AWS_EC2_METADATA_DISABLED: "true",
    };
  }

  /** @param prefix a command that enters another network namespace, whose loopback is then used */
  static async start(prefix: readonly string[] = []): Promise<S3Server> {
    const directory = await mkdtemp(join(tmpdir(), "conclave-s3-"));
    const ports = await freePorts(PORT_FLAGS.length);
    const identities = [{ name: "test", credentials: [KEYS], actions: ["Admin", "Read", "Write"] }];
    await writeFile(join(directory, "s3.json"), JSON.stringify({ identities }));
    const [file = "", ...args] = [
      ...prefix,
      seaweedfs.path,
      `-logdir=${directory}`,
      "server",
      "-s3",
      "-ip=127.0.0.1",
      "-ip.bind=127.0.0.1",
      "-master.telemetry=false",
      "-master.volumeSizeLimitMB=64",
      "-volume.max=100",
      "-volume.minFreeSpace=0",
      "-s3.port.iceberg=0",
      `-dir=${directory}`,
      `-s3.config=${directory}/s3.json`,
      `-s3.localSocket=${directory}/s3.sock`,
      `-filer.localSocket=${directory}/filer.sock`,
      ...PORT_FLAGS.map((flag, at) => `${flag}=${ports[at]}`),
    ];
    const server = new RunningCommand(file, args, { env: { PATH: process.env.PATH } });
    process.once("exit", () => server.kill("SIGKILL"));
    const s3 = new S3Server(server, ports, directory, prefix);
    try {
      const once = ["--retries=1", "--low-level-retries=1"];
      await eventually(() => s3.rclone("mkdir", s3.remote, ...once), PATIENCE_MS, 1_000);
      return s3;
    } catch (error) {
      await s3[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** @returns the output. @throws Error if rclone fails */
  async rclone(...words: readonly string[]): Promise<string> {
    const [file = "", ...args] = [...this.#prefix, rclone.path, ...words];
    const options = { env: this.environment, timeoutMs: PATIENCE_MS };
    const { code, stdout, stderr } = await runCommand(file, args, options);
    if (code !== 0) throw new Error(`rclone ${words.join(" ")}: ${stderr}`);
    return stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server[Symbol.asyncDispose]();
    for (const path of [this.#directory, ...this.#sockets]) {
      await rm(path, { recursive: true, force: true });
    }
  }
}
