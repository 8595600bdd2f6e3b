import { BlockList, isIP } from "node:net";
import { unescape as percentDecoded } from "node:querystring";

export interface Address {
  /** Without the brackets of an IPv6 address. */
  readonly host: string;
  readonly port: number | null;
  /** The path, query and fragment. */
  readonly rest: string;
}

/** Parses a URL without credentials, or the same without its scheme. Null if it is invalid. */
export function parseAddress(text: string): Address | null {
  // With a scheme that it does not know, `URL` keeps the port 80, and the spelling of a name.
  const plain = `tcp://${text.replace(/^\w+:\/\//, "")}`;
  if (/[\s@]/.test(text) || !URL.canParse(plain)) return null;
  const { host, hostname, port, href } = new URL(plain);
  if (hostname === "") return null;
  return {
    host: percentDecoded(hostname.replace(/^\[|\]$/g, "")),
    port: port === "" ? null : Number(port),
    rest: href.slice(`tcp://${host}`.length),
  };
}

/** The host of an address without a path, or null. */
export function hostOf(text: string): string | null {
  const address = parseAddress(text);
  return address?.rest === "" || address?.rest === "/" ? address.host : null;
}

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8);
LOOPBACK.addAddress("::1", "ipv6");

export const isLoopback = (host: string): boolean =>
  host === "localhost" || LOOPBACK.check(host, isIP(host) === 6 ? "ipv6" : "ipv4");

/** Whether only programs on the same machine can reach a URL, or a `host:port` without a scheme. */
export const isLocalUrl = (text: string): boolean =>
  /^unixs?:/.test(text) || isLoopback(hostOf(text) ?? "");
