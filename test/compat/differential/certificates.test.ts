// @module-tag tls
// @module-tag compatibility
// @module-tag needs/cores

import { readFile } from "node:fs/promises";
import { Status } from "@conclave/base";
import { createChannel } from "@conclave/rpc";
import { Auth, KV, type MethodDescriptor, PermissionType } from "@conclave/wire";
import { describe, expect, onTestFinished, test } from "vitest";
import { CertificateAuthority, pemOf } from "../../support/certificates.ts";
import { freePorts } from "../../support/free-ports.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, etcdServer, missingOf, openssl } from "../../support/tools.ts";

const SERVER_NAME = "member.test";
const missing = missingOf([etcdServer, conclaveServer, openssl]);

/** The outcome of a put with a certificate for each common name. The certificate of `revoked` is on the revocation list. */
async function outcomesOf(kind: ServerKind): Promise<Readonly<Record<string, string>>> {
  const authority = await CertificateAuthority.create();
  onTestFinished(() => authority[Symbol.asyncDispose]());
  const { certFile, keyFile } = await authority.issue(SERVER_NAME);
  const names = ["root", "shop", "stranger", "revoked"];
  const pairs = new Map<string, Awaited<ReturnType<typeof authority.issue>>>();
  for (const name of names) pairs.set(name, await authority.issue(name));
  const revoked = await authority.revoke(pairs.get("revoked")!);
  const [tlsPort = 0] = await freePorts(1);
  const endpoint = `https://127.0.0.1:${tlsPort}`;
  const cluster = await ProcessCluster.start({
    kind,
    each: ({ clientPort }) => ({
      flags: [
        ...["--listen-client-urls", `http://127.0.0.1:${clientPort},${endpoint}`],
        ...["--cert-file", certFile, "--key-file", keyFile, "--client-crl-file", revoked],
        ...["--client-cert-auth", "--trusted-ca-file", authority.ca.certFile],
      ],
    }),
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const ca = await readFile(authority.ca.certFile);
  const ask = async <Request, Init>(
    name: string,
    method: MethodDescriptor<Request, unknown, Init, never>,
    request: Init,
  ): Promise<string> => {
    const tls = { ca, servername: SERVER_NAME, ...(await pemOf(pairs.get(name)!)) };
    const channel = createChannel({ endpoints: [endpoint], tls });
    try {
      return await new Promise((resolve) => {
        const body = method.request.encode(request);
        channel.unary(method.path, body, { timeoutMs: 5_000 }, ({ code, message }, answer) => {
          const isCut = code === Status.UNAVAILABLE || code === Status.DEADLINE_EXCEEDED;
          resolve(answer !== null ? "OK" : isCut ? "no connection" : `${code} ${message}`);
        });
      });
    } finally {
      channel.close();
    }
  };
  // etcd before 3.5 requires a password. These are never used.
  for (const name of ["root", "shop", "revoked"]) {
    expect(await ask("root", Auth.UserAdd, { name, password: "unused" })).toBe("OK");
    expect(await ask("root", Auth.RoleAdd, { name })).toBe("OK");
    expect(await ask("root", Auth.UserGrantRole, { user: name, role: name })).toBe("OK");
  }
  const key = Buffer.from("k");
  const perm = { permType: PermissionType.READWRITE, key } as const;
  for (const name of ["shop", "revoked"]) {
    expect(await ask("root", Auth.RoleGrantPermission, { name, perm })).toBe("OK");
  }
  expect(await ask("root", Auth.AuthEnable, {})).toBe("OK");
  const outcomes: Record<string, string> = {};
  for (const name of names) outcomes[name] = await ask(name, KV.Put, { key });
  return outcomes;
}

describe.skipIf(missing !== "")(`client certificate authentication${missing}`, () => {
  test("accepts and rejects the same users as etcd", { timeout: 60_000 }, async () => {
    const [etcd, conclave] = [await outcomesOf("etcd"), await outcomesOf("conclave")];
    expect(conclave).toEqual(etcd);
    expect(conclave).toMatchObject({ root: "OK", shop: "OK", revoked: "no connection" });
    expect(conclave.stranger).toContain("permission denied");
  });
});
