// @module-tag cli
// @module-tag needs/processes

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { runConclave } from "../../testing/run-conclave.ts";
import { createAuthority, issueCertificate } from "../../tls/issue-certificate.ts";

vi.setConfig({ testTimeout: 120_000 });

/** Starts a server whose certificate no client trusts. */
async function untrustedServer() {
  const authority = await createAuthority({ commonName: "stranger", days: 1 });
  const own = await issueCertificate(authority, { commonName: "m", hosts: ["127.0.0.1"], days: 1 });
  const server = createServer(own).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return { server, endpoint: `https://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

const lock = (endpoint: string, timeout: string) =>
  runConclave("lock", "--endpoints", endpoint, "--timeout", timeout, "name", "--", "true");

test("a command names a certificate that is still rejected at its timeout", async () => {
  const { endpoint } = await untrustedServer();
  expect((await lock(endpoint, "3s")).errors).toContain("untrusted CA");
});

test("a command does not blame the certificate of a server that has since stopped", async () => {
  const { server, endpoint } = await untrustedServer();
  // A failure counts as lasting after a second.
  server.once("connection", () => setTimeout(() => server.close(), 2_000));
  const results = await Promise.all([
    lock(endpoint, "10s"),
    runConclave("get", "--endpoints", endpoint, "key"),
  ]);
  for (const { errors } of results) {
    expect(errors).toMatch(/no server answers.*connection refused/);
    expect(errors).not.toContain("certificate");
  }
});
