// @module-tag tls
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { createPrivateKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type ConnectionOptions, connect, createServer } from "node:tls";
import type { TlsOptions } from "@conclave/client";
import { expect, onTestFinished, test } from "vitest";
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
  ["with a byte order mark before each certificate", Buffer.from(`\uFEFF${other}\uFEFF${ca}`)],
  ["with CRLF line ends", Buffer.from(windows(other + ca))],
  ["with trailing spaces", Buffer.from((other + ca).replaceAll("\n", " \t\n"))],
  ["with titles", Buffer.from(`# --- Société\n${other}\nsubject=CN = authority\n${ca.trim()}`)],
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

const INCOMPLETE = "is not a complete PEM block";
const second = `the part from line ${ca.split("\n").length}`;

test.each<[what: string, bundle: string | Buffer, problem: string]>([
  ["a damaged certificate", damaged + ca, "the part from line 1 is a damaged certificate"],
  ["a truncated first certificate", truncated + ca, `line 1 ${INCOMPLETE}`],
  ["a truncated second certificate", ca + truncated, `${second} ${INCOMPLETE}`],
  ["no BEGIN line", ca + lines.slice(1).join("\n"), INCOMPLETE],
  ["no line break between certificates", other.trim() + ca, INCOMPLETE],
  ["text before BEGIN", `${ca}-e ${other}`, `${second} ${INCOMPLETE}`],
  ["a zero-width space", `${ca}\u200b${other}`, `${second} ${INCOMPLETE}`],
  ["typographic dashes", ca + other.replaceAll("-----", "\u2014\u2013"), INCOMPLETE],
  ["indentation", ca + other.replaceAll(/^/gm, "  "), INCOMPLETE],
  ["CR line ends", ca + other.replaceAll("\n", "\r"), INCOMPLETE],
  ["escaped line breaks", ca + other.replaceAll("\n", "\\n"), INCOMPLETE],
  ["spaces for line breaks", ca + other.replaceAll("\n", " "), INCOMPLETE],
  ["a PKCS#7 block", ca + other.replaceAll("CERTIFICATE", "PKCS7"), "openssl pkcs7"],
  ["UTF-16", Buffer.from(`\uFEFF${ca}`, "utf16le"), "is not UTF-8"],
  ["UTF-16 without a byte order mark", Buffer.from(ca, "utf16le"), "is not UTF-8"],
  ["DER", new X509Certificate(ca).raw, "convert it from DER to PEM"],
])("a CA file with %s is refused by a member and the SDK", (_, bundle, problem) => {
  expect(() => new PemFile("ca.crt", Buffer.from(bundle))).toThrow(problem);
  expect(() => checkedTls({ ca: bundle })).toThrow(problem);
});

test.each([
  ["on every line", other.replaceAll(/^(?=.)/gm, "# ")],
  ["on its first line", `#${other}`],
  ["as one line", `# ${other.replaceAll("\n", " ")}\n`],
])("a certificate that is commented out %s is not trusted", (_, disabled) => {
  for (const bundle of [ca + disabled, disabled + ca]) {
    const file = new PemFile("ca.crt", Buffer.from(bundle));
    expect(file.trustAnchors()).toEqual([ca]);
    expect(checkedTls({ ca: bundle }).ca).toBe(ca);
  }
});

test.each([
  ["it is empty", "\n"],
  ["base64 -d", btoa(ca)],
  ["commented out", `# ${ca}`],
  ["openssl pkcs7", ca.replaceAll("CERTIFICATE", "PKCS7")],
])("the error for an unusable caFile has its path and says: %s", (advice, content) => {
  const read: TlsOptions = { caFile: "roots.pem", ca: Buffer.from(content) };
  expect(() => checkedTls(read)).toThrow(new RegExp(`^roots.pem .*${advice}`));
});

test("a key that is encrypted in the traditional format keeps its headers", () => {
  const encryption = { cipher: "aes-256-cbc", passphrase };
  const pem = createPrivateKey(key).export({ format: "pem", type: "sec1", ...encryption });
  expect(checkedTls({ cert, key: windows(String(pem)), passphrase }).key).toBe(pem);
});

const notPem = "must be the content of a PEM file";

test.each<[what: string, tls: TlsOptions, complaint: string]>([
  [
    "a certificate and its key, swapped",
    { cert: key, key: cert },
    "-----BEGIN CERTIFICATE-----; it holds: private key",
  ],
  ["the path of an authority", { ca: "/etc/ssl/ca.pem" }, `tls.ca ${notPem}`],
  ["the path of a certificate", { cert: "client.pem", key }, `tls.cert ${notPem}`],
  ["the path of a key", { cert, key: "./client.key" }, `tls.key ${notPem}`],
  [
    "a path in place of options",
    "ca.pem" as unknown as TlsOptions,
    "tls must be an object such as { ca, cert, key",
  ],
  ["a path in a list of authorities", { ca: [ca, "/etc/ssl/ca.pem"] }, `tls.ca ${notPem}`],
  ["the CA before the certificate", { cert: ca + cert, key }, "the certificate before its issuers"],
  ["a key in one line", { cert, key: key.replaceAll("\n", "\\n") }, "tls.key cannot be read"],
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
