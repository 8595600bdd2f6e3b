import { readFileSync } from "node:fs";
import { lacksDigitalSignature, onDemand } from "@conclave/rpc";
import { NO_AUTHENTICATION } from "@conclave/wire";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { Wording } from "../../support/errors/wording.ts";
import type { TlsOptions } from "./tls-files.ts";

/** The context of a failed call, for its error message. */
export interface FailedCall {
  /** For example `KV/Range`. */
  readonly method: string;
  readonly timeoutMs: number;
  /** The endpoint of the last attempt, or null if it was not sent. */
  readonly endpoint: string | null;
  /** All configured endpoints. */
  readonly endpoints?: readonly string[];
  readonly tls?: TlsOptions | undefined;
  readonly hasNamespace?: boolean;
  /** The authenticated user, or null if unknown. */
  readonly user?: string | null;
  readonly request: unknown;
  readonly wording: Wording;
}

/** Adds the cause and a remedy to the error's message. `before` is the error of an earlier attempt. */
export function explained(
  error: ConclaveError,
  before: ConclaveError | null,
  call: FailedCall,
): ConclaveError {
  const message = messageOf(error, before, call);
  if (message === error.message) return error;
  const { code, outcome } = error;
  return new ConclaveError(code, outcome, message, { cause: before ?? error.cause ?? error });
}

function messageOf(
  { code, message }: ConclaveError,
  before: ConclaveError | null,
  call: FailedCall,
) {
  switch (code) {
    case "TIMEOUT":
      return timeoutText(message, before, call);
    case "UNAVAILABLE":
      return connectionText(message, call);
    case "PERMISSION_DENIED":
      // No user or role would help, and the member has given the remedy.
      if (message.includes(NO_AUTHENTICATION)) return message;
      return `${message}${deniedText(call)}; ${missingRight(call)}`;
    case "UNIMPLEMENTED":
      if (/unknown method/.test(message)) return `${message}; a newer server may support it`;
      return /unknown service etcdserverpb\.KV$/.test(message)
        ? `${message}: ${call.endpoint} does not serve clients; it may be a peer or metrics port. Connect to a client URL, whose port is 2379 by default`
        : message;
    default:
      return message;
  }
}

/** The deadline messages of the channel and of grpc-js name neither the endpoint nor the timeout. */
function timeoutText(message: string, before: ConclaveError | null, call: FailedCall): string {
  const { method, endpoint, endpoints = [], timeoutMs } = call;
  const where = endpoint ?? endpoints.join(", ");
  const isPlain = /deadline exceeded/i.test(message);
  const text = isPlain ? `${method}: no response from ${where} within ${timeoutMs} ms` : message;
  const earlier = before === null ? "" : connectionText(before.message, call);
  // The timeout of a larger operation may already name the outage.
  const isRepeated = text.includes(earlier.replace(/^\w+\/\w+: /, ""));
  return isRepeated ? text : `${text}; before that, ${earlier}`;
}

/** The maximum number of keys listed in a message. */
const KEYS_SHOWN_MAX = 3;

/** Names the user and the keys: ` to user "shop" for "bank/1"`. */
function deniedText({ user = null, request }: FailedCall): string {
  const keys = [...new Set(keysIn(request as KeyedRequest).map(nameOf))];
  // The server does not say which key it refused. Permissions usually cover prefixes, so the keys that differ earliest come first.
  const sorted = keys.toSorted();
  const sharedLength = (key: string, at: number): number =>
    key.split("").findIndex((character, place) => character !== sorted[at - 1]?.[place]);
  const lengths = new Map(sorted.map((key, at) => [key, sharedLength(key, at)]));
  const chosen = sorted.sort((a, b) => lengths.get(a)! - lengths.get(b)!).slice(0, KEYS_SHOWN_MAX);
  const shown = keys.filter((key) => chosen.includes(key)).join(", ");
  const more = keys.length > KEYS_SHOWN_MAX ? " and others" : "";
  const who = user === null ? "" : ` to user ${JSON.stringify(user)}`;
  return `${who}${shown === "" ? "" : ` for ${shown}${more}`}`;
}

/** The range of all keys starts at "\0", the smallest key. */
function nameOf(key: Uint8Array): string {
  const text = Buffer.from(key).toString();
  return text === "\0" ? "all keys" : JSON.stringify(text);
}

/** A KV request: it has either a key or nested operations. */
interface KeyedRequest {
  readonly key?: unknown;
  readonly compare?: readonly KeyedRequest[];
  readonly success?: readonly object[];
  readonly failure?: readonly object[];
}

function keysIn({
  key,
  compare = [],
  success = [],
  failure = [],
}: KeyedRequest): readonly Uint8Array[] {
  if (key instanceof Uint8Array) return [key];
  const requests = [...success, ...failure].flatMap((op) => Object.values(op));
  return [...requests, ...compare].flatMap((request) => keysIn((request ?? {}) as KeyedRequest));
}

