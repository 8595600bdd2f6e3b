/** The parts of an instance's address. */
export interface Address {
  /** `http` if the address has none. */
  readonly scheme: string;
  /** A lower-case name or an IP address, without brackets. */
  readonly host: string;
  readonly port: number;
  /** `host:port`, with brackets around an IPv6 address. */
  readonly authority: string;
  /** Whether the address also has credentials, a path, a query or a fragment. */
  readonly hasMore: boolean;
}

const DEFAULT_PORTS: Readonly<Record<string, number>> = { "http:": 80, "https:": 443 };

/** Parses `host:port` or a URL. @returns null if the address names no host and port */
export function parseAddress(addr: string): Address | null {
  // As URLs, `web` would get port 80, and `8080` would be the host 0.0.31.144.
  if (!addr.includes("://") && !/^[^/]*:\d+(\/|$)/.test(addr)) return null;
  const text = addr.includes("://") ? addr : `http://${addr}`;
  if (/\s/.test(text) || !URL.canParse(text)) return null;
  const url = new URL(text);
  const { protocol, hostname, username, password, pathname, search, hash } = url;
  const port = url.port === "" ? DEFAULT_PORTS[protocol] : Number(url.port);
  const host = hostname.toLowerCase();
  if (!port || !/^([\w.-]+|\[[\da-f:]+\])$/.test(host)) return null;
  return {
    scheme: protocol.slice(0, -1),
    host: host.replace(/^\[(.*)\]$/, "$1"),
    port,
    authority: `${host}:${port}`,
    hasMore: `${username}${password}${pathname.slice(1)}${search}${hash}` !== "",
  };
}
