// @module-tag auth
// @module-tag compatibility
// @module-tag needs/cores

import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { resolveServerConfig } from "../../../packages/server/src/config/resolve.ts";
import { silentLogger } from "../../../packages/server/src/observe/logger.ts";
import { issueCertificate } from "../../../packages/server/src/tls/issue-certificate.ts";
import { TlsCertificate } from "../../../packages/server/src/tls/tls-certificate.ts";
import { CertificateAuthority, type KeyPair, pemOf } from "../../support/certificates.ts";
import { freePorts } from "../../support/free-ports.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer, etcdServer, missingOf, openssl } from "../../support/tools.ts";

const timeout = 120_000;
const KINDS = ["etcd", "conclave"] as const;

async function disposed(creating: Promise<CertificateAuthority>): Promise<CertificateAuthority> {
  const authority = await creating;
  onTestFinished(() => authority[Symbol.asyncDispose]());
  return authority;
}

/** Starts a member with a cleartext URL, and with a TLS URL if the flags have a certificate. */
async function start(kind: ServerKind, flags: readonly string[]) {
  const [tlsPort = 0] = await freePorts(1);
  const tlsUrl = `https://127.0.0.1:${tlsPort}`;
  const more = flags.includes("--cert-file") ? `,${tlsUrl}` : "";
  const cluster = await ProcessCluster.start({
    kind,
    each: ({ clientPort }) => ({
      flags: ["--listen-client-urls", `http://127.0.0.1:${clientPort}${more}`, ...flags],
    }),
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  return { url: cluster.urls[0]!, tlsUrl };
}

const missing = missingOf([etcdServer, conclaveServer, openssl]);

describe.skipIf(missing !== "")(`credentials, compared with etcd${missing}`, { timeout }, () => {
  test.each(["RS256", "PS384", "ES256"])("each accepts the other's %s tokens", async (method) => {
    const { directory } = await disposed(CertificateAuthority.create());
    const { privateKey, publicKey } =
      method === "ES256"
        ? generateKeyPairSync("ec", { namedCurve: "P-256" })
        : generateKeyPairSync("rsa", { modulusLength: 2048 });
    const [keyFile, publicFile] = [join(directory, "jwt.key"), join(directory, "jwt.pub")];
    const type = method === "ES256" ? "sec1" : "pkcs1";
    await writeFile(keyFile, privateKey.export({ type, format: "pem" }));
    await writeFile(publicFile, publicKey.export({ type: "spki", format: "pem" }));
    const jwt = `jwt,sign-method=${method},priv-key=${keyFile},pub-key=${publicFile}`;
    const signedIn: { url: string; token: string }[] = [];
    for (const kind of KINDS) {
      const { url } = await start(kind, ["--auth-token", jwt, "--bcrypt-cost", "4"]);
      await using client = await connect(url);
      await client.users.add("root", "secret");
      await client.users.addRole("root");
      await client.users.grantRole("root", "root");
      await client.users.enableAuth();
      const body = JSON.stringify({ name: "root", password: "secret" });
      const response = await fetch(`${url}/v3/auth/authenticate`, { method: "POST", body });
      signedIn.push({ url, token: ((await response.json()) as { token: string }).token });
    }
    for (const [index, { url }] of signedIn.entries()) {
      const headers = { authorization: signedIn[1 - index]!.token };
      const response = await fetch(`${url}/v3/auth/user/list`, {
        method: "POST",
        headers,
        body: "{}",
      });
      expect(await response.json()).toMatchObject({ users: ["root"] });
    }
  });

  test.each(KINDS)("%s and the SDK trust an intermediate CA without its root", async (kind) => {
    const root = await disposed(CertificateAuthority.create());
    const trusted = await disposed(root.intermediate());
    const sibling = await disposed(root.intermediate(["-subj", "/CN=sibling"]));
    const forServers = await disposed(
      root.intermediate(["-subj", "/CN=servers", "-addext", "extendedKeyUsage=serverAuth"]),
    );
    const [ca, serversCa] = [await pemOf(trusted.ca), await pemOf(forServers.ca)];
    const caFile = join(root.directory, "trusted.crt");
    await writeFile(caFile, Buffer.concat([ca.cert, serversCa.cert]));
    const { certFile, keyFile } = await trusted.issue("member.test", "127.0.0.1");
    const { tlsUrl } = await start(kind, [
      ...["--cert-file", certFile, "--key-file", keyFile],
      ...["--client-cert-auth", "--trusted-ca-file", caFile],
    ]);
    const put = async (issuer: CertificateAuthority): Promise<void> => {
      const { cert, key } = await pemOf(await issuer.issue("app"));
      const chain = Buffer.concat([cert, await readFile(issuer.ca.certFile)]);
      await using client = await connect(tlsUrl, { tls: { ca: ca.cert, cert: chain, key } });
      await client.kv.put("key", "value");
    };
    await put(trusted);
    await Promise.all(
      [root, sibling, forServers].map((issuer) =>
        expect(put(issuer)).rejects.toMatchObject({ code: "UNAVAILABLE" }),
      ),
    );
  });
});

const noOpenssl = missingOf([openssl]);

describe.skipIf(noOpenssl !== "")(`files made by openssl${noOpenssl}`, { timeout }, () => {
  const KEY_TYPES = {
    "P-256": [],
    "P-384": ["-pkeyopt", "ec_paramgen_curve:secp384r1"],
    RSA: null,
  } as const;

  async function authorityWith(type: keyof typeof KEY_TYPES): Promise<CertificateAuthority> {
    const subject = ["-subj", "/C=DE/O=Müller, Inc./CN=test", "-utf8"];
    const args = [...subject, "-addext", "keyUsage=keyCertSign,cRLSign"];
    const authority = await disposed(
      CertificateAuthority.create([...args, ...(KEY_TYPES[type] ?? [])]),
    );
    if (type !== "RSA") return authority;
    const { keyFile, certFile } = authority.ca;
    const rsa = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", keyFile];
    expect((await runCommand(openssl.path, [...rsa, "-out", certFile, ...args])).code).toBe(0);
    return authority;
  }

  /** Opens the peer port's TLS files with the list. */
  async function open(own: KeyPair, caFile: string, crlFile: string) {
    const { peerTls } = resolveServerConfig({
      peerCertFile: own.certFile,
      peerKeyFile: own.keyFile,
      peerTrustedCaFile: caFile,
      peerCrlFile: crlFile,
    });
    const warn = vi.fn();
    const certificate = await TlsCertificate.open(peerTls!, { ...silentLogger, warn });
    const isRevoked = async ({ certFile }: KeyPair): Promise<boolean> =>
      certificate.refusalOf(new X509Certificate(await readFile(certFile))) !== null;
    const warnings = (): string[] =>
      warn.mock.calls.map(([message]) => message).filter((text) => /revocation/.test(text));
    return { certificate, isRevoked, warnings };
  }

  const types = Object.keys(KEY_TYPES) as (keyof typeof KEY_TYPES)[];

  test.each(types)(
    "openssl strictly verifies a certificate issued with its %s CA",
    async (type) => {
      const { ca, directory } = await authorityWith(type);
      const pem = await pemOf(ca);
      const { cert } = await issueCertificate(
        { cert: String(pem.cert), key: String(pem.key) },
        { commonName: "m1", hosts: ["m1.test", "::1"], days: 1 },
      );
      await writeFile(join(directory, "m1.crt"), cert);
      const { stdout, stderr } = await runCommand(openssl.path, [
        ...["verify", "-x509_strict", "-CAfile", ca.certFile, "-purpose", "sslserver"],
        ...["-verify_hostname", "m1.test", "-verify_ip", "::1", join(directory, "m1.crt")],
      ]);
      expect(stdout + stderr).toMatch(/m1\.crt: OK/);
    },
  );

  test.each(types)("a list signed by a %s CA revokes only that CA's certificate", async (type) => {
    const authority = await authorityWith(type);
    const other = await disposed(CertificateAuthority.create());
    const serial = ["-set_serial", "0xA1"];
    const own = await authority.issue("m1");
    const revoked = await authority.issue("m2", undefined, serial);
    const list = await authority.revoke(revoked);
    const { isRevoked, warnings } = await open(own, authority.ca.certFile, list);
    expect(await isRevoked(revoked)).toBe(true);
    expect(await isRevoked(own)).toBe(false);
    expect(await isRevoked(await other.issue("m3", undefined, serial))).toBe(false);
    expect(warnings()).toEqual([]);
  });

  test.each(["-128", "-129"])("the serial number %s is revoked", async (serial) => {
    const authority = await disposed(CertificateAuthority.create());
    const own = await authority.issue("m1");
    const revoked = await authority.issue("m2", undefined, ["-set_serial", serial]);
    const { isRevoked } = await open(own, authority.ca.certFile, await authority.revoke(revoked));
    expect([await isRevoked(revoked), await isRevoked(own)]).toEqual([true, false]);
  });

  test("a long, an expired and a wrongly signed list are enforced, and a truncated one is refused", async () => {
    const authority = await disposed(CertificateAuthority.create());
    const [own, revoked] = [await authority.issue("m1"), await authority.issue("m2")];
    const openList = (file: string) => open(own, authority.ca.certFile, file);
    const long = await openList(await authority.revoke(revoked, 5_000));
    expect(await long.isRevoked(revoked)).toBe(true);

    const impostor = await disposed(CertificateAuthority.create());
    const forgedFile = await impostor.revoke(revoked);
    const forged = await openList(forgedFile);
    expect(await forged.isRevoked(revoked)).toBe(true);
    expect(forged.warnings()).toEqual([expect.stringContaining("not signed by a trusted CA")]);

    const der = Buffer.from((await readFile(forgedFile, "utf8")).split("-----")[2]!, "base64");
    await writeFile(forgedFile, der);
    expect(await (await openList(forgedFile)).isRevoked(revoked)).toBe(true);
    await writeFile(forgedFile, der.subarray(0, 60));
    await expect(openList(forgedFile)).rejects.toThrow(/^peerCrlFile cannot be used: .*malformed/);

    vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 8 * 86_400_000 });
    onTestFinished(() => void vi.useRealTimers());
    for (const _ of [1, 2]) long.certificate.checkExpiry();
    expect(long.warnings()).toEqual([expect.stringContaining("has expired")]);
    expect(await long.isRevoked(revoked)).toBe(true);
  });
});
