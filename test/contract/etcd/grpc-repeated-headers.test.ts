// @module-tag network
// @module-tag compatibility
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { RawClient, refusalOf } from "../../support/raw-client.ts";

describeEachServer(
  "gRPC with a repeated header",
  (server) => {
    // python-etcd3 sends its token both as metadata and as call credentials.
    test("the first token identifies the caller", async () => {
      using client = new RawClient(server.deployment.nextMember().endpoint);
      const root = { name: "root", password: "secret" };
      await client.call("Auth.UserAdd", root);
      await client.call("Auth.RoleAdd", { name: "root" });
      await client.call("Auth.UserGrantRole", { user: "root", role: "root" });
      await client.call("Auth.AuthEnable", {});
      const { token } = await client.call("Auth.Authenticate", root);
      const put = (...values: string[]) =>
        client.call("KV.Put", { key: "a" }, { metadata: { token: values } });
      await put(token, token);
      await put(token, "wrong");
      expect(await refusalOf(put("wrong", token))).toEqual({
        code: "UNAUTHENTICATED",
        text: "etcdserver: invalid auth token",
      });
    });
  },
  { sizes: [1], hasOwnServer: true },
);
