// @module-tag tls
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { createPrivateKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type ConnectionOptions, connect, createServer } from "node:tls";
import type { TlsOptions } from "@conclave/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { checkedTls } from "../../../packages/client/src/etcd/transport/check-tls.ts";
import {
  createAuthority,
  issueCertificate,
} from "../../../packages/server/src/tls/issue-certificate.ts";
import { PemFile } from "../../../packages/server/src/tls/pem.ts";

const authority = await createAuthority({ commonName: "authority", days: 1 });
const { cert: ca } = authority;
const issue = () => issueCertificate(authority, { commonName: "app", hosts: [], days: 1 });
const { cert, key } = await issue();
const passphrase = "sesame";
const encrypted = String(
  createPrivateKey(key).export({ format: "pem", type: "pkcs8", cipher: "aes-256-cbc", passphrase }),
);
const windows = (pem: string) => pem.replaceAll("\n", "\r\n");

test.each<[how: string, tls: TlsOptions]>([
  ["as they are", { ca, cert, key }],
  ["as buffers and lists", { ca: [Buffer.from(ca)], cert: Buffer.from(cert), key: [{ pem: key }] }],
  ["with the line ends of Windows", { ca: windows(ca), cert: windows(cert), key: windows(key) }],
  ["with a byte order mark", { ca: `\uFEFF${ca}`, cert: `\uFEFF${cert}`, key: `\uFEFF${key}` }],
  ["as PowerShell writes them", { ca: Buffer.from(`\uFEFF${ca}`, "utf16le") }],
  ["in one line, as environment variables have them", { cert, key: key.replaceAll("\n", "\\n") }],
  ["indented, as YAML has them", { cert, key: key.replaceAll(/^/gm, "  ") }],
  ["with the CA before the certificate", { cert: ca + cert, key }],
  ["with a passphrase", { cert, key: encrypted, passphrase }],
  ["with an invalid CA if the server is not verified", { ca: "/x", rejectUnauthorized: false }],
])("certificates and keys are accepted %s", (_, tls) => {
  expect(() => checkedTls(tls)).not.toThrow();
});

test("a setting that is undefined does not replace the default of the SDK or of Node", () => {
  const unset = { minVersion: undefined, checkServerIdentity: undefined, secureContext: undefined };
  expect(Object.keys(checkedTls({ ca, ...unset }))).toEqual(["ca"]);
});

const { cert: other } = await createAuthority({ commonName: "other", days: 1 });

