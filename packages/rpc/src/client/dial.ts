import {
  connect as connectTcp,
  isIP,
  type LookupFunction,
  type OnReadOpts,
  type Socket,
} from "node:net";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import { type ByteLink, SocketLink } from "../http2/link.ts";
import { announceClose } from "../http2/peer-exit.ts";
import { onDemand } from "../on-demand.ts";
import { verifyingName } from "../tls/server-name.ts";
import { systemResolve } from "./names.ts";
import { bufferToKeep } from "./small-buffers.ts";

/** A parsed endpoint. */
export interface Target {
  /** As the caller wrote it, without a password. Identifies the endpoint in errors, call options and statuses. */
  readonly endpoint: string;
  readonly address:
    | { readonly kind: "tcp"; readonly host: string; readonly port: number }
    | { readonly kind: "unix"; readonly path: string };
  /** The addresses to connect to instead of looking the host up. TLS still verifies the host's name. */
  readonly resolved?: readonly string[];
  /** Whether the scheme requires TLS (`https`, `unixs`); null if the channel's options decide. */
  readonly tls: boolean | null;
  /** Value of `:authority`. */
  readonly authority: string;
}

const SCHEME_PORTS: Readonly<Record<string, number>> = { "http:": 80, "https:": 443 };

/**
 * Parses `host:port`, `[v6]:port`, `http://host:port`, `https://host:port`, `dns:///host:port`, `unix:path` and
 * `unixs:path`, and the results of `endpointsAt`. Throws TypeError for anything else.
 */
export function parseTarget(endpoint: string): Target {
  const unix = /^unix(s?):(?:\/\/)?(.+)$/.exec(endpoint);
  if (unix !== null) {
    const address = { kind: "unix", path: unix[2]! } as const;
    return { endpoint, address, tls: unix[1] === "s" ? true : null, authority: "localhost" };
  }
  const [, addresses, named] = /^(\S+) of (\S+)$/.exec(endpoint) ?? [];
  const resolved = addresses?.split("/");
  if (named && resolved?.every(isIP)) return { ...parseTarget(named), endpoint, resolved };
  return parseHostAndPort(endpoint);
}

function parseHostAndPort(endpoint: string): Target {
  const plain = endpoint.replace(/^dns:\/{0,3}/, "");
  const hasScheme = /^https?:\/\//.test(plain);
  let url: URL;
  try {
    url = new URL(hasScheme ? plain : `tcp://${plain}`);
  } catch (cause) {
    throw notAnEndpoint(endpoint, cause);
  }
  const port = url.port === "" ? SCHEME_PORTS[url.protocol] : Number(url.port);
  const extra = url.pathname.replace(/^\/$/, "") + url.search + url.hash + url.username;
  if (url.hostname === "" || port === undefined || extra !== "") {
    throw notAnEndpoint(endpoint);
  }
  const host = url.hostname.replace(/^\[|\]$/g, "");
  return {
    endpoint: withoutCredentials(endpoint),
    address: { kind: "tcp", host, port },
    tls: hasScheme ? url.protocol === "https:" : null,
    authority: `${url.hostname}:${port}`,
  };
}

const CREDENTIALS = /^(?!unixs?:)(\w+:\/+)?.*@/s;

/** Endpoints appear in errors and warnings, which end up in logs. */
export const withoutCredentials = (endpoint: string): string => endpoint.replace(CREDENTIALS, "$1");

function notAnEndpoint(endpoint: string, cause?: unknown): TypeError {
  const shown = endpoint.replace(CREDENTIALS, "$1…@");
  // The command line splits its lists itself, so only a program gets this advice.
  const advice = shown.includes(",") ? "; pass several endpoints as an array" : "";
  const form = `expected http://host:port, https://host:port, host:port or unix:path${advice}`;
  const options = shown === endpoint ? { cause } : {}; // The cause repeats the input.
  return new TypeError(`not an endpoint: ${JSON.stringify(shown)}; ${form}`, options);
}

/** The result of a dial. Either `onLink` or `onFailed` is called, once and asynchronously. */
export interface DialResult {
  /** The host has accepted the connection, and the TLS handshake begins. */
  onReached?(): void;
  onLink(link: ByteLink): void;
  /** `isRefused`: the host is reachable, but nothing listens on the port. `isCertificate`: either side has rejected a certificate. */
  onFailed(reason: string, isRefused?: boolean, isCertificate?: boolean): void;
}

/** Connects to a target. @returns a function that cancels the dial, which then reports no result */
export type Dial = (target: Target, result: DialResult) => () => void;

/**
 * The Node.js TLS options that a channel accepts; see `tls.connect`. `Partial` keeps them
 * optional in a project that has not loaded the types of Node.js, as after `tsc --init`.
 */
export type TlsClientOptions = Partial<
  Pick<
    ConnectionOptions,
    | "ca"
    | "cert"
    | "checkServerIdentity"
    | "ciphers"
    | "key"
    | "minVersion"
    | "passphrase"
    | "pfx"
    | "rejectUnauthorized"
    | "secureContext"
    | "servername"
  >
>;

/**
 * Connects over TCP or unix sockets, with TLS where the endpoint's scheme or the presence of `tls` asks for it.
 * With `announcesClose`, only the exit of the process closes a connection without GOAWAY.
 * `onSocket` receives each socket before it connects.
 */
