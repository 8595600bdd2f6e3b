import {
  EventType,
  KV,
  type Event as WireEvent,
  type KeyValue as WireKeyValue,
} from "@conclave/wire";
import { hasCode } from "../../support/errors/errors.ts";
import type { KeyRange } from "../kv/keys.ts";
import type { Transport } from "../transport/transport.ts";

/**
 * One thing that a mirror has seen in the store's history. etcd has no identity: after it is wiped
 * or restored with the same flags and has caught up, only its history shows that it is another
 * cluster.
 */
export class HistorySample {
  readonly #range: KeyRange;
  #revision: number;
  /** The latest pair that was written in the range; null if the range was empty. */
  #pair: WireKeyValue | null = null;

  /** @param pairs all pairs of the range at `revision` */
  constructor(range: KeyRange, revision: number, pairs: readonly WireKeyValue[]) {
    this.#range = range;
    this.#revision = revision;
    for (const pair of pairs) {
      if (pair.modRevision > (this.#pair?.modRevision ?? 0)) this.#pair = pair;
    }
  }

  /** Takes a later sample, which is less likely to be compacted or to be in a backup. */
  onEvents(events: readonly WireEvent[]): void {
    const pair = events.findLast(({ type }) => type === EventType.PUT)?.kv;
    if (!pair) return;
    this.#pair = pair;
    this.#revision = pair.modRevision;
  }

  /** Reads the sample again. Never rejects: most errors, such as COMPACTED, prove nothing. */
  async isContradicted(transport: Transport, signal: AbortSignal): Promise<boolean> {
    const seen = this.#pair;
    const place = seen === null ? this.#range : { key: seen.key };
    const request = { ...place, revision: this.#revision, limit: 1 };
    try {
      const { kvs } = await transport.call(KV.Range, request, "read", {
        signal,
      });
      return !areSame(seen, kvs[0] ?? null);
    } catch (error) {
      return hasCode(error, "FUTURE_REVISION");
    }
  }
}

function areSame(a: WireKeyValue | null, b: WireKeyValue | null): boolean {
  if (a === null || b === null) return a === b;
  return (
    a.modRevision === b.modRevision && a.lease === b.lease && Buffer.compare(a.value, b.value) === 0
  );
}
