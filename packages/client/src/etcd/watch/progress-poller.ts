import type { Clock, Timer } from "@conclave/base";
import { KV, Maintenance, type RangeResponse } from "@conclave/wire";
import { hasCode } from "../../support/errors/errors.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { Transport } from "../transport/transport.ts";
import type { Subscription } from "./subscription.ts";
import type { WatchStream } from "./watch-stream.ts";

/** The polling interval, ms. Clusters with periodic compaction keep minutes of history. */
const POLL_INTERVAL_MS = 60_000;
/**
 * A new stream keeps the schedule of the last one, which a proxy may have ended for its silence,
 * but waits for at least this part of the interval.
 */
const FIRST_POLL_PART = 1 / 6;

/**
 * Advances the cursors of idle watches. An interrupted watch resumes at its cursor, which is eventually compacted if its keys do
 * not change. etcd's own progress notifications come only every ten minutes.
 */
export class ProgressPoller {
  readonly #transport: Transport;
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #timers = new Map<WatchStream, Timer>();
  /** Whether each stream's server answers progress requests in order. */
  readonly #isOrdered = new WeakMap<WatchStream, boolean>();
  #polledAtMs: number | null = null;

  constructor(transport: Transport, { clock, progressIntervalMs = POLL_INTERVAL_MS }: Runtime) {
    this.#transport = transport;
    this.#clock = clock;
    this.#intervalMs = progressIntervalMs;
  }

  begin(stream: WatchStream): void {
    const nowMs = this.#clock.nowMs();
    this.#polledAtMs ??= nowMs;
    const intervalMs = this.#intervalMs;
    const delayMs = Math.max(FIRST_POLL_PART * intervalMs, this.#polledAtMs + intervalMs - nowMs);
    const timer = this.#clock.setTimer(delayMs, () => void this.#poll(stream));
    this.#timers.set(stream, timer);
  }

  end(stream: WatchStream): void {
    this.#timers.get(stream)?.cancel();
    this.#timers.delete(stream);
  }

  async #poll(stream: WatchStream): Promise<void> {
    const { endpoint } = stream;
    this.#polledAtMs = this.#clock.nowMs();
    if (endpoint !== null && !stream.isEmpty) {
      // A failure is retried at the next interval.
      await this.#pollAt(stream, endpoint).catch(() => {});
    }
    if (this.#timers.has(stream)) this.begin(stream);
  }

  async #pollAt(stream: WatchStream, endpoint: string): Promise<void> {
    if (stream.takesProgressRequests && !this.#isOrdered.has(stream)) {
      const isOrdered = await this.#transport
        .call(Maintenance.Status, {}, "read", { endpoint })
        .then(({ version }) => answersInOrder(version))
        // The versions of etcd that reserve `Status` for root are later than the fix.
        .catch((error) => hasCode(error, "PERMISSION_DENIED") || Promise.reject(error));
      this.#isOrdered.set(stream, isOrdered);
    }
    if (!this.#timers.has(stream)) return;
    if (this.#isOrdered.get(stream) === true) stream.requestProgress();
    else await this.#readKeys(stream, endpoint);
  }

  /** A key whose mod revision is below the cursor has not changed. This does not work for ranges: a put and a delete leave no trace. */
  async #readKeys(stream: WatchStream, endpoint: string): Promise<void> {
    for (const subscription of stream.watches) {
      const { cursor, spec } = subscription;
      if (spec.rangeEnd.length > 0) continue;
      const { header, kvs } = await readFirstKey(this.#transport, subscription, endpoint);
      const [pair] = kvs;
      const isQuiet = pair !== undefined && cursor.next !== null && pair.modRevision < cursor.next;
      if (isQuiet && subscription.stream === stream) cursor.onProgress(header?.revision ?? 0);
    }
  }
}

/** A linearizable read that needs no more permission than the watch. */
export function readFirstKey(
  transport: Transport,
  { spec: { key } }: Subscription,
  endpoint?: string,
): Promise<RangeResponse> {
  return transport.call(KV.Range, { key, keysOnly: true }, "read", { endpoint });
}

/**
 * Whether a progress response follows all the events that it covers: etcd#15220, fixed in 3.4.25 and 3.5.8. On earlier
 * versions, advancing the cursor could skip events.
 */
export function answersInOrder(version: string): boolean {
  const [major = 0, minor = 0, patch = 0] = version.split(/[.-]/).map(Number);
  if (major !== 3) return major > 3;
  if (minor === 4) return patch >= 25;
  return minor === 5 ? patch >= 8 : minor > 5;
}
