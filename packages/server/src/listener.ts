import { unlink } from "node:fs/promises";
import { connect, createServer, type Server, type Socket } from "node:net";
import { TLSSocket, type TlsOptions, Server as TlsServer } from "node:tls";
import type { Clock } from "@conclave/base";
import { createPort } from "@conclave/rpc";
import { type EndpointUrl, isUnixSocket } from "./config/values.ts";
import { errorCode } from "./storage/disk/errors.ts";
import type { TlsCertificate } from "./tls/tls-certificate.ts";

/**
 * Connections that may wait to be accepted; the kernel lowers this to its own limit. With Node's default of 511, most of a fleet that
 * reconnects at once is dropped, and retransmits a second or more later.
 */
const BACKLOG_MAX = 65_535;

/** What is done with connections, once it is known what they speak. */
export interface ConnectionHandlers {
  readonly onHttp2: (socket: Socket, firstBytes: Buffer) => void;
  readonly onHttp1: (socket: Socket) => void;
}

/** Connections that come before the member is ready to serve them. Count. */
const EARLY_CONNECTIONS_MAX = 10_000;

/** Sockets are kept alive by TCP, too: a client that lost power never says goodbye. */
const SOCKET_OPTIONS = {
  noDelay: true,
  pauseOnConnect: true,
  keepAlive: true,
  keepAliveInitialDelay: 60_000,
};

/** Listens on one address. Connections wait, unread, until {@link serve} says what to do with them. */
export class Listener {
  readonly #url: EndpointUrl;
  readonly #clock: Clock;
  readonly #server: Server;
  readonly #certificate: TlsCertificate | null;
  /** What the port serves TLS with now. */
  #tls: TlsOptions | null = null;
  /** Tells protocols apart; does not listen itself. */
  #port: Server | null = null;
  #early: Socket[] = [];

  private constructor(url: EndpointUrl, clock: Clock, certificate: TlsCertificate | null) {
    this.#certificate = certificate;
    this.#url = url;
    this.#clock = clock;
    this.#server = createServer(SOCKET_OPTIONS, (socket) => {
      socket.on("error", () => {}); // 'close' follows, and that is where it is dealt with
      if (this.#port !== null) void this.#decide(socket, this.#port);
      else if (this.#early.length < EARLY_CONNECTIONS_MAX) this.#early.push(socket);
      else socket.destroy();
    });
  }

  /**
   * @param certificate to serve TLS with; null for cleartext
   * @throws the error of listen: EADDRINUSE, EACCES, EADDRNOTAVAIL
   */
  static async listen(
    url: EndpointUrl,
    clock: Clock,
    certificate: TlsCertificate | null = null,
  ): Promise<Listener> {
    const listener = new Listener(url, clock, certificate);
    if (certificate !== null) listener.#tls = await certificate.latest();
    await listener.#listen().catch(async (error: unknown) => {
      if (!isUnixSocket(url) || !(await isLeftOver(socketFileOf(url)))) throw error;
      await unlink(socketFileOf(url));
      await listener.#listen();
    });
    return listener;
  }

  #listen(): Promise<void> {
    const { host, port } = this.#url;
    const address = isUnixSocket(this.#url)
      ? { path: socketFileOf(this.#url) }
      : // As in Go, whatever the hosts file names first: clients that are told 127.0.0.1 have to find it.
        { host: host === "localhost" ? "127.0.0.1" : host, port };
    return new Promise((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen({ ...address, backlog: BACKLOG_MAX }, () => {
        this.#server.off("error", reject);
        resolve();
      });
    });
  }

  get port(): number {
    const address = this.#server.address();
    return typeof address === "object" && address !== null ? address.port : this.#url.port;
  }

  /** The URL with the port that listening really got. */
  get urlText(): string {
    return withPort(this.#url, this.port);
  }

  serve(handlers: ConnectionHandlers): void {
    const port = createPort({
      clock: this.#clock,
      onHttp1: (socket) => {
        if (this.#admits(socket)) handlers.onHttp1(socket);
      },
      onHttp2: (socket, firstBytes) => {
        if (this.#admits(socket)) handlers.onHttp2(socket, firstBytes);
      },
      ...(this.#tls && { tls: this.#tls }),
      onTlsFailed: (error, socket) => {
        const reason = tlsFailureOf(error, socket);
        if (reason !== null) this.#certificate?.onRefused(remoteOf(socket), reason);
      },
    });
    this.#port = port;
    const early = this.#early;
    this.#early = [];
    for (const socket of early) void this.#decide(socket, port);
  }

  #admits(socket: Socket): boolean {
    if (this.#certificate === null || !(socket instanceof TLSSocket)) return true;
    const reason = this.#certificate.refusalOf(socket.getPeerX509Certificate());
    if (reason === null) {
      // `peerOf` reports a certificate's name only for an authorized socket.
      if (!this.#certificate.identifiesUsers) socket.authorized = false;
      return true;
    }
    this.#certificate.onRefused(socket.remoteAddress ?? "", reason);
    socket.destroy();
    return false;
  }

  async #decide(socket: Socket, port: Server): Promise<void> {
    if (this.#certificate !== null) {
      REMOTES.set(socket, socket.remoteAddress ?? "");
      this.#serveTls(port, await this.#certificate.latest());
    }
    if (socket.destroyed) return;
    port.emit("connection", socket);
    socket.resume();
  }

  #serveTls(port: Server, tls: TlsOptions): void {
    if (tls === this.#tls || !(port instanceof TlsServer)) return;
    port.setSecureContext(tls);
    this.#tls = tls;
  }

  /** Takes no more connections; those there are belong to whoever serves them. */
  close(): void {
    this.#server.close();
    for (const socket of this.#early) socket.destroy();
    this.#early = [];
  }
}

/** Where TCP connections under TLS come from: a socket that Node closed because of its certificate has no address any more. */
const REMOTES = new WeakMap<Socket, string>();

function remoteOf(socket: TLSSocket & { readonly _parent?: Socket }): string {
  const beneath = socket._parent;
  return socket.remoteAddress ?? (beneath && REMOTES.get(beneath)) ?? "";
}

/** Node has what was wrong with a certificate at the socket, and OpenSSL's own words apart. Null: a probe that went away in between. */
function tlsFailureOf(
  error: Error & { readonly reason?: string },
  socket: TLSSocket,
): string | null {
  // By its types an error; it is the code of one.
  const unauthorized: unknown = socket.authorizationError;
  if (typeof unauthorized === "string") return unauthorized;
  return errorCode(error) === "ECONNRESET" ? null : (error.reason ?? error.message);
}

const socketFileOf = ({ host, port }: EndpointUrl): string => `${host}:${port}`;

/** Whether a process that died left the file of its socket behind. */
function isLeftOver(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ path });
    socket.once("connect", () => {
      socket.destroy();
      resolve(false);
    });
    socket.once("error", (error) => resolve(errorCode(error) === "ECONNREFUSED"));
  });
}

/** A URL's text, with the port filled in where it was left to the system. */
export function withPort(url: EndpointUrl, port: number): string {
  return url.port === 0 ? url.text.replace(/:0$/, `:${port}`) : url.text;
}
