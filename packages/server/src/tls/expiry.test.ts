// @module-tag tls
// @module-tag needs/node

import { X509Certificate } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { resolveServerConfig } from "../config/resolve.ts";
import { silentLogger } from "../observe/logger.ts";
import { DAY_MS } from "./expiry.ts";
import { createAuthority, type IssuedCertificate, issueCertificate } from "./issue-certificate.ts";
import { TlsCertificate } from "./tls-certificate.ts";

const authorityFor = (days: number) => createAuthority({ commonName: "an authority", days });
const issue = (authority: IssuedCertificate, days: number) =>
  issueCertificate(authority, { commonName: "app", hosts: [], days });
const daysLeft = (end: Date | null): number => Math.round((Number(end) - Date.now()) / DAY_MS);

async function opened(own: IssuedCertificate, trusted: readonly IssuedCertificate[]) {
  const directory = await mkdtemp(join(tmpdir(), "conclave-tls-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const [certFile, trustedCaFile] = [join(directory, "own.pem"), join(directory, "ca.crt")];
  const replace = ({ cert, key }: IssuedCertificate) => writeFile(certFile, cert + key);
  await replace(own);
  await writeFile(trustedCaFile, trusted.map(({ cert }) => cert).join(""));
  const { clientTls } = resolveServerConfig({
    certFile,
    keyFile: certFile,
    trustedCaFile,
    clientCertAuth: true,
    listenClientUrls: ["https://127.0.0.1:0"],
  });
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  return { certificate: await TlsCertificate.open(clientTls!, logger), warnings, replace };
}

test("an expiring CA is reported until a certificate from the new one is installed, without a connection", async () => {
  const [old, next] = [await authorityFor(20), await authorityFor(3_650)];
  const { certificate, warnings, replace } = await opened(await issue(old, 100), [old, next]);
  expect(daysLeft(certificate.authorityValidTo)).toBe(20);
  expect(warnings.splice(0)).toEqual([expect.stringContaining("the CA expires soon")]);
  await replace(await issue(next, 365));
  certificate.onTick(0);
  await vi.waitUntil(() => daysLeft(certificate.validTo) === 365, 30_000);
  expect(daysLeft(certificate.authorityValidTo)).toBe(3_650);
  expect(warnings).toEqual([]);
});

test("a separate CA for clients is reported too", async () => {
  const own = await issue(await authorityFor(3_650), 365);
  const { warnings } = await opened(own, [await authorityFor(3)]);
  expect(warnings).toEqual([expect.stringContaining("the CA expires soon")]);
});

test.each([
  { days: 365, afterDays: 350, count: 0 },
  { days: 365, afterDays: 352, count: 1 },
  { days: 1, afterDays: 0.7, count: 0 },
])(
  "a client's certificate for $days days causes $count warnings after $afterDays days",
  async (row) => {
    const authority = await authorityFor(3_650);
    const { certificate, warnings } = await opened(await issue(authority, 999), [authority]);
    const presented = new X509Certificate((await issue(authority, row.days)).cert);
    vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + row.afterDays * DAY_MS });
    onTestFinished(() => void vi.useRealTimers());
    for (const _ of [1, 2]) expect(certificate.refusalOf(presented)).toBeNull();
    expect(warnings).toHaveLength(row.count);
  },
);
