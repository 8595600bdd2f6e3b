import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { type Client, connect } from "@conclave/client";
import { startServer } from "@conclave/server";
import { onTestFinished } from "vitest";
import { IN_MEMORY } from "../../../packages/server/src/testing/running-member.ts";
import { type AuthServerOptions, jwtProvider } from "../../support/auth-server.ts";
import { CertificateAuthority } from "../../support/certificates.ts";
import type { Tenant } from "./tenant.ts";

export const PASSWORD = "secret";
const TIMEOUT = "60s";

export interface SharedMember {
  /** Without and with TLS. */
  readonly urls: readonly string[];
  readonly ca: Buffer;
  readonly rootToken: string;
  /** Connects the SDK until the test ends. */
  connectAs(username: string): Promise<Client>;
}

/**
 * Starts a member with the tenants' data and users, and signs them in. It runs in this process,
 * because only the code that Vitest loads gets the edits of a mutant.
 */
export async function startSharedMember(
  tenants: readonly Tenant[],
  tokens: AuthServerOptions["tokens"],
): Promise<SharedMember> {
  const authority = await CertificateAuthority.create();
  onTestFinished(() => authority[Symbol.asyncDispose]());
  const server = await startServer({
    ...IN_MEMORY,
    ...(await authority.issue("localhost", "127.0.0.1")),
    listenClientUrls: ["http://127.0.0.1:0", "https://127.0.0.1:0"],
    bcryptCost: 4,
    ...(tokens === "jwt"
      ? { authToken: await jwtProvider(authority.directory, "1h") }
      : { authTokenTtlSeconds: 3_600 }),
  });
  onTestFinished(() => server.close());
  const url = server.clientUrls[0]!;
  await populate(url, tenants);

  const signIn = async (path: string, name: string): Promise<Response> => {
    const body = JSON.stringify({ name, password: PASSWORD });
    const response = await fetch(url + path, { method: "POST", body });
    assert.equal(response.status, 200);
    return response;
  };
  const tokenOf = async (name: string): Promise<string> =>
    Object(await (await signIn("/v3/auth/authenticate", name)).json()).token;
  for (const tenant of tenants) {
    tenant.token = await tokenOf(tenant.name);
    const { headers } = await signIn("/ui/api/session", tenant.name);
    tenant.cookie = headers.get("set-cookie")!.split(";")[0]!;
  }
  return {
    urls: server.clientUrls,
    ca: await readFile(authority.ca.certFile),
    rootToken: await tokenOf("root"),
    async connectAs(username) {
      const auth = { username, password: PASSWORD };
      const client = await connect(url, { auth, timeout: TIMEOUT });
      onTestFinished(() => client.close());
      return client;
    },
  };
}

async function populate(url: string, tenants: readonly Tenant[]): Promise<void> {
  await using client = await connect(url, { timeout: TIMEOUT });
  const { users, kv } = client;
  for (const name of ["root", ...tenants.map((tenant) => tenant.name)]) {
    await users.addRole(name);
    await users.add(name, PASSWORD);
    await users.grantRole(name, name);
  }
  for (const tenant of tenants) {
    await users.grantPermission(tenant.name, "readwrite", { prefix: tenant.prefix });
    const keys = [...tenant.large, ...tenant.small, ...tenant.changing];
    await Promise.all(keys.map((key) => kv.put(key, tenant.valueAt(key))));
  }
  await users.enableAuth();
}
