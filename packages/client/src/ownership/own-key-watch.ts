import { EventType } from "@conclave/wire";
import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import type { ConclaveError, LossReason } from "../errors.ts";
import { textOf } from "../kv/keys.ts";
import { FOREGROUND_DELAY } from "../retry.ts";
import { ErrorReporter, supervise } from "../supervisor.ts";
import type { Subscription } from "../watch/subscription.ts";
import { STOLEN } from "./entry.ts";
import type { Entry, Grant } from "./mutex.ts";

/** A key is watched only after this long, ms: most holds are shorter, and a watch costs more than the lock. No event is missed. */
export const WATCH_AFTER_MS = 50;

/**
 * Watches the key of a hold. An administrator may delete it or revoke its lease, and another client can then acquire the
 * name immediately (failure mode 25).
 */
export class OwnKeyWatch {
  readonly #context: ClientContext;
  readonly #entry: Entry;
  readonly #key: string;
  readonly #onLost: (reason: LossReason) => void;
  #subscription: Subscription | null = null;
  #recovering: AbortController | null = null;
  #closed = false;

  constructor(
    context: ClientContext,
    { entry, revision }: Grant,
    key: string,
    onLost: (reason: LossReason) => void,
  ) {
    this.#context = context;
    this.#entry = entry;
    this.#key = key;
    this.#onLost = onLost;
    this.#watchFrom(revision + 1);
  }

  close(): void {
    this.#closed = true;
    this.#subscription?.close();
    this.#recovering?.abort();
  }

  #watchFrom(startRevision: number): void {
    const { hub, namespace } = this.#context;
    this.#subscription = hub.open(
      { ...namespace.rangeOf({ key: this.#key }), startRevision },
      {
        onEvents: (events) => {
          for (const event of events) {
            if (event.type === EventType.DELETE) this.#lost("deleted");
            else if (this.#isForeign(event.kv!.lease, event.kv!.value)) this.#lost("stolen");
          }
        },
        onFailed: (error) => this.#onFailed(error),
      },
    );
  }

  /** Whether a write to the key came from a thief, which may use the same session. */
  #isForeign(leaseId: bigint, value: Uint8Array): boolean {
    if (leaseId !== this.#entry.leaseId) return true;
    // The value of a term belongs to the user.
    return this.#entry.contender.code === "LOCK_LOST" && textOf(value) === STOLEN;
  }

  #lost(reason: LossReason): void {
    if (this.#closed) return;
    this.close();
    this.#onLost(reason);
  }

  #onFailed(error: ConclaveError): void {
    if (this.#closed) return;
    // A store that went back in time may have granted the name to another client (failure mode 13).
    if (error.code === "REVISION_REGRESSED") this.#lost("deleted");
    else void this.#recover(error);
  }

  /** Reads the key and watches it from there. Until that succeeds, only the session's deadline can end the hold. */
  async #recover(error: ConclaveError): Promise<void> {
    const context = this.#context;
    this.#recovering ??= new AbortController();
    const { signal } = this.#recovering;
    const { reporter } = context.shared(KeyWatchErrors);
    if (error.code !== "COMPACTED") {
      reporter.report(error);
      // The read may succeed although every watch fails.
      await pause(context.runtime.clock, FOREGROUND_DELAY.maxMs, signal).catch(() => {});
    }
    await supervise(context, { signal, reporter }, async () => {
      const { items, revision } = await context.kv.getAll({ key: this.#key }, { signal });
      const [own] = items;
      if (own?.createRevision !== this.#entry.createRevision) this.#lost("deleted");
      else if (this.#isForeign(own.leaseId, own.value)) this.#lost("stolen");
      else if (!this.#closed) this.#watchFrom(revision + 1);
      return "done";
    });
  }
}

/** One for each client, so that many holds cause one warning. */
class KeyWatchErrors {
  readonly reporter = new ErrorReporter("watching the key of a lock or term", "CONCLAVE_HOLD");
}
