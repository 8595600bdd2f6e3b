// @module-tag tls
// @module-tag needs/node

import { X509Certificate } from "node:crypto";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ServerOptions } from "../config/options.ts";
import { resolveServerConfig } from "../config/resolve.ts";
import { silentLogger } from "../observe/logger.ts";
import { createAuthority, issueCertificate } from "./issue-certificate.ts";
import { TlsCertificate } from "./tls-certificate.ts";

test("the log warns 14 days before a certificate expires, and again when it has expired", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-tls-"));
  const authority = await createAuthority({ commonName: "an authority", days: 365 });
  const own = await issueCertificate(authority, { commonName: "m1", hosts: [], days: 365 });
  const [certFile, keyFile] = [join(directory.path, "m1.crt"), join(directory.path, "m1.key")];
  await writeFile(certFile, own.cert);
  await writeFile(keyFile, own.key);
  const { peerTls } = resolveServerConfig({ peerCertFile: certFile, peerKeyFile: keyFile });
  const warn = vi.fn();
  const certificate = await TlsCertificate.open(peerTls!, { ...silentLogger, warn });
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const warningsAfter = (days: number): readonly unknown[] => {
    vi.setSystemTime(certificate.validTo.getTime() + days * 86_400_000);
    for (const _ of [1, 2]) certificate.checkExpiry();
    return warn.mock.calls.splice(0).map(([message]) => message);
  };
  expect(warningsAfter(-15)).toEqual([]);
  expect(warningsAfter(-13)).toEqual([expect.stringContaining("expires soon")]);
  expect(warningsAfter(1)).toEqual([expect.stringContaining("has expired")]);
});

test("only certificates with an allowed name are accepted", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-tls-"));
  const authority = await createAuthority({ commonName: "an authority", days: 1 });
  const issue = (commonName: string, ...hosts: readonly string[]) =>
    issueCertificate(authority, { commonName, hosts, days: 1 });
  const own = await issue("m1", "m1.example.org");
  const [certFile, keyFile, caFile] = ["m1.crt", "m1.key", "ca.crt"].map((name) =>
    join(directory.path, name),
  );
  await writeFile(certFile!, own.cert);
  await writeFile(keyFile!, own.key);
  await writeFile(caFile!, authority.cert);
  const refusal = async (options: ServerOptions, { cert } = own): Promise<string | null> => {
    const files = { peerCertFile: certFile, peerKeyFile: keyFile, peerTrustedCaFile: caFile };
    const { peerTls } = resolveServerConfig({ ...files, ...options });
    const certificate = await TlsCertificate.open(peerTls!, silentLogger);
    return certificate.refusalOf(new X509Certificate(cert));
  };
  const other = await issue("app", "app.example.org");
  expect(await refusal({}, other)).toBeNull();
  expect(await refusal({ peerCertAllowedCns: ["m2", "m1"] })).toBeNull();
  expect(await refusal({ peerCertAllowedCns: ["m2", "m1"] }, other)).toBe(
    "the certificate's common name app is not allowed",
  );
  const hostnames = { peerCertAllowedHostnames: ["m1.example.org"] };
  expect(await refusal(hostnames)).toBeNull();
  expect(await refusal(hostnames, other)).toBe(
    "the certificate is valid for none of the allowed host names m1.example.org; it needs one as a subject alternative name",
  );
  const address = { peerCertAllowedHostnames: ["10.0.0.1"] };
  expect(await refusal(address, await issue("m2", "10.0.0.1"))).toBeNull();
  expect(await refusal(address, await issue("m3", "10.0.0.2"))).toContain("none of the allowed");
  expect(await refusal(hostnames, await issue("m1.example.org"))).toContain("none of the allowed");
});

test("a truncated CA certificate prevents the start, and does not replace intact files", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-tls-"));
  const authority = await createAuthority({ commonName: "an authority", days: 365 });
  const own = await issueCertificate(authority, { commonName: "m1", hosts: [], days: 365 });
  const [pairFile, caFile] = [join(directory.path, "m1.pem"), join(directory.path, "ca.crt")];
  await writeFile(pairFile, own.cert + own.key);
  await writeFile(caFile, authority.cert);
  const files = { peerCertFile: pairFile, peerKeyFile: pairFile, peerTrustedCaFile: caFile };
  const { peerTls } = resolveServerConfig(files);
  const running = await TlsCertificate.open(peerTls!, silentLogger);
  const before = await running.latest();

  await writeFile(caFile, authority.cert + authority.cert.slice(0, 100));
  expect(await running.latest()).toBe(before);
  expect(running.isOutdated).toBe(true);
  await expect(TlsCertificate.open(peerTls!, silentLogger)).rejects.toThrow(
    `${caFile} cannot be read: the part from line`,
  );
});
