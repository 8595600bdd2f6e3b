// @module-tag auth
// @module-tag needs/processes

import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { expect, test } from "vitest";
import { runningMember } from "../../../packages/server/src/testing/running-member.ts";
import { PROXIES, PROXY_NAMES, startProxy } from "../../support/http2-proxy.ts";
import { missingOf } from "../../support/tools.ts";

for (const name of PROXY_NAMES) {
  const missing = missingOf([PROXIES[name].tool]);
  test.skipIf(missing !== "")(
    `a member serves ${name} with the manual's settings only while it has users${missing}`,
    async () => {
      const { server } = await runningMember({ bcryptCost: 4 });
      const auth = { username: "root", password: "root" };
      await using local = await connect(server.clientUrls, { auth });
      await local.users.addRole("root");
      await local.users.add("root", "root");
      await local.users.grantRole("root", "root");
      await local.users.enableAuth();
      await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-proxy-"));
      const endpoints = server.clientUrls.map((url) => new URL(url).host);
      await using proxy = await startProxy(name, {
        endpoints,
        directory: directory.path,
        namesClient: true,
      });
      await using remote = await connect(proxy.url, { auth });
      await remote.kv.put("key", "value");

      await local.users.disableAuth();
      await expect(remote.kv.get("key")).rejects.toThrow(/a proxy has forwarded.*delete all keys$/);
    },
  );
}
