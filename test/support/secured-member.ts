import { type ConnectOptions, connect } from "@conclave/client";
import { type RunningServer, type ServerOptions, startServer } from "@conclave/server";
import { vi } from "vitest";
import { IN_MEMORY } from "../../packages/server/src/testing/running-member.ts";
import type { CertificateAuthority } from "./certificates.ts";
import { freePorts } from "./free-ports.ts";

export const PASSWORD = "secret";

/** How an application reaches the cluster. */
export interface Access {
  readonly endpoint: string;
  readonly caFile?: string | undefined;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly namespace: string;
  readonly auth?: { readonly username: string; readonly password: string } | undefined;
}

export function optionsOf({ caFile, certFile, keyFile, namespace, auth }: Access): ConnectOptions {
  const tls = caFile && { caFile, ...(certFile && keyFile && { certFile, keyFile }) };
  return { namespace, ...(tls && { tls }), ...(auth && { auth }) };
}

export function flagsOf({
  endpoint,
  caFile,
  certFile,
  keyFile,
  namespace,
  auth,
}: Access): string[] {
  return [
    ...["--endpoints", endpoint],
    ...(caFile ? ["--cacert", caFile] : []),
    ...(certFile && keyFile ? ["--cert", certFile, "--key", keyFile] : []),
    ...(namespace ? ["--namespace", namespace] : []),
    ...(auth ? ["--user", `${auth.username}:${auth.password}`] : []),
  ];
}

const freePeerUrl = async () => `http://127.0.0.1:${(await freePorts(1))[0]}`;

/**
 * Starts a member with TLS. If it has users, `shop` may use the prefix `shop/`, and `viewer` may only read it.
 * @returns the access of `shop`, and a client with full access
 */
export async function startSecuredMember(
  authority: CertificateAuthority,
  hasUsers: boolean,
  options: ServerOptions = {},
) {
  const pair = await authority.issue("localhost", "127.0.0.1");
  const listenClientUrls = ["https://127.0.0.1:0"];
  const server = await startServer({
    ...IN_MEMORY,
    ...pair,
    name: "first",
    listenPeerUrls: [await freePeerUrl()],
    listenClientUrls,
    bcryptCost: 4,
    ...options,
  });
  const [endpoint = ""] = server.clientUrls;
  const open = { endpoint, caFile: authority.ca.certFile, ...(options.trustedCaFile && pair) };
  const accessOf = (username: string, namespace: string): Access => ({
    ...open,
    namespace,
    auth: hasUsers ? { username, password: PASSWORD } : undefined,
  });
  if (hasUsers) await addUsers({ ...open, namespace: "" });
  const rootAccess = accessOf("root", "");
  const root = await connect(endpoint, { ...optionsOf(rootAccess), timeout: "30s" });
  return {
    access: accessOf("shop", "shop/"),
    rootAccess,
    root,
    /** Adds a second voter. */
    async addMember(): Promise<RunningServer> {
      const peerUrl = await freePeerUrl();
      await root.admin.addMember([peerUrl]);
      const second = await startServer({
        ...IN_MEMORY,
        name: "second",
        listenPeerUrls: [peerUrl],
        initialCluster: `first=${server.peerUrls[0]},second=${peerUrl}`,
        initialClusterState: "existing",
      });
      await second.ready;
      await using client = await connect(second.clientUrls, {
        ...(hasUsers && { auth: { username: "root", password: PASSWORD } }),
      });
      await vi.waitUntil(async () => !(await client.admin.status()).isLearner, 30_000);
      return second;
    },
    async [Symbol.asyncDispose]() {
      await root.close();
      await server.close();
    },
  };
}

export type SecuredMember = Awaited<ReturnType<typeof startSecuredMember>>;

async function addUsers(access: Access): Promise<void> {
  await using client = await connect(access.endpoint, { ...optionsOf(access), timeout: "30s" });
  const { users } = client;
  for (const name of ["root", "shop", "viewer"]) {
    await users.addRole(name);
    await users.add(name, PASSWORD);
    await users.grantRole(name, name);
  }
  await users.grantPermission("shop", "readwrite", { prefix: "shop/" });
  await users.grantPermission("viewer", "read", { prefix: "shop/" });
  await users.enableAuth();
}
