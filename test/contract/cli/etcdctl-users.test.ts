// @module-tag auth
// @module-tag cli
// @module-tag compatibility
// @module-tag needs/servers

import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { serverKinds } from "../../support/each-server.ts";
import { LONG_TIMEOUTS } from "../../support/etcdctl.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer, etcdctl, etcdServer, missingOf } from "../../support/tools.ts";

const ROOT = ["--user", "root:toor"];
const SHOP = ["--user", "shop:s"];

/** What an administrator types, in order, and what etcdctl 3.4 prints. */
const SESSION: readonly (readonly [args: readonly string[], printed: string])[] = [
  [["user", "add", "root:toor"], "User root created"],
  [["user", "add", "shop:s"], "User shop created"],
  [["user", "add", "shop:s"], "etcdserver: user name already exists"],
  [["role", "add", "shop"], "Role shop created"],
  [["role", "grant-permission", "shop", "readwrite", "shop/", "--prefix"], "Role shop updated"],
  [["role", "grant-permission", "shop", "read", "motd"], "Role shop updated"],
  [["user", "grant-role", "shop", "shop"], "Role shop is granted to user shop"],
  [["auth", "enable"], "Authentication Enabled"],
  [["get", "motd"], "etcdserver: user name is empty"],
  [["put", "shop/1", "x", ...SHOP], "OK"],
  [["get", "shop/", "--prefix", ...SHOP], "shop/1\nx"],
  [["put", "motd", "x", ...SHOP], "etcdserver: permission denied"],
  [["get", "", "--prefix", ...SHOP], "etcdserver: permission denied"],
  [["put", "a", "x", "--user", "shop:wrong"], "invalid user ID or password"],
  [
    ["role", "get", "shop", ...SHOP],
    "Role shop\nKV Read:\n\tmotd\n\t[shop/, shop0) (prefix shop/)",
  ],
  [["user", "get", "shop", ...ROOT], "User: shop\nRoles: shop"],
  [["user", "list", ...ROOT], "root\nshop"],
  [["user", "list", ...SHOP], "etcdserver: permission denied"],
  [["role", "list", ...ROOT], "root\nshop"],
  [["role", "revoke-permission", "shop", "motd", ...ROOT], "Permission of key motd is revoked"],
  [["user", "revoke-role", "shop", "shop", ...ROOT], "Role shop is revoked from user shop"],
  [["get", "shop/1", ...SHOP], "etcdserver: permission denied"],
  [["user", "delete", "root", ...ROOT], "etcdserver: invalid auth management"],
  [["user", "delete", "shop", ...ROOT], "User shop deleted"],
  [["role", "delete", "shop", ...ROOT], "Role shop deleted"],
  [["auth", "disable", ...ROOT], "Authentication Disabled"],
  [["get", "shop/1"], "shop/1\nx"],
];

describe.each(serverKinds)("etcdctl's auth, user and role, against %s", (kind) => {
  const missing = missingOf([etcdctl, kind === "etcd" ? etcdServer : conclaveServer]);
  let server: ProcessCluster;
  beforeAll(async () => {
    if (missing === "") server = await ProcessCluster.start({ kind, members: 3 });
  }, 60_000);
  afterAll(() => server?.[Symbol.asyncDispose]());

  test.skipIf(missing !== "")(
    `a service is granted access to its keys, and loses it${missing}`,
    async () => {
      let endpoint = "";
      for (const [at, [args, printed]] of SESSION.entries()) {
        // Each command goes to a different member, because users and tokens are cluster-wide. The last one stays: another member refuses
        // anonymous calls until it has applied `auth disable`.
        if (at < SESSION.length - 1) endpoint = server.nextMember().endpoint;
        const all = [...LONG_TIMEOUTS, "--endpoints", endpoint, ...args];
        const env = { PATH: process.env.PATH, ETCDCTL_API: "3" };
        const { stdout, stderr } = await runCommand(etcdctl.path, all, { env });
        expect([args.join(" "), stdout + stderr]).toEqual([
          args.join(" "),
          expect.stringContaining(printed),
        ]);
      }
    },
    120_000,
  );
});
