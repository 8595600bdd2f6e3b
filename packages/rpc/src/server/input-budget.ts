import type { ByteString, Clock } from "@conclave/base";
import type { PeerAddress } from "../http2/link.ts";

/** A request whose body is still arriving. */
export interface ArrivingRequest {
  readonly peer: PeerAddress;
  /** Empty or absent, unless it is a stream that has been authenticated. */
  readonly user?: ByteString;
  /** Refuses the request and discards what has arrived. */
  shed(): void;
}

/** Smaller requests are not counted, so that they are served however many large ones arrive. */
const COUNTED_BYTES_MIN = 16 * 1024;
/** A request that has not arrived after this time gives way to others. */
const STALLED_MS = 10_000;

/** @param refused the request that is refused otherwise */
type Allows = (totalBytes: number, refused: ArrivingRequest) => boolean;

/** Limits the memory for requests that are still arriving, across all connections. Earlier requests have priority, so some always complete. */
export class InputBudget {
  readonly #clock: Clock;
  readonly #allows: Allows;
  /** Oldest first. */
  readonly #arriving = new Map<ArrivingRequest, { readonly sinceMs: number; bytes: number }>();
  #bytes = 0;

  constructor(clock: Clock, allows: Allows) {
    this.#clock = clock;
    this.#allows = allows;
  }

  /** Reserves a total of `bytes` for a request, or sheds it. */
  reserve(request: ArrivingRequest, bytes: number): void {
    if (bytes < COUNTED_BYTES_MIN) return;
    const entry = this.#arriving.get(request) ?? { sinceMs: this.#clock.nowMs(), bytes: 0 };
    if (bytes <= entry.bytes) return;
    this.#bytes += bytes - entry.bytes;
    entry.bytes = bytes;
    this.#arriving.set(request, entry);
    while (this.#arriving.size > 1 && this.#arriving.has(request)) {
      const [oldest, { sinceMs }] = this.#arriving.entries().next().value!;
      const refused = this.#clock.nowMs() - sinceMs >= STALLED_MS ? oldest : request;
      if (this.#allows(this.#bytes, refused)) return;
      this.release(refused);
      refused.shed();
    }
  }

  /** Idempotent. */
  release(request: ArrivingRequest): void {
    if (this.#bytes === 0) return;
    this.#bytes -= this.#arriving.get(request)?.bytes ?? 0;
    this.#arriving.delete(request);
  }
}
