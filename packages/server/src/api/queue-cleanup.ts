import { type Clock, Status } from "@conclave/base";
import { CompareResult, CompareTarget } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import type { LocalClient } from "./member-client.ts";

/** How long a call that this member ended keeps its place for a retry. Milliseconds. */
export const PLACE_KEPT_MS = 5_000;
/** The pause after a deletion that failed. Milliseconds. */
const RETRY_PAUSE_MS = 1_000;
/** Deletions that wait. Count. Further keys stay until their leases end. */
export const DEFERRED_MAX = 10_000;

/** A key as one call wrote it. */
interface Written {
  readonly key: Uint8Array;
  readonly modRevision: number;
}

interface Deletion {
  readonly client: LocalClient;
  readonly entry: Written;
  /** Monotonic milliseconds. */
  readonly dueMs: number;
}

/** Deletes the key of a failed `Lock` or `Campaign` call, unless another call has written it. */
export class QueueCleanup {
  readonly #clock: Clock;
  readonly #deferred = new Set<Deletion>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves after the first attempt. During an outage, more follow in the background. */
  async remove(client: LocalClient, entry: Written): Promise<void> {
    const { key, modRevision } = entry;
    try {
      await client.txn({
        compare: [{ result: CompareResult.EQUAL, target: CompareTarget.MOD, key, modRevision }],
        success: [{ requestDeleteRange: { key } }],
      });
    } catch (error) {
      if (!(error instanceof EtcdFailure)) throw error;
      if (isTemporary(error)) this.#defer(client, entry, RETRY_PAUSE_MS);
    }
  }

  removeUnlessRetried(client: LocalClient, entry: Written): void {
    this.#defer(client, entry, PLACE_KEPT_MS);
  }

  /** Called at every heartbeat interval. */
  onTick(nowMs: number): void {
    for (const deletion of this.#deferred) {
      if (deletion.dueMs > nowMs) continue;
      this.#deferred.delete(deletion);
      void this.remove(deletion.client, deletion.entry);
    }
  }

  #defer(client: LocalClient, entry: Written, delayMs: number): void {
    if (this.#deferred.size >= DEFERRED_MAX) return;
    this.#deferred.add({ client, entry, dueMs: this.#clock.nowMs() + delayMs });
  }
}

function isTemporary({ error }: EtcdFailure): boolean {
  return error.code === Status.UNAVAILABLE || error === EtcdErrors.tooManyRequests;
}
