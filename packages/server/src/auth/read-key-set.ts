import { readFile } from "node:fs/promises";
import { get as httpGet, type IncomingMessage } from "node:http";
import { get as httpsGet } from "node:https";
import { decodeText } from "@conclave/base";
import { isSafeKeyUrl, type ProviderSettings } from "../config/auth-settings.ts";
import { PemFile } from "../tls/pem.ts";
import { KeySetError, parseProviderDocument } from "./key-set.ts";

/** For all requests of one read together. */
const TIMEOUT_MS = 5_000;
const REDIRECTS_MAX = 20;
const RESPONSE_BYTES_MAX = 4 * 2 ** 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];

export interface PublishedKeys {
  readonly jwks: readonly unknown[];
  /** The issuer in the discovery document, or null if the source is a key set. */
  readonly issuer: string | null;
}

/** What all requests of one read share. */
interface Reading {
  readonly settings: ProviderSettings;
  readonly signal: AbortSignal;
}

/** Reads an identity provider's keys from a file or URL. @throws Error that says what went wrong */
export async function readKeySet(settings: ProviderSettings): Promise<PublishedKeys> {
  const { source } = settings;
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const fetchUrl = (url: string): Promise<Buffer> =>
    download(new URL(url), { settings, signal }).catch((error: unknown) => {
      throw signal.aborted ? new KeySetError(`no response within ${TIMEOUT_MS} ms`) : error;
    });
  const bytes = /^https?:/.test(source) ? await fetchUrl(source) : await readFile(source);
  const document = parseProviderDocument(bytes);
  if (document.kind === "keys") return { jwks: document.jwks, issuer: null };
  const keySet = parseProviderDocument(await fetchUrl(document.jwksUri));
  if (keySet.kind !== "keys") throw new KeySetError(`${document.jwksUri} is not a key set`);
  return { jwks: keySet.jwks, issuer: document.issuer };
}

async function download(url: URL, reading: Reading) {
  let isHttpsRequired = reading.settings.source.startsWith("https:");
  for (let next = url, redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const isHttps = next.protocol === "https:";
    if (!isHttps && (isHttpsRequired || !isSafeKeyUrl(next.href))) {
      throw new KeySetError(`refusing to read keys from ${next.href}, which is not https`);
    }
    isHttpsRequired ||= isHttps;
    const response = await request(next, reading);
    const { statusCode = 0, headers } = response;
    if (statusCode >= 200 && statusCode < 300) return bodyOf(response);
    response.destroy();
    if (!REDIRECT_STATUSES.includes(statusCode) || headers.location === undefined) {
      const hint = statusCode === 401 || statusCode === 403 ? "; check the option token-file" : "";
      throw new KeySetError(`${next.href} returned HTTP status ${statusCode}${hint}`);
    }
    next = new URL(headers.location, next);
  }
  throw new KeySetError(`more than ${REDIRECTS_MAX} redirects`);
}

/** The CA and the bearer token are read for each request, because Kubernetes rotates both files. */
async function request(url: URL, reading: Reading): Promise<IncomingMessage> {
  const { source, caFile, tokenFile } = reading.settings;
  const headers: Record<string, string> = { "user-agent": "conclave", connection: "close" };
  // The token is a credential for the configured server only, not for one that it refers to.
  if (tokenFile !== null && URL.canParse(source) && url.origin === new URL(source).origin) {
    headers.authorization = `Bearer ${await bearerTokenIn(tokenFile)}`;
  }
  const ca = caFile === null ? null : new PemFile(caFile, await readFile(caFile)).trustAnchors();
  const options = { headers, signal: reading.signal, ...(ca && { ca }) };
  const get = url.protocol === "https:" ? httpsGet : httpGet;
  return new Promise((resolve, reject) => get(url, options, resolve).on("error", reject));
}

async function bearerTokenIn(path: string): Promise<string> {
  const token = decodeText(await readFile(path), `token-file ${path}`).trim();
  if (/^[!-~]+$/.test(token)) return token;
  throw new KeySetError(`token-file ${path} must contain one bearer token and nothing else`);
}

async function bodyOf(response: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of response) {
    sizeBytes += chunk.length;
    if (sizeBytes > RESPONSE_BYTES_MAX) {
      throw new KeySetError(`the response is larger than ${RESPONSE_BYTES_MAX} bytes`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
