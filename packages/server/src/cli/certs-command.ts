import { X509Certificate } from "node:crypto";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hostOf } from "../config/addresses.ts";
import { parseList } from "../config/typed-values.ts";
import { codeOfSignal, exitCodes } from "../process/exit.ts";
import type { ProcessHost } from "../process/process-host.ts";
import { errorCode } from "../storage/disk/errors.ts";
import { DAY_MS } from "../tls/expiry.ts";
import {
  createAuthority,
  type IssuedCertificate,
  issueCertificate,
} from "../tls/issue-certificate.ts";
import { PemFile } from "../tls/pem.ts";
import type { Usage } from "./usage.ts";

export const certsCommand: Usage = {
  usage: "certs DIR NAME[=HOST,...] ...",
  summary: "Create TLS certificates and the CA that signs them",
  rows: [
    ["DIR", "where to write NAME.crt and NAME.key; an existing ca.crt and ca.key are reused"],
    ["NAME", "a member or a client"],
    ["HOST", "a host name or address that the certificate is valid for, besides loopback"],
  ],
};

const AUTHORITY = "ca";
const AUTHORITY_DAYS = 3_650;
const DAYS = 365;
/** Added to every certificate, for clients on the same machine. */
const LOOPBACK = ["localhost", "127.0.0.1", "::1"];

export const newAuthority = (): Promise<IssuedCertificate> =>
  createAuthority({ commonName: "Conclave", days: AUTHORITY_DAYS });

export const issueFor = (
  authority: IssuedCertificate,
  name: string,
  hosts: readonly string[],
): Promise<IssuedCertificate> =>
  issueCertificate(authority, {
    commonName: name,
    hosts: [...new Set([...hosts, ...LOOPBACK])],
    days: DAYS,
  });

/** @returns the exit code */
export async function runCertsCommand(host: ProcessHost, args: readonly string[]): Promise<number> {
  const [directory = "", ...names] = args;
  const isName = (arg: string): boolean => /^(?!ca(=|$))[^-=/\\][^=/\\]*(=.+)?$/.test(arg);
  const wrong = names.find((name) => !isName(name));
  if (directory === "" || directory.startsWith("-") || names.length === 0 || wrong !== undefined) {
    const problem =
      wrong === undefined
        ? "a directory and at least one name are required"
        : `${JSON.stringify(wrong)} must have the form NAME or NAME=HOST,...`;
    host.printError(`conclave: ${problem}; usage: conclave ${certsCommand.usage}\n`);
    return exitCodes.refused;
  }
  // A signal takes effect between two pairs: a new key with an old certificate would be useless.
  const stop = new AbortController();
  host.onStopSignal((signal) => stop.abort(signal));
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const authority = await authorityIn(directory, host);
    const validity = checkValidity(authority, directory, host);
    for (const argument of names) {
      if (stop.signal.aborted) return codeOfSignal(stop.signal.reason);
      const [name = "", hosts = ""] = argument.split("=");
      const all = [...parseList(hosts).map(certifiedHost), ...LOOPBACK];
      await save(directory, name, await issueFor(authority, name, all));
      host.printLine(
        `${join(directory, name)}.crt, .key: certificate and key of ${name} for ${all.join(", ")}, ${validity}\n`,
      );
    }
    return exitCodes.succeeded;
  } catch (error) {
    host.printError(`conclave: ${(error as Error).message}\n`);
    return exitCodes.failed;
  }
}

/** Other commands take an address as a URL or with its port, but a certificate names only the host. */
const certifiedHost = (address: string): string => hostOf(address) ?? address;

/** Warns if the CA expires before a new certificate. @returns a description of that certificate's validity */
function checkValidity({ cert }: IssuedCertificate, directory: string, host: ProcessHost): string {
  const end = new Date(new X509Certificate(cert).validTo);
  const days = Math.floor((end.getTime() - Date.now()) / DAY_MS);
  if (days >= DAYS) return `valid for ${DAYS} days`;
  const event = `${days < 0 ? "expired" : "expires"} on ${end.toISOString().slice(0, 10)}`;
  host.printError(
    `conclave: warning: the CA ${join(directory, AUTHORITY)}.crt ${event}, and its certificates with it; run this command with a new directory, and add that ca.crt to the CA files of all members and clients before you use its certificates\n`,
  );
  return days < 0 ? "not valid, because the CA has expired" : `valid until the CA ${event}`;
}

/** Reuses an existing CA, so that members which trust it also accept certificates issued later. */
async function authorityIn(directory: string, host: ProcessHost): Promise<IssuedCertificate> {
  const path = join(directory, AUTHORITY);
  const [cert, key] = await Promise.all([`${path}.crt`, `${path}.key`].map(pemFileAt));
  const remedy = `restore the CA's files, or delete ${path}.crt and ${path}.key to create a new CA`;
  if (cert != null && key != null) {
    const [certificate] = cert.certificates();
    const privateKey = key.privateKey();
    if (privateKey !== null && certificate?.checkPrivateKey(privateKey)) {
      const pem = privateKey.export({ format: "pem", type: "pkcs8" });
      return { cert: String(certificate), key: String(pem) };
    }
    throw new Error(
      `${path}.crt and ${path}.key are not a PEM certificate and its unencrypted key; ${remedy}`,
    );
  }
  // The missing file may be stored elsewhere. No member would trust a new CA.
  const [held, missing] = cert != null ? [".crt", ".key"] : [".key", ".crt"];
  if ((cert ?? key) != null)
    throw new Error(`${path}${held} exists, but ${path}${missing} is missing; ${remedy}`);
  const authority = await newAuthority();
  await save(directory, AUTHORITY, authority);
  host.printLine(
    `${path}.crt: the CA certificate, for all members and clients; ${path}.key: its private key, which signs further certificates: keep it secret\n`,
  );
  return authority;
}

/** Returns null if the file does not exist. */
function pemFileAt(path: string): Promise<PemFile | null> {
  return readFile(path).then(
    (bytes) => new PemFile(path, bytes),
    (error: unknown) => {
      if (errorCode(error) === "ENOENT") return null;
      throw error;
    },
  );
}

/**
 * Overwrites the files in place, which keeps their owner and mode, and the key first, because a
 * member reloads it when the certificate changes. A trial write comes before that, so that a full
 * disk leaves an existing pair intact.
 */
async function save(
  directory: string,
  name: string,
  { cert, key }: IssuedCertificate,
): Promise<void> {
  const path = join(directory, name);
  try {
    await writeFile(`${path}.part`, key + cert, { mode: 0o600 });
  } finally {
    await rm(`${path}.part`, { force: true });
  }
  await writeFile(`${path}.key`, key, { mode: 0o600 });
  await writeFile(`${path}.crt`, cert);
}
