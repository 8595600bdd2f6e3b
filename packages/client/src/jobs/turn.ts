import type { Event as WireEvent } from "@conclave/wire";
import { JointSignal, onAbort, orAborted } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { textOf } from "../kv/keys.ts";
import { Locks } from "../locks/locks.ts";
import type { Lock } from "../locks/options.ts";
import { isFinal, runRecordOf } from "./run-record.ts";

/** With a limit the wait for a lock outlasts outages and lost sessions. This one is never reached. */
const WITHOUT_LIMIT = "3650d";

/**
 * Waits for the lock of a run, behind whoever works on it, so that one of those who wait goes on if that one crashes.
 * @returns null if `over` aborted first: there is nothing left to do
 * @throws the reason of `signal`; ConclaveError if the lock cannot be asked for
 */
export async function takeTurn(
  context: ClientContext,
  name: string,
  label: string,
  over: AbortSignal,
  signal: AbortSignal,
): Promise<Lock | null> {
  using either = new JointSignal(signal, over);
  const locks = new Locks(context);
  try {
    return await locks.acquire(name, { signal: either.signal, timeout: WITHOUT_LIMIT, label });
  } catch (error) {
    signal.throwIfAborted();
    if (over.aborted) return null;
    throw error;
  }
}

/**
 * Aborts once the record at `key` is final, or can no longer be followed: then it is to be read again.
 * @param afterRevision of the read that found it not to be final
 */
export class FinalRecord implements Disposable {
  readonly #over = new AbortController();
  readonly #close: () => void;

  constructor({ hub, namespace }: ClientContext, key: string, afterRevision: number) {
    const spec = { ...namespace.rangeOf({ key }), startRevision: afterRevision + 1 };
    const subscription = hub.open(spec, {
      onEvents: (events) => {
        if (events.some(isEnd)) this.#over.abort();
      },
      onFailed: () => this.#over.abort(),
    });
    this.#close = () => subscription.close();
  }

  get signal(): AbortSignal {
    return this.#over.signal;
  }

  /** @throws the reason of `signal`, if that aborts first */
  until(signal: AbortSignal): Promise<void> {
    return orAborted(new Promise((resolve) => onAbort(this.signal, resolve)), signal);
  }

  [Symbol.dispose](): void {
    this.#close();
  }
}

/** A record that was deleted is not final: whoever waits goes on to run it. */
function isEnd({ kv }: WireEvent): boolean {
  return kv !== null && kv.value.length > 0 && isFinal(runRecordOf(textOf(kv.value)));
}
