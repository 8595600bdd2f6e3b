import type { Metadata } from "../http2/header-field.ts";
import type { PeerAddress } from "../http2/link.ts";

/** The headers with which a proxy names its client. The first is from RFC 7239. */
export const FORWARDING_HEADERS: readonly string[] = ["forwarded", "x-forwarded-for", "x-real-ip"];

/** Only the presence of a header counts, because the proxy's client can choose its value. */
export function isForwarded(headers: Metadata): boolean {
  for (const name of FORWARDING_HEADERS) if (headers.get(name) !== undefined) return true;
  return false;
}

/**
 * Whether a request has no client certificate, and is not known to come from this machine. One of
 * the machine's own network addresses proves nothing: a port forwarder may connect from it.
 */
export function isStranger(peer: PeerAddress, headers: Metadata): boolean {
  return peer.isStranger === true || (peer.hasCertificate !== true && isForwarded(headers));
}