function missingRight({ method, hasNamespace, wording }: FailedCall): string {
  if (/^(Auth|Cluster|Maintenance)\//.test(method))
    return 'this requires a user with the role "root"';
  return hasNamespace
    ? "the user needs permission for these keys, including the client's namespace"
    : `a user who is restricted to a prefix, such as "shop/", connects with ${wording.exampleNamespace}`;
}

/** Matches the endpoint that precedes the cause in a connection error. */
const TLS_ENDPOINT = String.raw`(?<=https:\S+: |unixs:\S+: )`;
const CLOSED = "(connection closed|(read|write) (ECONNRESET|EPIPE))";
/** RFC 5280, 4.2.1.12. Node lists the extended key usages as `keyUsage`. */
const CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
const NO_MEMBER = "a proxy or load balancer has no member available";

/** Connection errors from OpenSSL and Node, and their explanations. */
const CONNECTION_PROBLEMS: readonly (readonly [
  pattern: RegExp,
  meaning: string | ((call: FailedCall) => string),
])[] = [
  [
    new RegExp(`${TLS_ENDPOINT}[^;]*wrong version number[^;]*`, "g"),
    "the endpoint does not use TLS; use an http:// address, or check the port",
  ],
  [
    new RegExp(`${TLS_ENDPOINT}Client network socket disc[^;]*`, "g"),
    `the connection was closed during the TLS handshake: ${NO_MEMBER}, or the endpoint does not use TLS`,
  ],
  [
    /self-signed certificate[^;]*|unable to (get|verify) [^;]*certificate[^;]*/g,
    ({ wording }) =>
      `the server's certificate was issued by an untrusted CA; ${wording.ca} must contain the certificate of that CA`,
  ],
  [
    /certificate has expired/g,
    "the server's certificate, or that of its CA, has expired; renew it",
  ],
  [
    /Hostname\/IP does not match certificate's altnames: \w+: (\S+?)\.? is not in the cert's \w+: ?([^;]*)/g,
    "$1 is not in the server's certificate; connect to a name that it lists, or pass that name as tls.servername: $2",
  ],
  [/\S*:error:\S*:SSL routines:[^;]* alert [^;]*/g, refusedCertificate],
  // A port without TLS may also reset the connection, as etcd's sometimes does.
  [
    new RegExp(TLS_ENDPOINT + CLOSED, "g"),
    (call) => `${refusedCertificate(call)}, or ${NO_MEMBER}, or the endpoint does not use TLS`,
  ],
  [
    new RegExp(`(?<=:\\d+: )${CLOSED}`, "g"),
    `the server closed the connection immediately; if it uses TLS, the address must begin with https://; otherwise another service may be listening on that port, or ${NO_MEMBER}`,
  ],
];

function connectionText(message: string, call: FailedCall): string {
  const line = message.replaceAll(/\s*\n\s*/g, " ").trim();
  return CONNECTION_PROBLEMS.reduce((text, [pattern, meaning]) => {
    if (typeof meaning === "string") return text.replaceAll(pattern, meaning);
    return text.replaceAll(pattern, () => meaning(call));
  }, line);
}

function refusedCertificate({ tls = {}, wording }: FailedCall): string {
  const { key = tls.keyFile, pfx, secureContext, certFile } = tls;
  const cert = tls.cert ?? (certFile && currentCertificateIn(certFile));
  const refused = "the server closed the connection: ";
  if (pfx !== undefined || secureContext !== undefined || (certFile && !cert))
    return `${refused}it may have rejected the client certificate`;
  if (!cert || !key)
    return `${refused}it may require a client certificate, ${wording.cert} with ${wording.key}`;
  const certificate = new onDemand.crypto.X509Certificate(String(cert));
  const { validTo: ended, keyUsage } = certificate;
  if (keyUsage?.includes(CLIENT_AUTH) === false)
    return `${refused}the client certificate, ${wording.cert}, lacks the extended key usage clientAuth; reissue it`;
  if (Date.parse(ended) < Date.now())
    return `${refused}the client certificate, ${wording.cert}, expired on ${ended}; renew it`;
  return lacksDigitalSignature(certificate)
    ? `${refused}the client certificate, ${wording.cert}, lacks the key usage digitalSignature, which Conclave requires; reissue it`
    : `${refused}it may not trust the issuer of the client certificate, ${wording.cert}`;
}

/** A client that was created without connecting has only the path. Null if the file is unusable. */
function currentCertificateIn(path: string): string | null {
  try {
    return String(new onDemand.crypto.X509Certificate(readFileSync(path)));
  } catch {
    return null;
  }
}
