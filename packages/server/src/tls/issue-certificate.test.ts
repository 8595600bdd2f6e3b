// @module-tag tls
// @module-tag needs/node

import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { createAuthority, issueCertificate } from "./issue-certificate.ts";

test("a certificate is signed by its CA and valid for its hosts and addresses", async () => {
  const authority = await createAuthority({ commonName: "an authority", days: 3650 });
  const hosts = ["localhost", "*.example.org", "10.0.0.1", "fe80::1"];
  const { cert } = await issueCertificate(authority, { commonName: "m1", hosts, days: 365 });
  const [ca, own] = [new X509Certificate(authority.cert), new X509Certificate(cert)];
  expect(ca.ca).toBe(true);
  expect(own.ca).toBe(false);
  expect(own.checkIssued(ca) && own.verify(ca.publicKey)).toBe(true);
  expect(own.subject).toBe("CN=m1");
  expect(
    own.checkHost("m.example.org") && own.checkIP("10.0.0.1") && own.checkIP("fe80::1"),
  ).toBeTruthy();
  expect(own.checkHost("other.org") ?? own.checkIP("10.0.0.2")).toBeUndefined();
  const days = (Date.parse(own.validTo) - Date.now()) / 86_400_000;
  expect(Math.round(days)).toBe(365);
  const beyond = new X509Certificate(
    (await createAuthority({ commonName: "x", days: 36_500 })).cert,
  );
  expect(new Date(beyond.validTo).getUTCFullYear()).toBeGreaterThan(2100);
});

test("a certificate is accepted by both ends of a connection", async () => {
  const authority = await createAuthority({ commonName: "an authority", days: 1 });
  const subject = { commonName: "m1", hosts: ["localhost"], days: 1 };
  const { cert, key } = await issueCertificate(authority, subject);
  const options = { cert, key, ca: authority.cert, minVersion: "TLSv1.3" } as const;
  const server = createServer({ ...options, requestCert: true, rejectUnauthorized: true });
  server.listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const socket = connect({ ...options, port, host: "127.0.0.1", servername: "localhost" });
  const [other] = await once(server, "secureConnection");
  expect(other.authorized && other.getPeerX509Certificate().subject).toBe("CN=m1");
  expect(socket.authorized).toBe(true);
  socket.destroy();
});

test("a CA from an earlier release issues certificates, with any characters in their name", async () => {
  const file = new URL("../testing/released-credentials.json", import.meta.url);
  const { authority } = JSON.parse(await readFile(file, "utf8"));
  const commonName = '#é, "O=x"\\41';
  const { cert } = await issueCertificate(authority, { commonName, hosts: [], days: 1 });
  const [ca, own] = [new X509Certificate(authority.cert), new X509Certificate(cert)];
  expect(own.checkIssued(ca) && own.verify(ca.publicKey)).toBe(true);
  expect({ ...own.toLegacyObject().subject }).toEqual({ CN: commonName });
});
