import type { MemberId } from "@conclave/raft";
import type { ServerStream } from "@conclave/rpc";
import { formatId, PING_INTERVALS, REMOVED_STATUS } from "./peer-protocol.ts";

const KEEP_ALIVE = new Uint8Array(0);
const STALLED = new Uint8Array(1);

interface OpenLink {
  readonly from: MemberId;
  /** The stream's `heardAtMs` at the last interval. */
  heardAtMs: number | undefined;
  /** Counted rather than timed, so that a pause of this process is not taken for a stall. */
  idleIntervals: number;
}

/** The incoming links. A removed member may never send or receive another message, so closing its link is how it learns of its removal. */
export class OpenLinks {
  readonly #links = new Map<ServerStream, OpenLink>();

  /** All links of the peer get a keep-alive, so that it keeps an earlier one that still works. */
  add(stream: ServerStream, from: MemberId): void {
    this.#links.set(stream, { from, heardAtMs: stream.heardAtMs, idleIntervals: 0 });
    for (const [each, link] of this.#links) if (link.from === from) sendKeepAlive(each, link);
  }

  delete(stream: ServerStream): void {
    this.#links.delete(stream);
  }

  get count(): number {
    return this.#links.size;
  }

  /** Called at every keep-alive interval. */
  sendKeepAlives(): void {
    for (const [stream, link] of this.#links) {
      link.idleIntervals = link.heardAtMs === stream.heardAtMs ? link.idleIntervals + 1 : 0;
      link.heardAtMs = stream.heardAtMs;
      sendKeepAlive(stream, link);
    }
  }

  /** Closes the links of removed members. */
  endRemoved(removed: ReadonlySet<MemberId>): void {
    for (const [stream, { from }] of [...this.#links]) {
      if (!removed.has(from)) continue;
      this.#links.delete(stream);
      stream.end(REMOVED_STATUS, removalText(from));
    }
  }
}

function sendKeepAlive(stream: ServerStream, { heardAtMs, idleIntervals }: OpenLink): void {
  const isStalled = idleIntervals >= 2 * PING_INTERVALS && heardAtMs === stream.heardAtMs;
  if (stream.writable) stream.send(isStalled ? STALLED : KEEP_ALIVE);
}

export function removalText(from: MemberId): string {
  return `rejected member ${formatId(from)}: it was removed from this cluster`;
}
