// @module-tag auth
// @module-tag tls
// @module-tag needs/node

import { copyFile } from "node:fs/promises";
import { describe, expect, test, vi } from "vitest";
import { CertificateAuthority } from "../../../../test/support/certificates.ts";
import { missingOf, openssl } from "../../../../test/support/tools.ts";
import type { ServerOptions } from "../config/options.ts";
import { resolveServerConfig } from "../config/resolve.ts";
import { silentLogger } from "../observe/logger.ts";
import { TlsCertificate } from "./tls-certificate.ts";

const usages = (list: string) => ["-addext", `extendedKeyUsage=${list}`];

/** Opens the peer certificates of a member. */
async function open(options: ServerOptions) {
  const warn = vi.fn();
  const { peerTls, peerClientTls } = resolveServerConfig(options);
  const certificate = await TlsCertificate.open(peerTls!, { ...silentLogger, warn });
  if (peerClientTls !== null) await TlsCertificate.open(peerClientTls, { ...silentLogger, warn });
  const warned = () =>
    warn.mock.calls.filter(([message]) => /clientAuth/.test(message)).map(([, { file }]) => file);
  return { certificate, warned, warn };
}

describe.skipIf(!openssl.present)(`a certificate without clientAuth${missingOf([openssl])}`, () => {
  test("is reported only if the member presents it to members that verify it", async () => {
    await using authority = await CertificateAuthority.create();
    const server = await authority.issue("m", undefined, usages("serverAuth"));
    const unrestricted = await authority.issue("m");
    const own = { peerCertFile: server.certFile, peerKeyFile: server.keyFile };
    const verified = { ...own, peerTrustedCaFile: authority.ca.certFile };
    const dialling = ({ certFile, keyFile } = server) => ({
      ...verified,
      peerClientCertFile: certFile,
      peerClientKeyFile: keyFile,
    });
    expect((await open(verified)).warned()).toEqual([server.certFile]);
    expect((await open(dialling(server))).warned()).toEqual([server.certFile]);
    expect((await open(dialling(unrestricted))).warned()).toEqual([]);
    expect((await open(own)).warned()).toEqual([]);
  });

  test("is reported when a renewal brings it, and when a caller is rejected for it", async () => {
    await using authority = await CertificateAuthority.create();
    const { certFile, keyFile } = await authority.issue(
      "m",
      undefined,
      usages("serverAuth,clientAuth"),
    );
    const files = { peerCertFile: certFile, peerKeyFile: keyFile };
    const { certificate, warned, warn } = await open({
      ...files,
      peerTrustedCaFile: authority.ca.certFile,
    });
    expect(warned()).toEqual([]);
    const renewed = await authority.issue("m", undefined, usages("serverAuth"));
    await copyFile(renewed.certFile, certFile);
    await copyFile(renewed.keyFile, keyFile);
    await certificate.latest();
    expect(warned()).toEqual([certFile]);
    certificate.onRefused("127.0.0.1:1", "INVALID_PURPOSE");
    expect(warn.mock.lastCall?.[1].reason).toContain("clientAuth");
  });
});

describe.skipIf(!openssl.present)(
  `the key usage of a peer certificate${missingOf([openssl])}`,
  () => {
    test.each([
      ["keyEncipherment,dataEncipherment", true],
      ["critical,keyEncipherment,decipherOnly", true],
      ["critical,digitalSignature,keyEncipherment", false],
    ])("%s causes a warning: %s", async (usage, isWarned) => {
      await using authority = await CertificateAuthority.create();
      const own = await authority.issue("m", undefined, ["-addext", `keyUsage=${usage}`]);
      const { warn, warned } = await open({
        peerCertFile: own.certFile,
        peerKeyFile: own.keyFile,
        peerTrustedCaFile: authority.ca.certFile,
      });
      expect(warn.mock.calls.some(([message]) => /digitalSignature/.test(message))).toBe(isWarned);
      expect(warned()).toEqual([]);
    });
  },
);
