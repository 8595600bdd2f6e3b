import type { Clock } from "@conclave/base";
import { Channel, type ChannelOptions } from "./client/channel.ts";
import type { Dial } from "./client/dial.ts";
import type { ByteLink, LinkReceiver, PeerAddress } from "./http2/link.ts";
import { type AtTurnEnd, clockTurn } from "./http2/turn.ts";
import type { RpcServer } from "./server/server.ts";

/** Undelivered bytes above which a write does not complete, like a socket's send buffer. */
const IN_FLIGHT_BYTES_MAX = 256 * 1024;

const PEER: PeerAddress = { remoteAddress: "in-memory", remotePort: 0, certificateName: null };

/** One end of an in-memory connection. Writes arrive at the other end in order and asynchronously. */
class MemoryLink implements ByteLink {
  readonly peer = PEER;
  readonly encrypted = false;
  other!: MemoryLink;

  readonly #soon: AtTurnEnd;
  #receiver: LinkReceiver | null = null;
  /** Undelivered chunks from the other end, limited by IN_FLIGHT_BYTES_MAX. */
  #arriving: Buffer[] = [];
  #arrivingBytes = 0;
  #deliveryAsked = false;
  #paused = false;
  #ended = false;
  #otherWaits = false;
  #closed = false;

  constructor(soon: AtTurnEnd) {
    this.#soon = soon;
  }

  start(receiver: LinkReceiver): void {
    this.#receiver = receiver;
    this.#askDelivery();
  }

  write(chunks: readonly Buffer[]): boolean {
    if (this.#closed) return true;
    return this.other.#accept(Buffer.concat(chunks));
  }

  /** @returns whether the write is complete. Otherwise the writer must wait until we have caught up. */
  #accept(chunk: Buffer): boolean {
    this.#arriving.push(chunk);
    this.#arrivingBytes += chunk.length;
    this.#askDelivery();
    if (this.#arrivingBytes <= IN_FLIGHT_BYTES_MAX) return true;
    this.#otherWaits = true;
    return false;
  }

  #askDelivery(): void {
    if (this.#deliveryAsked || this.#receiver === null) return;
    this.#deliveryAsked = true;
    this.#soon(() => {
      this.#deliveryAsked = false;
      this.#deliver();
    });
  }

  #deliver(): void {
    if (this.#closed || this.#paused) return;
    const chunks = this.#arriving;
    this.#arriving = [];
    this.#arrivingBytes = 0;
    for (const chunk of chunks) if (!this.#closed) this.#receiver!.onBytes(chunk);
    if (this.#otherWaits) {
      this.#otherWaits = false;
      if (!this.other.#closed) this.other.#receiver?.onWritten();
    }
    if (this.#ended && !this.#closed && this.#arriving.length === 0) this.#close();
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    this.#askDelivery();
  }

  end(): void {
    if (this.#closed) return;
    this.other.#ended = true;
    this.other.#askDelivery();
  }

  destroy(): void {
    if (this.#closed) return;
    this.#close();
  }

  /** Notifies both ends asynchronously. */
  #close(): void {
    for (const end of [this, this.other]) {
      if (end.#closed) continue;
      end.#closed = true;
      this.#soon(() => end.#receiver?.onClosed(null));
    }
  }
}

/** Creates both ends of an in-memory connection. `soon` schedules the deliveries. */
export function memoryLinks(soon: AtTurnEnd): readonly [ByteLink, ByteLink] {
  const here = new MemoryLink(soon);
  const there = new MemoryLink(soon);
  here.other = there;
  there.other = here;
  return [here, there];
}

/** Looks up a server by endpoint. Returns null if none is listening. */
export type MemoryNetwork = (endpoint: string) => RpcServer | null;

/** Dials servers in this process. */
export function memoryDial(network: MemoryNetwork, soon: AtTurnEnd): Dial {
  return (target, result) => {
    let givenUp = false;
    soon(() => {
      if (givenUp) return;
      const server = network(target.endpoint);
      if (server === null) {
        result.onFailed("connection refused", true);
        return;
      }
      const [ours, theirs] = memoryLinks(soon);
      server.acceptLink(theirs);
      result.onLink(ours);
    });
    return () => {
      givenUp = true;
    };
  };
}

/**
 * A channel to a server in this process, with the same framing, flow control, deadlines and limits as over a socket. It is deterministic if
 * the server uses the same clock and `clockTurn(clock)`, which is the default here.
 */
export function memoryChannel(
  server: RpcServer,
  clock: Clock,
  options: Partial<ChannelOptions> = {},
): Channel {
  const atTurnEnd = options.atTurnEnd ?? clockTurn(clock);
  const dial = memoryDial(() => server, atTurnEnd);
  return new Channel({ endpoints: ["memory:1"], clock, atTurnEnd, dial, ...options });
}
