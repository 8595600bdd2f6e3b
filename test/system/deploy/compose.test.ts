import { chownSync, mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { Network, separateHosts } from "../../support/hosts/network.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer, dockerCompose, missingOf } from "../../support/tools.ts";
import { inContainer } from "../dns-bootstrap/pods.ts";
import { DEPLOY, IMAGE_USER, linkedImage, SOURCE_MOUNT } from "./image.ts";

interface Service {
  readonly build: { readonly context: string; readonly dockerfile: string };
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly healthcheck: { readonly test: readonly string[] };
  readonly ports: readonly [{ readonly host_ip: string; readonly target: number }];
  readonly volumes: readonly [{ readonly source: string; readonly target: string }];
}

const PATIENCE_MS = 120_000;
const missing = missingOf([dockerCompose, separateHosts, conclaveServer]);

test.skipIf(missing !== "").each([
  ["compose.yaml", 1],
  ["compose.three.yaml", 3],
])(
  `the services of %s become healthy, and form one cluster${missing}`,
  async (file, count) => {
    const args = ["-f", join(DEPLOY, file), "config", "--format=json"];
    const { stdout, stderr } = await runCommand(dockerCompose.path, args, {
      timeoutMs: PATIENCE_MS,
    });
    expect(stderr).toBe("");
    const services: [string, Service][] = Object.entries(JSON.parse(stdout).services);
    await using network = await Network.createIn(tmpdir(), ...services.map(([name]) => name));
    const image = linkedImage(join(network.directory, "image"));
    const spawnIn = (
      name: string,
      { volumes: [volume], environment }: Service,
      command: readonly string[],
    ) => {
      const path = join(network.directory, volume.source);
      mkdirSync(path, { recursive: true, mode: 0o700 });
      chownSync(path, IMAGE_USER, IMAGE_USER);
      const resolver = join(network.directory, "resolv.conf");
      const entering = inContainer(
        image,
        resolver,
        IMAGE_USER,
        [...SOURCE_MOUNT, path, volume.target],
        command,
      );
      return network.spawn(name, entering, { env: { ...image.env, ...environment } });
    };
    for (const [name, service] of services) {
      expect(join(service.build.context, service.build.dockerfile)).toBe(
        join(DEPLOY, "Dockerfile"),
      );
      expect(service.ports).toMatchObject([{ host_ip: "127.0.0.1" }]);
      spawnIn(name, service, [...image.entryPoint, ...service.command]);
    }
    const endpoints: string[] = [];
    for (const [name, service] of services) {
      const check = () => spawnIn(name, service, service.healthcheck.test.slice(1)).result();
      await eventually(
        async () => expect(await check()).toMatchObject({ code: 0 }),
        PATIENCE_MS,
        2_000,
      );
      endpoints.push(`127.0.0.1:${await network.forward(name, service.ports[0].target)}`);
    }
    await using client = await connect(endpoints, { timeout: PATIENCE_MS });
    await client.kv.put("greeting", "hello");
    expect(await client.admin.members()).toHaveLength(count);
  },
  3 * PATIENCE_MS,
);
