/**
 * How a server learns that a client's process has exited. The kernel closes the sockets of a dead process with a FIN and nothing
 * else. A living client announces every close with GOAWAY, which TCP delivers before the FIN.
 */
import type { Socket } from "node:net";
import type { Clock } from "@conclave/base";
import { FRAME_HEADER_BYTES, FrameType, writeFrameHeader } from "./frame.ts";

function frameOfZeros(type: number): Buffer {
  const frame = Buffer.alloc(FRAME_HEADER_BYTES + 8);
  writeFrameHeader(frame, 0, 8, type, 0, 0);
  return frame;
}

/** GOAWAY with last stream 0 and NO_ERROR. */
export const GOODBYE: Buffer = frameOfZeros(FrameType.GOAWAY);
const PROBE = frameOfZeros(FrameType.PING);

/** Delays between the probes after a FIN; together they bound the round trip. Milliseconds. */
const PROBE_DELAYS_MS = [1, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512];

/** TCP's keep-alive carries no data, and a paused process answers it too. Milliseconds. */
const TCP_KEEP_ALIVE_MS = 15_000;

/**
 * The client side: makes the socket send GOAWAY before every close, whatever its cause. Node itself also closes sockets through `end` and
 * `destroy`.
 */
export function announceClose(socket: Socket): void {
  const destroy = socket.destroy.bind(socket);
  let isLeaving = false;
  socket.destroy = (error) => {
    if (!socket.writable) return destroy(error);
    if (isLeaving) return socket;
    isLeaving = true;
    socket.unref().write(GOODBYE, () => destroy(error));
    return socket;
  };
  socket.end = () => socket.destroy();
  socket.allowHalfOpen = true;
  socket.on("end", () => socket.destroy());
  socket.on("error", () => socket.destroy()); // A TLS alert does not close the socket.
  socket.setKeepAlive(true, TCP_KEEP_ALIVE_MS);
}

/**
 * The server's part: after the peer's FIN, calls `onExit` if the peer's socket no longer exists. The socket is destroyed either way.
 *
 * The end of the input does not prove it. libuv also reports a reset that follows data as the end, and a peer can close one
 * direction only. So the first probe must be accepted, which rules out a reset, and a later one must fail, because the peer's kernel
 * answered the first with a reset.
 */
export function watchPeerExit(socket: Socket, clock: Clock, onExit: () => void): void {
  const probe = (count: number): void => {
    socket.write(PROBE, (error?: NodeJS.ErrnoException | null) => {
      const delayMs = PROBE_DELAYS_MS[count];
      if (count > 0 && (error?.code === "EPIPE" || error?.code === "ECONNRESET")) onExit();
      if (error || delayMs === undefined) socket.destroy();
      else clock.setTimer(delayMs, () => probe(count + 1));
    });
  };
  if (socket.readableEnded) return;
  socket.allowHalfOpen = true;
  socket.once("end", () => probe(0));
}
