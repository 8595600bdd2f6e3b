// @module-tag network
// @module-tag needs/node
// @module-tag needs/servers

import { type ChildProcess, spawn } from "node:child_process";
import { type Client, connect } from "@conclave/client";
import { grpcTransport } from "@conclave/client/grpc-js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { etcdServer, missingOf } from "../../support/tools.ts";

const missing = missingOf([etcdServer]);

describe.skipIf(missing !== "")(`SDK through etcd grpc-proxy${missing}`, () => {
  let deployment: ProcessCluster | undefined;
  let proxy: ChildProcess | undefined;
  let endpoint = "";

  beforeAll(async () => {
    deployment = await ProcessCluster.start({ kind: "etcd" });
    const [port] = await freePorts(1);
    endpoint = `127.0.0.1:${port}`;
    const members = deployment.endpoints.join();
    const args = ["grpc-proxy", "start", "--endpoints", members, "--listen-addr", endpoint];
    proxy = spawn(etcdServer.path, args, { stdio: "ignore" });
    await using _ = await eventually(() => connect(endpoint));
  }, 60_000);

  afterAll(async () => {
    proxy?.kill("SIGKILL");
    await deployment?.[Symbol.asyncDispose]();
  });

  const both = async (transport: Parameters<typeof connect>[1]) => [
    await connect(endpoint, transport),
    await connect(endpoint, transport),
  ];

  describe.each([
    ["our transport", {}],
    ["grpc-js", { transport: grpcTransport() }],
  ] as const)("over %s", (name, options) => {
    const withClients = async (use: (one: Client, two: Client) => Promise<void>) => {
      const [one, two] = await both({ ...options, namespace: `${name}/` });
      try {
        await use(one!, two!);
      } finally {
        await Promise.all([one!.close(), two!.close()]);
      }
    };

    test("watches receive their own events, starting now or in the past", () =>
      withClients(async (client, writer) => {
        const watches = [client.watch("a/"), client.watch("b/"), client.watch("a/")];
        for (const watch of watches) await watch.started();
        const { revision } = await writer.kv.put("a/1", "x");
        await writer.kv.put("b/1", "y");
        watches.push(client.watch("a/", { from: revision }));
        const seen = await Promise.all(watches.map(async (watch) => (await watch.next()).value));
        expect(seen.map((event) => event?.keyText)).toEqual(["a/1", "b/1", "a/1", "a/1"]);
      }));

    test("a contended lock is held by one client at a time", () =>
      withClients(async (one, two) => {
        let inside = 0;
        let holders = 0;
        const hold = (client: Client) =>
          client.locks.request("job", async () => {
            inside += 1;
            expect(inside).toBe(1);
            holders += 1;
            await new Promise((resolve) => setTimeout(resolve, 20));
            inside -= 1;
          });
        await Promise.all([one, two, one, two].map(hold));
        expect(holders).toBe(4);
      }));
  });
});
