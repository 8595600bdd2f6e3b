import { type KeyObject, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createSecureContext, type TlsOptions } from "node:tls";
import { lacksDigitalSignature } from "@conclave/rpc";
import type { TlsSettings } from "../config/options.ts";
import { TLS_SETTINGS } from "../config/tls-settings.ts";
import { ConfigError } from "../config/values.ts";
import { authorityEndOf } from "./expiry.ts";
import { createAuthority, issueCertificate } from "./issue-certificate.ts";
import { PemFile } from "./pem.ts";
import type { RevocationList } from "./revocation-list.ts";

/** The contents of a port's TLS files. */
export interface TlsFiles {
  readonly options: TlsOptions;
  /** The earliest expiry in the certificate chain. */
  readonly validTo: Date;
  /** See {@link authorityEndOf}. Null without a CA file. */
  readonly authorityValidTo: Date | null;
  /** Whether the extended key usages of the chain, if it has any, allow client authentication. */
  readonly allowsClientAuth: boolean;
  /** Whether the key usage of the certificate itself rules out client authentication. */
  readonly lacksDigitalSignature: boolean;
  readonly revocationLists: readonly RevocationList[];
  /** The parts of the files that cannot be read. */
  readonly warnings: readonly string[];
  /** Certificates that may have been disabled on purpose, which must not prevent a reload. */
  readonly skipped: readonly string[];
}

/** RFC 5280, 4.2.1.12. Node lists the extended key usages as `keyUsage`. */
const CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

/** Reads the file of a setting. @throws ConfigError */
type Open = (setting: string, path: string) => Promise<PemFile>;

/**
 * Reads and validates the files, so that a member does not start and then reject every connection.
 * @throws ConfigError naming the file's setting
 */
export async function readTlsFiles(settings: TlsSettings): Promise<TlsFiles> {
  const { minVersion, maxVersion, ciphers, trustedCaFile, crlFile } = settings;
  const names = TLS_SETTINGS[settings.to];
  const warnings = new Set<string>();
  const skipped = new Set<string>();
  const open: Open = async (setting, path) => {
    const file = await readPemFile(setting, path);
    for (const warning of file.warnings) warnings.add(warning);
    for (const warning of file.skipped) skipped.add(warning);
    return file;
  };
  const readingOwn = settings.own === null ? generateOwn() : readOwn(settings.own, names, open);
  const readingAuthorities =
    trustedCaFile === null ? null : authoritiesIn(names.ca, trustedCaFile, open);
  const [own, authorities, revocationLists] = await allOf([
    readingOwn,
    readingAuthorities,
    crlFile === null
      ? []
      : revocationListsIn(names.crl, crlFile, open, readingOwn, readingAuthorities),
  ]);
  const ca = authorities?.trustAnchors();
  const options: TlsOptions = {
    cert: own.chain.map(String).join(""),
    key: own.key,
    minVersion,
    ...(maxVersion && { maxVersion }),
    ...(ciphers && { ciphers }),
    ...(ca && { ca, requestCert: true, rejectUnauthorized: true }),
    ...(settings.own === null && { rejectUnauthorized: false }),
  };
  try {
    createSecureContext(options);
  } catch (error) {
    throw new ConfigError(names.cert, `and its key cannot be used: ${(error as Error).message}`);
  }
  const validTo = new Date(Math.min(...own.chain.map((each) => Date.parse(each.validTo))));
  const authorityValidTo = authorities && authorityEndOf(own.chain, authorities.certificates());
  return {
    options,
    validTo,
    authorityValidTo,
    allowsClientAuth: own.chain.every(({ keyUsage }) => keyUsage?.includes(CLIENT_AUTH) ?? true),
    lacksDigitalSignature: lacksDigitalSignature(own.chain[0]!),
    revocationLists,
    warnings: [...warnings],
    skipped: [...skipped],
  };
}

/** Like `Promise.all`, but reports every ConfigError, so that all files can be corrected at once. */
async function allOf<const T extends readonly unknown[]>(
  reading: T,
): Promise<{ -readonly [K in keyof T]: Awaited<T[K]> }> {
  const results = await Promise.allSettled(reading);
  const problems = results.flatMap((result) =>
    result.status === "rejected" ? [result.reason as unknown] : [],
  );
  const refused = problems.filter((problem) => problem instanceof ConfigError);
  if (refused.length > 0) throw ConfigError.of(refused);
  return Promise.all(reading) as Promise<{ -readonly [K in keyof T]: Awaited<T[K]> }>;
}

