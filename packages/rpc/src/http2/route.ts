import { readFileSync, readlinkSync } from "node:fs";
import type { Socket } from "node:net";
import { hostname } from "node:os";

/** The two ends of a TCP connection, as one of them sees it. */
export interface Route {
  readonly local: string;
  readonly remote: string;
}

/** Null for a unix socket, and for a socket that is closed. */
export function routeOf(socket: Socket): Route | null {
  const { localAddress, localPort, remoteAddress, remotePort } = socket;
  if (localAddress === undefined || remoteAddress === undefined) return null;
  // A dual-stack listener maps IPv4 addresses, and the zone of an IPv6 address differs between machines.
  const plain = (address: string): string => address.replace(/^::ffff:(?=.*\.)|%.*$/g, "");
  return {
    local: `${plain(localAddress)}:${localPort}`,
    remote: `${plain(remoteAddress)}:${remotePort}`,
  };
}

const LOOPBACK = /^(127\.|::1:)/;

let networkId: string | undefined;

/** Identifies this process's loopback interface: the running kernel and the network namespace. */
function loopbackId(): string {
  try {
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
    return `${boot} ${readlinkSync("/proc/self/ns/net")}`;
  } catch {
    return hostname();
  }
}

/**
 * Describes a connection. Client and member produce the same text only if no proxy is between them. Both halves of a tunnel
 * such as `ssh -L` have loopback addresses, and by chance the same ports, so for these the text names the interface too.
 */
export function routeText(client: string, member: string): string {
  if (!LOOPBACK.test(client)) return `${client} ${member}`;
  networkId ??= loopbackId();
  return `${client} ${member} ${networkId}`;
}