export function socketDial(
  tls: TlsClientOptions | undefined,
  {
    announcesClose = false,
    onSocket,
  }: {
    readonly announcesClose?: boolean;
    readonly onSocket?: ((socket: Socket) => void) | undefined;
  } = {},
): Dial {
  if (IS_WORKERD && (tls?.ca ?? tls?.cert ?? tls?.pfx) !== undefined) {
    throw new TypeError("tls: workerd ignores certificates; use a CA that it trusts, and auth");
  }
  return (target, result) => {
    const encrypted = target.tls ?? tls !== undefined;
    const reads = directReads(() => socket);
    const socket: Socket = encrypted ? openTls(target, tls ?? {}, reads) : openPlain(target, reads);
    onSocket?.(socket);
    let over = false;
    let failure: Error | null = null;
    socket.on("error", (error) => {
      failure = error;
    });
    socket.on("close", () => {
      if (over) return;
      over = true;
      if (failure === null) result.onFailed("connection closed before it was established");
      else result.onFailed(textOf(failure), isRefusal(failure), isRejection(failure, socket));
    });
    if (encrypted) socket.once("connect", () => over || result.onReached?.());
    socket.once(encrypted ? "secureConnect" : "connect", () => {
      if (over) return;
      if (encrypted && !IS_WORKERD && (socket as TLSSocket).alpnProtocol !== "h2") {
        failure = new Error("the server does not support HTTP/2 (ALPN)");
        socket.destroy();
        return;
      }
      over = true;
      if (announcesClose) announceClose(socket);
      // A client has no use for the name in the certificate, and workerd cannot provide it.
      const { remoteAddress = "", remotePort = 0 } = socket;
      result.onLink(new SocketLink(socket, { remoteAddress, remotePort, certificateName: null }));
    });
    return () => {
      over = true;
      socket.destroy();
    };
  };
}

/** Node has no `navigator` with `--no-experimental-global-navigator`. */
const USER_AGENT: string | undefined = globalThis.navigator?.userAgent;
/** Bun, Deno and workerd only emulate Node's sockets. Each has a user agent of its own. */
const IS_NODE = USER_AGENT?.startsWith("Node.js") ?? true;
/** workerd has no ALPN, resolves names only by itself, and emits `connect` after `secureConnect`. */
const IS_WORKERD = USER_AGENT === "Cloudflare-Workers";

/** All sockets read into it, because each read is copied at once. */
const READ_BUFFER = IS_NODE ? Buffer.alloc(64 * 1024) : null;

type Reads = { readonly onread?: OnReadOpts };

/** Emits `data` without going through the readable stream, which allocates a buffer and queues a tick for each read. */
function directReads(socketOf: () => Socket): Reads {
  if (READ_BUFFER === null) return {};
  const callback = (length: number): boolean => {
    const socket = socketOf();
    const chunk = bufferToKeep(READ_BUFFER.subarray(0, length));
    if (!socket.readableFlowing || socket.readableLength > 0) return socket.push(chunk);
    socket.emit("data", chunk);
    return true;
  };
  return { onread: { buffer: READ_BUFFER, callback } };
}

function openPlain({ address, resolved }: Target, reads: Reads): Socket {
  if (address.kind === "unix") return connectTcp({ ...reads, path: address.path });
  const { host, port } = address;
  return connectTcp({ ...reads, host, port, noDelay: true, lookup: lookupOf(resolved) });
}

function openTls({ address, resolved }: Target, tls: TlsClientOptions, reads: Reads): TLSSocket {
  const options: ConnectionOptions = {
    minVersion: "TLSv1.2",
    // As in Go, an intermediate CA in `ca` is trusted without its root.
    allowPartialTrustChain: tls.ca !== undefined,
    ...tls,
    ...(tls.servername && verifyingName(tls.servername, tls.checkServerIdentity)),
    ...reads,
    ALPNProtocols: IS_WORKERD ? undefined : ["h2"],
  };
  if (address.kind === "unix") return onDemand.tls.connect({ ...options, path: address.path });
  const { host, port } = address;
  // SNI does not permit IP addresses (RFC 6066 3).
  const servername = options.servername ?? (isIP(host) ? "" : host);
  return onDemand.tls.connect({ ...options, host, port, servername, lookup: lookupOf(resolved) });
}

function lookupOf(resolved: Target["resolved"]): LookupFunction | undefined {
  if (IS_WORKERD) return undefined;
  return (host, { all }, callback) => {
    const known = resolved?.map((address) => ({ address, family: isIP(address) }));
    (known ? Promise.resolve(known) : systemResolve(host)).then(
      (found) =>
        all ? callback(null, found) : callback(null, found[0]!.address, found[0]!.family),
      (error: Error) => callback(error, []),
    );
  };
}

/** If several addresses were tried, all of them must have refused. */
function isRefusal(error: NodeJS.ErrnoException): boolean {
  if (error instanceof AggregateError) return error.errors.every(isRefusal);
  return error.code === "ECONNREFUSED";
}

/** OpenSSL's codes for a certificate that cannot be verified, and for an alert from the server. */
function isRejection({ code }: NodeJS.ErrnoException, socket: Socket): boolean {
  return /CERT|_ALERT_/.test(code ?? "") || Boolean((socket as TLSSocket).authorizationError);
}

/** If several addresses were tried, the error is an AggregateError without a message of its own. */
function textOf(error: Error): string {
  if (!(error instanceof AggregateError)) return error.message;
  return error.errors.map((part: Error) => part.message).join(", ");
}
