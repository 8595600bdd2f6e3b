import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { Clock } from "@conclave/base";
import { watchPeerExit } from "./peer-exit.ts";
import { type Route, routeOf } from "./route.ts";

const EMPTY = Buffer.alloc(0);

/** Identifies the remote end of a call's connection. */
export interface PeerAddress {
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** Common name of a verified TLS client certificate, else null. */
  readonly certificateName: string | null;
  /** Whether the connection has no client certificate, and comes from an address beyond loopback. */
  readonly isStranger?: boolean;
  /** Whether the client has a verified certificate, even if that names no user. */
  readonly hasCertificate?: boolean;
}

/** The callbacks of a {@link ByteLink}. They are never called synchronously from one of its methods. */
export interface LinkReceiver {
  /** The receiver owns `chunk`. */
  onBytes(chunk: Buffer): void;
  /** The last write has completed, and its chunks may be reused. */
  onWritten(): void;
  /** The link is closed, and no further callbacks follow. `cause` is null after a normal close. */
  onClosed(cause: Error | null): void;
}

/** A byte stream to a peer: a socket, or one end of an in-memory pair. */
export interface ByteLink {
  readonly peer: PeerAddress;
  /** Whether the link uses TLS. Determines `:scheme`. */
  readonly encrypted: boolean;
  /**
   * With TLS, the bytes that have arrived, including those of an incomplete record, which cannot
   * be decrypted yet. Undefined if the runtime does not tell.
   */
  readonly encryptedBytes?: number | undefined;
  start(receiver: LinkReceiver): void;
  /**
   * Writes the chunks in order. Returns true if the write has completed. Otherwise the chunks are in use, and no further write is allowed,
   * until `onWritten`.
   */
  write(chunks: readonly Buffer[]): boolean;
  /** Pauses or resumes reading. The kernel buffers the input meanwhile. */
  pause(): void;
  resume(): void;
  /** Closes the sending side once all output is written. */
  end(): void;
  /** Closes both directions immediately. `onClosed` is called asynchronously. */
  destroy(): void;
  /** The addresses of both ends; null or absent if the link has none. */
  route?(): Route | null;
  /** Calls back, before `onClosed`, if the peer sends a FIN and its socket no longer exists. Requires: a route. */
  watchPeerExit?(clock: Clock, onExit: () => void): void;
}

type TcpHandle = { readonly bytesRead?: number };
type WrappedSocket = { readonly _handle?: { readonly _parent?: TcpHandle } };

/** A TCP, TLS or Unix socket. The constructor adds the 'error' listener that a socket needs from the start. */
export class SocketLink implements ByteLink {
  readonly peer: PeerAddress;
  readonly encrypted: boolean;
  readonly #socket: Socket;
  /** The handle below TLS. Node.js has no public API for it, and other runtimes may lack it. */
  readonly #tcp: TcpHandle | undefined;
  #error: Error | null = null;

  constructor(socket: Socket, peer: PeerAddress = peerOf(socket)) {
    this.#socket = socket;
    // 'close' always follows. `errored` then holds the error, except after a fatal TLS 1.3 alert.
    socket.on("error", (error) => {
      this.#error = error;
    });
    this.encrypted = isEncrypted(socket);
    this.peer = peer;
    if (this.encrypted) this.#tcp = (socket as WrappedSocket)._handle?._parent;
  }

  get encryptedBytes(): number | undefined {
    return this.#tcp?.bytesRead;
  }

  start(receiver: LinkReceiver): void {
    const socket = this.#socket;
    socket.setNoDelay(true);
    socket.on("data", (chunk: Buffer) => receiver.onBytes(chunk));
    socket.on("close", () => receiver.onClosed(socket.errored ?? this.#error));
    this.#onWritten = () => {
      if (socket.writableLength === 0) receiver.onWritten();
    };
    if (socket.destroyed) queueMicrotask(() => receiver.onClosed(socket.errored ?? this.#error));
  }

  #onWritten: () => void = ignore;

  write(chunks: readonly Buffer[]): boolean {
    const socket = this.#socket;
    const last = chunks.length - 1;
    if (last > 0) socket.cork();
    for (let at = 0; at < last; at += 1) socket.write(chunks[at]!);
    // A callback costs a pass through Node's tick queue. Without TLS, the kernel usually accepts everything during write().
    socket.write(chunks[last]!, this.encrypted ? this.#onWritten : undefined);
    if (last > 0) socket.uncork();
    if (socket.writableLength === 0) return true;
    if (!this.encrypted) socket.write(EMPTY, this.#onWritten);
    return false;
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  end(): void {
    this.#socket.end();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  route(): Route | null {
    return routeOf(this.#socket);
  }

  watchPeerExit(clock: Clock, onExit: () => void): void {
    watchPeerExit(this.#socket, clock, onExit);
  }
}

function ignore(): void {}

function isEncrypted(socket: Socket): socket is TLSSocket {
  return "encrypted" in socket && socket.encrypted === true;
}

/** As the operating system prints them. */
const LOOPBACK_ADDRESS = /^(::ffff:)?127\.|^::1$/;

export function peerOf(socket: Socket): PeerAddress {
  const remoteAddress = socket.remoteAddress ?? "";
  // A Unix socket has no port. A TCP socket that was reset has a port, but no remote address.
  const isLocal = socket.localPort === undefined || LOOPBACK_ADDRESS.test(remoteAddress);
  // A server that asks for certificates accepts no connection with an unverified one.
  const hasCertificate = isEncrypted(socket) && socket.getPeerX509Certificate() !== undefined;
  return {
    remoteAddress,
    isStranger: !isLocal && !hasCertificate,
    hasCertificate,
    remotePort: socket.remotePort ?? 0,
    certificateName: isEncrypted(socket) ? verifiedCommonName(socket) : null,
  };
}

function verifiedCommonName(socket: TLSSocket): string | null {
  if (!socket.authorized) return null;
  const name: unknown = socket.getPeerCertificate()?.subject?.CN;
  return typeof name === "string" ? name : null;
}
