import {
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  webcrypto,
  X509Certificate,
} from "node:crypto";
import { isIP } from "node:net";
import type { Extension } from "./x509.ts";

/** A certificate and its private key, in PEM. */
export interface IssuedCertificate {
  readonly cert: string;
  readonly key: string;
}

export interface CertificateOptions {
  readonly commonName: string;
  /** Host names and IP addresses that the certificate is valid for. May be empty for a client. */
  readonly hosts: readonly string[];
  readonly days: number;
}

const DAY_MS = 86_400_000;
/** A certificate is backdated by this much, to allow for clock skew. */
const BACKDATE_MS = 300_000;

/** Creates a self-signed certificate authority. */
export async function createAuthority({
  commonName,
  days,
}: Omit<CertificateOptions, "hosts">): Promise<IssuedCertificate> {
  const { BasicConstraintsExtension, KeyUsageFlags, KeyUsagesExtension } = await import(
    "./x509.ts"
  );
  return create(null, commonName, days, [
    new BasicConstraintsExtension(true, undefined, true),
    new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
  ]);
}

/**
 * Issues a certificate for both server and client authentication, because a member has both roles.
 * @throws Error if the authority cannot be used
 */
export async function issueCertificate(
  authority: IssuedCertificate,
  { commonName, hosts, days }: CertificateOptions,
): Promise<IssuedCertificate> {
  const x509 = await import("./x509.ts");
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const names = hosts.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value }) as const);
  return create(authority, commonName, days, [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
    ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
  ]);
}

/** @param authority null for a self-signed certificate */
async function create(
  authority: IssuedCertificate | null,
  commonName: string,
  days: number,
  extensions: readonly Extension[],
): Promise<IssuedCertificate> {
  const x509 = await import("./x509.ts");
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const spki = publicKey.export({ format: "der", type: "spki" });
  const subject = new x509.Name([{ CN: [{ utf8String: commonName }] }]);
  // Node's parser finds the certificate among the other text that a PEM file may contain.
  const issuer = authority && new x509.X509Certificate(new X509Certificate(authority.cert).raw);
  // OpenSSL rejects a chain in which this identifier differs from the issuer's own.
  const issuerKeyId = issuer?.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  const nowMs = Date.now();
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: issuer?.subjectName ?? subject,
    notBefore: new Date(nowMs - BACKDATE_MS),
    notAfter: new Date(nowMs + days * DAY_MS),
    publicKey: spki,
    signingKey: await signingKeyOf(authority ? createPrivateKey(authority.key) : privateKey),
    extensions: [
      ...extensions,
      await x509.SubjectKeyIdentifierExtension.create(spki),
      ...(issuerKeyId ? [new x509.AuthorityKeyIdentifierExtension(issuerKeyId)] : []),
    ],
  });
  return {
    cert: `${certificate.toString("pem")}\n`,
    key: String(privateKey.export({ format: "pem", type: "pkcs8" })),
  };
}

function signingKeyOf(key: KeyObject): Promise<webcrypto.CryptoKey> {
  const type = key.asymmetricKeyType;
  if (type !== "ec" && type !== "rsa") {
    throw new Error(`the CA's key must be an ECDSA or RSA key; received ${type}`);
  }
  const jwk = key.export({ format: "jwk" });
  const algorithm =
    type === "ec"
      ? { name: "ECDSA", namedCurve: String(jwk.crv) }
      : { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" };
  return webcrypto.subtle.importKey("jwk", jwk, algorithm, false, ["sign"]);
}
