import { type Clock, Status } from "@conclave/base";
import { PeerPath } from "./peer-protocol.ts";
import type { PeerTraffics } from "./peer-traffic.ts";
import type { PeerTransport } from "./peer-transport.ts";

/** Interval between pings to a peer. Milliseconds. */
const PING_INTERVAL_MS = 5_000;

const NOTHING = new Uint8Array(0);

/** Measures the round-trip time to each peer with empty calls, because followers otherwise exchange few messages. */
export class RoundTrips {
  readonly #links: Pick<PeerTransport, "connected" | "call">;
  readonly #traffic: PeerTraffics;
  readonly #clock: Clock;
  #pingedMs = Number.NEGATIVE_INFINITY;

  constructor(
    links: Pick<PeerTransport, "connected" | "call">,
    traffic: PeerTraffics,
    clock: Clock,
  ) {
    this.#links = links;
    this.#traffic = traffic;
    this.#clock = clock;
  }

  /** Called at every heartbeat interval. */
  onTick(nowMs: number): void {
    if (nowMs - this.#pingedMs < PING_INTERVAL_MS) return;
    this.#pingedMs = nowMs;
    for (const peer of this.#links.connected) {
      const startedMs = this.#clock.nowMs();
      this.#links.call(peer, PeerPath.ping, NOTHING, ({ code }) => {
        // An earlier release responds with UNIMPLEMENTED, which measures the same round trip.
        if (code !== Status.OK && code !== Status.UNIMPLEMENTED) return;
        const { roundTrips } = this.#traffic.of(peer);
        roundTrips.observe((this.#clock.nowMs() - startedMs) / 1_000);
      });
    }
  }
}
