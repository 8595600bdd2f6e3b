import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

/**
 * Ports are drawn from below Linux's ephemeral range (32768 and up). A member that was killed must
 * find its port free when it comes back: from the ephemeral range, a client that keeps dialling the
 * dead port can be given that very port as its own source, connect to itself, and hold it.
 */
const LOWEST_PORT = 15_000;
const HIGHEST_PORT = 32_000;

/**
 * A port is unused until its server has started, and again while that server restarts. To keep other
 * test processes from choosing it then, its owner binds the UDP port this much higher. The kernel
 * ends the reservation when the owner exits.
 */
const RESERVATION_OFFSET = HIGHEST_PORT - LOWEST_PORT;
/** Each reservation is a file descriptor. Beyond this count the oldest is released. */
const RESERVATIONS_MAX = 256;
const reservations: Socket[] = [];

/** Finds `count` TCP ports on which nothing listens, and reserves them against other callers in any process. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = LOWEST_PORT + Math.floor(Math.random() * (HIGHEST_PORT - LOWEST_PORT));
    if ((await maybeReserve(port)) && (await isUnused(port))) ports.push(port);
  }
  return ports;
}

/** @returns false if the port is already reserved, by this process or another. */
export async function maybeReserve(port: number): Promise<boolean> {
  const socket = createSocket("udp4").unref();
  socket.bind({ port: port + RESERVATION_OFFSET, address: "127.0.0.1", exclusive: true });
  if (!(await isListening(socket))) {
    socket.close();
    return false;
  }
  if (reservations.push(socket) > RESERVATIONS_MAX) reservations.shift()?.close();
  return true;
}

async function isUnused(port: number): Promise<boolean> {
  const server = createServer((connection) => connection.destroy()).listen(port, "127.0.0.1");
  if (!(await isListening(server))) return false;
  await once(server.close(), "close");
  return true;
}

function isListening(listener: NodeJS.EventEmitter): Promise<boolean> {
  return once(listener, "listening").then(
    () => true,
    () => false,
  );
}
