import { type Clock, Status } from "@conclave/base";
import { PeerPath } from "./peer-protocol.ts";
import { decodeNumbers } from "./peer-service.ts";
import type { PeerTraffics } from "./peer-traffic.ts";
import type { PeerTransport } from "./peer-transport.ts";

/** Interval between pings to a peer. Milliseconds. */
const PING_INTERVAL_MS = 5_000;

const NOTHING = new Uint8Array(0);

/** Measures the round-trip time to each peer and reads its wall clock with pings, because followers otherwise exchange few messages. */
export class RoundTrips {
  readonly #links: Pick<PeerTransport, "connected" | "call">;
  readonly #traffic: PeerTraffics;
  readonly #clock: Clock;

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
    for (const peer of this.#links.connected) {
      const traffic = this.#traffic.of(peer);
      if (nowMs - traffic.pingedMs < PING_INTERVAL_MS) continue;
      traffic.pingedMs = this.#clock.nowMs();
      const startedMs = traffic.pingedMs;
      this.#links.call(peer, PeerPath.ping, NOTHING, ({ code }, body) => {
        // An earlier release responds with UNIMPLEMENTED, which measures the same round trip.
        if (code !== Status.OK && code !== Status.UNIMPLEMENTED) return;
        traffic.roundTrips.observe((this.#clock.nowMs() - startedMs) / 1_000);
        const [wallMs] = decodeNumbers(body ?? NOTHING, 1) ?? [];
        if (wallMs !== undefined) traffic.clockOriginMs = wallMs - this.#clock.nowMs();
      });
    }
  }
}