test.each<[how: string, bundle: Buffer]>([
  ["without a newline between certificates", Buffer.from(other.trim() + ca.trim())],
  ["with a byte order mark before each certificate", Buffer.from(`\uFEFF${other}\uFEFF${ca}`)],
  ["with a byte order mark in place of a newline", Buffer.from(`${other.trim()}\uFEFF${ca}`)],
  ["with the option of a shell's echo", Buffer.from(`${other}-e ${ca}`)],
  ["with a zero-width space", Buffer.from(`${other}\u200b${ca}`)],
  ["with CR line ends", Buffer.from((other + ca).replaceAll("\n", "\r"))],
  ["with escaped CRLF line ends", Buffer.from((other + ca).replaceAll("\n", "\\r\\n"))],
  ["with trailing spaces", Buffer.from((other + ca).replaceAll("\n", " \t\n"))],
  ["in UTF-16", Buffer.from(`\uFEFF${windows(other + ca)}`, "utf16le")],
  ["in UTF-16 without a byte order mark", Buffer.from(other + ca, "utf16le").swap16()],
  ["with spaces for line breaks", Buffer.from((other + ca).replaceAll("\n", " "))],
  ["without line breaks", Buffer.from((other + ca).replaceAll("\n", ""))],
  ["in DER", new X509Certificate(ca).raw],
])("a CA file that a member accepts verifies a server %s", async (_, bundle) => {
  expect(new PemFile("ca.crt", bundle).certificates().map(String)).toContain(ca);
  const own = await issueCertificate(authority, { commonName: "m", hosts: ["127.0.0.1"], days: 1 });
  const server = createServer(own, (socket) => socket.end()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const tls = checkedTls({ ca: bundle });
  expect(checkedTls(tls)).toEqual(tls);
  const { port } = server.address() as AddressInfo;
  const socket = connect({ ...(tls as ConnectionOptions), host: "127.0.0.1", port });
  await once(socket.resume(), "secureConnect");
  expect(socket.authorized).toBe(true);
});

const lines = other.split("\n");
const damaged = lines.toSpliced(3, 1).join("\n");
const truncated = `${lines.slice(0, 3).join("\n")}\n`;

test.each([
  ["certificate 1 is damaged", damaged + ca],
  ["certificate 1 is truncated", truncated + ca],
  ["certificate 2 is truncated", ca + truncated],
])("if %s, a member and the SDK warn, and use the other", (problem, bundle) => {
  const file = new PemFile("ca.crt", Buffer.from(bundle));
  expect(file.trustAnchors()).toEqual([ca]);
  expect(file.warnings).toEqual([`ca.crt: ${problem}, and is ignored`]);
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  for (const _connection of [1, 2]) expect(checkedTls({ ca: bundle }).ca).toBe(ca);
  expect(warn.mock.calls.map(([text]) => text)).toEqual([expect.stringContaining(problem)]);
});

test.each([
  ["on every line", other.replaceAll(/^(?=.)/gm, "# ")],
  ["on its first line", `#${other}`],
  ["as one line", `# ${other.replaceAll("\n", " ")}\n`],
])("a certificate that is commented out %s is not trusted", (_, disabled) => {
  for (const bundle of [ca + disabled, disabled + ca]) {
    const file = new PemFile("ca.crt", Buffer.from(bundle));
    // With a warning, a running member would keep the previous file.
    expect([file.trustAnchors(), file.warnings, file.skipped]).toEqual([[ca], [], []]);
    expect(checkedTls({ ca: bundle }).ca).toBe(ca);
  }
});

test("a certificate behind other text is not trusted, and is reported but not as damaged", () => {
  const bundle = `${ca}DISABLED ${other}`;
  const warning = expect.stringContaining("certificate 2 is ignored, because text precedes BEGIN");
  const file = new PemFile("ca.crt", Buffer.from(bundle));
  expect([file.trustAnchors(), file.warnings, file.skipped]).toEqual([[ca], [], [warning]]);
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  for (const _connection of [1, 2]) expect(checkedTls({ ca: bundle }).ca).toBe(ca);
  expect(warn).toHaveBeenCalledExactlyOnceWith(warning, { code: "CONCLAVE_TLS" });
});

test("a title disables nothing in a bundle that has lost its line breaks", () => {
  const bundle = `# Our CA\n${ca}# Their CA\n${other}`.replaceAll("\n", " ");
  expect(checkedTls({ ca: `${bundle}\n` }).ca).toBe(ca + other);
  expect(() => checkedTls({ ca: `# ${ca.replaceAll("\n", " ")}` })).toThrow("commented out");
});

test.each([
  ["it is empty", "\n"],
  ["base64 -d", btoa(ca)],
  ["openssl pkcs7", ca.replaceAll("CERTIFICATE", "PKCS7")],
])("the error for an unusable caFile has its path and says: %s", (advice, content) => {
  const read: TlsOptions = { caFile: "roots.pem", ca: Buffer.from(content) };
  expect(() => checkedTls(read)).toThrow(new RegExp(`^roots.pem .*${advice}`));
});

test("a key that is encrypted in the traditional format keeps its headers", () => {
  const encryption = { cipher: "aes-256-cbc", passphrase };
  const pem = createPrivateKey(key).export({ format: "pem", type: "sec1", ...encryption });
  const oneLine = String(pem).replaceAll("\n", " ");
  expect(checkedTls({ cert, key: oneLine, passphrase }).key).toBe(pem);
});

const notPem = "must be the content of a PEM file";

test.each<[what: string, tls: TlsOptions, complaint: string]>([
  [
    "a certificate and its key, swapped",
    { cert: key, key: cert },
    "tls.cert and tls.key are swapped",
  ],
  ["the path of an authority", { ca: "/etc/ssl/ca.pem" }, `tls.ca ${notPem}`],
  ["the path of a certificate", { cert: "client.pem", key }, `tls.cert ${notPem}`],
  ["the path of a key", { cert, key: "./client.key" }, `tls.key ${notPem}`],
  [
    "a path in place of options",
    "ca.pem" as unknown as TlsOptions,
    "tls must be an object such as { ca, cert, key",
  ],
  ["only a damaged authority", { ca: damaged }, "tls.ca cannot be read: certificate 1 is damaged"],
  ["nothing in the file", { ca: "" }, `tls.ca ${notPem}`],
  ["a promise", { ca: Promise.resolve(ca) as unknown as string }, `tls.ca ${notPem.slice(0, 27)}`],
  [
    "another's key",
    { cert, key: (await issue()).key },
    "tls.cert is not the certificate of tls.key",
  ],
  ["an encrypted key alone", { cert, key: encrypted }, "pass its passphrase as tls.passphrase"],
  [
    "a wrong passphrase",
    { cert, key: encrypted, passphrase: "x" },
    "tls.passphrase does not decrypt",
  ],
])("%s: the error names the option and what to do", (_, tls, complaint) => {
  const check = () => checkedTls(tls);
  expect(check).toThrow(TypeError);
  expect(check).toThrow(complaint);
});

test("each damaged bundle causes one warning, however many there are", () => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
  // The warning names the position of the damaged certificate.
  const bundles = Array.from({ length: 110 }, (_, count) => `${ca}${damaged.repeat(count + 1)}`);
  for (const bundle of [...bundles, ...bundles]) checkedTls({ ca: bundle });
  expect(warn).toHaveBeenCalledTimes(bundles.length);
});
