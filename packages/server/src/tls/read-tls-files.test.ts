// @module-tag tls
// @module-tag needs/node

import { createPrivateKey, X509Certificate } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ServerOptions } from "../config/options.ts";
import { resolveServerConfig } from "../config/resolve.ts";
import { createAuthority, type IssuedCertificate, issueCertificate } from "./issue-certificate.ts";
import { PemFile } from "./pem.ts";
import { readTlsFiles } from "./read-tls-files.ts";

let directory: string;
let authority: IssuedCertificate;
let own: IssuedCertificate;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "conclave-tls-"));
  authority = await createAuthority({ commonName: "an authority", days: 30 });
  own = await issueCertificate(authority, { commonName: "m1", hosts: ["localhost"], days: 20 });
});
afterAll(() => rm(directory, { recursive: true }));

type Contents = Partial<Record<"cert" | "key" | "ca" | "crl", string | Buffer>>;

async function read(contents: Contents) {
  const paths: Record<string, string> = {};
  for (const [name, content] of Object.entries({ cert: own.cert, key: own.key, ...contents })) {
    paths[name] = join(directory, `file.${name}`);
    await writeFile(paths[name], content);
  }
  const options: ServerOptions = {
    listenClientUrls: ["https://127.0.0.1:2379"],
    certFile: paths.cert,
    keyFile: paths.key,
    trustedCaFile: paths.ca,
    clientCrlFile: paths.crl,
  };
  return readTlsFiles(resolveServerConfig(options).clientTls!);
}

const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, "utf16le");

test.each<{ how: string; contents: () => Contents }>([
  { how: "as openssl writes them", contents: () => ({}) },
  {
    how: "with Windows line endings",
    contents: () => ({ cert: own.cert.replaceAll("\n", "\r\n") }),
  },
  {
    how: "with text above the first line",
    contents: () => ({ cert: `subject=CN = m1\n\n${own.cert}` }),
  },
  {
    how: "with a byte order mark",
    contents: () => ({ cert: `\uFEFF${own.cert}`, key: `\uFEFF${own.key}` }),
  },
  {
    how: "both in one file",
    contents: () => ({ cert: own.key + own.cert, key: own.key + own.cert }),
  },
  { how: "with authorities", contents: () => ({ ca: `${authority.cert}\n# old\n${own.cert}` }) },
])("a certificate and its key are read $how", async ({ contents }) => {
  const { options, validTo } = await read(contents());
  const [first = ""] = String(options.cert).split(/(?<=-----END CERTIFICATE-----\n)/);
  expect(new X509Certificate(first).subject).toBe("CN=m1");
  expect(validTo.getTime()).toBeGreaterThan(Date.now());
});

const encrypted = (): string =>
  String(
    createPrivateKey(own.key).export({
      type: "pkcs8",
      format: "pem",
      cipher: "aes-256-cbc",
      passphrase: "secret",
    }),
  );

test.each<{ what: string; contents: () => Contents; problem: RegExp }>([
  {
    what: "an encrypted key",
    contents: () => ({ key: encrypted() }),
    problem: /^keyFile .*is encrypted; .*: openssl pkey/,
  },
  {
    what: "an empty file",
    contents: () => ({ cert: "" }),
    problem: /^certFile contains no certificate: .* is empty/,
  },
  {
    what: "an empty CA file",
    contents: () => ({ ca: "\n" }),
    problem: /^trustedCaFile contains no CA certificate/,
  },
  {
    what: "a key of another certificate",
    contents: () => ({ key: authority.key }),
    problem: /^certFile does not match its private key/,
  },
  {
    what: "a request",
    contents: () => ({ cert: own.cert.replaceAll("CERTIFICATE", "CERTIFICATE REQUEST") }),
    problem: /^certFile contains no certificate: .* holds: certificate request/,
  },
  {
    what: "a damaged certificate",
    contents: () => ({ cert: own.cert.replace("MII", "AAA") }),
    problem: /^certFile cannot be used: .*file\.cert cannot be read/,
  },
  {
    what: "a key in UTF-16",
    contents: () => ({ key: utf16(own.key) }),
    problem: /^keyFile cannot be used: .*file\.key is not UTF-8/,
  },
  {
    what: "a pair of swapped files",
    contents: () => ({ cert: own.key, key: own.cert }),
    problem: /^certFile contains no certificate: .* holds: private key; keyFile contains no/,
  },
  {
    what: "a chain that begins with the CA",
    contents: () => ({ cert: authority.cert + own.cert }),
    problem: /^certFile does not match its private key.* must be the first/,
  },
  {
    what: "a truncated revocation list",
    contents: () => ({ ca: authority.cert, crl: "-----BEGIN X509 CRL-----\nMIIB\n" }),
    problem: /^clientCrlFile cannot be used: .* line 1 is not a complete PEM block/,
  },
  {
    what: "no revocation list",
    contents: () => ({ ca: authority.cert, crl: own.cert }),
    problem: /^clientCrlFile contains no revocation list/,
  },
])("$what is refused with the name of its setting", async ({ contents, problem }) => {
  await expect(read(contents())).rejects.toThrow(problem);
});

test("problems with a certificate and its key are reported together", async () => {
  const problem = await read({ cert: "", key: encrypted() }).catch((error: Error) => error.message);
  expect(problem).toMatch(/certFile contains no certificate/);
  expect(problem).toMatch(/keyFile .*is encrypted/);
});

test("a revocation list may have a byte order mark, CRLF and trailing spaces", () => {
  const text = "\uFEFF-----BEGIN X509 CRL----- \r\nMIIB \r\n-----END X509 CRL----- \r\n";
  const file = new PemFile("ca.crl", Buffer.from(text));
  expect(file.revocationLists()).toEqual([Buffer.from("MIIB", "base64")]);
});
