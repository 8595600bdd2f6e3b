// @module-tag deploy
// @module-tag needs/processes

import { chownSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { type Client, connect } from "@conclave/client";
import { expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { Network, separateHosts } from "../../support/hosts/network.ts";
import { type RunningCommand, runCommand } from "../../support/run-command.ts";
import {
  conclaveServer,
  dockerCompose,
  missingOf,
  rclone,
  seaweedfs,
} from "../../support/tools.ts";
import { type Image, inContainer } from "../dns-bootstrap/pods.ts";
import { startBucket } from "./bucket.ts";
import { DEPLOY, IMAGE_USER, linkedImage, SOURCE_MOUNT } from "./image.ts";

interface Service {
  readonly build: { readonly context: string; readonly dockerfile: string };
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly healthcheck: { readonly test: readonly string[] };
  readonly ports: readonly [{ readonly host_ip: string; readonly target: number }];
  readonly volumes: readonly { readonly source: string; readonly target: string }[];
}

const PATIENCE_MS = 180_000;
const missing = missingOf([dockerCompose, separateHosts, conclaveServer]);

async function servicesOf(
  file: string,
  env: NodeJS.ProcessEnv = {},
): Promise<Map<string, Service>> {
  const args = ["-f", file, "config", "--format=json"];
  const { stdout, stderr } = await runCommand(dockerCompose.path, args, {
    env: { PATH: process.env.PATH, ...env },
    timeoutMs: PATIENCE_MS,
  });
  expect(stderr).toBe("");
  return new Map(Object.entries(JSON.parse(stdout).services));
}

/** Runs the services without a container engine, each on the host with its name. */
class Project {
  readonly #network: Network;
  readonly #services: ReadonlyMap<string, Service>;
  readonly #image: Image;

  constructor(network: Network, services: ReadonlyMap<string, Service>) {
    this.#network = network;
    this.#services = services;
    this.#image = linkedImage(join(network.directory, "image"));
  }

  run(name: string, args = this.#services.get(name)!.command): RunningCommand {
    return this.#spawn(name, [...this.#image.entryPoint, ...args]);
  }

  up(): RunningCommand[] {
    return [...this.#services.keys()].map((name) => this.run(name));
  }

  async connectWhenHealthy(): Promise<Client> {
    const endpoints: string[] = [];
    for (const [name, { healthcheck, ports }] of this.#services) {
      const check = () => this.#spawn(name, healthcheck.test.slice(1)).result(PATIENCE_MS);
      await eventually(
        async () => expect(await check()).toMatchObject({ code: 0 }),
        PATIENCE_MS,
        2_000,
      );
      endpoints.push(`127.0.0.1:${await this.#network.forward(name, ports[0].target)}`);
    }
    return connect(endpoints, { timeout: PATIENCE_MS });
  }

  #spawn(name: string, command: readonly string[]): RunningCommand {
    const { volumes, environment } = this.#services.get(name)!;
    const mounts = volumes.flatMap(({ source, target }) => {
      const path = join(this.#network.directory, "volumes", source);
      mkdirSync(path, { recursive: true, mode: 0o700 });
      chownSync(path, IMAGE_USER, IMAGE_USER);
      return [path, target];
    });
    const resolver = join(this.#network.directory, "resolv.conf");
    const entering = inContainer(
      this.#image,
      resolver,
      IMAGE_USER,
      [...SOURCE_MOUNT, ...mounts],
      command,
    );
    return this.#network.spawn(name, entering, { env: { ...this.#image.env, ...environment } });
  }
}

test.skipIf(missing !== "").each([
  ["compose.yaml", 1],
  ["compose.three.yaml", 3],
])(
  `the services of %s become healthy, and form one cluster${missing}`,
  async (file, count) => {
    const services = await servicesOf(join(DEPLOY, file));
    for (const { build, ports } of services.values()) {
      expect(join(build.context, build.dockerfile)).toBe(join(DEPLOY, "Dockerfile"));
      expect(ports).toMatchObject([{ host_ip: "127.0.0.1" }]);
    }
    await using network = await Network.createIn(tmpdir(), ...services.keys());
    const project = new Project(network, services);
    project.up();
    await using client = await project.connectWhenHealthy();
    await client.kv.put("greeting", "hello");
    expect(await client.admin.members()).toHaveLength(count);
  },
  3 * PATIENCE_MS,
);

const missingForCopies = missing || missingOf([rclone, seaweedfs]);

test.skipIf(missingForCopies !== "")(
  `COPY_BACKUPS_TO copies the backups, from which the README restores the cluster${missingForCopies}`,
  async () => {
    await using network = await Network.createIn(tmpdir(), "m1", "m2", "m3");
    await network.addHosts("bucket");
    await using bucket = await startBucket(
      network.commandOn("bucket"),
      network.addressOf("bucket"),
    );
    const file = join(DEPLOY, "compose.three.yaml");
    const env = { ...parseEnv(bucket.settings), COPY_BACKUPS_TO: bucket.server.remote };
    const project = new Project(network, await servicesOf(file, env));
    const stop = async (members: readonly RunningCommand[]): Promise<void> => {
      for (const member of members) await member[Symbol.asyncDispose]();
    };
    const volumes = join(network.directory, "volumes");

    let members = project.up();
    let fence: number;
    {
      await using client = await project.connectWhenHealthy();
      await client.kv.put("order", "paid");
      fence = await client.locks.request("payout", (lock) => Number(lock.fence));
    }
    // Without earlier backups, a member writes one when it starts.
    await stop(members);
    rmSync(join(volumes, "backups"), { recursive: true });
    members = project.up();
    await eventually(
      async () => {
        const copies = [
          ...(await bucket.server.rclone("lsf", env.COPY_BACKUPS_TO)).matchAll(/-r(\d+)\./g),
        ];
        expect(Math.max(...copies.map(([, revision]) => Number(revision)))).toBeGreaterThan(fence);
      },
      PATIENCE_MS,
      2_000,
    );
    await stop(members);
    rmSync(volumes, { recursive: true });

    for (const member of project.up())
      expect(await member.result(PATIENCE_MS)).toMatchObject({ code: 2 });
    const [, script] = [
      ...readFileSync(join(DEPLOY, "README.md"), "utf8").matchAll(/```bash\n([^`]*)```/g),
    ].at(-1)!;
    const { stdout } = await runCommand("/bin/sh", ["-c", `docker() { echo "$@"; }\n${script}`], {
      env,
    });
    for (const [, name, args] of stdout.matchAll(/^compose run --rm (\S+) (.*)$/gm)) {
      expect(await project.run(name!, args!.split(" ")).result(PATIENCE_MS)).toMatchObject({
        code: 0,
      });
    }
    project.up();
    await using client = await project.connectWhenHealthy();
    expect(await client.kv.get("order")).toMatchObject({ text: "paid" });
    expect(await client.locks.request("payout", (lock) => Number(lock.fence))).toBeGreaterThan(
      fence,
    );
  },
  6 * PATIENCE_MS,
);
