import { parentPort, workerData } from "node:worker_threads";
import type { CrlRequest, ParsedCrl } from "./crl-messages.ts";
import { X509Certificate, X509Crl } from "./x509.ts";

const { lists, authorities } = workerData as CrlRequest;

/** The parser's default of 10,000 nodes would reject a list with about 3,000 entries. */
const PARSE_OPTIONS = { berOptions: { maxNodes: Number.POSITIVE_INFINITY } };

async function parse(der: Uint8Array): Promise<ParsedCrl> {
  const list = new X509Crl(new Uint8Array(der), PARSE_OPTIONS);
  const signed = await Promise.all(authorities.map((authority) => isSignedBy(list, authority)));
  return {
    issuer: list.issuer,
    signerIndex: signed.indexOf(true),
    nextUpdateMs: list.nextUpdate?.getTime() ?? Number.POSITIVE_INFINITY,
    serialNumbers: list.entries.map(({ serialNumber }) => serialNumber),
  };
}

async function isSignedBy(list: X509Crl, authority: Uint8Array): Promise<boolean> {
  try {
    const { subject, publicKey } = new X509Certificate(new Uint8Array(authority));
    return subject === list.issuer && (await list.verify({ publicKey }));
  } catch {
    return false; // Web Crypto does not support the algorithm, so the signature is unverified.
  }
}

void Promise.all(lists.map(parse))
  .catch((error: Error) => error.message)
  .then((response) => parentPort!.postMessage(response));
