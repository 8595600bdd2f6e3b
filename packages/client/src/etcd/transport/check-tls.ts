import { withoutUndefined } from "@conclave/base";
import { onDemand, pemBlocksOf, type TlsClientOptions as TlsOptions } from "@conclave/rpc";
import { must } from "../../support/arguments/arguments.ts";
import { SDK_WORDING, type Wording } from "../../support/errors/wording.ts";

const ENCRYPTED = /-----BEGIN ENCRYPTED|^Proc-Type: .*ENCRYPTED/m;

/**
 * Converts certificates and keys to PEM text, and checks that they can be used.
 * @throws TypeError naming the invalid option and the remedy
 */
export function checkedTls(given: TlsOptions, wording: Wording = SDK_WORDING): TlsOptions {
  // JavaScript callers may pass `true` for Node's defaults.
  const isOptions = typeof given === "object" || given === true;
  must(isOptions, "tls", "an object such as { ca, cert, key }", given);
  const tls = withoutUndefined(given);
  for (const name of ["ca", "cert", "key"] as const) {
    // The CA is unused if the server is not verified.
    const isRequired = name !== "ca" || tls.rejectUnauthorized !== false;
    const file = { name, option: wording[name], path: Object(given)[`${name}File`], isRequired };
    if (tls[name] != null) Object.assign(tls, { [name]: asText(tls[name], file) });
  }
  try {
    onDemand.tls.createSecureContext(tls);
    return tls;
  } catch (cause) {
    throw new TypeError(describeFailure(tls, cause as Error, wording), { cause });
  }
}

interface PemOption {
  readonly name: "ca" | "cert" | "key";
  /** What errors call the option. */
  readonly option: string;
  /** The file from which it was read. */
  readonly path: string | undefined;
  readonly isRequired: boolean;
}

/**
 * Returns the key, or the certificates, of each file. Errors omit the content, which may be a key.
 */
function asText(given: unknown, file: PemOption): unknown {
  if (Array.isArray(given) && given.length > 0) return given.map((each) => asText(each, file));
  const { pem } = Object(given);
  if (pem !== undefined) return { ...(given as object), pem: asText(pem, file) };
  const { name, option, path, isRequired } = file;
  const isPem = typeof given === "string" || ArrayBuffer.isView(given);
  if (!isPem && !isRequired) return given;
  must(isPem, option, "the content of a PEM file", given);
  const content =
    typeof given === "string"
      ? given
      : new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
  const subject = path === undefined ? option : `${path} (${option})`;
  const blocks = pemBlocksOf(content, subject);
  const wanted = blocks.filter(({ label, certificate }) =>
    name === "key" ? label.endsWith("PRIVATE KEY") : certificate !== null,
  );
  if (wanted.length > 0 || !isRequired) return wanted.map(({ text }) => text).join("");
  const expected = `a PEM file, with a line -----BEGIN ${name === "key" ? "PRIVATE KEY" : "CERTIFICATE"}-----`;
  const found =
    blocks.length > 0
      ? `it holds: ${[...new Set(blocks.map(({ label }) => label.toLowerCase()))].join(", ")}`
      : describeContent(Buffer.from(content).toString().trim());
  throw new TypeError(
    path === undefined
      ? `${option} must be the content of ${expected}; ${found ?? "pass the file's contents, not its path"}`
      : `${subject} must be ${expected}; ${found ?? "it has another format"}`,
  );
}

/** Recognizes the usual mistakes. */
function describeContent(text: string): string | null {
  if (text === "") return "it is empty";
  if (text.includes("-----BEGIN")) return "its blocks are commented out";
  const isBase64 = /^(LS0t|MI)[A-Za-z0-9+/=\s]{64,}$/.test(text);
  return isBase64 ? "it is encoded in base64: decode it with base64 -d" : null;
}

function describeFailure(
  { key, passphrase }: TlsOptions,
  { message }: Error,
  wording: Wording,
): string {
  if (/key values mismatch/.test(message)) {
    return `${wording.cert} is not the certificate of ${wording.key}: pass a matching certificate and key, with the certificate before its issuers`;
  }
  if ([key].flat().some((each) => ENCRYPTED.test(Object(each).pem ?? each))) {
    return passphrase === undefined
      ? `${wording.key} is encrypted: pass its passphrase as tls.passphrase`
      : `tls.passphrase does not decrypt ${wording.key}`;
  }
  return `invalid tls options: ${message}`;
}
