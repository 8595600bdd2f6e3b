// @module-tag compatibility
// @module-tag needs/processes

import { beforeAll, expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { buildGoProgram, goWithEtcd } from "../../support/go-program.ts";
import { runCommand } from "../../support/run-command.ts";

describeEachServer(
  "service discovery with Go's naming package",
  (server) => {
    const clients = clientsOf(server);
    let program = "";
    beforeAll(() => {
      program = buildGoProgram("compat/interop/go-naming", "go-naming");
    }, 240_000);

    async function go(command: string, ...args: readonly string[]): Promise<string> {
      const all = [command, server.deployment.endpoints[0]!, ...args];
      const { code, stdout, stderr } = await runCommand(program, all);
      if (code !== 0) throw new Error(stderr);
      return stdout;
    }

    test("Go sees our instances, and we see Go's, with their weight and zone", async () => {
      const client = await clients.connect();
      const service = `${clients.namespace}catalog`; // Go's client has no namespaces.
      const instance = { addr: "ours:1", weight: 2, zone: "a", meta: { version: 1 } };
      await using _ours = await client.services.register("catalog", instance, { drain: 0 });
      await go("add", service, "theirs:1");
      expect(JSON.parse(await go("list", service))).toEqual({
        [`${service}/ours:1`]: {
          Addr: "ours:1",
          Metadata: {
            instance: expect.any(String),
            status: "up",
            weight: 2,
            zone: "a",
            meta: { version: 1 },
          },
        },
        [`${service}/theirs:1`]: {
          Addr: "theirs:1",
          Metadata: { weight: 3, zone: "b", by: "go" },
        },
      });
      await using catalog = await client.services.use("catalog");
      expect(catalog.endpoints).toMatchObject([
        { addr: "ours:1", weight: 2, zone: "a", meta: { version: 1 } },
        { addr: "theirs:1", weight: 3, zone: "b", meta: { weight: 3, zone: "b", by: "go" } },
      ]);
      expect(catalog.invalid.size).toBe(0);
    });

    test("Go does not see an unhealthy instance, even under a prefix that includes its health record", async () => {
      const client = await clients.connect();
      await using _up = await client.services.register("catalog", { addr: "up:1" }, { drain: 0 });
      await using _sick = await client.services.register(
        "catalog",
        { addr: "sick:1" },
        { health: () => false },
      );
      await expect.poll(() => client.kv.count("conclave.health/")).toBe(1);
      for (const target of [`${clients.namespace}catalog`, clients.namespace.slice(0, -1)]) {
        expect(Object.keys(JSON.parse(await go("list", target)))).toEqual([
          `${clients.namespace}catalog/up:1`,
        ]);
      }
    });
  },
  { sizes: [1], needs: [goWithEtcd] },
);
