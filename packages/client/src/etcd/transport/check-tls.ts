import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { withoutUndefined } from "@conclave/base";
import { certificatesAmong, pemBlocksOf, type TlsClientOptions as TlsOptions } from "@conclave/rpc";
import { must } from "../../support/arguments/arguments.ts";
import { warn } from "../../support/errors/warn.ts";
import { SDK_WORDING, type Wording } from "../../support/errors/wording.ts";

const CERTIFICATE = /-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----[^-]+-----END [^-]+-----/;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;
const ENCRYPTED = /-----BEGIN ENCRYPTED|^Proc-Type: .*ENCRYPTED/m;

/**
 * Normalizes the PEM text of certificates and keys, and checks that they can be used.
 * @throws TypeError naming the invalid option and the remedy
 */
export function checkedTls(given: TlsOptions, wording: Wording = SDK_WORDING): TlsOptions {
  // JavaScript callers may pass `true` for Node's defaults.
  const isOptions = typeof given === "object" || given === true;
  must(isOptions, "tls", "an object such as { ca, cert, key }", given);
  const tls = withoutUndefined(given);
  for (const name of ["ca", "cert", "key"] as const) {
    if (tls[name] != null) Object.assign(tls, { [name]: asText(tls[name], wording[name]) });
  }
  const { ca, cert, key } = tls;
  if (holds(cert, PRIVATE_KEY) && !holds(cert, CERTIFICATE) && holds(key, CERTIFICATE)) {
    throw new TypeError(
      `${wording.cert} and ${wording.key} are swapped: ${wording.cert} contains a key, and ${wording.key} a certificate`,
    );
  }
  // The CA is unused if the server is not verified.
  if (tls.rejectUnauthorized !== false && ca != null) {
    const intact = intactAuthorities(ca, wording.ca);
    tls.ca = Array.isArray(ca) ? [intact] : intact;
    mustHold("ca", tls, given, wording);
  }
  mustHold("cert", tls, given, wording);
  mustHold("key", tls, given, wording);
  try {
    createSecureContext(tls);
    return tls;
  } catch (cause) {
    const chain = ownFirst(tls);
    if (chain !== null) return { ...tls, cert: chain };
    throw new TypeError(describeFailure(tls, cause as Error, wording), { cause });
  }
}

/** Converts each file's content to the PEM text that OpenSSL requires. */
function asText(given: unknown, name: string): unknown {
  if (Array.isArray(given)) return given.map((each) => asText(each, name));
  const { pem } = Object(given);
  if (pem !== undefined) return { ...(given as object), pem: asText(pem, name) };
  const isPem = typeof given === "string" || ArrayBuffer.isView(given);
  must(isPem, name, "the content of a PEM file", given);
  const content =
    typeof given === "string"
      ? given
      : new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
  return joined(pemBlocksOf(content, (warning) => warnOnce(`${name}: ${warning}`)));
}

const joined = (blocks: readonly { readonly text: string }[]): string =>
  blocks.map(({ text }) => text).join("");

/** A file is read again for every connection, and should be reported once. The program's files bound the texts. */
function warnOnce(warning: string): void {
  warn("CONCLAVE_TLS", warning, { key: warning, keysMax: Number.POSITIVE_INFINITY });
}

/**
 * Removes the certificates that cannot be read, with a warning.
 * @throws TypeError if that is all
 */
function intactAuthorities(ca: unknown, name: string): string {
  const { intact, damage } = certificatesAmong(pemBlocksOf([ca].flat().join("")));
  const problem = damage.join(", ");
  if (problem === "") return joined(intact);
  if (intact.length === 0) throw new TypeError(`${name} cannot be read: ${problem}`);
  warnOnce(`${name} is used only in part: ${problem}`);
  return joined(intact);
}

const holds = (given: unknown, what: RegExp): boolean =>
  [given].flat().some((each) => what.test(String(Object(each).pem ?? each)));

/** The error omits the value, which may be a private key. */
function mustHold(
  name: "ca" | "cert" | "key",
  normalized: TlsOptions,
  given: TlsOptions & { readonly [File in `${typeof name}File`]?: string },
  wording: Wording,
): void {
  const [pattern, label] =
    name === "key" ? [PRIVATE_KEY, "PRIVATE KEY"] : [CERTIFICATE, "CERTIFICATE"];
  if (normalized[name] == null || holds(normalized[name], pattern)) return;
  const path = given[`${name}File`];
  const expected = `a PEM file, with a line -----BEGIN ${label}-----`;
  const found = describeContent(String(given[name]).trim());
  throw new TypeError(
    path === undefined
      ? `${wording[name]} must be the content of ${expected}; ${found ?? "pass the file's contents, not its path"}`
      : `${path} (${wording[name]}) must be ${expected}; ${found ?? "it has another format"}`,
  );
}

/** Recognizes the usual mistakes. */
function describeContent(text: string): string | null {
  if (text === "") return "it is empty";
  if (text.includes("-----BEGIN PKCS7"))
    return "it is PKCS#7: convert it with openssl pkcs7 -print_certs";
  if (text.includes("-----BEGIN"))
    return "its blocks are of another kind, cut off or commented out";
  const isBase64 = /^(LS0t|MI)[A-Za-z0-9+/=\s]{64,}$/.test(text);
  return isBase64 ? "it is encoded in base64: decode it with base64 -d" : null;
}

/** Moves the key's certificate before its issuers, as TLS requires; null if none matches the key. */
function ownFirst({ cert, key, passphrase }: TlsOptions): string | null {
  if (typeof cert !== "string" || typeof key !== "string") return null;
  try {
    const ownKey = createPrivateKey({ key, ...(passphrase && { passphrase }) });
    const chain = cert.match(new RegExp(CERTIFICATE, "g")) ?? [];
    const own = chain.find((each) => new X509Certificate(each).checkPrivateKey(ownKey));
    return own === undefined ? null : [own, ...chain.filter((each) => each !== own)].join("\n");
  } catch {
    return null; // The caller reports the original error.
  }
}

function describeFailure(
  { key, passphrase }: TlsOptions,
  { message }: Error,
  wording: Wording,
): string {
  if (/key values mismatch/.test(message)) {
    return `${wording.cert} is not the certificate of ${wording.key}: pass a matching certificate and key`;
  }
  if (holds(key, ENCRYPTED)) {
    return passphrase === undefined
      ? `${wording.key} is encrypted: pass its passphrase as tls.passphrase`
      : `tls.passphrase does not decrypt ${wording.key}`;
  }
  return `invalid tls options: ${message}`;
}
