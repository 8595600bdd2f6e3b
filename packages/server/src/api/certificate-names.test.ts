// @module-tag auth
// @module-tag tls
// @module-tag needs/node
// @module-tag slow

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Status } from "@conclave/base";
import { createChannel } from "@conclave/rpc";
import { Auth, KV, type MethodDescriptor, PermissionType, Watch } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ServerOptions } from "../config/options.ts";
import { startServer } from "../lifecycle/server.ts";
import { silentLogger } from "../observe/logger.ts";
import { bytes, CallFailure, IN_MEMORY, text } from "../testing/running-member.ts";
import {
  createAuthority,
  type IssuedCertificate,
  issueCertificate,
} from "../tls/issue-certificate.ts";
import { SIGN_IN_AGAIN } from "./continued-access.ts";

/** A member that requires client certificates. */
async function memberWithTls(options: ServerOptions = {}) {
  const directory = await mkdtemp(join(tmpdir(), "conclave-names-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const authority = await createAuthority({ commonName: "an authority", days: 30 });
  const issue = (commonName: string) =>
    issueCertificate(authority, { commonName, hosts: ["127.0.0.1"], days: 30 });
  const own = await issue("m1");
  const fileOf = async (name: string, content: string): Promise<string> => {
    const file = join(directory, name);
    await writeFile(file, content);
    return file;
  };
  const warn = vi.fn();
  const settings = {
    ...IN_MEMORY,
    listenClientUrls: ["https://127.0.0.1:0"],
    certFile: await fileOf("own.crt", own.cert),
    keyFile: await fileOf("own.key", own.key),
    trustedCaFile: await fileOf("ca.crt", authority.cert),
    bcryptCost: 4,
    ...options,
  };
  const server = await startServer(settings, { logger: { ...silentLogger, warn } });
  onTestFinished(() => server.close());
  /** Makes calls with the certificate. */
  const callerWith = ({ cert, key }: IssuedCertificate) => {
    const tls = { ca: authority.cert, cert, key };
    const channel = createChannel({ endpoints: server.clientUrls, tls });
    onTestFinished(() => channel.close());
    return <Request, Response, Init, ResponseInit>(
      method: MethodDescriptor<Request, Response, Init, ResponseInit>,
      request: Init,
      metadata: Readonly<Record<string, string>> = {},
    ): Promise<Response> =>
      new Promise((resolve, reject) => {
        const options = { timeoutMs: 10_000, metadata };
        channel.unary(method.path, method.request.encode(request), options, (status, answer) => {
          if (answer === null) reject(new CallFailure(status));
          else resolve(method.response.decode(answer));
        });
      });
  };
  /** Watches a key with a new certificate, and collects the values and the status. */
  const watchAs = async (commonName: string, watched: string): Promise<readonly string[]> => {
    const { cert, key } = await issue(commonName);
    const tls = { ca: authority.cert, cert, key };
    const channel = createChannel({ endpoints: server.clientUrls, tls });
    onTestFinished(() => channel.close());
    const seen: string[] = [];
    const onMessage = (message: Uint8Array): void => {
      seen.push(
        Watch.Watch.response
          .decode(message)
          .events.map(({ kv }) => text(kv!.value))
          .join(),
      );
    };
    channel
      .stream(Watch.Watch.path, {}, { onMessage, onEnd: ({ message }) => void seen.push(message) })
      .send(Watch.Watch.request.encode({ createRequest: { key: bytes(watched) } }));
    await expect.poll(() => seen).toEqual([""]);
    return seen;
  };
  return {
    warn,
    watchAs,
    callerAs: async (commonName: string) => callerWith(await issue(commonName)),
  };
}

// etcd: "Using TLS Common Name", of its guide to authentication.
test("a user is identified by its certificate's common name, unless it sends a token", async () => {
  const { callerAs } = await memberWithTls({ clientCertAuth: true });
  const root = await callerAs("root");
  await root(Auth.RoleAdd, { name: "shop" });
  const perm = {
    permType: PermissionType.READWRITE,
    key: bytes("shop/"),
    rangeEnd: bytes("shop0"),
  } as const;
  await root(Auth.RoleGrantPermission, { name: "shop", perm });
  await root(Auth.UserAdd, { name: "root", password: "root" });
  await root(Auth.UserAdd, { name: "shop", options: { noPassword: true } });
  for (const name of ["root", "shop"]) await root(Auth.UserGrantRole, { user: name, role: name });
  await root(Auth.AuthEnable, {});
  const [shop, stranger] = [await callerAs("shop"), await callerAs("stranger")];
  await shop(KV.Put, { key: bytes("shop/a") });
  const refused = { code: Status.PERMISSION_DENIED };
  await expect(shop(KV.Put, { key: bytes("bank/a") })).rejects.toMatchObject(refused);
  await expect(stranger(KV.Range, { key: bytes("shop/a") })).rejects.toMatchObject(refused);
  await root(KV.Put, { key: bytes("bank/a") });
  // A token takes precedence over a certificate, even if the token is invalid.
  const { token } = await stranger(Auth.Authenticate, { name: "root", password: "root" });
  await stranger(KV.Put, { key: bytes("bank/a") }, { token });
  await expect(root(KV.Put, { key: bytes("a") }, { token: "wrong.1" })).rejects.toMatchObject({
    code: Status.UNAUTHENTICATED,
  });
});

test.each([
  { options: {}, isUser: false },
  { options: { clientCertAuth: true }, isUser: true },
  { options: { clientCertAuth: true, clientCertIdentity: false }, isUser: false },
])("with $options, a certificate names a user: $isUser", async ({ options, isUser }) => {
  const { callerAs } = await memberWithTls(options);
  const root = await callerAs("root");
  await root(Auth.UserAdd, { name: "root", password: "root" });
  await root(Auth.UserGrantRole, { user: "root", role: "root" });
  await root(Auth.AuthEnable, {});
  const outcome = await root(KV.Put, { key: bytes("a") }).then(() => "OK", String);
  expect(outcome).toContain(isUser ? "OK" : "user name is empty");
});

test("when authentication is enabled, a watch continues only if its certificate names a user", async () => {
  const { callerAs, watchAs } = await memberWithTls({ clientCertAuth: true });
  const root = await callerAs("root");
  await root(Auth.UserAdd, { name: "root", password: "root" });
  await root(Auth.UserGrantRole, { user: "root", role: "root" });
  const seen = [await watchAs("root", "a"), await watchAs("host-7", "a")];
  await root(Auth.AuthEnable, {});
  await root(KV.Put, { key: bytes("a"), value: bytes("later") });
  await expect
    .poll(() => seen.map((each) => each.slice(1)))
    .toEqual([["later"], [SIGN_IN_AGAIN.message]]);
});
