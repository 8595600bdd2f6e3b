import type { Socket } from "node:net";
import type { Capacity } from "../member/resources/capacity.ts";

/** Connections that only other members may use, and connections for health checks at the limit. Both come from the reserved files. */
const PEER_SLOTS = 16;
const PROBE_SLOTS = 24;

/** What an accepted connection may be used for. */
export type Slot = "everything" | "probes";

/** Counts the incoming connections of all listeners of a member. A slot is free again when its socket closes. */
export class ConnectionSlots {
  readonly #capacity: Capacity;
  readonly #shared = new Set<Socket>();
  readonly #peers = new Set<Socket>();
  /** Oldest first. */
  readonly #probes = new Set<Socket>();

  constructor(capacity: Capacity) {
    this.#capacity = capacity;
  }

  get clientCount(): number {
    return this.#shared.size;
  }

  assignToClient(socket: Socket): Slot {
    // Looking up the address is a system call, which only a refusal needs.
    const client = {
      get peer() {
        return { remoteAddress: socket.remoteAddress ?? "", remotePort: socket.remotePort ?? 0 };
      },
    };
    if (this.#capacity.allows("connections", this.#shared.size + 1, client)) {
      hold(this.#shared, socket);
      return "everything";
    }
    // A health check is short, so the oldest connection is the least likely to be one.
    if (this.#probes.size >= PROBE_SLOTS) {
      const [oldest] = this.#probes;
      this.#probes.delete(oldest!);
      oldest!.destroy();
    }
    hold(this.#probes, socket);
    return "probes";
  }

  assignToPeer(socket: Socket): Slot {
    if (this.#peers.size >= PEER_SLOTS) return this.assignToClient(socket);
    hold(this.#peers, socket);
    return "everything";
  }

  /** Also closes the connections that no server knows, because they have sent nothing yet. */
  closeAll(): void {
    for (const socket of [...this.#shared, ...this.#peers, ...this.#probes]) socket.destroy();
  }
}

function hold(slots: Set<Socket>, socket: Socket): void {
  slots.add(socket);
  socket.once("close", () => slots.delete(socket));
}
