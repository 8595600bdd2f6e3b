import type { MemberId } from "@conclave/raft";
import type { ServerStream } from "@conclave/rpc";
import { formatId, REMOVED_STATUS } from "./peer-protocol.ts";

const KEEP_ALIVE = new Uint8Array(0);

/** The incoming links. A removed member may never send or receive another message, so closing its link is how it learns of its removal. */
export class OpenLinks {
  readonly #fromByStream = new Map<ServerStream, MemberId>();

  /** All links of the peer get a keep-alive, so that it keeps an earlier one that still works. */
  add(stream: ServerStream, from: MemberId): void {
    this.#fromByStream.set(stream, from);
    for (const [link, peer] of this.#fromByStream) if (peer === from) sendKeepAlive(link);
  }

  delete(stream: ServerStream): void {
    this.#fromByStream.delete(stream);
  }

  get count(): number {
    return this.#fromByStream.size;
  }

  /** Called at every keep-alive interval. */
  sendKeepAlives(): void {
    for (const stream of this.#fromByStream.keys()) sendKeepAlive(stream);
  }

  /** Closes the links of removed members. */
  endRemoved(removed: ReadonlySet<MemberId>): void {
    if (removed.size === 0) return;
    for (const [stream, from] of [...this.#fromByStream]) {
      if (!removed.has(from)) continue;
      this.#fromByStream.delete(stream);
      stream.end(REMOVED_STATUS, removalText(from));
    }
  }
}

function sendKeepAlive(stream: ServerStream): void {
  if (stream.writable) stream.send(KEEP_ALIVE);
}

export function removalText(from: MemberId): string {
  return `rejected member ${formatId(from)}: it was removed from this cluster`;
}