interface OwnCertificate {
  readonly chain: readonly X509Certificate[];
  readonly key: string;
}

type SettingNames = (typeof TLS_SETTINGS)[TlsSettings["to"]];

/** The certificate and the key may be in the same file, or in swapped files. */
async function readOwn(
  { certFile, keyFile }: NonNullable<TlsSettings["own"]>,
  names: SettingNames,
  open: Open,
): Promise<OwnCertificate> {
  const certPem = open(names.cert, certFile);
  const keyPem = open(names.key, keyFile);
  const [found, key] = await allOf([
    findIn(certPem, keyPem, names.cert, "certificate", (file) => {
      const certificates = file.certificates();
      return certificates.length > 0 ? certificates : null;
    }),
    findIn(keyPem, certPem, names.key, "private key", (file) => file.privateKey()),
  ]);
  const chain = chainOf(found, key);
  if (chain.length === 0) {
    const problem = `does not match its private key: ${certFile}, ${keyFile}`;
    throw new ConfigError(names.cert, problem);
  }
  return { chain, key: String(key.export({ format: "pem", type: "pkcs8" })) };
}

/** @param other searched second; a failure to read it is reported under its own setting */
async function findIn<T>(
  file: Promise<PemFile>,
  other: Promise<PemFile>,
  setting: string,
  what: string,
  read: (file: PemFile) => T | null,
): Promise<T> {
  const [own, second] = await Promise.all([file, other.catch(() => null)]);
  const found = asConfigError(setting, () => read(own) ?? (second && read(second)));
  if (found !== null) return found;
  throw new ConfigError(setting, `contains no ${what}: ${own.path} ${own.contents}`);
}

const AUTOMATIC_DAYS = 3_650;

async function generateOwn(): Promise<OwnCertificate> {
  const options = { commonName: "conclave", hosts: ["localhost"], days: AUTOMATIC_DAYS };
  const { cert, key } = await issueCertificate(await createAuthority(options), options);
  return { chain: [new X509Certificate(cert)], key };
}

/** A list may be signed by a trusted CA, or by an intermediate CA in the member's own chain. */
async function revocationListsIn(
  setting: string,
  path: string,
  open: Open,
  own: Promise<OwnCertificate>,
  authorities: Promise<PemFile> | null,
): Promise<RevocationList[]> {
  const file = await open(setting, path);
  const lists = file.revocationLists();
  if (lists.length === 0) {
    throw new ConfigError(setting, `contains no revocation list: ${path} ${file.contents}`);
  }
  // A failure to read these is reported under their own settings.
  const intermediates = await own.then(({ chain }) => chain.slice(1)).catch(() => []);
  const trusted = await authorities?.catch(() => null);
  const signers = [...(trusted?.certificates() ?? []), ...intermediates];
  const { RevocationList } = await import("./revocation-list.ts");
  return RevocationList.parse(lists, signers).catch((error: Error) => {
    throw new ConfigError(setting, `cannot be used: ${error.message}`);
  });
}

/** The certificate of the key followed by its issuers, whatever their order in the file. */
function chainOf(certificates: readonly X509Certificate[], key: KeyObject): X509Certificate[] {
  const own = certificates.find((certificate) => certificate.checkPrivateKey(key));
  const chain: X509Certificate[] = [];
  for (let next = own; next !== undefined && !chain.includes(next); ) {
    chain.push(next);
    const last = next;
    next = certificates.find((issuer) => issuer !== last && last.checkIssued(issuer));
  }
  return chain;
}

async function authoritiesIn(setting: string, path: string, open: Open): Promise<PemFile> {
  const file = await open(setting, path);
  const authorities = asConfigError(setting, () => file.certificates());
  if (authorities.length > 0) return file;
  throw new ConfigError(setting, `contains no CA certificate: ${path} ${file.contents}`);
}

async function readPemFile(setting: string, path: string): Promise<PemFile> {
  try {
    return new PemFile(path, await readFile(path));
  } catch (error) {
    throw new ConfigError(setting, `cannot be read: ${(error as Error).message}`);
  }
}

function asConfigError<T>(setting: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new ConfigError(setting, `cannot be used: ${(error as Error).message}`);
  }
}
