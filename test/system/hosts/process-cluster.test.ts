// @module-tag tooling
// @module-tag needs/processes

import type { Client } from "@conclave/client";
import { expect, test } from "vitest";
import { separateHosts } from "../../support/hosts/network.ts";
import { SdkProcess } from "../../support/hosts/sdk-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { builtClient, conclaveServer, etcdServer, missingOf } from "../../support/tools.ts";

for (const [kind, server] of [
  ["conclave", conclaveServer],
  ["etcd", etcdServer],
] as const) {
  const missing = missingOf([server, builtClient, separateHosts]);

  test.skipIf(missing !== "")(
    `${kind} forms a cluster on separate hosts, which the test and a program on a host both reach${missing}`,
    async () => {
      await using cluster = await ProcessCluster.start({ kind, members: 3, hasHosts: true });
      const app = await SdkProcess.start<{ client: Client }>(cluster.network, "app");
      await app.run(async ({ sdk, state }, urls) => {
        state.client = await sdk.connect(urls, { timeout: "30s" });
        await state.client.kv.put("key", "value");
      }, cluster.urls);
      const { endpoint } = await cluster.leader();
      const body = JSON.stringify({ key: btoa("key") });
      const response = await fetch(`http://${endpoint}/v3/kv/range`, { method: "POST", body });
      expect(await response.json()).toMatchObject({ kvs: [{ value: btoa("value") }] });
      const refused = app.run(({ state }) => state.client.kv.put("", ""));
      await expect(refused).rejects.toThrow(/key/);
    },
    120_000,
  );
}
